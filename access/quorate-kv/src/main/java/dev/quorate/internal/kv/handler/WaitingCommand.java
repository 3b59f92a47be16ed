package dev.quorate.internal.kv.handler;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.handler.CommandPlanner.Call;
import dev.quorate.internal.kv.route.ShardPlan;
import dev.quorate.internal.kv.route.ShardRoute;
import dev.quorate.internal.kv.state.StepKeys;
import dev.quorate.internal.kv.type.Elements;
import dev.quorate.internal.listener.client.Permit;
import dev.quorate.internal.listener.client.Plan;
import dev.quorate.internal.listener.client.Users;
import dev.quorate.internal.listener.request.Blocking;
import dev.quorate.internal.listener.request.CommandFlag;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.request.StreamReading;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.node.GivingUp;
import dev.quorate.kv.command.DataCall;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.types.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// A command such as `BLPOP` or `XREAD`, which is tried again when its keys have elements, until it
/// succeeds or its time is over. It waits without locks, with one query for each slot.
final class WaitingCommand {
    /// Memory reserved for an answer: much less than the largest one, because many clients may
    /// wait.
    private static final long ANSWER_BYTES = 16 << 10;

    /// Longest time for one query; a leader that was killed does not answer.
    private static final Duration QUERY = Duration.ofSeconds(5);

    private static final long FOREVER_SECONDS = 1L << 32;

    /// A client that is served so soon after its turn began has found elements already.
    private static final long PLENTIFUL_NANOS = 50_000_000;

    private static final long RETRY_NANOS = 100_000_000;

    private final CommandSpec spec;
    private final int slot;
    private final DataCall call;

    /// Whether the keys are in several slots.
    private final boolean isAcross;

    /// Present for commands on streams.
    private volatile @Nullable StreamReading reading;

    private final long timeoutNanos;
    private final ShardRoute route;
    private final long startNanos;
    private final CompletableFuture<Reply> answer = new CompletableFuture<>();

    /// Whether the command was executed and has found nothing.
    private volatile boolean hasWaited;

    /// Whether an attempt is in flight, whose element would be lost if the wait ended now.
    private boolean isAttempting;

    /// The reply of a `CLIENT UNBLOCK` during an attempt.
    private @Nullable Reply interruption;

    private final Permit permit;
    private final WaitingLines lines;
    private final Runnable turn = this::beginTurn;
    private volatile boolean isTimed;
    private volatile long turnNanos;

    private WaitingCommand(
            CommandSpec spec,
            ShardPlan.OnShard plan,
            @Nullable StreamReading reading,
            long timeoutNanos,
            CommandDispatcher server,
            Permit permit) {
        this.permit = permit;
        this.spec = spec;
        this.slot = plan.slot();
        this.call = Objects.requireNonNull(StepKeys.callOf(plan.step()));
        this.isAcross = plan instanceof ShardPlan.Across;
        this.reading = reading;
        this.timeoutNanos = timeoutNanos;
        this.route = server.route();
        this.lines = server.waitingLines();
        this.startNanos = route.scheduler().nanos();
    }

    /// Plans a command, which may be one that waits.
    ///
    /// @param plan executes it without waiting
    static Plan plan(Call call, ShardPlan.OnShard plan) throws RefusedException {
        CommandSpec spec = call.spec();
        List<Bytes> request = call.request();
        if (!spec.has(CommandFlag.BLOCKING)) {
            return plan;
        }

        StreamReading reading = spec.reading(request);
        if (reading != null && !reading.waits()) {
            return plan;
        }
        boolean isFirst = spec.dispatch().blocking() == Blocking.ON_COUNTED_KEYS;
        long nanos =
                reading == null
                        ? timeoutNanos(isFirst ? request.get(1) : request.getLast())
                        : timeoutNanos(reading.blockMillis());

        Permit permit = Objects.requireNonNull(call.session().permit());
        return new Plan.Exclusive(
                () -> {
                    WaitingCommand command =
                            new WaitingCommand(spec, plan, reading, nanos, call.server(), permit);
                    call.session().blocked(command::unblock, permit);
                    if (reading != null && reading.readsAfterLast()) {
                        command.await();
                    } else {
                        command.attempt(command.call);
                    }
                    return GivingUp.on(
                            command.answer,
                            command.answer.whenComplete(
                                    (_, _) -> call.session().blocked(null, null)));
                },
                ANSWER_BYTES,
                true);
    }

