package dev.quorate.bench;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.bench.FeatureNode.Get;
import dev.quorate.bench.FeatureNode.Put;
import dev.quorate.client.ClientBatch;
import dev.quorate.client.QuorateClient;
import dev.quorate.internal.client.resp.RespStream;
import dev.quorate.lock.Locks;
import dev.quorate.message.Write;
import dev.quorate.node.EntityRef;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/// The features that a program calls, each with one caller: on a node that does not lead, through
/// the client, and on the Redis port.
record FeatureCalls(FeatureTable table, FeatureNode follower, QuorateClient client, Socket port) {
    private static final String NODE = "node";
    private static final String CLIENT = "client";
    private static final String PORT = "Redis port";
    private static final int REPLICAS = 3;

    void measure() throws Exception {
        for (int bytes : List.of(90, 200_000)) {
            writeAndRead(bytes);
        }
        for (int count : List.of(1, 150)) {
            transact(count + 1);
            lock(count);
            watch(count);
        }
        for (int count : List.of(1, 700)) {
            double floorUs = table.floorUs(count == 1 ? 1 : 2, 1, 100L * count * REPLICAS);
            table.repeat(
                    "a task starts",
                    NODE,
                    count + " tasks",
                    floorUs,
                    () -> await(count, new FeatureNode.Start(count)));
            table.repeat(
                    "a message arrives",
                    NODE,
                    count + " messages",
                    floorUs,
                    () -> await(count, new FeatureNode.Send(count)));
        }
    }

    private EntityRef onNode(String key) {
        return follower.node().entity(FeatureNode.NOTE, key);
    }

    private void writeAndRead(int bytes) throws Exception {
        String key = "of" + bytes;
        String input = bytes + " bytes";
        Put put = new Put(FeatureBench.text(bytes));
        double writeUs = table.floorUs(1, 1, (long) bytes * REPLICAS);
        table.repeat("write", NODE, input, writeUs, () -> onNode(key).ask(put));
        table.repeat("write", CLIENT, input, writeUs, () -> client.entity("note", key).ask(put));
        table.repeat(
                "write",
                PORT,
                input,
                writeUs,
                () -> send("Q.WRITE", "note", key, "Put", "{\"text\":\"" + put.text() + "\"}"));
        table.repeat(
                "read", NODE, input, table.floorUs(0, 1, bytes), () -> onNode(key).ask(new Get()));
        double readUs = table.floorUs(0, 2, bytes);
        table.repeat(
                "read", CLIENT, input, readUs, () -> client.entity("note", key).ask(new Get()));
        table.repeat("read", PORT, input, readUs, () -> send("Q.READ", "note", key, "Get", "{}"));
    }

    private void send(String... words) throws IOException {
        port.getOutputStream().write(RespStream.encode(List.of(words)));
        var _ = new RespRequest.ReplyReader(port.getInputStream()).next();
    }

    private void transact(int count) throws Exception {
        List<String> keys = IntStream.range(0, count).mapToObj(i -> "part" + i).toList();
        Put put = new Put("x");
        double floorUs = table.floorUs(1, 1, 100L * count * REPLICAS);
        table.repeat(
                "transaction",
                NODE,
                count + " keys",
                floorUs,
                () ->
                        follower.node()
                                .transact(
                                        keys,
                                        all ->
                                                keys.stream()
                                                        .mapToInt(key ->
                                                                all.ask(FeatureNode.NOTE, key, put))
                                                        .sum()));
        table.repeat(
                "transaction",
                CLIENT,
                count + " keys",
                floorUs,
                () -> {
                    ClientBatch batch = client.batch();
                    for (String key : keys) {
                        batch = batch.ask("note", key, put);
                    }
                    var _ = batch.commit();
                });
    }

    /// Takes and releases so many locks at once.
    private void lock(int count) throws Exception {
        for (Map.Entry<String, Locks> locks :
                Map.of(NODE, follower.node().coordination(), CLIENT, (Locks) client).entrySet()) {
            table.repeat(
                    "lock and unlock",
                    locks.getKey(),
                    count + " locks",
                    table.floorUs(2, 2, 200L * count * REPLICAS),
                    () -> {
                        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
                            for (var done :
                                    threads.invokeAll(
                                            IntStream.range(0, count)
                                                    .mapToObj(i ->
                                                            (Callable<Boolean>)
                                                                    () -> {
                                                                        locks.getValue()
                                                                                .lock("lock" + i)
                                                                                .close();
                                                                        return true;
                                                                    })
                                                    .toList())) {
                                done.get();
                            }
                        }
                    });
        }
    }

    /// From a write until all watchers of its key have its event.
    private void watch(int count) throws Exception {
        for (String through : List.of(NODE, CLIENT)) {
            Semaphore events = new Semaphore(0);
            List<AutoCloseable> watches = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                watches.add(
                        through.equals(NODE)
                                ? onNode("watched").watch(_ -> events.release())
                                : client.entity("note", "watched").watch(_ -> events.release()));
            }
            table.repeat(
                    "a watch has an event",
                    through,
                    count + " watches",
                    table.floorUs(1, 1 + count, 0),
                    () -> {
                        var _ = onNode("watched").ask(new Put(FeatureBench.text(20)));
                        acquire(events, count);
                    });
            for (AutoCloseable watch : watches) {
                watch.close();
            }
        }
    }

    private void await(int count, Write<Integer> cause) throws InterruptedException {
        var _ = FeatureNode.ARRIVALS.drainPermits();
        var _ = onNode("sender").ask(cause);
        acquire(FeatureNode.ARRIVALS, count);
    }

    private static void acquire(Semaphore events, int count) throws InterruptedException {
        if (!events.tryAcquire(count, 1, TimeUnit.MINUTES)) {
            throw new CommandFailure("Not all of " + count + " events have arrived in a minute.");
        }
    }
}
