package dev.quorate.internal.kvsim.archive;

import dev.quorate.api.StateMachine;
import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.kv.command.ReplyCodec;
import dev.quorate.internal.kv.state.DataRequests;
import dev.quorate.internal.kvsim.cluster.RecordingMachine;
import dev.quorate.internal.kvsim.cluster.SimEngine;
import dev.quorate.internal.kvsim.cluster.SimProgram;
import dev.quorate.internal.kvsim.cluster.StoreDraws;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.kvsim.cluster.StoredRows;
import dev.quorate.internal.kvsim.redis.RedisCall;
import dev.quorate.internal.kvsim.redis.RedisPorts;
import dev.quorate.internal.kvsim.redis.RespChannel;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.QueryCodec;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Accounts in the store, between which Redis clients transfer money. All begin at zero, so the
/// total of every consistent state is zero.
public final class SimBank extends SimProgram {
    /// Two slots in each vShard.
    private static final List<String> TAGS =
            StoreDraws.VSHARDS.stream()
                    .flatMap(vshard ->
                            IntStream.iterate(0, n -> n + 1)
                                    .mapToObj(n -> "a" + n)
                                    .filter(key ->
                                            KeySlot.vshardOf(Bytes.utf8(key).toByteArray())
                                                    .equals(vshard))
                                    .limit(2))
                    .toList();

    /// Two in each slot.
    public static final List<String> ACCOUNTS =
            TAGS.stream().flatMap(tag -> Stream.of(tag, "{" + tag + "}b")).toList();

    private record Call(StoreProcess process, RespChannel channel) {}

    private static final int CALLS_MAX = 6;

    private final List<Call> calls = new ArrayList<>();

    /// Sets up each process.
    Consumer<StoreProcess> whenStarted = _ -> {};

    /// Sees the effects of all cores.
    Consumer<NodeEffect> observer = _ -> {};

    public SimBank(SimCluster cluster) {
        super(cluster);
    }

    @Override
    public void prepare(StoreProcess process) {
        whenStarted.accept(process);
    }

    @Override
    public void effect(NodeId node, NodeEffect effect) {
        observer.accept(effect);
        super.effect(node, effect);
    }

    public void transfer() {
        int amount = 1 + random.nextInt(1_000_000);
        send(
                "decrby " + random.pick(ACCOUNTS) + " " + 2 * amount,
                "incrby " + random.pick(ACCOUNTS) + " " + amount,
                "incrby " + random.pick(ACCOUNTS) + " " + amount);
    }

    /// Adds to a hash, or renames one, within its slot or into another.
    void changeHash() {
        List<String> names =
                List.of(
                        "{" + TAGS.getFirst() + "}h",
                        "{" + TAGS.getFirst() + "}new",
                        "{" + TAGS.getLast() + "}h");
        String key = random.pick(names);
        if (random.chance(0.5)) {
            send("rename " + key + " " + random.pick(names));
        } else {
            send(
                    "hset "
                            + key
                            + IntStream.range(0, 1 + random.nextInt(12))
                                    .mapToObj(_ ->
                                            " f"
                                                    + random.nextInt(40)
                                                    + " "
                                                    + Integer.toString(random.nextInt(1_000))
                                                            .repeat(20))
                                    .collect(Collectors.joining()));
        }
    }

    /// Starts several transfers while one node applies slowly. It then applies them in one batch,
    /// in another order than that of their times.
    void transferAtOnce() {
        StoreProcess slow = anyProcess();
        if (slow != null) {
            cluster.machines(slow.id)
                    .keySet()
                    .forEach(
                            group -> cluster.prolong(slow.id, group, random.nextLong(100_000_000)));
        }
        for (int left = 2 + random.nextInt(3); left > 0; left--) {
            transfer();
        }
    }

    /// A transaction that takes locks in the slots of two accounts, and leaves no key.
    public void touch() {
        String one = "{" + random.pick(TAGS) + "}x";
        String other = "{" + random.pick(TAGS) + "}x";
        send("incr " + one, "incr " + other, "del " + one, "del " + other);
    }

    /// Sends a command, or several in `MULTI`, on a new connection.
    public void send(String... commands) {
        StoreProcess process = anyProcess();
        if (process != null && calls.size() < CALLS_MAX) {
            RespChannel channel = RedisPorts.of(process).connect(ListenerRole.PLAIN);
            Call call = new Call(process, channel);
            calls.add(call);
            cluster.mayAbandon(() -> {
                if (calls.remove(call)) {
                    channel.close();
                }
            });
            channel.send(
                    List.of(
                            new RedisCall(
                                    RedisCall.Kind.WRITE,
                                    StoreDraws.VSHARDS.getFirst(),
                                    Stream.of(commands)
                                            .map(one -> List.of(one.split(" ")))
                                            .toList())));
            receive();
        }
    }

    public boolean hasCalls() {
        return !calls.isEmpty();
    }

    /// The balances of a vShard in a replica.
    public static Map<String, Long> balances(StateMachine replica, VShardId vshard) {
        Map<String, Long> found = new TreeMap<>();
        for (String account : ACCOUNTS) {
            Bytes key = Bytes.utf8(account);
            Bytes reply =
                    replica.query(
                            QueryCodec.encode(new KvQuery.Get(key)),
                            new StateMachine.QueryContext(0, 0, 0, Long.MAX_VALUE));
            if (KeySlot.vshardOf(key.toByteArray()).equals(vshard)
                    && ReplyCodec.decode(reply) instanceof Reply.Bulk value) {
                found.put(account, Long.parseLong(value.value().toUtf8()));
            }
        }
        return found;
    }

    public void requireTotal(String what, Map<String, Long> balances) {
        if (balances.values().stream().mapToLong(Long::longValue).sum() != 0) {
            throw cluster.unsafe(what + " has a part of a transfer: " + balances);
        }
    }

    @Override
    public int inFlight() {
        return calls.size() + operations;
    }

    @Override
    public void receive() {
        calls.removeIf(call -> !call.process().isUp());
        for (Call call : List.copyOf(calls)) {
            for (String reply : call.channel().receive()) {
                calls.remove(call);
                count(reply.startsWith("-") ? "failed calls" : "calls");
            }
        }
    }

    @Override
    public StoredMachine create(GroupId group) {
        return new RecordingMachine(this, group, new SimEngine());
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
