package dev.quorate.internal.listener.server;

import dev.quorate.internal.listener.client.ClientMemory;
import dev.quorate.internal.listener.client.ConnectionContext;
import dev.quorate.internal.listener.client.LargeReservation;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.client.Plan;
import dev.quorate.internal.listener.client.TransactionMemory;
import dev.quorate.internal.listener.handler.RequestDispatcher;
import dev.quorate.internal.listener.remote.TaggedRequest;
import dev.quorate.internal.listener.request.RequestSize;
import dev.quorate.internal.listener.resp.ProtocolException;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.resp.ReplyLimit;
import dev.quorate.internal.listener.resp.RequestParser;
import dev.quorate.internal.listener.resp.RequestTooLarge;
import dev.quorate.internal.types.Limits;
import dev.quorate.types.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Parses the requests of one connection. Before a request is executed, memory is reserved for it
/// and its answer. Owned by the connection's event loop.
final class RequestIntake {
    /// Bytes of an incomplete request that are received without a reservation.
    private static final int UNRESERVED_BYTES = 64 * 1024;

    /// Least room for a reply whose size is not known.
    private static final int REPLY_BYTES_MIN = 4 << 10;

    /// While no more than these parts of the pool are in use, a single or a pipelined command gets
    /// room for its largest reply, so that it never runs twice.
    private static final int SPARE_PART = 2;

    private static final int PIPELINE_SPARE_PART = 8;

    private final RequestDispatcher dispatcher;
    private final ConnectionContext session;
    private final ClientMemory memory;
    private final TransactionMemory.Account transactionMemory;
    private final Executor loop;
    private final Runnable wake;
    private final BooleanSupplier isIdle;
    private final RequestParser parser;
    private final LoginGate gate;
    private ByteBuf received = Unpooled.EMPTY_BUFFER;
    private long receivedBytes;

    /// The size of the largest recent reply, with a slow decay.
    private long recentReplyBytes;

    /// A parsed request that waits at the gate, or for the memory of its transaction.
    private @Nullable List<Bytes> held;

    /// A parsed request that waits for memory.
    private @Nullable Planned next;

    /// The size of `next`, or of the transaction that it executes.
    private RequestSize nextSize = RequestSize.NONE;

    /// Memory reserved for the request that is being received, or for `next`.
    private long reservedBytes;

    /// The memory of a large request that is being received, or of `next`.
    private @Nullable LargeReservation large;

    private boolean reserving;
    private boolean isBehindOthers;
    private boolean ended;

    /// A parsed request.
    ///
    /// @param request its arguments
    /// @param heldBytes memory reserved for its arguments and its answer
    /// @param large in place of that for a large request
    record Planned(
            Plan plan,
            List<Bytes> request,
            long requestBytes,
            long heldBytes,
            ReplyLimit limit,
            @Nullable LargeReservation large) {}

    /// @param loop runs tasks on the connection's event loop
    /// @param wake runs there when delayed reservations are granted
    /// @param isIdle whether all earlier requests are answered
    RequestIntake(
            RequestDispatcher dispatcher,
            ConnectionContext session,
            Executor loop,
            Runnable wake,
            BooleanSupplier isIdle) {
        this.isIdle = isIdle;
        this.dispatcher = dispatcher;
        this.session = session;
        this.memory = dispatcher.memory();
        this.loop = loop;
        this.wake = wake;
        transactionMemory = dispatcher.clients().transactionMemory().open(() -> onLoop(wake));
        this.parser =
                new RequestParser(
                        Limits.REQUEST_ARGUMENTS_MAX, dispatcher.options().requestBytesMax());
        gate =
                new LoginGate(
                        dispatcher,
                        session,
                        loop,
                        () -> {
                            if (!ended) {
                                wake.run();
                            }
                        });
        gate.open();
    }

    /// Takes ownership of received bytes.
    void add(ByteBufAllocator allocator, ByteBuf bytes) {
        receivedBytes += bytes.readableBytes();
        received = ByteToMessageDecoder.MERGE_CUMULATOR.cumulate(allocator, received, bytes);
    }

