package dev.quorate.internal.sim.cluster;

import dev.quorate.internal.core.LostReplica;
import dev.quorate.internal.core.MetadataSnapshot;
import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.core.ReplicaRecord;
import dev.quorate.internal.core.StoredReplica;
import dev.quorate.internal.core.Trace;
import dev.quorate.internal.raft.Restored;
import dev.quorate.internal.sim.invariant.GroupChecks;
import dev.quorate.internal.sim.invariant.GroupFacts;
import dev.quorate.internal.sim.invariant.MigrationCheck;
import dev.quorate.internal.sim.invariant.NodeFacts;
import dev.quorate.internal.sim.invariant.NodeFacts.Hosted;
import dev.quorate.internal.sim.invariant.RecoveryCheck;
import dev.quorate.internal.sim.invariant.ReplicaFacts;
import dev.quorate.internal.sim.world.World;
import dev.quorate.internal.storage.GoneReplica;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.metadata.RoutingTable;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Observes the inputs and effects of all nodes and checks everything that replicas do, with
/// [GroupChecks].
public final class Invariants {
    private final World world;
    private final TreeMap<GroupId, GroupFacts> groups = new TreeMap<>();
    private final TreeSet<GroupId> removed = new TreeSet<>();
    private final List<NodeFacts> nodes = new ArrayList<>();
    private final Set<ReplicaId> tombstones = new TreeSet<>();
    private long checks;
    private long snapshotsInstalled;
    final LeaseCheck leases;
    public final DivergenceCheck divergence;
    private final MigrationCheck migrations;

    /// @param nodes all nodes; the caller adds them later
    public Invariants(World world, List<SimNode> nodes) {
        this.world = world;
        leases = new LeaseCheck(world, nodes);
        migrations = new MigrationCheck(world);
        divergence = new DivergenceCheck(world, nodes);
    }

    /// Checks what a node recovered from its journal at a start.
    ///
    /// @param gone replicas that no longer exist; those in quarantine count as lost from now on
    /// @param mayLackData whether durable data may be missing without any sign of it
    void recovered(
            NodeId node, List<StoredReplica> found, List<GoneReplica> gone, boolean mayLackData) {
        if (world.isRecovered) {
            return;
        }
        NodeFacts here = node(node);
        here.mayLackData = mayLackData;
        for (GoneReplica replica : gone) {
            if (replica.end() == GoneReplica.End.QUARANTINED) {
                quarantined(node, replica.group(), replica.replica());
            }
        }
        List<Hosted> mine = new ArrayList<>();
        Map<GroupId, ReplicaRecord> records = new HashMap<>();
        for (StoredReplica stored : found) {
            ReplicaRecord record = stored.replica();
            Hosted replica = hosted(node, record);
            if (mayLackData) {
                revive(replica);
            }
            require(
                    !tombstones.contains(record.self()),
                    () ->
                            node
                                    + " recovered "
                                    + record.self()
                                    + ", which no longer exists (rule R6)");
            mine.add(replica);
            records.put(record.group(), record);
            new RecoveryCheck(world, groupOf(record.group()), replica.facts())
                    .check(stored.log(), mayLackData);
        }
        here.all()
                .forEach((group, replica) -> {
                    if (!replica.record().equals(records.get(group)) && !here.isEnding(group)) {
                        require(mayLackData, () -> node + " lost its replica of " + group);
                        // gone until it is created again without data
                        new RecoveryCheck(world, groupOf(group), replica.facts())
                                .check(Restored.NOTHING, mayLackData);
                        tombstones.add(replica.record().self());
                        replica.facts().gone = true;
                    }
                });
        here.replaceAll(mine);
    }

    /// Treats a replica as existing again whose node may have lost the record of its removal.
    private void revive(Hosted replica) {
        if (tombstones.remove(replica.record().self())) {
            replica.facts().gone = false;
            replica.facts().hasSilentLoss = true;
        }
    }

