package dev.quorate.internal.sim.cluster;

import static java.util.stream.Collectors.joining;

import dev.quorate.internal.core.GroupStatus;
import dev.quorate.internal.raft.RaftMessage;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.internal.sim.invariant.GroupFacts;
import dev.quorate.internal.sim.invariant.ReplicaFacts;
import dev.quorate.internal.sim.world.World;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Answers questions about the whole cluster: which node leads, which replicas lag, which groups
/// can serve.
public final class ClusterInspector {
    private final World world;
    private final Invariants invariants;
    private final List<SimNode> nodes;

    /// The group that lagged at the last look. Checked first, because [#converged()] runs after
    /// every event.
    private @Nullable GroupFacts lagging;

    public ClusterInspector(World world, Invariants invariants, List<SimNode> nodes) {
        this.world = world;
        this.invariants = invariants;
        this.nodes = nodes;
    }

    /// The running node that leads the group in the latest term.
    public Optional<NodeId> leader(GroupId group) {
        GroupFacts facts = invariants.groups().get(group);
        if (facts == null) {
            return Optional.empty();
        }
        NodeId best = null;
        long term = 0;
        for (ReplicaFacts replica : facts.replicas.values()) {
            long leads = replica.leadsTerm;
            if (leads > term && leads == replica.hardState.term()) {
                best = replica.node;
                term = leads;
            }
        }
        return Optional.ofNullable(best);
    }

    /// Whether the group has a leader that has committed an entry in its term.
    public boolean isLed(GroupId group) {
        GroupFacts facts = invariants.groups().get(group);
        if (facts == null || facts.committed.lastIndex() == 0) {
            return false;
        }
        long term = facts.committed.termAt(facts.committed.lastIndex());
        Optional<NodeId> leader = leader(group);
        return leader.isPresent()
                && facts.replicas.values().stream()
                        .anyMatch(replica ->
                                replica.node.equals(leader.get()) && replica.leadsTerm == term);
    }

    /// Whether the group still counts a replica on this node that restarted with less data than it
    /// had acknowledged.
    public boolean countsReplicaWithLoss(GroupId group, NodeId id) {
        GroupFacts facts = invariants.groups().get(group);
        return facts != null
                && facts.replicas.values().stream()
                        .anyMatch(one -> one.node.equals(id) && one.hasSilentLoss && !one.gone);
    }

    /// Index of the last entry of the group that some node treated as committed.
    public long committed(GroupId group) {
        GroupFacts facts = invariants.groups().get(group);
        return facts == null ? 0 : facts.committed.lastIndex();
    }

    /// Number of replicas that the group has ever had.
    public int replicasEver(GroupId group) {
        GroupFacts facts = invariants.groups().get(group);
        return facts == null ? 0 : facts.replicas.size();
    }

    /// Checks that no group has a replica on a node that has left.
    public void requireNoReplicaOn(NodeId leaver) {
        for (GroupFacts group : invariants.groups().values()) {
            if (group.configuration().involves(leaver)) {
                throw world.unsafe(leaver + " has left but still has a replica of " + group.group);
            }
        }
    }

    /// Checks that a node with a wiped disk belongs to no cluster (rule R22).
    public void requireOutsideCluster(SimNode node) {
        if (!node.isUp() || node.founded() || !node.machines().isEmpty()) {
            throw world.unsafe(node.id() + " belongs to a cluster after its disk was wiped");
        }
    }

    /// Whether all running nodes have applied the founding of the cluster.
    public boolean founded() {
        return nodes.stream().allMatch(node -> !node.isUp() || node.founded());
    }

    /// Whether the group must serve once the faults have ended: group 0 and the group itself have a
    /// majority of replicas without data loss. Any other group must not serve.
    public boolean canServe(GroupId group) {
        return hasMajority(group) && hasMajority(GroupId.METADATA);
    }

    private boolean hasMajority(GroupId id) {
        GroupFacts group = invariants.groups().get(id);
        return group == null
                || group.configuration().hasQuorum(replica -> isIntact(group, replica));
    }

    private boolean isIntact(GroupFacts group, ReplicaId id) {
        Member member = group.configuration().member(id);
        ReplicaFacts replica = group.replicas.get(id);
        return member != null
                && !node(member.node()).isRetired()
                && (replica == null ? !world.hasLostData(member.node()) : !replica.gone);
    }

    /// Whether every replica that its node reported as lost has been replaced, in all groups that
    /// can serve (rule R7).
    public boolean hasReplacedLostReplicas() {
        return invariants.groups().values().stream().allMatch(group -> unreplaced(group).isEmpty());
    }

    private List<Member> unreplaced(GroupFacts group) {
        if (!canServe(group.group)) {
            return List.of();
        }
        return group.members().stream()
                .filter(member -> {
                    ReplicaFacts replica = group.replicaOf(member);
                    SimNode node = node(member.node());
                    // a node with a wiped disk cannot report its replicas
                    return replica != null
                            && replica.gone
                            && node.isUp()
                            && !node.isRetired()
                            && node.founded();
                })
                .toList();
    }

