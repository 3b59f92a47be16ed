package dev.quorate.internal.kvsim.plainport;

import dev.quorate.internal.core.CoreOptions;
import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.kv.client.StoreClients;
import dev.quorate.internal.kv.state.DataRequests;
import dev.quorate.internal.kv.state.KvStateMachine;
import dev.quorate.internal.kv.transaction.ViewReads;
import dev.quorate.internal.kvsim.CrossSlotScenario;
import dev.quorate.internal.kvsim.cluster.SimEngine;
import dev.quorate.internal.kvsim.cluster.SimProgram;
import dev.quorate.internal.kvsim.cluster.StoreMachine;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.kvsim.cluster.StoredRows;
import dev.quorate.internal.kvsim.redis.CrossSlotMix;
import dev.quorate.internal.kvsim.redis.RedisCall;
import dev.quorate.internal.kvsim.redis.RedisModel;
import dev.quorate.internal.kvsim.redis.RedisPorts;
import dev.quorate.internal.kvsim.redis.RespChannel;
import dev.quorate.internal.kvsim.redis.SerialHistory;
import dev.quorate.internal.kvsim.redis.SerialHistory.Operation;
import dev.quorate.internal.kvsim.store.PipelineClient;
import dev.quorate.internal.kvsim.store.ScriptClients;
import dev.quorate.internal.listener.client.CommandOrder;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.server.ClientInitializer;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.internal.types.Limits;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The store with clients of the plain port, whose calls are recorded in a [SerialHistory].
public final class CrossSlotStore extends SimProgram {
    /// So small that lists of a few elements are staged.
    private static final int VALUE_BYTES = 256;

    /// Each write with an unknown outcome multiplies the orders to search.
    private static final int UNKNOWN_MAX = 4;

    public final SerialHistory history = new SerialHistory();
    private final CrossSlotMix mix;
    private final MessageClients messages;
    private final BurstClients bursts;
    private final PlainPipelines pipelines;
    private final ScriptClients scripts;
    private final StoreMachine.Sizes sizes;
    private final CommandOrder order;
    private final int pipelineMax;
    private final int database;
    private final boolean isCalm;
    private final @Nullable LargeValues large;
    private final List<Caller> callers = new ArrayList<>();
    private final Map<StoreProcess, ClientInitializer> listeners = new HashMap<>();
    private ViewReads.Sizes views = ViewReads.Sizes.DEFAULT;
    private int unknown;

    public CrossSlotStore(SimCluster cluster, boolean isCalm, CrossSlotScenario scenario) {
        super(cluster);
        large = scenario == CrossSlotScenario.STORE_LARGE ? new LargeValues(this) : null;
        this.isCalm = isCalm;
        order = random.chance(0.75) ? CommandOrder.CONNECTION : CommandOrder.VSHARD;
        // commands without an order multiply the orders to search
        pipelineMax = order == CommandOrder.CONNECTION ? 6 : 3;
        database = random.chance(0.3) ? 1 : 0;
        messages = new MessageClients(this, this::connect, isCalm);
        bursts = new BurstClients(this, this::connect);
        pipelines = new PlainPipelines(this, this::connect);
        mix =
                scenario == CrossSlotScenario.STORE_KEYS
                        ? new CrossSlotMix(
                                random,
                                database,
                                CrossSlotMix.IN_TWO_SLOTS,
                                CrossSlotMix::hasSeveralKeys)
                        : new CrossSlotMix(
                                random,
                                database,
                                CrossSlotMix.someTags(random),
                                large == null ? _ -> true : large::allows);
        scripts = new ScriptClients(this, this::connect, isCalm);
        sizes =
                new StoreMachine.Sizes(
                        random.pick(List.of(3_000, 200_000)),
                        random.pick(List.of(1, 4, 1_000)),
                        BurstClients.KEPT_BYTES);
    }

    /// Makes reads on views frequent; before the nodes start.
    public void readViews() {
        views = ViewReaders.SIZES;
        mix.readMany();
    }

    public void startClients() {
        if (order == CommandOrder.CONNECTION && random.nextBoolean()) {
            repeat(Duration.ofMillis(60), messages::act);
        }
        if (isCalm && random.nextBoolean()) {
            repeat(Duration.ofMillis(70), bursts::act);
        } else if (isCalm && order == CommandOrder.CONNECTION) {
            repeat(Duration.ofMillis(200), pipelines::act);
        }
        if (random.nextBoolean()) {
            repeat(Duration.ofMillis(40), scripts::act);
        }
        for (int left = 2 + random.nextInt(3); left > 0; left--) {
            callers.add(new Caller());
            repeat(Duration.ofMillis(random.pick(List.of(30, 100))), callers.getLast()::burst);
        }
    }

    private RespChannel connect(StoreProcess process) {
        return new RespChannel(Objects.requireNonNull(listeners.get(process)));
    }

