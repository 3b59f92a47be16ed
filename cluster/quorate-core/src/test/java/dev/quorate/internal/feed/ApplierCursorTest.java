package dev.quorate.internal.feed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.metadata.CommittedEntry;
import dev.quorate.types.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

class ApplierCursorTest {
    private final ApplierCursor cursor = new ApplierCursor(3);
    private final Delivery delivery =
            new Delivery.Entries(
                    List.of(
                            new CommittedEntry(4, 1, Bytes.EMPTY),
                            new CommittedEntry(5, 2, Bytes.utf8("x"))));

    @Test
    void anApplierNeedNotCountEntriesWithoutData() {
        assertThat(cursor.returned(delivery, 3)).isTrue();
        assertThat(cursor.position()).isEqualTo(4);
    }

    @Test
    void callsWithoutProgressAddUpToAStall() {
        cursor.returned(delivery, 4);
        cursor.offered(0);
        assertThat(cursor.returned(delivery, 4)).isFalse();
        cursor.offered(100);

        assertThat(cursor.isStalled(ApplierCursor.STALLED_NANOS - 1)).isFalse();
        assertThat(cursor.isStalled(ApplierCursor.STALLED_NANOS)).isTrue();
        cursor.returned(delivery, 5);
        assertThat(cursor.isStalled(ApplierCursor.STALLED_NANOS)).isFalse();
    }
}
