package dev.quorate.internal.node;

import dev.quorate.api.ReserveUser;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.internal.core.GroupStatus;
import dev.quorate.internal.core.NodeCore;
import dev.quorate.internal.core.NodeEffect.ForJournal;
import dev.quorate.internal.core.NodeEffect.ForMetadata;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.lane.JournalWorker;
import dev.quorate.internal.lane.MetadataWorker;
import dev.quorate.internal.metadata.NodeBoot;
import dev.quorate.internal.metadata.Upgrade;
import dev.quorate.internal.node.boundary.NodeBoundary;
import dev.quorate.internal.node.call.CallObserver;
import dev.quorate.internal.node.call.MinDeadline;
import dev.quorate.internal.node.call.RolloutGate;
import dev.quorate.internal.node.config.Settings;
import dev.quorate.internal.node.coordination.Appliers;
import dev.quorate.internal.node.directory.LeftMark;
import dev.quorate.internal.node.directory.MembershipFile;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.internal.node.directory.NodeDirectory.Begun;
import dev.quorate.internal.node.formation.CopyGuard;
import dev.quorate.internal.node.formation.IdentityWatch;
import dev.quorate.internal.node.identity.ClusterSecurity;
import dev.quorate.internal.node.liveness.LinkDatagrams;
import dev.quorate.internal.node.liveness.LivenessLane;
import dev.quorate.internal.node.memory.ServiceBudget;
import dev.quorate.internal.node.memory.ServiceMeter;
import dev.quorate.internal.node.peer.LinkAdapter;
import dev.quorate.internal.node.peer.NodeRegistration;
import dev.quorate.internal.node.peer.PeerBook;
import dev.quorate.internal.node.query.QueryHost;
import dev.quorate.internal.node.query.QueryRuntime;
import dev.quorate.internal.node.runtime.ApplyLanes;
import dev.quorate.internal.node.runtime.DiskWatcher;
import dev.quorate.internal.node.runtime.DurationRecorder;
import dev.quorate.internal.node.runtime.Lane;
import dev.quorate.internal.node.runtime.LaneLogger;
import dev.quorate.internal.node.runtime.LoadMeter;
import dev.quorate.internal.node.runtime.Mailbox;
import dev.quorate.internal.node.runtime.MetadataPort;
import dev.quorate.internal.node.runtime.OpenJournal;
import dev.quorate.internal.node.runtime.PeerOutbox;
import dev.quorate.internal.node.runtime.Reactor;
import dev.quorate.internal.node.runtime.RequestGateway;
import dev.quorate.internal.node.runtime.StartCheck;
import dev.quorate.internal.node.runtime.SystemScheduler;
import dev.quorate.internal.node.runtime.TraceLog;
import dev.quorate.internal.node.runtime.TurnThread;
import dev.quorate.internal.node.runtime.ViewTracker;
import dev.quorate.internal.node.snapshot.BulkTransfer;
import dev.quorate.internal.node.snapshot.OpenSnapshots;
import dev.quorate.internal.node.snapshot.ReplacedStateFiles;
import dev.quorate.internal.node.snapshot.SavedStates;
import dev.quorate.internal.node.snapshot.SnapshotTransfer;
import dev.quorate.internal.node.snapshot.Snapshots;
import dev.quorate.internal.node.supervision.HandedOver;
import dev.quorate.internal.node.supervision.Health;
import dev.quorate.internal.node.supervision.NodeThreads;
import dev.quorate.internal.node.supervision.Subsystem;
import dev.quorate.internal.node.supervision.Subsystems;
import dev.quorate.internal.node.transaction.JobRunner;
import dev.quorate.internal.node.transaction.TransactionRunner;
import dev.quorate.internal.placement.ClusterLoad;
import dev.quorate.internal.storage.snapshot.SnapshotStore;
import dev.quorate.internal.swim.Incarnation;
import dev.quorate.internal.swim.Members;
import dev.quorate.internal.swim.SwimConfig;
import dev.quorate.internal.transaction.TransactionStatus;
import dev.quorate.internal.transport.HostNames;
import dev.quorate.internal.transport.Links;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Lifecycle;
import dev.quorate.node.Membership;
import dev.quorate.node.NodeDurations;
import dev.quorate.node.NodeStatus;
import dev.quorate.node.ReplicatedGroup;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.node.directory.StartRefused;
import dev.quorate.query.QueryProvider;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The subsystems of a running node: started in order of dependency, stopped in reverse.
final class NodeParts {
    private static final Logger LOG = LoggerFactory.getLogger(NodeParts.class);
    private static final Duration GRACE = Duration.ofMillis(500);
    // much longer than any subsystem needs to stop: a hanging one must not block the process for
    // ever
    private static final Duration STOP_WAIT = Duration.ofSeconds(60);
    private static final Duration LEAVE_WAIT = Duration.ofSeconds(2);
    private static final int BOOT_EPOCH_SHIFT = 40;
    private static final long LOOK_NANOS = 5_000_000;

