package dev.quorate.kv.server;

import dev.quorate.kv.client.LiveCounters;
import dev.quorate.kv.client.PendingAnswer;
import dev.quorate.kv.command.Reply;
import dev.quorate.kv.handler.CommandDispatcher;
import dev.quorate.kv.route.PartialAnswers;
import dev.quorate.kv.route.Plan;
import dev.quorate.kv.route.ShardOrder;
import dev.quorate.kv.route.ShardRoute;
import dev.quorate.node.WriteTimes;
import dev.quorate.types.KeySlot;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Executes the commands of one connection on the cluster. The only layer that retries them. Owned
/// by the connection's event loop.
final class ShardCommands {
    /// Pauses before retries. They double each time, because retries at a fixed rate would keep an
    /// overloaded node overloaded.
    private static final long RETRY_NANOS_MIN = 5_000_000;

    private static final long RETRY_NANOS_MAX = 400_000_000;

    /// A paused vShard may accept writes for short times only.
    private static final long PAUSED_NANOS_MAX = 25_000_000;

    private final CommandDispatcher dispatcher;
    private final ShardRoute route;
    private final Executor loop;
    private final ShardOrder<Part> order = new ShardOrder<>(this::send);
    private boolean isRetryPlanned;
    private long retryNanos = RETRY_NANOS_MIN;

    /// @param loop runs a task on the event loop, and [#start] after it
    ShardCommands(CommandDispatcher dispatcher, Executor loop) {
        this.dispatcher = dispatcher;
        this.route = dispatcher.route();
        this.loop = loop;
    }

    /// Command for one vShard: a whole request, or a part of one.
    private final class Part implements ShardOrder.Command {
        private final Plan.OnShard plan;
        private final PendingAnswer request;
        private final boolean allowReplica;
        private final @Nullable PartialAnswers answers;
        private final int number;

        /// @param answers null if the command is a whole request
        Part(
                Plan.OnShard plan,
                PendingAnswer request,
                boolean allowReplica,
                @Nullable PartialAnswers answers,
                int number) {
            this.plan = plan;
            this.request = request;
            this.allowReplica = allowReplica;
            this.answers = answers;
            this.number = number;
            LiveCounters counters = dispatcher.liveCounters();
            (plan instanceof Plan.Read ? counters.reads : counters.writes).increment();
        }

        @Override
        public int vshard() {
            return plan.slot() / KeySlot.PER_VSHARD;
        }

        @Override
        public boolean isWrite() {
            return plan instanceof Plan.Write;
        }

        @Override
        public boolean givesUp(Reply.Unserved refusal, long refusedNanos) {
            boolean isLate =
                    Math.min(refusedNanos, request.ageNanos()) >= dispatcher.retryNanos(refusal);
            if (isLate) {
                settle(refusal);
            }
            return isLate;
        }

        private boolean joins(WriteBatch batch) {
            return plan instanceof Plan.Write write && batch.add(write, request);
        }

        /// Only the parts of a read wait for memory: those of a divided write have small replies.
        private CompletableFuture<Reply> start() {
            return answers == null || isWrite() ? execute() : answers.start(number, this::execute);
        }

        private CompletableFuture<Reply> execute() {
            return switch (plan) {
                case Plan.Write(int slot, var write) -> route.write(slot, write, request);
                case Plan.Read(int slot, var query) -> route.read(slot, query, allowReplica);
            };
        }

        private void settle(Reply reply) {
            if (answers != null) {
                answers.answered(number, reply);
            }
            Reply whole = answers == null ? reply : answers.whole();
            if (whole != null) {
                request.answer(whole);
            }
        }
    }

    /// Queues a request for one vShard.
    void add(Plan.OnShard plan, PendingAnswer request, boolean allowReplica) {
        order.enter(new Part(plan, request, allowReplica, null, 0));
    }

    /// Queues a request for several vShards.
    void add(Plan.Split split, PendingAnswer request, boolean allowReplica) {
        PartialAnswers answers = new PartialAnswers(split, dispatcher.options().valueBytesMax());
        for (int part = 0; part < split.parts().size(); part++) {
            order.enter(new Part(split.parts().get(part), request, allowReplica, answers, part));
        }
    }

