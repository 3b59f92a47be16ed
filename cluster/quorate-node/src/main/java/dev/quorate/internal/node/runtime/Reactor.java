package dev.quorate.internal.node.runtime;

import dev.quorate.api.Outcome;
import dev.quorate.internal.core.ClusterClock;
import dev.quorate.internal.core.GroupStatus;
import dev.quorate.internal.core.NodeCore;
import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.core.NodeEffect.ForJournal;
import dev.quorate.internal.core.NodeEffect.ForMetadata;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.core.TimedCore;
import dev.quorate.internal.core.Trace;
import dev.quorate.internal.node.directory.MembershipFile;
import dev.quorate.internal.node.snapshot.Snapshots;
import dev.quorate.internal.placement.ClusterLoad;
import dev.quorate.internal.transaction.TransactionStatus;
import dev.quorate.internal.transport.SharedLoop;
import dev.quorate.internal.types.Moment;
import dev.quorate.metadata.MetadataView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The only user of [NodeCore]. One turn: take the inputs from the mailbox, step the core with
/// each, wake it if its deadline has passed, flush, and pass the effects to the lanes, the links
/// and the clients.
///
/// A replica that violates an invariant halts alone, inside the core. An exception thrown by the
/// core ends the reactor and the node, since a partly working node could harm the cluster.
public final class Reactor implements RequestQueue {
    private static final Logger LOG = LoggerFactory.getLogger(Reactor.class);
    private static final NodeClock CLOCK = new NodeClock(System::nanoTime, Instant::now);
    private static final int INPUTS_PER_BOX = 1024;
    private static final int STALL_LENGTH_MAX = 300;
    private static final long SLEEP_NANOS_MAX = Duration.ofSeconds(1).toNanos();
    private static final long LATE_NANOS = Duration.ofMillis(1).toNanos();
    private static final long STALLED_NANOS = Duration.ofSeconds(5).toNanos();
    private static final long HUNG_NANOS = Duration.ofSeconds(30).toNanos();

    /// Readiness waits for replicas that catch up, so their status is published more often.
    private static final long CATCHING_UP_NANOS = Duration.ofMillis(50).toNanos();

    private final NodeCore core;
    private final TimedCore timed;
    private final Parts parts;
    private final Map<Long, ClientRequest> pending = new HashMap<>();
    private final List<Answered> answered = new ArrayList<>();
    private final ReactorCounters counters = new ReactorCounters();
    private final WriteTimer writeTimer = new WriteTimer();
    private List<ForJournal> journalTurn = new ArrayList<>();
    private long metadataIndex;
    private boolean isCatchingUp = true;
    private long groupsNanos = System.nanoTime() - CATCHING_UP_NANOS;
    private volatile boolean stopping;
    private volatile long stopAtNanos;
    private volatile boolean ended;
    private volatile @Nullable CoordinatorListener coordinated;
    private volatile List<GroupStatus> groups = List.of();
    private volatile ClusterClock clock;
    private volatile ClusterLoad load = ClusterLoad.UNKNOWN;
    private volatile TransactionStatus transactions = TransactionStatus.NONE;
    private volatile long turnBeganNanos = System.nanoTime();

    private record Answered(ClientRequest request, Outcome outcome) {}

    /// The reactor's collaborators.
    ///
    /// @param thread takes the turns
    /// @param metadata receives each new view of group 0; must not block
    /// @param entries receives the applied entries of group 0; must not block
    /// @param updateHealth runs after a new [dev.quorate.node.ClusterView] was published, and once
    ///   a second; must not block
    /// @param dismissed receives the reason when the node was removed from the cluster; must not
    ///   block
    /// @param failed receives the reason when the node has failed
    public record Parts(
            TurnThread thread,
            Mailbox mailbox,
            Lane<List<ForJournal>> journal,
            ApplyLanes machines,
            Lane<ForMetadata> metadataLane,
            Snapshots snapshots,
            PeerOutbox outbox,
            ViewTracker view,
            TraceLog traces,
            Consumer<MetadataView> metadata,
            Consumer<NodeEffect.MetadataApplied> entries,
            Runnable updateHealth,
            Consumer<String> dismissed,
            Consumer<String> failed) {}

