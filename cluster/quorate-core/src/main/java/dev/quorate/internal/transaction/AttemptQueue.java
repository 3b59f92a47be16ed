package dev.quorate.internal.transaction;

import dev.quorate.types.SlotSet;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Forms the batches of a coordinator. It runs one attempt per lock at a time; transactions that
/// wait for the same locks share the next one.
///
/// A transaction that needs a *stalled* slot, which could not be locked lately, claims only that
/// and locks it first. So it holds back no transaction that needs only its other slots.
final class AttemptQueue {
    /// Transactions for one attempt.
    static final class Batch {
        final List<PendingTransaction> jobs = new ArrayList<>();

        /// The locks for which other transactions of this node wait.
        LockSet claim = LockSet.NONE;
    }

    private final TreeMap<Long, PendingTransaction> waiting = new TreeMap<>();
    private final LockIndex<RunningAttempt> running = new LockIndex<>(RunningAttempt::claim);
    private SlotSet stalled = SlotSet.NONE;

    // the transactions before this one still wait, for these locks
    private long unseen = Long.MAX_VALUE;
    private WantedLocks blocked = new WantedLocks();

    /// Lets a new transaction join an attempt that is still locking, or else wait.
    void offer(PendingTransaction job) {
        LockSet claim = claimOf(job);
        List<RunningAttempt> holders = running.holders(claim);
        if (holders.isEmpty()
                || !holders.getFirst().claim().covers(claim)
                || !holders.getFirst().join(job)) {
            add(job);
        }
    }

    void add(PendingTransaction job) {
        waiting.put(job.id(), job);
        unseen = waiting.lastKey() == job.id() ? Math.min(unseen, job.id()) : 0;
    }

    int size() {
        return waiting.size();
    }

    void started(RunningAttempt attempt) {
        running.add(attempt);
    }

    void ended(RunningAttempt attempt) {
        running.remove(attempt);
        if (blocked.conflicts(attempt.claim())) {
            unseen = 0;
        }
    }

    void stall(SlotSet slots) {
        stalled = stalled.union(slots);
        unseen = 0;
    }

    void granted(SlotSet slots) {
        if (stalled.intersects(slots)) {
            stalled = stalled.minus(slots);
            unseen = 0;
        }
    }

    SlotSet stalledAmong(SlotSet slots) {
        return slots.intersection(stalled);
    }

    private LockSet claimOf(PendingTransaction job) {
        if (job.isSnapshot()) {
            return LockSet.NONE;
        }
        SlotSet first = stalledAmong(job.locks.slots());
        return first.isEmpty() ? job.locks : job.locks.within(first);
    }

    /// Removes and returns the transactions whose deadline has passed.
    List<PendingTransaction> takeLate(long nowNanos) {
        List<PendingTransaction> late = new ArrayList<>();
        if (waiting.values().removeIf(job -> job.isLate(nowNanos) && late.add(job))) {
            unseen = 0;
        }
        return late;
    }

    /// Removes and returns the batches that may start. No transaction overtakes an earlier one with
    /// which it conflicts.
    List<Batch> takeBatches(int sizeMax) {
        if (unseen == Long.MAX_VALUE) {
            return List.of();
        }
        blocked = unseen == 0 ? new WantedLocks() : blocked;
        Iterator<PendingTransaction> all = waiting.tailMap(unseen).values().iterator();
        unseen = Long.MAX_VALUE;
        Set<Batch> batches = new LinkedHashSet<>();
        LockIndex<Batch> byLock = new LockIndex<>(batch -> batch.claim);
        while (all.hasNext()) {
            PendingTransaction job = all.next();
            LockSet claim = claimOf(job);
            Set<Batch> overlapping =
                    blocked.conflicts(claim) || !running.holders(claim).isEmpty()
                            ? null
                            : toJoin(job, claim, byLock, sizeMax);
            if (overlapping == null) {
                blocked.add(claim);
                continue;
            }
            all.remove();
            Batch joined = new Batch();
            joined.claim = claim;
            for (Batch part : overlapping) {
                batches.remove(part);
                byLock.remove(part);
                joined.jobs.addAll(part.jobs);
                joined.claim = part.claim.union(joined.claim);
            }
            joined.jobs.add(job);
            batches.add(joined);
            byLock.add(joined);
        }
        return List.copyOf(batches);
    }

    /// The batches that a transaction joins; null if it must wait. Those that share only a slot
    /// with it are joined if possible, which saves log entries.
    private static @Nullable Set<Batch> toJoin(
            PendingTransaction job, LockSet claim, LockIndex<Batch> batches, int sizeMax) {
        Set<Batch> near = new LinkedHashSet<>(batches.holders(claim.slots()));
        if (mayShare(job, near, sizeMax)) {
            return near;
        }
        Set<Batch> conflicting = new LinkedHashSet<>(batches.holders(claim));
        return mayShare(job, conflicting, sizeMax) ? conflicting : null;
    }

    private static boolean mayShare(PendingTransaction job, Set<Batch> batches, int sizeMax) {
        int size = 1;
        for (Batch batch : batches) {
            size += batch.jobs.size();
            if (!job.sharesWith(batch.jobs.getFirst())) {
                return false;
            }
        }
        return size <= sizeMax;
    }
}
