package dev.quorate.internal.core;

import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Digests of the sleeping groups that this node has in common with each other node. They are
/// computed again only after a group fell asleep or woke up, since nothing else can change them.
final class SleepDigests {
    private final ReplicaTable replicas;
    private final Map<NodeId, Shared> led = new TreeMap<>();
    private final Map<NodeId, Shared> followed = new TreeMap<>();
    private long sleepChanges = -1;

    /// Sleeping groups, and the sum of their hashes.
    record Shared(List<GroupReplica> groups, long digest) {
        private static Shared of(List<GroupReplica> groups) {
            return new Shared(groups, groups.stream().mapToLong(SleepDigests::hash).sum());
        }
    }

    SleepDigests(ReplicaTable replicas) {
        this.replicas = replicas;
    }

    /// The sleeping groups that this node leads and the other one follows.
    Shared led(NodeId follower) {
        forgetIfChanged();
        return led.computeIfAbsent(
                follower,
                _ -> asleep(group -> group.raft().isLeader() && hasMember(group, follower)));
    }

    /// The sleeping groups that the other node leads.
    Shared followed(NodeId leader) {
        forgetIfChanged();
        return followed.computeIfAbsent(
                leader, _ -> asleep(group -> leader.equals(group.leader())));
    }

    private Shared asleep(Predicate<GroupReplica> which) {
        return Shared.of(
                replicas.all().stream()
                        .filter(group -> isAsleep(group) && which.test(group))
                        .toList());
    }

    private void forgetIfChanged() {
        if (sleepChanges != replicas.sleepChanges()) {
            sleepChanges = replicas.sleepChanges();
            led.clear();
            followed.clear();
        }
    }

    static boolean isAsleep(GroupReplica group) {
        return group.raft().isAsleep() && group.works();
    }

    static boolean hasMember(GroupReplica group, NodeId node) {
        for (Member member : group.raft().configuration().everyone()) {
            if (member.node().equals(node)) {
                return true;
            }
        }
        return false;
    }

    private static long hash(GroupReplica group) {
        long mixed = group.id().value() * 0x9e3779b97f4a7c15L + group.raft().term();
        mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return mixed ^ (mixed >>> 31);
    }
}
