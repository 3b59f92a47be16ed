package dev.quorate.internal.listener.server;

import dev.quorate.internal.listener.client.ClientMemory;
import dev.quorate.internal.listener.client.ClientRegistry;
import dev.quorate.internal.listener.client.ConnectionContext;
import dev.quorate.internal.listener.client.LargeReservation;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.client.LiveCounters;
import dev.quorate.internal.listener.client.PendingAnswer;
import dev.quorate.internal.listener.client.Plan;
import dev.quorate.internal.listener.handler.RequestDispatcher;
import dev.quorate.internal.listener.remote.RemoteCommand;
import dev.quorate.internal.listener.remote.TaggedRequest;
import dev.quorate.internal.listener.resp.Protocol;
import dev.quorate.internal.listener.resp.ProtocolException;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.resp.ReplyWriter;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.types.Limits;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.timeout.IdleStateEvent;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Connection of one client: reads requests, executes them, and answers in their order.
///
/// The connection stops reading when the client sends faster than it is served, or does not read
/// its answers; unread bytes stay in the socket. Everything runs on the connection's event loop,
/// except [Completions#add].
// every failure closes the channel, which has its own handler, so futures are ignored
@SuppressWarnings("FutureReturnValueIgnored")
final class Connection extends ChannelDuplexHandler {
    private static final Logger LOG = LoggerFactory.getLogger(Connection.class);
    private static final int WRITE_BYTES = 64 * 1024;

    /// Limit of the estimated size of unsent answers, in bytes.
    private static final long WINDOW_BYTES = 16L << 20;

    /// The requests behind the first one take at most this part of the memory of all clients.
    private static final int SHARE_PART = 4;

    /// How long a client that has closed its side waits for one reply. It may be gone entirely, so
    /// its reads are then cancelled.
    private static final int DRAIN_SECONDS = 30;

    /// Ends the wait of a blocking command, and with it the connection. It is never sent.
    private static final Reply INPUT_ENDED =
            new Reply.Unserved(
                    Reply.Unserved.Cause.UNKNOWN, "UNKNOWN the client has closed its side");

    private final RequestDispatcher dispatcher;
    private final Scheduler scheduler;
    private final LiveCounters liveCounters;
    private final ConnectionContext session;
    private final ClientMemory memory;
    private final ArrayDeque<PendingAnswer> pending = new ArrayDeque<>();
    private final CommandExecutor commands;
    private final Completions completions = new Completions();
    private final RemoteRequests remote;

    /// The requests of `Q.TAG` that run, which are not `pending`.
    private final Set<PendingAnswer> tagged = new LinkedHashSet<>();

    /// The tagged requests that have their reply.
    private final ArrayDeque<Push> pushes = new ArrayDeque<>();

    private long pendingBytes;

    /// The memory that was reserved for `pending` at first.
    private long reservedBytes;

    /// Estimated size of the next answer: the largest recent one, with a slow decay.
    private long guessBytes;

    private @Nullable Plan exclusive;
    private boolean exclusiveRuns;

    /// The last answer before the connection is closed; no more requests are read.
    private @Nullable PendingAnswer last;

    /// Whether the client has closed its side. What it sent before is still executed.
    private boolean inputEnded;

    /// Whether the socket has failed. Received requests are executed, and their replies dropped.
    private boolean isClientGone;

    /// Whether this server has closed the channel, for example on `CLIENT KILL`.
    private boolean isClosedByServer;

    private @Nullable Future<?> drainChecks;

    private boolean ended;
    private @Nullable ChannelHandlerContext context;
    private @Nullable RequestIntake intake;
    private @Nullable StallWatch stallWatch;

    private record Push(long tag, PendingAnswer request) {}

    Connection(
            RequestDispatcher dispatcher,
            CommandExecutor.Factory executors,
            ConnectionContext session) {
        this.dispatcher = dispatcher;
        this.scheduler = dispatcher.scheduler();
        this.liveCounters = dispatcher.liveCounters();
        this.session = session;
        this.commands = executors.open(session, completions::add, this::newReservation);
        this.remote =
                new RemoteRequests(dispatcher.clients(), completions::add, this::newReservation);
        this.memory = dispatcher.memory();
        this.guessBytes = dispatcher.options().smallValueBytesMax();
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
        intake =
                new RequestIntake(
                        dispatcher, session, ctx.executor(), () -> advance(ctx), pending::isEmpty);
        stallWatch = new StallWatch(ctx.channel(), dispatcher, intake);
        session.onChangedRights(() -> completions.add(remote::checkWaits));
    }

