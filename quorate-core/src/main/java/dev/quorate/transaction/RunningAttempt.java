package dev.quorate.transaction;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Code;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.transaction.CoordinatorEffect.Held;
import dev.quorate.transaction.CoordinatorInput.Begin;
import dev.quorate.transaction.CoordinatorInput.Extend;
import dev.quorate.transaction.CoordinatorInput.Failed;
import dev.quorate.transaction.CoordinatorInput.Ran;
import dev.quorate.transaction.CoordinatorInput.WriteAhead;
import dev.quorate.transaction.TransactionAnswer.Verdict;
import dev.quorate.transaction.TransactionEntry.Commit;
import dev.quorate.transaction.TransactionEntry.Finish;
import dev.quorate.transaction.TransactionEntry.Lock;
import dev.quorate.transaction.TransactionEntry.Stage;
import dev.quorate.transaction.TransactionStatus.Event;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.SlotSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The coordinator's side of one attempt: locks, lets the bodies run, and commits.
final class RunningAttempt {
    private static final long PAUSE_NANOS_MAX = 100_000_000;
    private static final int READ_MILLIS_MAX = 60_000;

    /// After losing such a long lock, a snapshot leaves as much time to the writers, and queues
    /// behind other snapshots.
    private static final int LONG_SNAPSHOT_MILLIS = 1_000;

    private enum Phase {
        /// It lacks a grant, and so returns others for older requests.
        LOCKING,
        /// Bodies run, or their writes are staged.
        RUNNING,
        /// The commit is sent: only the home can tell the outcome.
        COMMITTING,
        ENDED
    }

    private final TransactionCoordinator coordinator;
    private final TransactionPort port;
    private final Attempt attempt;
    private final List<PendingTransaction> jobs;
    private final SlotSet claim;
    private final long endNanos;
    private final AttemptGrants grants = new AttemptGrants();
    private Phase phase = Phase.LOCKING;

    /// Whether the home has committed the entry of the commit, and has yet to apply it.
    private BooleanSupplier isCommitApplying = () -> false;

    private SlotSet wanted = SlotSet.NONE;
    private List<SlotBytes> laterReads = List.of();

    // the run whose results count, 0 for none; and the last grant that it knows
    private long run;
    private int lastShown;
    private int unconfirmed;

    // since when it holds some of its first grants
    private long heldSinceNanos;

