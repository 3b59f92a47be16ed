package dev.quorate.internal.kvsim.store;

import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.kvsim.redis.RedisCall;
import dev.quorate.internal.kvsim.redis.RedisPorts;
import dev.quorate.internal.kvsim.redis.RespChannel;
import dev.quorate.internal.listener.topology.ListenerRole;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A Redis client that sends calls without waiting for earlier replies, and gives all replies to
/// the oracle.
public final class PipelineClient {
    private record Pending(StoreOracle.Sent sent, Consumer<Boolean> ended) {}

    private final SimStore store;
    private final ListenerRole role;
    private final Supplier<@Nullable StoreProcess> target;
    private final ArrayDeque<Pending> pending = new ArrayDeque<>();
    private final StoreOracle.Order order = new StoreOracle.Order();
    private @Nullable StoreProcess process;
    private @Nullable RespChannel channel;
    private boolean wasRefused;

    PipelineClient(SimStore store, ListenerRole role) {
        this(store, role, store::anyProcess);
    }

    /// @param target the process for the next connection
    PipelineClient(SimStore store, ListenerRole role, Supplier<@Nullable StoreProcess> target) {
        this.target = target;
        this.store = store;
        this.role = role;
    }

    /// Number of calls without a reply.
    int inFlight() {
        return pending.size();
    }

    /// Sends calls in one packet.
    ///
    /// @param ended receives for each call whether it is known to be executed
    public void send(List<RedisCall> calls, Consumer<Boolean> ended) {
        if (channel == null || (wasRefused && pending.isEmpty())) {
            process = target.get();
            channel = process == null ? null : RedisPorts.of(process).connect(role);
            wasRefused = false;
        }
        List<RedisCall> packet = new ArrayList<>();
        for (RedisCall call : calls) {
            StoreOracle.Sent sent = channel == null ? null : store.oracle.send(call);
            if (sent == null) {
                ended.accept(false);
            } else {
                pending.add(new Pending(sent, ended));
                packet.add(call);
            }
        }
        if (channel != null) {
            channel.send(packet);
            receive();
        }
    }

    /// Takes the replies that have arrived, or notices that the connection is broken.
    void receive() {
        if (process != null && !process.isUp()) {
            process = null;
            channel = null;
            pending.forEach(lost -> lost.ended().accept(false));
            pending.clear();
        }
        if (channel == null || pending.isEmpty()) {
            return;
        }
        for (String reply : channel.receive()) {
            Pending next = pending.remove();
            store.cluster.event(next.sent().call.commands() + " replies " + reply);
            boolean isExecuted = store.oracle.replied(next.sent(), reply, order);
            wasRefused |= !isExecuted;
            if (isExecuted) {
                store.count("calls");
            } else if (store.isCalm && role == ListenerRole.PLAIN && !isEndedByMerge(reply)) {
                throw store.cluster.unsafe(
                        "without any fault, " + next.sent().call + " replies " + reply);
            }
            next.ended().accept(isExecuted);
        }
    }

    /// A write that is in flight when its group is removed may have preceded the last hand-over.
    public static boolean isEndedByMerge(String reply) {
        return reply.startsWith("-UNKNOWN") && reply.contains("no longer holds a replica");
    }
}