    /// Whether a node has silently lost an entry that too few other nodes hold.
    boolean hasUnsafeLoss(NodeId node) {
        return groups.values().stream()
                .anyMatch(group ->
                        group.replicas.values().stream()
                                .filter(replica -> replica.node.equals(node))
                                .filter(replica -> replica.hasSilentLoss && !replica.gone)
                                .anyMatch(group::hasUnsafeLoss));
    }

    private NodeFacts node(NodeId id) {
        while (nodes.size() < id.value()) {
            nodes.add(new NodeFacts());
        }
        return nodes.get((int) id.value() - 1);
    }

    private Hosted hosted(NodeId node, ReplicaRecord record) {
        GroupFacts group = group(record);
        ReplicaFacts facts = group.replica(record.self(), node);
        return new Hosted(record, facts, new GroupChecks(world, group, facts, this::counted));
    }

    /// Records that a replica detected a data loss: it must never act again (rule R7).
    private void quarantined(NodeId node, GroupId group, ReplicaId replica) {
        require(
                world.hasLostData(node),
                () -> node + " puts " + replica + " in quarantine, but its disk lost no data");
        tombstones.add(replica);
        NodeFacts here = node(node);
        Hosted known = here.hosted(group);
        if (known != null && known.record().self().equals(replica)) {
            here.quarantined(group);
        }
        ReplicaFacts facts = groupOf(group).replicas.get(replica);
        if (facts != null) {
            facts.gone = true;
        }
    }

    void crashed(NodeId node) {
        for (GroupFacts group : groups.values()) {
            for (ReplicaFacts replica : group.replicas.values()) {
                if (replica.node.equals(node)) {
                    replica.crashed();
                }
            }
        }
    }

    /// Records that the node's disk was replaced by an empty one.
    void wiped(NodeId node) {
        for (GroupFacts group : groups.values()) {
            for (ReplicaFacts replica : group.replicas.values()) {
                replica.gone |= replica.node.equals(node);
            }
        }
        node(node).clear();
    }

    void input(NodeId node, NodeInput input) {
        if (world.isRecovered) {
            return;
        }
        switch (input) {
            case NodeInput.Persisted(long ticket) -> persisted(node, ticket);
            case NodeInput.Opened(GroupId group, long durableApplied) ->
                    opened(node, group, durableApplied);
            case NodeInput.Applied applied -> {
                ReplicaFacts replica = replica(node, applied.group());
                if (replica != null) {
                    replica.applied = Math.max(replica.applied, applied.index());
                }
            }
            case NodeInput.Flushed(GroupId group, long index) -> flushed(node, group, index);
            case NodeInput.ApplyFailed(GroupId group, String _) -> {
                ReplicaFacts replica = replica(node, group);
                if (replica != null) {
                    // entries that were handed over but not applied come again after a snapshot
                    replica.handedToApply = replica.applied;
                    replica.stopped = true;
                }
            }
            case NodeInput.Received _,
                    NodeInput.LinkChanged _,
                    NodeInput.TurnedAway _,
                    NodeInput.Write _,
                    NodeInput.SessionWrite _,
                    NodeInput.Read _,
                    NodeInput.Cancel _,
                    NodeInput.NotSent _,
                    NodeInput.ChangeMembers _,
                    NodeInput.Transfer _,
                    NodeInput.Drain _,
                    NodeInput.CatalogApplied _,
                    NodeInput.Answered _,
                    NodeInput.QueryFailed _,
                    NodeInput.ShardCopied _,
                    NodeInput.Inspected _,
                    NodeInput.LocksChanged _,
                    NodeInput.EvaluatorMode _,
                    NodeInput.Evaluated _,
                    NodeInput.Yielded _,
                    NodeInput.QueryDetached _,
                    NodeInput.SlotCrowded _,
                    NodeInput.Transact _,
                    NodeInput.LoadMeasured _,
                    NodeInput.SnapshotTaken _,
                    NodeInput.SnapshotFetched _,
                    NodeInput.SnapshotFailed _,
                    NodeInput.Restored _,
                    NodeInput.MetadataRestored _,
                    NodeInput.RestoreFailed _,
                    NodeInput.LogRead _,
                    NodeInput.ReplicaLost _,
                    NodeInput.JournalRoom _,
                    NodeInput.StateRoom _,
                    NodeInput.WentBack _,
                    NodeInput.JournalShare _,
                    NodeInput.JournalPressed _,
                    NodeInput.Purge _,
                    NodeInput.DiskMeasured _,
                    NodeInput.JournalFailed _,
                    NodeInput.Wakeup _ -> {}
        }
    }

