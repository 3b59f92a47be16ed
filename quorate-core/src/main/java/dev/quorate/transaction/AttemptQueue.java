package dev.quorate.transaction;

import dev.quorate.types.SlotSet;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;

/// Forms the batches of a coordinator. It runs one attempt per slot at a time; transactions that
/// wait for the same slots share the next one.
///
/// A transaction that needs a *stalled* slot, which could not be locked lately, claims only that
/// and locks it first. So it holds back no transaction that needs only its other slots.
final class AttemptQueue {
    /// Transactions for one attempt.
    static final class Batch {
        final List<PendingTransaction> jobs = new ArrayList<>();

        /// The slots for which other transactions of this node wait.
        SlotSet claim = SlotSet.NONE;
    }

    private final TreeMap<Long, PendingTransaction> waiting = new TreeMap<>();
    private final SlotIndex<RunningAttempt> running = new SlotIndex<>(RunningAttempt::claim);
    private SlotSet stalled = SlotSet.NONE;

    // the transactions before this one still wait, for these slots
    private long unseen = Long.MAX_VALUE;
    private WantedSlots blocked = new WantedSlots();

    /// Lets a new transaction join an attempt that is still locking, or else wait.
    void offer(PendingTransaction job) {
        SlotSet claim = claimOf(job);
        List<RunningAttempt> holders = running.holders(claim);
        if (holders.isEmpty()
                || !holders.getFirst().claim().containsAll(claim)
                || !holders.getFirst().join(job)) {
            add(job);
        }
    }

    void add(PendingTransaction job) {
        waiting.put(job.id(), job);
        unseen = waiting.lastKey() == job.id() ? Math.min(unseen, job.id()) : 0;
    }

    void started(RunningAttempt attempt) {
        running.add(attempt);
    }

    void ended(RunningAttempt attempt) {
        running.remove(attempt);
        if (blocked.intersects(attempt.claim())) {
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

    private SlotSet claimOf(PendingTransaction job) {
        if (job.isSnapshot()) {
            return SlotSet.NONE;
        }
        return stalled.intersects(job.slots) ? stalledAmong(job.slots) : job.slots;
    }

    /// Removes and returns the transactions whose deadline has passed.
    List<PendingTransaction> takeLate(long nowNanos) {
        List<PendingTransaction> late = new ArrayList<>();
        if (waiting.values().removeIf(job -> job.isLate(nowNanos) && late.add(job))) {
            unseen = 0;
        }
        return late;
    }

    /// Removes and returns the batches that may start. No transaction overtakes an earlier one that
    /// shares a slot.
    List<Batch> takeBatches(int sizeMax) {
        if (unseen == Long.MAX_VALUE) {
            return List.of();
        }
        blocked = unseen == 0 ? new WantedSlots() : blocked;
        Iterator<PendingTransaction> all = waiting.tailMap(unseen).values().iterator();
        unseen = Long.MAX_VALUE;
        Set<Batch> batches = new LinkedHashSet<>();
        SlotIndex<Batch> bySlot = new SlotIndex<>(batch -> batch.claim);
        while (all.hasNext()) {
            PendingTransaction job = all.next();
            SlotSet claim = claimOf(job);
            Set<Batch> overlapping =
                    blocked.intersects(claim) || !running.holders(claim).isEmpty()
                            ? null
                            : new LinkedHashSet<>(bySlot.holders(claim));
            if (overlapping == null || !mayShare(job, overlapping, sizeMax)) {
                blocked.add(claim);
                continue;
            }
            all.remove();
            Batch joined = new Batch();
            joined.claim = claim;
            for (Batch part : overlapping) {
                batches.remove(part);
                bySlot.remove(part);
                joined.jobs.addAll(part.jobs);
                joined.claim = part.claim.union(joined.claim);
            }
            joined.jobs.add(job);
            batches.add(joined);
            bySlot.add(joined);
        }
        return List.copyOf(batches);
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
