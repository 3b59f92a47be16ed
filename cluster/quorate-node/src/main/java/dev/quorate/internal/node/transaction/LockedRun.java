package dev.quorate.internal.node.transaction;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.node.runtime.RequestGateway;
import dev.quorate.internal.read.GroupQuery;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.transaction.CoordinatorEffect.Held;
import dev.quorate.internal.transaction.CoordinatorInput;
import dev.quorate.internal.transaction.GrantId;
import dev.quorate.internal.transaction.LockIndex;
import dev.quorate.internal.transaction.LockSet;
import dev.quorate.internal.transaction.SlotBytes;
import dev.quorate.internal.transaction.SlotQuery;
import dev.quorate.internal.transaction.TransactionAnswer;
import dev.quorate.node.RejectedException;
import dev.quorate.node.UnknownException;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.SlotSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs the bodies of an attempt under its grants, in turn, on one workspace.
final class LockedRun extends CachedAccess {

    private static final Duration LOCAL_TIMEOUT = Duration.ofMillis(500);
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(3);

    private enum Cpu {
        /// The run has one, or waits for the cluster.
        NOT_WANTED,
        WANTED,
        WANTED_AT_CHECK
    }

    private final AtomicReference<Cpu> cpu = new AtomicReference<>(Cpu.WANTED);
    private final long run;
    private final List<SubmittedJob<?, ?>> jobs;
    private final Consumer<CoordinatorInput> coordinator;
    private final LockIndex<Held> grants = new LockIndex<>(Held::locks);
    private final List<CoordinatorInput.Result> results = new ArrayList<>();
    private SlotSet held = SlotSet.NONE;
    private boolean holdsKeys;
    private int count;
    private boolean hasWrittenAhead;
    private volatile CompletableFuture<List<Held>> resumed = new CompletableFuture<>();

    LockedRun(
            long run,
            List<SubmittedJob<?, ?>> jobs,
            RequestGateway gateway,
            Consumer<CoordinatorInput> coordinator) {
        super(gateway);
        this.run = run;
        this.jobs = jobs;
        this.coordinator = coordinator;
    }

    /// Runs the bodies, and passes their writes to the coordinator.
    void run(List<Held> first) {
        cpu.set(Cpu.NOT_WANTED);
        gateway.boundary().track(() -> runAndPass(first));
    }

    private void runAndPass(List<Held> first) {
        try {
            requireRunning();
            add(first);
            List<SlotBytes> writes = runBodies();
            enter(slotsOf(writes));
            coordinator.accept(
                    new CoordinatorInput.Ran(run, count, writes, results, latestMicros()));
        } catch (Throwable failure) {
            if (!isDiscarded()) {
                workspaceFailed(failure);
            }
        }
    }

    private List<SlotBytes> runBodies() {
        prefetch();
        Workspace workspace = jobs.getFirst().request.workspace().apply(this);
        BodyTurns turns = new BodyTurns(run, jobs, gateway.scheduler(), coordinator);
        do {
            SubmittedJob<?, ?> job = jobs.get(count++);
            int kept = results.size();
            SubmittedJob.Ending ending = job.run(workspace, gateway.boundary().code());
            requireRunning();
            job.record(run, ending);
            if (ending.hasThrown()) {
                results.subList(kept, results.size()).clear();
            }
        } while (turns.next());
        return workspace.writes();
    }

    /// Gets the first reads that did not come with the grants, in one round for all bodies.
    private void prefetch() {
        List<SlotBytes> all = new ArrayList<>();
        jobs.forEach(job -> all.addAll(job.request.firstReads()));
        List<SlotBytes> missing = missing(all);
        try {
            if (!missing.isEmpty()) {
                fetch(missing);
            }
        } catch (RejectedException _) {
            // only the body that asks this query fails
        }
    }

    private void workspaceFailed(Throwable failure) {
        if (jobs.size() > 1) {
            coordinator.accept(
                    new CoordinatorInput.Failed(
                            run, UserCode.describe(failure), /* divides= */ true));
        } else {
            jobs.getFirst().record(run, jobs.getFirst().failed(failure));
            coordinator.accept(new CoordinatorInput.Ran(run, 1, List.of(), List.of(), 0));
        }
    }

    private void add(List<Held> more) {
        for (Held grant : more) {
            grants.add(grant);
            held = held.union(grant.slots());
            holdsKeys |= !grant.locks().isWhole();
            received(grant.queries(), grant.values(), grant.stampMicros());
        }
    }

    /// The coordinator has done what the run waits for. Any thread.
    void resume(List<Held> more) {
        resumed.complete(more);
    }

    @Override
    void discard() {
        super.discard();
        resume(List.of());
    }

    @Override
    <T> T join(CompletableFuture<T> future) {
        try {
            return super.join(future.whenComplete((_, _) -> cpu.set(Cpu.WANTED)));
        } finally {
            cpu.set(Cpu.NOT_WANTED);
        }
    }

    /// Whether it could continue if it had a CPU. Any thread.
    boolean waitsForCpu() {
        return cpu.get() != Cpu.NOT_WANTED;
    }

    /// Whether it has waited for a CPU all the time since the last call. Any thread.
    boolean hasWaitedSinceLastCheck() {
        return !cpu.compareAndSet(Cpu.WANTED, Cpu.WANTED_AT_CHECK)
                && cpu.get() == Cpu.WANTED_AT_CHECK;
    }

