package dev.quorate.tables.store;

import dev.quorate.api.Outcome;
import dev.quorate.internal.tables.store.TableChange;
import dev.quorate.tables.Column;
import dev.quorate.tables.Table;
import dev.quorate.tables.ValueType;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// Holds a client's writes back to the speed of indexing. Rows are indexed after they are
/// acknowledged, and readers wait for that. So the writer sends a round of rows, waits until they
/// are indexed, and sizes the next round by that time. Thread-safe.
final class IndexingPace {
    /// The backlog that one round should leave.
    static final long BACKLOG_NANOS = 400_000_000;

    private static final int FIRST_BYTES = 1 << 20;

    /// Inserting a vector into its graph costs far more than its size suggests.
    private static final int VECTOR_WEIGHT = 32;

    private static final int ROUND_BYTES_MAX = 64 << 20;
    private static final double GROWTH_MAX = 4;

    private final TablePort port;

    /// Weighted bytes since the last wait, so that many small writes are held back, too.
    private final AtomicLong unpaced = new AtomicLong();

    IndexingPace(TablePort port) {
        this.port = port;
    }

    /// The size of a first round, and the least one.
    static int firstBytes(Table table) {
        boolean hasVectors =
                table.columns().stream()
                        .anyMatch(column ->
                                column.type() == ValueType.VECTOR
                                        && column.search() != Column.Search.NONE);
        return hasVectors ? FIRST_BYTES / VECTOR_WEIGHT : FIRST_BYTES;
    }

    /// The outcomes of commands on a table, in their order.
    List<Outcome> send(Table table, List<TableCommand> commands) {
        int firstBytes = firstBytes(table);
        long roundBytes = firstBytes;
        List<Outcome> outcomes = new ArrayList<>();
        while (outcomes.size() < commands.size()) {
            int end = outcomes.size();
            long bytes = 0;
            while (end < commands.size() && bytes < roundBytes) {
                bytes += rowBytes(commands.get(end++));
            }
            outcomes.addAll(CommandWindow.send(port, commands.subList(outcomes.size(), end)));
            if (unpaced.addAndGet(bytes * (FIRST_BYTES / firstBytes)) >= FIRST_BYTES) {
                unpaced.set(0);
                double factor =
                        Math.min(
                                GROWTH_MAX,
                                (double) BACKLOG_NANOS / Math.max(1, port.awaitIndexed()));
                roundBytes =
                        Math.clamp((long) (factor * (double) bytes), firstBytes, ROUND_BYTES_MAX);
            }
        }
        return outcomes;
    }

    private static long rowBytes(TableCommand command) {
        return command.changes().getFirst() instanceof TableChange.Put put
                ? put.rows().stream().mapToLong(Bytes::length).sum()
                : 0;
    }
}