    @Override
    public void prepare(StoreProcess process) {
        RedisPorts.of(process).startLookups(this::create);
        ListenerOptions options =
                RespChannel.options(ListenerRole.PLAIN)
                        .withBytesMax(
                                Limits.REQUEST_BYTES_MAX,
                                large == null ? VALUE_BYTES : Limits.VALUE_BYTES_MAX)
                        .withOrder(order);
        listeners.put(
                process,
                RespChannel.listener(
                        process.node, options, new StoreClients(process.node, options), views));
    }

    /// See [MessageClients#undelivered].
    public String undelivered() {
        return messages.undelivered();
    }

    /// Reads and deletes all keys.
    public void takeAll() {
        callers.getFirst().send(List.of(mix.takeAll()));
    }

    private final class Caller {
        private final ArrayDeque<Operation> pending = new ArrayDeque<>();
        private @Nullable StoreProcess process;
        private @Nullable RespChannel channel;
        private @Nullable Operation watch;

        void burst() {
            List<RedisCall> calls = new ArrayList<>();
            if (watch == null && random.chance(0.2)) {
                calls.add(mix.watch());
            }
            for (int left = 1 + random.nextInt(pipelineMax); left > 0; left--) {
                calls.add(unknown >= UNKNOWN_MAX || random.chance(0.3) ? mix.read() : mix.write());
            }
            send(calls.stream().limit(pipelineMax - pending.size()).toList());
        }

        void send(List<RedisCall> calls) {
            StoreProcess any = process == null ? anyProcess() : null;
            if (any != null) {
                process = any;
                channel = connect(any);
                channel.select(database);
            }
            if (channel != null && !calls.isEmpty()) {
                calls.forEach(this::begin);
                channel.send(large == null ? calls : calls.stream().map(large::padded).toList());
                cluster.mayAbandon(this::abandon);
                receive();
            }
        }

        private void begin(RedisCall call) {
            Operation next = history.begin(call, CrossSlotMix.keysOf(call));
            for (Operation earlier : pending) {
                if (order == CommandOrder.CONNECTION
                        || (!(earlier.isRead() && next.isRead())
                                && !Collections.disjoint(earlier.keys, next.keys))) {
                    next.after.add(earlier);
                }
            }
            if (next.isWatch()) {
                watch = next;
            } else if (call.commands().size() > 1) {
                next.watch = watch;
                watch = null;
            }
            pending.add(next);
        }

        private void abandon() {
            if (channel != null && unknown < UNKNOWN_MAX) {
                channel.close();
                disconnected();
            }
        }

        private void disconnected() {
            process = null;
            channel = null;
            watch = null;
            unknown += (int) pending.stream().filter(one -> !one.isRead()).count();
            pending.clear();
        }

        void receive() {
            if (process != null && !process.isUp()) {
                disconnected();
            }
            if (channel != null && !pending.isEmpty()) {
                channel.receive()
                        .forEach(reply ->
                                replied(
                                        pending.remove(),
                                        large == null ? reply : large.plain(reply)));
            }
        }
    }

    private void replied(Operation operation, String reply) {
        cluster.event(operation.call.commands() + " replies " + reply);
        boolean isRefused =
                reply.startsWith("-TRYAGAIN")
                        || reply.startsWith("-CLUSTERDOWN")
                        || reply.startsWith(RespChannel.NOT_COPIED);
        boolean isUnknown = reply.startsWith("-UNKNOWN");
        if (isCalm && (isRefused || isUnknown) && !PipelineClient.isEndedByMerge(reply)) {
            throw cluster.unsafe("without any fault, " + operation.call + " replies " + reply);
        }
        if (isUnknown) {
            unknown++;
        } else if (isRefused) {
            history.refused(operation);
        } else if (operation.watch != null && reply.equals(RedisModel.NIL)) {
            history.refused(operation);
            count("aborted watches");
        } else {
            history.replied(operation, reply);
            count(operation.watch == null ? "calls" : "intact watches");
        }
    }

    @Override
    public int inFlight() {
        return callers.stream().mapToInt(caller -> caller.pending.size()).sum()
                + messages.inFlight()
                + bursts.inFlight()
                + pipelines.inFlight()
                + scripts.inFlight();
    }

    @Override
    public void receive() {
        callers.forEach(Caller::receive);
        messages.receive();
        bursts.receive();
        pipelines.receive();
        scripts.receive();
    }

    @Override
    public StoredMachine create(GroupId group) {
        return new StoreMachine(
                group, sizes, StoreMachine.Observer.NONE, new SimEngine(), KvStateMachine::new);
    }

    @Override
    public CoreOptions configure(CoreOptions usual) {
        return large == null ? usual : usual.withTransactions(LargeValues.LIMITS);
    }

    @Override
    public long snapshotHash(Bytes snapshot) {
        return StoredRows.of(snapshot).hash();
    }

    @Override
    public int versionOf(Bytes command) {
        return DataRequests.versionOf(command);
    }

    /// A transaction ends without a reply of the core, so its connection must be woken, too.
    @Override
    public void effect(NodeId node, NodeEffect effect) {
        super.effect(node, effect);
        if (effect instanceof NodeEffect.Transact) {
            cluster.after(0, this::receive);
        }
    }
}
