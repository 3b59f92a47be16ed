package dev.quorate.internal.relay;

/// Black hole detection (RFC 8899, section 4.3): decides from the counters of one connection
/// whether its large packets have stopped arriving. Not thread-safe.
public final class PacketLosses {
    /// Every path that QUIC allows carries this payload (RFC 9000, section 14).
    public static final int PAYLOAD_BYTES_MIN = 1_200;

    /// Interval at which [#isBlackHole] must be called.
    public static final long INTERVAL_NANOS = 500_000_000;

    /// Intervals with losses or without a reply, without one between them in which large packets
    /// have arrived.
    private static final int LOSSY_INTERVALS_MAX = 3;

    /// Intervals without losses after which the earlier ones no longer count. One is not enough,
    /// because retransmissions back off while the peer's packets keep arriving.
    private static final int QUIET_INTERVALS_MAX = 20;

    private long sentBytes;
    private long lostBytes;
    private long received;
    private long unansweredBytes;
    private int lossyIntervals;
    private int quietIntervals;

    /// Takes the counters of the connection at the end of an interval.
    public boolean isBlackHole(
            long packetBytes, long allSentBytes, long allLostBytes, long allReceived) {
        long sent = allSentBytes - sentBytes;
        long lost = allLostBytes - lostBytes;
        // without replies, losses are reported only at ever longer timeouts
        unansweredBytes = allReceived == received ? unansweredBytes + sent : 0;
        sentBytes = allSentBytes;
        lostBytes = allLostBytes;
        received = allReceived;
        if (packetBytes <= PAYLOAD_BYTES_MIN) {
            lossyIntervals = 0; // lost probes are part of the search
        } else if (unansweredBytes >= packetBytes || (lost >= packetBytes && 2 * lost >= sent)) {
            lossyIntervals++;
            quietIntervals = 0;
        } else if (sent - lost > 2 * packetBytes || ++quietIntervals >= QUIET_INTERVALS_MAX) {
            lossyIntervals = 0;
        }
        return lossyIntervals >= LOSSY_INTERVALS_MAX;
    }
}