    private void opened(NodeId node, GroupId group, long durableApplied) {
        ReplicaFacts replica = replica(node, group);
        if (replica == null) {
            return;
        }
        replica.opened = true;
        replica.machineDurable = durableApplied;
        replica.openedAt = durableApplied;
        replica.handedToApply = durableApplied;
        replica.applied = durableApplied;
        require(
                durableApplied <= replica.durable.lastIndex()
                        || replica.restoring
                        || replica.hasSilentLoss,
                () ->
                        "%s %s: the state machine holds entry %d, the log ends at %d (rule R2)"
                                .formatted(
                                        node, group, durableApplied, replica.durable.lastIndex()));
    }

    /// Records group 0's state as found at a start. It may be newer than the last one that the node
    /// had confirmed.
    void kept(NodeId node, @Nullable MetadataSnapshot kept) {
        ReplicaFacts replica = replica(node, GroupId.METADATA);
        if (kept != null && replica != null && replica.id.equals(kept.replica())) {
            replica.machineDurable = Math.max(replica.machineDurable, kept.position().index());
        }
    }

    void effect(NodeId node, NodeEffect effect) {
        divergence.effect(node, effect);
        if (world.isRecovered) {
            if (effect instanceof NodeEffect.Traced(Trace trace)
                    && !(trace instanceof Trace.LeaderElected)) {
                traced(node, trace);
            }
            return;
        }
        switch (effect) {
            case NodeEffect.WriteLog(long ticket, GroupId group, var change) -> {
                ticket(node, ticket);
                GroupChecks checks = checks(node, group);
                checks.write(ticket, change);
                node(node).writes(ticket, checks);
            }
            case NodeEffect.MetadataChanged(var before, var after) -> {
                removed(after.routing());
                migrations.changed(before, after);
            }
            case NodeEffect.Create(long ticket, ReplicaRecord replica) ->
                    create(node, ticket, replica);
            case NodeEffect.Destroy(long ticket, GroupId group, ReplicaId id) ->
                    destroy(node, ticket, group, id);
            case NodeEffect.Quarantine(LostReplica lost) -> {
                ReplicaFacts replica = replica(node, lost.group());
                if (replica != null) {
                    replica.hasDetectedLoss = true;
                }
            }
            case NodeEffect.Restore restore -> restoring(node, restore.group());
            case NodeEffect.KeepMetadata(MetadataSnapshot now) ->
                    checks(node, GroupId.METADATA).keeps(now.position());
            case NodeEffect.OfferMetadata(MetadataSnapshot now) ->
                    checks(node, GroupId.METADATA).offers(now.position());
            case NodeEffect.RestoreMetadata _ -> restoring(node, GroupId.METADATA);
            case NodeEffect.Compact compact -> checks(node, compact.group()).compact(compact);
            case NodeEffect.Apply apply -> checks(node, apply.group()).apply(apply);
            case NodeEffect.Send(NodeId _, PeerMessage.Raft raft) ->
                    checks(node, raft.group()).sent(raft.to(), raft.message());
            case NodeEffect.ConfigurationChanged changed -> {
                checks(node, changed.group()).configured(changed);
                migrations.configured(changed);
            }
            case NodeEffect.Traced(Trace trace) -> traced(node, trace);
            case NodeEffect.Send _,
                    NodeEffect.ReadLog _,
                    NodeEffect.Open _,
                    NodeEffect.Drop _,
                    NodeEffect.Query _,
                    NodeEffect.Evaluate _,
                    NodeEffect.Resume _,
                    NodeEffect.Share _,
                    NodeEffect.CopyShard _,
                    NodeEffect.Inspect _,
                    NodeEffect.Suspend _,
                    NodeEffect.FlushState _,
                    NodeEffect.ForJournal _,
                    NodeEffect.TakeSnapshot _,
                    NodeEffect.ReleaseSnapshot _,
                    NodeEffect.FetchSnapshot _,
                    NodeEffect.DropFetched _,
                    NodeEffect.Reply _,
                    NodeEffect.DropMetadata _,
                    NodeEffect.MetadataApplied _,
                    NodeEffect.Dismissed _,
                    NodeEffect.Transact _,
                    NodeEffect.LeaderChanged _ -> {}
        }
    }

