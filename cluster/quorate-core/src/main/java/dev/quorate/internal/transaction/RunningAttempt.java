package dev.quorate.internal.transaction;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Code;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.internal.transaction.AttemptPhase.Committing;
import dev.quorate.internal.transaction.AttemptPhase.Confirming;
import dev.quorate.internal.transaction.AttemptPhase.Ended;
import dev.quorate.internal.transaction.AttemptPhase.Extending;
import dev.quorate.internal.transaction.AttemptPhase.Locking;
import dev.quorate.internal.transaction.AttemptPhase.Run;
import dev.quorate.internal.transaction.AttemptPhase.Running;
import dev.quorate.internal.transaction.AttemptPhase.Staging;
import dev.quorate.internal.transaction.AttemptPhase.Step;
import dev.quorate.internal.transaction.AttemptPhase.Waiting;
import dev.quorate.internal.transaction.AttemptPhase.WithRun;
import dev.quorate.internal.transaction.CoordinatorEffect.Held;
import dev.quorate.internal.transaction.CoordinatorInput.Begin;
import dev.quorate.internal.transaction.CoordinatorInput.Extend;
import dev.quorate.internal.transaction.CoordinatorInput.Failed;
import dev.quorate.internal.transaction.CoordinatorInput.Ran;
import dev.quorate.internal.transaction.CoordinatorInput.WriteAhead;
import dev.quorate.internal.transaction.TransactionAnswer.Verdict;
import dev.quorate.internal.transaction.TransactionEntry.Commit;
import dev.quorate.internal.transaction.TransactionEntry.Finish;
import dev.quorate.internal.transaction.TransactionEntry.Lock;
import dev.quorate.internal.transaction.TransactionEntry.Stage;
import dev.quorate.internal.transaction.TransactionStatus.Event;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.SlotSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/// The coordinator's side of one attempt: two-phase locking, the bodies, and then two-phase commit.
/// [AttemptPhase] lists the steps.
final class RunningAttempt {
    private static final long PAUSE_NANOS_MAX = 100_000_000;
    private static final int READ_MILLIS_MAX = 60_000;

    /// After losing such a long lock, a snapshot leaves as much time to the writers, and queues
    /// behind other snapshots.
    private static final int LONG_SNAPSHOT_MILLIS = 1_000;

    private final TransactionCoordinator coordinator;
    private final TransactionPort port;
    private final Attempt attempt;
    private final List<PendingTransaction> jobs;
    private final LockSet claim;
    private final long endNanos;
    private final AttemptGrants grants = new AttemptGrants();
    private AttemptPhase phase;

    /// The locks to take: those that were declared, and the slots that bodies have used since. A
    /// set of keys never grows, so there is one grant per slot (rule L3).
    private LockSet wanted = LockSet.NONE;

    /// The reads for which a body last needed further slots. They are answered with the locks.
    private List<SlotBytes> laterReads = List.of();

    /// @param endNanos until when it may send its commit
    RunningAttempt(
            TransactionCoordinator coordinator,
            TransactionPort port,
            Attempt attempt,
            AttemptQueue.Batch batch,
            long endNanos) {
        this.coordinator = coordinator;
        this.port = port;
        this.attempt = attempt;
        this.endNanos = endNanos;
        jobs = batch.jobs;
        claim = batch.claim;
        long startNanos = port.nanos();
        for (PendingTransaction job : jobs) {
            wanted = wanted.union(job.locks);
            startNanos = job.notBeforeNanos - startNanos > 0 ? job.notBeforeNanos : startNanos;
        }
        if ((long) wanted.keyCount() * LockSet.KEY_BYTES > port.limits().firstReadBytesMax()) {
            wanted = LockSet.of(wanted.slots());
        }
        phase = new Waiting(startNanos);
    }

    long id() {
        return attempt.id();
    }

    LockSet claim() {
        return claim;
    }

