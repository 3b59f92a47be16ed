package dev.quorate.internal.node;

import dev.quorate.api.ReserveUser;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.core.BatchLimits;
import dev.quorate.internal.core.BootHistory.Lineage;
import dev.quorate.internal.core.CheckedWrites;
import dev.quorate.internal.core.CoreOptions;
import dev.quorate.internal.core.NodeConfig;
import dev.quorate.internal.core.NodeCore;
import dev.quorate.internal.core.PlacementConfig;
import dev.quorate.internal.lane.CheckResources;
import dev.quorate.internal.lane.ReplacedStates;
import dev.quorate.internal.lane.ReplicaList;
import dev.quorate.internal.lane.SnapshotExchange;
import dev.quorate.internal.lane.StateGuard;
import dev.quorate.internal.lane.StateStore;
import dev.quorate.internal.metadata.EmptyStandby;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.node.address.Addresses;
import dev.quorate.internal.node.call.CallObserver;
import dev.quorate.internal.node.call.EntityHost;
import dev.quorate.internal.node.call.MinDeadline;
import dev.quorate.internal.node.call.ResultLimits;
import dev.quorate.internal.node.directory.DirectoryMachines;
import dev.quorate.internal.node.directory.MembershipFile;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.internal.node.directory.StartDecision;
import dev.quorate.internal.node.formation.CopyGuard;
import dev.quorate.internal.node.formation.IdentityWatch;
import dev.quorate.internal.node.formation.OutlastedRecovery;
import dev.quorate.internal.node.identity.ClusterSecurity;
import dev.quorate.internal.node.memory.ServiceMeter;
import dev.quorate.internal.node.peer.DisabledLinks;
import dev.quorate.internal.node.peer.LinkAdapter;
import dev.quorate.internal.node.peer.NodeRegistration;
import dev.quorate.internal.node.peer.PeerBook;
import dev.quorate.internal.node.query.QueryRuntime;
import dev.quorate.internal.node.runtime.ApplyLanes;
import dev.quorate.internal.node.runtime.DiskWatcher;
import dev.quorate.internal.node.runtime.Mailbox;
import dev.quorate.internal.node.runtime.MetadataPort;
import dev.quorate.internal.node.runtime.OpenJournal;
import dev.quorate.internal.node.runtime.Reactor;
import dev.quorate.internal.node.snapshot.OpenSnapshots;
import dev.quorate.internal.node.snapshot.SavedStates;
import dev.quorate.internal.placement.PlacementOptions;
import dev.quorate.internal.service.ServiceHost;
import dev.quorate.internal.storage.Journal;
import dev.quorate.internal.transaction.TransactionLimits;
import dev.quorate.internal.transport.BulkOptions;
import dev.quorate.internal.transport.HostNames;
import dev.quorate.internal.transport.IssuerStore;
import dev.quorate.internal.transport.Links;
import dev.quorate.internal.transport.LinksOptions;
import dev.quorate.internal.transport.LiveIdentity;
import dev.quorate.internal.transport.NettyVersion;
import dev.quorate.internal.transport.NodeIdentity;
import dev.quorate.internal.transport.PeerDiscovery;
import dev.quorate.internal.types.JournalPosition;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.node.Quorate;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.node.directory.StartRefused;
import dev.quorate.service.Services;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// The steps from a directory to the subsystems of a running node.
public final class NodeStart {

    private final QuorateConfig config;
    private final NodeDirectory directory;
    private final StartDecision decision;
    private final @Nullable LiveIdentity identity;
    private final @Nullable IssuerStore issuers;
    private final HostNames names;
    private final CopyGuard copyGuard;
    private Lineage lineage = Lineage.UNKNOWN;
    private @Nullable StateGuard guard;

