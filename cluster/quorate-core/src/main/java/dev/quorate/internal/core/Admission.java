package dev.quorate.internal.core;

import dev.quorate.internal.core.NodeInput.Room;
import dev.quorate.internal.raft.RaftMessage;
import dev.quorate.internal.read.GroupQuery;
import dev.quorate.internal.session.GroupEntry;
import dev.quorate.internal.session.ResultBudget;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.transaction.SlotQuery;
import dev.quorate.internal.transaction.TransactionEntry;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Admission control while the disk is short of room (rules R8 and R9): refuses what would fill it
/// further and accepts everything that frees space.
final class Admission {
    private final Set<GroupId> overShare = new TreeSet<>();
    private final Set<GroupId> full = new TreeSet<>();
    private final ResultBudget results = new ResultBudget();
    private Room room = Room.ENOUGH;
    private @Nullable DiskReserve reserve;

    /// Adds the rules of the disk's reserve.
    void reserve(DiskReserve ofDisk) {
        reserve = ofDisk;
    }

    /// The limits on results that are kept for retries.
    ResultBudget results() {
        return results;
    }

    void room(Room now) {
        room = now;
    }

    /// Records whether the disk has room for a group's state.
    void full(GroupId group, boolean isFull) {
        if (isFull) {
            full.add(group);
        } else {
            full.remove(group);
        }
    }

    /// Whether another node, which has more room, should lead the group.
    boolean isShort(GroupId group) {
        return room != Room.ENOUGH
                || full.contains(group)
                || (reserve != null && reserve.isExhausted());
    }

    /// Records whether a group exceeds its share of the journal.
    void share(GroupId group, boolean isOver) {
        if (isOver) {
            overShare.add(group);
        } else {
            overShare.remove(group);
        }
    }

    /// The reason why clients may not write to a group now, as a sentence; null if they may. Writes
    /// to group 0 are never refused for a full journal: they are small and may be what frees space.
    @Nullable String shortage(GroupId group) {
        if (overShare.contains(group)) {
            return group + " exceeds its share of this node's journal; try again later";
        }
        if (full.contains(group)) {
            return "the disk of this node has no room for the state of "
                    + group
                    + "; try again later";
        }
        return room == Room.ENOUGH || group.equals(GroupId.METADATA)
                ? null
                : "the journal of this node is short of room; try again later";
    }

    /// Why there is no room for a write or its result; null if there is. A `Lock` reserves the room
    /// for the rest of its transaction (rule R34).
    @Nullable String shortage(Request write, long rememberedMax, long nowMicros) {
        TransactionEntry step = write.transaction();
        if (write.leadsToRelease() && !(step instanceof TransactionEntry.Stage)) {
            return null;
        }
        if (step instanceof TransactionEntry.Lock lock && !lock.attempt().writes()) {
            return shortage(write.group());
        }
        String shortage = shortage(write.group());
        if (shortage == null && reserve != null) {
            shortage = reserve.refusal(write);
        }
        for (SessionKey key : resultsOf(write)) {
            shortage =
                    shortage == null
                            ? results.refusal(write.group(), key, rememberedMax, nowMicros)
                            : shortage;
        }
        return shortage;
    }

    /// Why the data of a group must not grow; null if it may.
    @Nullable String growthRefusal(GroupId group) {
        return reserve == null ? null : reserve.growthRefusal(group);
    }

    /// The results that the group will keep because of a write.
    private static List<SessionKey> resultsOf(Request write) {
        if (!(write.transaction() instanceof TransactionEntry.Lock lock)) {
            return write.entry() instanceof GroupEntry.SessionWrite kept
                    ? List.of(kept.key())
                    : List.of();
        }
        List<SessionKey> keys = new ArrayList<>();
        VShardId home = lock.attempt().home();
        if (lock.slots().vshards().contains(home)) {
            keys.add(SessionKey.ofDecision(lock.attempt()));
        }
        for (Bytes query : lock.queries()) {
            if (GroupQuery.decode(query)
                            instanceof GroupQuery.Slots(SlotQuery.KeptResult(Bytes name))
                    && name.length() == SessionKey.BYTES) {
                keys.add(SessionKey.decode(name));
            }
        }
        return keys;
    }

    /// Whether a message is accepted. Appends for which there is no room are dropped as if lost in
    /// the network; the leader retries.
    boolean takes(PeerMessage.Raft envelope) {
        if (reserve != null && !reserve.takes(envelope)) {
            return false;
        }
        return !(envelope.message() instanceof RaftMessage.AppendRequest append)
                || append.entries().isEmpty()
                || (room != Room.NONE && !overShare.contains(envelope.group()));
    }
}
