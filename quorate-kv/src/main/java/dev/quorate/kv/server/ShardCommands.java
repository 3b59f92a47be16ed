package dev.quorate.kv.server;

import dev.quorate.kv.client.ClientMemory;
import dev.quorate.kv.client.LargeReservation;
import dev.quorate.kv.client.LiveCounters;
import dev.quorate.kv.client.PendingAnswer;
import dev.quorate.kv.command.DataCall;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.KvWrite;
import dev.quorate.kv.command.Reply;
import dev.quorate.kv.command.ReplyLimit;
import dev.quorate.kv.handler.CommandDispatcher;
import dev.quorate.kv.pubsub.Backpressure;
import dev.quorate.kv.pubsub.Destination;
import dev.quorate.kv.request.RequestSize;
import dev.quorate.kv.route.CommandOrder;
import dev.quorate.kv.route.OrderedRequest;
import dev.quorate.kv.route.PartialAnswers;
import dev.quorate.kv.route.Plan;
import dev.quorate.kv.route.ShardOrder;
import dev.quorate.kv.route.ShardRoute;
import dev.quorate.kv.state.StepKeys;
import dev.quorate.kv.transaction.ScriptReach;
import dev.quorate.kv.transaction.SlotRequest;
import dev.quorate.node.WriteTimes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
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

    /// Slots after which no further transaction joins a request.
    private static final int MERGED_SLOTS = 128;

    /// What a script counts for: it may lock further slots, one after the other.
    private static final int SCRIPT_SLOTS = 8;

    private final CommandDispatcher dispatcher;
    private final ShardRoute route;
    private final Executor loop;
    private final Function<ClientMemory, LargeReservation> reservations;
    private final Backpressure backpressure;
    private final ShardOrder<Part> order = new ShardOrder<>(this::send);
    private boolean isRetryPlanned;

    /// The vShards of the last command that has given up, and when.
    private List<Integer> unserved = List.of();

    private long unservedNanos;
    private long retryNanos = RETRY_NANOS_MIN;

    /// @param loop runs a task on the event loop, and [#start] after it
    ShardCommands(
            CommandDispatcher dispatcher,
            Executor loop,
            Function<ClientMemory, LargeReservation> reservations) {
        this.reservations = reservations;
        this.dispatcher = dispatcher;
        this.route = dispatcher.route();
        this.loop = loop;
        backpressure = dispatcher.clients().pubSub().backpressure();
    }

    /// The memory that a command has for its reply.
    private enum Room {
        /// What was reserved with the request.
        FIRST,
        /// Enough for a reply that has exceeded its [ReplyLimit].
        MEASURED,
        /// That of a large request or reply.
        LARGE
    }

    /// A whole request, or a part of one.
    private final class Part implements ShardOrder.Command {
        private final List<Integer> vshards;
        private final boolean isWrite;

        /// Whether it has a script that may run again as a transaction.
        private final boolean hasScript;

        /// Whether it takes effect after all earlier commands, and before all later ones.
        private final boolean isOrdered =
                route.spansSlots() && dispatcher.options().order() == CommandOrder.CONNECTION;

        private boolean wasRefused;

        private Room room;

        /// Whether it was sent with a [ReplyLimit]: its own, or that of its batch.
        private boolean wasLimited;

        /// Memory that it must reserve before it is sent again; otherwise 0.
        private long missingBytes;

        /// Time for its next read or transaction; it grows while the cluster is busy.
        private Duration time = dispatcher.options().deadline();

        /// Age of the request when it was first sent; negative before.
        private long sentAtNanos = -1;

        private Plan.OnShard plan;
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
            wasLimited = !request.limit().isNone();
            room = request.large() == null ? Room.FIRST : Room.LARGE;
            isWrite =
                    plan instanceof Plan.Across
                            ? !StepKeys.isReadOnly(plan.step())
                            : plan instanceof Plan.Write;
            ScriptReach.Use use =
                    route.spansSlots()
                            ? route.scripts().of(plan.step())
                            : ScriptReach.Use.NO_SCRIPT;
            hasScript = use != ScriptReach.Use.NO_SCRIPT;
            vshards =
                    switch (use) {
                        case NO_SCRIPT, DECLARED -> isOrdered ? ShardOrder.ANY : vshardsOf(plan);
                        case UNCERTAIN, UNDECLARED -> ShardOrder.ANY;
                    };
            LiveCounters counters = dispatcher.liveCounters();
            (isWrite ? counters.writes : counters.reads).increment();
        }

        @Override
        public List<Integer> vshards() {
            return vshards;
        }

        @Override
        public boolean isExclusive() {
            return isWrite || isOrdered;
        }

        /// Applies the present rights of its user. Returns the error if it has lost one, or if the
        /// disks have no room for the command. Such a command joins no other one, which would fail
        /// with it.
        private @Nullable Reply authorize() {
            plan = request.withCurrentRights(plan);
            Reply revoked = request.revoked();
            return revoked == null ? route.growthRefusal(plan) : revoked;
        }

        /// Whether it is sent alone, with memory of its own.
        private boolean isAlone() {
            return room != Room.FIRST;
        }

        /// Whether the command had no effect, and runs again with more memory.
        private boolean needsMoreRoom(Reply reply) {
            if (!(reply instanceof Reply.TooLarge(long bytes))
                    || room == Room.LARGE
                    || !route.hasLargeRequests()
                    || (answers != null && answers.isDivided())) {
                return false;
            }
            long smallBytesMax = plan.answerBytesMax(dispatcher.options().smallValueBytesMax());
            if (room == Room.FIRST && wasLimited && bytes <= smallBytesMax) {
                room = Room.MEASURED;
                // the value may grow meanwhile
                missingBytes = Math.min(2 * bytes, smallBytesMax);
                request.limit(ReplyLimit.of(missingBytes, smallBytesMax));
            } else {
                room = Room.LARGE;
                missingBytes = new RequestSize(bytes, 1).memoryBytes();
            }
            return true;
        }

        private void refused(Reply.Unserved refusal) {
            wasRefused = true;
            if (Reply.Unserved.Cause.BUSY.explains(refusal)) {
                time = route.longerThan(time);
            }
        }

        private OrderedRequest.Waiting waiting() {
            if (transaction() != null || !(plan instanceof Plan.Write write)) {
                return new OrderedRequest.Waiting(isWrite, OrderedRequest.Waiting.NO_ENTRY);
            }
            return new OrderedRequest.Waiting(
                    true,
                    ShardRoute.isMessage(write.write())
                            ? OrderedRequest.Waiting.MESSAGE
                            : write.slot());
        }

        /// Lets the group of another slot carry it, if it is a message.
        private void accompany(int slot) {
            if (plan instanceof Plan.Write(_, KvWrite.Call write) && ShardRoute.isMessage(write)) {
                plan =
                        new Plan.Write(
                                slot,
                                new KvWrite.Call(
                                        new DataCall(
                                                slot,
                                                write.call().words(),
                                                write.call().valueBytesMax())));
            }
        }

        /// The transaction as which it is sent now; null for an entry or a query.
        private @Nullable SlotRequest transaction() {
            if (isScriptInOneSlot()
                    && route.scripts().of(plan.step()) == ScriptReach.Use.UNDECLARED) {
                widen();
            }
            return plan instanceof Plan.Across(SlotRequest across) ? across : null;
        }

        private boolean isScriptInOneSlot() {
            return hasScript && !(plan instanceof Plan.Across);
        }

        private void widen() {
            plan = new Plan.Across(SlotRequest.of(plan.slot(), plan.step()));
        }

        /// Takes a reply, unless the command must run again as a transaction. Errors of queries
        /// have no type, because nodes of earlier versions read them; any query may be repeated.
        private boolean accepts(Reply reply) {
            if (isScriptInOneSlot()) {
                if (reply instanceof Reply.OtherSlots
                        || (plan instanceof Plan.Read && reply instanceof Reply.Failure)) {
                    widen();
                    return false;
                }
                if (!(reply instanceof Reply.Unserved)) {
                    route.scripts().ran(plan.step(), /* usedOtherSlots= */ false);
                }
            }
            settle(reply);
            return true;
        }

        @Override
        public boolean givesUp(Reply.Unserved refusal, long refusedNanos) {
            long limitNanos = dispatcher.retryNanos(refusal);
            if (Reply.Unserved.Cause.BUSY.explains(refusal)) {
                // a large transaction has had a minute, and must not hold its locks for another one
                limitNanos /= room == Room.LARGE ? 2 : 1;
                boolean isOverdue =
                        sentAtNanos >= 0 && request.ageNanos() - sentAtNanos >= limitNanos;
                if (isOverdue) {
                    settle(refusal);
                }
                return isOverdue;
            }
            // in one lane, each command would otherwise wait again for a group that is down
            boolean isKnown =
                    isOrdered
                            && route.scheduler().nanos() - unservedNanos < limitNanos
                            && sharesGroup(vshardsOf(plan), unserved);
            boolean isLate =
                    request.ageNanos() >= limitNanos && (refusedNanos >= limitNanos || isKnown);
            if (isLate) {
                unserved = vshardsOf(plan);
                unservedNanos = route.scheduler().nanos();
                settle(refusal);
            }
            return isLate;
        }

        private boolean joins(WriteBatch batch) {
            return transaction() == null
                    && plan instanceof Plan.Write write
                    && batch.add(write, request);
        }

        /// Only the parts of a read wait for memory: those of a divided write have small replies.
        private CompletableFuture<Reply> start(Runnable published) {
            return answers == null || isWrite
                    ? execute(published)
                    : answers.start(number, () -> execute(published));
        }

        private CompletableFuture<Reply> execute(Runnable published) {
            return switch (plan) {
                case Plan.Write(int slot, var write) ->
                        route.write(slot, write, request.limit(), request, published);
                case Plan.Across(SlotRequest across) ->
                        route.transact(
                                List.of(across.within(request.limit())),
                                time,
                                List::getFirst,
                                published);
                case Plan.Read(int slot, var query) ->
                        route.readSmall(slot, query, allowReplica, request.limit(), time);
            };
        }

        private void settle(Reply reply) {
            if (plan.step() instanceof KvWrite.Step.Ask(KvQuery query)
                    && (query instanceof KvQuery.Get || query instanceof KvQuery.GetMany)) {
                dispatcher.liveCounters().looked(reply);
            }
            if (answers != null) {
                answers.answered(number, reply);
            }
            Reply whole = answers == null ? reply : answers.whole();
            if (whole != null) {
                request.answer(whole);
            }
        }
    }

    private static List<Integer> vshardsOf(Plan.OnShard plan) {
        if (!(plan instanceof Plan.Across(SlotRequest request))) {
            return List.of(plan.slot() / KeySlot.PER_VSHARD);
        }
        return StepKeys.hasPatterns(request.step())
                ? ShardOrder.ANY
                : request.slots().vshards().stream().map(VShardId::value).toList();
    }

    private boolean sharesGroup(List<Integer> some, List<Integer> others) {
        List<GroupId> owners = dispatcher.view().groupOfVShard();
        Set<GroupId> groups =
                others.stream()
                        .filter(vshard -> vshard >= 0)
                        .map(owners::get)
                        .collect(Collectors.toSet());
        return some.stream().anyMatch(vshard -> vshard >= 0 && groups.contains(owners.get(vshard)));
    }

    /// Queues a request.
    void add(Plan.OnShard plan, PendingAnswer request, boolean allowReplica) {
        order.enter(new Part(plan, request, allowReplica, null, 0));
    }

    /// Queues a request for several vShards.
    void add(Plan.Split split, PendingAnswer request, boolean allowReplica) {
        PartialAnswers answers =
                new PartialAnswers(split, dispatcher.options().smallValueBytesMax());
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

    /// Parts that are sent together.
    private static final class Request {
        final List<Part> parts = new ArrayList<>(1);

        /// Whether it is a transaction, whatever the plans of its parts are.
        boolean isTransaction;

        volatile boolean hasPublished;

        void published() {
            hasPublished = true;
        }
    }

    private int send(Iterator<Part> all, int most) {
        Part first = all.next();
        Reply revoked = first.authorize();
        if (revoked != null) {
            refuse(first, revoked);
            return 1;
        }
        if (first.isAlone()) {
            sendAlone(first);
            return 1;
        }
        List<Part> small = new ArrayList<>(most - 1);
        while (small.size() < most - 1 && all.hasNext()) {
            Part next = all.next();
            if (next.isAlone() || next.authorize() != null) {
                break;
            }
            small.add(next);
        }
        Iterator<Part> waiting = small.iterator();
        if (first.isOrdered) {
            return sendInOrder(first, waiting, most);
        }
        return first.transaction() != null && first.isWrite
                ? sendTransactions(first, waiting, most, Part::transaction)
                : sendDirectly(first, waiting, most);
    }

    private void refuse(Part part, Reply revoked) {
        loop.execute(() -> {
            part.settle(revoked);
            order.done(List.of(part), 1);
        });
    }

    /// Sends a command with memory of its own when all earlier ones are answered, and that is
    /// reserved.
    private void sendAlone(Part part) {
        Request request = new Request();
        request.parts.add(part);
        Runnable send =
                () -> {
                    Reply revoked = part.authorize();
                    if (revoked != null) {
                        refuse(part, revoked);
                        return;
                    }
                    await(
                            request,
                            () ->
                                    part.room == Room.MEASURED
                                            ? part.execute(request::published)
                                            : route.executeLarge(
                                                    part.plan,
                                                    part.allowReplica,
                                                    request::published),
                            List::of);
                };
        if (part.missingBytes == 0) {
            send.run();
            return;
        }
        part.request.whenFirst(() -> {
            LargeReservation memory =
                    reservations.apply(
                            part.room == Room.LARGE
                                    ? dispatcher.clients().largeMemory()
                                    : dispatcher.clients().retryMemory());
            long bytes = part.missingBytes;
            part.missingBytes = 0;
            part.request.large(memory);
            if (memory.reserve(bytes, send)) {
                send.run();
            }
        });
    }

    private int sendInOrder(Part first, Iterator<Part> waiting, int most) {
        List<Part> run = new ArrayList<>(List.of(first));
        while (run.size() < most && waiting.hasNext()) {
            run.add(waiting.next());
        }
        OrderedRequest next =
                OrderedRequest.of(
                        run.stream().map(Part::waiting).toList(),
                        route.hasTransactions() && !first.wasRefused);
        List<Part> rest = run.subList(1, next.commands());
        rest.forEach(part -> part.accompany(first.plan.slot()));
        return switch (next.form()) {
            case DIRECT -> sendDirectly(first, rest.iterator(), next.commands());
            case TRANSACTION ->
                    sendTransactions(
                            first,
                            rest.iterator(),
                            next.commands(),
                            part -> SlotRequest.of(part.plan.slot(), part.plan.step()));
        };
    }

    private int sendDirectly(Part first, Iterator<Part> waiting, int most) {
        int batched = first.isWrite && waiting.hasNext() ? sendBatch(first, waiting, most) : 0;
        if (batched == 0) {
            Request request = new Request();
            request.parts.add(first);
            await(request, () -> first.start(request::published), List::of);
        }
        return Math.max(1, batched);
    }

    /// Sends consecutive commands as one transaction, and returns their number.
    ///
    /// @param asTransaction null for a command that ends the request
    private int sendTransactions(
            Part first,
            Iterator<Part> waiting,
            int most,
            Function<Part, @Nullable SlotRequest> asTransaction) {
        Request request = new Request();
        request.isTransaction = true;
        List<SlotRequest> requests = new ArrayList<>();
        int slots = 0;
        for (Part next = first;
                next != null && requests.size() < most && slots < MERGED_SLOTS;
                next = waiting.hasNext() ? waiting.next() : null) {
            SlotRequest one = asTransaction.apply(next);
            if (one == null) {
                break;
            }
            request.parts.add(next);
            requests.add(one.within(next.request.limit()));
            slots += one.slots().size() + (next.hasScript ? SCRIPT_SLOTS : 0);
        }
        await(
                request,
                () -> route.transact(requests, first.time, Reply.Sequence::new, request::published),
                whole ->
                        whole instanceof Reply.Sequence(List<Reply> replies)
                                ? replies
                                : Collections.nCopies(requests.size(), whole));
        return requests.size();
    }

    /// @return the number of writes that were sent; 0 if none can join the first
    private int sendBatch(Part first, Iterator<Part> waiting, int most) {
        WriteBatch batch = new WriteBatch(route.version());
        Request request = new Request();
        List<Part> parts = request.parts;
        for (Part next = first;
                next != null && parts.size() < most && next.joins(batch);
                next = waiting.hasNext() ? waiting.next() : null) {
            parts.add(next);
        }
        if (parts.size() < 2) {
            return 0;
        }
        ReplyLimit limit =
                parts.stream()
                        .map(part -> part.request.limit())
                        .reduce(ReplyLimit.NONE, ReplyLimit::min);

        parts.forEach(part -> part.wasLimited |= !limit.isNone());
        Consumer<WriteTimes> measured = times -> parts.forEach(part -> part.request.accept(times));
        await(
                request,
                () ->
                        route.write(
                                first.plan.slot(),
                                batch.entry(),
                                limit,
                                measured,
                                request::published),
                batch::replies);
        return parts.size();
    }

    private void await(
            Request request,
            Supplier<CompletableFuture<Reply>> send,
            Function<Reply, List<Reply>> split) {
        long bytes = 0;
        for (Part part : request.parts) {
            bytes += part.isWrite ? Destination.bytesOf(part.plan.step()) : 0;
        }
        long messageBytes = bytes;
        CompletableFuture<Reply> sent =
                messageBytes == 0
                        ? send.get()
                        : backpressure.admit(messageBytes).thenCompose(_ -> send.get());
        for (Part part : request.parts) {
            part.request.underWay(sent, !part.isWrite);
            part.sentAtNanos = part.sentAtNanos < 0 ? part.request.ageNanos() : part.sentAtNanos;
        }
        var _ =
                sent.whenComplete((reply, failure) -> {
                    Consumer<Map<Destination, Long>> end =
                            receivers -> {
                                backpressure.delivered(messageBytes);
                                loop.execute(() ->
                                        ended(
                                                request,
                                                orUnknown(reply, failure),
                                                split,
                                                receivers));
                            };
                    long pauseNanos = backpressure.pauseNanos(() -> writtenGroups(request));
                    if (request.hasPublished) {
                        var _ = delivered(request.parts).thenAccept(end);
                    } else if (pauseNanos > 0) {
                        route.scheduler().after(pauseNanos, () -> end.accept(Map.of()));
                    } else {
                        end.accept(Map.of());
                    }
                });
    }

    private Stream<GroupId> writtenGroups(Request request) {
        List<GroupId> owners = dispatcher.view().groupOfVShard();
        return request.parts.stream()
                .filter(part -> part.isWrite)
                .flatMap(part -> vshardsOf(part.plan).stream())
                .filter(vshard -> vshard >= 0 && vshard < owners.size())
                .map(owners::get);
    }

    private CompletableFuture<Map<Destination, Long>> delivered(List<Part> parts) {
        List<Destination> channels =
                parts.stream()
                        .flatMap(part -> StepKeys.commandsOf(part.plan.step()).stream())
                        .map(Destination::of)
                        .filter(Objects::nonNull)
                        .toList();
        return dispatcher
                .clients()
                .pubSub()
                .deliveries()
                .await(parts.getFirst().plan.slot(), channels, route.spansSlots());
    }

    private void ended(
            Request request,
            Reply reply,
            Function<Reply, List<Reply>> split,
            Map<Destination, Long> receivers) {
        List<Part> parts = request.parts;
        Reply.Unserved refusal = refusalIn(reply);
        if (refusal != null) {
            parts.forEach(part -> part.refused(refusal));
            // a shared transaction does not show whose group has refused it
            if (request.isTransaction && parts.size() > 1 && parts.getFirst().isOrdered) {
                order.done(parts, 0);
            } else {
                order.refused(parts, refusal, route.scheduler().nanos());
            }
        } else {
            int replied = 0;
            for (Reply own : split.apply(reply)) {
                Part part = parts.get(replied);
                if (part.needsMoreRoom(own)) {
                    break;
                }
                Reply counted =
                        receivers.isEmpty()
                                ? own
                                : Destination.withReceivers(part.plan.step(), own, receivers);
                if (request.isTransaction) {
                    part.settle(counted);
                } else if (!part.accepts(counted)) {
                    break;
                }
                replied++;
            }
            order.done(parts, replied);
        }
        Part first = parts.getFirst();
        if (first.answers != null && !first.isWrite && first.request.large() == null) {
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
        // a planned WATCH must take effect, or its EXEC would run unguarded
        Reply revoked = request.command().equals("watch") ? null : request.revoked();
        CompletableFuture<Reply> sent =
                revoked == null ? plan.action().get() : CompletableFuture.completedFuture(revoked);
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
