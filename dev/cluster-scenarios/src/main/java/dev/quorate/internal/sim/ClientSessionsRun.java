package dev.quorate.internal.sim;

import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.metadata.ClientTable;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.remote.RemoteCaller;
import dev.quorate.internal.remote.RemoteCoordination;
import dev.quorate.internal.remote.RemoteCoordination.ClaimKind;
import dev.quorate.internal.remote.RemoteError;
import dev.quorate.internal.sim.workload.SessionCheck;
import dev.quorate.internal.sim.workload.SessionHolder;
import dev.quorate.internal.sim.workload.SessionNodes;
import dev.quorate.internal.sim.world.World;
import dev.quorate.internal.types.ClusterFeature;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.metadata.ClientChange;
import dev.quorate.metadata.CommittedEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/// One run of [Scenario#CLIENT_SESSIONS]: clients call each node's [RemoteCoordination].
///
/// Rule C4: otherwise a late copy of a command would take a lock that no client holds.
///
/// Checks rule C3.
///
/// Clocks are wrong, and one user is greedy. Tokens must rise, a lock must have one holder at a
/// time, no session may be revived, and nothing may remain. 1,000 idle sessions may cost one entry
/// per node and second.
final class ClientSessionsRun implements RegisterApplication {
    private static final int ROUNDS = 2;
    private static final int IDLE_SESSIONS = 1_000;
    private static final int IDLE_SECONDS = 18;
    private static final long RENEWAL_NANOS = 3_000_000_000L;
    private static final Duration DEFAULT_LIFETIME = Duration.ofSeconds(15);
    private static final RemoteCaller USER = new SessionNodes.User("script");

    private final SimCluster cluster;
    private final Prng random;
    private final World world;
    private final Simulation simulation;
    private final SessionNodes servers;
    private final SessionCheck check;
    private final List<NodeId> nodes;
    private double lateChance;
    private long clientEntries;
    private long countedIndex;
    private boolean isRunning = true;

    ClientSessionsRun(String label, SeedDraw draw) {
        random = draw.random;
        cluster = new SimCluster(label, draw);
        SimConfig config = SimConfig.ordinary(random.pick(List.of(3, 3, 3, 5)), 1).withReplicas(3);
        Faults faults =
                random.pick(
                        List.of(
                                Faults.NONE,
                                Faults.storm(random),
                                Faults.crashes(random),
                                Faults.partitions(random),
                                Faults.badClocks(random)));
        cluster.create(
                this,
                random.chance(0.3) ? config.withFrequentSnapshots(16) : config,
                faults.withLossesMax(0),
                24,
                cluster.drawBuild());
        simulation = cluster.simulation();
        nodes = LongStream.rangeClosed(1, cluster.config().nodes()).mapToObj(NodeId::new).toList();
        world = simulation.node(nodes.getFirst()).world();
        servers = new SessionNodes(cluster);
        check = new SessionCheck(world);
        nodes.forEach(simulation::restart);
        simulation.runUntil("the founding", simulation::founded, Duration.ofMinutes(1));
        simulation.run(Duration.ofSeconds(2));
    }

    Simulation play() {
        if (random.chance(0.02)) {
            return playIdleSessions();
        }
        if (cluster.hasEdition(4) && ClusterFeature.ONE_LOCK_PER_NAME.isIn(world.firstBuild)) {
            waitForTimedLock();
        }
        for (int clients = 2 + random.nextInt(4); clients > 0; clients--) {
            SessionHolder.start(
                    new SessionHolder.Shared(cluster, world, servers, check, () -> isRunning));
        }
        if (random.chance(0.1)) {
            fillQuota();
        } else {
            cutOffWaiter();
        }
        lateChance = random.pick(List.of(0.0, 0.03, 0.1));
        servers.delayCommands(lateChance);
        for (int round = 0; round < ROUNDS; round++) {
            cluster.storm(1.0 / ROUNDS);
            simulation.heal();
            disturbLeader(Duration.ofSeconds(random.pick(List.of(1, 4, 9))));
        }
        lateChance = 0;
        servers.delayCommands(0);
        // nothing expires while log time is ahead
        if (!world.clocksJumped()) {
            long before = check.grants();
            simulation.runUntil("a lock", () -> check.grants() > before, Duration.ofMinutes(2));
        }
        return end();
    }

    private Simulation end() {
        isRunning = false;
        if (!world.clocksJumped()) {
            cluster.await(
                    "all of the dead clients to expire", Duration.ofMinutes(3), this::leftovers);
        }
        return simulation;
    }

    private String leftovers() {
        ClientTable table = check.table();
        return table.sessions().isEmpty()
                        && table.claims().isEmpty()
                        && table.holds().isEmpty()
                        && table.usage().equals(ClientTable.EMPTY.usage())
                ? ""
                : table.sessions() + " " + table.holds() + " " + table.usage();
    }

