package dev.quorate.internal.kvsim.plainport;

import dev.quorate.internal.kvsim.cluster.SimProgram;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.kvsim.redis.CrossSlotMix;
import dev.quorate.internal.kvsim.redis.RedisModel;
import dev.quorate.internal.kvsim.redis.RespChannel;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// Connections of one node that send pipelines of plain commands at the same moment, so that they
/// share a transaction, in a cluster without faults. Each must get the replies to its own commands.
final class PlainPipelines {
    private final SimProgram program;
    private final Function<StoreProcess, RespChannel> connect;
    private final Map<RespChannel, ArrayDeque<String>> expected = new LinkedHashMap<>();
    private long lastNumber;

    PlainPipelines(SimProgram program, Function<StoreProcess, RespChannel> connect) {
        this.program = program;
        this.connect = connect;
    }

    void act() {
        StoreProcess any = program.anyProcess();
        while (any != null && expected.size() < 3) {
            expected.put(connect.apply(any), new ArrayDeque<>());
        }
        if (inFlight() == 0) {
            expected.forEach(this::send);
        }
    }

    private void send(RespChannel channel, ArrayDeque<String> replies) {
        String number = Long.toString(++lastNumber);
        String one = CrossSlotMix.TAGS.getFirst() + "p" + number;
        String other = CrossSlotMix.TAGS.getLast() + "p" + number;
        // the expiry removes a key whose GETDEL is refused
        channel.send(
                List.of(
                        MessageClients.call("set", one, number, "px", "10000"),
                        MessageClients.call("set", other, number, "px", "10000"),
                        MessageClients.call("getdel", one),
                        MessageClients.call("getdel", other)));
        replies.addAll(List.of("+OK", "+OK", number, number));
    }

    int inFlight() {
        return expected.values().stream().mapToInt(ArrayDeque::size).sum();
    }

    void receive() {
        expected.forEach((channel, replies) -> {
            for (String reply : channel.receive()) {
                String due = replies.remove();
                // a move may refuse a command for so long that it fails
                if (!reply.equals(due) && !reply.startsWith("-") && !reply.equals(RedisModel.NIL)) {
                    throw program.cluster.unsafe(
                            "a pipeline gets " + reply + " in the place of " + due);
                }
            }
        });
    }
}
