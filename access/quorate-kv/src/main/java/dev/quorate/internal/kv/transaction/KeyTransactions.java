package dev.quorate.internal.kv.transaction;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Code;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.WriteCodec;
import dev.quorate.internal.kv.state.StepKeys;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.node.GivingUp;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.node.transaction.SlotAccess;
import dev.quorate.internal.node.transaction.TransactionJob;
import dev.quorate.internal.node.transaction.TransactionJob.Mode;
import dev.quorate.internal.node.transaction.TransactionRunner;
import dev.quorate.internal.rows.fetch.KeyRead;
import dev.quorate.internal.rows.keyspace.Receivers;
import dev.quorate.internal.rows.keyspace.Semantics;
import dev.quorate.internal.transaction.LockSet;
import dev.quorate.internal.transaction.SlotBytes;
import dev.quorate.kv.command.QueryCodec;
import dev.quorate.node.RejectedException;
import dev.quorate.types.Bytes;
import dev.quorate.types.SlotSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.IntSupplier;

/// Turns requests into jobs for the node's transaction runner. Thread-safe.
public final class KeyTransactions {
    /// One instance, so that the jobs of all connections can share runs.
    @SuppressWarnings("UnnecessaryLambda")
    private static final Function<SlotAccess, StoreWorkspace> WORKSPACE = StoreWorkspace::new;

    private static final Duration STAGED = Duration.ofMinutes(1);

    /// Size of the queries that are logged with the locks.
    private static final int FIRST_READ_BYTES = 16 << 10;

    /// Size of the replies after which a job ends.
    private static final int REPLY_BYTES = 256 << 10;

    /// Fetches of undeclared keys after which a job ends, so that a pipeline of ordinary scripts
    /// does not come to lock all groups.
    private static final int JOB_FETCHES = 16;

    private final TransactionRunner runner;
    private final Scheduler scheduler;
    private final Duration deadline;
    private final ScriptReach scripts;
    private final PipelineMerger reads;
    private final PipelineMerger writes;
    private final Receivers receivers;
    private final IntSupplier clusterVersion;

    public KeyTransactions(
            TransactionRunner runner,
            Scheduler scheduler,
            Duration deadline,
            ScriptReach scripts,
            Receivers receivers,
            IntSupplier clusterVersion) {
        this.clusterVersion = clusterVersion;
        this.receivers = receivers;
        this.runner = runner;
        this.scheduler = scheduler;
        this.deadline = deadline;
        this.scripts = scripts;
        reads = new PipelineMerger(all -> runAsOne(all, deadline, () -> {}), scheduler);
        writes = new PipelineMerger(all -> runAsOne(all, deadline, () -> {}), scheduler);
    }

    /// Executes consecutive requests of a connection, in order.
    ///
    /// @param published runs before the result if they have published, in the group of the first
    ///   slot
    /// @return the replies to the first requests, at least one; the others were not executed. Fails
    ///   as [TransactionRunner#run]
    public CompletableFuture<List<Reply>> run(
            List<SlotRequest> requests, Duration time, Runnable published) {
        return time.equals(deadline) && PipelineMerger.accepts(requests, scripts)
                ? (isRead(requests) ? reads : writes).run(requests)
                : runAsOne(requests, time, published);
    }

    private static boolean isRead(List<SlotRequest> requests) {
        return requests.stream().map(SlotRequest::step).allMatch(StepKeys::isReadOnly);
    }

    private CompletableFuture<List<Reply>> runAsOne(
            List<SlotRequest> requests, Duration time, Runnable published) {
        boolean isRead = isRead(requests);
        var first = start(requests, isRead ? Mode.READ : Mode.SHARED, /* isLarge= */ false, time);
        CompletableFuture<List<Reply>> replies = GivingUp.on(first, new CompletableFuture<>());
        var _ =
                first.whenComplete((results, failure) -> {
                    // the size of a shared commit is not this request's fault
                    if (failure == null
                            ? results.isEmpty()
                            : (!isRead || requests.size() > 1) && hasCode(failure, Code.INVALID)) {
                        runAlone(requests.getFirst(), replies, published);
                    } else if (failure == null) {
                        replies.complete(repliesOf(requests, results, published));
                    } else {
                        replies.completeExceptionally(failure);
                    }
                });
        return replies;
    }