    /// The next request, with memory reserved for it, which the caller must release. Returns null
    /// if no request is complete or no memory is free.
    ///
    /// @throws ProtocolException if the received bytes are not a valid request
    @Nullable Planned poll() throws ProtocolException {
        if (next == null) {
            next = plan();
        }
        Planned ready = next;
        if (ready == null
                || !(ready.large() == null ? reserve(ready.heldBytes()) : reserveLarge(nextSize))) {
            return null;
        }
        if (large != null) {
            large.shrink(nextSize.memoryBytes());
        }
        large = null;
        next = null;
        memory.release(reservedBytes - ready.heldBytes());
        reservedBytes = 0;
        var _ = reserveInTransaction(RequestSize.NONE);
        return ready;
    }

    private @Nullable Planned plan() throws ProtocolException {
        try {
            return planNext();
        } catch (RequestTooLarge refused) {
            releaseLarge();
            session.begin();
            return new Planned(refusal(refused), List.of(), 0, 0, ReplyLimit.NONE, null);
        }
    }

    private Plan refusal(RequestTooLarge refused) {
        String error = String.valueOf(refused.getMessage());
        List<Bytes> start = refused.start();
        if (start.isEmpty() || !TaggedRequest.isRemote(start)) {
            return dispatcher.refusal(session, error);
        }
        Plan plan = dispatcher.refusal(session, error.replaceFirst("ERR", "INVALID TOO_LARGE"));
        TaggedRequest tagged = TaggedRequest.of(session, start);
        return tagged == null ? plan : new Plan.Tagged(tagged.tag(), plan);
    }

    private @Nullable Planned planNext() throws ProtocolException, RequestTooLarge {

        List<Bytes> request = held == null ? parser.next(received) : held;
        while (request != null && request.isEmpty()) {
            session.transaction().refused(parser.takeSkippedName());
            request = parser.next(received);
        }
        if (request == null) {
            reserveForIncomplete();
            return null;
        }
        RequestSize size = RequestSize.of(request);
        if (session.transaction().keeps(request.getFirst())
                && large == null
                && !reserveInTransaction(size)) {
            held = request;
            return null;
        }
        LoginGate.Verdict verdict = gate.check(request);
        held = verdict == LoginGate.Verdict.WAIT ? request : null;
        if (held != null) {
            return null;
        }
        if (gate.isDenied()) {
            releaseLarge();
            session.begin();
            Plan denial = new Plan.FinalAnswer(LoginGate.DENIED);
            return new Planned(denial, List.of(), 0, 0, ReplyLimit.NONE, null);
        }
        TaggedRequest tagged = TaggedRequest.of(session, request);
        Plan plan = tagged == null ? plan(request, verdict) : plan(tagged, verdict);
        request = tagged == null ? request : tagged.command();
        nextSize = size.plus(session.transaction().takeExecuted());
        if (nextSize.isLarge()) {
            return new Planned(plan, request, size.bytes(), 0, ReplyLimit.NONE, largeReservation());
        }
        long neededBytes = plan.answerBytesMax(dispatcher.options().smallValueBytesMax());
        long replyBytes = roomForReply(plan, neededBytes);
        return new Planned(
                plan,
                request,
                size.bytes(),
                nextSize.bytes() + replyBytes,
                ReplyLimit.of(replyBytes, neededBytes),
                null);
    }

    private Plan plan(List<Bytes> request, LoginGate.Verdict verdict) {
        return verdict == LoginGate.Verdict.PASS
                ? dispatcher.plan(session, request)
                : gate.refusal(request);
    }

    private Plan plan(TaggedRequest request, LoginGate.Verdict verdict) {
        Reply refusal = request.refusal();
        if (refusal != null) {
            session.begin();
            return new Plan.Tagged(request.tag(), new Plan.Answer(refusal));
        }
        return new Plan.Tagged(request.tag(), plan(request.command(), verdict));
    }

    /// Chooses the room for a reply of up to `neededBytes`, by the recent replies of the
    /// connection. It is `neededBytes` if that much memory is spare, and is then reserved here.
    private long roomForReply(Plan plan, long neededBytes) {
        long expectedBytes = Math.max(REPLY_BYTES_MIN, recentReplyBytes + recentReplyBytes / 2);
        long missingBytes = nextSize.bytes() + neededBytes - reservedBytes;
        if (neededBytes <= expectedBytes
                || missingBytes <= 0
                || !plan.acceptsReplyLimit()
                || !dispatcher.hasReplyLimits()) {
            return neededBytes;
        }
        if (memory.reserveSpare(
                missingBytes, isIdle.getAsBoolean() ? SPARE_PART : PIPELINE_SPARE_PART)) {
            reservedBytes += missingBytes;
            return neededBytes;
        }
        return expectedBytes;
    }