    private final long startedNanos = System.nanoTime();
    private final MinDeadline minDeadline;
    final CallObserver observer;
    private final NodeBoundary boundary = new NodeBoundary(System::nanoTime);
    private final Health health = new Health();
    private final TurnThread turns = new TurnThread();
    private final Mailbox mailbox = new Mailbox(Mailbox.Bounds.DEFAULT, turns::wake);
    private final TraceLog traces = new TraceLog();
    private final LinkAdapter adapter;
    private final MembershipFile catalog;
    private final ViewTracker view;
    private final MetadataPort port;
    private final Appliers appliers;
    private final JournalWorker journal;
    private final DurationRecorder journalForces;
    private final ApplyLanes machines;
    private final LoadMeter loadMeter = new LoadMeter(System.nanoTime());
    private final Links links;
    private final LivenessLane liveness;
    private final Reactor reactor;
    private final RequestGateway gateway;
    private final JobRunner transactions;
    private final QueryHost queries;
    private final Membership membership;
    private final PeerBook peers;
    private final CopyGuard copyGuard;
    private final IdentityWatch identityWatch;
    private final RolloutGate rolloutGate;
    private final ServiceBudget serviceBudget;
    private final @Nullable ClusterSecurity security;
    private final Subsystems subsystems;
    private final StatusReporter reporter;
    private volatile boolean started;
    private @Nullable SnapshotStore snapshotStore;
    private final Duration drain;
    private final NodeDirectory directory;
    private final AtomicBoolean dismissal = new AtomicBoolean();

    private NodeParts(
            NodeStart start,
            StateMachineFactory factory,
            SnapshotTransfer transfer,
            OpenJournal opened,
            Subsystems subsystems) {
        this.subsystems = subsystems;
        drain = start.drain();
        minDeadline = start.minDeadline();
        directory = start.directory();
        adapter = new LinkAdapter(mailbox, traces);
        Begun begun = start.begin(opened.journal(), factory, boundary.code());
        catalog = begun.catalog();
        health.move(firstState(begun));
        view = new ViewTracker(catalog.cluster(), catalog.self());
        observer = start.observer(view::version);
        port = new MetadataPort(view, boundary);
        appliers = new Appliers(port, System::nanoTime);
        copyGuard = start.copyGuard();
        identityWatch = start.identityWatch(port);
        NodeRegistration registration = start.registration(catalog, port);
        var reserve = factory.reserveUser().map(user -> DiskWatcher.guarded(user, boundary.code()));
        NodeCore core = newCore(start, begun, factory, reserve.orElse(null));

        journalForces = opened.forces();
        var journalLog = LaneLogger.of(JournalWorker.class);
        journal = new JournalWorker(opened.journal(), start.hosted(begun), mailbox, journalLog);
        Lane<List<ForJournal>> journalLane = Lane.start("quorate-journal", journal, opened::close);
        subsystems.handedOver(Subsystem.of("journal", List.of(), STOP_WAIT, journalLane::close));
        Snapshots snapshots = startSnapshots(start, begun, transfer);
        machines = startMachines(start, begun, factory, snapshots);
        reserve.ifPresent(
                user -> register("disk", start.watchDisk(user, mailbox)::close, "machines"));
        serviceBudget = budgetOf(start.serviceMeter());
        Lane<ForMetadata> metadataLane = startMetadata(snapshots);
        peers = new PeerBook(catalog, start.directory(), port);
        register("peers", peers::close, peers::trouble);
        links = startLinks(start, peers, transfer);
        liveness = liveness();
        adapter.deliverGossipTo(liveness);
        register("liveness", this::endLiveness, liveness::trouble, "links");
        var parts = reactorParts(journalLane, metadataLane, snapshots, peers, registration);
        reactor = Reactor.start(core, parts, links.sharedLoop());
        register(
                "reactor",
                this::stopReactor,
                "journal",
                "machines",
                "metadata",
                "transfers",
                "links");
        startGossip();
        peers.start(links);
        gateway = newGateway();
        port.open(gateway);
        transactions = new JobRunner(gateway, view, loadMeter, mailbox::post);
        reactor.coordinateFor(transactions);
        queries = startQueries(start, factory);
        membership = new Membership(port, view::view);
        security = start.security(catalog, peers, port, this::isHeard);
        watchIdentity(security);
        rolloutGate = startRolloutGate(factory);
        startRegistration(registration, begun);
        registerAppliers();
        reporter = reporter();
        started = true;
    }

