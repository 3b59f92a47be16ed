package dev.quorate.internal.entity.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.types.Bytes;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class EntityPageTest {
    private static EntityPage page(@Nullable String last, String... keys) {
        return new EntityPage(
                Stream.of(keys).map(key -> new EntityPage.Listed(key, Bytes.EMPTY)).toList(),
                last == null ? null : EntityPage.Cursor.of(last));
    }

    @Test
    void aMergedPageEndsWhereTheFirstGroupHasStopped() {
        EntityPage stopped = page("{a}3", "{a}1");

        for (EntityPage further :
                List.of(page(null, "{a}2", "{a}4"), page("{a}5", "{a}2", "{a}4"))) {
            assertThat(List.of(stopped.and(further, 9), further.and(stopped, 9)))
                    .containsOnly(page("{a}3", "{a}1", "{a}2"));
        }
    }
}
