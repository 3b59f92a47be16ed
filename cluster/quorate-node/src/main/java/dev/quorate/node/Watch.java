package dev.quorate.node;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Code;
import dev.quorate.api.Outcome.Rejected;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.api.Outcome.Unknown;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.lock.EventFutures;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.node.boundary.CallbackLoop;
import dev.quorate.internal.node.boundary.NodeBoundary;
import dev.quorate.internal.node.runtime.SystemScheduler;
import dev.quorate.internal.service.WatchCursor;
import dev.quorate.internal.service.WatchCursor.Step;
import dev.quorate.internal.service.WatchRequest;
import dev.quorate.service.Change;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A stream of changes: each one once, in order, without gaps. It continues on another replica
/// after a failure, follows its key to other groups, and ends only when it is closed, or when it
/// cannot continue: then [#ended] names the reason, which is a [CompactedException] if the next
/// changes are not kept any more.
///
/// The consumer is called on one virtual thread. The next changes are requested when it has
/// returned, so a slow consumer uses no memory.
public final class Watch implements AutoCloseable {
    /// How long one request waits for a change.
    public static final Duration WAIT = Duration.ofSeconds(10);

    /// Any replica may answer, but not one that has been cut off.
    private static final ReadLevel ANY = new ReadLevel.Bounded(WAIT.toNanos() / 1_000);

    private static final Logger LOG = LoggerFactory.getLogger(Watch.class);

    private final Source source;
    private final CallbackLoop loop;
    private final Consumer<Change> consumer;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final EventFutures<Void> endedFutures = EventFutures.following(ended);
    private final Scheduler scheduler;

    private volatile CompletableFuture<?> inFlight = CompletableFuture.completedFuture(null);
    private volatile Position position;
    private volatile boolean closed;

    /// Which replica is asked for changes.
    public enum Replica {
        /// The nearest one that is not older than the time for which a request waits.
        ANY,
        /// The leader: it may keep older changes than a replica that has restarted.
        LEADER;

        /// The level of a request to it.
        public ReadLevel level() {
            return this == ANY ? Watch.ANY : ReadLevel.LINEARIZABLE;
        }

        /// Where such a request may go.
        public Reach reach() {
            return this == ANY ? Reach.NEAREST : Reach.FORWARD;
        }
    }

    /// A place in the changes of a key, from which they can be watched. It may be stored. A watch
    /// ends with a [CompactedException] if its position is of another cluster, or from before a
    /// restore or a recovery.
    ///
    /// @param epoch identifies the log that is meant, see [Shards#epochOf]; 0 for the present log
    /// @param index all changes up to this log index are known
    public record Position(long epoch, long index) {}

    /// Where changes come from: a state machine with a
    /// [dev.quorate.internal.service.ChangeHistory].
    public interface Source {
        /// Changes when the changes come from another log; 0 while that is unknown.
        default long epoch() {
            return 0;
        }

        /// Requests the changes after an index; the answer is an encoded
        /// [dev.quorate.internal.service.ChangeReport].
        CompletableFuture<Outcome> after(long index, Replica replica);

        /// Whether [#follow] may be called now.
        default boolean canFollow() {
            return false;
        }

        /// Requests changes from a [dev.quorate.internal.service.KeyHistory]; the answer is an
        /// encoded [dev.quorate.internal.service.WatchReply].
        default CompletableFuture<Outcome> follow(WatchRequest request, Replica replica) {
            throw new UnsupportedOperationException("this source has only one log");
        }

        /// Whether requests are accepted: false once the node stops.
        boolean isOpen();
    }

    private Watch(Source source, Position after, Consumer<Change> consumer, Scheduler scheduler) {
        this.source = source;
        loop = new CallbackLoop(NodeBoundary.of(source), "the consumer of a watch");
        this.consumer = consumer;
        position = after;
        this.scheduler = scheduler;
    }

    /// Requests the changes of a shard. The watch ends when the shard moves.
    ///
    /// @param query encodes the request for the changes after an index
    public static Source source(Shards shards, VShardId vshard, LongFunction<Bytes> query) {
        return new ShardSource(shards, vshard, query, /* canFollow= */ false, _ -> Bytes.EMPTY);
    }

    /// Like [#source], but the watch continues when the shard moves.
    ///
    /// @param follow encodes the query for a [dev.quorate.internal.service.KeyHistory]
    public static Source following(
            Shards shards, VShardId vshard, Function<WatchRequest, Bytes> follow) {
        return new ShardSource(shards, vshard, _ -> Bytes.EMPTY, /* canFollow= */ true, follow);
    }

    private record ShardSource(
            Shards shards,
            VShardId vshard,
            LongFunction<Bytes> inLog,
            boolean canFollow,
            Function<WatchRequest, Bytes> inAnyLog)
            implements Source, NodeBoundary.Owner {
        @Override
        public NodeBoundary boundary() {
            return NodeBoundary.of(shards);
        }

        @Override
        public long epoch() {
            return shards.epochOf(vshard);
        }

        @Override
        public CompletableFuture<Outcome> after(long index, Replica replica) {
            return shards.ask(vshard, inLog.apply(index), replica.level(), WAIT, replica.reach());
        }

        @Override
        public CompletableFuture<Outcome> follow(WatchRequest request, Replica replica) {
            // a retry needs the new epoch
            return shards.withoutRetries()
                    .ask(vshard, inAnyLog.apply(request), replica.level(), WAIT, replica.reach());
        }

        @Override
        public boolean isOpen() {
            return shards.isOpen();
        }
    }