    private void restoring(NodeId node, GroupId group) {
        ReplicaFacts replica = replica(node, group);
        if (replica != null) {
            replica.restoring = true;
        }
    }

    private void traced(NodeId node, Trace trace) {
        switch (trace) {
            case Trace.LeaderElected(GroupId group, long term) -> {
                checks(node, group).leads(term);
                leases.elected(node, group);
            }
            case Trace.ApplyStopped(GroupId _, String cause)
                    when cause.contains(SimMachines.POISONED)
                            || cause.contains(SimLanes.DAMAGED) -> {}
            case Trace.ApplyStopped(GroupId _, String cause)
                    when cause.contains("does not support the next command")
                            && world.clusterVersion >= World.NEW_BUILD -> {}
            case Trace.ApplyStopped(GroupId _, String cause)
                    when world.hasLostData(node)
                            && cause.startsWith("the state machine has lost data") -> {}
            case Trace.ApplyStopped(GroupId group, String cause)
                    when divergence.isChanged(group) && cause.startsWith("a repair replaces") -> {}
            case Trace.ReplicasDiffer(GroupId group, var found) ->
                    divergence.reported(group, found);
            case Trace.ApplyStopped(GroupId group, String cause) ->
                    throw world.unsafe(node + " stopped applying " + group + ": " + cause);
            case Trace.InvariantBroken(GroupId group, String _) when node(node).mayHalt(group) -> {}
            case Trace.InvariantBroken(GroupId group, String dump) ->
                    throw world.unsafe(node + " halted " + group + ": " + dump);
            case Trace.ReplicaQuarantined(LostReplica lost) ->
                    quarantined(node, lost.group(), lost.replica());
            case Trace.SnapshotInstalled _ -> snapshotsInstalled++;
            case Trace.SteppedDown _,
                    Trace.ApplyResumed _,
                    Trace.ReplicaCreated _,
                    Trace.ReplicaDestroyed _,
                    Trace.SnapshotFailed _,
                    Trace.NodeDismissed _,
                    Trace.NodeTurnedAway _,
                    Trace.Founded _,
                    Trace.ClockOff _,
                    Trace.DiskStalled _,
                    Trace.ApplyStalled _,
                    Trace.MessageRefused _ -> {}
        }
    }

    /// Allows the node's replica of the group to report a broken invariant: it gets forged
    /// messages.
    public void expectHalt(NodeId node, GroupId group) {
        node(node).expectHalt(group);
    }

    // ---- replicas come and go ------------------------------------------------------------------

    private void create(NodeId node, long ticket, ReplicaRecord record) {
        ticket(node, ticket);
        if (node(node).mayLackData) {
            revive(hosted(node, record));
        }
        require(
                !tombstones.contains(record.self()),
                () -> node + " creates " + record.self() + ", which no longer exists (rule R6)");
        ReplicaFacts known = group(record).replicas.get(record.self());
        require(
                known == null || known.node.equals(node),
                () -> node + " creates " + record.self() + " of " + known);
        node(node).creates(ticket, hosted(node, record));
    }

