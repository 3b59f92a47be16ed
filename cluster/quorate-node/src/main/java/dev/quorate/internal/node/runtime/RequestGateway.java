package dev.quorate.internal.node.runtime;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Code;
import dev.quorate.api.Outcome.Rejected;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.node.boundary.HandlerScope;
import dev.quorate.internal.node.boundary.NodeBoundary;
import dev.quorate.internal.read.GroupQuery;
import dev.quorate.internal.wire.PeerCodec;
import dev.quorate.node.WriteTimes;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Entry point for requests: checks them, assigns ids, and refuses at once what cannot be accepted.
///
/// A caller that cancels its future, or lets it time out, cancels the request: the cluster stops
/// working on it where it can. Thread-safe.
public final class RequestGateway {
    private static final Duration DEADLINE_MAX = Duration.ofHours(1);

    private final RequestQueue reactor;
    private final AtomicLong lastRequestId;
    private final Supplier<String> closed;
    private final Supplier<String> suspended;
    private final SealGate sealGate;
    private final Executor callbacks;
    private final NodeBoundary boundary;
    private final boolean awaitsResults;

    /// A gateway to a running reactor.
    ///
    /// @param lastRequestId ids count up from here; two starts of a node must not share ids, or a
    ///   late answer from a peer could be matched to another request
    /// @param closed why requests are refused; empty while they are accepted
    /// @param suspended the same for a cause that may end
    /// @param sealGate refuses requests while a standby may have taken over
    public RequestGateway(
            RequestQueue reactor,
            long lastRequestId,
            Supplier<String> closed,
            Supplier<String> suspended,
            SealGate sealGate,
            NodeBoundary boundary) {
        this(
                reactor,
                new AtomicLong(lastRequestId),
                closed,
                suspended,
                sealGate,
                Runnable::run,
                boundary,
                /* awaitsResults= */ false);
    }

    private RequestGateway(
            RequestQueue reactor,
            AtomicLong lastRequestId,
            Supplier<String> closed,
            Supplier<String> suspended,
            SealGate sealGate,
            Executor callbacks,
            NodeBoundary boundary,
            boolean awaitsResults) {
        this.boundary = boundary;
        this.awaitsResults = awaitsResults;
        this.reactor = reactor;
        this.lastRequestId = lastRequestId;
        this.closed = closed;
        this.suspended = suspended;
        this.sealGate = sealGate;
        this.callbacks = callbacks;
    }

    /// The same gateway, with futures that complete on `executor`. Those of the first one complete
    /// on the reactor thread, which must never block.
    public RequestGateway completingOn(Executor executor) {
        return new RequestGateway(
                reactor,
                lastRequestId,
                closed,
                suspended,
                sealGate,
                executor,
                boundary,
                awaitsResults);
    }

    /// The same gateway for [dev.quorate.node.Shards#awaitingResults].
    public RequestGateway awaitingResults() {
        return new RequestGateway(
                reactor,
                lastRequestId,
                closed,
                suspended,
                sealGate,
                callbacks,
                boundary,
                /* awaitsResults= */ true);
    }

    /// The cluster's time, in microseconds since the epoch.
    public long clusterMicros() {
        return reactor.clusterMicros();
    }

    long latestMicros() {
        return reactor.latestMicros();
    }

    /// The node's boundary around the application's code.
    public NodeBoundary boundary() {
        return boundary;
    }

    public Scheduler scheduler() {
        return reactor.scheduler();
    }

    /// Whether requests are accepted at all.
    public boolean isOpen() {
        return closed.get().isEmpty();
    }

    /// See [SealGate#refusal()].
    public @Nullable Rejected refusalOfData() {
        return sealGate.refusal();
    }

    public CompletableFuture<Outcome> submit(
            GroupId group, Bytes command, Duration deadline, Reach reach) {
        return submit(group, command, deadline, reach, /* times= */ null);
    }

