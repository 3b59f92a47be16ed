package dev.quorate.internal.kv.server;

import dev.quorate.internal.kv.client.StoreConnectionContext;
import dev.quorate.internal.kv.handler.CommandDispatcher;
import dev.quorate.internal.kv.pubsub.Destination;
import dev.quorate.internal.kv.route.RequestForm;
import dev.quorate.internal.kv.route.ShardOrder;
import dev.quorate.internal.kv.route.ShardPlan;
import dev.quorate.internal.kv.route.ShardRoute;
import dev.quorate.internal.kv.server.RequestPlanner.Planned;
import dev.quorate.internal.listener.client.ClientMemory;
import dev.quorate.internal.listener.client.LargeReservation;
import dev.quorate.internal.listener.client.PendingAnswer;
import dev.quorate.internal.listener.client.Plan;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.server.ClientInitializer;
import dev.quorate.internal.listener.server.CommandExecutor;
import dev.quorate.node.WriteTimes;
import io.netty.channel.ChannelHandlerContext;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// Executes the commands of one connection on the cluster. [ShardOrder] decides which commands may
/// be sent, [RequestPlanner] in which form, [PublisherThrottle] how fast, and [CommandRetries]
/// whether again. Owned by the connection's event loop.
public final class ShardCommands implements CommandExecutor {
    private final CommandDispatcher dispatcher;
    private final StoreConnectionContext session;
    private final MessageWriter messages;
    private final ShardRoute route;
    private final Executor loop;
    private final Function<ClientMemory, LargeReservation> reservations;
    private final ShardOrder<QueuedCommand> order = new ShardOrder<>(this::sendNext);
    private final RequestPlanner planner;
    private final CommandRetries retries;
    private boolean isRetryPlanned;

    /// Serves the clients of a listener of the store.
    public static ClientInitializer listener(CommandDispatcher dispatcher) {
        // the dispatcher has created the session
        return new ClientInitializer(
                dispatcher,
                (session, loop, reservations) ->
                        new ShardCommands(
                                dispatcher, (StoreConnectionContext) session, loop, reservations));
    }

    /// @param loop runs a task on the event loop, and [#start] after it
    private ShardCommands(
            CommandDispatcher dispatcher,
            StoreConnectionContext session,
            Executor loop,
            Function<ClientMemory, LargeReservation> reservations) {
        this.reservations = reservations;
        this.dispatcher = dispatcher;
        this.route = dispatcher.route();
        this.loop = loop;
        planner = new RequestPlanner(route);
        retries = new CommandRetries(dispatcher, loop);
        this.session = session;
        messages = new MessageWriter(session, dispatcher.memory());
        session.subscriber().onMessage(() -> loop.execute(() -> {}));
    }

    @Override
    public void add(Plan.Delegated plan, PendingAnswer request) {
        switch ((ShardPlan) plan) {
            case ShardPlan.OnShard command -> add(command, request, UnaryOperator.identity());
            case ShardPlan.Mapped(var command, var change) -> add(command, request, change);
        }
    }

    private void add(ShardPlan.OnShard plan, PendingAnswer request, UnaryOperator<Reply> change) {
        order.enter(
                new QueuedCommand(
                        dispatcher, retries, plan, request, session.isReadOnly(), change));
    }

    @Override
    public void start() {
        order.start();
        if (order.isRefusing() && !isRetryPlanned) {
            isRetryPlanned = true;
            retries.later(() -> {
                isRetryPlanned = false;
                order.retry();
            });
        }
    }

    /// Sends one request, and returns how many of the commands it has taken.
    private int sendNext(Iterator<QueuedCommand> ready, int most) {
        QueuedCommand first = ready.next();
        if (isRefused(first)) {
            return 1;
        }
        if (first.isAlone()) {
            first.withOwnMemory(
                    reservations,
                    () -> {
                        if (!isRefused(first)) {
                            send(Planned.alone(first));
                        }
                    });
            return 1;
        }
        List<QueuedCommand> small = new ArrayList<>(most);
        small.add(first);
        while (small.size() < most && ready.hasNext()) {
            QueuedCommand next = ready.next();
            if (next.isAlone() || next.authorize() != null) {
                break;
            }
            small.add(next);
        }
        Planned request = planner.plan(small);
        send(request);
        return request.commands().size();
    }

    /// Ends a command that may not be sent any more.
    private boolean isRefused(QueuedCommand command) {
        Reply revoked = command.authorize();
        if (revoked != null) {
            loop.execute(() -> {
                command.settle(revoked);
                order.done(List.of(command), 1);
            });
        }
        return revoked != null;
    }

    private void send(Planned request) {
        List<QueuedCommand> commands = request.commands();
        PublisherThrottle throttle = new PublisherThrottle(dispatcher, commands);
        Consumer<WriteTimes> measured =
                times -> commands.forEach(one -> one.request().accept(times));
        CompletableFuture<Reply> sent =
                throttle.admit(() -> route.send(request.form(), measured, throttle::published));
        commands.forEach(command -> command.sent(sent));
        var _ =
                sent.whenComplete((reply, failure) ->
                        throttle.release(receivers ->
                                loop.execute(() ->
                                        ended(
                                                request,
                                                PendingAnswer.orUnknown(reply, failure),
                                                receivers))));
    }

    private void ended(Planned request, Reply reply, Map<Destination, Long> receivers) {
        List<QueuedCommand> commands = request.commands();
        Reply.Unserved refusal = retries.refusalIn(reply);
        if (refusal == null) {
            order.done(commands, deliver(request, reply, receivers));
        } else {
            commands.forEach(command -> command.refused(refusal));
            // the refusal of a transaction does not name the group, so its commands are retried one
            // by one
            if (request.form() instanceof RequestForm.SharedTransaction
                    && commands.size() > 1
                    && commands.getFirst().isOrdered()) {
                order.done(commands, 0);
            } else {
                order.refused(commands, refusal, route.scheduler().nanos());
            }
        }
    }

    /// Gives the commands their replies, up to the first that must be sent again, and returns their
    /// number.
    private static int deliver(Planned request, Reply whole, Map<Destination, Long> receivers) {
        int replied = 0;
        for (Reply own : request.form().replies(whole, request.commands().size())) {
            QueuedCommand command = request.commands().get(replied);
            if (command.needsMoreRoom(own)) {
                break;
            }
            Reply counted =
                    receivers.isEmpty()
                            ? own
                            : Destination.withReceivers(command.plan().step(), own, receivers);
            if (request.form() instanceof RequestForm.SharedTransaction) {
                command.settle(counted);
            } else if (!command.accepts(counted)) {
                break;
            }
            replied++;
        }
        return replied;
    }

    @Override
    public boolean retries(Reply reply, long refusedNanos, Runnable again) {
        Reply.Unserved refusal = retries.refusalIn(reply);
        boolean isRetried = refusal != null && refusedNanos < dispatcher.retryNanos(refusal);
        if (isRetried) {
            retries.later(again);
        }
        return isRetried;
    }

    @Override
    public void writeMessages(ChannelHandlerContext ctx) {
        messages.write(ctx);
    }

    @Override
    public void end() {
        session.subscriber().close();
        dispatcher.clients().pubSub().leave(session.subscriber());
        session.transaction().end();
    }
}
