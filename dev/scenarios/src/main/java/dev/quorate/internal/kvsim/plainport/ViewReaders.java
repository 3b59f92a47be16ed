package dev.quorate.internal.kvsim.plainport;

import dev.quorate.api.StateMachine.Command;
import dev.quorate.api.TransactionStep;
import dev.quorate.internal.kv.state.KvStateMachine;
import dev.quorate.internal.kv.transaction.ViewReads;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.MoveOperator;
import dev.quorate.internal.kvsim.cluster.SimEngine;
import dev.quorate.internal.kvsim.cluster.StoreMachine;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.kvsim.redis.CrossSlotMix;
import dev.quorate.internal.kvsim.redis.RedisModel;
import dev.quorate.internal.kvsim.redis.RedisPorts;
import dev.quorate.internal.rows.machine.RowMachine;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Reads on views, with [#SIZES]. Beside a writer to its slots, a slow `MGET` must lock each group
/// once, and no write may wait for it longer than two commits. It must see no part of a
/// transaction. Then keys expire and vShards move, as in [ExpiringPairs].
public final class ViewReaders extends ExpiringPairs {
    /// Every read of several slots uses views, and a few keys need several pages.
    static final ViewReads.Sizes SIZES = new ViewReads.Sizes(2, 24);

    private static final int KEYS = 20;
    private static final int LONE_WRITES = 60;

    private final Set<String> lockEntries = new HashSet<>();
    private long slowestWriteNanos;

    public ViewReaders(SimCluster cluster) {
        super(cluster, List.of("mget %1$s %2$s"));
    }

    @Override
    public void run() {
        NodeId node = random.pick(nodes());
        List<String> keys =
                IntStream.range(0, KEYS).mapToObj(i -> random.pick(CrossSlotMix.TAGS) + i).toList();
        List<String> values = new ArrayList<>();
        PlainClient reader = connect(node);
        for (String key : keys) {
            values.add(random.chance(0.8) ? "value-of-" + key : RedisModel.NIL);
            if (!values.getLast().equals(RedisModel.NIL)) {
                expect(reader, "set " + key + " " + values.getLast(), "+OK").send();
            }
        }
        PlainClient writer = connect(random.pick(nodes()));
        ClusterRest rest = new ClusterRest(this);
        rest.await();
        write(writer, new int[] {LONE_WRITES}, reader);
        rest.await();
        long commitNanos = slowestWriteNanos;
        long present = values.stream().filter(value -> !value.equals(RedisModel.NIL)).count();
        stall(1);
        measure(
                expect(reader, "mget " + String.join(" ", keys), RedisModel.array(values)),
                writer,
                keys,
                commitNanos);
        measure(
                expect(reader, "exists " + String.join(" ", keys), ":" + present),
                writer,
                keys,
                commitNanos);
        readBesideTransactions(reader, writer);
        stall(0);
        super.run();
    }

    /// A slow read must find each `MSET` whole or not at all, also while vShards move.
    private void readBesideTransactions(PlainClient reader, PlainClient writer) {
        List<String> keys =
                CrossSlotMix.TAGS.stream()
                        .flatMap(tag -> Stream.of(tag + "first-of-all", tag + "last-of-all"))
                        .toList();
        repeat(
                Duration.ofMillis(60),
                () -> {
                    if (writer.isIdle()) {
                        String value = " " + random.nextInt(1_000_000) + " ";
                        writer.call("mset " + String.join(value, keys) + value, _ -> {}).send();
                    }
                });
        repeat(Duration.ofMillis(300), new MoveOperator(this)::act);
        reader.call(
                        "mget " + String.join(" ", keys),
                        reply -> {
                            if (Stream.of(reply.split("[\\[,\\]]")).skip(1).distinct().count()
                                    > 1) {
                                throw cluster.unsafe(
                                        "beside MSETs of all its keys, MGET replies " + reply);
                            }
                        })
                .send();
        cluster.await("the read", ClusterRest.LIMIT, () -> reader.isIdle() ? "" : "it waits");
        stop();
        new ClusterRest(this).await();
    }

    private int queryTasks() {
        return nodes().stream()
                .mapToInt(node -> Objects.requireNonNull(queriesOf(node)).tasks)
                .sum();
    }

    private void stall(double chance) {
        nodes().forEach(node -> Objects.requireNonNull(queriesOf(node)).stallChance = chance);
    }

    /// @param commitNanos the slowest write without a reader
    private void measure(
            PlainClient reader, PlainClient writer, List<String> keys, long commitNanos) {
        lockEntries.clear();
        int tasksBefore = queryTasks();
        slowestWriteNanos = 0;
        reader.send();
        write(writer, new int[] {0}, reader);
        ClusterRest rest = new ClusterRest(this);
        rest.await();
        long groups =
                keys.stream()
                        .map(key ->
                                rest.view()
                                        .routing()
                                        .groupOf(KeySlot.vshardOf(Bytes.utf8(key).toByteArray())))
                        .distinct()
                        .count();
        if (lockEntries.size() != groups) {
            throw cluster.unsafe(
                    "a read of %d groups has taken the locks %s"
                            .formatted(groups, lockEntries.size()));
        }
        // A transaction in place of the views may read without locks. A page has at most four keys.
        if (queryTasks() - tasksBefore < Math.max(groups, KEYS / 4)) {
            throw cluster.unsafe("a read of " + groups + " groups has not read all their views");
        }
        long besideNanos = slowestWriteNanos;
        slowestWriteNanos = commitNanos;
        if (besideNanos > 3 * commitNanos) {
            // the first sample is small, and may have missed the slowest commits
            write(writer, new int[] {10 * LONE_WRITES}, reader);
            rest.await();
        }
        // the write's own commit is no wait
        if (besideNanos > 3 * slowestWriteNanos) {
            throw cluster.unsafe(
                    "beside a read a write has taken %d ns, and otherwise %d"
                            .formatted(besideNanos, slowestWriteNanos));
        }
        count("reads with one attempt");
    }

    /// Writes one key after the other, until a number is reached and the reader has its reply.
    private void write(PlainClient writer, int[] left, PlainClient reader) {
        if (left[0]-- > 0 || !reader.isIdle()) {
            long sinceNanos = process(nodes().getFirst()).nanos();
            writer.call(
                            "incr " + random.pick(CrossSlotMix.TAGS),
                            _ -> {
                                slowestWriteNanos =
                                        Math.max(
                                                slowestWriteNanos,
                                                process(nodes().getFirst()).nanos() - sinceNanos);
                                cluster.after(1, () -> write(writer, left, reader));
                            })
                    .send();
        }
    }

    @Override
    public void prepare(StoreProcess process) {
        RedisPorts.of(process).startLookups(this::create);
        super.prepare(process);
    }

    @Override
    ViewReads.Sizes viewSizes() {
        return SIZES;
    }

    @Override
    public StoredMachine create(GroupId group) {
        StoreMachine.Observer locks =
                new StoreMachine.Observer() {
                    @Override
                    public void applied(GroupId owner, Command command, Bytes result) {
                        TransactionStep step = RowMachine.stepOf(command.command());
                        if (step != null && !step.locked().isEmpty()) {
                            lockEntries.add(owner + " " + command.index());
                        }
                    }
                };
        return new StoreMachine(
                group,
                new StoreMachine.Sizes(200_000, 1_000),
                locks,
                new SimEngine(),
                KvStateMachine::new);
    }
}