    /// Requests the first locks, once the backoff has passed.
    void start() {
        if (phase instanceof Waiting(long untilNanos) && port.nanos() - untilNanos >= 0) {
            phase = new Locking(port.nanos());
            request(lockedFirst());
            advance();
        }
    }

    /// The slots that are locked before the others, because their last request has failed: the
    /// attempt holds no other lock while it waits for them. A snapshot takes their whole groups, or
    /// it would wait twice for each.
    private SlotSet lockedFirst() {
        SlotSet stalled = coordinator.queue().stalledAmong(wanted.slots());
        if (stalled.isEmpty() || !jobs.getFirst().locksAll()) {
            return stalled;
        }
        return wanted.slots().byGroup(port::ownerOf).values().stream()
                .filter(stalled::intersects)
                .reduce(SlotSet.NONE, SlotSet::union);
    }

    /// Adds a transaction, if no body has run yet and its locks are covered.
    boolean join(PendingTransaction job) {
        return !(phase instanceof WithRun)
                && jobs.size() < port.limits().batchMax()
                && job.sharesWith(jobs.getFirst())
                && (attempt.writes() || !job.writes())
                && wanted.covers(job.locks)
                && jobs.add(job);
    }

    // ---- locking ----

    /// When all requests are granted: requests what is missing, or lets the bodies run.
    private void advance() {
        if (grants.isComplete()) {
            request(wanted.slots().minus(grants.covered()));
        }
        if (!grants.isComplete()) {
            return;
        }
        if (phase instanceof WithRun begun) {
            Run run = begun.run();
            phase = new Running(new Run(run.id(), grants.lastNumber()));
            coordinator.emit(new CoordinatorEffect.Resume(run.id(), grants.after(run.lastGrant())));
        } else {
            long run = coordinator.newRun(this);
            phase = new Running(new Run(run, grants.lastNumber()));
            coordinator.emit(
                    new CoordinatorEffect.Run(
                            run,
                            jobs.stream().map(PendingTransaction::id).toList(),
                            grants.after(0)));
        }
    }

    private void request(SlotSet missing) {
        long timeoutNanos = port.limits().timeoutNanos(port.nanos() - jobs.getFirst().sinceNanos);
        missing.byGroup(port::ownerOf)
                .forEach((group, slots) -> {
                    List<SlotBytes> reads = readsOf(slots);
                    Lock lock =
                            new Lock(
                                    attempt,
                                    grants.request(group, slots),
                                    wanted.within(slots),
                                    reads.stream().map(SlotBytes::content).toList());
                    port.propose(
                            group, lock, timeoutNanos, outcome -> locked(lock, reads, outcome));
                });
    }

    private List<SlotBytes> readsOf(SlotSet slots) {
        Set<SlotBytes> reads = new LinkedHashSet<>();
        int room = port.limits().firstReadBytesMax();
        for (int i = 0; i <= jobs.size(); i++) {
            for (SlotBytes read : i < jobs.size() ? jobs.get(i).begin.firstReads() : laterReads) {
                if (read.content().length() < room
                        && slots.contains(read.slot())
                        && reads.add(read)) {
                    room -= read.content().length() + Integer.BYTES;
                }
            }
        }
        return List.copyOf(reads);
    }

    private void locked(Lock lock, List<SlotBytes> reads, Outcome outcome) {
        boolean isWanted = !(phase instanceof Ended) && grants.isRequested(lock.number());
        if (outcome instanceof Outcome.Applied applied) {
            TransactionAnswer answer = TransactionAnswer.decode(applied.result());
            GrantId id = new GrantId(applied.group(), answer.index(), attempt.id(), lock.number());
            coordinator.granted(lock.slots(), answer.stampMicros());
            if (!isWanted) {
                coordinator.release(id);
                return;
            }
            if (phase instanceof Locking && grants.isEmpty()) {
                phase = new Locking(port.nanos());
            }
            grants.granted(
                    new Held(id, lock.locks(), answer.stampMicros(), reads, answer.values()));
            if (answer.stampMicros() > attempt.limitMicros() - port.limits().graceNanos() / 2_000) {
                retryLater("the log time of " + id.group() + " is ahead of this node's clock");
            } else {
                advance();
            }
        } else if (isWanted && !failsForGood(outcome)) {
            // its other grants are returned, so that the outage of one group does not spread
            coordinator.queue().stall(lock.slots());
            retryLater(Obstacle.of(outcome));
        }
    }