    private static long timeoutNanos(long millis) {
        return millis == 0 || millis > FOREVER_SECONDS * 1_000
                ? Long.MAX_VALUE
                : TimeUnit.MILLISECONDS.toNanos(millis);
    }

    private static long timeoutNanos(Bytes text) throws RefusedException {
        double seconds;
        try {
            // Java also accepts spaces, and a letter after the number
            seconds =
                    text.toUtf8().matches("[-+.eE0-9]++")
                            ? Double.parseDouble(text.toUtf8())
                            : Double.NaN;
        } catch (NumberFormatException e) {
            seconds = Double.NaN;
        }
        if (Double.isNaN(seconds) || seconds > FOREVER_SECONDS) {
            throw RefusedException.because("ERR timeout is not a float or out of range");
        }
        if (seconds < 0) {
            throw RefusedException.because("ERR timeout is negative");
        }
        return seconds == 0 ? Long.MAX_VALUE : Math.max(1, (long) (seconds * 1e9));
    }

    /// Executes the command, unless the client has gone.
    private void attempt(DataCall attempted) {
        if (beginAttempt()) {
            var _ = execute(attempted).thenAccept(reply -> attempted(attempted, reply));
        }
    }

    private synchronized boolean beginAttempt() {
        isAttempting = true;
        return isStillAllowed();
    }

    /// Ends the command if it has lost a right, and returns whether it goes on.
    private boolean isStillAllowed() {
        Reply revoked = permit.refusal();
        if (revoked != null) {
            answer.complete(revoked);
        }
        return !answer.isDone();
    }

    /// Ends the wait with a reply, unless an attempt in flight succeeds.
    private synchronized boolean unblock(Reply reply) {
        interruption = reply;
        return isAttempting ? !answer.isDone() : answer.complete(reply);
    }

    /// Ends an attempt that had no effect.
    private synchronized void endAttempt() {
        isAttempting = false;
        if (interruption != null) {
            answer.complete(interruption);
        }
    }

    private CompletableFuture<Reply> execute(DataCall executed) {
        KvWrite.Step step =
                spec.has(CommandFlag.READONLY)
                        ? new KvWrite.Step.Ask(new KvQuery.Call(executed))
                        : new KvWrite.Step.Change(new KvWrite.Call(executed));
        return isAcross
                ? untilAnswer(route.execute(ShardPlan.overAnySlots(executed.slot(), step)))
                : route.execute(ShardPlan.of(slot, step));
    }

    /// Withdraws a request when the client has gone.
    private CompletableFuture<Reply> untilAnswer(CompletableFuture<Reply> asked) {
        // unlike a callback for each request, this leaves nothing behind in an answer that is far
        // off
        var _ = CompletableFuture.anyOf(answer, asked).whenComplete((_, _) -> asked.cancel(false));
        return asked;
    }

    /// An earlier key may have elements by now, so all are tried, in the order of the command. If
    /// one has another type, only the key with elements is.
    private void attemptAll(Bytes ready) {
        if (beginAttempt()) {
            var _ =
                    execute(call)
                            .thenAccept(reply -> {
                                if (reply.equals(Elements.WRONG_TYPE)) {
                                    attempt(forKey(ready));
                                } else {
                                    attempted(call, reply);
                                }
                            });
        }
    }

