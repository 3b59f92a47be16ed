package dev.quorate.node;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Applied;
import dev.quorate.api.Outcome.Unknown;
import dev.quorate.api.Reach;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.node.boundary.HandlerScope;
import dev.quorate.internal.node.coordination.LeasedWrites;
import dev.quorate.internal.node.runtime.SystemScheduler;
import dev.quorate.internal.session.SessionCommand;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.session.WriteAttempts;
import dev.quorate.node.coordination.Lease;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// A client whose writes are applied exactly once, even if they must be sent repeatedly: after a
/// change of leader, a restart or a broken link, the session resends the write and gets its first
/// result (thesis §6.3, rule R20).
///
/// There are three outcomes. [Applied]: the write was applied, once. [Outcome.Rejected]: it was not
/// applied and never will be. [Unknown]: the time limit passed before the result was known; the
/// write may still be applied for [#GRACE] longer, and never after that.
///
/// ```java
/// Session session = node.shards().session();
/// Outcome outcome = session.write(key, command);
/// ```
///
/// Thread-safe. Concurrent writes have no order; to order two writes, wait for the first before
/// sending the second. A session need not be closed.
public final class Session {
    /// How long after the caller's time limit the cluster may still apply a write: allows for the
    /// difference between this node's clock and log time.
    public static final Duration GRACE = Duration.ofSeconds(5);

    private static final Duration LIMIT_MAX = Duration.ofMinutes(30);
    private static final long SWEEP_NANOS = WriteAttempts.HEDGE_NANOS / 10;

    private static final Outcome LEASE_ENDED =
            new Outcome.Rejected(
                    Outcome.Code.EXPIRED,
                    Outcome.Retry.NOW,
                    /* leader= */ null,
                    "the lease of the write has ended, or ends too soon: take a new one on the"
                            + " present version");

    private enum Sending {
        OWN,
        /// Other calls may send the same write.
        SHARED,
        /// Its caller divides it if its vShards are not in one group.
        UNTIL_MOVED
    }

    private final Shards shards;
    private final Scheduler scheduler;
    private final long clientHigh;
    private final long clientLow;
    private final AtomicLong lastSequence;

    // writes in progress share one timer, since most end long before a second attempt is due
    private final Map<Long, Write> open;
    private final AtomicLong lastWrite;
    private final AtomicBoolean isSweepPlanned;

    /// The newest log time seen in an answer. It replaces this node's clock if that lags behind,
    /// which would shorten the time for a write.
    private final AtomicLong seenMicros;

    private final long catalogIndex;
    private final @Nullable LeasedWrites lease;

    /// Creates a session; called by [Shards#session()].
    Session(Shards shards) {
        this(shards, SystemScheduler.INSTANCE, new SecureRandom());
    }

    public Session(Shards shards, Scheduler scheduler, RandomGenerator random) {
        this.shards = shards;
        this.scheduler = scheduler;
        clientHigh = random.nextLong();
        clientLow = random.nextLong();
        lastSequence = new AtomicLong();
        open = new ConcurrentHashMap<>();
        lastWrite = new AtomicLong();
        isSweepPlanned = new AtomicBoolean();
        seenMicros = new AtomicLong();
        catalogIndex = 0;
        lease = null;
    }

    /// The same client, with other conditions for its writes.
    private Session(Session same, long catalogIndex, @Nullable LeasedWrites lease) {
        shards = same.shards;
        scheduler = same.scheduler;
        clientHigh = same.clientHigh;
        clientLow = same.clientLow;
        lastSequence = same.lastSequence;
        open = same.open;
        lastWrite = same.lastWrite;
        isSweepPlanned = same.isSweepPlanned;
        seenMicros = same.seenMicros;
        this.catalogIndex = catalogIndex;
        this.lease = lease;
    }

    /// This session, for writes that need a change of the catalog, such as their table. Each
    /// replica applies them only after the [appliers of its builder][QuorateBuilder#applier] have
    /// passed the index, also when it replays its log. Only that group waits meanwhile.
    ///
    /// The appliers may be further by then, and not equally far on all nodes. So let the command
    /// name the version of what it needs, and keep earlier versions, also in checkpoints.
    ///
    /// @param index of group 0, such as the result of
    ///   [dev.quorate.node.coordination.Catalog#propose]. A write is rejected if the appliers of
    ///   its group's leader do not pass it in time
    public Session requiring(long index) {
        return new Session(this, Math.max(catalogIndex, index), lease);
    }

