package dev.quorate.peers;

import java.io.IOException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Three running members of a system, which replicate payloads in one or more groups.
interface PeerSystem extends AutoCloseable {
    /// Replicates a payload. Callable from any thread.
    ///
    /// @param group from 0 on
    /// @param done called once, from any thread: with the error, or null when a majority has forced
    ///   the payload to disk
    void write(int group, byte[] payload, Consumer<@Nullable Throwable> done);

    @Override
    void close() throws IOException;
}
