package dev.quorate.metadata;

import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The metadata record of one Raft group: its founding configuration, its assigned placement and
/// its last reported configuration.
///
/// @param founders the group's configuration before its first entry; never changes
/// @param members the assigned replicas; the first is the preferred leader
/// @param listeners the assigned permanent learners: in group 0, every node without a vote; none in
///   other groups
/// @param configuration the members last reported from the group's own log
/// @param quarantined replicas that have lost data and must be replaced (rule R7), ascending
/// @param tombstones replicas that were removed for good, oldest first, at most [#TOMBSTONES_MAX]
/// @param epoch index, in group 0's log, of the last change of this record
public record GroupInfo(
        GroupId id,
        List<Member> founders,
        List<Member> members,
        List<Member> listeners,
        Configuration configuration,
        List<ReplicaId> quarantined,
        List<Tombstone> tombstones,
        long epoch) {
    /// Maximum number of assigned members, and so of voters.
    public static final int MEMBERS_MAX = 15;

    /// Maximum number of permanent learners: one for every node of the largest cluster, see
    /// [ClusterTopology#NODES_MAX].
    public static final int LISTENERS_MAX = 160;

    /// Number of tombstones that are kept; older ones are dropped.
    public static final int TOMBSTONES_MAX = 32;

    /// The members of a group, as decided by its own log.
    ///
    /// @param index position, in the group's log, of the configuration; 0 for the founders'
    /// @param voters the voters
    /// @param outgoing the previous voters during a joint configuration; else empty
    /// @param learners the learners
    public record Configuration(
            long index, List<Member> voters, List<Member> outgoing, List<Member> learners) {
        public Configuration {
            requireNotNegative("configuration index", index);
            voters = List.copyOf(voters);
            outgoing = List.copyOf(outgoing);
            learners = List.copyOf(learners);
        }

        /// All members without duplicates, voters first.
        public List<Member> all() {
            Set<Member> all = new LinkedHashSet<>(voters);
            all.addAll(outgoing);
            all.addAll(learners);
            return List.copyOf(all);
        }

        /// Whether this is a joint configuration.
        public boolean isJoint() {
            return !outgoing.isEmpty();
        }
    }

    /// The record of a removed replica: its id is never reused, and its data may be deleted.
    ///
    /// @param index entry of group 0's log that removed the last reference to it
    public record Tombstone(Member member, long index) {
        public Tombstone {
            requireNotNegative("index", index);
        }
    }

    public GroupInfo {
        founders = distinct(id, founders);
        members = distinct(id, members);
        listeners = distinct(id, listeners, LISTENERS_MAX);
        requireApart(id, members, listeners);
        distinct(id, configuration.voters());
        distinct(id, configuration.outgoing());
        distinct(id, configuration.learners(), LISTENERS_MAX);
        quarantined = List.copyOf(quarantined);
        tombstones = List.copyOf(tombstones);
        for (int i = 1; i < quarantined.size(); i++) {
            if (quarantined.get(i - 1).compareTo(quarantined.get(i)) >= 0) {
                throw new IllegalArgumentException(id + ": quarantined replicas must ascend");
            }
        }
        if (tombstones.size() > TOMBSTONES_MAX) {
            throw new IllegalArgumentException(id + ": too many tombstones");
        }
        requireNotNegative("epoch", epoch);
    }

    /// Creates a group without permanent learners.
    public GroupInfo(
            GroupId id,
            List<Member> founders,
            List<Member> members,
            Configuration configuration,
            List<ReplicaId> quarantined,
            List<Tombstone> tombstones,
            long epoch) {
        this(id, founders, members, List.of(), configuration, quarantined, tombstones, epoch);
    }

    /// The record of a new group.
    public static GroupInfo founded(
            GroupId id, List<Member> founders, List<Member> listeners, long index) {
        return new GroupInfo(
                id,
                founders,
                founders,
                listeners,
                new Configuration(0, founders, List.of(), List.of()),
                List.of(),
                List.of(),
                index);
    }

    /// What is kept of a removed group.
    static GroupInfo removed(GroupId id, long index) {
        Configuration none = new Configuration(0, List.of(), List.of(), List.of());
        return new GroupInfo(id, List.of(), List.of(), none, List.of(), List.of(), index);
    }

    /// Whether the group was removed.
    boolean isRemoved() {
        return founders.isEmpty();
    }

    /// The voters, as last reported.
    public List<Member> voters() {
        return configuration.voters();
    }

    /// The learners, as last reported.
    public List<Member> learners() {
        return configuration.learners();
    }

    /// Index, in the group's log, of the reported configuration; 0 before the first report.
    public long configIndex() {
        return configuration.index();
    }

    /// Whether the node has a replica of the group, assigned or reported.
    public boolean involves(NodeId node) {
        return replicaOn(node) != null || holds(configuration.all(), node);
    }

    /// Whether this replica is assigned or reported as a member.
    public boolean involves(Member member) {
        return members.contains(member)
                || listeners.contains(member)
                || configuration.all().contains(member);
    }

    /// Whether the replica has a tombstone. Old tombstones are dropped: check [#involves(Member)]
    /// as well.
    public boolean isGone(ReplicaId replica) {
        return tombstones.stream().anyMatch(gone -> gone.member().replica().equals(replica));
    }

    /// Whether the replica has lost data.
    public boolean isQuarantined(ReplicaId replica) {
        return quarantined.contains(replica);
    }

    /// The member that is assigned to the node; null for none.
    public @Nullable Member memberOn(NodeId node) {
        return find(members, node);
    }

    /// The member or permanent learner that is assigned to the node; null for none.
    public @Nullable Member replicaOn(NodeId node) {
        Member member = find(members, node);
        return member == null ? find(listeners, node) : member;
    }

    /// Whether the reported configuration equals the assigned placement.
    public boolean isSettled() {
        return !configuration.isJoint()
                && areTheSame(configuration.learners(), listeners)
                && areTheSame(configuration.voters(), members);
    }

    /// Compares two lists without duplicates, ignoring the order.
    private static boolean areTheSame(List<Member> some, List<Member> others) {
        return some.size() == others.size() && some.containsAll(others);
    }

    /// A copy with another placement.
    public GroupInfo withPlacement(List<Member> next, List<Member> nextListeners, long index) {
        return changed(next, nextListeners, configuration, quarantined, index);
    }

    /// A copy with another reported configuration.
    public GroupInfo withConfiguration(Configuration next, long index) {
        return changed(members, listeners, next, quarantined, index);
    }

    /// A copy with one more quarantined replica.
    public GroupInfo withQuarantined(ReplicaId replica, long index) {
        List<ReplicaId> next = new ArrayList<>(quarantined);
        next.add(replica);
        next.sort(ReplicaId::compareTo);
        return changed(members, listeners, configuration, next, index);
    }

    /// A copy with these changes; replicas that are not referenced any more get a tombstone.
    private GroupInfo changed(
            List<Member> nextMembers,
            List<Member> nextListeners,
            Configuration nextConfiguration,
            List<ReplicaId> nextQuarantined,
            long index) {
        Set<Member> before = new LinkedHashSet<>(members);
        before.addAll(listeners);
        before.addAll(configuration.all());
        Set<Member> after = new HashSet<>(nextMembers);
        after.addAll(nextListeners);
        after.addAll(nextConfiguration.all());
        List<Tombstone> nextTombstones = new ArrayList<>(tombstones);
        for (Member member : before) {
            if (!after.contains(member) && !isGone(member.replica())) {
                nextTombstones.add(new Tombstone(member, index));
            }
        }
        int forgotten = Math.max(0, nextTombstones.size() - TOMBSTONES_MAX);
        List<ReplicaId> stillQuarantined =
                nextQuarantined.stream()
                        .filter(id -> after.stream().anyMatch(m -> m.replica().equals(id)))
                        .toList();
        return new GroupInfo(
                id,
                founders,
                nextMembers,
                nextListeners,
                nextConfiguration,
                stillQuarantined,
                nextTombstones.subList(forgotten, nextTombstones.size()),
                index);
    }

    /// A copy of a member list after checking its length and that it has no duplicates.
    static List<Member> distinct(GroupId group, List<Member> members) {
        return distinct(group, members, MEMBERS_MAX);
    }

    /// Checks and copies a member list, with another maximum length.
    static List<Member> distinct(GroupId group, List<Member> members, int most) {
        if (members.size() > most) {
            throw new IllegalArgumentException(
                    group + ": " + members.size() + " members; at most " + most);
        }
        Set<NodeId> nodes = new HashSet<>();
        Set<ReplicaId> replicas = new HashSet<>();
        for (Member member : members) {
            if (!nodes.add(member.node()) || !replicas.add(member.replica())) {
                throw new IllegalArgumentException(
                        group + ": a node or replica is listed twice: " + member);
            }
        }
        return List.copyOf(members);
    }

    /// Checks that no node or replica is both member and permanent learner.
    static void requireApart(GroupId group, List<Member> members, List<Member> listeners) {
        for (Member listener : listeners) {
            for (Member member : members) {
                if (member.node().equals(listener.node())
                        || member.replica().equals(listener.replica())) {
                    throw new IllegalArgumentException(
                            group
                                    + ": "
                                    + listener
                                    + " is a permanent learner, and "
                                    + member
                                    + " a member");
                }
            }
        }
    }

    public static void requireNotNegative(String what, long value) {
        if (value < 0) {
            throw new IllegalArgumentException("negative " + what + ": " + value);
        }
    }

    private static boolean holds(List<Member> members, NodeId node) {
        return find(members, node) != null;
    }

    private static @Nullable Member find(List<Member> members, NodeId node) {
        for (Member member : members) {
            if (member.node().equals(node)) {
                return member;
            }
        }
        return null;
    }
}
