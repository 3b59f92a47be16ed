package dev.quorate.internal.sim.cluster;

import dev.quorate.internal.boundary.CallDetached;
import dev.quorate.internal.lane.LaneWorker;
import dev.quorate.internal.sim.Prng;
import java.util.ArrayDeque;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// One lane of a simulated node: calls a production [LaneWorker] when the simulated time that its
/// work takes has passed.
///
/// @param <T> one piece of work
final class SimLane<T> {
    private static final long IDLE_CALL_NANOS = 1_000;

    private final SimNode node;
    private final LaneWorker<T> worker;
    private final LongSupplier costNanos;
    private final BooleanSupplier dies;
    private final ArrayDeque<T> queue = new ArrayDeque<>();
    private final ArrayDeque<T> underWay = new ArrayDeque<>();
    private boolean working;
    private boolean hasIdleWork;
    private boolean hasTimer;
    private long planned;

    /// @param costNanos duration of the next batch
    /// @param dies whether the process dies instead of finishing a batch; if so, it is dead then
    SimLane(SimNode node, LaneWorker<T> worker, LongSupplier costNanos, BooleanSupplier dies) {
        this.node = node;
        this.worker = worker;
        this.costNanos = costNanos;
        this.dies = dies;
    }

    void submit(T work) {
        queue.add(work);
    }

    /// Starts the next batch if the lane is free.
    void kick() {
        if (!working && !queue.isEmpty()) {
            working = true;
            planned++;
            underWay.addAll(queue);
            queue.clear();
            node.plan(costNanos.getAsLong(), this::complete);
        }
    }

    /// Whether no work is queued or under way, and the worker has nothing left to do when idle.
    boolean isIdle() {
        return !working && queue.isEmpty() && !hasIdleWork;
    }

    /// Whether the worker has asked to be called again without new work.
    boolean hasTimer() {
        return hasTimer;
    }

    private void complete() {
        if (dies.getAsBoolean()) {
            return;
        }
        long waitNanos = processAll(underWay);
        working = false;
        callWhenDue(waitNanos);
        kick();
    }

    private long processAll(ArrayDeque<T> work) {
        long waitNanos;
        do {
            waitNanos = process(work);
        } while (!work.isEmpty());
        return waitNanos;
    }

    /// The thread that takes over after a detached call continues at once.
    private long process(ArrayDeque<T> work) {
        try {
            return worker.process(node.now(), work);
        } catch (CallDetached _) {
            return 0;
        }
    }

    /// Plans the call that the worker has asked for; new work replaces it.
    private void callWhenDue(long waitNanos) {
        hasIdleWork = waitNanos <= 0;
        hasTimer = waitNanos != Long.MAX_VALUE;
        if (!hasTimer) {
            return;
        }
        long mine = ++planned;
        node.plan(
                Math.max(waitNanos, IDLE_CALL_NANOS),
                () -> {
                    if (mine == planned) {
                        callWhenDue(process(underWay));
                    }
                });
    }

    void close() {
        underWay.addAll(queue);
        queue.clear();
        processAll(underWay);
        worker.close(node.now());
    }

    /// The process dies: a part of the batch under way may have been done.
    ///
    /// @return whether there was any
    boolean tear(Prng random) {
        int count = underWay.isEmpty() ? 0 : random.nextInt(underWay.size() + 1);
        ArrayDeque<T> part = new ArrayDeque<>();
        underWay.stream().limit(count).forEach(part::add);
        if (!part.isEmpty()) {
            processAll(part);
        }
        return count > 0;
    }
}
