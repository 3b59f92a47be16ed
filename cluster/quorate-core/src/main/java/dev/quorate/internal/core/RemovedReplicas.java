package dev.quorate.internal.core;

import dev.quorate.internal.raft.Raft;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.types.GroupId;
import dev.quorate.types.ReplicaId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Replicas that were removed from this node but have outstanding work in the lanes, and the
/// condition for removing one.
final class RemovedReplicas {
    private final Turn turn;
    private final Map<GroupId, GroupReplica> removed = new HashMap<>();
    private final Set<GroupId> ended = new HashSet<>();

    RemovedReplicas(Turn turn) {
        this.turn = turn;
    }

    /// Adds a removed replica.
    void add(GroupReplica group) {
        removed.put(group.id(), group);
    }

    /// The most recently removed replica of the group; null for none.
    @Nullable GroupReplica of(GroupId group) {
        return removed.get(group);
    }

    int size() {
        return removed.size();
    }

    /// The end of the removed replica is durable: a crash does not restore it.
    void ended(GroupId group) {
        ended.add(group);
        isFinished(group);
    }

    /// Whether no completion of the removed replica is outstanding. If so, it is dropped together
    /// with the snapshots fetched for it or taken for others.
    boolean isFinished(GroupId group) {
        GroupReplica last = removed.get(group);
        if (last != null && !last.isSettled()) {
            return false;
        }
        removed.remove(group);
        if (ended.remove(group)) {
            turn.emit(new NodeEffect.DropFetched(group));
            turn.emit(new NodeEffect.ReleaseSnapshot(group));
        }
        return true;
    }

    /// Whether a replica must be removed from this node: group 0 has removed it, and the group's
    /// own log confirms this, as far as this replica or group 0 has seen it. A tombstone alone is
    /// only an intention: group 0 learns configurations late, and the group may have added the
    /// replica before.
    static boolean isGone(GroupReplica hosted, GroupInfo info) {
        return isGone(hosted.raft(), hosted.record().self(), info);
    }

    static boolean isGone(Raft raft, ReplicaId self, GroupInfo info) {
        boolean decided = raft.configurationIsCommitted() && !raft.configuration().contains(self);
        boolean reported =
                info.configIndex() >= raft.configurationIndex()
                        && info.configuration().all().stream()
                                .noneMatch(member -> member.replica().equals(self));
        return info.isGone(self) && (raft.isRemoved() || decided || reported);
    }
}
