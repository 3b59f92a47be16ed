package dev.quorate.internal.kvsim.cost;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.kv.state.DataRequests;
import dev.quorate.internal.kv.state.KvStateMachine;
import dev.quorate.internal.kvsim.cluster.SimEngine;
import dev.quorate.internal.kvsim.cluster.SimProgram;
import dev.quorate.internal.kvsim.cluster.StoreMachine;
import dev.quorate.internal.kvsim.cluster.StoredRows;
import dev.quorate.internal.kvsim.redis.RedisCall;
import dev.quorate.internal.kvsim.redis.RedisPorts;
import dev.quorate.internal.kvsim.redis.RespChannel;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// `SET` and `GET` on the plain port of one node, with a connection for each caller.
final class StoreCalls extends SimProgram {
    private static final String VALUE = "v".repeat(100);

    private final ArrayDeque<RespChannel> idle = new ArrayDeque<>();
    private final Map<RespChannel, Consumer<String>> waiting = new LinkedHashMap<>();

    StoreCalls(SimCluster cluster) {
        super(cluster);
    }

    Map<String, Costs> measure() {
        CountedCalls calls = new CountedCalls(this, CountedCalls.GROUPS);
        calls.measure(
                "SET", (number, done) -> call("+OK", done, "set", "key" + number, VALUE), () -> {});
        calls.measure("GET", (number, done) -> call(VALUE, done, "get", "key" + number), () -> {});
        return calls.results;
    }

    private void call(String expected, Runnable done, String... words) {
        RespChannel channel =
                idle.isEmpty()
                        ? RedisPorts.of(process(new NodeId(1))).connect(ListenerRole.PLAIN)
                        : idle.remove();
        waiting.put(
                channel,
                reply -> {
                    assertThat(reply).isEqualTo(expected);
                    done.run();
                });
        channel.send(
                List.of(
                        new RedisCall(
                                RedisCall.Kind.WRITE, new VShardId(0), List.of(List.of(words)))));
    }

    @Override
    public int inFlight() {
        return waiting.size();
    }

    @Override
    public void receive() {
        for (RespChannel channel : List.copyOf(waiting.keySet())) {
            for (String reply : channel.receive()) {
                idle.add(channel);
                waiting.remove(channel).accept(reply);
            }
        }
    }

    @Override
    public StoredMachine create(GroupId group) {
        return new StoreMachine(
                group,
                CountedCalls.SIZES,
                StoreMachine.Observer.NONE,
                new SimEngine(),
                KvStateMachine::new);
    }

    @Override
    public long snapshotHash(Bytes snapshot) {
        return StoredRows.of(snapshot).hash();
    }

    @Override
    public int versionOf(Bytes command) {
        return DataRequests.versionOf(command);
    }
}
