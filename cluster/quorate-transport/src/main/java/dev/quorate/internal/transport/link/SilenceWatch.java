package dev.quorate.internal.transport.link;

/// Decides when a QUIC connection is given up although QUIC still keeps it. Pure.
///
/// QUIC extends its idle timeout to three probe timeouts (RFC 9000, §10.1). A process that reads an
/// acknowledgement after a pause takes the pause for a round trip. It would then send for several
/// times as long on a connection that its peer has discarded without a notice.
final class SilenceWatch {
    private final long idleNanos;
    private long checkedNanos;
    private long echoedNanos;

    SilenceWatch(long idleNanos, long nowNanos) {
        this.idleNanos = idleNanos;
        checkedNanos = nowNanos;
        echoedNanos = nowNanos;
    }

    /// The peer has answered a keepalive.
    void echoed(long nowNanos) {
        echoedNanos = nowNanos;
    }

    /// Called at the interval of keepalives.
    ///
    /// @return why the connection must be closed; empty if it may still work
    String check(long nowNanos) {
        long pauseNanos = nowNanos - checkedNanos;
        checkedNanos = nowNanos;
        if (pauseNanos > idleNanos) {
            return "this node was paused for " + pauseNanos / 1_000_000 + " ms";
        }
        // twice the timeout, because an echo also waits behind frames
        return nowNanos - echoedNanos > 2 * idleNanos
                ? "no keepalive was answered for " + (nowNanos - echoedNanos) / 1_000_000 + " ms"
                : "";
    }
}
