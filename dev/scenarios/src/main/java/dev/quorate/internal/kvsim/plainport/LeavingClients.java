package dev.quorate.internal.kvsim.plainport;

import dev.quorate.internal.kvsim.StoreScenario;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.kvsim.redis.RedisCall;
import dev.quorate.internal.kvsim.redis.RedisPorts;
import dev.quorate.internal.kvsim.redis.RespChannel;
import dev.quorate.internal.kvsim.store.ProblemChecks;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.raft.RaftConfig;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.SimConfig;
import dev.quorate.internal.sim.Simulation;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Clients leave a node that is cut off or whose disk hangs, and no other one (ADR 72).
public final class LeavingClients extends PlainPortStore {
    /// For the detection, and the deadline of a request.
    private static final Duration LEFT = Duration.ofSeconds(20);

    private static final Duration FAULT = Duration.ofSeconds(25);
    private static final long FOLLOW_NANOS = 250_000_000;

    private enum Fault {
        CUT_OFF,
        DISK,
        CRASH,
        ALL_DISKS
    }

    /// @param mayStay whether it stays open on a node that clients leave
    private record Watched(NodeId node, String command, RespChannel channel, boolean mayStay) {}

    private final List<Watched> watched = new ArrayList<>();

    public LeavingClients(SimCluster cluster) {
        super(cluster);
    }

    public SimConfig config() {
        SimConfig drawn = StoreScenario.STORE_CALM.config(random);
        return new SimConfig(
                3,
                drawn.groups(),
                3,
                drawn.timing(),
                RaftConfig.Limits.DEFAULT,
                drawn.limits(),
                drawn.shell(),
                drawn.load());
    }

    @Override
    public void prepare(StoreProcess process) {
        RedisPorts.of(process).startLookups(this::create);
        process.node.startHealth(metadata -> ProblemChecks.sample(cluster, process.id, metadata));
        follow(process);
    }

    private void follow(StoreProcess process) {
        RedisPorts.of(process).listen(ListenerRole.PLAIN).dispatcher().followCluster();
        RedisPorts.of(process).listen(ListenerRole.CLUSTER).dispatcher().followCluster();
        process.after(FOLLOW_NANOS, () -> follow(process));
    }

    @Override
    public void receive() {
        for (Watched one : watched) {
            var _ = nodes().contains(one.node()) && one.channel().isOpen();
        }
    }

    @Override
    public void run() {
        Simulation simulation = cluster.simulation();
        Fault fault = random.pick(List.of(Fault.values()));
        NodeId victim = random.pick(nodes());
        for (NodeId node : nodes()) {
            send(node, "ping");
            send(node, "blpop queue 0");
            send(node, "subscribe news");
            send(node, ListenerRole.CLUSTER, "subscribe news", /* mayStay= */ false);
            send(node, ListenerRole.CLUSTER, "ping", /* mayStay= */ true);
        }
        simulation.run(Duration.ofMillis(500 + random.nextInt(1_000)));
        switch (fault) {
            case CUT_OFF -> simulation.partition(victim);
            case DISK -> simulation.delayForces(victim, FAULT, FAULT);
            case CRASH -> simulation.crash(victim);
            case ALL_DISKS -> nodes().forEach(node -> simulation.delayForces(node, FAULT, FAULT));
        }
        List<RespChannel> writers = new ArrayList<>();
        for (int second = 0; second < 8; second++) {
            for (NodeId node : nodes()) {
                // a node whose disk hangs can still forward writes
                writers.add(
                        send(
                                node,
                                ListenerRole.PLAIN,
                                "incr n" + second,
                                /* mayStay= */ fault == Fault.DISK));
            }
            simulation.run(Duration.ofSeconds(1));
        }
        simulation.run(LEFT.minusSeconds(8));
        for (RespChannel writer : writers) {
            require(writer.isOpen() || writer.receiveAll().size() == 1, "a write lost its reply");
        }
        boolean isLeft = fault == Fault.CUT_OFF || fault == Fault.DISK;
        if (isLeft) {
            requireNewClientsLeave(victim);
        }
        for (Watched one : watched) {
            boolean isOpen = !nodes().contains(one.node()) || one.channel().isOpen();
            require(
                    (isLeft && one.node().equals(victim)) ? (!isOpen || one.mayStay()) : isOpen,
                    "after %s of %s, the client of `%s` on %s is %s"
                            .formatted(
                                    fault,
                                    victim,
                                    one.command(),
                                    one.node(),
                                    isOpen ? "connected" : "disconnected"));
        }
        simulation.heal().run(Duration.ofSeconds(10));
        RespChannel back = send(victim, "sentinel masters");
        require(
                back.isOpen() && back.receiveAll().getFirst().startsWith("["),
                victim + " still sends clients away");
        count(fault.name());
    }

    private void requireNewClientsLeave(NodeId victim) {
        RespChannel discovery = send(victim, "sentinel masters");
        send(victim, ListenerRole.CLUSTER, "cluster slots", /* mayStay= */ false);
        RespChannel operator = send(victim, ListenerRole.PLAIN, "ping", /* mayStay= */ true);
        cluster.simulation().run(Duration.ofSeconds(1));
        require(
                discovery.receiveAll().getFirst().startsWith("-LOADING"),
                victim + " still acts as a sentinel");
        require(
                operator.isOpen() && operator.receiveAll().equals(List.of("+PONG")),
                "an operator cannot use " + victim);
    }

    private RespChannel send(NodeId node, String command) {
        return send(node, ListenerRole.PLAIN, command, /* mayStay= */ false);
    }

    private RespChannel send(NodeId node, ListenerRole role, String command, boolean mayStay) {
        RespChannel channel = RedisPorts.of(process(node)).connect(role);
        watched.add(new Watched(node, command, channel, mayStay));
        channel.send(
                List.of(
                        new RedisCall(
                                RedisCall.Kind.WRITE,
                                new VShardId(0),
                                List.of(List.of(command.split(" "))))));
        return channel;
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            throw cluster.unsafe(otherwise);
        }
    }
}