    /// Records which groups were merged into others.
    private void removed(RoutingTable routing) {
        for (GroupId id : groups.keySet()) {
            if (routing.isRemoved(id) && removed.add(id)) {
                require(routing.vshardsOf(id).isEmpty(), () -> id + " was removed with vShards");
            }
        }
    }

    private void destroy(NodeId node, long ticket, GroupId group, ReplicaId id) {
        ticket(node, ticket);
        GroupFacts facts = groupOf(group);
        require(
                !facts.configuration().isVoter(id) || removed.contains(group),
                () ->
                        "%s destroys %s, which votes in %s"
                                .formatted(node, id, facts.configuration()));
        node(node).destroys(ticket, group);
    }

    private void ticket(NodeId node, long ticket) {
        long before = node(node).ticket(ticket);
        require(ticket > before, () -> node + " reuses ticket " + ticket + " after " + before);
    }

    private void flushed(NodeId node, GroupId group, long index) {
        ReplicaFacts replica = replica(node, group);
        if (replica != null) {
            replica.machineDurable = Math.max(replica.machineDurable, index);
        }
    }

    private void persisted(NodeId node, long ticket) {
        for (Hosted gone : node(node).persisted(ticket)) {
            tombstones.add(gone.record().self());
            gone.facts().gone = true;
        }
    }

    /// The node's replica of a group; null if it has none.
    private @Nullable ReplicaFacts replica(NodeId node, GroupId group) {
        Hosted replica = node(node).hosted(group);
        return replica == null ? null : replica.facts();
    }

    private GroupChecks checks(NodeId node, GroupId group) {
        Hosted replica = node(node).hosted(group);
        if (replica == null) {
            throw world.unsafe(node + " acts for " + group + " but has no replica of it");
        }
        return replica.checks();
    }

    // ---- clients -------------------------------------------------------------------------------

    /// Checks a write that was answered as applied.
    public void acknowledged(GroupId id, LogPosition at) {
        GroupFacts group = groupOf(id);
        require(
                group.committed.holds(at.index(), at.term()),
                () -> id + " acknowledged " + at + ", which is not committed");
        require(
                group.quorumHolds >= at.index(),
                () -> id + " acknowledged " + at + ", which no quorum was seen to hold");
    }

    /// Whether an entry was written by a sole voter, which does not wait for its peers' clocks.
    public boolean hadSoleVoter(GroupId id, LogPosition at) {
        return groupOf(id).configurationAt(at.index()).voters().size() == 1;
    }

    // ---- snapshots -----------------------------------------------------------------------------

    /// Records the hash of a state at a snapshot or after a restore. All states of a group at the
    /// same index must be equal.
    void state(GroupId id, long index, long hash) {
        if (world.isRecovered || world.programsDiffer) {
            return;
        }
        Long before = groupOf(id).frozen.putIfAbsent(index, hash);
        require(before == null || before == hash, () -> id + " has two states at index " + index);
    }

    private void counted() {
        checks++;
    }

    /// Checks a condition and counts the check.
    private void require(boolean holds, Supplier<String> otherwise) {
        checks++;
        if (!holds) {
            throw world.unsafe(otherwise.get());
        }
    }

    private GroupFacts group(ReplicaRecord record) {
        GroupFacts facts =
                groups.computeIfAbsent(record.group(), id -> new GroupFacts(id, record.founders()));
        require(
                facts.founders().voters().equals(record.founders()),
                () ->
                        record.group()
                                + " has founders "
                                + facts.founders()
                                + " and "
                                + record.founders());
        return facts;
    }

    private GroupFacts groupOf(GroupId id) {
        GroupFacts facts = groups.get(id);
        if (facts == null) {
            throw world.unsafe(id + " acts before it was created");
        }
        return facts;
    }

    /// Groups seen so far, by id.
    public Map<GroupId, GroupFacts> groups() {
        return groups;
    }

    public long checks() {
        return checks;
    }

    public long snapshotsInstalled() {
        return snapshotsInstalled;
    }
}
