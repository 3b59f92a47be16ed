package dev.quorate.internal.raft;

import dev.quorate.types.ReplicaId;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Passes committed entries to the state machine: in order, once, one batch at a time, and only
/// entries that this replica has durably (rule R2).
final class EntryApplier {
    private final ReplicaId self;
    private final int batchBytes;

    private Predicate<Entry> isReady = _ -> true;

    /// The entry that was last found not to be ready.
    private @Nullable Entry heldBack;

    private boolean open;
    private boolean reading;
    private long appliedIndex;
    private long submittedIndex;
    private long durablyApplied;

    EntryApplier(ReplicaId self, int batchBytes) {
        this.self = self;
        this.batchBytes = batchBytes;
    }

    /// See [Raft#applyOnly].
    void applyOnly(Predicate<Entry> ready) {
        isReady = ready;
    }

    /// The next entry, if it was found not to be ready; else null.
    @Nullable Entry heldBack() {
        return heldBack != null && heldBack.index() == submittedIndex + 1 ? heldBack : null;
    }

    /// The last index that the state machine has applied.
    long appliedIndex() {
        return appliedIndex;
    }

    /// The last index whose effects the state machine has durably.
    long durablyApplied() {
        return durablyApplied;
    }

    /// The state machine was opened.
    ///
    /// @param again whether to apply the last applied entry once more: the state machine stores
    ///   only the index, and the entry supplies term and log time
    void opened(long durableApplied, boolean again) {
        open = true;
        appliedIndex = again ? durableApplied - 1 : durableApplied;
        submittedIndex = appliedIndex;
        durablyApplied = durableApplied;
    }

    /// The state machine was closed and accepts nothing until it is reopened.
    void closed() {
        open = false;
    }

    /// The state machine was replaced by a snapshot.
    void restored(long index) {
        open = true;
        reading = false;
        appliedIndex = index;
        submittedIndex = index;
        durablyApplied = index;
    }

    /// Whether the state machine is open and has applied every entry passed to it.
    boolean isIdle() {
        return open && submittedIndex == appliedIndex;
    }

    /// Whether the state machine is open.
    boolean isOpen() {
        return open;
    }

    void applied(long index) {
        if (index > submittedIndex || index < appliedIndex) {
            throw new InvariantBroken(
                    "applied "
                            + index
                            + ", but was handed "
                            + submittedIndex
                            + " after "
                            + appliedIndex);
        }
        appliedIndex = index;
    }

    void durablyApplied(long index) {
        durablyApplied = Math.max(durablyApplied, Math.min(index, appliedIndex));
    }

    /// Emits the next batch up to `limit`, or asks for it to be read from disk.
    ///
    /// @return whether the next batch waits for a credit
    boolean advance(Log log, long limit, Credits credits, Effects out) {
        if (!open || submittedIndex > appliedIndex || submittedIndex >= limit || reading) {
            return false;
        }
        Entry waiting = heldBack();
        if (waiting != null && !isReady.test(waiting)) {
            return false;
        }
        long from = submittedIndex + 1;
        if (!credits.hasApply()) {
            return true;
        }
        if (from < log.cachedFrom()) {
            reading = true;
            out.emit(new RaftEffect.ReadLog(self, from, batchBytes));
            return false;
        }
        submit(log.slice(from, limit, batchBytes), credits, out);
        return false;
    }

    /// Passes on entries that were read from disk. Without a credit they are read again later.
    void logRead(List<Entry> entries, long limit, Credits credits, Effects out) {
        reading = false;
        // a snapshot installation may have lowered the limit since the read was requested
        int usable = (int) Math.min(entries.size(), limit - submittedIndex);
        if (usable <= 0
                || !open
                || entries.getFirst().index() != submittedIndex + 1
                || submittedIndex > appliedIndex
                || !credits.hasApply()) {
            return;
        }
        submit(entries.subList(0, usable), credits, out);
    }

    /// Passes on the entries before the first that is not ready. That one waits without a credit,
    /// so that other groups continue.
    private void submit(List<Entry> entries, Credits credits, Effects out) {
        int ready = 0;
        while (ready < entries.size() && isReady.test(entries.get(ready))) {
            ready++;
        }
        heldBack = ready < entries.size() ? entries.get(ready) : null;
        if (ready > 0) {
            credits.takeApply();
            submittedIndex = entries.get(ready - 1).index();
            out.emit(new RaftEffect.Apply(heldBack == null ? entries : entries.subList(0, ready)));
        }
    }
}