    private NodeCore newCore(
            NodeStart start,
            Begun begun,
            StateMachineFactory factory,
            @Nullable ReserveUser reserve) {
        return start.core(
                begun,
                factory,
                reserve == null ? _ -> false : reserve::mayGrow,
                command -> versionOf(factory, command));
    }

    private RequestGateway newGateway() {
        return new RequestGateway(
                reactor,
                catalog.bootEpoch() << BOOT_EPOCH_SHIFT,
                health::whyClosed,
                identityWatch::whyYields,
                port.sealGate(),
                boundary);
    }

    static StartCheck.Node checked(ClusterView view, RequestGateway gateway, MetadataPort zero) {
        return new StartCheck.Node(
                view,
                gateway,
                zero,
                new ClosedStates(zero),
                group -> new ReplicatedGroup(gateway, group));
    }

    /// A node is ready, and takes locks, only after its registration. So that waits for rule S14.
    private void startRegistration(NodeRegistration registration, Begun begun) {
        if (begun.way() == NodeDirectory.Way.RETURNS) {
            StartCheck.load()
                    .start(
                            checked(view.view(), gateway, port),
                            () -> registration.update(port.view()));
        }
        registration.start(() -> rolloutGate.isAnnounced() && port.whyAwaitingArchive().isEmpty());
        register(
                "registration",
                registration::close,
                () -> {
                    return Stream.of(
                                    port.whyAwaitingArchive(),
                                    registration.trouble(),
                                    Upgrade.whyNotServed(port.view()))
                            .filter(cause -> !cause.isEmpty())
                            .findFirst()
                            .orElse("");
                },
                "reactor");
    }

    /// The core refuses a command for which this method throws.
    private int versionOf(StateMachineFactory factory, Bytes command) {
        String place = "versionOf of the factory";
        return boundary.code()
                .call(
                        place,
                        () -> factory.versionOf(command),
                        failure -> {
                            // an invalid command is its sender's fault
                            if (!(failure instanceof IllegalArgumentException)) {
                                boundary.code().failed(place, failure);
                            }
                            throw failure instanceof RuntimeException unchecked
                                    ? unchecked
                                    : new IllegalStateException(failure);
                        });
    }

    private void watchIdentity(@Nullable ClusterSecurity linked) {
        if (linked != null) {
            register(
                    "identity",
                    () -> {
                        identityWatch.close();
                        linked.close();
                    },
                    identityWatch::whyYields,
                    "reactor",
                    "links",
                    "peers");
            linked.reportTo(identityWatch::noticed, identityWatch::inquired);
            // the link to a killed founder stays up for longer than its successor waits
            identityWatch.start(peer -> {
                ClusterView.Node seen = view.view().node(peer);
                return seen != null && seen.linkUp() && seen.reach() == ClusterView.Reach.ALIVE;
            });
        }
    }

    private void registerAppliers() {
        // an applier may itself wait for the node to be ready
        register(
                "appliers",
                appliers::close,
                () -> health.ready().isDone() ? appliers.trouble() : "",
                "reactor");
    }

    private static Lifecycle firstState(Begun begun) {
        return switch (begun.way()) {
            case FOUNDS -> new Lifecycle.Bootstrapping();
            case RETURNS -> new Lifecycle.Restarting();
            case JOINS -> new Lifecycle.Joining(1);
        };
    }

    private Snapshots startSnapshots(NodeStart start, Begun begun, SnapshotTransfer transfer) {
        OpenSnapshots store = start.openSnapshots(begun);
        register("snapshots", store::close, store::trouble);
        snapshotStore = store.store();
        Snapshots snapshots = Snapshots.start(catalog.self(), store.store(), transfer, mailbox);
        register("transfers", snapshots::close, "snapshots");
        return snapshots;
    }