    /// Replicates a command, and measures it.
    ///
    /// @param times see [dev.quorate.node.Shards#submit]; null for none
    public CompletableFuture<Outcome> submit(
            GroupId group,
            Bytes command,
            Duration deadline,
            Reach reach,
            @Nullable Consumer<WriteTimes> times) {
        long id = lastRequestId.incrementAndGet();
        return enter(
                id,
                new NodeInput.Write(id, group, command, nanos(deadline), reach, awaitsResults),
                command,
                times == null
                        ? null
                        : measured ->
                                boundary.code()
                                        .run(
                                                "a listener for write times",
                                                () -> times.accept(measured)));
    }

    /// Replicates a write that is applied once even if it is sent repeatedly: the payload is an
    /// encoded [dev.quorate.internal.session.SessionCommand].
    public CompletableFuture<Outcome> submitOnce(
            GroupId group, Bytes payload, Duration deadline, Reach reach) {
        long id = lastRequestId.incrementAndGet();
        return enter(
                id,
                new NodeInput.SessionWrite(
                        id, group, payload, nanos(deadline), reach, awaitsResults),
                payload);
    }

    /// Transfers the leadership of a group that this node leads.
    ///
    /// @param target the new leader; null for the most suitable follower
    public CompletableFuture<Outcome> transfer(
            GroupId group, @Nullable NodeId target, Duration deadline) {
        long id = lastRequestId.incrementAndGet();
        return enter(id, new NodeInput.Transfer(id, group, target, nanos(deadline)), Bytes.EMPTY);
    }

    /// Asks an application's query, unless it has a reserved prefix.
    public CompletableFuture<Outcome> ask(
            GroupId group, Bytes query, ReadLevel level, Duration deadline, Reach reach) {
        Rejected reserved = GroupQuery.refusalOfReserved(query);
        return reserved != null
                ? CompletableFuture.completedFuture(reserved)
                : ask(group, new GroupQuery.Application(query), level, deadline, reach);
    }

    /// Asks any query, Quorate's own included.
    public CompletableFuture<Outcome> ask(
            GroupId group, GroupQuery typed, ReadLevel level, Duration deadline, Reach reach) {
        Bytes query = typed.encode();
        long id = lastRequestId.incrementAndGet();
        return enter(
                id, new NodeInput.Read(id, group, query, level, nanos(deadline), reach), query);
    }

    /// A refusal as a completed future.
    public static CompletableFuture<Outcome> refuse(Code code, Retry retry, String sentence) {
        return CompletableFuture.completedFuture(new Rejected(code, retry, null, sentence));
    }

    private CompletableFuture<Outcome> enter(long id, NodeInput input, Bytes payload) {
        return enter(id, input, payload, /* times= */ null);
    }

    private CompletableFuture<Outcome> enter(
            long id, NodeInput input, Bytes payload, @Nullable Consumer<WriteTimes> times) {
        HandlerScope.requireOutside();
        String why = closed.get();
        why = why.isEmpty() ? suspended.get() : why;
        if (!why.isEmpty()) {
            return refuse(Code.STOPPING, Retry.LATER, why);
        }
        Rejected gated = sealGate.refusal(input, payload);
        if (gated != null) {
            return CompletableFuture.completedFuture(gated);
        }
        if (payload.length() > PeerCodec.PAYLOAD_BYTES_MAX) {
            return refuse(
                    Code.INVALID,
                    Retry.NEVER,
                    "the request has %d bytes; the maximum is %d"
                            .formatted(payload.length(), PeerCodec.PAYLOAD_BYTES_MAX));
        }
        CompletableFuture<Outcome> reply = new CompletableFuture<>();
        if (!reactor.offer(
                new ClientRequest(id, input, reply, callbacks, scheduler().nanos(), times))) {
            return refuse(Code.OVERLOADED, Retry.LATER, "this node's request queue is full");
        }
        var _ =
                reply.whenComplete((_, failure) -> {
                    if (failure != null) {
                        reactor.cancel(id);
                    }
                });
        return reply;
    }

    private long nanos(Duration deadline) {
        Duration wait = deadline.compareTo(DEADLINE_MAX) > 0 ? DEADLINE_MAX : deadline;
        return scheduler().nanos() + wait.toNanos();
    }
}
