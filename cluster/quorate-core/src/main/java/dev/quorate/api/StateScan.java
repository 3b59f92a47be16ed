package dev.quorate.api;

import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An immutable view of a machine's state, read piece by piece to compare it with other replicas
/// ([StateMachine#scan]). Used on the machine's lane, between its commands.
///
/// Replicas are equal if their scans return the same rows, in any order. So a scan leaves out what
/// may differ between correct replicas, such as caches, the applied index and garbage. It also
/// leaves out the [StateMachine#remembered()] results, which Quorate compares itself.
public interface StateScan extends AutoCloseable {
    /// A part of the state.
    ///
    /// @param vshard null for state that belongs to no single vShard
    record Row(@Nullable VShardId vshard, Bytes key, Bytes value) {}

    /// The next rows.
    ///
    /// @param readBytes how much was read to find them, which counts for the rate limit
    /// @param isLast whether the scan has ended
    record Page(List<Row> rows, long readBytes, boolean isLast) {}

    /// Reads about `bytesMax` bytes, and makes progress even if the next row is larger.
    Page next(int bytesMax);

    /// Releases the view.
    @Override
    default void close() {}

    /// A scan of rows that later commands do not change.
    static StateScan of(Iterator<Row> rows) {
        return bytesMax -> {
            List<Row> page = new ArrayList<>();
            long bytes = 0;
            while (bytes < bytesMax && rows.hasNext()) {
                Row row = rows.next();
                page.add(row);
                bytes += 1L + row.key().length() + row.value().length();
            }
            return new Page(page, bytes, !rows.hasNext());
        };
    }
}
