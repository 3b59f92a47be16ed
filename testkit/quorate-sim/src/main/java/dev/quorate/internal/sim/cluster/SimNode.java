package dev.quorate.internal.sim.cluster;

import dev.quorate.internal.core.GroupStatus;
import dev.quorate.internal.core.NodeCore;
import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.core.TimedCore;
import dev.quorate.internal.sim.FaultKind;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimApplication;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.internal.sim.Violation;
import dev.quorate.internal.sim.invariant.ApplierCheck;
import dev.quorate.internal.sim.world.SimClock;
import dev.quorate.internal.sim.world.World;
import dev.quorate.internal.storage.Disk.DiskFull;
import dev.quorate.internal.types.JournalPosition;
import dev.quorate.internal.types.Moment;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// One process: the production node core and journal, with simulated lanes, clock and disk. It can
/// crash at any time, also between two effects of a turn, and restart.
public final class SimNode implements SimNetwork.Endpoint {
    /// Receives answers to requests, and crashes.
    public interface Clients {
        void reply(NodeId node, NodeEffect.Reply reply);

        void crashed(NodeId node);
    }

    private final World world;
    private final NodeId id;
    private final SimNetwork network;
    private final Invariants invariants;
    private final Clients clients;
    private final Prng random;
    private final SimClock clock;
    private final WakeupTimer wakeup;
    public final SimStorage storage;
    private final ProcessPause processPause;
    private final NodeFaults faults;
    private final NodeMailbox mailbox;
    private final ApplierCheck applier;
    private final List<NodeEffect> effects = new ArrayList<>();

    private int incarnation;
    private @Nullable NodeCore core;
    private @Nullable TimedCore timed;
    private @Nullable SimLanes lanes;
    private boolean turnPlanned;
    private boolean isRetired;
    public final SnapshotFetcher fetcher;
    int tornWrites;

    /// Where the process crashes; null for nowhere.
    public @Nullable CrashPoint crashPoint;

    public SimNode(
            World world,
            NodeId id,
            SimNetwork network,
            Invariants invariants,
            Clients clients,
            SimTicket ticket) {
        this.world = world;
        this.id = id;
        this.network = network;
        this.invariants = invariants;
        this.clients = clients;
        random = world.random.fork();
        storage = new SimStorage(world, id, ticket, random);
        fetcher = new SnapshotFetcher(this, network, storage.snapshots);
        processPause = new ProcessPause(world);
        applier = new ApplierCheck(world, id);
        mailbox = new NodeMailbox(this, invariants, processPause);
        clock =
                new SimClock(
                        random.nextLong(-1_000_000_000_000_000L, 1_000_000_000_000_000L),
                        random.nextLong(-200, 201),
                        random.nextLong(-SimClock.SKEW_MICROS_MAX, SimClock.SKEW_MICROS_MAX + 1));
        wakeup = new WakeupTimer(this, clock);
        faults = new NodeFaults(this, storage.disk, clock, processPause);
        network.steps.add(this);
    }

    /// Starts the process: recovers its journal, or uses the founding ticket at the first start.
    public void start() {
        if (isRetired) {
            return;
        }
        incarnation++;
        world.event(id.value(), "start number " + incarnation);
        SimStorage.Opened opened = recover();
        if (opened == null) {
            return;
        }
        applier.started();
        core = storage.boot(opened, incarnation, random.fork(), now());
        timed = new TimedCore(core, this::now, effects::add);
        lanes = new SimLanes(this, storage, opened.journal());
        network.detectors.started(this);
        network.forget(id);
        network.refresh();
        if (world.stallNanos() > 0) {
            faults.pause(world.stallNanos());
        }
        planTurn();
        if (world.application != null) {
            world.application.started(id, core.view());
        }
    }