    /// Sends the queued commands that need not wait.
    void start() {
        order.start();
        if (order.isRefusing() && !isRetryPlanned) {
            isRetryPlanned = true;
            later(() -> {
                isRetryPlanned = false;
                order.retry();
            });
        }
    }

    private void later(Runnable retry) {
        route.scheduler().after(retryNanos, () -> loop.execute(retry));
        retryNanos = Math.min(RETRY_NANOS_MAX, 2 * retryNanos);
    }

    private int send(Iterator<Part> waiting, int most) {
        Part first = waiting.next();
        int batched = first.isWrite() && waiting.hasNext() ? sendBatch(first, waiting, most) : 0;
        if (batched == 0) {
            await(List.of(first), first.start(), List::of);
        }
        return Math.max(1, batched);
    }

    /// @return the number of writes that were sent; 0 if none can join the first
    private int sendBatch(Part first, Iterator<Part> waiting, int most) {
        WriteBatch batch = new WriteBatch(route.version());
        List<Part> parts = new ArrayList<>();
        for (Part next = first;
                next != null && parts.size() < most && next.joins(batch);
                next = waiting.hasNext() ? waiting.next() : null) {
            parts.add(next);
        }
        if (parts.size() < 2) {
            return 0;
        }
        Consumer<WriteTimes> measured = times -> parts.forEach(part -> part.request.accept(times));
        await(parts, route.write(first.plan.slot(), batch.entry(), measured), batch::replies);
        return parts.size();
    }

    private void await(
            List<Part> parts, CompletableFuture<Reply> sent, Function<Reply, List<Reply>> split) {
        for (Part part : parts) {
            part.request.underWay(sent, !part.isWrite());
        }
        var _ =
                sent.whenComplete((reply, failure) ->
                        loop.execute(() -> ended(parts, orUnknown(reply, failure), split)));
    }

    private void ended(List<Part> parts, Reply reply, Function<Reply, List<Reply>> split) {
        Reply.Unserved refusal = refusalIn(reply);
        if (refusal != null) {
            order.refused(parts, refusal, route.scheduler().nanos());
        } else {
            List<Reply> replies = split.apply(reply);
            for (int i = 0; i < replies.size(); i++) {
                parts.get(i).settle(replies.get(i));
            }
            order.done(parts, replies.size());
        }
        Part first = parts.getFirst();
        if (first.answers != null && !first.isWrite()) {
            first.answers.ended(first.number);
        }
    }

    /// The reply if it is a temporary refusal, otherwise null. Adjusts the pause before retries.
    private Reply.@Nullable Unserved refusalIn(Reply reply) {
        if (!(reply instanceof Reply.Unserved refusal && refusal.isTemporary())) {
            retryNanos = RETRY_NANOS_MIN;
            return null;
        }
        retryNanos =
                Reply.Unserved.Cause.PAUSED.explains(refusal)
                        ? Math.min(retryNanos, PAUSED_NANOS_MAX)
                        : Math.max(retryNanos, PAUSED_NANOS_MAX);
        return refusal;
    }

    /// Runs a request while no other one is in flight.
    ///
    /// @param ended runs when the request has its reply
    void runAlone(Plan.Exclusive plan, PendingAnswer request, Runnable ended) {
        attempt(plan, request, Long.MAX_VALUE, ended);
    }

    /// @param refusedAtNanos age of the request at its first refusal
    private void attempt(
            Plan.Exclusive plan, PendingAnswer request, long refusedAtNanos, Runnable ended) {
        CompletableFuture<Reply> sent = plan.action().get();
        request.underWay(sent, plan.isRead());
        Consumer<Reply> replied =
                reply -> {
                    Reply.Unserved refusal = refusalIn(reply);
                    long sinceNanos = Math.min(refusedAtNanos, request.ageNanos());
                    if (refusal != null
                            && request.ageNanos() - sinceNanos < dispatcher.retryNanos(refusal)) {
                        later(() -> attempt(plan, request, sinceNanos, ended));
                    } else {
                        request.answer(reply);
                        ended.run();
                    }
                };
        var _ =
                sent.whenComplete((reply, failure) ->
                        loop.execute(() -> replied.accept(orUnknown(reply, failure))));
    }

    private static Reply orUnknown(@Nullable Reply reply, @Nullable Throwable failure) {
        return reply != null ? reply : Reply.Unserved.unknown("the node failed: " + failure);
    }
}