    private void attempted(DataCall attempted, Reply reply) {
        boolean isEmpty = reply instanceof Reply.NoSequence || reply instanceof Reply.Nil;
        if (isEmpty) {
            endAttempt();
            queue();
        } else if (hasWaited && ShardRoute.isTemporary(reply) && leftNanos() > 0) {
            endAttempt();
            later(() -> attempt(attempted));
        } else if (hasWaited && ShardRoute.isTemporary(reply)) {
            await(); // replies that the time is over
        } else if (ShardRoute.isTemporary(reply)) {
            endAttempt(); // an interruption prevents the retry
            answer.complete(reply);
        } else {
            answer.complete(reply);
        }
    }

    /// Waits for a turn to watch the keys. Clients that only read do not compete.
    private void queue() {
        boolean isFirst = !hasWaited;
        hasWaited = true;
        if (spec.has(CommandFlag.READONLY)) {
            await();
            return;
        }
        List<Bytes> name = lineName();
        if (lines.enter(name, turn)) {
            turnNanos = route.scheduler().nanos() - PLENTIFUL_NANOS;
            await();
        } else if (!isTimed) {
            isTimed = true;
            timeOutInLine();
        }
        if (isFirst) {
            var _ =
                    answer.whenComplete((_, _) ->
                            lines.leave(
                                    name,
                                    turn,
                                    route.scheduler().nanos() - turnNanos < PLENTIFUL_NANOS));
        } else if (answer.isDone()) {
            lines.leave(name, turn, /* isPlentiful= */ false);
        }
    }

    private List<Bytes> lineName() {
        List<Bytes> keys = spec.keys(call.words());
        StreamReading wanted = reading;
        List<Bytes> name =
                new ArrayList<>(
                        spec.dispatch().blocking() == Blocking.ON_SOURCE
                                ? keys.subList(0, 1)
                                : keys);
        name.add(Bytes.utf8(spec.group().name()));
        name.add(
                wanted == null
                        ? Bytes.EMPTY
                        : Objects.requireNonNullElse(wanted.group(), Bytes.EMPTY));
        return name;
    }

    private void beginTurn() {
        turnNanos = route.scheduler().nanos();
        // not on this stack: a line of clients whose time is over would overflow it
        route.scheduler().after(0, this::await);
    }

    /// Short timers leave nothing behind for a client that was served.
    private void timeOutInLine() {
        if (leftNanos() > 0 && !answer.isDone()) {
            route.scheduler().after(Math.min(leftNanos(), QUERY.toNanos()), this::timeOutInLine);
        } else {
            var _ = unblock(new Reply.NoSequence());
        }
    }

    private void later(Runnable action) {
        long delay = Math.clamp(leftNanos(), 0, RETRY_NANOS);
        route.scheduler().after(delay, action);
    }

    private long leftNanos() {
        return timeoutNanos - (route.scheduler().nanos() - startNanos);
    }

    /// Waits until an attempt may succeed. The first query for `XREAD … $` is answered at once.
    private void await() {
        StreamReading wanted = reading;
        boolean isFirst = wanted != null && wanted.readsAfterLast();
        long left = isFirst ? Long.MAX_VALUE : leftNanos();
        if (left <= 0 || answer.isDone()) {
            answer.complete(new Reply.NoSequence());
            return;
        }
        Duration time = Duration.ofNanos(Math.min(left, QUERY.toNanos()));
        CompletableFuture<Reply> ready;
        if (!isAcross) {
            ready = route.await(slot, new KvQuery.Call(awaited()), time);
        } else if (isFirst && spec.has(CommandFlag.READONLY)) {
            ready = execute(awaited());
        } else {
            ready = awaitAnySlot(time);
        }
        var _ = untilAnswer(ready).thenAccept(this::woken);
    }

    /// The wait may have outlasted the last confirmation of the users.
    private void woken(Reply reply) {
        Users users = permit.users();
        var _ =
                (users.isRecent() ? CompletableFuture.completedFuture(true) : users.confirm())
                        .thenAccept(isConfirmed -> {
                            if (!isConfirmed) {
                                answer.complete(users.unconfirmed());
                            } else if (isStillAllowed()) {
                                awaited(reply);
                            }
                        });
    }

