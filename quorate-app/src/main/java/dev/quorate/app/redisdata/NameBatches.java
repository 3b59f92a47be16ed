package dev.quorate.app.redisdata;

import dev.quorate.internal.kv.rdb.RdbKey;
import dev.quorate.types.Bytes;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/// Divides names into batches for reading. The size of values is unknown before, so batches start
/// small and grow while their values are small.
final class NameBatches {
    private static final int NAMES_MIN = 4;
    private static final int NAMES_MAX = 1_000;
    private static final long BATCH_BYTES = 8 * 1024 * 1024;

    private int size = NAMES_MIN;

    /// @param work handles a batch, and returns the keys that it has read
    void forEach(Collection<Bytes> names, Function<List<Bytes>, Collection<RdbKey>> work) {
        List<Bytes> all = List.copyOf(names);
        for (int start = 0; start < all.size(); ) {
            List<Bytes> batch = all.subList(start, Math.min(all.size(), start + size));
            start += batch.size();
            long bytes = work.apply(batch).stream().mapToLong(RdbKey::weightBytes).sum();
            long fitting = BATCH_BYTES * batch.size() / Math.max(1, bytes);
            size = Math.clamp(Math.min(fitting, 2L * size), NAMES_MIN, NAMES_MAX);
        }
    }
}
