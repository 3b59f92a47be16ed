package dev.quorate.internal.node.transaction;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Code;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.node.runtime.CoordinatorListener;
import dev.quorate.internal.node.runtime.LoadMeter;
import dev.quorate.internal.node.runtime.RequestGateway;
import dev.quorate.internal.node.runtime.ViewTracker;
import dev.quorate.internal.transaction.CoordinatorEffect;
import dev.quorate.internal.transaction.CoordinatorInput;
import dev.quorate.internal.transaction.CoordinatorInput.Begin;
import dev.quorate.internal.transaction.TransactionStatus;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The shell of the core's transaction coordinator: keeps the jobs, and runs their bodies when it
/// holds their locks.
public final class JobRunner implements TransactionRunner, CoordinatorListener {
    private static final int JOBS_MAX = 1 << 16;
    private static final int READ_MILLIS = 250;
    private static final int LONG_READ_MILLIS = 3_000;
    private static final Duration DEADLINE_MAX = Duration.ofHours(1);

    /// A round of reads without locks may take this part of the deadline, and at least a second.
    private static final int OBSERVE_PART = 5;

    private static final Duration OBSERVE_TIMEOUT = Duration.ofSeconds(1);

    /// A run keeps its locks for between one and two times this long while it waits for a CPU.
    private static final long CPU_WAIT_NANOS = 100_000_000;

    private final RequestGateway gateway;
    private final ViewTracker view;
    private final LoadMeter load;
    private final Consumer<CoordinatorInput> coordinator;
    private final AtomicLong lastJob = new AtomicLong();
    private final AtomicInteger lastFamily = new AtomicInteger();
    private final Map<Object, Integer> families = new ConcurrentHashMap<>();
    private final Map<Long, SubmittedJob<?, ?>> jobs = new ConcurrentHashMap<>();
    private final Map<Long, LockedRun> runs = new ConcurrentHashMap<>();
    private final LongAdder effects = new LongAdder();
    private final AtomicBoolean isChecking = new AtomicBoolean();
    private volatile boolean isAbandoned;

    /// Creates the runner of a node.
    ///
    /// @param load counts the requests that jobs have served
    /// @param core queues an input for the core
    public JobRunner(
            RequestGateway gateway, ViewTracker view, LoadMeter load, Consumer<NodeInput> core) {
        this.gateway = gateway;
        this.view = view;
        this.load = load;
        coordinator = input -> core.accept(new NodeInput.Transact(input));
    }

    @Override
    public <W extends Workspace, R extends @Nullable Object> CompletableFuture<R> run(
            TransactionJob<W, R> request) {
        Duration deadline = Collections.min(List.of(request.deadline(), DEADLINE_MAX));
        SubmittedJob<W, R> job =
                new SubmittedJob<>(
                        lastJob.incrementAndGet(), request, gateway.scheduler().nanos(), deadline);
        jobs.put(job.id, job);
        var _ =
                job.result.thenAccept(
                        value -> count(request.served().apply(value), job.sinceNanos));
        List<GroupId> owners = view.view().groupOfVShard();
        Outcome.Rejected gated = gateway.refusalOfData();
        if (isAbandoned || !gateway.isOpen()) {
            end(
                    job.id,
                    new Outcome.Rejected(
                            Code.STOPPING, Retry.LATER, null, "the node is not serving"));
        } else if (gated != null) { // S14
            end(job.id, gated);
        } else if (jobs.size() > JOBS_MAX) {
            end(
                    job.id,
                    new Outcome.Rejected(
                            Code.OVERLOADED,
                            Retry.LATER,
                            null,
                            "this node already runs "
                                    + JOBS_MAX
                                    + " transactions; try again later"));
        } else if (request.mode() == TransactionJob.Mode.READ && !owners.isEmpty()) {
            Duration observeTime =
                    Collections.max(List.of(OBSERVE_TIMEOUT, deadline.dividedBy(OBSERVE_PART)));
            ObservedRun first =
                    new ObservedRun(
                            gateway,
                            vshard -> owners.get(vshard.value()),
                            Collections.min(List.of(deadline, observeTime)));
            gateway.scheduler()
                    .spawnPreemptible(() -> {
                        if (first.run(job)) {
                            end(job.id, null);
                        } else {
                            begin(job);
                        }
                    });
        } else {
            begin(job);
        }
        return job.result;
    }

