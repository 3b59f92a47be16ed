package dev.quorate.internal.core;

/// The size of the next piece of a vShard's move.
///
/// One piece is in flight at a time, so its size acts as a window. As in TCP Vegas, the window
/// grows while a piece takes little longer than the fastest reply of the target, and shrinks when
/// pieces queue. On a local network it stays small, because a large entry delays the other writes
/// of the target group.
final class PieceSize {
    static final int BYTES_MIN = 256 << 10;
    static final int BYTES_MAX = 2 << 20;

    /// What all moves of a node may have in flight: Raft's default window for one follower.
    private static final int NODE_BYTES_MAX = 4 << 20;

    /// A target that has replied faster than this is on the local network.
    private static final long DISTANT_NANOS = 15_000_000;

    /// A piece that takes longer is too close to the timeout of its request.
    private static final long SLOW_NANOS = 1_000_000_000;

    private int bytes = BYTES_MIN;
    private long fastestNanos = Long.MAX_VALUE;

    /// @param moves how many moves this node drives
    int bytes(int moves) {
        return Math.clamp(NODE_BYTES_MAX / moves, BYTES_MIN, bytes);
    }

    /// The target has applied a step of this size, `tookNanos` after it was sent.
    void applied(int sentBytes, long tookNanos) {
        fastestNanos = Math.min(fastestNanos, tookNanos);
        if (fastestNanos < DISTANT_NANOS || tookNanos > Math.min(SLOW_NANOS, 4 * fastestNanos)) {
            shrink();
        } else if (sentBytes > bytes / 2 && 2 * tookNanos < 5 * fastestNanos) {
            bytes = Math.min(BYTES_MAX, 2 * bytes);
        }
    }

    /// Halves the size, for example after a step was refused or has timed out.
    void shrink() {
        bytes = Math.max(BYTES_MIN, bytes / 2);
    }
}
