package dev.quorate.node.recovery;

import dev.quorate.api.StateMachine;
import dev.quorate.internal.core.MetadataSnapshot;
import dev.quorate.internal.core.StoredReplica;
import dev.quorate.internal.node.coordination.CatalogFeed;
import dev.quorate.internal.node.directory.KnownPeer;
import dev.quorate.internal.node.directory.RecoveryMark;
import dev.quorate.internal.node.recovery.RecoveryWriter;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.recovery.LostCatalog;
import dev.quorate.internal.recovery.RecoveryPlanner;
import dev.quorate.internal.recovery.SurvivingReplica;
import dev.quorate.internal.recovery.SurvivingUsers;
import dev.quorate.internal.recovery.Survivors;
import dev.quorate.internal.service.OpaqueServices;
import dev.quorate.internal.session.GroupEntry;
import dev.quorate.internal.storage.FileDisk;
import dev.quorate.internal.storage.Journal;
import dev.quorate.internal.transport.NodeName;
import dev.quorate.internal.transport.enrolment.Enrolment;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.node.config.QuorateConfig.JournalSettings;
import dev.quorate.recovery.GroupFinding;
import dev.quorate.recovery.GroupStep;
import dev.quorate.recovery.LogExtension;
import dev.quorate.recovery.RecoveryDecision;
import dev.quorate.recovery.RecoveryPlan;
import dev.quorate.recovery.RecoveryRefused;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Recovers a cluster that lost the majority of a group for ever.
///
/// [#apply] writes the decision to all directories before it changes the first journal, and removes
/// it after the last. Repeated after a crash, it continues with that decision, and writes nothing
/// twice.
public final class ClusterRecovery {
    /// Memory for the data that is copied between groups.
    private static final long COPY_BYTES_MAX =
            Math.min(1 << 30, Runtime.getRuntime().maxMemory() / 8);

    private final List<SurvivingNode> nodes;
    private final StoppedMachines machines;
    private final RecoveryDecision decision;
    private final @Nullable RecoveryMark begun;

    private ClusterRecovery(
            List<SurvivingNode> nodes,
            StoppedMachines machines,
            RecoveryDecision decision,
            @Nullable RecoveryMark begun) {
        this.nodes = nodes;
        this.machines = machines;
        this.decision = decision;
        this.begun = begun;
    }

    /// Reads the directories of all surviving nodes and makes a plan. Changes no data.
    ///
    /// @throws RecoveryRefused if the cluster cannot be recovered from them
    public static ClusterRecovery read(List<Path> directories, StoppedMachines machines) {
        return plan(directories.stream().map(SurvivingNode::new).toList(), machines);
    }

    /// Like [#read], for directories of any program. Services are recovered without their classes,
    /// unless keys must be copied between groups.
    ///
    /// @param store the machines that keep their files in `data/`
    public static ClusterRecovery readAny(List<Path> directories, StoppedMachines store) {
        List<SurvivingNode> nodes = directories.stream().map(SurvivingNode::new).toList();
        if (nodes.stream().anyMatch(node -> Files.isDirectory(node.directory().engine()))) {
            throw RecoveryRefused.needsMachines(
                    "the data is in a storage engine of the application");
        }
        StoppedMachines opaque = StoppedMachines.inMemory(_ -> new OpaqueServices());
        // `recover` of earlier releases has created data/ for every program
        boolean isStore =
                nodes.stream().anyMatch(node -> Files.isDirectory(node.directory().data()))
                        && !new Directories(nodes, opaque).hasServices();
        return plan(nodes, isStore ? store : opaque);
    }

    private static ClusterRecovery plan(List<SurvivingNode> nodes, StoppedMachines machines) {
        requireOneCluster(nodes);
        for (SurvivingNode node : nodes) {
            if (Files.exists(node.directory().recovery())) {
                RecoveryMark begun = RecoveryMark.load(node.directory().recovery());

                return new ClusterRecovery(nodes, machines, begun.decision(), begun);
            }
        }
        Directories survivors = new Directories(nodes, machines);
        machines.listener()
                .ifPresent(one ->
                        CatalogFeed.replay(RecoveryPlanner.metadataOf(survivors).view(), one));
        RecoveryDecision decision =
                RecoveryDecision.of(survivors, RecoveryPlan.INDEX_GAP, COPY_BYTES_MAX);
        return new ClusterRecovery(nodes, machines, decision, /* begun= */ null);
    }

