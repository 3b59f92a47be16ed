package dev.quorate.peers;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A member of the [Yardstick]. One thread owns its state and takes everything from one queue.
final class YardstickMember {
    private final int id;
    private final BlockingQueue<Input> inputs = new LinkedBlockingQueue<>();
    private final List<@Nullable YardstickLink> links = new ArrayList<>();
    private final YardstickLog log;
    private final long[] lastIndex;
    private final long[] committed;

    /// For each group, the index up to which each member has forced its log.
    private final long[][] forced;

    /// For each group led here, what waits for a majority.
    private final List<Deque<Consumer<@Nullable Throwable>>> waiting = new ArrayList<>();

    private final Thread thread = Thread.ofPlatform().daemon().unstarted(this::run);

    /// An entry of a group's log.
    @SuppressWarnings("ArrayRecordComponent") // never compared or changed
    record Item(int group, long index, byte[] payload) {}

    /// The sender has forced a group's log up to an index.
    record Ack(int group, long index) {}

    /// What the member's thread takes from its queue.
    sealed interface Input {
        /// A payload to replicate.
        @SuppressWarnings("ArrayRecordComponent") // never compared or changed
        record Write(int group, byte[] payload, Consumer<@Nullable Throwable> done)
                implements Input {}

        /// A message from another member.
        record Received(int from, List<Item> items, List<Ack> acks) implements Input {}

        /// The log has forced these items.
        record Forced(List<Item> items) implements Input {}
    }

    YardstickMember(int id, int groups, Path directory) throws IOException {
        this.id = id;
        lastIndex = new long[groups];
        committed = new long[groups];
        forced = new long[groups][Setup.MEMBERS];
        for (int group = 0; group < groups; group++) {
            waiting.add(new ArrayDeque<>());
        }
        for (int member = 0; member < Setup.MEMBERS; member++) {
            links.add(null);
        }
        log = new YardstickLog(directory, items -> inputs.add(new Input.Forced(items)));
    }

    static int leaderOf(int group) {
        return group % Setup.MEMBERS;
    }

    int id() {
        return id;
    }

    void connected(int member, Socket socket) throws IOException {
        links.set(
                member,
                new YardstickLink(
                        socket,
                        (items, acks) -> inputs.add(new Input.Received(member, items, acks))));
    }

    void start() {
        log.start();
        thread.start();
    }

    void write(int group, byte[] payload, Consumer<@Nullable Throwable> done) {
        inputs.add(new Input.Write(group, payload, done));
    }

    private void run() {
        List<Input> batch = new ArrayList<>();
        try {
            while (true) {
                batch.clear();
                batch.add(inputs.take());
                inputs.drainTo(batch);
                process(batch);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // closed
        }
    }

    private void process(List<Input> batch) {
        List<Item> toLog = new ArrayList<>();
        List<Item> toReplicate = new ArrayList<>();
        List<List<Ack>> acks = new ArrayList<>();
        for (int member = 0; member < Setup.MEMBERS; member++) {
            acks.add(new ArrayList<>());
        }
        for (Input input : batch) {
            switch (input) {
                case Input.Write(int group, byte[] payload, var done) -> {
                    Item item = new Item(group, ++lastIndex[group], payload);
                    toLog.add(item);
                    toReplicate.add(item);
                    waiting.get(group).add(done);
                }
                case Input.Received(int from, List<Item> items, List<Ack> received) -> {
                    toLog.addAll(items);
                    received.forEach(ack -> forced(from, ack.group(), ack.index()));
                }
                case Input.Forced(List<Item> items) -> {
                    for (Item item : items) {
                        int leader = leaderOf(item.group());
                        if (leader == id) {
                            forced(id, item.group(), item.index());
                        } else {
                            acknowledge(acks.get(leader), item);
                        }
                    }
                }
            }
        }
        if (!toLog.isEmpty()) {
            log.append(toLog);
        }
        for (int member = 0; member < Setup.MEMBERS; member++) {
            YardstickLink link = links.get(member);
            if (link != null && !(toReplicate.isEmpty() && acks.get(member).isEmpty())) {
                link.send(toReplicate, acks.get(member));
            }
        }
    }

    /// Adds an acknowledgement; the last one of a group includes the earlier ones.
    private static void acknowledge(List<Ack> acks, Item item) {
        if (!acks.isEmpty() && acks.getLast().group() == item.group()) {
            acks.removeLast();
        }
        acks.add(new Ack(item.group(), item.index()));
    }

    private void forced(int member, int group, long index) {
        long[] each = forced[group];
        each[member] = index;
        long majority =
                Math.max(Math.min(each[0], each[1]), Math.min(Math.max(each[0], each[1]), each[2]));
        for (; committed[group] < majority; committed[group]++) {
            waiting.get(group).remove().accept(null);
        }
    }

    void close() throws IOException {
        thread.interrupt();
        log.close();
        for (YardstickLink link : links) {
            if (link != null) {
                link.close();
            }
        }
    }
}