    private Reactor(NodeCore core, Parts parts) {
        this.core = core;
        clock = core.clusterClock();
        this.timed = new TimedCore(core, Reactor::now, this::execute);
        this.parts = parts;
    }

    /// Starts the reactor with a core that it owns from now on.
    ///
    /// @param loop see [TurnThread#start]
    public static Reactor start(NodeCore core, Parts parts, @Nullable SharedLoop loop) {
        Reactor reactor = new Reactor(core, parts);
        parts.thread().start(loop, reactor::turnOrEnd);
        return reactor;
    }

    /// The current time of both clocks.
    public static Moment now() {
        return CLOCK.now();
    }

    /// Queues a request. Any thread.
    ///
    /// @return false if the queue is full
    @Override
    public boolean offer(ClientRequest request) {
        if (!parts.mailbox().offer(request)) {
            return false;
        }
        if (ended) {
            // it may have been queued after abandon() emptied the mailbox
            request.refuse("the node has stopped");
        }
        return true;
    }

    /// Cancels a request whose caller no longer waits. Any thread.
    @Override
    public void cancel(long requestId) {
        parts.mailbox().post(new NodeInput.Cancel(requestId));
    }

    /// Sets the receiver of the transaction coordinator's effects, before its first input.
    public void coordinateFor(CoordinatorListener listener) {
        coordinated = listener;
    }

    /// Status of this node's replicas; at most a second old. Any thread.
    public List<GroupStatus> groups() {
        return groups;
    }

    @Override
    public long clusterMicros() {
        return clock.micros(now());
    }

    @Override
    public long latestMicros() {
        return clock.latestMicros(now());
    }

    /// The cluster's load, if this node leads group 0; at most a second old.
    public ClusterLoad load() {
        return load;
    }

    /// The transactions of this node; at most a second old.
    public TransactionStatus transactions() {
        return transactions;
    }

    /// The counts; at most a second old.
    public ReactorCounters.Snapshot counters() {
        return counters.published();
    }

    /// How long requests took. Any thread.
    public ReactorCounters durations() {
        return counters;
    }

    /// Why the reactor does not respond: a turn takes much longer than it should; empty while it
    /// works. Any thread.
    public String stall() {
        long nanos = System.nanoTime() - turnBeganNanos;
        if (nanos < STALLED_NANOS || ended) {
            return "";
        }
        StringBuilder where = new StringBuilder();
        for (StackTraceElement frame : parts.thread().stack()) {
            // the first frames outside of the JDK show the cause
            if (!frame.getClassName().startsWith("java.") && where.length() < STALL_LENGTH_MAX) {
                where.append(where.isEmpty() ? "" : ", called by ").append(frame);
            }
        }
        return "this node's reactor has not responded for %d s; it is in %s"
                .formatted(Duration.ofNanos(nanos).toSeconds(), where);
    }

    /// The [#stall], once it has lasted so long that the process should be restarted.
    public String whyHung() {
        return System.nanoTime() - turnBeganNanos < HUNG_NANOS ? "" : stall();
    }

    /// Ends the reactor once no request is pending, at the latest after `grace`, and returns when
    /// it has ended. Requests that are still pending get an outcome. The caller must have stopped
    /// new requests before.
    public void close(Duration grace) {
        stopAtNanos = System.nanoTime() + grace.toNanos();
        stopping = true;
        parts.thread().wake();
        if (!parts.thread().join()) {
            abandon("the node has failed: the thread of its reactor has ended");
        }
    }

    /// @return longest time until the next turn, see [TurnThread]
    private long turnOrEnd() {
        if (stopping && (isIdle() || System.nanoTime() - stopAtNanos >= 0)) {
            abandon("the node has stopped");
            return TurnThread.END;
        }
        try {
            return turn();
        } catch (RuntimeException | Error failure) {
            LOG.error("Reactor failed; this node stops", failure);
            parts.failed().accept("the reactor: " + failure);
            abandon("the node has failed: " + failure);
            return TurnThread.END;
        }
    }