    private LargeReservation newReservation(ClientMemory pool) {
        return new LargeReservation(pool, Objects.requireNonNull(context).executor());
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (ended || intake == null) {
            bytes.release();
            return;
        }
        liveCounters.bytesIn.add(bytes.readableBytes());
        intake.add(ctx.alloc(), bytes);
        advance(ctx);
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext ctx) {
        advance(ctx);
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        closed(ctx);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        closed(ctx);
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        isClosedByServer = true;
        ctx.close(promise);
    }

    private void closed(ChannelHandlerContext ctx) {
        if (inputEnded && !isClosedByServer) {
            // Netty closes the channel without an error if a reset follows the end of the input
            clientGone();
        }
        if (isClientGone) {
            endInput(ctx);
        } else {
            end();
        }
    }

    private void socketFailed(@Nullable Throwable cause) {
        // a closed channel means that this server has closed it
        if (cause instanceof IOException && !(cause instanceof ClosedChannelException)) {
            clientGone();
        }
    }

    /// The connection counts towards the limit of clients until its requests have ended.
    private void clientGone() {
        if (!isClientGone && !ended) {
            isClientGone = true;
            liveCounters.connections.incrementAndGet();
        }
    }

    private void endInput(ChannelHandlerContext ctx) {
        if (!inputEnded && !ended) {
            inputEnded = true;
            drainChecks =
                    ctx.executor()
                            .scheduleWithFixedDelay(
                                    () -> closeIfOverdue(ctx), 1, 1, TimeUnit.SECONDS);
        }
        advance(ctx);
    }

    private void closeIfOverdue(ChannelHandlerContext ctx) {
        PendingAnswer first = pending.peek();
        if (first != null
                && first.reply() == null
                && first.ageNanos() > TimeUnit.SECONDS.toNanos(DRAIN_SECONDS)
                && hasSentAll()) {
            end();
            ctx.close();
        }
    }

    private boolean hasSentAll() {
        return (intake == null || intake.isEmpty())
                && pending.stream().allMatch(PendingAnswer::isSent);
    }

    private boolean isWritable(ChannelHandlerContext ctx) {
        return isClientGone || ctx.channel().isWritable();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        boolean isIdle = pending.isEmpty() && tagged.isEmpty() && session.subscriptions() == 0;
        if (event instanceof IdleStateEvent && (isIdle || !ctx.channel().isWritable())) {
            close(ctx, ctx.newPromise());
        } else if (event instanceof ChannelInputShutdownEvent) {
            endInput(ctx);
        } else if (event instanceof ClientRegistry.Eviction(String cause, boolean isForAll)
                && (isForAll || session.isBlocked() || session.subscriptions() > 0)) {
            evict(ctx, cause);
        }
    }