    /// Whether all groups that can serve have converged: every replica without data loss has
    /// applied all committed entries, and no node keeps data of replicas that it no longer hosts.
    public boolean converged() {
        if (lagging != null && lags(lagging)) {
            return false;
        }
        for (GroupFacts group : invariants.groups().values()) {
            if (lags(group)) {
                lagging = group;
                return false;
            }
        }
        return (nodes.stream().anyMatch(node -> world.hasLostData(node.id())) || founded())
                && nodes.stream().noneMatch(SimNode::hasRemovedReplicas);
    }

    private boolean lags(GroupFacts group) {
        return !converged(group) && canServe(group.group);
    }

    private boolean converged(GroupFacts group) {
        if (group.configuration().isJoint()) {
            return false;
        }
        for (Member member : group.members()) {
            if (isIntact(group, member.replica())
                    && !isUpToDate(group, group.replicaOf(member), node(member.node()))) {
                return false;
            }
        }
        return true;
    }

    private static boolean isUpToDate(
            GroupFacts group, @Nullable ReplicaFacts replica, SimNode node) {
        long last = group.committed.lastIndex();
        return replica != null
                && node.isUp()
                && !node.lanes().hasGoneBack(group.group)
                && (group.group.equals(GroupId.METADATA) || replica.applied >= last)
                && replica.durable.lastIndex() >= last;
    }

    /// What prevents [#converged()], for failure messages.
    public String describeLag() {
        String undeleted =
                nodes.stream()
                        .filter(SimNode::hasRemovedReplicas)
                        .map(node -> node.id() + " still has data of removed replicas; ")
                        .collect(joining());
        return undeleted
                + invariants.groups().values().stream()
                        .filter(this::lags)
                        .map(ClusterInspector::describe)
                        .collect(joining("; "));
    }

    /// State of the group, for failure messages.
    public String describe(GroupId id) {
        GroupFacts group = invariants.groups().get(id);
        return group == null ? id + " was never seen" : describe(group);
    }

    private static String describe(GroupFacts group) {
        return "%s, committed to %d, %s: %s"
                .formatted(
                        group.group,
                        group.committed.lastIndex(),
                        group.configuration(),
                        group.replicas.values());
    }

    /// Checks that replicas with equal logs have equal states.
    public void requireEqualStates() {
        for (GroupFacts group : invariants.groups().values()) {
            if (!group.group.equals(GroupId.METADATA) && canServe(group.group)) {
                requireEqualStates(group);
            }
        }
    }

    private void requireEqualStates(GroupFacts group) {
        Long expected = null;
        for (Member member : group.members()) {
            if (!isIntact(group, member.replica())) {
                continue;
            }
            StoredMachine machine = node(member.node()).machines().get(group.group);
            long hash = machine == null ? 0 : machine.stateHash();
            if (expected != null && hash != expected) {
                throw world.unsafe(
                        "replicas of %s differ in their states, the first is %s: %s"
                                .formatted(group.group, member, group.replicas.values()));
            }
            expected = hash;
        }
    }

    /// The group's state machine on any replica without data loss.
    public Optional<StoredMachine> machine(GroupId id) {
        GroupFacts group = invariants.groups().get(id);
        if (group == null) {
            return Optional.empty();
        }
        return group.members().stream()
                .filter(member -> isIntact(group, member.replica()))
                .map(member -> Optional.ofNullable(node(member.node()).machines().get(id)))
                .flatMap(Optional::stream)
                .findFirst();
    }

    /// Delivers a forged heartbeat to a replica: its own term, but from a member that does not
    /// lead.
    public void sendForgedHeartbeat(GroupId group, SimNode victim) {
        GroupStatus status = victim.status(group).orElseThrow();
        List<Member> members = status.configuration().everyone();
        Member sender =
                members.stream()
                        .filter(member -> !member.node().equals(victim.id()))
                        .filter(member -> !member.node().equals(status.leader()))
                        .findFirst()
                        .orElseThrow();
        Member self =
                members.stream()
                        .filter(member -> member.node().equals(victim.id()))
                        .findFirst()
                        .orElseThrow();
        victim.receive(
                sender.node(),
                new PeerMessage.Raft(
                        group,
                        sender.replica(),
                        self.replica(),
                        new RaftMessage.Heartbeat(status.term(), 0, 0, 0, 0)));
    }

    /// Estimated number of entries that lagging replicas still need.
    public long backlog() {
        long backlog = 0;
        for (GroupFacts group : invariants.groups().values()) {
            for (Member member : group.members()) {
                ReplicaFacts replica = group.replicaOf(member);
                long held = replica == null ? 0 : replica.durable.lastIndex();
                backlog += Math.max(0, group.committed.lastIndex() - held);
                backlog += group.committed.lastIndex() / 10;
            }
        }
        return backlog;
    }

    private SimNode node(NodeId id) {
        return nodes.get((int) id.value() - 1);
    }
}
