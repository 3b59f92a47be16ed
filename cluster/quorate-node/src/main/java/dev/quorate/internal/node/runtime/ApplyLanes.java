package dev.quorate.internal.node.runtime;

import dev.quorate.api.StateMachineFactory;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.core.NodeEffect.ForStateMachine;
import dev.quorate.internal.lane.CheckResources;
import dev.quorate.internal.lane.Completions;
import dev.quorate.internal.lane.LaneLog;
import dev.quorate.internal.lane.LaneWorker;
import dev.quorate.internal.lane.MachineWorkers;
import dev.quorate.internal.lane.SnapshotExchange;
import dev.quorate.internal.lane.StateGuard;
import dev.quorate.internal.lane.StateMachineWorker;
import dev.quorate.internal.lane.StateStore;
import dev.quorate.internal.node.memory.ServiceMeter;
import dev.quorate.internal.types.Moment;
import dev.quorate.internal.views.ViewBorrower;
import dev.quorate.types.GroupId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// The lanes that own the state machines. Each group has its own worker, and stays on the same
/// lane.
public final class ApplyLanes {
    private final MachineWorkers source;
    private final Queue<StateMachineWorker> workers = new ConcurrentLinkedQueue<>();
    private final List<SharedLane<ForStateMachine>> lanes = new ArrayList<>();

    private final Map<GroupId, AtomicLong> workedNanos = new ConcurrentHashMap<>();

    private final StoredSizes sizes;
    private volatile @Nullable ServiceMeter meter;

    private final StateMachineFactory factory;

    private ApplyLanes(StateMachineFactory factory, StoredSizes sizes, MachineWorkers source) {
        this.source = source;
        this.factory = factory;
        this.sizes = sizes;
    }

    /// Starts the lanes.
    ///
    /// @param flushEvery interval at which applied commands are made durable
    /// @param announce runs after a series of completions
    public static ApplyLanes start(
            UserCode code,
            StateMachineFactory factory,
            SnapshotExchange snapshots,
            StateStore states,
            CheckResources checks,
            int lanes,
            Duration flushEvery,
            Completions completions,
            Runnable announce) {
        LaneLog log = new LaneLogger(LoggerFactory.getLogger(StateMachineWorker.class), code);
        long everyNanos = flushEvery.toNanos();
        // nodes that start together should not flush together
        long firstNanos = System.nanoTime() + ThreadLocalRandom.current().nextLong(everyNanos);
        ApplyLanes all =
                new ApplyLanes(
                        factory,
                        new StoredSizes(factory, lanes, code),
                        new MachineWorkers(
                                factory,
                                snapshots,
                                states,
                                checks,
                                completions,
                                log,
                                everyNanos,
                                firstNanos));
        for (int i = 0; i < lanes; i++) {
            int lane = i;
            all.lanes.add(
                    SharedLane.start(
                            "quorate-apply-" + i,
                            ForStateMachine::group,
                            all::measured,
                            () -> all.sizes.measure(lane),
                            announce,
                            factory.mayChangeThreads()));
        }
        return all;
    }

    /// Creates the worker of a group, and measures how long it works.
    private LaneWorker<ForStateMachine> measured(GroupId group) {
        StateMachineWorker worker = source.create(group);
        workers.add(worker);
        AtomicLong worked = new AtomicLong();
        workedNanos.put(group, worked);
        return new LaneWorker<>() {
            @Override
            public long process(Moment now, Queue<ForStateMachine> queue) {
                boolean hasWork = !queue.isEmpty();
                long waitNanos = worker.process(now, queue);
                if (hasWork) {
                    worked.addAndGet(System.nanoTime() - now.nanos());
                }
                ServiceMeter services = meter;
                return services == null ? waitNanos : Math.min(waitNanos, services.measure(group));
            }

            @Override
            public void close(Moment now) {
                worker.close(now);
            }

            @Override
            public boolean detachCall() {
                return worker.detachCall();
            }
        };
    }

    /// Lets the lanes measure their services. Called before the first effect.
    public void measureWith(ServiceMeter services) {
        meter = services;
        source.onOpen(services::opened);
    }

    /// See [MachineWorkers#saveAtStop].
    public void saveAtStop() {
        source.saveAtStop();
    }

    /// Lets the queries of this node borrow the views of the machines.
    public void lendViewsTo(ViewBorrower.Directory borrowers) {
        source.lendViewsTo(borrowers);
    }

    /// Sizes of the data that the machines store. Any thread.
    StoredSizes sizes() {
        return sizes;
    }

    /// How long the state machine of each group has worked. Any thread.
    Map<GroupId, Long> workedNanos() {
        Map<GroupId, Long> all = new HashMap<>();
        workedNanos.forEach((group, nanos) -> all.put(group, nanos.get()));
        return all;
    }

    /// Why the machines can never give vShards away; empty if they may. Any thread.
    public String whyNotMovable() {
        return workers.stream().anyMatch(StateMachineWorker::hasUnshardedMachine)
                ? "the state machine does not implement ShardedStateMachine"
                : factory.whyNotMovable();
    }

    /// Starts the queued effects.
    void wake() {
        lanes.forEach(SharedLane::wake);
    }

    /// Queues an effect on its group's lane. It may wait until [#wake].
    void submit(ForStateMachine effect) {
        lanes.get((int) (effect.group().value() % lanes.size())).submit(effect);
    }

    /// Why the machines cannot be flushed; empty if they can. Any thread.
    public String trouble() {
        return workers.stream()
                .map(LaneWorker::trouble)
                .filter(why -> !why.isEmpty())
                .findFirst()
                .orElse("");
    }

    /// Executes the queued effects, flushes and closes all machines, and returns afterwards.
    public void close() {
        lanes.forEach(SharedLane::stop);
        lanes.forEach(SharedLane::join);
    }

    /// See [MachineWorkers#guardStates].
    public void guardStates(StateGuard guard) {
        source.guardStates(guard);
    }
}