    /// Starts to watch.
    ///
    /// @param after the last index whose changes are known already, in the present log
    public static Watch start(Source source, long after, Consumer<Change> consumer) {
        return start(source, new Position(source.epoch(), after), consumer);
    }

    /// Starts to watch after a position.
    public static Watch start(Source source, Position after, Consumer<Change> consumer) {
        Watch watch = new Watch(source, after, consumer, SystemScheduler.INSTANCE);
        watch.loop.start(
                "quorate-watch",
                watch::run,
                failure -> {
                    if (failure instanceof CompactedException
                            || failure instanceof RejectedException) {
                        LOG.warn("Watch ended at {}: {}", watch.position, failure.getMessage());
                    }
                    watch.end(failure);
                });
        return watch;
    }

    /// Watches the changes after an index with the threads and the time of a scheduler. Closing
    /// neither waits for the consumer nor interrupts it.
    public static Watch start(
            Source source, long after, Consumer<Change> consumer, Scheduler scheduler) {
        return start(source, new Position(source.epoch(), after), consumer, scheduler);
    }

    static Watch start(
            Source source, Position after, Consumer<Change> consumer, Scheduler scheduler) {
        Watch watch = new Watch(source, after, consumer, scheduler);

        scheduler.after(0, () -> scheduler.spawn(() -> watch.loop.run(watch::run, watch::end)));
        return watch;
    }

    /// The index of [#position]. It belongs to another log after the key has moved.
    public long index() {
        return position.index();
    }

    /// All changes up to this position were passed to the consumer: continue after it later.
    public Position position() {
        return position;
    }

    /// Completes when the watch was closed, and fails when it cannot continue.
    public CompletableFuture<Void> ended() {
        return endedFutures.next();
    }

    /// Ends the watch; the consumer is not called again after it has returned, except for the
    /// remaining commands of a service's transaction: a [Position] cannot lie between them. Waits
    /// up to 10 seconds for a running call on another thread, and then interrupts it.
    @Override
    public void close() {
        closed = true;
        loop.close();
        inFlight.cancel(false);
    }

    private void run() throws InterruptedException {
        WatchCursor cursor = new WatchCursor(position.epoch(), position.index(), scheduler.nanos());
        while (!loop.isStopped()) {
            execute(cursor.next(source.epoch(), source.canFollow()), cursor);
        }
    }

    private void end(@Nullable Throwable failure) {
        if (closed || (failure == null && !loop.isStopped())) {
            ended.complete(null);
        } else {
            ended.completeExceptionally(failure == null ? stopping() : failure);
        }
    }

    private void execute(Step step, WatchCursor cursor) throws InterruptedException {
        switch (step) {
            case Step.Ask ask -> {
                position = new Position(cursor.epoch(), ask.request().index());
                Outcome outcome = send(ask);
                execute(cursor.replied(ask, outcome, source.epoch()), cursor);
            }
            case Step.Deliver changes -> loop.call(() -> deliver(changes));
            case Step.Pause(long nanos) -> {
                if (!source.isOpen()) {
                    throw stopping();
                }
                scheduler.sleep(nanos);
            }
            case Step.Gone(long index) -> throw new CompactedException(index);
            case Step.Moved() ->
                    throw cursor.isOfOtherHistory()
                            ? CompactedException.otherHistory()
                            : CompactedException.moved();
            case Step.Refused(Rejected refusal) -> throw new RejectedException(refusal);
        }
    }

    private static RejectedException stopping() {
        return new RejectedException(
                new Rejected(
                        Code.STOPPING, Retry.LATER, /* leader= */ null, "this node is stopping"));
    }

    private Outcome send(Step.Ask ask) throws InterruptedException {
        WatchRequest request = ask.request();
        Replica replica = ask.asksLeader() ? Replica.LEADER : Replica.ANY;
        CompletableFuture<Outcome> asked =
                ask.follows()
                        ? source.follow(request, replica)
                        : source.after(request.index(), replica);
        inFlight = asked;
        try {
            Outcome outcome = scheduler.get(asked, WAIT.multipliedBy(2));
            if (outcome instanceof Rejected refusal && !source.isOpen()) {
                throw new RejectedException(refusal);
            }
            return outcome;
        } catch (InterruptedException stop) {
            asked.cancel(false);
            throw stop;
        } catch (ExecutionException | TimeoutException failure) {
            return new Unknown(String.valueOf(failure.getMessage()));
        }
    }

    private void deliver(Step.Deliver next) {
        Change previous = null;
        for (Change change : next.changes()) {
            position = new Position(next.epoch(), change.index() - 1);
            if (loop.isStopped() && !isSameTransaction(previous, change)) {
                return;
            }
            consumer.accept(change);
            loop.requireNoInterrupt();
            previous = change;
        }
        position = new Position(next.epoch(), next.upTo());
    }

    /// Only the commands of a transaction have one index and different times.
    private static boolean isSameTransaction(@Nullable Change previous, Change next) {
        return previous != null
                && previous.index() == next.index()
                && previous.stampMicros() != next.stampMicros();
    }
}