    private void disturbLeader(Duration span) {
        NodeId leader = simulation.leader(GroupId.METADATA).orElse(nodes.getFirst());
        switch (random.nextInt(4)) {
            case 0 -> simulation.pause(leader, span);
            case 1 -> simulation.partition(leader);
            case 2 -> simulation.crash(leader);
            default -> nodes.forEach(simulation::crash); // the next leader reuses old timestamps
        }
        simulation.run(span).heal().run(Duration.ofSeconds(3));
    }

    private <T> CompletableFuture<T> ended(CompletableFuture<T> call, Duration limit) {
        simulation.runUntil("a reply", call::isDone, limit);
        return call;
    }

    private <T> T result(CompletableFuture<T> call) {
        if (ended(call, Duration.ofSeconds(3)).isCompletedExceptionally()) {
            throw cluster.unsafe("a command fails without a fault", call.exceptionNow());
        }
        return call.resultNow();
    }

    private void requireError(CompletableFuture<?> call, RemoteError.Code code) {
        if (!ended(call, Duration.ofMillis(2_600)).isCompletedExceptionally()
                || RemoteError.of(call.exceptionNow()).code() != code) {
            throw cluster.unsafe("a command should end with " + code + ": " + call);
        }
    }

    /// Repeats a command while the simulator's small journal is full of large values.
    private <T> CompletableFuture<T> retried(Supplier<CompletableFuture<T>> command) {
        CompletableFuture<T> call = ended(command.get(), Duration.ofSeconds(3));
        for (int left = 20; left > 0 && isTransient(call); left--) {
            call = ended(command.get(), Duration.ofSeconds(3));
        }
        return call;
    }

    private static boolean isTransient(CompletableFuture<?> ended) {
        return ended.isCompletedExceptionally()
                && List.of(RemoteError.Code.TRYAGAIN, RemoteError.Code.UNKNOWN)
                        .contains(RemoteError.of(ended.exceptionNow()).code());
    }

    /// A greedy user takes all that it can get. The other clients must not get `LIMIT`.
    Simulation fillQuota() {
        RemoteCoordination node = servers.of(random.pick(nodes));
        RemoteCaller greedy = new SessionNodes.User("greedy");
        long session = result(node.open(greedy, Duration.ofMinutes(5))).session();
        String value = "x".repeat(RegistryValue.BYTES_MAX);
        int fitting = ClientTable.BYTES_MAX / ClientTable.SHARES / value.length() - 1;
        for (int number = 1; number <= fitting + 1; number++) {
            long own = number;
            var call =
                    retried(() ->
                            node.claim(
                                    greedy,
                                    session,
                                    own,
                                    ClaimKind.SERVICE,
                                    "s",
                                    value,
                                    Duration.ZERO));
            if (number <= fitting) {
                result(call);
            } else {
                requireError(call, RemoteError.Code.LIMIT);
            }
        }
        simulation.run(Duration.ofSeconds(1));
        reuseRoom(greedy);
        result(retried(() -> node.close(greedy, session).thenApply(_ -> true)));
        return simulation;
    }

    /// Rule C9: the records of ended locks take several times the room that a user has left. No
    /// lock may be refused, and a late copy of the first request must not take its lock again.
    private void reuseRoom(RemoteCaller user) {
        String padding = "h".repeat(RegistryKey.TEXT_LENGTH_MAX - 3);
        long firstMicros = simulation.newestView().stampMicros();

        for (int number = 0; number < 300; number++) {
            String name = "timed " + number;
            String holder = padding + number;
            RemoteCoordination node = servers.of(random.pick(nodes));
            if (result(retried(() -> node.hold(user, name, holder, DEFAULT_LIFETIME))).isEmpty()) {
                throw cluster.unsafe("the free lock " + name + " is refused");
            }
            result(retried(() -> node.keep(user, name, holder, 1, Duration.ZERO)));
            // the nodes' clocks differ, and a request from before a forgotten end is refused
            simulation.run(Duration.ofMillis(20));
        }
        cluster.propose(
                random.pick(nodes),
                new ClientChange.Hold(
                        "greedy", "timed 0", padding + 0, 0, 60_000_000, firstMicros));
        simulation.run(Duration.ofSeconds(1));

        if (check.table().hold("timed 0", padding + 0) != null) {
            throw cluster.unsafe("a lock that has ended has a record: it was kept, or taken again");
        }
    }

    /// Passes a lock between random nodes.
    ///
    /// @return the longest time from a release to the reply to the next waiter
    Duration handOver() {
        long session = result(servers.of(nodes.getFirst()).open(USER, DEFAULT_LIFETIME)).session();
        int count = 4 * nodes.size();
        for (int number = 1; number <= count; number++) {
            result(
                    servers.of(random.pick(nodes))
                            .claim(
                                    USER,
                                    session,
                                    number,
                                    ClaimKind.LOCK,
                                    "fast",
                                    "",
                                    Duration.ZERO));
        }
        long[] longestNanos = {0};
        for (int number = 1; number < count; number++) {
            var next =
                    servers.of(random.pick(nodes))
                            .await(USER, session, number + 1, DEFAULT_LIFETIME);
            simulation.run(Duration.ofMillis(random.nextInt(200)));
            long sinceNanos = world.nowNanos();
            var _ = servers.of(random.pick(nodes)).release(USER, session, number);
            result(
                    next.thenApply(_ ->
                            longestNanos[0] =
                                    Math.max(longestNanos[0], world.nowNanos() - sinceNanos)));
        }
        return Duration.ofNanos(longestNanos[0]);
    }

