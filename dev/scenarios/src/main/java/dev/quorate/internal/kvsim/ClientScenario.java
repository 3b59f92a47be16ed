package dev.quorate.internal.kvsim;

import dev.quorate.entities.Entities;
import dev.quorate.internal.kvsim.clients.ClientLists;
import dev.quorate.internal.kvsim.clients.ClientLocks;
import dev.quorate.internal.kvsim.clients.ClientRecipes;
import dev.quorate.internal.kvsim.clients.GreedyLoaders;
import dev.quorate.internal.kvsim.clients.HotPayments;
import dev.quorate.internal.kvsim.clients.ServedLists;
import dev.quorate.internal.kvsim.clients.SimClient;
import dev.quorate.internal.kvsim.cluster.ClientPorts;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.MoveOperator;
import dev.quorate.internal.kvsim.cluster.SimProgram;
import dev.quorate.internal.kvsim.cluster.SimSocket;
import dev.quorate.internal.kvsim.cluster.StoreDraws;
import dev.quorate.internal.kvsim.entities.SimEntities;
import dev.quorate.internal.kvsim.services.NumberLists;
import dev.quorate.internal.kvsim.services.SimService;
import dev.quorate.internal.node.call.ResultLimits;
import dev.quorate.internal.raft.RaftConfig;
import dev.quorate.internal.sim.Faults;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.SimConfig;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.service.Services;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The scenarios that run the production client against the production listeners, with entities or
/// with a service, while vShards move.
///
/// Histories must be linearizable, each write must apply once, watches must have no gap, and the
/// loss of a lock must be reported before its successor begins.
public enum ClientScenario implements CountingScenario {
    /// Faults of nodes; lost and late replies; clients that pause, crash and have wrong clocks.
    ///
    /// Rule C2: otherwise the caller would repeat a write that was applied. Rule C3: otherwise a
    /// lock could have two holders.
    ///
    /// Checks rule C1.
    CLIENTS,

    /// Nodes restart one by one: every call succeeds, and no lock is lost.
    CLIENTS_RESTART,

    /// The faults of [#CLIENTS], with enough writes for acknowledgements, with idempotency keys,
    /// and with [ClientRecipes]. Rule C7: otherwise a late copy would be applied again.
    CLIENTS_RECIPES,

    /// See [GreedyLoaders].
    CLIENTS_SHARES,

    /// See [HotPayments].
    CLIENTS_BACKLOG {
        @Override
        public Map<String, Integer> playCounting(SimCluster cluster) {
            return HotPayments.play(cluster);
        }
    };

    private static final int SECONDS = 8;

    @Override
    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    @Override
    public Map<String, Integer> playCounting(SimCluster cluster) {
        Entities hosted = Entities.of(ClientLists.LIST);
        ClientPorts ports;
        if (cluster.random().nextBoolean()) {
            SimEntities entities = new SimEntities(cluster, hosted, hosted);
            NumberLists.KEYS.forEach(entities::use);
            ports = new ClientPorts(entities, ClientLists.PROCEDURES);
        } else {
            ports =
                    new ClientPorts(
                            new SimService(cluster, Services.of(ServedLists.SERVICE)),
                            ServedLists.PROCEDURES);
        }
        return ports.program.play("a client", new Run(ports, this)::play);
    }

    private static final class Run {
        private final SimProgram program;
        private final SimCluster cluster;
        private final Prng random;
        private final ClientScenario scenario;
        private final @Nullable ClientRecipes recipes;
        private final boolean isCalm;
        private final ClientPorts ports;
        private final ClientLists lists;
        private final ClientLocks locks;
        private final List<SimClient> clients = new ArrayList<>();

        Run(ClientPorts ports, ClientScenario scenario) {
            this.scenario = scenario;
            recipes = scenario == CLIENTS_RECIPES ? new ClientRecipes(ports.program) : null;
            ports.results = scenario == CLIENTS_SHARES ? GreedyLoaders.LIMITS : ResultLimits.NONE;
            this.ports = ports;
            program = ports.program;
            isCalm = scenario == CLIENTS_RESTART || scenario == CLIENTS_SHARES;
            cluster = program.cluster;
            random = program.random;

            lists = new ClientLists(program);
            locks = new ClientLocks(program);
            lists.isCalm = isCalm;
            locks.isCalm = isCalm;
        }

