package dev.quorate.kv.server;

import dev.quorate.kv.client.ClientMemory;
import dev.quorate.kv.client.ClientSession;
import dev.quorate.kv.client.KvServerOptions;
import dev.quorate.kv.handler.CommandDispatcher;
import dev.quorate.kv.resp.ProtocolException;
import dev.quorate.kv.resp.RequestParser;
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
    private final RequestParser parser;
    private final LoginGate gate;
    private ByteBuf received = Unpooled.EMPTY_BUFFER;
    private long receivedBytes;

    /// A parsed request that waits at the gate.
    private @Nullable List<Bytes> held;

    /// A parsed request that waits for memory.
    private @Nullable Planned next;

    /// Memory reserved for the request that is being received, or for `next`.
    private long reservedBytes;

    private boolean reserving;
    private boolean ended;

    /// A parsed request.
    ///
    /// @param request its arguments
    /// @param heldBytes memory reserved for its arguments and the largest possible answer
    record Planned(Plan plan, List<Bytes> request, long requestBytes, long heldBytes) {}

    /// @param loop runs tasks on the connection's event loop
    /// @param wake runs there when delayed reservations are granted
    RequestIntake(
            CommandDispatcher dispatcher, ClientSession session, Executor loop, Runnable wake) {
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
        if (ready == null || !reserve(ready.heldBytes())) {
            return null;
        }
        next = null;
        memory.release(reservedBytes - ready.heldBytes());
        reservedBytes = 0;
        return ready;
    }

    private @Nullable Planned plan() throws ProtocolException {
        KvServerOptions options = dispatcher.options();
        List<Bytes> request = held == null ? parser.next(received) : held;
        while (request != null && request.isEmpty()) {
            request = parser.next(received);
        }
        if (request == null) {
            if (parser.takenBytes() + received.readableBytes() > UNRESERVED_BYTES) {
                reserve((long) options.requestBytesMax() + options.valueBytesMax());
            }
            return null;
        }
        LoginGate.Verdict verdict = gate.check(request);
        held = verdict == LoginGate.Verdict.WAIT ? request : null;
        if (held != null) {
            return null;
        }
        long bytes = 0;
        for (Bytes argument : request) {
            bytes += argument.length();
        }
        Plan plan =
                verdict == LoginGate.Verdict.PASS
                        ? dispatcher.plan(session, request)
                        : gate.refusal(request);
        long heldBytes = bytes + plan.answerBytesMax(options.valueBytesMax());
        return new Planned(plan, request, bytes, heldBytes);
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
        return reserving || gate.isWaiting();
    }

    /// Whether memory is reserved for an incomplete request.
    boolean holdsUnfinished() {
        return reservedBytes > 0;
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
        }
    }
}
