package dev.quorate.internal.node.call.body;

import java.util.ArrayDeque;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;

/// What a node has learned about the transactions of one kind: a procedure, or a class of bodies.
/// It affects only their speed. Thread-safe.
public final class BodyProfile {
    private static final long RUN_NANOS = 1_000_000;

    /// Beyond this debt, the bodies take locks for [#PAUSE_FACTOR] times as long.
    private static final long DEBT_NANOS_MAX = 25_000_000;

    private static final int PAUSE_FACTOR = 20;
    private static final long PAUSE_NANOS_MAX = 60_000_000_000L;

    /// The debt for a run that must be repeated under locks.
    private static final long DISCARDED_NANOS = 3_000_000;

    /// The weight of a run in [#sharedPart], which is an exponential moving average.
    private static final double WEIGHT = 0.01;

    private static final double SHARED_PART_MAX = 0.1;

    /// The services or types that the bodies have used. Declared keys name none, and only these are
    /// fetched with the locks; all hosted ones at first.
    final Set<String> used = new CopyOnWriteArraySet<>();

    /// When the present runs on lanes began, the oldest first.
    private final ArrayDeque<Long> running = new ArrayDeque<>();

    private long debtNanos;
    private long pausedUntilNanos;
    private double sharedPart;
    private final long runNanos;

    /// For the bodies of an application.
    public BodyProfile() {
        this(RUN_NANOS);
    }

    /// @param runNanos a run on a lane delays its group. What it takes beyond this time adds to a
    ///   debt, and a shorter run reduces it
    public BodyProfile(long runNanos) {
        this.runNanos = runNanos;
    }

    /// Whether a body may run on a lane now.
    synchronized boolean isQuick(long nowNanos) {
        if (debtNanos > DEBT_NANOS_MAX && nowNanos - pausedUntilNanos >= 0) {
            debtNanos = 0;
        }
        return debtNanos <= DEBT_NANOS_MAX
                && (running.isEmpty() || nowNanos - running.getFirst() < DEBT_NANOS_MAX);
    }

    /// Begins a run on a lane, if that is allowed.
    synchronized boolean begin(long nowNanos) {
        return isQuick(nowNanos) && running.add(nowNanos);
    }

    synchronized void ended(long beganNanos, long nowNanos, boolean isDiscarded) {
        running.remove(beganNanos);
        debtNanos =
                Math.max(
                        0,
                        debtNanos
                                + nowNanos
                                - beganNanos
                                + (isDiscarded ? DISCARDED_NANOS : -runNanos));
        pausedUntilNanos = nowNanos + Math.min(PAUSE_NANOS_MAX, PAUSE_FACTOR * debtNanos);
    }

    /// Counts a run.
    ///
    /// @param isShared whether it has shared locks with another transaction that no leader could
    ///   have spared it
    synchronized void ran(boolean isShared) {
        sharedPart += WEIGHT * ((isShared ? 1 : 0) - sharedPart);
    }

    /// Whether these transactions often wait for the same keys. On one node they then share their
    /// locks, and on several they would take turns.
    public synchronized boolean isContended() {
        return sharedPart > SHARED_PART_MAX;
    }
}
