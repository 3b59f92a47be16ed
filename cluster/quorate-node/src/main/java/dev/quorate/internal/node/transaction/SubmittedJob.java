package dev.quorate.internal.node.transaction;

import dev.quorate.api.Outcome;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.node.RejectedException;
import dev.quorate.node.UnknownException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A job in progress, and the result of its latest run, which is withheld until it is confirmed
/// (rule R31).
final class SubmittedJob<W extends Workspace, R extends @Nullable Object> {
    /// The end of a body.
    ///
    /// @param publish completes the job with its result or exception
    record Ending(boolean hasThrown, Runnable publish) {}

    final long id;
    final TransactionJob<W, R> request;
    final long sinceNanos;
    final long deadlineNanos;
    final CompletableFuture<R> result = new CompletableFuture<>();
    private long latestRun;
    private @Nullable Ending latest;

    SubmittedJob(long id, TransactionJob<W, R> request, long sinceNanos, Duration deadline) {
        this.id = id;
        this.request = request;
        this.sinceNanos = sinceNanos;
        deadlineNanos = sinceNanos + deadline.toNanos();
    }

    /// Runs the body, and undoes its changes if it throws.
    @SuppressWarnings(
            "unchecked") // jobs share a run only if the same function creates their workspaces
    Ending run(Workspace workspace, UserCode code) {
        workspace.savepoint();
        return code.call(
                "a transaction body",
                () -> {
                    R value = request.body().apply((W) workspace);
                    return new Ending(false, () -> result.complete(value));
                },
                failure -> {
                    workspace.rollBack();
                    return failed(failure);
                });
    }

    Ending failed(Throwable failure) {
        return new Ending(true, () -> result.completeExceptionally(failure));
    }

    /// A discarded run may end after its successor.
    synchronized void record(long run, Ending ending) {
        if (run >= latestRun) {
            latestRun = run;
            latest = ending;
        }
    }

    private synchronized Ending latest() {
        return Objects.requireNonNull(latest);
    }

    /// Completes the job.
    ///
    /// @param failure null if its latest run is confirmed
    void end(@Nullable Outcome failure) {
        switch (failure) {
            case Outcome.Rejected refusal ->
                    result.completeExceptionally(new RejectedException(refusal));
            case Outcome.Unknown(String sentence) ->
                    result.completeExceptionally(new UnknownException(sentence));
            case null, default -> latest().publish().run();
        }
    }
}