    private ApplyLanes startMachines(
            NodeStart start, Begun begun, StateMachineFactory factory, Snapshots snapshots) {
        SavedStates states = start.openStates(begun);
        ReplacedStateFiles replaced = new ReplacedStateFiles(directory);
        subsystems.started(
                Subsystem.of(
                                "states",
                                List.of(),
                                STOP_WAIT,
                                () -> {
                                    replaced.close();
                                    states.close();
                                })
                        // the node must become ready, so that a command can remove the cause
                        .troubledBy(() -> health.ready().isDone() ? states.files().trouble() : ""));
        ApplyLanes lanes =
                start.machines(
                        begun,
                        factory,
                        snapshots,
                        states.files(),
                        replaced,
                        mailbox,
                        boundary.code());
        if (NodeStart.hostsServices(factory)) {
            lanes.saveAtStop();
        }
        register("machines", lanes::close, lanes::trouble, "transfers", "states");
        return lanes;
    }

    private Lane<ForMetadata> startMetadata(Snapshots snapshots) {
        MetadataWorker metadata =
                new MetadataWorker(
                        directory.metadata(),
                        snapshots,
                        mailbox,
                        LaneLogger.of(MetadataWorker.class));
        Lane<ForMetadata> metadataLane = Lane.start("quorate-metadata", metadata, () -> {});
        register("metadata", metadataLane::close, metadata::trouble, "transfers");
        return metadataLane;
    }

    private Links startLinks(NodeStart start, PeerBook peers, SnapshotTransfer transfer) {
        adapter.guardIdentity(copyGuard, identityWatch);
        Links opened = start.links(catalog, peers, adapter);
        adapter.sendRefusalsOn(opened);
        if (transfer instanceof BulkTransfer bulk) {
            bulk.attach(opened.bulk());
        }
        register("links", opened::close, copyGuard::trouble, "peers");
        start.announceAddress(catalog, adapter, peers);
        return opened;
    }

    private Reactor.Parts reactorParts(
            Lane<List<ForJournal>> journalLane,
            Lane<ForMetadata> metadataLane,
            Snapshots snapshots,
            PeerBook peers,
            NodeRegistration registration) {
        return new Reactor.Parts(
                turns,
                mailbox,
                journalLane,
                machines,
                metadataLane,
                snapshots,
                new PeerOutbox(links),
                view,
                traces,
                after -> {
                    if (after.differsOnlyInLocksFrom(port.view())) {
                        port.updateLocks(after);
                        return;
                    }
                    peers.update(after);
                    port.update(after);
                    registration.update(after);
                    liveness.members(members(after));
                },
                appliers::advance,
                this::updateHealth,
                this::dismissed,
                health::failed);
    }

    private StatusReporter reporter() {
        return new StatusReporter(
                catalog, startedNanos, view, port, reactor, journal, adapter, traces, subsystems);
    }

    private boolean isHeard(NodeId peer) {
        ClusterView.Node seen = view.view().node(peer);
        return seen != null && (seen.linkUp() || seen.reach() == ClusterView.Reach.ALIVE);
    }

    private void stopReactor() {
        reactor.close(GRACE);
    }

    private void startGossip() {
        LinkDatagrams datagrams = new LinkDatagrams(links);
        liveness.start((to, datagram) -> {
            // other nodes must not take this one for alive while it serves nothing
            if (reactor.stall().isEmpty() && !copyGuard.isWaiting()) {
                datagrams.send(to, datagram);
            }
        });
    }

    private QueryHost startQueries(NodeStart start, StateMachineFactory factory) {
        QueryRuntime runtime = start.queries(links);
        QueryHost host = new QueryHost(runtime.ports(), gateway, view, port);
        register(
                "queries",
                () -> {
                    host.stop();
                    runtime.close();
                },
                "reactor",
                "machines",
                "links");
        if (factory instanceof QueryProvider provider) {
            provider.functions().forEach(host::register);
        }
        machines.lendViewsTo(runtime.ports().borrowers()::get);
        adapter.deliverQueriesTo(host::received);
        return host;
    }

    NodePurge.Parts purgeParts() {
        return new NodePurge.Parts(
                () -> replicas().stream().map(GroupStatus::group).toList(),
                mailbox::post,
                journal::purged,
                this::filesWithOldStates);
    }

    private String filesWithOldStates() {
        String[] copies = directory.replaced().toFile().list();
        if (copies != null && copies.length > 0) {
            return "an operator to delete the copies of repaired states in " + directory.replaced();
        }
        return Objects.requireNonNull(snapshotStore).dropIdle() ? "" : "the transfer of a snapshot";
    }

