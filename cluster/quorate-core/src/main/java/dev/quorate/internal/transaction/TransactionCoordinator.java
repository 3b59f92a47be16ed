package dev.quorate.internal.transaction;

import dev.quorate.api.Outcome;
import dev.quorate.internal.transaction.CoordinatorInput.Begin;
import dev.quorate.internal.transaction.TransactionEntry.Finish;
import dev.quorate.internal.transaction.TransactionEntry.Lock;
import dev.quorate.internal.transaction.TransactionStatus.Event;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.NodeId;
import dev.quorate.types.SlotSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// Coordinates the transactions of one node's clients. It stores nothing: after a crash the leaders
/// of the groups end its attempts. Not thread-safe.
public final class TransactionCoordinator {
    private static final int ENDED_MAX = 4096;

    /// How long writers wait for the grant of [#drain] if its release is lost.
    private static final int DRAIN_MILLIS = 100;

    private final NodeId self;
    private final TransactionPort port;
    private final RandomGenerator random;
    private final Consumer<CoordinatorEffect> effects;
    private final AttemptQueue queue = new AttemptQueue();
    private final PostponedTransactions postponed = new PostponedTransactions();
    private final Map<Long, PendingTransaction> jobs = new HashMap<>();
    private final Map<Long, RunningAttempt> attempts = new LinkedHashMap<>();
    private final Map<Long, RunningAttempt> runs = new HashMap<>();

    /// The last attempts whose outcome is known, with the grants that their commits name. Leaders
    /// need not ask the home about these, which may be down or overloaded.
    private final LinkedHashMap<Long, List<GrantId>> ended = new LinkedHashMap<>();

    private final Set<GrantId> releasing = new HashSet<>();

    private final Set<Integer> draining = new HashSet<>();
    private long lastRun;
    private long seenMicros;

    /// Creates a coordinator without transactions.
    public TransactionCoordinator(
            NodeId self,
            TransactionPort port,
            RandomGenerator random,
            Consumer<CoordinatorEffect> effects) {
        this.self = self;
        this.port = port;
        this.random = random;
        this.effects = effects;
    }

    /// The number of transactions that have not ended.
    public int running() {
        return jobs.size();
    }

    /// The number of them that wait for the locks of others.
    public int queued() {
        return queue.size();
    }

    /// Takes an input. New attempts begin at [#flush].
    public void take(CoordinatorInput input) {
        switch (input) {
            case Begin begin -> begin(begin);
            case CoordinatorInput.Cancel(long id) -> {
                PendingTransaction job = jobs.get(id);
                if (job != null) {
                    job.deadlineNanos = port.nanos();
                }
            }
            case CoordinatorInput.OfRun step -> {
                RunningAttempt attempt = runs.get(step.run());
                if (attempt != null) {
                    attempt.take(step);
                }
            }
        }
    }

    private void begin(Begin begin) {
        PendingTransaction job = new PendingTransaction(begin, newAge(), port.nanos());
        jobs.put(job.id(), job);
        begin.locks()
                .slots()
                .byGroup(port::ownerOf)
                .forEach((group, slots) -> {
                    if (!port.hasLeader(group)) {
                        queue.stall(slots);
                        job.obstacle = new Obstacle("no leader is known for " + group);
                    }
                });
        if (!postponed.offer(job, port.nanos())) {
            queue.offer(job);
        }
    }

    /// Takes a leader's request to yield, or its probe.
    public void received(NodeId from, GrantMessage message) {
        GrantId grant = message.grant();
        RunningAttempt attempt = attempts.get(grant.attempt());
        List<GrantId> named = ended.get(grant.attempt());
        if (attempt == null ? named != null && !named.contains(grant) : !attempt.mayUse(grant)) {
            release(grant);
        } else if (message.kind() == GrantMessage.Kind.PROBE) {
            port.send(
                    from,
                    new GrantMessage(
                            attempt == null && named == null
                                    ? GrantMessage.Kind.GONE
                                    : GrantMessage.Kind.RUNNING,
                            grant));
        } else if (attempt != null) {
            attempt.askedToYield(grant);
        }
    }

