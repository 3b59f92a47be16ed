package dev.quorate.internal.sim.workload;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.internal.coordination.CallResult;
import dev.quorate.internal.coordination.CoordinationCall;
import dev.quorate.internal.coordination.CoordinationEffect;
import dev.quorate.internal.coordination.Coordinator;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.metadata.NodeBoot;
import dev.quorate.internal.sim.cluster.SimNode;
import dev.quorate.internal.sim.operator.Operator;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.metadata.VersionRange;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// The production [Coordinator] in one simulated process. Checks that each call ends once, and by
/// its deadline.
public final class CoordinationProcess {
    private static final long REGISTER_NANOS = 500_000_000;
    private static final long TIMER_NANOS_MAX = 250_000_000;
    private static final int BOOT_SHIFT = 40;

    /// Receives the result of a call.
    interface Caller {
        void finished(long id, CallResult result);
    }

    private record Open(CoordinationCall call, long deadlineNanos, Caller caller) {}

    public final SimNode node;
    private final Operator operator;
    private final CoordinationCheck check;
    private final Coordinator coordinator;
    private final ArrayDeque<CoordinationEffect> effects = new ArrayDeque<>();
    private final Map<Long, Open> calls = new TreeMap<>();
    private final long firstRequest;
    private long lastId;
    private long seenIndex;
    private long timerNanos = Long.MAX_VALUE;

    public CoordinationProcess(SimNode node, Operator operator, CoordinationCheck check) {
        this.node = node;
        this.operator = operator;
        this.check = check;
        firstRequest = (long) node.incarnation() << BOOT_SHIFT;
        coordinator =
                new Coordinator(
                        new NodeBoot(node.id(), node.incarnation()),
                        node.now(),
                        node.random().fork(),
                        effects::add);
    }

    /// Registers this start in group 0, as a real node does.
    public void start() {
        NodeInfo known = view().topology().node(node.id());
        if (known == null || known.incarnation() < node.incarnation()) {
            if (known != null) {
                operator.propose(
                        node,
                        new TopologyChange.Rejoin(
                                known.withIncarnation(node.incarnation())
                                        .withWire(
                                                new VersionRange(
                                                        ClusterVersion.V1, node.storage.build))));
            }
            node.plan(REGISTER_NANOS, this::start);
        }
    }

    MetadataView view() {
        return Objects.requireNonNull(node.view());
    }

    long call(CoordinationCall call, Duration limit, Caller caller) {
        long id = ++lastId;
        long allowedNanos =
                switch (call) {
                    case CoordinationCall.Drain _, CoordinationCall.AwaitBarrier _ ->
                            limit.plus(Coordinator.GRACE).toNanos();
                    case CoordinationCall.Lock _ ->
                            Math.max(limit.toNanos(), Coordinator.GRACE.toNanos());
                    default -> limit.toNanos();
                };
        calls.put(id, new Open(call, node.now().nanos() + allowedNanos, caller));
        node.world().event(node.id().value(), "call " + id + " within " + limit + ": " + call);
        step(() -> coordinator.start(id, call, limit));
        return id;
    }

    void interrupt(long id) {
        step(() -> coordinator.cancel(id, "interrupted"));
    }

    /// Stops in order, and restarts.
    public void close() {
        node.plan(
                0,
                () -> {
                    for (CoordinationCall.Scope scope :
                            List.of(
                                    CoordinationCall.Scope.LEASES,
                                    CoordinationCall.Scope.SESSION)) {
                        call(new CoordinationCall.Close(scope), Coordinator.GRACE, (_, _) -> {});
                    }
                    check.requireNothingHeld(this);
                    node.crashLater(Coordinator.GRACE.toNanos(), "after closing");
                });
    }

    public void replied(long request, Outcome outcome) {
        node.plan(0, () -> step(() -> coordinator.replied(request - firstRequest, outcome)));
    }

    public void turned() {
        if (view().index() != seenIndex && !isIdle()) {
            wakeIn(0);
        }
    }

    /// What the process would conclude if it ran now. Its effects follow when it does.
    boolean isHeld(long holding) {
        coordinator.observe(node.now(), node.clusterMicros(), node.latestMicros(), view());
        return coordinator.isHeld(holding);
    }

    /// Whether the process is paused, or has not handled its timer since a pause.
    boolean isDelayed() {
        return node.isPaused() || timerNanos <= node.world().nowNanos();
    }

    public boolean hasCalls() {
        return !calls.isEmpty();
    }

    public boolean isIdle() {
        return coordinator.waitNanos() == Long.MAX_VALUE;
    }

    private void step(Runnable action) {
        coordinator.observe(node.now(), node.clusterMicros(), node.latestMicros(), view());
        try {
            action.run();
        } catch (RuntimeException bug) {
            throw node.world().unsafe(node.id() + ": the coordinator failed", bug);
        }
        for (CoordinationEffect effect = effects.poll(); effect != null; effect = effects.poll()) {
            execute(effect);
        }
        if (!isIdle()) {
            wakeIn(Math.min(coordinator.waitNanos(), TIMER_NANOS_MAX));
        }
        requireDeadlines();
    }

    /// The timer must not be later than any deadline, whenever the process gets to run.
    private void requireDeadlines() {
        for (Open open : calls.values()) {
            if (coordinator.waitNanos() > Math.max(0, open.deadlineNanos - node.now().nanos())) {
                throw node.world().unsafe(node.id() + " misses the deadline of " + open.call);
            }
        }
    }

    private void wakeIn(long nanos) {
        long atNanos = node.world().nowNanos() + nanos;
        if (atNanos < timerNanos) {
            timerNanos = atNanos;
            node.plan(
                    nanos,
                    () -> {
                        if (timerNanos == atNanos) {
                            timerNanos = Long.MAX_VALUE;
                            seenIndex = view().index();
                            step(coordinator::advance);
                        }
                    });
        }
    }

    private void execute(CoordinationEffect effect) {
        switch (effect) {
            case CoordinationEffect.Propose(long attempt, Bytes entry, Duration limit) ->
                    node.post(
                            new NodeInput.Write(
                                    firstRequest + attempt,
                                    GroupId.METADATA,
                                    entry,
                                    node.now().nanos() + limit.toNanos(),
                                    Reach.FORWARD));
            case CoordinationEffect.Finished(long id, CallResult result) -> {
                node.world().event(node.id().value(), "call " + id + " ends: " + result);
                Open open = calls.remove(id);
                if (open == null) {
                    throw node.world().unsafe(node.id() + " ended call " + id + " twice");
                }
                open.caller.finished(id, result);
            }
            case CoordinationEffect.Lost(long holding) -> {
                node.world().event(node.id().value(), "call " + holding + " loses its holding");
                check.lost(this, holding);
            }
            case CoordinationEffect.Draining _ -> {}
        }
    }
}
