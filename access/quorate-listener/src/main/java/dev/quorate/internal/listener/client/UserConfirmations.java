package dev.quorate.internal.listener.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Shares linearizable reads of group 0 among clients that log in. One read runs at a time, and
/// serves only those who asked before it began. Thread-safe.
public final class UserConfirmations {
    /// How long clients that have logged in are served without a confirmation.
    public static final long RECENT_NANOS = 10_000_000_000L;

    /// After a failed read clients are refused at once for this long, so that a pipeline does not
    /// wait once per command.
    public static final long REFUSE_NANOS = 200_000_000;

    private static final Logger LOG = LoggerFactory.getLogger(UserConfirmations.class);

    private final BooleanSupplier read;
    private final UserStore.Unconfirmed policy;
    private final Executor executor;
    private final LongSupplier nanos;
    private @Nullable CompletableFuture<Boolean> waiting;
    private boolean isRunning;
    private boolean hasFailed;
    private long failedNanos;
    private volatile boolean wasConfirmed;
    private volatile long confirmedNanos;

    /// @param read blocks; returns whether this node's view is current
    /// @param executor runs the reads in another thread
    /// @param nanos a monotonic clock
    public UserConfirmations(
            BooleanSupplier read,
            UserStore.Unconfirmed policy,
            Executor executor,
            LongSupplier nanos) {
        this.read = read;
        this.policy = policy;
        this.executor = executor;
        this.nanos = nanos;
    }

    /// See [UserStore#confirm].
    public synchronized CompletableFuture<Boolean> next() {
        CompletableFuture<Boolean> result = waiting == null ? new CompletableFuture<>() : waiting;
        waiting = result;
        if (!isRunning) {
            isRunning = true;
            executor.execute(this::run);
        }
        boolean isDecided =
                hasFailed && (usesLastKnown() || nanos.getAsLong() - failedNanos < REFUSE_NANOS);
        return isDecided ? CompletableFuture.completedFuture(usesLastKnown()) : result;
    }

    /// See [UserStore#isRecent].
    public boolean isRecent() {
        return usesLastKnown()
                || (wasConfirmed && nanos.getAsLong() - confirmedNanos < RECENT_NANOS);
    }

    private boolean usesLastKnown() {
        return policy == UserStore.Unconfirmed.LAST_KNOWN && wasConfirmed;
    }

    private void run() {
        for (var round = take(); round != null; round = take()) {
            long beganNanos = nanos.getAsLong();
            if (read.getAsBoolean()) {
                confirmed(beganNanos);
                round.complete(true);
            } else {
                // those who came meanwhile do not wait for a second failure
                CompletableFuture<Boolean> later = failed();
                round.complete(usesLastKnown());
                if (later != null) {
                    later.complete(usesLastKnown());
                }
            }
        }
    }

    private synchronized @Nullable CompletableFuture<Boolean> take() {
        CompletableFuture<Boolean> round = waiting;
        waiting = null;
        isRunning = round != null;
        return round;
    }

    private synchronized void confirmed(long beganNanos) {
        if (hasFailed) {
            LOG.info("Redis users are confirmed by group 0 again");
        }
        hasFailed = false;
        confirmedNanos = beganNanos;
        wasConfirmed = true;
    }

    private synchronized @Nullable CompletableFuture<Boolean> failed() {
        if (!hasFailed) {
            LOG.warn(
                    "Redis clients are {}: group 0 does not confirm the users",
                    usesLastKnown() ? "admitted as the last known users" : "refused");
        }
        hasFailed = true;
        failedNanos = nanos.getAsLong();
        CompletableFuture<Boolean> later = waiting;
        waiting = null;
        return later;
    }
}
