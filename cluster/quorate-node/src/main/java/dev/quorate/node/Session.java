package dev.quorate.node;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Applied;
import dev.quorate.api.Outcome.Unknown;
import dev.quorate.api.Reach;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.node.boundary.HandlerScope;
import dev.quorate.internal.node.runtime.SystemScheduler;
import dev.quorate.internal.session.SessionCommand;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.session.WriteAttempts;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.random.RandomGenerator;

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

    private final Shards shards;
    private final Scheduler scheduler;
    private final long clientHigh;
    private final long clientLow;
    private final AtomicLong lastSequence = new AtomicLong();

    // writes in progress share one timer, since most end long before a second attempt is due
    private final Map<Long, Write> open = new ConcurrentHashMap<>();
    private final AtomicLong lastWrite = new AtomicLong();
    private final AtomicBoolean isSweepPlanned = new AtomicBoolean();

    /// The newest log time seen in an answer. It replaces this node's clock if that lags behind,
    /// which would shorten the time for a write.
    private final AtomicLong seenMicros = new AtomicLong();

    /// Creates a session; called by [Shards#session()].
    Session(Shards shards) {
        this(shards, SystemScheduler.INSTANCE, new SecureRandom());
    }

    public Session(Shards shards, Scheduler scheduler, RandomGenerator random) {
        this.shards = shards;
        this.scheduler = scheduler;
        clientHigh = random.nextLong();
        clientLow = random.nextLong();
    }

    /// Writes to the shard of `key`, within [Shards#DEFAULT_DEADLINE]. Blocks: meant for virtual
    /// threads.
    public Outcome write(byte[] key, byte[] command) {
        return writeAsync(key, command).join();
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
        requireLimit(limit);
        long nowMicros = scheduler.wallMicros();
        long fromMicros = Math.max(nowMicros, seenMicros.get());
        return send(
                new SessionKey(
                        vshard.value(),
                        clientHigh,
                        clientLow,
                        lastSequence.incrementAndGet(),
                        fromMicros + micros(limit) + micros(GRACE)),
                vshard,
                command,
                limit,
                /* isShared= */ false);
    }

    /// Writes to a shard, once for all attempts with this id by any client.
    ///
    /// @param limit how long this call tries
    /// @return the outcome; never fails
    CompletableFuture<Outcome> submitOnce(SessionKey id, Bytes command, Duration limit) {
        return send(id, new VShardId(id.vShard()), command, limit, /* isShared= */ true);
    }

    /// Sends one attempt of a client that has chosen the key. A rejection concerns only this
    /// attempt: the client combines the outcomes of all (rule C2).
    public CompletableFuture<Outcome> attempt(
            SessionKey key, VShardId vshard, Bytes command, Duration limit) {
        return send(key, vshard, command, limit, /* isShared= */ false);
    }

    static void requireLimit(Duration limit) {
        if (limit.isNegative() || limit.compareTo(LIMIT_MAX) > 0) {
            throw new IllegalArgumentException(
                    "the time limit of a write must be between 0 and 30 minutes: " + limit);
        }
    }

    private CompletableFuture<Outcome> send(
            SessionKey key, VShardId vshard, Bytes command, Duration limit, boolean isShared) {
        HandlerScope.requireOutside(); // before the write is registered for retries
        Write write =
                new Write(
                        vshard,
                        new SessionCommand(key, command).encode(),
                        new WriteAttempts(scheduler.nanos(), limit.toNanos(), isShared));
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
        private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        private final Queue<CompletableFuture<Outcome>> sent = new ConcurrentLinkedQueue<>();

        Write(VShardId vshard, Bytes payload, WriteAttempts attempts) {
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
                    shards.submitOnce(vshard, payload, limit, Reach.FORWARD);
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
        }

        /// Cancels the attempts that are still open.
        void end() {
            open.remove(number);
            sent.forEach(attempt -> attempt.cancel(false));
        }
    }
}
