package dev.quorate.internal.core;

import dev.quorate.internal.metadata.Leftovers;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.metadata.Upgrade;
import dev.quorate.internal.metadata.rules.ClientRules;
import dev.quorate.internal.metadata.rules.RegistryRules;
import dev.quorate.internal.placement.GroupMerges;
import dev.quorate.internal.placement.Layout;
import dev.quorate.internal.placement.NodeSteps;
import dev.quorate.internal.placement.Placement;
import dev.quorate.internal.placement.PlacementStep;
import dev.quorate.internal.placement.Rebalancer;
import dev.quorate.internal.placement.ReplicaMoves;
import dev.quorate.internal.placement.SilentNodes;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.raft.Raft;
import dev.quorate.internal.raft.RaftInput;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Controller of the whole cluster, run by the leader of group 0: invites nodes to host their
/// replicas of group 0, places replicas, and moves nodes through their states.
///
/// Level-triggered: all decisions follow from the state of group 0 and from which nodes answer its
/// leader, so a new leader continues where the previous one stopped. The controller keeps in memory
/// only the index of its last proposal, because it proposes nothing more until that is applied and
/// each change of a group builds on the one before; and which input it has evaluated, to skip it.
final class ClusterController {
    private static final long PERIOD_NANOS = 200_000_000;
    private static final long INVITE_NANOS = 500_000_000;
    private static final int SILENT_TIMEOUTS = 2;
    private static final int AWAY_TIMEOUTS = 25;
    private static final long NO_REQUEST = 0;
    // the wall clock may be ahead of log time: an early proposal would be rejected, and repeated
    private static final long LATE_MICROS = 500_000;

    private final NodeId self;
    private final PlacementConfig config;
    private final long electionNanos;
    private final Turn turn;
    private long nextNanos = Long.MIN_VALUE;
    private long inviteNanos = Long.MIN_VALUE;
    private long term;
    private long proposedIndex;
    private @Nullable NothingToDo nothingToDo;
    private long balancedLoads;

    /// The last input for which no placement step was due.
    ///
    /// @param index up to which the view had applied group 0's log
    /// @param loads number of reports of loads
    private record NothingToDo(long index, SilentNodes silence, long loads) {}

    ClusterController(NodeConfig config, Turn turn) {
        this.self = config.self();
        this.config = config.placement();
        this.electionNanos = config.timing().election().toNanos();
        this.turn = turn;
    }

    /// Runs the due tasks; called at every heartbeat of group 0's leader.
    void beat(GroupReplica zero, MetadataView view) {
        Raft raft = zero.raft();
        if (!view.founded()
                || !raft.takesProposals()
                || zero.reads().appliedTerm() != raft.term()) {
            return;
        }
        long now = turn.now().nanos();
        if (raft.term() != term) {
            term = raft.term();
            turn.loads().clear(); // they may be from an earlier term
            proposedIndex = 0;
            // silent nodes are recognized only after a while
            nextNanos = now + SILENT_TIMEOUTS * electionNanos;
            inviteNanos = now;
        }
        if (now - inviteNanos >= 0) {
            inviteNanos = now + INVITE_NANOS;
            invite(raft, view);
        }
        if (now - nextNanos >= 0 && raft.appliedIndex() >= proposedIndex) {
            nextNanos = now + PERIOD_NANOS;
            proposeSteps(zero, view);
        }
    }

    /// Sends invitations to learners that hold no entries yet: their nodes may not have created the
    /// replica.
    private void invite(Raft raft, MetadataView view) {
        GroupInfo info = view.routing().group(GroupId.METADATA);
        Set<ReplicaId> silent = new TreeSet<>();
        for (Raft.Contact contact : raft.contacts()) {
            if (contact.matchIndex() == 0) {
                silent.add(contact.replica().replica());
            }
        }
        for (Member learner : raft.configuration().learners()) {
            if (info != null && info.involves(learner) && silent.contains(learner.replica())) {
                turn.emit(
                        new NodeEffect.Send(
                                learner.node(),
                                new PeerMessage.Invitation(learner.replica(), info.founders())));
            }
        }
    }