    /// This session, for writes that must not take effect after a
    /// [drain][dev.quorate.node.coordination.Leases#drain] of the lease's version. They expire with
    /// the lease, which shortens their time limit, and a closed lease is not given back while one
    /// is undecided. After its end they are rejected with `EXPIRED`.
    public Session under(Lease held) {
        return under(held.writes());
    }

    /// See [#under(Lease)].
    public Session under(LeasedWrites writes) {
        return new Session(this, catalogIndex, writes);
    }

    /// Writes to the shard of `key`, within [Shards#DEFAULT_DEADLINE]. Blocks: meant for virtual
    /// threads.
    public Outcome write(byte[] key, byte[] command) {
        return scheduler.join(writeAsync(key, command));
    }

    /// Like [#write], without blocking. The future never fails.
    public CompletableFuture<Outcome> writeAsync(byte[] key, byte[] command) {
        return submit(KeySlot.vshardOf(key), Bytes.copyOf(command), Shards.DEFAULT_DEADLINE);
    }

    /// Writes to a shard.
    ///
    /// @param limit how long to try; at most half an hour
    /// @return the outcome; never fails
    public CompletableFuture<Outcome> submit(VShardId vshard, Bytes command, Duration limit) {
        return submit(vshard, command, limit, Sending.OWN);
    }

    /// Applies a command to all vShards, such as DDL that changes rows: one write for each group,
    /// with the vShards that it has. If some of these move meanwhile, the others are divided
    /// further, and each vShard is still in one applied write at most. The writes are not atomic
    /// together. Blocks.
    ///
    /// @param commandFor creates the command for some vShards. The machine must name exactly these
    ///   as the command's, and must change no others. It may run on any thread, and must not block
    /// @param limit how long to try; at most half an hour
    /// @return the outcomes of the writes, whose sets contain each vShard once
    public Map<VShardSet, Outcome> writeToAll(
            Function<VShardSet, byte[]> commandFor, Duration limit) {
        requireLimit(limit);
        return new WriteToAll(shards, scheduler, limit)
                .run((some, left) ->
                        submit(
                                some.toList().getFirst(),
                                Bytes.copyOf(commandFor.apply(some)),
                                left,
                                Sending.UNTIL_MOVED));
    }

    private CompletableFuture<Outcome> submit(
            VShardId vshard, Bytes command, Duration limit, Sending sending) {
        requireLimit(limit);
        long nowMicros = scheduler.wallMicros();
        long notAfterMicros = Math.max(nowMicros, seenMicros.get()) + micros(limit) + micros(GRACE);
        if (lease == null) {
            return send(nextKey(vshard, notAfterMicros), vshard, command, limit, sending);
        }
        HandlerScope.requireOutside(); // before the lease counts the write
        Duration life = Duration.ofNanos(lease.begin());
        if (life.isZero()) {
            return CompletableFuture.completedFuture(LEASE_ENDED);
        }
        SessionKey key = nextKey(vshard, Math.min(notAfterMicros, nowMicros + micros(life)));
        long expiredNanos =
                scheduler.nanos()
                        + (key.notAfterMicros() - nowMicros) * 1_000
                        + LeasedWrites.SKEW_NANOS;
        CompletableFuture<Outcome> outcome =
                send(key, vshard, command, Collections.min(List.of(limit, life)), sending);
        var _ =
                outcome.whenComplete((result, _) -> {
                    if (result == null || result instanceof Unknown) {
                        scheduler.after(expiredNanos - scheduler.nanos(), () -> ended(lease));
                    } else {
                        ended(lease);
                    }
                });
        return outcome;
    }

    private void ended(LeasedWrites writes) {
        if (writes.end()) {
            scheduler.spawn(writes::close);
        }
    }

    private SessionKey nextKey(VShardId vshard, long notAfterMicros) {
        return new SessionKey(
                vshard.value(),
                clientHigh,
                clientLow,
                lastSequence.incrementAndGet(),
                notAfterMicros);
    }