    /// Executes a request that is not small, or whose reply is not, for up to a minute.
    ///
    /// @param published as in [#run]
    public CompletableFuture<List<Reply>> runLarge(SlotRequest request, Runnable published) {
        List<SlotRequest> requests = List.of(request);
        Mode mode = StepKeys.isReadOnly(request.step()) ? Mode.READ : Mode.ALONE;
        var run = start(requests, mode, /* isLarge= */ true, STAGED);
        return GivingUp.on(run, run.thenApply(results -> repliesOf(requests, results, published)));
    }

    private void runAlone(
            SlotRequest request, CompletableFuture<List<Reply>> replies, Runnable published) {
        var _ =
                start(List.of(request), Mode.ALONE, /* isLarge= */ false, STAGED)
                        .whenComplete((results, failure) -> {
                            if (failure == null) {
                                replies.complete(repliesOf(List.of(request), results, published));
                            } else if (hasCode(failure, Code.TIMEOUT)) {
                                replies.complete(
                                        List.of(
                                                new Reply.Failure(
                                                        "ERR the value was not copied within "
                                                                + STAGED.toSeconds()
                                                                + " seconds, and nothing was"
                                                                + " changed: give both keys the"
                                                                + " same hash tag")));
                            } else {
                                replies.completeExceptionally(failure);
                            }
                        });
    }

    private static boolean hasCode(Throwable failure, Code code) {
        return causeOf(failure) instanceof RejectedException rejected
                && rejected.outcome().code() == code;
    }

    /// The exception with which a future was completed.
    public static Throwable causeOf(Throwable failure) {
        return failure instanceof CompletionException && failure.getCause() != null
                ? failure.getCause()
                : failure;
    }

    private List<Reply> repliesOf(
            List<SlotRequest> requests, List<StoreWorkspace.Result> results, Runnable published) {
        if (results.stream().anyMatch(StoreWorkspace.Result::hasPublished)) {
            published.run();
        }
        List<Reply> replies = new ArrayList<>(results.size());
        for (int i = 0; i < results.size(); i++) {
            scripts.ran(requests.get(i).step(), results.get(i).usedOtherSlots());
            replies.add(results.get(i).reply());
        }
        return replies;
    }

    private CompletableFuture<List<StoreWorkspace.Result>> start(
            List<SlotRequest> requests, Mode mode, boolean isLarge, Duration time) {
        Retries retries = new Retries(requests, isLarge, scheduler.nanos() + time.toNanos());
        retries.run(mode, SlotSet.NONE, time);
        return retries.results;
    }

    /// Repeats a job after [ExpiredMeanwhile], until its deadline.
    private final class Retries {
        private final CompletableFuture<List<StoreWorkspace.Result>> results =
                new CompletableFuture<>();
        private final List<SlotRequest> requests;
        private final boolean isLarge;
        private final long endNanos;

        Retries(List<SlotRequest> requests, boolean isLarge, long endNanos) {
            this.requests = requests;
            this.isLarge = isLarge;
            this.endNanos = endNanos;
        }

        void run(Mode mode, SlotSet undeclared, Duration time) {
            var job = submit(requests, mode, isLarge, undeclared, time);
            var _ = GivingUp.on(job, results);
            var _ =
                    job.whenComplete((all, failure) -> {
                        if (failure == null) {
                            results.complete(all);
                        } else if (causeOf(failure) instanceof ExpiredMeanwhile expired) {
                            retry(
                                    mode == Mode.ALONE || isLarge ? Mode.ALONE : Mode.SHARED,
                                    expired.slots);
                        } else {
                            results.completeExceptionally(failure);
                        }
                    });
        }

        private void retry(Mode mode, SlotSet used) {
            Duration left = Duration.ofNanos(endNanos - scheduler.nanos());
            if (left.isPositive()) {
                run(mode, used, left);
            } else {
                results.completeExceptionally(
                        new RejectedException(
                                new Outcome.Rejected(
                                        Code.TIMEOUT,
                                        Outcome.Retry.LATER,
                                        null,
                                        "keys expired while further ones were locked, and nothing"
                                                + " was changed; declare all keys of a script")));
            }
        }
    }