    private boolean isIdle() {
        CoordinatorListener listener = coordinated;
        return pending.isEmpty()
                && !parts.outbox().hasBacklog()
                && (listener == null || listener.isIdle());
    }

    private void abandon(String sentence) {
        CoordinatorListener listener = coordinated;
        if (listener != null) {
            listener.abandon(sentence);
        }
        pending.values().forEach(request -> request.abandon(sentence));
        pending.clear();
        ended = true;
        for (ClientRequest request = parts.mailbox().pollClient();
                request != null;
                request = parts.mailbox().pollClient()) {
            request.refuse(sentence);
        }
    }

    private long turn() {
        turnBeganNanos = System.nanoTime();
        parts.outbox().takeNotSent().forEach(timed::step);
        int inputs = takeCompletions() + takePeers() + takeClients();
        boolean due = timed.wake();
        timed.flush();
        clock = core.clusterClock();
        if (core.view().index() > metadataIndex) {
            publish(core.view()); // entries that change nothing emit no MetadataChanged
        }
        finishTurn();
        boolean changed = parts.view().publish();
        boolean second = counters.turn(System.nanoTime(), inputs, pending.size(), parts.outbox());
        if (second || (isCatchingUp && turnBeganNanos - groupsNanos >= CATCHING_UP_NANOS)) {
            publishGroups();
        }
        if (second) {
            load = core.load();
            transactions = core.transactions();
        }
        if (second || changed) {
            parts.updateHealth().run();
        }
        return waitNanos(inputs == 0 && due);
    }

    private void publishGroups() {
        groups = List.copyOf(core.groups());
        groupsNanos = turnBeganNanos;
        isCatchingUp = groups.stream().anyMatch(group -> !group.progress().hasCaughtUp());
    }

    private void publish(MetadataView view) {
        metadataIndex = view.index();
        parts.metadata().accept(view);
    }

    private int takeCompletions() {
        int taken = 0;
        for (; taken < INPUTS_PER_BOX; taken++) {
            NodeInput input = parts.mailbox().pollCompletion();
            if (input == null) {
                break;
            }
            notice(input);
            writeTimer.processing(input);
            timed.step(input);
            writeTimer.processed();
        }
        return taken;
    }

    private int takePeers() {
        int taken = 0;
        for (; taken < INPUTS_PER_BOX; taken++) {
            NodeInput input = parts.mailbox().pollPeer();
            if (input == null) {
                break;
            }
            if (!parts.outbox().refuses(input)) {
                timed.step(input);
            }
        }
        return taken;
    }

    private int takeClients() {
        int taken = 0;
        for (; taken < INPUTS_PER_BOX; taken++) {
            ClientRequest request = parts.mailbox().pollClient();
            if (request == null) {
                break;
            }
            if (request.reply().isDone()) {
                continue; // the caller has cancelled it
            }
            pending.put(request.requestId(), request);
            timed.step(request.input());
        }
        return taken;
    }

    private void notice(NodeInput input) {
        if (input instanceof NodeInput.LinkChanged(var peer, boolean up)) {
            parts.view().linkChanged(peer, up);
        } else if (input instanceof NodeInput.Cancel(long requestId)) {
            pending.remove(requestId);
        } else if (input instanceof NodeInput.JournalFailed(String cause)) {
            parts.failed().accept("the journal: " + cause);
        }
    }

