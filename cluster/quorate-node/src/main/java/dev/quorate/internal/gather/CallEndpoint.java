package dev.quorate.internal.gather;

import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Requests and replies of any size over links that drop frames (rules Q5, Q6).
///
/// A call lasts until the caller ends it or falls silent, also after its reply. So it is the lease
/// of everything that the receiver keeps for it. One thread owns the endpoint.
public final class CallEndpoint {
    /// Interval of [Input.Tick] while the endpoint is not idle.
    public static final long TICK_NANOS = 50_000_000;

    private static final long PING_NANOS = 200_000_000;
    private static final int RENEWALS_PER_LEASE = 10;
    private static final int PULLS_PER_PEER = 16;

    /// Requests that are pulled at a time; a further one is ignored, and announced again.
    private static final int LARGEST_REQUESTS_MAX = 4;

    /// What happens to the endpoint.
    public sealed interface Input {
        /// Starts a call, which fails if the receiver is silent for so long before its reply.
        ///
        /// @param call never used before, also in an earlier start of this node
        record Begin(long call, NodeId to, Bytes request, long silenceNanos) implements Input {}

        /// Ends a call, with or without a reply.
        record Finish(long call) implements Input {}

        /// Answers an [Effect.Requested].
        record Answer(long execution, Bytes reply) implements Input {}

        /// A frame has arrived.
        record Received(NodeId from, CallFrame frame) implements Input {}

        /// Time has passed.
        record Tick() implements Input {}
    }

    /// What the endpoint asks of its node.
    public sealed interface Effect {
        /// Sends a frame, which may be lost.
        record Send(NodeId to, CallFrame frame) implements Effect {}

        /// A request has arrived. It gets at most one answer, and exactly one [Ended].
        record Requested(long execution, NodeId caller, Bytes request) implements Effect {}

        /// The caller of a request has ended it or is gone.
        record Ended(long execution) implements Effect {}

        /// The reply to a call has arrived.
        record Replied(long call, long execution, Bytes reply) implements Effect {}

        /// The receiver of a call is silent or has lost it; the call has ended.
        record Failed(long call, String cause) implements Effect {}
    }

    private static final class Outgoing {
        final Input.Begin begin;
        long execution = CallFrame.REQUEST;
        boolean hasReply;
        long heardNanos;
        long pingedNanos;
        @Nullable Download download;

        Outgoing(Input.Begin begin, long nowNanos) {
            this.begin = begin;
            heardNanos = nowNanos;
            pingedNanos = nowNanos;
        }
    }

    private record Caller(NodeId node, long call) {}

    private static final class Incoming {
        final Caller caller;
        final long execution;
        boolean isRequested;
        long heardNanos;
        @Nullable Download download;
        @Nullable Bytes reply;

        Incoming(Caller caller, long execution, long nowNanos) {
            this.caller = caller;
            this.execution = execution;
            heardNanos = nowNanos;
        }
    }

    private final NodeId self;
    private final QueryLimits limits;
    private final Map<Long, Outgoing> outgoing = new LinkedHashMap<>();
    private final Map<Caller, Incoming> incoming = new LinkedHashMap<>();
    private final Map<Long, Incoming> executions = new HashMap<>();
    private final List<Download> downloads = new ArrayList<>();
    private final List<Effect> effects = new ArrayList<>();
    private long lastExecution;
    private long nowNanos;

    /// Creates the endpoint of a node that has started.
    ///
    /// @param lastExecution random and not negative, so that two starts share no execution
    public CallEndpoint(NodeId self, QueryLimits limits, long lastExecution) {
        this.self = self;
        this.limits = limits;
        this.lastExecution = lastExecution;
    }

    /// Whether it has no calls.
    public boolean isIdle() {
        return outgoing.isEmpty() && incoming.isEmpty();
    }

    /// Takes an input, and returns its effects in order.
    public List<Effect> step(long nanos, Input input) {
        nowNanos = nanos;
        switch (input) {
            case Input.Begin begin -> {
                outgoing.put(begin.call(), new Outgoing(begin, nowNanos));
                announce(begin.to(), begin.call(), CallFrame.REQUEST, begin.request());
            }
            case Input.Finish(long call) -> finish(call);
            case Input.Answer(long execution, Bytes reply) -> answer(execution, reply);
            case Input.Received(NodeId from, CallFrame frame) -> receive(from, frame);
            case Input.Tick() -> tick();
        }
        pull();
        List<Effect> emitted = List.copyOf(effects);
        effects.clear();
        return emitted;
    }