    /// Accepted requests still get their replies: a client would send them again (rule R21).
    private void evict(ChannelHandlerContext ctx, String cause) {
        if (ended) {
            return;
        }
        if (pending.isEmpty()) {
            end();
            ctx.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        } else {
            last = pending.getLast();
            var _ =
                    session.unblock(
                            new Reply.Failure("CLUSTERDOWN " + cause + "; try another node"));
            advance(ctx);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        socketFailed(cause);
        // usually a client that disconnected; in any case the state of the stream is undefined
        if (cause.getCause() instanceof SSLException refused) {
            LOG.info(
                    "closing the connection of {}: {}",
                    ctx.channel().remoteAddress(),
                    refused.getMessage());
        } else if (!(cause instanceof IOException)) {
            LOG.warn("closing the connection of {}", ctx.channel().remoteAddress(), cause);
        }
        close(ctx, ctx.newPromise());
    }

    /// Reads requests and sends answers until neither makes progress.
    private void advance(ChannelHandlerContext ctx) {
        commands.writeMessages(ctx);
        boolean progress = true;
        while (progress && !ended) {
            progress = take();
            commands.start();
            startExclusive();
            if (inputEnded || last != null) {
                remote.endWaits();
            }
            progress |= answer(ctx);
        }
        if (ended) {
            return;
        }
        if (!pending.isEmpty() && isWritable(ctx)) {
            pending.getFirst().isFirstNow();
        }
        if (!inputEnded) {
            ctx.channel().config().setAutoRead(mayTake());
        } else if (pending.isEmpty()
                ? hasPushedAll() && mayTake()
                : INPUT_ENDED.equals(pending.getFirst().reply())) {
            end();
            ctx.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        } else {
            // a blocking command has one try: it must not wait, and pop for a client that is gone
            var _ = session.unblock(INPUT_ENDED);
        }
    }

    private boolean mayTake() {
        ListenerOptions options = dispatcher.options();
        return !ended
                && exclusive == null
                && !exclusiveRuns
                && last == null
                && intake != null
                && !intake.isReserving()
                && pending.size() < options.inFlightMax()
                && pushes.size() < options.inFlightMax()
                && remote.busyBytes() <= options.clientBytesMax() / SHARE_PART
                && pendingBytes
                        < 2L * Math.min(options.requestBytesMax(), Limits.SMALL_REQUEST_BYTES_MAX)
                && pending.size() < Math.max(1, WINDOW_BYTES / guessBytes)
                && (pending.isEmpty()
                        || reservedBytes - pending.getFirst().reservedBytes()
                                < options.clientBytesMax() / SHARE_PART)
                && context != null
                && isWritable(context);
    }

    private boolean take() {
        RequestIntake requests = intake;
        boolean taken = false;
        while (requests != null && mayTake()) {
            RequestIntake.Planned request;
            try {
                request = requests.poll();
            } catch (ProtocolException e) {
                answerLast(new Reply.Failure(String.valueOf(e.getMessage())));
                return true;
            }
            if (request == null) {
                break;
            }
            taken = true;
            accept(request);
        }
        if (requests != null && !ended) {
            requests.trim();
        }
        return taken;
    }

    private void accept(RequestIntake.Planned request) {
        liveCounters.commands.increment();
        PendingAnswer slot =
                new PendingAnswer(
                        scheduler,
                        memory,
                        session,
                        request.request(),
                        request.requestBytes(),
                        request.heldBytes());
        slot.limit(request.limit());
        if (request.large() != null) {
            slot.large(request.large());
        }
        if (request.plan() instanceof Plan.Tagged(long tag, Plan plan)) {
            startTagged(tag, plan, slot);
            return;
        }
        pending.add(slot);
        pendingBytes += request.requestBytes();
        reservedBytes += slot.reservedBytes();
        switch (request.plan()) {
            case Plan.Answer(Reply reply) -> slot.answer(reply);
            case Plan.FinalAnswer(Reply reply) -> {
                slot.answer(reply);
                last = slot;
            }
            case Plan.Exclusive _, RemoteCommand _ -> exclusive = request.plan();
            case Plan.Tagged _ -> throw new IllegalStateException("a tagged request is not queued");
            case Plan.Delegated plan -> commands.add(plan, slot);
        }
    }

    private void startTagged(long tag, Plan plan, PendingAnswer slot) {
        Runnable answered =
                () -> {
                    tagged.remove(slot);
                    pushes.add(new Push(tag, slot));
                };
        switch (plan) {
            case RemoteCommand command -> {
                tagged.add(slot);
                remote.start(command, slot, answered);
            }
            case Plan.Answer(Reply reply) -> {
                slot.answer(reply);
                answered.run();
            }
            default -> throw new IllegalStateException("only commands Q.* can be tagged");
        }
    }

    private void answerLast(Reply reply) {
        PendingAnswer slot = new PendingAnswer(scheduler, memory, session, List.of(), 0, 0);
        slot.answer(reply);
        last = slot;
        pending.add(slot);
    }

    /// Starts the request that must run alone, once all earlier ones are answered.
    private void startExclusive() {
        Plan plan = exclusive;
        PendingAnswer slot = pending.peek();
        if (plan == null || slot == null || pending.size() > 1) {
            return;
        }
        exclusive = null;
        exclusiveRuns = true;
        // nothing runs behind a blocking command that has ended the connection
        Runnable answered = () -> exclusiveRuns = INPUT_ENDED.equals(slot.reply());
        if (plan instanceof RemoteCommand command) {
            remote.start(command, slot, answered);
        } else {
            attempt((Plan.Exclusive) plan, slot, Long.MAX_VALUE, answered);
        }
    }

    /// @param refusedAtNanos age of the request at its first refusal
    private void attempt(
            Plan.Exclusive plan, PendingAnswer request, long refusedAtNanos, Runnable answered) {
        // a planned WATCH must take effect, or its EXEC would run unguarded
        Reply revoked = request.command().equals("watch") ? null : request.revoked();
        CompletableFuture<Reply> sent =
                revoked == null ? plan.action().get() : CompletableFuture.completedFuture(revoked);
        request.underWay(sent, plan.isRead());
        Consumer<Reply> replied =
                reply -> {
                    long sinceNanos = Math.min(refusedAtNanos, request.ageNanos());
                    Runnable again = () -> attempt(plan, request, sinceNanos, answered);
                    if (!commands.retries(reply, request.ageNanos() - sinceNanos, again)) {
                        request.answer(reply);
                        answered.run();
                    }
                };
        sent.whenComplete((reply, failure) ->
                completions.add(() -> replied.accept(PendingAnswer.orUnknown(reply, failure))));
    }

    /// Sends finished answers, in the order of their requests.
    private boolean answer(ChannelHandlerContext ctx) {
        boolean progress = false;
        while (!ended && (ready() || !pushes.isEmpty()) && isWritable(ctx)) {
            progress = true;
            ByteBuf out = ctx.alloc().buffer();
            boolean isLast = false;
            long heldBytes = 0;
            List<LargeReservation> large = new ArrayList<>(0);
            while (!isLast && (ready() || !pushes.isEmpty()) && out.readableBytes() < WRITE_BYTES) {
                PendingAnswer slot = ready() ? writeAnswer(out) : writePush(out);
                heldBytes += slot.heldBytes();
                if (slot.large() != null) {
                    large.add(slot.large());
                }
                isLast = slot == last;
            }
            liveCounters.bytesOut.add(out.readableBytes());
            ChannelFuture written = isLast ? ctx.writeAndFlush(out) : ctx.write(out);
            long releasedBytes = heldBytes;
            written.addListener(result -> {
                socketFailed(result.cause());
                memory.release(releasedBytes);
                large.forEach(LargeReservation::release);
            });
            if (isLast) {
                written.addListener(ChannelFutureListener.CLOSE);
                end();
            }
        }
        if (progress && !ended) {
            ctx.flush();
        }
        return progress;
    }

    private PendingAnswer writeAnswer(ByteBuf out) {
        PendingAnswer slot = pending.remove();
        pendingBytes -= slot.requestBytes();
        reservedBytes -= slot.reservedBytes();
        Objects.requireNonNull(intake).replied(slot.replyBytes());
        Reply reply = counted(slot);
        if (dispatcher.endsUnservedConnections() && reply instanceof Reply.Unserved) {
            last = pending.isEmpty() ? slot : pending.getLast();
        }
        int start = out.readableBytes();
        if (!slot.isSilent()) {
            ReplyWriter.write(reply, slot.protocol(), out);
        }
        guessBytes = Math.max(out.readableBytes() - start, guessBytes - guessBytes / 8);
        return slot;
    }

    /// A client that has returned to RESP2 would take a push for an answer, and gets none.
    private PendingAnswer writePush(ByteBuf out) {
        Push push = pushes.remove();
        Reply reply = counted(push.request());
        if (!push.request().isSilent() && session.protocol() == Protocol.RESP3) {
            ReplyWriter.writeMessage(TaggedRequest.push(push.tag(), reply), Protocol.RESP3, out);
        }
        return push.request();
    }

    /// Adds a request to the statistics, and returns its reply.
    private Reply counted(PendingAnswer slot) {
        Reply reply = Objects.requireNonNull(slot.reply());
        liveCounters.answered(reply);
        if (!slot.command().isEmpty()) {
            boolean failed = reply instanceof Reply.AnyError;
            dispatcher.clients().commandStats().answered(slot.command(), slot.ageNanos(), failed);
            dispatcher.answered(slot, session, failed);
        }
        return reply;
    }

    private boolean ready() {
        PendingAnswer slot = pending.peek();
        return slot != null
                && slot.reply() != null
                && !INPUT_ENDED.equals(slot.reply())
                && (slot != last || hasPushedAll());
    }

    private boolean hasPushedAll() {
        return tagged.isEmpty() && pushes.isEmpty();
    }

    private void end() {
        if (isClientGone && !ended) {
            liveCounters.connections.decrementAndGet();
        }
        if (drainChecks != null) {
            drainChecks.cancel(false);
        }
        ended = true;
        remote.end();
        tagged.forEach(PendingAnswer::abandon);
        tagged.clear();
        pushes.forEach(push -> push.request().abandon());
        pushes.clear();
        pending.forEach(PendingAnswer::abandon);
        pending.clear();
        if (intake != null && stallWatch != null) {
            intake.end();
            commands.end();
            stallWatch.end();
        }
    }

    /// Passes answers from other threads to the event loop, several per wake-up.
    private final class Completions implements Runnable {
        private final Queue<Runnable> done = new ConcurrentLinkedQueue<>();
        private final AtomicBoolean scheduled = new AtomicBoolean();

        void add(Runnable completion) {
            done.add(completion);
            ChannelHandlerContext ctx = context;
            if (ctx != null && scheduled.compareAndSet(false, true)) {
                try {
                    ctx.executor().execute(this);
                } catch (RejectedExecutionException _) {
                    // the server is closed, and this connection with it
                    done.clear();
                }
            }
        }

        @Override
        public void run() {
            scheduled.set(false);
            if (ended || context == null) {
                // the connection is closed: drop the answers, and do not start queued commands
                done.clear();
                return;
            }
            try {
                Runnable next = done.poll();
                while (next != null) {
                    next.run();
                    next = done.poll();
                }
                advance(context);
            } catch (RuntimeException e) {
                end();
                exceptionCaught(context, e);
            }
        }
    }
}