    private @Nullable Runnable retry;
    private long retryNanos;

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
        retryNanos = port.nanos();
        for (PendingTransaction job : jobs) {
            wanted = wanted.union(job.slots);
            retryNanos = job.notBeforeNanos - retryNanos > 0 ? job.notBeforeNanos : retryNanos;
        }
    }

    long id() {
        return attempt.id();
    }

    SlotSet claim() {
        return claim;
    }

    void start() {
        retry =
                () -> {
                    request(lockedFirst());
                    advance();
                };
        retryIfDue();
    }

    /// The stalled slots. A snapshot takes their whole groups, or it would wait twice for each.
    private SlotSet lockedFirst() {
        SlotSet stalled = coordinator.queue().stalledAmong(wanted);
        if (stalled.isEmpty() || !jobs.getFirst().locksAll()) {
            return stalled;
        }
        return wanted.byGroup(port::ownerOf).values().stream()
                .filter(stalled::intersects)
                .reduce(SlotSet.NONE, SlotSet::union);
    }

    /// Adds a transaction, if no body has run yet and its slots are covered.
    boolean join(PendingTransaction job) {
        return run == 0
                && jobs.size() < port.limits().batchMax()
                && job.sharesWith(jobs.getFirst())
                && (attempt.writes() || !job.writes())
                && wanted.containsAll(job.slots)
                && jobs.add(job);
    }

    // ---- locking ----

    /// When all requests are granted: requests what is missing, or lets the bodies run.
    private void advance() {
        if (grants.isComplete()) {
            request(wanted.minus(grants.covered()));
        }
        if (!grants.isComplete()) {
            return;
        }
        phase = Phase.RUNNING;
        if (run == 0) {
            run = coordinator.newRun(this);
            coordinator.emit(
                    new CoordinatorEffect.Run(
                            run,
                            jobs.stream().map(PendingTransaction::id).toList(),
                            grants.after(0)));
        } else {
            coordinator.emit(new CoordinatorEffect.Resume(run, grants.after(lastShown)));
        }
        lastShown = grants.lastNumber();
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
                                    slots,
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
        boolean isWanted = phase != Phase.ENDED && grants.isRequested(lock.number());
        if (outcome instanceof Outcome.Applied applied) {
            TransactionAnswer answer = TransactionAnswer.decode(applied.result());
            GrantId id = new GrantId(applied.group(), answer.index(), attempt.id(), lock.number());
            coordinator.granted(lock.slots(), answer.stampMicros());
            if (!isWanted) {
                coordinator.release(id);
                return;
            }
            if (run == 0 && grants.isEmpty()) {
                heldSinceNanos = port.nanos();
            }
            grants.granted(
                    new Held(id, lock.slots(), answer.stampMicros(), reads, answer.values()));
            if (answer.stampMicros() > attempt.limitMicros() - port.limits().graceNanos() / 2_000) {
                retryLater("the log time of " + id.group() + " is ahead of this node's clock");
            } else {
                advance();
            }
        } else if (isWanted && !failsForGood(outcome)) {
            // its other grants are returned, so that the outage of one group does not spread
            coordinator.queue().stall(lock.slots());
            retryLater(sentenceOf(outcome));
        }
    }

    /// Whether the attempt needs a grant; if not, it will never name it in a commit.
    boolean mayUse(GrantId grant) {
        return grants.mayUse(grant);
    }

    /// An older request waits for a grant that the attempt [may use][#mayUse].
    void askedToYield(GrantId grant) {
        if (phase != Phase.LOCKING) {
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
        discardRun();
        request(before.minus(grants.covered()));
    }

    private void discardRun() {
        if (run != 0) {
            coordinator.discard(run);
            run = 0;
        }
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
                            this::advance);
                }
            }
            case Ran ran -> ran(ran);
            case CoordinatorInput.Slow slow -> separate(slow.count());
            case Failed failed -> {
                if (failed.divides()) {
                    divide(failed.why());
                } else {
                    grantLost(failed.why());
                }
            }
        }
    }

    private void extend(Extend more) {
        wanted = wanted.union(more.slots());
        for (PendingTransaction job : jobs) {
            if (job.id() == more.job()) {
                job.extend(more.slots());
                if (job.isWide()) {
                    escalate(more.slots());
                }
            }
        }
        laterReads = more.reads();
        phase = Phase.LOCKING;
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
                        wanted = wanted.union(slots);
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
        stage(plan.stages().iterator(), () -> commit(plan.commit()));
    }

    /// Ends the attempt if not every node could apply a command.
    private boolean mayPropose(Bytes command) {
        Outcome.Rejected refusal = command.isEmpty() ? null : port.refusalOf(command);
        if (refusal != null) {
            reject(refusal);
        }
        return refusal == null;
    }

    private void stage(Iterator<Stage> stages, Runnable then) {
        if (!stages.hasNext()) {
            then.run();
            return;
        }
        Stage next = stages.next();
        send(
                next.grant()::group,
                next,
                port.nanos(),
                applied -> {
                    if (TransactionAnswer.verdictOf(applied) == Verdict.DONE) {
                        grants.used(applied.stampMicros());
                        stage(stages, then);
                    } else {
                        grantLost(applied.group() + " has ended its lock");
                    }
                });
    }

    // ---- ending ----

    /// What was read is one state only if no group has ended its grant early (rule R31).
    private void confirmReads() {
        List<Held> all = grants.after(0);
        unconfirmed = all.size();
        for (Held grant : all) {
            send(
                    grant.id()::group,
                    new Finish(grant.id()),
                    port.nanos(),
                    applied -> {
                        if (TransactionAnswer.verdictOf(applied) != Verdict.DONE) {
                            grantLost("it has read for longer than writers wait");
                        } else if (--unconfirmed == 0) {
                            succeed();
                        }
                    });
        }
    }

    private void commit(Commit commit) {
        if (!port.hasLeader(port.ownerOf(attempt.home()))) {
            retryLater("no leader is known for " + port.ownerOf(attempt.home()));
            return;
        }
        phase = Phase.COMMITTING;
        send(
                () -> port.ownerOf(attempt.home()),
                commit,
                port.nanos(),
                applied -> {
                    Verdict verdict = TransactionAnswer.verdictOf(applied);
                    if (verdict == Verdict.COMMITTED) {
                        succeed();
                    } else if (verdict == Verdict.ABORTED) {
                        retryLater("a leader took this node for failed, and aborted it");
                    } else {
                        endInDoubt(applied.group() + " does not keep its decision any more");
                    }
                });
    }

    /// Sends an entry until it is applied or the attempt ends.
    private void send(
            Supplier<GroupId> group,
            TransactionEntry entry,
            long sinceNanos,
            Consumer<Outcome.Applied> then) {
        long timeoutNanos = port.limits().timeoutNanos(port.nanos() - sinceNanos);
        Consumer<Outcome> answered =
                outcome -> {
                    if (phase == Phase.ENDED) {
                        return;
                    }
                    if (outcome instanceof Outcome.Applied applied) {
                        then.accept(applied);
                    } else if (!attempt.writes()) {
                        retryLater(sentenceOf(outcome));
                    } else if (phase == Phase.COMMITTING || !failsForGood(outcome)) {
                        jobs.forEach(job -> job.obstacle = sentenceOf(outcome));
                        retry = () -> send(group, entry, sinceNanos, then);
                    }
                };
        if (phase == Phase.COMMITTING && jobs.stream().anyMatch(job -> job.begin.awaitsResult())) {
            isCommitApplying =
                    port.proposeAwaitingResult(group.get(), entry, timeoutNanos, answered);
        } else {
            port.propose(group.get(), entry, timeoutNanos, answered);
        }
    }

    private boolean failsForGood(Outcome outcome) {
        if (outcome instanceof Outcome.Rejected refusal && refusal.retry() == Retry.NEVER) {
            reject(refusal);
            return true;
        }
        return false;
    }

    private static String sentenceOf(Outcome failure) {
        return failure instanceof Outcome.Rejected refusal
                ? refusal.sentence()
                : ((Outcome.Unknown) failure).sentence();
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
            divide(refusal.sentence());
        } else {
            abandon();
            coordinator.done(jobs, refusal);
        }
    }

    private void divide(String why) {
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

    /// Gives up an attempt that certainly has no effect.
    private void retryLater(String why) {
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
        phase = Phase.ENDED;
        retry = null;
        discardRun();
        coordinator.ended(this, named);
    }

    /// Checks deadlines, and retries.
    void tick() {
        long now = port.nanos();
        AttemptGrants.Asked stuck = phase == Phase.LOCKING ? grants.withoutLeader(port) : null;
        if (stuck != null) {
            coordinator.queue().stall(stuck.slots());
            retryLater("no leader is known for " + stuck.group());
        } else if (phase == Phase.COMMITTING) {
            awaitCommit(now - port.limits().graceNanos());
        } else if (run == 0) {
            List<PendingTransaction> late = jobs.stream().filter(job -> job.isLate(now)).toList();
            jobs.removeAll(late);
            coordinator.timedOut(late);
            if (jobs.isEmpty()) {
                abandon();
            } else if (now - endNanos >= 0) {
                retryLater(jobs.getFirst().obstacle);
            } else {
                returnIdleGrants(now);
            }
        } else if (now - endNanos >= 0
                || jobs.stream().anyMatch(job -> job.isLate(now - port.limits().graceNanos()))) {
            // the writes of a run cannot be separated, so one late job does not end it at once
            divide(
                    phase == Phase.LOCKING || retry != null
                            ? jobs.getFirst().obstacle
                            : "its body and its writes have taken too long");
        }
        retryIfDue();
    }

    /// Each transaction waits for the outcome until its own deadline is older than the grace. One
    /// that awaits its result also waits for a busy state machine.
    private void awaitCommit(long lateNanos) {
        boolean isOver = lateNanos - endNanos >= 0;
        List<PendingTransaction> late =
                jobs.stream()
                        .filter(job -> isOver || job.isLate(lateNanos))
                        .filter(job ->
                                !(job.begin.awaitsResult() && isCommitApplying.getAsBoolean()))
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

    /// A snapshot that waits for one group returns the others, unless their leaders end its grants
    /// as early. It holds them for as long as it had waited before, so that it cannot starve.
    private void returnIdleGrants(long now) {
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

    private void retryIfDue() {
        Runnable due = retry;
        if (due != null && port.nanos() - retryNanos >= 0) {
            retry = null;
            due.run();
        }
    }
}