    /// Rule C15: a claim waits for a timed lock, whether that is released or runs out, and then
    /// keeps the next one from its name.
    private void waitForTimedLock() {
        RemoteCoordination node = servers.of(random.pick(nodes));
        long session = result(node.open(USER, DEFAULT_LIFETIME)).session();
        boolean isReleased = random.nextBoolean();
        result(node.hold(USER, "both", "one", Duration.ofSeconds(isReleased ? 60 : 1)));
        var waiting = node.claim(USER, session, 1, ClaimKind.LOCK, "both", "", DEFAULT_LIFETIME);
        simulation.run(Duration.ofMillis(300));
        if (waiting.isDone()) {
            throw cluster.unsafe("a claim does not wait for a timed lock: " + waiting);
        }
        if (isReleased) {
            result(node.keep(USER, "both", "one", 1, Duration.ZERO));
        }
        if (!result(waiting).isFirst()
                || result(node.hold(USER, "both", "two", DEFAULT_LIFETIME)).isPresent()) {
            throw cluster.unsafe("a session and a timed lock do not take turns");
        }
    }

    /// A node that loses group 0 ends a long wait soon.
    private void cutOffWaiter() {
        NodeId id = random.pick(nodes);
        RemoteCoordination node = servers.of(id);
        long session = result(node.open(USER, DEFAULT_LIFETIME)).session();
        for (int number = 1; number <= 2; number++) {
            result(node.claim(USER, session, number, ClaimKind.LOCK, "cut", "", Duration.ZERO));
        }
        var waiting = node.await(USER, session, 2, Duration.ofMinutes(1));
        simulation.run(Duration.ofMillis(random.nextInt(3_000)));
        if (waiting.isDone()) {
            throw cluster.unsafe("a wait has ended without a cause: " + waiting);
        }
        simulation.partition(id);
        requireError(waiting, RemoteError.Code.TRYAGAIN);
        simulation.heal();
    }

    /// Many sessions that only renew cost each node one entry per second.
    Simulation playIdleSessions() {
        List<CompletableFuture<RemoteCoordination.OpenedSession>> opened = new ArrayList<>();
        for (int i = 0; i < IDLE_SESSIONS; i++) {
            opened.add(servers.of(random.pick(nodes)).open(USER, DEFAULT_LIFETIME));
            simulation.run(Duration.ofMillis(1));
        }
        for (var call : opened) {
            long session = result(call).session();
            cluster.after(random.nextInt(3_000) * 1_000_000L, () -> renew(session));
        }
        long before = clientEntries;
        simulation.run(Duration.ofSeconds(IDLE_SECONDS));
        long entries = clientEntries - before;
        // a node's entries can be at both ends of the time
        if (entries > nodes.size() * (IDLE_SECONDS + 1L)
                || check.table().usage().sessions() != IDLE_SESSIONS) {
            throw cluster.unsafe(
                    "%d sessions are left after %d entries in %d s"
                            .formatted(check.table().usage().sessions(), entries, IDLE_SECONDS));
        }
        return end();
    }

    private void renew(long session) {
        if (isRunning) {
            var _ = servers.of(random.pick(nodes)).renew(USER, session, /* isUrgent= */ false);
            cluster.after(RENEWAL_NANOS, () -> renew(session));
        }
    }

    @Override
    public void started(NodeId node, MetadataView view) {
        servers.started(simulation.node(node), view);
    }

    @Override
    public void effect(NodeId node, NodeEffect effect) {
        if (effect instanceof NodeEffect.MetadataChanged(var _, MetadataView after)) {
            check.applied(after);
        } else if (effect instanceof NodeEffect.MetadataApplied(var entries, var state)) {
            entries.forEach(this::count);
            check.applied(state.view());
        }
        servers.effect(node, effect);
    }

    private void count(CommittedEntry entry) {
        if (entry.index() > countedIndex) {
            countedIndex = entry.index();
            if (!entry.data().isEmpty()
                    && MetadataCodec.decode(entry.data()) instanceof ClientChange) {
                clientEntries++;
            }
        }
    }

    @Override
    public boolean delays(NodeId from, NodeId to, PeerMessage message) {
        if (!(message instanceof PeerMessage.Forward || message instanceof PeerMessage.Answer)
                || !random.chance(lateChance)) {
            return false;
        }
        world.events.after(
                random.between(Duration.ZERO, Duration.ofSeconds(12)),
                () -> simulation.node(to).post(new NodeInput.Received(from, message)));
        return true;
    }

    @Override
    public void crashed(NodeId node) {
        servers.crashed(node);
    }
}
