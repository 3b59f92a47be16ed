package dev.quorate.internal.kvsim.plainport;

import dev.quorate.internal.kvsim.cluster.SimProgram;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.kvsim.redis.CrossSlotMix;
import dev.quorate.internal.kvsim.redis.RedisCall;
import dev.quorate.internal.kvsim.redis.RespChannel;
import dev.quorate.types.VShardId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A client that publishes numbers through all groups, and a subscriber on any node. No number may
/// arrive twice, and each acknowledged one arrives unless the subscriber is disconnected. Without
/// faults they arrive in order, and before their replies.
final class MessageClients {
    /// The first is a log entry; the second uses the number of receivers, and is a transaction.
    private static final List<String> SCRIPTS =
            List.of(
                    "redis.call('publish','m',ARGV[1]) return 1",
                    "return redis.call('publish','m',ARGV[1])");

    private final SimProgram program;
    private final Function<StoreProcess, RespChannel> connect;
    private final boolean isCalm;
    private final Set<Long> received = new HashSet<>();
    private final Set<Long> undelivered = new TreeSet<>();
    private final ArrayDeque<Long> unanswered = new ArrayDeque<>();
    private @Nullable Peer subscriber;
    private @Nullable Peer publisher;
    private boolean isSubscribed;
    private long lastSent;
    private long lastReceived;

    /// The last number that was sent before the present subscription was confirmed.
    private long lastUnsubscribed;

    private record Peer(StoreProcess process, RespChannel channel) {
        boolean isUp() {
            return process.isUp() && channel.isOpen();
        }
    }

    MessageClients(
            SimProgram program, Function<StoreProcess, RespChannel> connect, boolean isCalm) {
        this.program = program;
        this.connect = connect;
        this.isCalm = isCalm;
    }

    private @Nullable Peer open() {
        StoreProcess any = program.anyProcess();
        return any == null ? null : new Peer(any, connect.apply(any));
    }

    /// Subscribes, or publishes some numbers.
    void act() {
        if (subscriber == null) {
            subscriber = open();
            if (subscriber != null) {
                subscriber.channel().send(List.of(call("psubscribe", "*m")));
            }
        }
        publisher = publisher == null ? open() : publisher;
        if (isSubscribed && publisher != null && unanswered.isEmpty()) {
            List<RedisCall> calls = new ArrayList<>();
            for (int left = 1 + program.random.nextInt(5); left > 0; left--) {
                unanswered.add(++lastSent);
                String name = program.random.pick(CrossSlotMix.TAGS) + "m";
                String number = Long.toString(lastSent);
                calls.add(
                        program.random.nextBoolean()
                                ? call("publish", name, number)
                                : call("eval", program.random.pick(SCRIPTS), "1", name, number));
            }
            publisher.channel().send(calls);
        }
        receive();
    }

    static RedisCall call(String... words) {
        return new RedisCall(RedisCall.Kind.WRITE, new VShardId(0), List.of(List.of(words)));
    }

    int inFlight() {
        return unanswered.size();
    }

    /// The messages that the present subscriber must still get, as a sentence; empty if none.
    String undelivered() {
        receive();
        return undelivered.isEmpty() ? "" : "the subscriber lacks the messages " + undelivered;
    }

    void receive() {
        if (subscriber != null && subscriber.isUp()) {
            subscriber.channel().receiveAll().forEach(this::received);
        } else {
            subscriber = null;
            isSubscribed = false;
            undelivered.clear();
        }
        if (publisher != null && publisher.isUp()) {
            publisher.channel().receive().forEach(this::replied);
        } else {
            publisher = null;
            unanswered.clear();
        }
    }

    private void received(String message) {
        if (message.startsWith("[psubscribe")) {
            isSubscribed = true;
            lastUnsubscribed = lastSent;
            return;
        }
        long number =
                Long.parseLong(
                        message.substring(message.lastIndexOf(',') + 1, message.length() - 1));
        if (!received.add(number) || (isCalm && number < lastReceived)) {
            throw program.cluster.unsafe("message " + number + " arrives after " + lastReceived);
        }
        lastReceived = number;
        undelivered.remove(number);
        program.count("messages");
    }

    private void replied(String reply) {
        long number = unanswered.remove();
        boolean isDue = isSubscribed && number > lastUnsubscribed;
        if (isDue && isCalm && reply.equals(":0")) {
            throw program.cluster.unsafe("message " + number + " has no receiver");
        }
        if (isDue && !reply.startsWith("-") && !received.contains(number)) {
            if (isCalm) {
                throw program.cluster.unsafe(
                        "message " + number + " is acknowledged before its delivery");
            }
            undelivered.add(number);
        }
    }
}