    /// Whether the attempt needs a grant; if not, it will never name it in a commit.
    boolean mayUse(GrantId grant) {
        return grants.mayUse(grant);
    }

    /// An older request waits for a grant that the attempt [may use][#mayUse].
    void askedToYield(GrantId grant) {
        if (!waitsForLock()) {
            return;
        }
        port.count(Event.YIELD, 1);
        if (grants.hasStages()) {
            retryLater("older transactions use its keys");
            return;
        }
        SlotSet before = grants.covered();
        grants.giveUp(grant.number());
        coordinator.release(grant);
        if (phase instanceof Extending(Run run)) {
            coordinator.discard(run.id());
            phase = new Locking(port.nanos());
        }
        request(before.minus(grants.covered()));
    }

    private boolean waitsForLock() {
        return phase instanceof Locking || phase instanceof Extending;
    }

    /// The run of a phase that has one. The coordinator drops the inputs of discarded runs.
    private Run run() {
        return ((WithRun) phase).run();
    }

    // ---- running ----

    void take(CoordinatorInput.OfRun input) {
        switch (input) {
            case Extend more -> extend(more);
            case WriteAhead write -> {
                if (mayPropose(write.command()) && mayPropose(write.cleanUp())) {
                    stage(
                            List.of(
                                            grants.nextStage(
                                                    grants.grantOf(write.slot()),
                                                    write.command(),
                                                    write.cleanUp(),
                                                    Bytes.EMPTY))
                                    .iterator(),
                            /* commit= */ null);
                }
            }
            case Ran ran -> ran(ran);
            case CoordinatorInput.Slow slow -> separate(slow.count());
            case CoordinatorInput.Postpone _ -> awaitCpu();
            case Failed failed -> {
                if (failed.divides()) {
                    divide(new Obstacle(failed.why()));
                } else {
                    grantLost(failed.why());
                }
            }
        }
    }

    private void extend(Extend more) {
        boolean isWide = false;
        boolean isAdmitted = true;
        for (PendingTransaction job : jobs) {
            if (job.id() == more.job()) {
                job.extend(more.slots());
                isWide = job.isWide();
                isAdmitted = coordinator.postponed().admit(job);
            }
        }
        if (!isAdmitted) {
            postpone(coordinator.postponed()::awaitSlots);
            return;
        }
        if (!wanted.isWhole()) {
            retryLater("it needs whole slots");
            return;
        }
        wanted = wanted.union(LockSet.of(more.slots()));
        if (isWide) {
            escalate(more.slots());
        }
        laterReads = more.reads();
        phase = new Extending(run());
        advance();
    }

    /// Lock escalation: takes all groups in one log pass, instead of one pass for each further
    /// slot. A group that may be down is left out unless the body needs it.
    private void escalate(SlotSet needed) {
        SlotSet.ALL
                .byGroup(port::ownerOf)
                .forEach((group, slots) -> {
                    boolean isUp =
                            port.hasLeader(group)
                                    && coordinator.queue().stalledAmong(slots).isEmpty();
                    if (isUp || slots.intersects(needed)) {
                        wanted = wanted.union(LockSet.of(slots));
                    }
                });
    }

    /// Takes the other transactions out of an attempt with a slow body. The writes of earlier
    /// bodies are in its workspace, so then all must run again.
    private void separate(int begun) {
        keepFirst(begun);
        jobs.getLast().family = Begin.ALONE;
        if (begun > 1) {
            retryLater("a slow transaction uses its keys; see `quorate transactions`");
        }
    }

