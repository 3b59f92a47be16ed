package dev.quorate.internal.node.query;

import dev.quorate.api.Outcome;
import dev.quorate.internal.gather.CallEndpoint;
import dev.quorate.internal.gather.CallFrame;
import dev.quorate.internal.gather.QueryReply;
import dev.quorate.internal.gather.QueryRequest;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.query.QueryFailure;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.util.HashMap;
import java.util.Map;

/// Executes the effects of the node's [CallEndpoint]. Used on the lane; listeners are called later,
/// never by the method that registers them.
final class QueryCalls {
    /// Gets the end of a call: its reply, or a failure of the link or the peer.
    interface Listener {
        void replied(long execution, QueryReply reply);
    }

    private final QueryHost host;
    private final QueryWorker worker;
    private final CallEndpoint endpoint;
    private final Map<Long, Listener> listeners = new HashMap<>();
    private boolean isTicking;

    QueryCalls(QueryHost host, QueryWorker worker, CallEndpoint endpoint) {
        this.host = host;
        this.worker = worker;
        this.endpoint = endpoint;
    }

    /// Starts a call, which lasts until [#finish].
    long begin(NodeId to, QueryRequest request, long silenceNanos, Listener listener) {
        long call = host.nextId();
        listeners.put(call, listener);
        Outcome.Rejected refusal =
                to.equals(host.view().self()) ? null : host.ports.peers().refusal(to);
        if (refusal == null) {
            step(new CallEndpoint.Input.Begin(call, to, request.encode(), silenceNanos));
        } else {
            deliver(call, 0, new QueryReply.Failure(refusal));
        }
        return call;
    }

    void finish(long call) {
        listeners.remove(call);
        step(new CallEndpoint.Input.Finish(call));
    }

    void step(CallEndpoint.Input input) {
        endpoint.step(host.scheduler().nanos(), input).forEach(this::execute);
        if (!isTicking && !endpoint.isIdle()) {
            isTicking = true;
            host.onLaneAfter(
                    CallEndpoint.TICK_NANOS,
                    () -> {
                        isTicking = false;
                        step(new CallEndpoint.Input.Tick());
                    });
        }
    }

    private void execute(CallEndpoint.Effect effect) {
        switch (effect) {
            case CallEndpoint.Effect.Send(NodeId to, CallFrame frame) ->
                    host.ports.peers().send(to, new PeerMessage.QueryFrame(frame.encode()));
            case CallEndpoint.Effect.Requested(long execution, NodeId caller, Bytes request) ->
                    host.onLane(() -> worker.requested(execution, caller, request));
            case CallEndpoint.Effect.Ended(long execution) ->
                    host.onLane(() -> worker.ended(execution));
            case CallEndpoint.Effect.Replied(long call, long execution, Bytes reply) ->
                    deliver(call, execution, decode(reply));
            case CallEndpoint.Effect.Failed(long call, String cause) ->
                    deliver(call, 0, new QueryReply.Failure(QueryFailure.lost(cause).outcome()));
        }
    }

    private QueryReply decode(Bytes reply) {
        try {
            return QueryReply.decode(reply);
        } catch (IllegalArgumentException malformed) {
            return new QueryReply.Failure(host.outcomeOf(malformed));
        }
    }

    private void deliver(long call, long execution, QueryReply reply) {
        host.onLane(() -> {
            Listener listener = listeners.remove(call);
            if (listener != null) {
                listener.replied(execution, reply);
            }
        });
    }
}
