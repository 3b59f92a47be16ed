package dev.quorate.internal.node.transaction;

import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.transaction.SlotBytes;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.SlotSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state of the cluster, as one run of a transaction sees it: without the run's own writes. A
/// slot that the run does not hold is locked on first use, which costs a log pass. Methods block,
/// and throw [RunDiscarded] if the run has lost its locks. One thread uses it.
public interface SlotAccess {
    /// Asks the machines that own the slots, all at once. Replies are cached for the run. A
    /// machine's `QueryContext` has [#stampOf] as its `appliedMicros`.
    ///
    /// @throws dev.quorate.node.RejectedException if a machine fails to answer
    List<Bytes> read(List<SlotBytes> queries);

    /// Asks one query.
    default Bytes read(int slot, Bytes query) {
        return read(List.of(new SlotBytes(slot, query))).getFirst();
    }

    /// Asks one query without the cache: for data that need not fit in memory.
    Bytes readUncached(int slot, Bytes query);

    /// Locks whole slots. Needed before a slot is written that was neither declared nor read. A run
    /// that holds only keys is discarded, and its job runs again with whole slots.
    void lock(SlotSet slots);

    /// Whether the run holds only some keys of its slots, so that others may use the rest.
    default boolean holdsKeys() {
        return false;
    }

    /// Needed before a key is read or written in a job that has declared keys. If it is not among
    /// them, its slot is [locked][#lock].
    default void lockKey(int slot, Bytes key) {}

    /// The log time at which a slot was locked. Slots that were locked by one entry share it; no
    /// other entry of their group has it.
    long stampOf(int slot);

    /// Slots that were locked by the same entry as this one, which is among them.
    default SlotSet lockedWith(int slot) {
        return SlotSet.of(slot);
    }

    /// The group that has a slot.
    GroupId groupOf(int slot);

    /// A log time after those of all slots that are locked so far, and after the previous one. The
    /// transaction's time is at least that.
    long nextMicros();

    /// Applies a command before the commit. It may write only rows that no key refers to yet. For
    /// jobs that run alone. Later reads that miss the cache see these rows.
    ///
    /// @param cleanUp is applied if the slot's lock ends without committed writes; may be empty
    void writeAhead(int slot, Bytes command, Bytes cleanUp);

    /// The result that an earlier transaction has kept under an id; null for none.
    /// [TransactionJob#keptResultQuery] reads it early.
    ///
    /// @throws dev.quorate.node.UnknownException if the id has expired
    @Nullable Bytes keptResult(SessionKey id, int slot);

    /// Keeps a result with the commit, unless the present body throws.
    void keepResult(SessionKey id, int slot, Bytes result);
}
