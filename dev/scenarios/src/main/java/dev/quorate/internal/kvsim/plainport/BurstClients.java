package dev.quorate.internal.kvsim.plainport;

import dev.quorate.internal.kvsim.cluster.SimProgram;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.kvsim.redis.RespChannel;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Publishers that send at once more than a simulated group keeps, in a cluster without faults. The
/// subscriber of their channel gets every message or is disconnected; that of another one stays.
final class BurstClients {
    /// What a group keeps: one of these messages, and many of [MessageClients].
    static final int KEPT_BYTES = 1_000;

    /// The name and the padding of a message; longer arguments are refused in this scenario.
    private static final String LOUD = "x".repeat(240);

    private final SimProgram program;
    private final Function<StoreProcess, RespChannel> connect;
    private final Map<RespChannel, Long> unanswered = new LinkedHashMap<>();
    private final List<RespChannel> publishers = new ArrayList<>();
    private final Set<Long> received = new HashSet<>();
    private @Nullable RespChannel loud;
    private @Nullable RespChannel quiet;
    private long lastSent;

    /// The first number that the present subscriber must get.
    private long firstDue = Long.MAX_VALUE;

    BurstClients(SimProgram program, Function<StoreProcess, RespChannel> connect) {
        this.program = program;
        this.connect = connect;
    }

    /// Subscribes, or publishes a burst.
    void act() {
        StoreProcess any = program.anyProcess();
        if (any == null) {
            return;
        }
        if (loud == null) {
            loud = subscriber(any, LOUD);
            quiet = quiet == null ? subscriber(any, "quiet") : quiet;
            // on one node, so that their entries are applied together
            while (publishers.size() < 4) {
                publishers.add(connect.apply(any));
            }
        } else if (unanswered.isEmpty()) {
            for (RespChannel publisher : publishers) {
                unanswered.put(publisher, ++lastSent);
                publisher.send(List.of(MessageClients.call("publish", LOUD, LOUD + lastSent)));
            }
        }
        receive();
    }

    private RespChannel subscriber(StoreProcess process, String name) {
        RespChannel channel = connect.apply(process);
        channel.send(List.of(MessageClients.call("subscribe", name)));
        return channel;
    }

    int inFlight() {
        return unanswered.size();
    }

    void receive() {
        if (quiet != null && !quiet.isOpen()) {
            throw program.cluster.unsafe("a burst disconnects the subscriber of another channel");
        }
        if (loud != null && loud.isOpen()) {
            loud.receiveAll().forEach(this::received);
        } else if (loud != null) {
            program.count("subscribers that lost messages");
            loud = null;
            firstDue = Long.MAX_VALUE;
        }
        for (RespChannel publisher : publishers) {
            for (String reply : publisher.receive()) {
                long number = Objects.requireNonNull(unanswered.remove(publisher));
                if (number >= firstDue && !reply.startsWith("-") && !received.contains(number)) {
                    throw program.cluster.unsafe("message " + number + " is lost silently");
                }
            }
        }
    }

    private void received(String message) {
        if (message.startsWith("[subscribe")) {
            firstDue = lastSent + 1;
        } else {
            program.count("messages of bursts");
            received.add(
                    Long.parseLong(
                            message.substring(message.lastIndexOf('x') + 1, message.length() - 1)));
        }
    }
}