    /// Writes to a shard, once for all attempts with this id by any client.
    ///
    /// @param limit how long this call tries
    /// @return the outcome; never fails
    CompletableFuture<Outcome> submitOnce(SessionKey id, Bytes command, Duration limit) {
        return send(id, new VShardId(id.vShard()), command, limit, Sending.SHARED);
    }

    /// Sends one attempt of a client that has chosen the key. A rejection concerns only this
    /// attempt: the client combines the outcomes of all (rule C2).
    public CompletableFuture<Outcome> attempt(
            SessionKey key, VShardId vshard, Bytes command, Duration limit) {
        return send(key, vshard, command, limit, Sending.OWN);
    }

    static void requireLimit(Duration limit) {
        if (limit.isNegative() || limit.compareTo(LIMIT_MAX) > 0) {
            throw new IllegalArgumentException(
                    "the time limit of a write must be between 0 and 30 minutes: " + limit);
        }
    }

    private CompletableFuture<Outcome> send(
            SessionKey key, VShardId vshard, Bytes command, Duration limit, Sending sending) {
        HandlerScope.requireOutside(); // before the write is registered for retries
        Write write =
                new Write(
                        vshard,
                        new SessionCommand(key, command, catalogIndex).encode(),
                        new WriteAttempts(
                                scheduler.nanos(), limit.toNanos(), sending == Sending.SHARED),
                        sending == Sending.UNTIL_MOVED);
        open.put(write.number, write);
        var _ = write.outcome.whenComplete((_, _) -> write.end());
        write.advance();
        planSweep();
        return write.outcome;
    }

    private void planSweep() {
        if (!open.isEmpty() && isSweepPlanned.compareAndSet(false, true)) {
            scheduler.after(
                    SWEEP_NANOS,
                    () -> {
                        isSweepPlanned.set(false);
                        planSweep();
                        open.values().forEach(Write::advance);
                    });
        }
    }

    private static long micros(Duration duration) {
        return TimeUnit.NANOSECONDS.toMicros(duration.toNanos());
    }

    /// Executes the steps of one write.
    private final class Write {
        private final long number = lastWrite.incrementAndGet();
        private final VShardId vshard;
        private final Bytes payload;
        private final WriteAttempts attempts;
        private final boolean endsAtMove;
        private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        private final Queue<CompletableFuture<Outcome>> sent = new ConcurrentLinkedQueue<>();

        Write(VShardId vshard, Bytes payload, WriteAttempts attempts, boolean endsAtMove) {
            this.endsAtMove = endsAtMove;
            this.vshard = vshard;
            this.payload = payload;
            this.attempts = attempts;
        }

        void advance() {
            if (outcome.isDone()) {
                return;
            }
            switch (next()) {
                case WriteAttempts.Send(long limitNanos) -> attempt(Duration.ofNanos(limitNanos));
                case WriteAttempts.Pause(long nanos) -> {
                    if (nanos < SWEEP_NANOS) {
                        scheduler.after(nanos, this::advance);
                    }
                }
                case WriteAttempts.Finish(Outcome last) -> outcome.complete(last);
            }
        }

        private synchronized WriteAttempts.Step next() {
            if (!shards.isOpen()) {
                attempts.stop();
            }
            return attempts.next(scheduler.nanos());
        }

        private void attempt(Duration limit) {
            CompletableFuture<Outcome> next =
                    (endsAtMove ? shards.withoutRetries() : shards)
                            .submitOnce(vshard, payload, limit, Reach.FORWARD);
            sent.add(next);
            var _ =
                    next.whenComplete((result, failure) -> {
                        sent.removeIf(CompletableFuture::isDone);
                        if (result == null) {
                            outcome.complete(new Unknown("the node failed: " + failure));
                        } else {
                            answered(result);
                            advance();
                        }
                    });
            if (outcome.isDone()) {
                end();
            }
        }

        private synchronized void answered(Outcome result) {
            if (result instanceof Applied applied) {
                seenMicros.accumulateAndGet(applied.stampMicros(), Math::max);
            }
            attempts.answered(scheduler.nanos(), result, scheduler::jitter);
            if (endsAtMove && WriteToAll.isMoved(result) && !attempts.isInDoubt()) {
                attempts.stop();
            }
        }

        /// Cancels the attempts that are still open.
        void end() {
            open.remove(number);
            sent.forEach(attempt -> attempt.cancel(false));
        }
    }
}