    /// @param undeclared slots to lock from the start, besides those that the requests name
    private CompletableFuture<List<StoreWorkspace.Result>> submit(
            List<SlotRequest> requests,
            Mode mode,
            boolean isLarge,
            SlotSet undeclared,
            Duration time) {
        List<KeyRead> reads = new ArrayList<>();
        for (SlotRequest request : requests) {
            reads.addAll(isLarge ? List.of() : RequestReads.of(request.step()));
        }
        List<SlotBytes> firstReads = new ArrayList<>(reads.size());
        int bytes = 0;
        for (KeyRead read : reads) {
            bytes += read.encoded().content().length();
            if (bytes <= FIRST_READ_BYTES) {
                firstReads.add(read.encoded());
            }
        }
        AtomicInteger stagedStamps = new AtomicInteger();
        Function<StoreWorkspace, List<StoreWorkspace.Result>> body =
                workspace -> {
                    if (mode == Mode.ALONE) {
                        workspace.allowStaging(stagedStamps);
                    }
                    workspace.countWith(receivers);
                    workspace.follow(new Semantics(clusterVersion.getAsInt()));
                    if (isLarge) {
                        workspace.fetchMany(RequestReads.of(requests.getFirst().step()));
                    } else {
                        workspace.fetch(reads);
                    }
                    return execute(requests, mode, isLarge, workspace);
                };
        return runner.run(
                new TransactionJob<>(
                        mode,
                        requests.getFirst().slot(),
                        mode == Mode.ALONE || !undeclared.isEmpty()
                                ? LockSet.of(slotsOf(requests).union(undeclared))
                                : locksOf(requests, reads),
                        firstReads,
                        WORKSPACE,
                        body,
                        time,
                        results ->
                                requests.stream()
                                        .limit(results.size())
                                        .map(one -> served(one, isLarge))
                                        .toList(),
                        /* awaitsResult= */ true));
    }

    /// @param reads one for each named key; none for a large request, which thus locks whole slots
    private LockSet locksOf(List<SlotRequest> requests, List<KeyRead> reads) {
        return requests.stream().map(SlotRequest::step).allMatch(StepKeys::namesAllKeys)
                ? StepKeys.locksOf(
                        reads.stream().map(read -> read.query().key()).toList(), slotsOf(requests))
                : LockSet.of(slotsOf(requests));
    }

    private static SlotSet slotsOf(List<SlotRequest> requests) {
        return SlotSet.of(
                requests.stream()
                        .flatMapToInt(one -> Arrays.stream(one.slots().toArray()))
                        .toArray());
    }

    /// A large request counts without its size, for which it would have to be copied.
    private static TransactionJob.ServedRequest served(SlotRequest request, boolean isLarge) {
        Bytes encoded =
                isLarge
                        ? Bytes.EMPTY
                        : switch (request.step()) {
                            case KvWrite.Step.Change change -> WriteCodec.encode(change.write());
                            case KvWrite.Step.Ask ask -> QueryCodec.encode(ask.query());
                        };
        return new TransactionJob.ServedRequest(
                request.slot(), !StepKeys.isReadOnly(request.step()), encoded.length());
    }

    private List<StoreWorkspace.Result> execute(
            List<SlotRequest> requests, Mode mode, boolean isLarge, StoreWorkspace workspace) {
        int home = requests.getFirst().slot();
        SlotAccess access = workspace.access();
        List<StoreWorkspace.Result> results = new ArrayList<>(requests.size());
        long bytes = 0;
        int fetches = 0;
        for (SlotRequest request : requests) {
            // the log time of an idle group is old; a read uses the clock only for TTL and the like
            long micros =
                    mode == Mode.READ
                            ? Math.max(access.nextMicros(), scheduler.wallMicros())
                            : access.nextMicros();
            StoreWorkspace.Result result =
                    workspace.execute(request, home, micros, isLarge, mode != Mode.READ);
            if (result == null) {
                break;
            }
            results.add(result);
            fetches += workspace.undeclaredFetches();
            bytes += Reply.sizeBytes(result.reply());
            // later requests must not overtake one that runs again
            if (bytes > REPLY_BYTES
                    || fetches >= JOB_FETCHES
                    || workspace.isFull()
                    || result.reply() instanceof Reply.TooLarge) {
                break;
            }
        }
        return results;
    }
}
