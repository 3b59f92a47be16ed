package dev.quorate.internal.kv.route;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.session.SessionCommand;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.session.SessionTable;
import dev.quorate.internal.session.WriteAttempts;
import dev.quorate.node.Shards;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/// Sends writes to a leader on another node as session writes (rule R20), and repeats them while
/// their outcome is unknown. A client therefore gets its reply also if that leader fails.
///
/// The kept results share their budget with transactions, so they have an allowance. Beyond it, and
/// if a group does not take session writes, writes are sent once. Thread-safe.
final class ForwardedWrites {
    /// Average size of the results that the groups keep for this sender.
    static final long KEPT_BYTES_MAX = 8 << 20;

    /// How far the allowance may be used in advance, and the pause after a refusal.
    static final long ADVANCE_NANOS = 1_000_000_000;

    private final Shards shards;
    private final Scheduler scheduler;
    private final Duration deadline;
    private final long clientHigh;
    private final long clientLow;
    private final AtomicLong lastSequence = new AtomicLong();

    /// The time until which the allowance is used.
    private final AtomicLong usedUntilNanos;

    ForwardedWrites(Shards shards, Scheduler scheduler, Duration deadline) {
        this.shards = shards;
        this.scheduler = scheduler;
        this.deadline = deadline;
        clientHigh = scheduler.randomId();
        clientLow = scheduler.randomId();
        usedUntilNanos = new AtomicLong(scheduler.nanos());
    }

    /// Replicates a command that writes to one vShard. A rejection is certain, and is not retried.
    ///
    /// @param ordinary sends it without a session
    CompletableFuture<Outcome> submit(
            VShardId vshard, Bytes command, Supplier<CompletableFuture<Outcome>> ordinary) {
        if (usedUntilNanos.get() - scheduler.nanos() > ADVANCE_NANOS) {
            return ordinary.get();
        }
        Write write = new Write(vshard, command);
        return write.advance()
                .thenCompose(outcome -> {
                    if (outcome instanceof Outcome.Applied applied) {
                        use(costNanos(write.notAfterMicros, applied));
                    } else if (mayConcernSession(outcome)) {
                        use(2 * ADVANCE_NANOS);
                        return ordinary.get();
                    }
                    return CompletableFuture.completedFuture(outcome);
                });
    }

    /// Whether the group may lack room for the result, or its log time is far from this node's.
    private static boolean mayConcernSession(Outcome outcome) {
        return outcome instanceof Outcome.Rejected rejected
                && (rejected.code() == Outcome.Code.OVERLOADED
                        || rejected.code() == Outcome.Code.EXPIRED
                        || rejected.code() == Outcome.Code.INVALID);
    }

    /// The time for which a result uses the whole allowance.
    private static long costNanos(long notAfterMicros, Outcome.Applied applied) {
        double share =
                (double) (SessionTable.ROW_BYTES + applied.result().length()) / KEPT_BYTES_MAX;
        return (long)
                (share * TimeUnit.MICROSECONDS.toNanos(notAfterMicros - applied.stampMicros()));
    }

    /// Uses the allowance. Requests that were in flight together suspend it for at most the time
    /// for which their results are kept.
    private void use(long nanos) {
        long now = scheduler.nanos();
        long most = 2 * ADVANCE_NANOS + deadline.toNanos();
        usedUntilNanos.updateAndGet(
                until -> now + Math.min(most, Math.max(0, until - now) + nanos));
    }

    /// The attempts of one write, one after another: the core sends an open one to a new leader.
    private final class Write {
        private final VShardId vshard;
        private final long notAfterMicros;
        private final Bytes payload;
        private final WriteAttempts attempts;
        private boolean isInDoubt;

        Write(VShardId vshard, Bytes command) {
            this.vshard = vshard;
            notAfterMicros = scheduler.wallMicros() + TimeUnit.MICROSECONDS.convert(deadline);
            SessionKey key =
                    new SessionKey(
                            vshard.value(),
                            clientHigh,
                            clientLow,
                            lastSequence.incrementAndGet(),
                            notAfterMicros);
            payload = new SessionCommand(key, command).encode();
            attempts =
                    new WriteAttempts(scheduler.nanos(), deadline.toNanos(), /* isShared= */ false);
        }

        CompletableFuture<Outcome> advance() {
            return switch (attempts.next(scheduler.nanos())) {
                case WriteAttempts.Send(long limitNanos) ->
                        shards.submitOnce(
                                        vshard,
                                        payload,
                                        Duration.ofNanos(limitNanos),
                                        Reach.FORWARD)
                                .thenCompose(this::answered);
                case WriteAttempts.Pause(long nanos) -> {
                    CompletableFuture<Boolean> passed = new CompletableFuture<>();
                    scheduler.after(nanos, () -> passed.complete(true));
                    yield passed.thenCompose(_ -> advance());
                }
                case WriteAttempts.Finish(Outcome last) -> CompletableFuture.completedFuture(last);
            };
        }

        private CompletableFuture<Outcome> answered(Outcome outcome) {
            isInDoubt |= outcome instanceof Outcome.Unknown;
            if (!isInDoubt) {
                return CompletableFuture.completedFuture(outcome);
            }
            attempts.answered(scheduler.nanos(), outcome, scheduler::randomId);
            if (!shards.isOpen()) {
                attempts.stop();
            }
            return advance();
        }
    }
}
