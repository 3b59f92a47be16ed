package dev.quorate.internal.core;

/// When the requests of a busy node wait for each other.
///
/// @param waitNanos longest wait, but see [RequestBatcher]; 0 for none
/// @param loadMin no request waits while fewer are in progress
public record BatchLimits(long waitNanos, int loadMin) {

    public static final BatchLimits DEFAULT = new BatchLimits(4_000_000, 8);

    /// Larger batches would save next to nothing.
    static final int REQUESTS_MAX = 256;

    static final long BYTES_MAX = 256 << 10;

    public BatchLimits {
        if (waitNanos < 0 || loadMin < 1) {
            throw new IllegalArgumentException(
                    "invalid limits of batches: %d ns, %d requests".formatted(waitNanos, loadMin));
        }
    }
}