    private CompletableFuture<Reply> awaitAnySlot(Duration time) {
        List<Bytes> keys = spec.keys(call.words());
        int sources = spec.dispatch().blocking() == Blocking.ON_SOURCE ? 1 : keys.size();
        Map<Integer, List<Integer>> positions = new TreeMap<>();
        for (int i = 0; i < sources; i++) {
            positions.computeIfAbsent(StepKeys.slotOf(keys.get(i)), _ -> new ArrayList<>()).add(i);
        }
        CompletableFuture<Reply> first = new CompletableFuture<>();
        StreamReading wanted = reading;
        positions.forEach((own, some) -> {
            DataCall part =
                    wanted == null
                            ? forKeys(some.stream().map(keys::get).toList())
                            : new DataCall(own, wanted.only(some).waiting(), call.valueBytesMax());
            route.awaitShared(own, new KvQuery.Call(part), QUERY, first::complete);
        });
        route.scheduler().after(time.toNanos(), () -> first.complete(ShardRoute.DOWN));
        return first;
    }

    private DataCall awaited() {
        StreamReading wanted = reading;
        return wanted == null ? call : new DataCall(slot, wanted.waiting(), call.valueBytesMax());
    }

    private void awaited(@Nullable Reply reply) {
        StreamReading wanted = reading;
        boolean isFirst = wanted != null && wanted.readsAfterLast();
        if (reply instanceof Reply.AnyError
                && (Reply.Unserved.Cause.REDIRECTED.explains(reply)
                        || (isFirst && (leftNanos() <= 0 || !ShardRoute.isTemporary(reply))))) {
            answer.complete(reply);
        } else if (reply instanceof Reply.AnyError) {
            // the query's time is over, or there is no leader
            later(this::await);
        } else if (isAcross && wanted != null && reply instanceof Reply.Keyed) {
            attempt(new DataCall(slot, wanted.withoutWaiting(), call.valueBytesMax()));
        } else if (reply instanceof Reply.Bulk(Bytes key)) {
            attemptAll(key);
        } else if (reply instanceof Reply.Keyed) {
            answer.complete(reply);
        } else if (reply instanceof Reply.Sequence(List<Reply> ids)) {
            readAfter(ids);
        } else {
            attempt(call);
        }
    }

    /// The last entries of the streams are known: begins to read after them.
    private void readAfter(List<Reply> ids) {
        StreamReading before = reading;
        if (before != null) {
            List<Bytes> found = new ArrayList<>();
            ids.forEach(id -> found.add(id instanceof Reply.Bulk(Bytes text) ? text : Bytes.EMPTY));
            StreamReading changed = before.after(found);
            reading = changed;
            attempt(new DataCall(slot, changed.withoutWaiting(), call.valueBytesMax()));
        }
    }

    /// The command for one of its keys only: others may have values of another type by now.
    private DataCall forKey(Bytes key) {
        return forKeys(List.of(key));
    }

    /// The command for some keys of one slot.
    private DataCall forKeys(List<Bytes> keys) {
        boolean hasTarget = spec.dispatch().blocking() == Blocking.ON_SOURCE;
        if (hasTarget || reading != null) {
            return call;
        }
        List<Bytes> words = call.words();
        boolean isCounted = spec.dispatch().blocking() == Blocking.ON_COUNTED_KEYS;
        List<Bytes> changed = new ArrayList<>(words.subList(0, isCounted ? 2 : 1));
        if (isCounted) {
            changed.add(Bytes.utf8(Integer.toString(keys.size())));
        }
        int lastKey = (isCounted ? 2 : 0) + spec.keys(words).size();
        changed.addAll(keys);
        changed.addAll(words.subList(lastKey + 1, words.size()));
        return new DataCall(StepKeys.slotOf(keys.getFirst()), changed, call.valueBytesMax());
    }
}
