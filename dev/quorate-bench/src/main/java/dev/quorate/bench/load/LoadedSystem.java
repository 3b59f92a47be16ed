package dev.quorate.bench.load;

import java.io.IOException;
import java.time.Duration;

/// One system with the data of a benchmark.
///
/// @param <L> its loads
public interface LoadedSystem<L extends ApplicationLoad> extends AutoCloseable {
    /// Runs a load.
    LoadResult measure(L load, Duration turn) throws IOException;

    @Override
    void close() throws IOException;
}