    /// Reads the directory and decides how to start; writes nothing.
    ///
    /// @throws StartRefused if the node must not start
    NodeStart(QuorateConfig config, HostNames names) {
        this.config = config;
        this.names = names;
        directory = new NodeDirectory(config.directory());
        decision = directory.decide();
        ClusterId expected = config.formation().cluster();
        if (expected != null && !expected.equals(decision.cluster())) {
            throw new StartRefused(
                    "%s belongs to cluster %s, but cluster.id is %s"
                            .formatted(config.directory(), decision.cluster(), expected));
        }
        boolean linked = !config.links().listen().isEmpty();
        String wrong = linked ? NettyVersion.problem() : "";
        if (!wrong.isEmpty()) {
            throw new StartRefused(wrong);
        }
        issuers = linked ? issuers(config, decision) : null;
        identity = issuers == null ? null : identity(config);
        directory.requireKey(
                decision, identity == null ? Bytes.EMPTY : identity.now().spkiSha256());
        copyGuard = new CopyGuard(config, decision);
    }

    CopyGuard copyGuard() {
        return copyGuard;
    }

    IdentityWatch identityWatch(MetadataPort port) {
        return new IdentityWatch(
                config,
                decision,
                copyGuard,
                new OutlastedRecovery(directory.secondCluster(), port),
                port::view);
    }

    HostNames names() {
        return names;
    }

    NodeDirectory directory() {
        return directory;
    }

    /// How long the node may take to hand over its leadership.
    Duration drain() {
        return config.drain();
    }

    MinDeadline minDeadline() {
        return new MinDeadline(config.minDeadline());
    }

    CallObserver observer(IntSupplier clusterVersion) {
        QuorateConfig.SlowLogSettings slowLog = config.doors().slowLog();
        return new CallObserver(slowLog.threshold(), slowLog.length(), clusterVersion);
    }

    OpenJournal openJournal() {
        return OpenJournal.open(
                directory.journal(),
                config.journal().quotaBytes(),
                config.journal().options(decision.cluster(), decision.self()));
    }

    /// Refuses stored states before a node with an empty directory founds or joins a cluster.
    public static void requireNoState(QuorateConfig config, StateMachineFactory factory) {
        if (!(factory instanceof EntityHost.Unopened unopened)) {
            StateGuard guard = new StateGuard(new ClusterId(0, 0), List.of(), List.of());
            requireOwn(
                    guard,
                    config,
                    DirectoryMachines.bind(factory, config.directory()),
                    UserCode.UNREPORTED);
        } else if (Files.isDirectory(new NodeDirectory(config.directory()).data())) {
            try (EntityHost host = unopened.openFor(config)) {
                requireNoState(config, host);
            }
        }
    }

    private static void requireOwn(
            StateGuard guard, QuorateConfig config, StateMachineFactory factory, UserCode code) {
        try {
            guard.checkAll(factory, code);
        } catch (StateGuard.ForeignState foreign) {
            throw new StartRefused(
                    "the node in " + config.directory() + " cannot start: " + foreign.getMessage());
        }
    }

    /// Checks the stored states (rule H2), and only then records the start.
    NodeDirectory.Begun begin(Journal journal, StateMachineFactory factory, UserCode code) {
        List<GroupId> ended = directory.endedGroups(decision, journal);
        guard = new StateGuard(decision.cluster(), journal.recovered(), ended);
        requireOwn(guard, config, factory, code);
        renewIdentity();
        JournalPosition end = journal.end();
        NodeDirectory.Begun begun = directory.begin(decision, journal);
        lineage = directory.beginLife(begun.catalog(), end);
        copyGuard.begin();
        return begun;
    }

    /// The list that gets each new replica.
    ReplicaList hosted(NodeDirectory.Begun begun) {
        return Objects.requireNonNull(guard).following(begun.hosted());
    }

    private MetadataEntry foundingEntry(Bytes ticket) {
        MetadataEntry entry = MetadataCodec.decode(ticket);
        return config.foundsStandby() && entry instanceof MetadataEntry.Batch batch
                ? EmptyStandby.founding(batch)
                : entry;
    }