        void play() {
            SimConfig config = config();
            cluster.create(
                    program,
                    config,
                    isCalm ? Faults.NONE : StoreDraws.drawFaults(random),
                    SECONDS,
                    scenario == CLIENTS || scenario == CLIENTS_RESTART
                            ? cluster.drawBuild()
                            : ClusterVersion.LATEST);
            ports.awaitNodes();
            for (int i = 0; i < 3; i++) {
                addClient();
            }
            program.repeat(
                    Duration.ofMillis(random.pick(List.of(150, 500))),
                    () -> lists.next(anyClient()));
            program.repeat(
                    Duration.ofMillis(random.pick(List.of(200, 800))),
                    () -> locks.next(anyClient()));
            program.repeat(
                    Duration.ofMillis(random.pick(List.of(700, 3_000))),
                    new MoveOperator(program)::act);
            if (recipes != null) {
                program.repeat(
                        Duration.ofMillis(random.pick(List.of(25, 60))),
                        () -> lists.next(anyClient(), random.chance(0.2) ? this::anyClient : null));
                program.repeat(Duration.ofMillis(random.pick(List.of(100, 400))), recipes::next);
            }
            if (scenario == CLIENTS_SHARES) {
                load();
            } else if (isCalm) {
                restartNodes();
            } else {
                program.repeat(Duration.ofMillis(random.pick(List.of(300, 1_500))), this::disturb);
                cluster.storm(1);
            }
            check();
        }

        private SimConfig config() {
            SimConfig sizes = StoreScenario.STORE_CALM.config(random);
            return sizes.resized(3, 2)
                    .withTiming(
                            new RaftConfig.Timing(Duration.ofMillis(100), Duration.ofMillis(400)));
        }

        private void addClient() {
            SimClient client =
                    new SimClient(ports, "c" + (clients.size() + 1), isCalm ? 15_000 : 5_000);
            clients.add(client);
            lists.watch(client);
            if (recipes != null) {
                recipes.add(client);
            }
            if (isCalm) {
                locks.keep(client);
            }
        }

        private SimClient anyClient() {
            return random.pick(clients.stream().filter(one -> !one.isDead()).toList());
        }

        private void load() {
            GreedyLoaders loaders = new GreedyLoaders(program);
            List<SimClient> own =
                    IntStream.range(0, 6)
                            .mapToObj(i -> new SimClient(ports, "loader" + i, 15_000))
                            .toList();
            loaders.loadAndAcknowledge(own.getFirst());
            loaders.loadWithoutAcknowledging(own.getLast());
            loaders.tryTogether(own);
            own.forEach(SimClient::stop);
        }

        private void restartNodes() {
            for (NodeId node : program.nodes()) {
                // as `safe-to-stop` does: a group that was split off meanwhile lacks a voter
                cluster.await(
                        "three voters in each group",
                        ClusterRest.LIMIT,
                        () ->
                                new ClusterRest(program)
                                        .view().routing().groups().stream()
                                                .filter(group -> group.voters().size() < 3)
                                                .map(GroupInfo::toString)
                                                .findFirst()
                                                .orElse(""));
                cluster.simulation().crash(node);
                cluster.simulation().run(Duration.ofMillis(random.nextLong(5_000)));
                cluster.simulation().restart(node);
                ports.awaitNodes();
            }
        }

        private void disturb() {
            SimClient client = anyClient();
            Duration time = Duration.ofMillis(random.nextLong(random.pick(List.of(500L, 7_000L))));
            List<SimSocket> sockets = client.sockets();
            switch (random.nextInt(12)) {
                case 0 -> client.pause(time);
                case 1 -> client.setWallClock();
                case 2 -> {
                    client.crash();
                    addClient();
                }
                case 3 -> client.cutOff(time, /* ofRequests= */ random.nextBoolean());
                default -> {
                    if (!sockets.isEmpty()) {
                        disturb(random.pick(sockets), time);
                    }
                }
            }
        }

        private void disturb(SimSocket socket, Duration time) {
            socket.stall(/* ofRequests= */ random.nextBoolean(), time);
            if (random.nextBoolean()) {
                cluster.after(random.nextLong(time.toNanos() + 1), socket::breakAtClient);
            }
        }

        private void check() {
            program.stop();
            ports.awaitNodes();
            locks.hurry();
            locks.awaitTurns();
            cluster.await(
                    "the end of released claims",
                    ClusterRest.LIMIT,
                    () ->
                            locks.leftBehind(
                                    isCalm || recipes != null
                                            ? (int)
                                                    clients.stream()
                                                            .filter(one -> !one.isDead())
                                                            .count()
                                            : 0,
                                    Long.MAX_VALUE));
            lists.check(anyClient(), ports);
            if (recipes != null) {
                recipes.check();
            }
            locks.isCalm = false;
            clients.forEach(client -> {
                if (isCalm || random.nextBoolean()) {
                    client.stop();
                } else {
                    client.crash();
                }
            });
            cluster.await(
                    "the end of all sessions and connections", ClusterRest.LIMIT, this::remains);
        }

        private String remains() {
            String claims = locks.leftBehind(0, 0);
            return claims.isEmpty() && ports.connections() > 0
                    ? ports.connections() + " connections"
                    : claims;
        }
    }
}