    /// Opens the node's storage; null if it cannot start now, or never again.
    private SimStorage.@Nullable Opened recover() {
        try {
            SimStorage.Opened opened = storage.open();
            invariants.recovered(id, opened.found(), opened.gone(), storage.mayLackData());
            invariants.kept(id, storage.kept);
            storage.guard = storage.checkStates(opened);
            storage.keepOnly(opened.found());
            return mustWait() ? null : opened;
        } catch (DiskFull full) {
            world.event(id.value(), "start failed: disk full");
            return null;
        } catch (Violation violation) {
            throw violation;
        } catch (RuntimeException bug) {
            throw world.unsafe(id + ": the journal cannot be opened", bug);
        }
    }

    private boolean mustWait() {
        if (world.isRecovered || !storage.mayLackData() || !invariants.hasUnsafeLoss(id)) {
            return false;
        }
        if (storage.givesUpWaiting()) {
            retire("silently lost entries that no other node has");
        }
        startLater();
        return true;
    }

    /// Stops the node permanently after its removal from the cluster.
    public void stopForever(String why) {
        crash("after its removal from the cluster");
        if (!isRetired) {
            retire("removed from the cluster, " + why);
        }
    }

    /// Prevents all further starts of the node.
    private void retire(String why) {
        world.event(id.value(), "never starts again: " + why);
        isRetired = true;
        invariants.wiped(id);
    }

    /// Crashes the process. Its disk and its state machines keep a random part of their undurable
    /// data.
    public void crash(String how) {
        if (core == null) {
            return;
        }
        world.event(id.value(), "crash " + how);
        core = null;
        if (lanes != null && lanes.tear(random)) {
            tornWrites++;
        }
        storage.crash(random);
        clock.release(world.nowNanos());
        processPause.reset();
        lanes = null;
        mailbox.clear();
        turnPlanned = false;
        wakeup.clear();
        network.detectors.crashed(id);
        invariants.crashed(id);
        clients.crashed(id);
        if (world.application != null) {
            world.application.crashed(id);
        }
        network.refresh();
    }

    /// Stops the process cleanly.
    public void stop() {
        lanes().close();
        crash("after a clean stop");
    }

    /// Loses the disk, including the founding ticket.
    public void wipe() {
        crash("before a wipe");
        world.event(id.value(), "wipe");
        world.recordLoss(id);
        storage.wipe();
        invariants.wiped(id);
    }

    /// Adds an input and plans a turn.
    @Override
    public void post(NodeInput input) {
        if (core == null) {
            return;
        }
        mailbox.add(input);
        planTurn();
    }

    @Override
    public void receive(NodeId from, PeerMessage message) {
        SimApplication application = world.application;
        if (application != null && message instanceof PeerMessage.QueryFrame frame) {
            application.received(id, from, frame);
        } else if (mailbox.hasRoom()) {
            post(new NodeInput.Received(from, message));
        } else if (message instanceof PeerMessage.Forward forward) {
            network.send(id, from, forward.overloaded());
        }
    }

    /// Sends a frame of a query, which does not pass the core.
    public void send(NodeId to, PeerMessage.QueryFrame frame) {
        network.send(id, to, frame);
    }

    private void planTurn() {
        if (!turnPlanned) {
            turnPlanned = true;
            plan(processPause.turnNanos(random), this::turn);
        }
    }

    private void turn() {
        effects.clear();
        continueTurn(world.config.shell().turnInputsMax());
    }

    /// Runs a turn, or continues it after a pause.
    ///
    /// @param left maximum number of further inputs
    private void continueTurn(int left) {
        TimedCore machine = timed;
        if (core == null || machine == null) {
            return;
        }
        try {
            int untaken = mailbox.take(machine, left);
            if (untaken > 0) {
                plan(0, () -> continueTurn(untaken));
                return;
            }
            turnPlanned = false;
            // early wake-ups must be harmless, so the simulator adds some
            if (!machine.wake() && random.chance(0.01)) {
                machine.step(new NodeInput.Wakeup());
            }
            machine.flush();
        } catch (Violation violation) {
            throw violation;
        } catch (RuntimeException | AssertionError bug) {
            throw world.unsafe(id + ": the node core failed", bug);
        }
        execute();
        invariants.leases.check(this);
        if (core == null) {
            return;
        }
        if (world.application != null) {
            world.application.turned(id);
        }
        if (mailbox.isEmpty()) {
            planWakeup();
        } else {
            planTurn();
        }
    }