    /// The run may have got a CPU meanwhile, and its commit may be on its way.
    private void awaitCpu() {
        if (phase instanceof Running
                && jobs.stream().allMatch(job -> job.begin.caller() != Begin.IN_ORDER)) {
            postpone(coordinator.postponed()::awaitCpu);
        }
    }

    private void postpone(ObjLongConsumer<PendingTransaction> queue) {
        abandon();
        port.count(Event.RETRY, 1);
        jobs.forEach(job -> queue.accept(job, port.nanos()));
    }

    private void keepFirst(int count) {
        while (jobs.size() > count) {
            coordinator.queue().add(jobs.removeLast());
        }
    }

    private void ran(Ran ran) {
        keepFirst(ran.count());
        if (!attempt.writes()) {
            confirmReads();
            return;
        }
        long bytes = 0;
        for (SlotBytes write : ran.writes()) {
            if (!mayPropose(write.content())) {
                return;
            }
            bytes += write.content().length();
        }
        for (CoordinatorInput.Result result : ran.results()) {
            bytes += result.row().result().length();
        }
        if (bytes > port.limits().writeBytesMax()) {
            reject(
                    new Outcome.Rejected(
                            Code.INVALID,
                            Retry.NEVER,
                            /* leader= */ null,
                            "the transaction writes %d bytes, and the maximum is %d; nothing was written. Divide it"
                                    .formatted(bytes, port.limits().writeBytesMax())));
            return;
        }
        AttemptGrants.Plan plan = grants.plan(attempt, ran, port.limits().commitBytesMax());
        stage(plan.stages().iterator(), plan.commit());
    }

    /// Ends the attempt if not every node could apply a command.
    private boolean mayPropose(Bytes command) {
        Outcome.Rejected refusal = command.isEmpty() ? null : port.refusalOf(command);
        if (refusal != null) {
            reject(refusal);
        }
        return refusal == null;
    }

    /// @param commit null if a body continues after the stages
    private void stage(Iterator<Stage> stages, @Nullable Commit commit) {
        if (stages.hasNext()) {
            Step step = new Step(stages.next(), port.nanos());
            phase = new Staging(run(), step, stages, commit);
            send(step);
        } else if (commit != null) {
            commit(commit);
        } else {
            advance();
        }
    }

    // ---- ending ----

    /// What was read is one state only if no group has ended its grant early (rule R31).
    private void confirmReads() {
        List<Held> all = grants.after(0);
        phase = new Confirming(run(), all.size());
        for (Held grant : all) {
            send(new Step(new Finish(grant.id()), port.nanos()));
        }
    }

    private void commit(Commit commit) {
        if (!port.hasLeader(port.ownerOf(attempt.home()))) {
            retryLater("no leader is known for " + port.ownerOf(attempt.home()));
            return;
        }
        Step step = new Step(commit, port.nanos());
        phase = new Committing(run(), step);
        send(step);
    }

    private void send(Step step) {
        step.mustResend = false;
        GroupId group =
                switch (step.entry) {
                    case Stage stage -> stage.grant().group();
                    case Finish finish -> finish.grant().group();
                    default -> port.ownerOf(attempt.home());
                };
        long timeoutNanos = port.limits().timeoutNanos(port.nanos() - step.sinceNanos);
        Consumer<Outcome> answered = outcome -> answered(step, outcome);
        if (phase instanceof Committing
                && jobs.stream().anyMatch(job -> job.begin.awaitsResult())) {
            step.isApplying = port.proposeAwaitingResult(group, step.entry, timeoutNanos, answered);
        } else {
            port.propose(group, step.entry, timeoutNanos, answered);
        }
    }

    private void answered(Step step, Outcome outcome) {
        if (phase instanceof Ended) {
            return;
        }
        if (outcome instanceof Outcome.Applied applied) {
            applied(applied, TransactionAnswer.verdictOf(applied));
        } else if (!attempt.writes()) {
            retryLater(Obstacle.of(outcome));
        } else if (phase instanceof Committing || !failsForGood(outcome)) {
            jobs.forEach(job -> job.obstacle = Obstacle.of(outcome));
            step.mustResend = true;
        }
    }

