package dev.quorate.internal.kv.server;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.handler.CommandDispatcher;
import dev.quorate.internal.kv.route.RequestForm;
import dev.quorate.internal.kv.route.ShardOrder;
import dev.quorate.internal.kv.route.ShardPlan;
import dev.quorate.internal.kv.route.ShardRoute;
import dev.quorate.internal.kv.state.StepKeys;
import dev.quorate.internal.kv.transaction.ScriptReach;
import dev.quorate.internal.kv.transaction.SlotRequest;
import dev.quorate.internal.listener.client.ClientMemory;
import dev.quorate.internal.listener.client.CommandOrder;
import dev.quorate.internal.listener.client.LargeReservation;
import dev.quorate.internal.listener.client.LiveCounters;
import dev.quorate.internal.listener.client.PendingAnswer;
import dev.quorate.internal.listener.request.RequestSize;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.resp.ReplyLimit;
import dev.quorate.kv.command.DataCall;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A client's request, from the moment it is queued until it has its reply. Owned by the
/// connection's event loop.
final class QueuedCommand implements ShardOrder.Command {
    /// The memory that a command has for its reply.
    enum Room {
        /// What was reserved with the request.
        FIRST,
        /// Enough for a reply that has exceeded its [ReplyLimit].
        MEASURED,
        /// The size of a large request or reply.
        LARGE
    }

    private final CommandDispatcher dispatcher;
    private final ShardRoute route;
    private final CommandRetries retries;
    private final PendingAnswer request;
    private final boolean allowReplica;
    private final UnaryOperator<Reply> change;
    private final List<Integer> vshards;
    private final boolean isWrite;
    private final boolean hasScript;
    private final boolean isOrdered;
    private ShardPlan.OnShard plan;
    private boolean wasRefused;
    private Room room;

    /// Whether it was sent with a [ReplyLimit]: its own, or that of its batch.
    private boolean wasLimited;

    /// Memory that it must reserve before it is sent again; otherwise 0.
    private long missingBytes;

    /// The timeout of its next read or transaction, which grows while the cluster is busy.
    private Duration time;

    /// Age of the request when it was first sent; negative before.
    private long sentAtNanos = -1;