    private record Directories(List<SurvivingNode> all, StoppedMachines machines)
            implements Survivors {
        @Override
        public long nowMicros() {
            return System.currentTimeMillis() * 1_000;
        }

        @Override
        public List<NodeId> nodes() {
            return all.stream().map(node -> node.catalog().self()).toList();
        }

        @Override
        public List<StoredReplica> stored(NodeId id) {
            return node(all, id).journal().replicas();
        }

        @Override
        public @Nullable MetadataSnapshot savedMetadata(NodeId id) {
            return node(all, id).directory().metadata().load();
        }

        @Override
        public List<Entry> read(NodeId id, GroupId group, long fromIndex) {
            return node(all, id).journal().read(group, fromIndex, 64 << 10);
        }

        @Override
        public StateMachine scratch(NodeId id, GroupId group) {
            SurvivingNode node = node(all, id);
            StateMachine machine = machines.scratch(node.config(), group);
            return machines.hasSavedStates() ? node.withSavedState(group, machine) : machine;
        }

        @Override
        public long appliedIndex(NodeId id, GroupId group) {
            return machines.hasSavedStates()
                    ? node(all, id).savedIndex(group)
                    : Survivors.super.appliedIndex(id, group);
        }

        /// Judges by the first command in any log; without one, by the saved states.
        boolean hasServices() {
            List<SurvivingReplica> replicas =
                    nodes().stream()
                            .flatMap(id ->
                                    stored(id).stream()
                                            .map(one -> new SurvivingReplica(id, one, 0)))
                            .filter(one -> !one.group().equals(GroupId.METADATA))
                            .toList();
            return replicas.stream()
                    .flatMap(one -> one.entries(this))
                    .map(Directories::commandOf)
                    .filter(command -> !command.isEmpty())
                    .findFirst()
                    .map(OpaqueServices::isCommand)
                    .orElseGet(() -> replicas.stream().anyMatch(this::hasStateOfServices));
        }

        private boolean hasStateOfServices(SurvivingReplica replica) {
            SurvivingNode node = node(all, replica.node());
            try (var _ = node.withSavedState(replica.group(), new OpaqueServices())) {
                return node.savedIndex(replica.group()) > 0;
            } catch (RecoveryRefused _) {
                return false;
            }
        }

        private static Bytes commandOf(Entry entry) {
            if (GroupEntry.in(entry) instanceof GroupEntry.SessionWrite write) {
                return write.command();
            }
            return entry.kind() == Entry.Kind.COMMAND ? entry.payload() : Bytes.EMPTY;
        }

        @Override
        public StateMachine blank(GroupId group) {
            return machines.blank(group);
        }
    }

    /// The whole decision; without findings if an earlier recovery was interrupted.
    public RecoveryDecision decision() {
        return decision;
    }

    /// What remains of each group, and which nodes will be removed; only the steps if an earlier
    /// recovery was interrupted.
    public RecoveryPlan plan() {
        return decision.plan();
    }

    /// Whether an earlier recovery was interrupted, which [#apply] completes.
    public boolean isBegun() {
        return begun != null;
    }

    /// Log time of the last entry of a group that is certainly there, in microseconds since the
    /// epoch; 0 if unknown.
    public long certainMicros(GroupFinding finding) {
        return finding.certainMicros(new Directories(nodes, machines));
    }

    /// For each group that has any, the number of writes in its log that
    /// [require][dev.quorate.node.Session#requiring] an entry of group 0 that may be lost. A
    /// replica may have applied them with that part of the catalog, and the others will apply them
    /// without it.
    public SortedMap<GroupId, Long> writesWithLostCatalog() {
        return LostCatalog.writes(new Directories(nodes, machines), plan());
    }

    /// The users that the surviving nodes have.
    public SurvivingUsers users() {
        return SurvivingUsers.of(new Directories(nodes, machines));
    }

    /// This recovery, which also removes some of the [#users], and confirms the others. If nothing
    /// is to be recovered, it needs the directories of all nodes.
    ///
    /// @param defaultRules the stored rules that the Redis user `default` gets if it is named
    /// @throws RecoveryRefused if there is no such user, or an earlier recovery was interrupted
    public ClusterRecovery revoking(Collection<String> names, String defaultRules) {
        if (isBegun()) {
            throw new RecoveryRefused("an interrupted recovery cannot be changed: complete it");
        }
        SurvivingUsers users = users();
        RecoveryDecision base =
                decision.isNeeded()
                        ? decision
                        : RecoveryDecision.ofMetadata(new Directories(nodes, machines));
        return new ClusterRecovery(
                nodes,
                machines,
                users.confirm(users.revoke(base, names, defaultRules)),
                /* begun= */ null);
    }