    /// A group has applied the step of the present phase.
    private void applied(Outcome.Applied applied, @Nullable Verdict verdict) {
        switch (phase) {
            case Staging _ when verdict != Verdict.DONE ->
                    grantLost(applied.group() + " has ended its lock");
            case Staging staging -> {
                grants.used(applied.stampMicros());
                stage(staging.rest(), staging.commit());
            }
            case Confirming _ when verdict != Verdict.DONE ->
                    grantLost("it has read for longer than writers wait");
            case Confirming(Run run, int left) when left > 1 ->
                    phase = new Confirming(run, left - 1);
            case Confirming _ -> succeed();
            case Committing _ when verdict == Verdict.COMMITTED -> succeed();
            case Committing _ when verdict == Verdict.ABORTED ->
                    retryLater("a leader took this node for failed, and aborted it");
            case Committing _ ->
                    endInDoubt(applied.group() + " does not keep its decision any more");
            case Waiting _, Locking _, Running _, Extending _, Ended _ ->
                    throw new IllegalStateException(phase + " has sent no step");
        }
    }

    private boolean failsForGood(Outcome outcome) {
        if (outcome instanceof Outcome.Rejected refusal && refusal.retry() == Retry.NEVER) {
            reject(refusal);
            return true;
        }
        return false;
    }

    private void succeed() {
        end(grants.ids());
        coordinator.done(jobs, null);
    }

    /// Leaves the grants to their leaders. Only transactions without writes may run again (rule
    /// R31).
    private void endInDoubt(String why) {
        end(/* named= */ null);
        inDoubt(jobs, why);
    }

    private void inDoubt(List<PendingTransaction> unanswered, String why) {
        for (PendingTransaction job : unanswered) {
            if (job.writes()) {
                coordinator.done(
                        List.of(job),
                        new Outcome.Unknown(
                                "the transaction is committed whole or not at all, but which is not"
                                        + " known: "
                                        + why));
            } else {
                coordinator.queue().add(job);
            }
        }
    }

    /// A transaction must not fail because of another one in its batch.
    private void reject(Outcome.Rejected refusal) {
        if (jobs.size() > 1) {
            divide(Obstacle.of(refusal));
        } else {
            abandon();
            coordinator.done(jobs, refusal);
        }
    }

    private void divide(Obstacle why) {
        jobs.forEach(job -> job.family = Begin.ALONE);
        retryLater(why);
    }

    private void grantLost(String why) {
        jobs.forEach(job -> job.readMillis = Math.min(2 * job.readMillis, READ_MILLIS_MAX));
        retryLater(why);
        if (jobs.getFirst().locksAll() && attempt.readMillis() >= LONG_SNAPSHOT_MILLIS) {
            jobs.getFirst().notBeforeNanos += attempt.readMillis() * 1_000_000L;
            jobs.getFirst().age = coordinator.newAge();
        }
    }

    private void retryLater(String why) {
        retryLater(new Obstacle(why));
    }

    /// Gives up an attempt that certainly has no effect.
    private void retryLater(Obstacle why) {
        abandon();
        port.count(Event.RETRY, 1);
        long now = port.nanos();
        for (PendingTransaction job : jobs) {
            job.obstacle = why;
            job.notBeforeNanos = now + Math.clamp((now - job.sinceNanos) / 8, 1, PAUSE_NANOS_MAX);
            coordinator.queue().add(job);
        }
    }

    private void abandon() {
        grants.ids().forEach(coordinator::release);
        end(List.of());
    }

    private void end(@Nullable List<GrantId> named) {
        if (phase instanceof WithRun begun) {
            coordinator.discard(begun.run().id());
        }
        phase = new Ended();
        coordinator.ended(this, named);
    }