    private void announce(NodeId to, long call, long execution, Bytes content) {
        boolean isInline = content.length() <= limits.inlineBytes() || to.equals(self);
        send(
                to,
                new CallFrame.Head(
                        call, execution, content.length(), isInline ? content : Bytes.EMPTY));
    }

    private void send(NodeId to, CallFrame frame) {
        if (to.equals(self)) {
            receive(self, frame);
        } else {
            effects.add(new Effect.Send(to, frame));
        }
    }

    private void receive(NodeId from, CallFrame frame) {
        boolean isFromCaller =
                switch (frame) {
                    case CallFrame.Head head -> head.execution() == CallFrame.REQUEST;
                    case CallFrame.Page page -> page.execution() == CallFrame.REQUEST;
                    case CallFrame.Pull pull -> pull.execution() != CallFrame.REQUEST;
                    case CallFrame.Ping _, CallFrame.End _ -> true;
                    case CallFrame.Pong _ -> false;
                };
        if (isFromCaller) {
            fromCaller(new Caller(from, frame.call()), frame);
            return;
        }
        Outgoing call = outgoing.get(frame.call());
        if (call != null && call.begin.to().equals(from)) {
            fromReceiver(call, frame);
        }
    }

    // ---- the caller ----

    private void fromReceiver(Outgoing call, CallFrame frame) {
        switch (frame) {
            case CallFrame.Pong(long id, long execution) when execution == CallFrame.REQUEST -> {
                if (call.execution == CallFrame.REQUEST) {
                    announce(call.begin.to(), id, CallFrame.REQUEST, call.begin.request());
                } else {
                    fail(call, "has lost its part of the query");
                }
            }
            case CallFrame.Pong pong -> heard(call, pong.execution());
            case CallFrame.Pull pull -> sendPage(call.begin.to(), pull, call.begin.request());
            case CallFrame.Head head -> {
                heard(call, head.execution());
                if (head.execution() == call.execution && !call.hasReply && call.download == null) {
                    call.download = download(call.begin.to(), head);
                    replied(call, isWhole(head) ? head.content() : null);
                }
            }
            case CallFrame.Page page -> {
                heard(call, page.execution());
                replied(call, call.download == null ? null : call.download.add(nowNanos, page));
            }
            case CallFrame.Ping _, CallFrame.End _ -> {}
        }
    }

    private void heard(Outgoing call, long execution) {
        if (call.execution == CallFrame.REQUEST || call.execution == execution) {
            call.execution = execution;
            call.heardNanos = nowNanos;
        }
    }

    private void replied(Outgoing call, @Nullable Bytes reply) {
        if (reply != null) {
            downloads.remove(call.download);
            call.download = null;
            call.hasReply = true;
            effects.add(new Effect.Replied(call.begin.call(), call.execution, reply));
        }
    }

    private void fail(Outgoing call, String cause) {
        finish(call.begin.call());
        effects.add(new Effect.Failed(call.begin.call(), call.begin.to() + " " + cause));
    }

    private void finish(long id) {
        Outgoing call = outgoing.remove(id);
        if (call != null) {
            downloads.remove(call.download);
            send(call.begin.to(), new CallFrame.End(id));
        }
    }

    // ---- the receiver ----

    private void fromCaller(Caller caller, CallFrame frame) {
        Incoming call = incoming.get(caller);
        if (call == null) {
            if (frame instanceof CallFrame.Head head) {
                admit(caller, head);
            } else if (frame instanceof CallFrame.Ping) {
                send(caller.node(), new CallFrame.Pong(caller.call(), CallFrame.REQUEST));
            }
            return;
        }
        call.heardNanos = nowNanos;
        Bytes reply = call.reply;
        switch (frame) {
            case CallFrame.Ping ping when ping.needsReply() && reply != null ->
                    announce(caller.node(), caller.call(), call.execution, reply);
            case CallFrame.Ping _ ->
                    send(caller.node(), new CallFrame.Pong(caller.call(), call.execution));
            case CallFrame.Pull pull -> {
                if (reply != null && pull.execution() == call.execution) {
                    sendPage(caller.node(), pull, reply);
                }
            }
            case CallFrame.Page page ->
                    requested(
                            call, call.download == null ? null : call.download.add(nowNanos, page));
            case CallFrame.End _ -> drop(call);
            case CallFrame.Head _, CallFrame.Pong _ -> {}
        }
    }

