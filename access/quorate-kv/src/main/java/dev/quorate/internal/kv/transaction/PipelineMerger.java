package dev.quorate.internal.kv.transaction;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.state.DataRequests;
import dev.quorate.internal.kv.state.StepKeys;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.kv.command.DataCall;
import dev.quorate.node.UnknownException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// Joins the pipelines of several connections into one transaction. A transaction costs two log
/// entries, or two queries, in each of its groups, whatever the number of its keys there.
///
/// A pipeline starts at once if no other is running; otherwise it waits for that one, but only for
/// a moment. Thread-safe.
final class PipelineMerger {
    /// Shorter pipelines use few groups, and would come to depend on others.
    private static final int COMMANDS_MIN = 4;

    private static final int COMMANDS_MAX = 256;
    private static final long WAIT_NANOS = 10_000_000;

    /// After a failure, pipelines run separately for this long: each then waits only for its own
    /// groups.
    private static final long SEPARATE_NANOS = 10_000_000_000L;

    private record Pipeline(List<SlotRequest> requests, CompletableFuture<List<Reply>> replies) {}

    private final Function<List<SlotRequest>, CompletableFuture<List<Reply>>> runner;
    private final Scheduler scheduler;

    // guarded by this
    private List<Pipeline> waiting = new ArrayList<>();
    private int waitingCommands;
    private int running;
    private long started;
    private long separateUntilNanos;

    /// @param runner as [KeyTransactions#run]
    PipelineMerger(
            Function<List<SlotRequest>, CompletableFuture<List<Reply>>> runner,
            Scheduler scheduler) {
        this.runner = runner;
        this.scheduler = scheduler;
        separateUntilNanos = scheduler.nanos();
    }

    /// Whether requests may share a transaction with those of other connections. They must be
    /// single commands that cannot publish, since messages go to the group of the first slot.
    static boolean accepts(List<SlotRequest> requests, ScriptReach scripts) {
        return requests.size() >= COMMANDS_MIN
                && requests.stream()
                        .allMatch(request -> {
                            DataCall call = StepKeys.callOf(request.step());
                            return request.slots().size() == 1
                                    && !(request.step()
                                            instanceof KvWrite.Step.Change(KvWrite.Transaction _))
                                    && scripts.of(request.step()) == ScriptReach.Use.NO_SCRIPT
                                    && !StepKeys.hasPatterns(request.step())
                                    && (call == null
                                            || DataRequests.specOf(call).group()
                                                    != CommandGroup.PUBSUB);
                        });
    }

    /// As [KeyTransactions#run].
    CompletableFuture<List<Reply>> run(List<SlotRequest> requests) {
        Pipeline pipeline = new Pipeline(requests, new CompletableFuture<>());
        boolean isFirst;
        boolean starts;
        long number;
        synchronized (this) {
            isFirst = waiting.isEmpty();
            waiting.add(pipeline);
            waitingCommands += requests.size();
            starts =
                    running == 0
                            || waitingCommands >= COMMANDS_MAX
                            || scheduler.nanos() - separateUntilNanos < 0;
            number = started;
        }
        if (starts) {
            start(number);
        } else if (isFirst) {
            scheduler.after(WAIT_NANOS, () -> start(number));
        }
        return pipeline.replies();
    }

    /// Starts the waiting pipelines, unless the transaction of this number has started already.
    private void start(long number) {
        List<Pipeline> all;
        synchronized (this) {
            if (number != started || waiting.isEmpty()) {
                return;
            }
            all = waiting;
            waiting = new ArrayList<>();
            waitingCommands = 0;
            started++;
            running++;
        }
        var _ =
                runner.apply(all.stream().flatMap(one -> one.requests().stream()).toList())
                        .whenComplete((replies, failure) -> {
                            start(ended(failure != null));
                            if (failure == null) {
                                share(all, replies);
                            } else {
                                all.forEach(one -> fail(one, failure, all.size() > 1));
                            }
                        });
    }

    private synchronized long ended(boolean hasFailed) {
        running--;
        if (hasFailed) {
            separateUntilNanos = scheduler.nanos() + SEPARATE_NANOS;
        }
        return started;
    }

    private void share(List<Pipeline> all, List<Reply> replies) {
        int from = 0;
        for (Pipeline one : all) {
            int to = Math.min(replies.size(), from + one.requests().size());
            if (to > from) {
                one.replies().complete(replies.subList(from, to));
            } else {
                runSeparately(one); // the transaction has ended before it
            }
            from = to;
        }
    }

    private void fail(Pipeline one, Throwable failure, boolean wasShared) {
        Throwable cause = KeyTransactions.causeOf(failure);
        boolean mayHaveEffect =
                cause instanceof UnknownException || cause instanceof CancellationException;
        if (wasShared && !mayHaveEffect) {
            runSeparately(one); // the cause may be a command of another connection
        } else {
            one.replies().completeExceptionally(failure);
        }
    }

    private void runSeparately(Pipeline one) {
        var _ =
                runner.apply(one.requests())
                        .whenComplete((replies, failure) -> {
                            if (failure == null) {
                                one.replies().complete(replies);
                            } else {
                                one.replies().completeExceptionally(failure);
                            }
                        });
    }
}