    private void execute(NodeEffect effect) {
        switch (effect) {
            case NodeEffect.ForJournal journal -> journalTurn.add(journal);
            case NodeEffect.ForStateMachine machine -> {
                writeTimer.submitted(machine, turnBeganNanos);
                parts.machines().submit(machine);
            }
            case NodeEffect.ForMetadata work -> parts.metadataLane().submit(work);
            case NodeEffect.ReleaseSnapshot(var group) -> parts.snapshots().release(group);
            case NodeEffect.FetchSnapshot fetch -> parts.snapshots().fetch(fetch);
            case NodeEffect.DropFetched(var group) -> parts.snapshots().dropFetched(group);
            case NodeEffect.Send send -> parts.outbox().add(send);
            case NodeEffect.Reply(long requestId, Outcome outcome) -> reply(requestId, outcome);
            case NodeEffect.MetadataChanged(_, MetadataView after) -> {
                parts.view().metadataChanged(after);
                publish(after);
                String outdated = MembershipFile.outdated(after.version());
                if (outdated != null) {
                    parts.failed().accept(outdated);
                }
            }
            case NodeEffect.MetadataApplied applied -> parts.entries().accept(applied);
            case NodeEffect.ConfigurationChanged _ -> {
                // the status reads configurations from the core, see groups()
            }
            case NodeEffect.LeaderChanged(var group, long term, var leader) ->
                    parts.view().leaderChanged(group, term, leader);
            case NodeEffect.Transact(var step) -> Objects.requireNonNull(coordinated).accept(step);
            case NodeEffect.Dismissed(String why) -> parts.dismissed().accept(why);
            case NodeEffect.Traced(Trace trace) -> trace(trace);
        }
    }

    private void reply(long requestId, Outcome outcome) {
        ClientRequest request = pending.remove(requestId);
        if (request != null) {
            writeTimer.answered(request, outcome, clock.correctionMicros());
            answered.add(new Answered(request, outcome));
        }
    }

    private void trace(Trace trace) {
        parts.traces().trace(trace);
        switch (trace) {
            case Trace.ApplyStopped(var group, String cause) ->
                    parts.view().groupStopped(group, cause);
            case Trace.InvariantBroken(var group, _) ->
                    parts.view().groupStopped(group, "a consensus invariant is broken");
            case Trace.SnapshotInstalled(var group, _, _) -> parts.view().groupRestored(group);
            case Trace.ApplyResumed(var group) -> parts.view().groupRestored(group);
            case Trace.ReplicaDestroyed(var group, _) -> parts.view().groupRestored(group);
            case Trace.ReplicaCreated(var replica) -> {
                parts.view().groupRestored(replica.group());
                isCatchingUp = true;
            }
            case Trace _ -> {}
        }
    }

    /// Submits to the disk first, then to the network, then to clients: the slowest receiver first.
    private void finishTurn() {
        if (!journalTurn.isEmpty()) {
            parts.journal().submit(journalTurn);
            journalTurn = new ArrayList<>();
        }
        parts.outbox().flush();
        parts.machines().wake();
        if (!answered.isEmpty()) {
            long nowNanos = System.nanoTime();
            for (Answered answer : answered) {
                counters.answered(answer.request(), answer.outcome(), nowNanos);
                answer.request().answer(answer.outcome());
            }
            answered.clear();
        }
    }

    /// How long the next turn may wait if there is no input.
    ///
    /// @param onlyDeadline this turn had no input, only a deadline: if the core's deadline is still
    ///   in the past, a short wait avoids a busy loop
    private long waitNanos(boolean onlyDeadline) {
        parts.mailbox()
                .expect(
                        core.missingInBatch(/* isWrite= */ true),
                        core.missingInBatch(/* isWrite= */ false));
        if (parts.outbox().hasNotSent() || !parts.mailbox().isEmpty()) {
            return 0;
        }
        long deadlineNanos = core.nextDeadlineNanos();
        long nanos =
                deadlineNanos == Long.MAX_VALUE
                        ? SLEEP_NANOS_MAX
                        : Math.min(deadlineNanos - System.nanoTime(), SLEEP_NANOS_MAX);
        if (nanos <= 0 && onlyDeadline) {
            nanos = LATE_NANOS;
        }
        if (stopping || parts.outbox().hasBacklog()) {
            nanos = Math.min(nanos, LATE_NANOS);
        }
        return Math.max(nanos, 0);
    }
}