    /// Records the size of a reply.
    void replied(long bytes) {
        recentReplyBytes = Math.max(bytes, recentReplyBytes - recentReplyBytes / 64);
    }

    /// A transaction takes no memory from the other pools for this: it would hold that while it
    /// waits for its own.
    private void reserveForIncomplete() {
        ListenerOptions options = dispatcher.options();
        long bytes = (long) parser.takenBytes() + received.readableBytes();
        if (session.transaction().isOpen()) {
            var _ =
                    reserveInTransaction(
                            parser.isSkipping()
                                    ? RequestSize.NONE
                                    : new RequestSize(bytes, parser.announcedArguments()));
        } else if (new RequestSize(parser.takenBytes(), parser.announcedArguments()).isLarge()) {
            reserveLarge(new RequestSize(options.requestBytesMax(), parser.announcedArguments()));
        } else if (bytes > UNRESERVED_BYTES && !parser.isSkipping()) {
            reserve(
                    (long) Math.min(options.requestBytesMax(), Limits.SMALL_REQUEST_BYTES_MAX)
                            + options.smallValueBytesMax());
        }
    }

    private boolean reserveInTransaction(RequestSize further) {
        return transactionMemory.resize(session.transaction().memoryBytes(further));
    }

    private LargeReservation largeReservation() {
        if (large == null) {
            large = new LargeReservation(dispatcher.clients().largeMemory(), loop);
        }
        return large;
    }

    /// Earlier requests may need such memory for their replies, so they go first.
    private boolean reserveLarge(RequestSize size) {
        LargeReservation wanted = largeReservation();
        isBehindOthers = !isIdle.getAsBoolean();
        return !isBehindOthers && wanted.reserve(size.memoryBytes(), wake);
    }

    private void releaseLarge() {
        if (large != null) {
            large.release();
            large = null;
        }
    }

    /// Raises `reservedBytes` to at least `bytes`, now or later.
    private boolean reserve(long bytes) {
        if (bytes > reservedBytes && reservedBytes > 0) {
            reserving = true;
            memory.exchange(reservedBytes, bytes, () -> reservedLater(bytes));
            reservedBytes = 0;
        } else if (bytes > reservedBytes) {
            reserving = !memory.reserve(bytes, () -> reservedLater(bytes));
            reservedBytes = reserving ? 0 : bytes;
        }
        return !reserving;
    }

    private void reservedLater(long bytes) {
        onLoop(() -> {
            if (ended) {
                memory.release(bytes);
                return;
            }
            reserving = false;
            reservedBytes += bytes;
            wake.run();
        });
    }

    private void onLoop(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException _) {
            // the server is closed, so reservations do not matter any more
        }
    }

    /// Frees the buffer space of parsed bytes.
    void trim() {
        if (received.isReadable()) {
            received.discardSomeReadBytes();
        } else {
            received.release();
            received = Unpooled.EMPTY_BUFFER;
        }
    }

    /// Whether a request waits for memory or at the gate; nothing should be read meanwhile.
    boolean isReserving() {
        return reserving || gate.isWaiting() || waitsForLarge() || transactionMemory.isWaiting();
    }

    /// The connection's share of the memory for transactions.
    TransactionMemory.Account transactionMemory() {
        return transactionMemory;
    }

    /// Whether a large request waits for earlier ones, or for its memory.
    private boolean waitsForLarge() {
        return large != null && (isBehindOthers ? !isIdle.getAsBoolean() : !large.isGranted());
    }

    /// Whether memory is reserved for an incomplete request.
    boolean holdsUnfinished() {
        return reservedBytes > 0 || large != null;
    }

    /// Whether all received bytes are parsed, and all complete requests taken.
    boolean isEmpty() {
        return !received.isReadable() && held == null && next == null;
    }

    /// Total number of bytes received.
    long receivedBytes() {
        return receivedBytes;
    }

    void end() {
        if (!ended) {
            ended = true;
            received.release();
            received = Unpooled.EMPTY_BUFFER;
            memory.release(reservedBytes);
            reservedBytes = 0;
            releaseLarge();
            var _ = transactionMemory.resize(0);
        }
    }
}