    private void proposeSteps(GroupReplica zero, MetadataView view) {
        Raft raft = zero.raft();
        SilentNodes silence = silence(raft, view);
        List<PlacementStep> steps = placement(view, silence);
        List<MetadataEntry> entries = new ArrayList<>(ReplicaMoves.entries(view, steps));
        entries.addAll(NodeSteps.next(view, steps, upToDate(raft, silence)));
        MetadataEntry upgrade = Upgrade.next(view);
        if (upgrade != null) {
            entries.add(upgrade);
        }
        if (ClusterVersion.isServed(view.version())) { // O1
            addServing(view, entries);
        }
        for (MetadataEntry entry : entries) {
            zero.step(
                    new RaftInput.Propose(
                            NO_REQUEST, Entry.Kind.COMMAND, MetadataCodec.encode(entry)));
        }
        if (!entries.isEmpty()) {
            proposedIndex = raft.lastPosition().index();
        }
    }

    /// Adds the moves of vShards, and the removal of what has expired.
    private void addServing(MetadataView view, List<MetadataEntry> entries) {
        entries.addAll(GroupMerges.next(view));
        entries.addAll(RegistryRules.expired(view, turn.now().wallMicros() - LATE_MICROS));
        if (entries.isEmpty()) {
            entries.addAll(Layout.automatic(view, turn.loads().current()));
        }
        if (entries.isEmpty() && balancedLoads != turn.loads().number()) {
            balancedLoads = turn.loads().number();
            entries.addAll(
                    Rebalancer.automatic(view, turn.loads().current(), turn.now().wallMicros()));
        }
        entries.addAll(Leftovers.removals(view));
        entries.addAll(ClientRules.expired(view, turn.now().wallMicros() - LATE_MICROS));
    }

    private List<PlacementStep> placement(MetadataView view, SilentNodes silence) {
        // each node reports its load every five seconds: one look at all new reports is enough
        int reports = view.topology().nodes().size();
        if (nothingToDo != null
                && nothingToDo.index == view.index()
                && turn.loads().number() - nothingToDo.loads < reports
                && nothingToDo.silence.equals(silence)) {
            return List.of();
        }
        List<PlacementStep> steps =
                Placement.next(view, silence, turn.loads().current(), config.options());
        nothingToDo =
                steps.isEmpty()
                        ? new NothingToDo(view.index(), silence, turn.loads().number())
                        : null;
        return steps;
    }

    /// Nodes whose replicas of group 0 do not answer. A node with a quarantined replica cannot
    /// answer and gets a new replica: it is listed only once it counts as lost.
    private SilentNodes silence(Raft raft, MetadataView view) {
        GroupInfo zero = view.routing().group(GroupId.METADATA);
        Map<NodeId, Long> silentNanos = new TreeMap<>();
        Set<NodeId> quarantined = new TreeSet<>();
        for (Raft.Contact contact : raft.contacts()) {
            Member replica = contact.replica();
            silentNanos.merge(replica.node(), turn.now().nanos() - contact.atNanos(), Math::min);
            if (zero != null && zero.isQuarantined(replica.replica())) {
                quarantined.add(replica.node());
            }
        }
        silentNanos.remove(self);
        Set<NodeId> lost = longerThan(config.lostAfter().toNanos(), silentNanos);
        silentNanos.keySet().removeAll(quarantined);
        return new SilentNodes(
                longerThan(SILENT_TIMEOUTS * electionNanos, silentNanos),
                longerThan(AWAY_TIMEOUTS * electionNanos, silentNanos),
                lost);
    }

    private static Set<NodeId> longerThan(long limitNanos, Map<NodeId, Long> silentNanos) {
        Set<NodeId> nodes = new TreeSet<>(silentNanos.keySet());
        nodes.removeIf(node -> silentNanos.getOrDefault(node, 0L) <= limitNanos);
        return nodes;
    }

    /// Nodes whose replicas of group 0 are up to date.
    private static Set<NodeId> upToDate(Raft raft, SilentNodes silence) {
        Set<NodeId> nodes = new TreeSet<>();
        raft.configuration().voters().forEach(voter -> nodes.add(voter.node()));
        raft.promotable().forEach(learner -> nodes.add(learner.node()));
        nodes.removeAll(silence.silent());
        return nodes;
    }
}
