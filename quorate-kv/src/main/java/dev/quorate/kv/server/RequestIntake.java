package dev.quorate.kv.server;

import dev.quorate.kv.client.ClientMemory;
import dev.quorate.kv.client.ClientSession;
import dev.quorate.kv.client.KvServerOptions;
import dev.quorate.kv.client.LargeReservation;
import dev.quorate.kv.handler.CommandDispatcher;
import dev.quorate.kv.request.RequestSize;
import dev.quorate.kv.resp.ProtocolException;
import dev.quorate.kv.resp.RequestParser;
import dev.quorate.kv.resp.RequestTooLarge;
import dev.quorate.kv.route.Plan;
import dev.quorate.types.Bytes;
import dev.quorate.types.Limits;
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

    private final CommandDispatcher dispatcher;
    private final ClientSession session;
    private final ClientMemory memory;
    private final Executor loop;
    private final Runnable wake;
    private final BooleanSupplier isIdle;
    private final RequestParser parser;
    private final LoginGate gate;
    private ByteBuf received = Unpooled.EMPTY_BUFFER;
    private long receivedBytes;

    /// A parsed request that waits at the gate.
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
    /// @param heldBytes memory reserved for its arguments and the largest possible answer
    /// @param large in place of that for a large request
    record Planned(
            Plan plan,
            List<Bytes> request,
            long requestBytes,
            long heldBytes,
            @Nullable LargeReservation large) {}

    /// @param loop runs tasks on the connection's event loop
    /// @param wake runs there when delayed reservations are granted
    /// @param isIdle whether all earlier requests are answered
    RequestIntake(
            CommandDispatcher dispatcher,
            ClientSession session,
            Executor loop,
            Runnable wake,
            BooleanSupplier isIdle) {
        this.isIdle = isIdle;
        this.dispatcher = dispatcher;
        this.session = session;
        this.memory = dispatcher.memory();
        this.loop = loop;
        this.wake = wake;
        this.parser =
                new RequestParser(
                        Limits.REQUEST_ARGUMENTS_MAX, dispatcher.options().requestBytesMax());
        gate =
                new LoginGate(
                        dispatcher.clients().users(),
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
        return ready;
    }

    private @Nullable Planned plan() throws ProtocolException {
        try {
            return planNext();
        } catch (RequestTooLarge refused) {
            releaseLarge();
            session.begin();
            return new Planned(
                    dispatcher.refusal(session, String.valueOf(refused.getMessage())),
                    List.of(),
                    0,
                    0,
                    null);
        }
    }

    private @Nullable Planned planNext() throws ProtocolException, RequestTooLarge {
        KvServerOptions options = dispatcher.options();
        List<Bytes> request = held == null ? parser.next(received) : held;
        while (request != null && request.isEmpty()) {
            session.transaction().refused(parser.takeSkippedName());
            request = parser.next(received);
        }
        if (request == null) {
            if (new RequestSize(parser.takenBytes(), parser.announcedArguments()).isLarge()) {
                reserveLarge(
                        new RequestSize(options.requestBytesMax(), parser.announcedArguments()));
            } else if (parser.takenBytes() + received.readableBytes() > UNRESERVED_BYTES
                    && !parser.isSkipping()) {
                reserve(
                        (long) Math.min(options.requestBytesMax(), Limits.SMALL_REQUEST_BYTES_MAX)
                                + options.smallValueBytesMax());
            }
            return null;
        }
        LoginGate.Verdict verdict = gate.check(request);
        held = verdict == LoginGate.Verdict.WAIT ? request : null;
        if (held != null) {
            return null;
        }
        RequestSize size = RequestSize.of(request);
        Plan plan =
                verdict == LoginGate.Verdict.PASS
                        ? dispatcher.plan(session, request)
                        : gate.refusal(request);
        nextSize = size.plus(session.transaction().takeExecuted());
        if (nextSize.isLarge()) {
            return new Planned(plan, request, size.bytes(), 0, largeReservation());
        }
        long heldBytes = size.bytes() + plan.answerBytesMax(options.smallValueBytesMax());
        return new Planned(plan, request, size.bytes(), heldBytes, null);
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
        long missing = bytes - reservedBytes;
        if (missing > 0) {
            reserving = !memory.reserve(missing, () -> reservedLater(missing));
            reservedBytes += reserving ? 0 : missing;
        }
        return !reserving;
    }

    private void reservedLater(long bytes) {
        try {
            loop.execute(() -> {
                if (ended) {
                    memory.release(bytes);
                    return;
                }
                reserving = false;
                reservedBytes += bytes;
                wake.run();
            });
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
        return reserving || gate.isWaiting() || waitsForLarge();
    }

    /// Whether a large request waits for earlier ones, or for its memory.
    boolean waitsForLarge() {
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
        }
    }
}