    /// Checks deadlines, and then sends what is due.
    void tick() {
        AttemptGrants.Asked stuck = waitsForLock() ? grants.withoutLeader(port) : null;
        if (stuck != null) {
            coordinator.queue().stall(stuck.slots());
            retryLater("no leader is known for " + stuck.group());
            return;
        }
        long now = port.nanos();
        switch (phase) {
            case Waiting _, Locking _ -> awaitLocks(now);
            case Extending _ -> endIfLate(now, jobs.getFirst().obstacle);
            case Staging staging when staging.step().mustResend ->
                    endIfLate(now, jobs.getFirst().obstacle);
            case Running _, Staging _, Confirming _ ->
                    endIfLate(now, new Obstacle("its body and its writes have taken too long"));
            case Committing(_, Step step) -> awaitCommit(step, now - port.limits().graceNanos());
            case Ended _ -> {}
        }
        switch (phase) {
            case Waiting _ -> start();
            case Staging(_, Step step, _, _) when step.mustResend -> send(step);
            case Committing(_, Step step) when step.mustResend -> send(step);
            case Locking _, WithRun _, Ended _ -> {}
        }
    }

    /// Before a body has run, each transaction can leave the attempt at its own deadline.
    private void awaitLocks(long now) {
        List<PendingTransaction> late = jobs.stream().filter(job -> job.isLate(now)).toList();
        jobs.removeAll(late);
        coordinator.timedOut(late);
        if (jobs.isEmpty()) {
            abandon();
        } else if (now - endNanos >= 0) {
            retryLater(jobs.getFirst().obstacle);
        } else if (phase instanceof Locking(long heldSinceNanos)) {
            returnIdleGrants(heldSinceNanos, now);
        }
    }

    /// The writes of a run cannot be separated, so one late transaction ends it only after a grace
    /// period.
    private void endIfLate(long now, Obstacle why) {
        if (now - endNanos >= 0
                || jobs.stream().anyMatch(job -> job.isLate(now - port.limits().graceNanos()))) {
            divide(why);
        }
    }

    /// Each transaction waits for the outcome until its own deadline is older than the grace. One
    /// that awaits its result also waits for a busy state machine.
    private void awaitCommit(Step step, long lateNanos) {
        boolean isOver = lateNanos - endNanos >= 0;
        List<PendingTransaction> late =
                jobs.stream()
                        .filter(job -> isOver || job.isLate(lateNanos))
                        .filter(job ->
                                !(job.begin.awaitsResult() && step.isApplying.getAsBoolean()))
                        .toList();
        if (late.isEmpty()) {
            return;
        }
        String why =
                port.ownerOf(attempt.home()) + " has not answered in time; see `quorate health`";
        if (late.size() == jobs.size()) {
            endInDoubt(why);
        } else {
            jobs.removeAll(late);
            inDoubt(late, why);
        }
    }

    /// A snapshot that waits for one group releases its locks in the other groups, so that their
    /// writers can continue. It first holds them for as long as it has waited before, so it cannot
    /// starve. If the locks expire sooner than that, the leaders end them.
    private void returnIdleGrants(long heldSinceNanos, long now) {
        PendingTransaction job = jobs.getFirst();
        if (!job.locksAll()) {
            return;
        }
        long limitNanos = Math.max(LockGate.RESERVE_NANOS_MIN, heldSinceNanos - job.sinceNanos);
        if (job.begin.readMillis() >= LONG_SNAPSHOT_MILLIS) {
            // a backup runs only once, so its grants must not expire while it waits
            limitNanos = Math.min(limitNanos, attempt.readMillis() * 1_000_000L * 3 / 4);
        }
        if (now - heldSinceNanos >= limitNanos && limitNanos < attempt.readMillis() * 1_000_000L) {
            for (GrantId idle : grants.ids()) {
                grants.giveUp(idle.number());
                coordinator.release(idle);
            }
        }
    }
}