    MinDeadline minDeadline() {
        return minDeadline;
    }

    QueryHost queries() {
        return queries;
    }

    private RolloutGate startRolloutGate(StateMachineFactory factory) {
        RolloutGate upgrade =
                new RolloutGate(
                        port, boot(), factory, SystemScheduler.INSTANCE, minDeadline, observer);
        upgrade.start();
        if (!factory.versions().isEmpty()) {
            serviceBudget.start();
        }
        register("services", upgrade::close, upgrade::trouble, "reactor");
        return upgrade;
    }

    private ServiceBudget budgetOf(ServiceMeter meter) {
        machines.measureWith(meter);
        ServiceBudget budget =
                new ServiceBudget(
                        port, catalog.self(), meter::sizes, port::linked, SystemScheduler.INSTANCE);

        var _ =
                health.ended()
                        .whenComplete((_, _) -> {
                            budget.close();
                            meter.close();
                        });
        return budget;
    }

    ServiceBudget serviceBudget() {
        return serviceBudget;
    }

    RolloutGate rolloutGate() {
        return rolloutGate;
    }

    private void register(String name, Runnable stop, String... needs) {
        subsystems.started(Subsystem.of(name, List.of(needs), STOP_WAIT, stop));
    }

    private void register(String name, Runnable stop, Supplier<String> trouble, String... needs) {
        subsystems.started(Subsystem.of(name, List.of(needs), STOP_WAIT, stop).troubledBy(trouble));
    }

    private void endLiveness() {
        liveness.awaitLeft(LEAVE_WAIT);
        liveness.close();
    }

    private LivenessLane liveness() {
        return LivenessLane.create(
                SwimConfig.DEFAULT,
                new LivenessLane.Identity(
                        catalog.cluster(), catalog.self(), new Incarnation(catalog.bootEpoch(), 0)),
                new LivenessLane.Parts(
                        List.of(transition -> {
                            view.livenessChanged(transition);
                            mailbox.nudge();
                        }),
                        // not stored: the boot epoch alone makes the next start's incarnation
                        // higher
                        incarnation -> {}));
    }

    private static Members members(MetadataView view) {
        return new Members(
                view.index(), view.topology().nodes().stream().map(NodeInfo::id).toList());
    }

    /// Starts all subsystems; if one fails, the ones before it are stopped again.
    ///
    /// @param transfer transfers snapshots between nodes
    static NodeParts start(
            QuorateConfig config,
            StateMachineFactory factory,
            SnapshotTransfer transfer,
            HostNames names) {
        Settings.misspeltVariables(System.getenv())
                .forEach(warning -> LOG.warn("Setting ignored: {}", warning));
        NodeStart start = new NodeStart(config, names);
        Subsystems subsystems = new Subsystems();
        OpenJournal journal = start.openJournal();
        subsystems.started(Subsystem.of("journal", List.of(), STOP_WAIT, journal::close));
        try {
            NodeThreads threads = new NodeThreads();
            NodeParts parts =
                    threads.start(
                            () -> new NodeParts(start, factory, transfer, journal, subsystems));
            parts.health.onFailure(parts::stopAll);
            // shared threads of the JDK and of Netty may have joined the group, and outlive the
            // node
            var health = new WeakReference<>(parts.health);
            threads.onLoss(
                    loss -> Optional.ofNullable(health.get()).ifPresent(own -> own.failed(loss)));
            if (parts.health.lifecycle() instanceof Lifecycle.Failed) {
                // it failed before the failure action was set
                parts.stopAll();
            }
            return parts;
        } catch (UncheckedIOException failure) {
            subsystems.stopAll();
            // an address that is in use, or does not belong to this machine
            throw new StartRefused(String.valueOf(failure.getMessage()), failure);
        } catch (Throwable failure) {
            subsystems.stopAll();
            throw failure;
        }
    }

    NodeBoundary boundary() {
        return boundary;
    }

    Health health() {
        return health;
    }

    /// The node's lifecycle state. The reactor updates it, so a stall must be added here.
    Lifecycle lifecycle() {
        Lifecycle state = health.lifecycle();
        String stall = state.serving() ? reactor.stall() : "";
        return stall.isEmpty() ? state : new Lifecycle.Degraded(stall);
    }

    ViewTracker view() {
        return view;
    }

    /// Group 0, as applied by this node.
    MetadataPort groupZero() {
        return port;
    }

    /// See [Appliers#startRequired].
    void startAppliers(List<Appliers.Registration> all) {
        appliers.startRequired(all, index -> mailbox.post(new NodeInput.CatalogApplied(index)));
    }