    /// @param mayGrow see [CoreOptions]
    /// @param commandVersions see [CoreOptions]
    NodeCore core(
            NodeDirectory.Begun begun,
            StateMachineFactory factory,
            Predicate<Bytes> mayGrow,
            ToIntFunction<Bytes> commandVersions) {
        Bytes founding = begun.catalog().founding();
        NodeConfig nodeConfig =
                new NodeConfig(
                                decision.self(),
                                config.timing(),
                                config.raftLimits(),
                                config.limits(),
                                founding.isEmpty() ? null : foundingEntry(founding))
                        .withPlacement(
                                new PlacementConfig(
                                        config.replaceAfter(), PlacementOptions.DEFAULT));
        Random random = new Random(new SecureRandom().nextLong());
        CoreOptions options =
                new CoreOptions(
                        mayGrow,
                        commandVersions,
                        new CheckedWrites(
                                begun.catalog().clusterVersion(), factory.hasOwnRouting()),
                        config.checkInterval(),
                        hostsServices(factory)
                                && config.checkInterval().isPositive()
                                && begun.catalog().bootEpoch() > 1,
                        ResultLimits.of(config).bytes(),
                        new BatchLimits(
                                config.batchWait().toNanos(), BatchLimits.DEFAULT.loadMin()),
                        TransactionLimits.DEFAULT);
        return new NodeCore(
                nodeConfig,
                options,
                random,
                Reactor.now(),
                begun.replicas(),
                begun.gone(),
                begun.lost(),
                directory.metadata().load());
    }

    /// Every replica applies the commands of services, and a restart may change how. So a clean
    /// stop leaves none to apply again, and the replicas are compared soon after a restart.
    static boolean hostsServices(StateMachineFactory factory) {
        return factory instanceof ServiceHost && !factory.versions().isEmpty();
    }

    /// Opens the snapshot store, and deletes snapshots that are no longer needed.
    OpenSnapshots openSnapshots(NodeDirectory.Begun begun) {
        return OpenSnapshots.open(
                directory.snapshots(), config.journal().snapshotBytes(), begun.replicas());
    }

    /// Opens the files for state machines without durable state of their own.
    SavedStates openStates(NodeDirectory.Begun begun) {
        return SavedStates.open(directory.states(), groups(begun));
    }

    private static List<GroupId> groups(NodeDirectory.Begun begun) {
        return begun.replicas().stream().map(stored -> stored.replica().group()).toList();
    }

    /// Starts the lanes of the state machines, after deleting the state of removed replicas.
    ApplyLanes machines(
            NodeDirectory.Begun begun,
            StateMachineFactory factory,
            SnapshotExchange snapshots,
            StateStore states,
            ReplacedStates replaced,
            Mailbox mailbox,
            UserCode code) {
        StateGuard checked = Objects.requireNonNull(guard);
        if (checked.mayCleanUp(factory)) {
            factory.keepOnly(groups(begun));
            code.clearInterrupt("keepOnly of the factory");
        }
        ApplyLanes lanes =
                ApplyLanes.start(
                        code,
                        factory,
                        snapshots,
                        states,
                        new CheckResources(
                                config.checkBytesPerSecond(), replaced, System::nanoTime),
                        config.apply().lanes(),
                        config.apply().flushEvery(),
                        mailbox::postResult,
                        mailbox::announceResults);
        if (!(factory instanceof Services)) { // only the node's directory has their states
            lanes.guardStates(checked);
        }
        return lanes;
    }