    private void count(List<TransactionJob.ServedRequest> served, long sinceNanos) {
        long nanos = gateway.scheduler().nanos() - sinceNanos;
        served.forEach(one ->
                load.answered(KeySlot.vshardOfSlot(one.slot()), one.isWrite(), one.bytes(), nanos));
    }

    private void begin(SubmittedJob<?, ?> job) {
        TransactionJob<?, ?> request = job.request;
        int family =
                switch (request.mode()) {
                    case SHARED, READ ->
                            families.computeIfAbsent(
                                    request.workspace(), _ -> lastFamily.incrementAndGet());
                    case ALONE, SNAPSHOT, LONG_SNAPSHOT -> Begin.ALONE;
                };
        int readMillis =
                switch (request.mode()) {
                    case SHARED, ALONE -> 0;
                    case READ, SNAPSHOT -> READ_MILLIS;
                    case LONG_SNAPSHOT -> LONG_READ_MILLIS;
                };
        coordinator.accept(
                new Begin(
                        job.id,
                        family,
                        readMillis,
                        request.firstSlot(),
                        request.locks(),
                        request.firstReads(),
                        job.deadlineNanos,
                        request.awaitsResult(),
                        request.caller()));
        var _ =
                job.result.whenComplete((_, failure) -> {
                    if (failure != null && jobs.containsKey(job.id)) {
                        coordinator.accept(new CoordinatorInput.Cancel(job.id));
                    }
                });
    }

    private void end(long id, @Nullable Outcome failure) {
        SubmittedJob<?, ?> job = jobs.remove(id);
        if (job != null) {
            job.end(failure);
        }
    }

    @Override
    public void accept(CoordinatorEffect effect) {
        switch (effect) {
            case CoordinatorEffect.Run(long number, List<Long> ids, var grants) -> {
                List<SubmittedJob<?, ?>> batch = new ArrayList<>();
                ids.forEach(id -> batch.add(Objects.requireNonNull(jobs.get(id))));
                LockedRun run = new LockedRun(number, batch, gateway, coordinator);
                runs.put(number, run);
                gateway.scheduler()
                        .spawnPreemptible(batch.getFirst().request.caller(), () -> run.run(grants));
                if (run.waitsForCpu() && !isChecking.getAndSet(true)) {
                    gateway.scheduler().after(CPU_WAIT_NANOS, this::postponeWaitingRuns);
                }
            }
            case CoordinatorEffect.Resume(long number, var grants) ->
                    Objects.requireNonNull(runs.get(number)).resume(grants);
            case CoordinatorEffect.Discard(long number) ->
                    Objects.requireNonNull(runs.remove(number)).discard();
            case CoordinatorEffect.Done done -> done.jobs().forEach(id -> end(id, done.failure()));
        }
    }

    /// Rule G1: other callers may need the slots of a run that waits for a CPU.
    private void postponeWaitingRuns() {
        isChecking.set(false);
        runs.forEach((number, run) -> {
            if (run.hasWaitedSinceLastCheck()) {
                coordinator.accept(new CoordinatorInput.Postpone(number));
            }
        });
        if (!runs.isEmpty() && !isChecking.getAndSet(true)) {
            gateway.scheduler().after(CPU_WAIT_NANOS, this::postponeWaitingRuns);
        }
    }

    @Override
    public boolean isIdle() {
        return jobs.isEmpty();
    }

    @Override
    public void abandon(String sentence) {
        isAbandoned = true;
        runs.values().forEach(LockedRun::discard);
        jobs.keySet().forEach(id -> end(id, new Outcome.Unknown(sentence)));
    }

    @Override
    public void committedAsEffect() {
        effects.increment();
    }

    /// Adds the transactions that took no locks to the counts of the core.
    public TransactionStatus withEffects(TransactionStatus core) {
        Map<TransactionStatus.Event, Long> counts = new TreeMap<>(core.counts());
        long committed = effects.sum();
        if (committed > 0) {
            counts.merge(TransactionStatus.Event.COMMITTED, committed, Long::sum);
            counts.merge(TransactionStatus.Event.ATTEMPT, committed, Long::sum);
        }
        return new TransactionStatus(core.running(), counts, core.groups());
    }
}