    /// The nodes that answer at their addresses with their certificates: they are not lost, or
    /// their directories here are copies. Blocks for some seconds. Empty for an interrupted
    /// recovery, which must be completed.
    public List<NodeId> answering() {
        if (isBegun()) {
            return List.of();
        }
        ClusterId cluster = nodes.getFirst().catalog().cluster();
        // a node may have moved to the address of another one
        Stream<String> registered =
                decision.allNodes(new Directories(nodes, machines)).stream()
                        .map(NodeInfo::linksAddress);
        Stream<String> saved =
                nodes.stream()
                        .flatMap(node -> node.catalog().peers().stream())
                        .map(KnownPeer::linksAddress);
        List<CompletableFuture<Optional<NodeName>>> probes =
                Stream.concat(registered, saved)
                        .distinct()
                        .map(address ->
                                CompletableFuture.supplyAsync(
                                        () -> Optional.ofNullable(Enrolment.identify(address)),
                                        Thread::startVirtualThread))
                        .toList();
        List<NodeName> answering = probes.stream().flatMap(probe -> probe.join().stream()).toList();
        return Stream.concat(
                        plan().lost().stream(), nodes.stream().map(node -> node.catalog().self()))
                .filter(node -> answering.contains(new NodeName(cluster, node)))
                .toList();
    }

    /// Recovers the cluster. Afterwards its nodes can be started.
    ///
    /// @param nowMillis wall clock, which names the copies
    /// @return the copies of the directories before the first change
    /// @throws RecoveryRefused if revocations may be lost, and [#revoking] was not called
    public List<Path> apply(long nowMillis) throws IOException {
        if (!isBegun() && SurvivingUsers.isUnconfirmed(decision)) {
            throw new RecoveryRefused(
                    "a new password or the removal of a user may be lost: call revoking() with the"
                            + " users to revoke, or with none");
        }
        ClusterId cluster = nodes.getFirst().catalog().cluster();
        RecoveryMark mark = begun == null ? new RecoveryMark(cluster, nowMillis, decision) : begun;
        plan().steps().forEach(step -> node(step.leader().node()));
        for (LogExtension extension : decision.extensions()) {
            node(extension.node());
            extension.followers().keySet().forEach(this::node);
        }
        machines.release();
        for (SurvivingNode node : nodes) {
            mark.save(node.directory().recovery());
        }
        List<Path> copies = new ArrayList<>();
        for (SurvivingNode node : nodes) {
            copies.add(DirectoryCopy.make(node.directory().root(), mark.decidedMillis()));
        }
        for (GroupStep step : plan().steps()) {
            // the node may have had an earlier replica of a group that is lost
            if (step.isNew() && !step.group().equals(GroupId.METADATA)) {
                machines.discard(node(step.leader().node()).config(), step.group());
                node(step.leader().node()).discardSavedState(step.group());
            }
        }
        for (SurvivingNode node : nodes) {
            node.distrust(plan().lost());
        }
        write(new TreeMap<>());
        for (SurvivingNode node : nodes) {
            RecoveryMark.delete(node.directory().recovery());
        }
        return copies;
    }

    /// Opens the remaining journals, and writes to all.
    private void write(Map<NodeId, Journal> open) {
        if (open.size() == nodes.size()) {
            RecoveryWriter.write(
                    decision, id -> Objects.requireNonNull(open.get(node(id).catalog().self())));
            return;
        }
        SurvivingNode node = nodes.get(open.size());
        NodeId self = node.catalog().self();
        JournalSettings settings = node.config().journal();
        try (FileDisk disk = FileDisk.open(node.directory().journal(), settings.quotaBytes());
                Journal journal =
                        Journal.open(disk, settings.options(node.catalog().cluster(), self))) {
            open.put(self, journal);
            write(open);
        }
    }

    private static void requireOneCluster(List<SurvivingNode> nodes) {
        Set<NodeId> seen = new HashSet<>();
        ClusterId cluster = nodes.getFirst().catalog().cluster();
        for (SurvivingNode node : nodes) {
            if (!node.catalog().cluster().equals(cluster) || !seen.add(node.catalog().self())) {
                throw new RecoveryRefused(
                        node.directory().root()
                                + " belongs to another cluster or to the same node as another"
                                + " directory: name one directory for each surviving node");
            }
        }
    }

    private SurvivingNode node(NodeId id) {
        return node(nodes, id);
    }

    private static SurvivingNode node(List<SurvivingNode> nodes, NodeId id) {
        return nodes.stream()
                .filter(node -> node.catalog().self().equals(id))
                .findFirst()
                .orElseThrow(() ->
                        new RecoveryRefused(
                                "the directory of "
                                        + id
                                        + " is missing: name the directories of all surviving"
                                        + " nodes"));
    }
}
