package dev.quorate.internal.transport;

import java.time.Duration;

/// Settings of bulk transfers.
///
/// @param port port to listen on, at the address of the links; 0 for any free one. Peers learn it
///   from hello
/// @param bytesPerSecond limit of this node's total sending rate
/// @param servedMax transfers served at the same time
/// @param fetchedMax transfers fetched at the same time
/// @param idleTimeout time without progress after which a transfer is ended
public record BulkOptions(
        int port, long bytesPerSecond, int servedMax, int fetchedMax, Duration idleTimeout) {
    /// 64 MiB/s, 4 transfers each way, 30 s.
    public static final BulkOptions DEFAULT =
            new BulkOptions(0, 64L << 20, 4, 4, Duration.ofSeconds(30));

    /// Rate without a limit.
    public static final long UNLIMITED = Long.MAX_VALUE;

    public BulkOptions {
        require(port >= 0 && port <= 65_535, "invalid port " + port);
        require(
                bytesPerSecond >= BulkLinks.CHUNK_BYTES_MAX,
                "the rate must be at least "
                        + BulkLinks.CHUNK_BYTES_MAX
                        + " bytes/s: "
                        + bytesPerSecond);
        require(servedMax > 0, "at least one transfer must be served");
        require(fetchedMax > 0, "at least one transfer must be fetched");
        require(idleTimeout.toMillis() > 0, "the idle timeout must be at least 1 ms");
    }

    /// Copy with another port.
    public BulkOptions withPort(int other) {
        return new BulkOptions(other, bytesPerSecond, servedMax, fetchedMax, idleTimeout);
    }

    /// Copy with another rate, in bytes per second.
    public BulkOptions withBytesPerSecond(long rate) {
        return new BulkOptions(port, rate, servedMax, fetchedMax, idleTimeout);
    }

    private static void require(boolean condition, String sentence) {
        if (!condition) {
            throw new IllegalArgumentException(sentence);
        }
    }
}
