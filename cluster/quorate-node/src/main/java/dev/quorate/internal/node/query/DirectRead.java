package dev.quorate.internal.node.query;

import dev.quorate.api.Outcome;
import dev.quorate.internal.query.BoundedOperation;
import dev.quorate.internal.read.ViewRequest;
import dev.quorate.internal.views.GroupState;
import dev.quorate.query.Gathered;
import dev.quorate.query.QueryFailure;
import dev.quorate.query.Receipt;
import dev.quorate.query.TableScan;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardSet;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Runs a [BoundedOperation] on this node's replica of the one group that has all its vShards.
/// Request and result stay objects (rule P6).
final class DirectRead<Q, P> {
    private static final Outcome ABANDONED = new Outcome.Unknown("the caller does not wait");

    private final QueryHost host;
    private final QueryOptions options;
    private final BoundedOperation<?, Q, P> operation;
    private final Q request;
    private final CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    private volatile @Nullable Served<P> served;
    private volatile boolean isBehind;

    /// Stays set if the run is detached from the lane. It would be as slow again.
    private volatile boolean isRunning;

    private record Served<P>(P value, List<TableScan> scans) {}

    /// How the read has ended.
    sealed interface Ending<P> {}

    /// @param isSettled see [ViewRequest.Lend#SETTLED]
    record Read<P>(Gathered.Complete<P> result, boolean isSettled) implements Ending<P> {}

    /// The replica cannot run the operation on its lane, or lacks some of the vShards.
    record Exceeded<P>() implements Ending<P> {}

    /// See [BoundedOperation#behind].
    record Behind<P>() implements Ending<P> {}

    /// The replica has not confirmed the read in time.
    record Unanswered<P>() implements Ending<P> {}

    DirectRead(
            QueryHost host, QueryOptions options, BoundedOperation<?, Q, P> operation, Q request) {
        this.host = host;
        this.options = options;
        this.operation = operation;
        this.request = request;
    }

    /// Blocks for the result.
    Ending<P> run(GroupId group, Duration limit) {
        long sinceNanos = host.scheduler().nanos();
        host.directReads.add(new DirectReads.Target(group, options.level, options.vshards), this);
        if (!(await(limit) instanceof Outcome.Applied applied)) {
            return new Unanswered<>();
        }
        Served<P> own = served;
        if (own == null
                || applied.result().isEmpty()
                || applied.stampMicros() < options.notBeforeMicros(options.vshards)) {
            return isBehind ? new Behind<>() : new Exceeded<>();
        }
        Receipt.Part part =
                new Receipt.Part(
                        group,
                        options.vshards,
                        host.view().self(),
                        applied.at(),
                        applied.stampMicros(),
                        host.scheduler().nanos() - sinceNanos);
        return new Read<>(
                new Gathered.Complete<>(
                        own.value(),
                        new Receipt(List.of(part), 0, 0, own.scans(), /* tookLocks= */ false)),
                applied.result().equals(ViewRequest.Lend.SETTLED));
    }

    private @Nullable Outcome await(Duration limit) {
        try {
            return host.scheduler().get(outcome, limit);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw RunningQuery.interrupted();
        } catch (ExecutionException | TimeoutException _) {
            return null;
        } finally {
            var _ = outcome.complete(ABANDONED);
        }
    }

    /// Runs it on the lane, perhaps again.
    void read(GroupState state, VShardSet mask) {
        served = null;
        isBehind = false;
        if (isRunning || outcome.isDone() || !mask.containsAll(options.vshards)) {
            return;
        }
        LaneBudget budget =
                new LaneBudget(host.resources.bytesMax(options.memoryBytes), options.traceContext);
        isRunning = true;
        try {
            served = new Served<>(operation.run(state, mask, request, budget), budget.scans);
        } catch (QueryFailure failure) {
            isBehind = BoundedOperation.isBehind(failure);
        }
        isRunning = false;
    }

    /// The group has answered the request in which it has run.
    void answered(Outcome answer) {
        var _ = outcome.complete(answer);
    }
}
