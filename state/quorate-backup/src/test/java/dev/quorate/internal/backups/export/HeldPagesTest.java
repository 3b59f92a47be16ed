package dev.quorate.internal.backups.export;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.read.RecordedQuery;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Checks rule A8: otherwise one large transaction would fill the heap of the archive's writer.
class HeldPagesTest {
    private static final GroupId GROUP = new GroupId(1);
    private static final NodeId NODE = new NodeId(1);
    private static final int ROUND_BYTES = 3_000;

    private final GroupCursor cursor = new GroupCursor(GROUP, true, null);
    private final HeldPages pages = new HeldPages(Map.of(GROUP, cursor), null, NODE, ROUND_BYTES);
    private long next;

    private void read(long micros) {
        BytesWriter rows = new BytesWriter();
        new RowChange(micros, Bytes.utf8("row"), Bytes.wrap(new byte[1_000])).write(rows);
        next++;
        cursor.take(
                cursor.query(NODE, 0, 1),
                new RecordedQuery.Page(1, 0, false, next, next, rows.finish(), micros, 0),
                0);
        pages.evictSome();
        assertThat(pages.loadedBytes()).isLessThanOrEqualTo(2 * ROUND_BYTES);
    }

    @Test
    void aLargeTransactionOverflows() {
        IntStream.range(0, 100).forEach(_ -> read(7));
        assertThat(pages.extent(9)).isEqualTo(new HeldPages.Extent(7, true));
    }

    @Test
    void aBacklogIsDividedByTime() {
        LongStream.rangeClosed(1, 100).forEach(this::read);
        assertThat(pages.extent(100)).isEqualTo(new HeldPages.Extent(8, false));
    }
}