    Appliers appliers() {
        return appliers;
    }

    /// This start of this node.
    NodeBoot boot() {
        return new NodeBoot(catalog.self(), catalog.bootEpoch());
    }

    Links links() {
        return links;
    }

    RequestGateway gateway() {
        return gateway;
    }

    TransactionRunner transactions() {
        return transactions;
    }

    PeerBook peers() {
        return peers;
    }

    Membership membership() {
        return membership;
    }

    /// Certificates and tokens; null on a node without links.
    @Nullable ClusterSecurity security() {
        return security;
    }

    /// Marks the directory and stops the node after its removal from the cluster: it must not start
    /// again.
    private void dismissed(String why) {
        if (!dismissal.compareAndSet(false, true)) {
            return;
        }
        Thread.ofPlatform()
                .name("quorate-dismissed")
                .start(() -> {
                    LeftMark mark = new LeftMark(catalog.cluster(), catalog.self(), why);
                    try {
                        directory.leave(mark);
                    } catch (IOException failure) {
                        // its key is revoked, so the cluster would refuse a restarted node as well
                        LOG.warn("{} could not be written", directory.left(), failure);
                    }
                    LOG.info("This node was removed from cluster {}: {}", catalog.cluster(), why);
                    close(() -> health.removed(why));
                });
    }

    /// Hands over leadership of all groups; the node still serves meanwhile.
    void drain() {
        if (health.move(new Lifecycle.Draining())) {
            HandedOver handedOver = new HandedOver();
            boolean isComplete = handedOver.isComplete(view.view());
            mailbox.post(new NodeInput.Drain());
            long untilNanos = System.nanoTime() + drain.toNanos();
            // it still serves, and redirects requests for groups that it no longer leads
            while (!isComplete && System.nanoTime() - untilNanos < 0) {
                LockSupport.parkNanos(this, LOOK_NANOS);
                isComplete = handedOver.isComplete(view.view());
            }
            liveness.beginLeave();
        }
    }

    void close() {
        close(health::stopped);
    }

    private void close(Runnable end) {
        drain();
        if (health.move(new Lifecycle.Stopping())) {
            stopAll();
            end.run();
        } else {
            health.ended().join();
        }
    }

    private synchronized void stopAll() {
        port.close(boot(), health.whyClosed());
        subsystems.stopAll();
    }

    private void updateHealth() {
        loadMeter.report(view.view(), machines, journalForces, mailbox);
        links.journalReached(journal.end());
        port.viewChanged();
        if (started && !rolloutGate.refusal().isEmpty()) {
            health.failed(rolloutGate.refusal());
        }
        NodeInfo own = port.view().topology().node(catalog.self());
        if (own != null && own.incarnation() == catalog.bootEpoch()) {
            health.registered();
        }
        // the reactor runs before all subsystems are started
        ClusterSecurity running = started ? security : null;
        if (running != null) {
            running.nudge();
        }
        String trouble =
                switch (journal.room()) {
                    case NONE -> "the journal's disk is full; writes wait for disk space";
                    case LITTLE -> "the journal is short of space; writes are refused";
                    case ENOUGH -> copyGuard.isWaiting() ? copyGuard.trouble() : view.trouble();
                };
        if (trouble.isEmpty() && started) {
            trouble = reporter.replicaTrouble();
        }
        if (trouble.isEmpty() && running != null) {
            trouble = running.trouble();
        }
        health.update(
                trouble.isEmpty() ? subsystems.trouble() : trouble, view.view().nodes().size());
    }

    NodeStatus status() {
        return reporter.status(lifecycle());
    }

    /// Why no group can give vShards away; empty if they may.
    String whyNotMovable() {
        return machines.whyNotMovable();
    }

    IdentityWatch identityWatch() {
        return identityWatch;
    }

    String whyHung() {
        return reactor.whyHung();
    }

    LoadMeter loadMeter() {
        return loadMeter;
    }

    List<GroupStatus> replicas() {
        return reactor.groups();
    }

    TransactionStatus transactionStatus() {
        return transactions.withEffects(reactor.transactions());
    }

    ClusterLoad load() {
        return reactor.load();
    }

    DurationRecorder durations(NodeDurations.Operation operation) {
        return switch (operation) {
            case WRITE -> reactor.durations().writes();
            case READ -> reactor.durations().reads();
            case FSYNC -> journalForces;
        };
    }
}