    /// Opens the links; a node without a links address gets [DisabledLinks].
    Links links(MembershipFile catalog, PeerBook peers, LinkAdapter adapter) {
        if (identity == null) {
            return new DisabledLinks();
        }
        InetSocketAddress own = Addresses.own(config.links().listen(), names);
        LinksOptions options =
                LinksOptions.of(
                                catalog.cluster(),
                                catalog.self(),
                                catalog.bootEpoch(),
                                build(),
                                own,
                                peers)
                        .withLineage(lineage)
                        .withFinding(
                                new PeerDiscovery(
                                        names, Addresses.parseAll(config.links().seeds())))
                        .withUdpPayloadBytes(config.links().udpPayloadBytes())
                        .withBulk(
                                BulkOptions.DEFAULT
                                        .withPort(SnapshotPort.choose(config, own, catalog.peers()))
                                        .withBytesPerSecond(config.links().bulkBytesPerSecond()));
        return config.links().transport().equals("tcp")
                ? Links.overTcp(options, identity, adapter)
                : Links.overQuic(options, identity, adapter);
    }

    /// Sends peers this node's address on each new link.
    void announceAddress(MembershipFile catalog, LinkAdapter adapter, PeerBook peers) {
        String links = config.links().announced();
        if (Addresses.canBeCalled(links)
                && links.length() <= PeerMessage.OwnAddress.ADDRESS_LENGTH_MAX) {
            adapter.exchangeAddresses(
                    peers, new PeerMessage.OwnAddress(catalog.bootEpoch(), links));
        }
    }

    QueryRuntime queries(Links links) {
        return new QueryRuntime(config, directory.spills(), links);
    }

    /// Starts to measure the file systems of the journal and of the store's usual place.
    DiskWatcher watchDisk(ReserveUser machines, Mailbox mailbox) {
        return new DiskWatcher(
                directory.volumes(), config::diskReserveBytes, machines, mailbox::post);
    }

    ServiceMeter serviceMeter() {
        return new ServiceMeter(config.serviceBytes(), directory.spills());
    }

    NodeRegistration registration(MembershipFile catalog, MetadataPort port) {
        return new NodeRegistration(catalog.self(), catalog.bootEpoch(), config, port);
    }

    /// Opens the enrolment listener and starts the renewal of certificates; null on a node without
    /// links.
    @Nullable ClusterSecurity security(
            MembershipFile catalog, PeerBook peers, MetadataPort port, Predicate<NodeId> isHeard) {
        if (identity == null || issuers == null) {
            return null;
        }
        String enrol = config.links().enrol();
        ClusterSecurity security =
                ClusterSecurity.start(
                        new ClusterSecurity.Settings(
                                config.directory(),
                                Addresses.own(enrol, names),
                                config.links().certificateValidity(),
                                catalog.peers()),
                        identity,
                        issuers,
                        peers,
                        port);
        try {
            security.admitBySecret(config, isHeard);
        } catch (StartRefused damagedFile) {
            security.close();
            throw damagedFile;
        }
        return security;
    }

    private static IssuerStore issuers(QuorateConfig config, StartDecision decision) {
        try {
            return IssuerStore.open(config.directory(), decision.cluster());
        } catch (IOException failure) {
            throw new StartRefused(String.valueOf(failure.getMessage()), failure);
        }
    }

    private static LiveIdentity identity(QuorateConfig config) {
        try {
            return new LiveIdentity(NodeIdentity.loadOfAnyAge(config.directory()));
        } catch (IOException failure) {
            throw new StartRefused(String.valueOf(failure.getMessage()), failure);
        }
    }

    /// Replaces a certificate that expired while the node was down, if this node can issue
    /// certificates; otherwise other nodes renew it later.
    private void renewIdentity() {
        if (identity == null || issuers == null || identity.now().isValidAt(Instant.now())) {
            return;
        }
        NodeIdentity renewed =
                ClusterSecurity.renewedAlone(
                        identity.now(), issuers, config.links().certificateValidity());
        if (renewed == null) {
            return;
        }
        try {
            renewed.save(config.directory());
            identity.replace(renewed);
        } catch (IOException failure) {
            throw new StartRefused(String.valueOf(failure.getMessage()), failure);
        }
    }

    private static String build() {
        String version = Quorate.class.getPackage().getImplementationVersion();
        return "quorate " + (version == null ? "dev" : version);
    }
}