    /// Plans a turn for the core's next deadline.
    void planWakeup() {
        NodeCore machine = core;
        if (machine == null) {
            return;
        }
        long deadline = machine.nextDeadlineNanos();
        if (wakeup.isPast(deadline)) {
            planTurn();
        } else {
            wakeup.set(deadline);
        }
    }

    private void execute() {
        boolean dies = random.chance(world.faults.of(FaultKind.CRASH_IN_TURN));
        int until = dies ? random.nextInt(effects.size() + 1) : effects.size();
        boolean isAtCrashPoint = !execute(until);
        network.sendOutgoing(id);
        if (isAtCrashPoint) {
            crashAtPoint();
            return;
        }
        if (dies) {
            crash("in a turn after " + until + " effects");
            return;
        }
        if (lanes != null) {
            lanes.kick();
        }
    }

    /// @return false if the process reached its crash point
    private boolean execute(int until) {
        for (int i = 0; i < until; i++) {
            if (crashPoint != null && crashPoint.isReached(CrashPoint.Step.EFFECT)) {
                return false;
            }
            NodeEffect effect = effects.get(i);
            world.trace.effect(world.nowNanos(), id, effect);
            invariants.effect(id, effect);
            execute(effect);
            network.steps.after(this, effect);
            if (world.application != null) {
                world.application.effect(id, effect);
            }
        }
        return true;
    }

    public SimLanes lanes() {
        return Objects.requireNonNull(lanes, "the process is down");
    }

    private void execute(NodeEffect effect) {
        switch (effect) {
            case NodeEffect.ForJournal work -> lanes().submit(work);
            case NodeEffect.ForStateMachine work -> lanes().submit(work);
            case NodeEffect.ForMetadata work -> lanes().submit(work);
            case NodeEffect.Send(NodeId to, PeerMessage message) -> {
                if (world.application == null || !world.application.delays(id, to, message)) {
                    network.send(id, to, message);
                }
            }
            case NodeEffect.Reply reply -> clients.reply(id, reply);
            case NodeEffect.MetadataChanged(var _, var after) -> {
                if (storage.updateFrom(after)) {
                    crashLater(0, "for a newer build");
                }
                network.detectors.members(id, after);
                network.recheckLinks(id);
            }
            case NodeEffect.MetadataApplied applied -> applier.advance(applied);
            case NodeEffect.FetchSnapshot fetch -> fetcher.fetch(fetch);
            case NodeEffect.ReleaseSnapshot(GroupId group) -> storage.snapshots.release(group);
            case NodeEffect.DropFetched(GroupId group) -> storage.snapshots.dropFetched(group);
            case NodeEffect.Transact _ -> {
                // for the application
            }
            case NodeEffect.Dismissed(String why) -> plan(0, () -> stopForever(why));
            case NodeEffect.LeaderChanged _,
                    NodeEffect.ConfigurationChanged _,
                    NodeEffect.Traced _ -> {}
        }
    }

    @Override
    public SimStorage storage() {
        return storage;
    }

    @Override
    public SimSnapshots.@Nullable Content serve(NodeEffect.FetchSnapshot fetch) {
        return storage.snapshots.serve(fetch.group(), fetch.meta().sha256());
    }

    /// Checks the hash of a state machine's state at `index`: it must be equal on all replicas.
    void sawState(GroupId group, long index, long hash) {
        invariants.state(group, index, hash);
    }

    /// Plans an action of this process. It is cancelled by a crash and postponed by a pause.
    public void plan(long delayNanos, Runnable action) {
        int mine = incarnation;
        world.events.after(Math.max(0, delayNanos), () -> runIfAlive(mine, action));
    }

