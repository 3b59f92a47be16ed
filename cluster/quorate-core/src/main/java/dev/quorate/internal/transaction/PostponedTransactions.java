package dev.quorate.internal.transaction;

import dev.quorate.internal.effect.FairQueue;
import dev.quorate.internal.transaction.CoordinatorInput.Begin;
import dev.quorate.types.KeySlot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Admission control (rule G1): transactions wait here without locks, and their callers take turns.
///
/// - After a body has found no CPU, the number that may start in a round is halved. It is doubled
///   after each round in which all have found one.
/// - Large transactions together get only a part of all slots.
/// - Those that lock all groups exclude each other anyway, so one of them starts at a time.
final class PostponedTransactions {
    private static final long ROUND_NANOS = 100_000_000;
    private static final int FIRST_RATE = 256;
    private static final int RATE_MIN = 2;

    /// A transaction with this many slots is large.
    private static final int LARGE_SLOTS = 8;

    /// An undeclared key counts as so many further slots: all are held while its lock is
    /// replicated.
    private static final int UNDECLARED_WEIGHT = 8;

    private static final int ADMITTED_SLOTS_MAX = KeySlot.COUNT / 8;

    /// For the first transaction of each caller, so that those of another one do not keep it out.
    private static final int RESERVED_SLOTS = ADMITTED_SLOTS_MAX / 2;

    private final FairQueue<PendingTransaction> waiting = new FairQueue<>();
    private final Map<Long, Integer> slotsByCaller = new HashMap<>();
    private long admittedSlots;
    private @Nullable PendingTransaction wide;
    private int rate = FIRST_RATE;
    private int startsLeft;
    private long roundEndNanos;
    private boolean lacksCpu;

    /// Lets a new transaction wait if it must; returns whether it does.
    boolean offer(PendingTransaction job, long nowNanos) {
        if (!waiting.has(job.begin.caller()) && admit(job)) {
            return false;
        }
        job.obstacle =
                new Obstacle("earlier transactions of its caller wait for a CPU or for many locks");
        beginRoundIfIdle(nowNanos);
        waiting.add(ownerOf(job), job);
        return true;
    }

    /// Takes a transaction whose body has found no CPU.
    void awaitCpu(PendingTransaction job, long nowNanos) {
        release(job);
        job.obstacle = new Obstacle("the node has no CPU time for its body; send fewer at a time");
        beginRoundIfIdle(nowNanos);
        waiting.add(ownerOf(job), job);
        lacksCpu = true;
        startsLeft = 0;
    }

    /// Takes a transaction that needs more slots than it can get now.
    void awaitSlots(PendingTransaction job, long nowNanos) {
        release(job);
        job.obstacle =
                new Obstacle(
                        "other transactions of this node lock many slots; send fewer at a time");
        beginRoundIfIdle(nowNanos);
        waiting.addFirst(ownerOf(job), job);
    }

    private static FairQueue.Owner ownerOf(PendingTransaction job) {
        return new FairQueue.Owner(job.begin.caller());
    }

    private void beginRoundIfIdle(long nowNanos) {
        if (waiting.isEmpty()) {
            rate = nowNanos - roundEndNanos >= 10 * ROUND_NANOS ? FIRST_RATE : rate;
            roundEndNanos = nowNanos + ROUND_NANOS;
            startsLeft = rate;
        }
    }

    /// Counts the slots that a transaction needs now, if there is room for them.
    boolean admit(PendingTransaction job) {
        int slots = job.locks.slots().size();
        if (slots < LARGE_SLOTS || job.begin.caller() == Begin.IN_ORDER) {
            return true;
        }
        release(job);
        slots += UNDECLARED_WEIGHT * job.extensions();
        if (job.isWide() ? wide != null : !hasRoom(job.begin.caller(), slots)) {
            return false;
        }
        wide = job.isWide() ? job : wide;
        job.admittedSlots = slots;
        admittedSlots += slots;
        slotsByCaller.merge(job.begin.caller(), slots, Integer::sum);
        return true;
    }

    private boolean hasRoom(long caller, int slots) {
        return slotsByCaller.containsKey(caller)
                ? admittedSlots + slots <= ADMITTED_SLOTS_MAX
                : admittedSlots < ADMITTED_SLOTS_MAX + RESERVED_SLOTS;
    }

    /// Stops counting the slots of a transaction.
    void release(PendingTransaction job) {
        wide = job.equals(wide) ? null : wide;
        int slots = job.admittedSlots;
        if (slots > 0) {
            job.admittedSlots = 0;
            admittedSlots -= slots;
            slotsByCaller.computeIfPresent(
                    job.begin.caller(), (_, sum) -> sum == slots ? null : sum - slots);
        }
    }

    /// Removes and returns those that may start, and the late ones.
    List<PendingTransaction> takeDue(long nowNanos) {
        if (waiting.isEmpty()) {
            return List.of();
        }
        List<PendingTransaction> due = new ArrayList<>();
        if (nowNanos - roundEndNanos >= 0) {
            roundEndNanos = nowNanos + ROUND_NANOS;
            rate = Math.clamp(lacksCpu ? rate / 2 : 2L * rate, RATE_MIN, Short.MAX_VALUE);
            startsLeft = rate;
            lacksCpu = false;
            waiting.removeIf(job -> job.isLate(nowNanos) && due.add(job));
        }
        for (int refused = 0; startsLeft > 0 && refused < waiting.callers(); waiting.endTurn()) {
            PendingTransaction job = waiting.remove();
            if (admit(job)) {
                due.add(job);
                startsLeft--;
                refused = 0;
            } else {
                waiting.addFirst(ownerOf(job), job);
                refused++;
            }
        }
        return List.copyOf(due);
    }
}
