package dev.quorate.internal.engine;

import dev.quorate.api.StateScan;
import dev.quorate.internal.rows.engine.RowOrder;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.rows.machine.FrozenRows;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;

/// The rows by which the replicas of an application's engine are compared: all of its own.
final class EngineScan implements StateScan {
    /// What a row counts for the rate limit, beside its bytes.
    private static final int ROW_COST = 64;

    private final FrozenRows frozen;
    private final Bytes end;
    private Bytes next;
    private long readBytes;

    EngineScan(FrozenRows frozen, RowLayout layout) {
        this.frozen = frozen;
        next = layout.start(0);
        end = layout.start(VShardId.COUNT);
    }

    @Override
    public Page next(int bytesMax) {
        List<Row> page = new ArrayList<>();
        readBytes = 0;
        frozen.view()
                .scan(
                        next,
                        end,
                        (row, value) -> {
                            page.add(
                                    new Row(
                                            new VShardId(Rows.shardOf(row)),
                                            Rows.keyOfData(row),
                                            value));
                            next = RowOrder.after(row);
                            readBytes += (long) ROW_COST + row.length() + value.length();
                            return readBytes < bytesMax;
                        });
        return new Page(page, readBytes, readBytes < bytesMax);
    }

    @Override
    public void close() {
        frozen.close();
    }
}
