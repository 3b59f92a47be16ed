package dev.quorate.internal.transport.link;

import dev.quorate.internal.types.Backoff;
import java.util.random.RandomGenerator;

/// Circuit breaker for dialling a peer: after a few consecutive faults it opens, and then allows
/// one probe after each pause.
///
/// Only faults of the connection count, not refusals by the peer. Owned by one event loop; the
/// state may be read from any thread.
public final class Breaker {
    /// Reachability of the peer.
    enum State {
        /// The peer counts as reachable.
        CLOSED,
        /// The peer counts as unreachable; the next attempt is a probe.
        OPEN,
        /// A probe is under way.
        PROBING
    }

    /// Consecutive faults that open the breaker.
    public static final int FAULTS_MAX = 3;

    private final Backoff afterFaults;
    private final Backoff afterRefusals;
    private final RandomGenerator random;
    private int faults;

    private volatile State state = State.CLOSED;

    /// @param pauseMinNanos pause after the first fault; doubles up to `pauseMaxNanos`
    Breaker(long pauseMinNanos, long pauseMaxNanos, RandomGenerator random) {
        afterFaults = new Backoff(pauseMinNanos, pauseMaxNanos);
        afterRefusals = new Backoff(pauseMinNanos, pauseMaxNanos);
        this.random = random;
    }

    State state() {
        return state;
    }

    /// A dial begins.
    void attempted() {
        if (state == State.OPEN) {
            state = State.PROBING;
        }
    }

    /// The peer was reached.
    void succeeded() {
        resetFaults();
        state = State.CLOSED;
    }

    /// There are signs that the peer is reachable: it connected to this node, or has a new address.
    void resetFaults() {
        faults = 0;
        afterFaults.reset();
        afterRefusals.reset();
    }

    /// A dial failed, or the connection broke.
    ///
    /// @return pause before the next attempt, in nanoseconds
    long faulted() {
        faults++;
        state = faults >= FAULTS_MAX ? State.OPEN : State.CLOSED;
        return afterFaults.nextNanos(random.nextLong());
    }

    /// One side refused the other. The peer was reached, so this is no fault of the link.
    ///
    /// @return pause before the next attempt, in nanoseconds
    long refused() {
        faults = 0;
        afterFaults.reset();
        state = State.CLOSED;
        return afterRefusals.nextNanos(random.nextLong());
    }
}