    /// Takes a read grant on a whole slot, and returns it at once. For that moment the slot has no
    /// grant on keys, so a query that waits for all of them ends.
    public void drain(GroupId group, int slot) {
        if (!draining.add(slot)) {
            return;
        }
        long timeoutNanos = port.limits().requestNanos();
        Attempt reader =
                new Attempt(
                        random.nextLong(),
                        self,
                        newAge(),
                        KeySlot.vshardOfSlot(slot),
                        limitMicros(timeoutNanos),
                        DRAIN_MILLIS);
        Lock lock = new Lock(reader, 1, LockSet.of(SlotSet.of(slot)), List.of());
        port.propose(
                group,
                lock,
                timeoutNanos,
                outcome -> {
                    draining.remove(slot);
                    if (outcome instanceof Outcome.Applied applied) {
                        long index = TransactionAnswer.decode(applied.result()).index();
                        release(new GrantId(group, index, reader.id(), lock.number()));
                    }
                });
    }

    /// The log time until which an attempt that lasts this long can commit.
    private long limitMicros(long nanos) {
        return Math.max(seenMicros, port.wallMicros())
                + (nanos + port.limits().graceNanos()) / 1_000;
    }

    /// Starts the attempts whose locks are free on this node.
    public void flush() {
        for (AttemptQueue.Batch batch : queue.takeBatches(port.limits().batchMax())) {
            start(batch);
        }
    }

    private void start(AttemptQueue.Batch batch) {
        PendingTransaction first = batch.jobs.getFirst();
        Age age = first.age;
        int readMillis = first.readMillis;
        long nanos = 0;
        for (PendingTransaction job : batch.jobs) {
            age = job.age.compareTo(age) < 0 ? job.age : age;
            readMillis = job.writes() || readMillis == 0 ? 0 : Math.max(readMillis, job.readMillis);
            nanos =
                    Math.clamp(
                            job.deadlineNanos - port.nanos(),
                            nanos,
                            TransactionLimits.ATTEMPT_NANOS_MAX);
        }
        RunningAttempt attempt =
                new RunningAttempt(
                        this,
                        port,
                        new Attempt(
                                random.nextLong(),
                                self,
                                age,
                                KeySlot.vshardOfSlot(first.begin.firstSlot()),
                                limitMicros(nanos),
                                readMillis),
                        batch,
                        port.nanos() + nanos);
        attempts.put(attempt.id(), attempt);
        queue.started(attempt);
        port.count(Event.ATTEMPT, 1);
        attempt.start();
    }

    /// Checks deadlines, and retries. Called every few milliseconds while transactions are running.
    public void tick() {
        List.copyOf(attempts.values()).forEach(RunningAttempt::tick);
        for (PendingTransaction job : postponed.takeDue(port.nanos())) {
            job.age = newAge(); // or the rest of a burst would go before all later transactions
            queue.add(job);
        }
        timedOut(queue.takeLate(port.nanos()));
    }

    PostponedTransactions postponed() {
        return postponed;
    }

    Age newAge() {
        return new Age(seenMicros, random.nextLong());
    }

    AttemptQueue queue() {
        return queue;
    }

    void emit(CoordinatorEffect effect) {
        effects.accept(effect);
    }

    void granted(SlotSet slots, long stampMicros) {
        seenMicros = Math.max(seenMicros, stampMicros);
        queue.granted(slots);
    }

    /// Ends a grant that no commit names. If that fails, its leader asks again.
    void release(GrantId grant) {
        if (releasing.add(grant)) {
            port.propose(
                    grant.group(),
                    new Finish(grant),
                    port.limits().requestNanos(),
                    _ -> releasing.remove(grant));
        }
    }

    long newRun(RunningAttempt attempt) {
        runs.put(++lastRun, attempt);
        return lastRun;
    }

    void discard(long run) {
        runs.remove(run);
        emit(new CoordinatorEffect.Discard(run));
    }

    /// @param named the grants that its commit has named; null if its outcome is unknown
    void ended(RunningAttempt attempt, @Nullable List<GrantId> named) {
        attempts.remove(attempt.id());
        queue.ended(attempt);
        if (named != null) {
            ended.put(attempt.id(), named);
        }
        if (ended.size() > ENDED_MAX) {
            ended.pollFirstEntry();
        }
    }

    void timedOut(List<PendingTransaction> late) {
        late.forEach(job -> done(List.of(job), job.timedOut()));
    }

    void done(List<PendingTransaction> batch, @Nullable Outcome failure) {
        List<Long> ids = batch.stream().map(PendingTransaction::id).toList();
        ids.forEach(jobs::remove);
        batch.forEach(postponed::release);
        port.count(
                failure == null
                        ? Event.COMMITTED
                        : failure instanceof Outcome.Unknown ? Event.UNKNOWN : Event.REJECTED,
                ids.size());
        emit(new CoordinatorEffect.Done(ids, failure));
    }
}