    private void runIfAlive(int mine, Runnable action) {
        if (incarnation != mine || core == null) {
            return;
        }
        if (isPaused()) {
            processPause.postpone(() -> runIfAlive(mine, action));
        } else {
            action.run();
        }
    }

    void clockChanged() {
        plan(0, this::planTurn);
    }

    // ---- crashes -------------------------------------------------------------------------------

    /// Reports an unusable journal to the node core; the process ends soon afterwards and is
    /// restarted.
    void journalFailed(String cause) {
        post(new NodeInput.JournalFailed(cause));
        crashLater(random.nextLong(1_000_000L, 2_000_000_000L), "with a failed journal");
    }

    /// Crashes the process after a while, then restarts it.
    public void crashLater(long nanos, String how) {
        plan(
                nanos,
                () -> {
                    crash(how);
                    world.events.after(random.nextLong(2_000_000_000L), this::startIfDown);
                });
    }

    private void startIfDown() {
        if (!isUp()) {
            start();
        }
    }

    public boolean isJournalIdle() {
        return lanes != null && lanes.isJournalIdle();
    }

    /// Whether damage at this position of the journal would look like a torn write.
    boolean isUnconfirmed(JournalPosition position) {
        return lanes != null && lanes.isUnconfirmed(position);
    }

    /// Whether the process crashes while it writes its journal. If so, it is down afterwards.
    boolean diesWhileWriting() {
        if (crashPoint != null && crashPoint.isReached(CrashPoint.Step.FORCE)) {
            crashAtPoint();
            return true;
        }
        if (random.chance(world.faults.of(FaultKind.TORN_WRITE))) {
            crash("in a journal write");
            return true;
        }
        return false;
    }

    /// Crashes the process at its crash point, then restarts it.
    void crashAtPoint() {
        crash("at its crash point");
        startLater();
    }

    /// Restarts the node within a second if it is still down.
    void startLater() {
        world.events.after(random.nextLong(1_000_000_000L), this::startIfDown);
    }

    boolean isIdle() {
        return mailbox.isEmpty() && (lanes == null || lanes.isIdle());
    }

    public NodeFaults faults() {
        return faults;
    }

    public Map<GroupId, StoredMachine> machines() {
        return storage.machines;
    }

    @Override
    public boolean isUp() {
        return core != null;
    }

    @Override
    public int incarnation() {
        return incarnation;
    }

    public boolean isPaused() {
        return processPause.isPaused();
    }

    /// Whether answers to clients may be late.
    public boolean mayAnswerLate() {
        return processPause.isPausedOrSlow();
    }

    /// Whether the node can never start again.
    public boolean isRetired() {
        return isRetired;
    }

    /// The node's state of group 0; null while it is down.
    @Override
    public @Nullable MetadataView view() {
        return core == null ? null : core.view();
    }

    /// Status of the node's replica of the group; empty if it is down or has none.
    public Optional<GroupStatus> status(GroupId group) {
        return core == null
                ? Optional.empty()
                : core.groups().stream().filter(one -> one.group().equals(group)).findFirst();
    }

    /// Whether the node still has data of replicas that it no longer hosts.
    boolean hasRemovedReplicas() {
        return core != null && storage.hasRemovedReplicas(core);
    }

    /// Whether the node would answer reads of the group by lease now.
    boolean holdsLease(GroupId group) {
        return core != null && !isPaused() && core.holdsLease(now(), group);
    }

    boolean founded() {
        return storage.founded;
    }

    public Moment now() {
        return clock.at(world.nowNanos());
    }

    /// The wall clock, corrected by those of the other nodes.
    public long clusterMicros() {
        return core == null ? now().wallMicros() : core.clusterClock().micros(now());
    }

    boolean hasCore() {
        return core != null;
    }

    /// The cluster's time by the later clock, where the nodes are evenly divided.
    public long latestMicros() {
        return core == null ? now().wallMicros() : core.clusterClock().latestMicros(now());
    }

    public NodeId id() {
        return id;
    }

    public Prng random() {
        return random;
    }

    public World world() {
        return world;
    }
}
