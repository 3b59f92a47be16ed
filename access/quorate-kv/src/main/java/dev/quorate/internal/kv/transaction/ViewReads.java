package dev.quorate.internal.kv.transaction;

import dev.quorate.internal.kv.command.KvWrite.Step;
import dev.quorate.internal.kv.state.StepKeys;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.node.GivingUp;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.internal.node.call.view.SlotViews;
import dev.quorate.internal.node.transaction.TransactionRunner;
import dev.quorate.kv.command.KvQuery;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/// Executes `MGET`, `EXISTS` and `TOUCH` of many keys on views, so that writers wait only while the
/// views open (ADR 46). Thread-safe.
///
/// ```
/// read locks ─ a key expires between the groups' times ─► write locks ─► reply
///      └─ a view is lost, or a value is too long ───────────┴─► an ordinary transaction
/// ```
public final class ViewReads {
    /// For the locks of a large request, as for its transaction.
    private static final Duration LARGE_TIME = Duration.ofMinutes(1);

    /// Sizes, which a simulator reduces.
    ///
    /// @param keysMin shorter reads first try without log entries
    /// @param pageBytes of one request to a group, and of its reply
    public record Sizes(int keysMin, int pageBytes) {
        /// The sizes of a real node.
        public static final Sizes DEFAULT = new Sizes(4_096, 1 << 20);
    }

    private final ServedCluster cluster;
    private final TransactionRunner runner;
    private volatile Sizes sizes = Sizes.DEFAULT;

    public ViewReads(ServedCluster cluster, TransactionRunner runner) {
        this.cluster = cluster;
        this.runner = runner;
    }

    /// Replaces the sizes.
    public void limit(Sizes other) {
        sizes = other;
    }

    /// Like [KeyTransactions#run]. A read of many keys runs alone.
    ///
    /// @param others executes requests as a transaction
    public CompletableFuture<List<Reply>> run(
            List<SlotRequest> requests,
            Duration time,
            Function<List<SlotRequest>, CompletableFuture<List<Reply>>> others) {
        if (accepts(requests.getFirst())) {
            return new Call(
                            requests.getFirst(),
                            /* isLarge= */ false,
                            time,
                            () -> others.apply(requests.subList(0, 1)))
                    .start();
        }
        int count = 1;
        while (count < requests.size() && !accepts(requests.get(count))) {
            count++;
        }
        return others.apply(requests.subList(0, count));
    }

    /// Like [KeyTransactions#runLarge].
    ///
    /// @param other executes the request as a transaction
    public CompletableFuture<List<Reply>> runLarge(
            SlotRequest request, Supplier<CompletableFuture<List<Reply>>> other) {
        return accepts(request)
                ? new Call(request, /* isLarge= */ true, LARGE_TIME, other).start()
                : other.get();
    }

    private boolean accepts(SlotRequest request) {
        return request.step() instanceof Step.Ask(KvQuery query)
                && (query instanceof KvQuery.GetMany || query instanceof KvQuery.Exists)
                && StepKeys.of(request.step()).size() >= sizes.keysMin()
                && cluster.queries() != null
                // locks need room in the logs, and reads must go on without it
                && request.slots().vshards().stream()
                        .allMatch(vshard -> cluster.growthRefusal(vshard) == null);
    }

    /// One request over all its attempts.
    private final class Call {
        private final CompletableFuture<List<Reply>> replies = new CompletableFuture<>();
        private final SlotRequest request;
        private final boolean isLarge;
        private final Duration time;
        private final Supplier<CompletableFuture<List<Reply>>> transaction;

        Call(
                SlotRequest request,
                boolean isLarge,
                Duration time,
                Supplier<CompletableFuture<List<Reply>>> transaction) {
            this.request = request;
            this.isLarge = isLarge;
            this.time = time;
            this.transaction = transaction;
        }

        CompletableFuture<List<Reply>> start() {
            attempt(SlotViews.Locks.READ);
            return replies;
        }

        private void attempt(SlotViews.Locks locks) {
            var opened = SlotViews.open(cluster, runner, request.slots(), locks, time);
            var _ = GivingUp.on(opened, replies);
            var _ =
                    opened.thenAcceptAsync(this::read, cluster.scheduler()::spawn)
                            .whenComplete((_, failure) -> {
                                if (failure != null) {
                                    replies.completeExceptionally(failure);
                                }
                            });
        }

        private void read(SlotViews views) {
            ViewLookups.Result result;
            try (views) {
                result =
                        new ViewLookups(views, request, isLarge, sizes.pageBytes(), replies::isDone)
                                .run(cluster.scheduler());
            }
            switch (result) {
                case ViewLookups.Result.Answered(Reply reply) -> replies.complete(List.of(reply));
                case ViewLookups.Result.Expired _ -> attempt(SlotViews.Locks.WRITE);
                case ViewLookups.Result.Unread _ -> {
                    if (!replies.isDone()) {
                        GivingUp.relay(transaction.get(), replies);
                    }
                }
            }
        }
    }
}