    private void await(CoordinatorInput request) {
        resumed = new CompletableFuture<>();
        requireRunning();
        coordinator.accept(request);
        add(join(resumed));
        requireRunning();
    }

    @Override
    public void lock(SlotSet slots) {
        if (holdsKeys) {
            await(new CoordinatorInput.Extend(run, presentJob(), slots, List.of()));
        }
        enter(slots);
    }

    @Override
    public boolean holdsKeys() {
        return holdsKeys;
    }

    @Override
    public void lockKey(int slot, Bytes key) {
        if (holdsKeys && !grantOf(slot).locks().contains(LockSet.keyOf(slot, key))) {
            lock(SlotSet.of(slot));
        }
    }

    /// Ensures that there is a grant in each of these slots.
    private void enter(SlotSet slots) {
        requireRunning();
        if (!held.containsAll(slots)) {
            extend(slots, List.of());
        }
    }

    private void extend(SlotSet slots, List<SlotBytes> reads) {
        await(new CoordinatorInput.Extend(run, presentJob(), slots.minus(held), reads));
    }

    private long presentJob() {
        return jobs.get(Math.max(0, count - 1)).id;
    }

    private Held grantOf(int slot) {
        SlotSet one = SlotSet.of(slot);
        enter(one);
        return grants.holders(one).getFirst();
    }

    /// This node's replica answers if it has applied the grant, else the leader. Having the grant
    /// does not prove that a replica has the rows that were written ahead under it.
    @Override
    void fetch(List<SlotBytes> queries) {
        SlotSet slots = slotsOf(queries);
        if (!held.containsAll(slots)) {
            extend(slots, queries);
            return;
        }
        Map<GrantId, List<SlotBytes>> open = new LinkedHashMap<>();
        queries.forEach(query ->
                open.computeIfAbsent(grantOf(query.slot()).id(), _ -> new ArrayList<>())
                        .add(query));
        if (!hasWrittenAhead) {
            fetchFrom(open, ReadLevel.LOCAL, LOCAL_TIMEOUT);
        }
        fetchFrom(open, ReadLevel.LINEARIZABLE, LEADER_TIMEOUT);
        if (!open.isEmpty()) {
            String why =
                    open.keySet().iterator().next().group()
                            + " has ended its lock, or does not answer";
            coordinator.accept(new CoordinatorInput.Failed(run, why, /* divides= */ false));
            discard();
        }
        requireRunning();
    }

    /// Removes the grants that have answered.
    private void fetchFrom(Map<GrantId, List<SlotBytes>> open, ReadLevel level, Duration timeout) {
        List<SlotQuery.UnderGrant> asked = new ArrayList<>();
        open.forEach(
                (grant, queries) -> asked.add(new SlotQuery.UnderGrant(grant, firstOf(queries))));
        List<Outcome> outcomes =
                ask(open.keySet().stream().map(GrantId::group).toList(), asked, level, timeout);
        for (int i = 0; i < asked.size(); i++) {
            TransactionAnswer answer = answerOf(outcomes.get(i));
            if (answer != null) {
                received(
                        Objects.requireNonNull(open.remove(asked.get(i).grant())),
                        answer.values(),
                        answer.stampMicros());
            } else if (outcomes.get(i) instanceof Outcome.Rejected refusal
                    && refusal.retry() == Outcome.Retry.NEVER) {
                throw new RejectedException(refusal);
            }
        }
    }

    @Override
    public long stampOf(int slot) {
        return grantOf(slot).stampMicros();
    }

    @Override
    public SlotSet lockedWith(int slot) {
        return grantOf(slot).slots();
    }

    @Override
    public GroupId groupOf(int slot) {
        return grantOf(slot).id().group();
    }

    @Override
    public void writeAhead(int slot, Bytes command, Bytes cleanUp) {
        if (jobs.getFirst().request.mode() != TransactionJob.Mode.ALONE) {
            throw new IllegalStateException("only a transaction that runs alone may write ahead");
        }
        lock(SlotSet.of(slot));
        hasWrittenAhead = true;
        await(new CoordinatorInput.WriteAhead(run, slot, command, cleanUp));
    }

    @Override
    public @Nullable Bytes keptResult(SessionKey id, int slot) {
        Bytes name = id.encode();
        for (CoordinatorInput.Result earlier : results) {
            if (SessionKey.decode(earlier.row().name()).identity().equals(id.identity())) {
                return earlier.row().result();
            }
        }
        TransactionAnswer kept =
                TransactionAnswer.decode(
                        read(slot, new GroupQuery.Slots(new SlotQuery.KeptResult(name)).encode()));
        if (kept.verdict() == TransactionAnswer.Verdict.OVER) {
            throw new UnknownException(
                    "the request id has expired, or is from a wrong clock: if an earlier call was"
                            + " not applied, it never will be");
        }
        return kept.values().isEmpty() ? null : kept.values().getFirst();
    }

    @Override
    public void keepResult(SessionKey id, int slot, Bytes result) {
        lock(SlotSet.of(slot));
        results.add(new CoordinatorInput.Result(slot, new Remembered(id.encode(), result)));
    }
}