    private void admit(Caller caller, CallFrame.Head head) {
        if (!isWhole(head)
                && downloads.stream().mapToLong(Download::size).sum()
                        > (long) LARGEST_REQUESTS_MAX * limits.messageBytes()) {
            return;
        }
        Incoming call = new Incoming(caller, ++lastExecution, nowNanos);
        incoming.put(caller, call);
        executions.put(call.execution, call);
        call.download = download(caller.node(), head);
        requested(call, isWhole(head) ? head.content() : null);
    }

    private void requested(Incoming call, @Nullable Bytes request) {
        if (request != null) {
            downloads.remove(call.download);
            call.download = null;
            call.isRequested = true;
            effects.add(new Effect.Requested(call.execution, call.caller.node(), request));
        }
    }

    private void answer(long execution, Bytes reply) {
        Incoming call = executions.get(execution);
        if (call != null && call.reply == null) {
            call.reply = reply;
            announce(call.caller.node(), call.caller.call(), execution, reply);
        }
    }

    private void drop(Incoming call) {
        incoming.remove(call.caller);
        executions.remove(call.execution);
        downloads.remove(call.download);
        if (call.isRequested) {
            effects.add(new Effect.Ended(call.execution));
        }
    }

    // ---- pages and time ----

    private static boolean isWhole(CallFrame.Head head) {
        return head.content().length() == head.size();
    }

    /// Null if there is nothing to pull, or too much.
    private @Nullable Download download(NodeId from, CallFrame.Head head) {
        if (isWhole(head) || head.size() <= 0 || head.size() > limits.messageBytes()) {
            return null;
        }
        downloads.add(new Download(from, head, limits.pageBytes()));
        return downloads.getLast();
    }

    private void sendPage(NodeId to, CallFrame.Pull pull, Bytes content) {
        long from = (long) pull.page() * limits.pageBytes();
        if (from >= 0 && from < content.length()) {
            int length = Math.min(limits.pageBytes(), content.length() - (int) from);
            send(
                    to,
                    new CallFrame.Page(
                            pull.call(),
                            pull.execution(),
                            pull.page(),
                            Bytes.read(content.asBuffer().position((int) from), length)));
        }
    }

    /// Fills each peer's window. The pages share a queue with Raft's appends.
    private void pull() {
        Map<NodeId, Integer> inFlight = new HashMap<>();
        downloads.forEach(one -> inFlight.merge(one.peer, one.inFlight(), Integer::sum));
        for (Download download : downloads) {
            while (inFlight.getOrDefault(download.peer, 0) < PULLS_PER_PEER) {
                CallFrame.Pull pull = download.pull(nowNanos);
                if (pull == null) {
                    break;
                }
                inFlight.merge(download.peer, 1, Integer::sum);
                effects.add(new Effect.Send(download.peer, pull));
            }
        }
    }

    private void tick() {
        downloads.forEach(download -> download.retryIfStalled(nowNanos));
        for (Outgoing call : List.copyOf(outgoing.values())) {
            if (call.begin.to().equals(self)) {
                continue;
            }
            if (nowNanos - call.heardNanos
                    >= (call.hasReply ? limits.leaseNanos() : call.begin.silenceNanos())) {
                fail(call, "does not reply");
            } else if (nowNanos - call.pingedNanos
                    >= (call.hasReply ? limits.leaseNanos() / RENEWALS_PER_LEASE : PING_NANOS)) {
                call.pingedNanos = nowNanos;
                send(
                        call.begin.to(),
                        new CallFrame.Ping(
                                call.begin.call(), !call.hasReply && call.download == null));
            }
        }
        for (Incoming call : List.copyOf(incoming.values())) {
            if (!call.caller.node().equals(self)
                    && nowNanos - call.heardNanos >= limits.leaseNanos()) {
                drop(call);
            }
        }
    }
}