    /// @param change makes the reply from one that is no error
    QueuedCommand(
            CommandDispatcher dispatcher,
            CommandRetries retries,
            ShardPlan.OnShard plan,
            PendingAnswer request,
            boolean allowReplica,
            UnaryOperator<Reply> change) {
        this.dispatcher = dispatcher;
        this.retries = retries;
        this.plan = plan;
        this.request = request;
        this.allowReplica = allowReplica;
        this.change = change;
        route = dispatcher.route();
        time = dispatcher.options().deadline();
        isOrdered = route.spansSlots() && dispatcher.options().order() == CommandOrder.CONNECTION;
        wasLimited = !request.limit().isNone();
        room = request.large() == null ? Room.FIRST : Room.LARGE;
        isWrite =
                plan instanceof ShardPlan.Across
                        ? !StepKeys.isReadOnly(plan.step())
                        : plan instanceof ShardPlan.Write;
        ScriptReach.Use use =
                route.spansSlots() ? route.scripts().of(plan.step()) : ScriptReach.Use.NO_SCRIPT;
        hasScript = use != ScriptReach.Use.NO_SCRIPT;
        vshards =
                switch (use) {
                    case NO_SCRIPT, DECLARED -> isOrdered ? ShardOrder.ANY : usedVShards();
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

    PendingAnswer request() {
        return request;
    }

    ShardPlan.OnShard plan() {
        return plan;
    }

    Duration time() {
        return time;
    }

    boolean isWrite() {
        return isWrite;
    }

    /// Whether it has a script that may run again as a transaction.
    boolean hasScript() {
        return hasScript;
    }

    /// Whether it takes effect after all earlier commands, and before all later ones.
    boolean isOrdered() {
        return isOrdered;
    }

    boolean wasRefused() {
        return wasRefused;
    }

    /// Whether it is sent alone, with memory of its own.
    boolean isAlone() {
        return room != Room.FIRST;
    }

    /// The vShards of its keys. It may be ordered with commands on more [#vshards].
    List<Integer> usedVShards() {
        if (!(plan instanceof ShardPlan.Across(SlotRequest across))) {
            return List.of(plan.slot() / KeySlot.PER_VSHARD);
        }
        return StepKeys.hasPatterns(across.step())
                ? ShardOrder.ANY
                : across.slots().vshards().stream().map(VShardId::value).toList();
    }

    /// Applies the present rights of its user. Returns the error if it has lost one, or if the
    /// disks have no room for the command. Such a command joins no other one, which would fail with
    /// it.
    @Nullable Reply authorize() {
        plan = ScriptRights.current(request.permit(), plan);
        Reply revoked = request.revoked();
        return revoked == null ? route.growthRefusal(plan) : revoked;
    }

    /// Its form if no other command is sent with it.
    RequestForm ownForm() {
        return room == Room.LARGE
                ? RequestForm.large(plan, allowReplica)
                : route.formOf(plan, allowReplica, request.limit(), time);
    }

    /// Sends a `PUBLISH` to the group of another command's slot, so that both can share an entry.
    /// Any group can deliver a message. Other commands stay as they are.
    void publishIn(int slot) {
        if (plan instanceof ShardPlan.Write(_, KvWrite.Call write) && ShardRoute.isMessage(write)) {
            plan =
                    new ShardPlan.Write(
                            slot,
                            new KvWrite.Call(
                                    new DataCall(
                                            slot,
                                            write.call().words(),
                                            write.call().valueBytesMax())));
        }
    }

    /// Its part of a transaction, if it needs one; null if an entry or a query suffices. A script
    /// needs one once it is known to use undeclared keys.
    @Nullable SlotRequest transaction() {
        if (isScriptInOneSlot() && route.scripts().of(plan.step()) == ScriptReach.Use.UNDECLARED) {
            widen();
        }
        return plan instanceof ShardPlan.Across(SlotRequest across) ? across : null;
    }

    private boolean isScriptInOneSlot() {
        return hasScript && !(plan instanceof ShardPlan.Across);
    }

    private void widen() {
        plan = new ShardPlan.Across(SlotRequest.of(plan.slot(), plan.step()));
    }

    /// It is sent in a batch, whose limit may be lower than its own.
    void batchedWithin(ReplyLimit limit) {
        wasLimited |= !limit.isNone();
    }

    /// Runs `send` when the command has the memory that it lacks. That is reserved only after all
    /// earlier commands have their replies.
    void withOwnMemory(Function<ClientMemory, LargeReservation> reservations, Runnable send) {
        if (missingBytes == 0) {
            send.run();
            return;
        }
        request.whenFirst(() -> {
            LargeReservation memory =
                    reservations.apply(
                            room == Room.LARGE
                                    ? dispatcher.clients().largeMemory()
                                    : dispatcher.clients().retryMemory());
            long bytes = missingBytes;
            missingBytes = 0;
            request.large(memory);
            if (memory.reserve(bytes, send)) {
                send.run();
            }
        });
    }

    void sent(CompletableFuture<Reply> reply) {
        request.underWay(reply, !isWrite);
        sentAtNanos = sentAtNanos < 0 ? request.ageNanos() : sentAtNanos;
    }

    void refused(Reply.Unserved refusal) {
        wasRefused = true;
        if (Reply.Unserved.Cause.BUSY.explains(refusal)) {
            time = route.longerThan(time);
        }
    }

    @Override
    public boolean givesUp(Reply.Unserved refusal, long refusedNanos) {
        boolean isLate =
                Reply.Unserved.Cause.BUSY.explains(refusal)
                        ? sentAtNanos >= 0
                                && retries.isOverdue(
                                        refusal, request.ageNanos() - sentAtNanos, room)
                        : retries.givesUp(this, refusal, refusedNanos);
        if (isLate) {
            settle(refusal);
        }
        return isLate;
    }

    /// Whether the command had no effect, and runs again with more memory.
    boolean needsMoreRoom(Reply reply) {
        if (!(reply instanceof Reply.TooLarge(long bytes))
                || room == Room.LARGE
                || !route.hasLargeRequests()) {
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

    /// Takes the reply of an entry or query, unless the command must run again as a transaction.
    /// Errors of queries have no type, because nodes of earlier versions read them; any query may
    /// be repeated.
    boolean accepts(Reply reply) {
        if (isScriptInOneSlot()) {
            if (reply instanceof Reply.OtherSlots
                    || (plan instanceof ShardPlan.Read && reply instanceof Reply.Failure)) {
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

    /// Takes its final reply.
    void settle(Reply reply) {
        if (plan.step() instanceof KvWrite.Step.Ask(KvQuery query)
                && (query instanceof KvQuery.Get || query instanceof KvQuery.GetMany)) {
            dispatcher.liveCounters().looked(reply);
        }
        request.answer(reply instanceof Reply.AnyError ? reply : change.apply(reply));
    }
}
