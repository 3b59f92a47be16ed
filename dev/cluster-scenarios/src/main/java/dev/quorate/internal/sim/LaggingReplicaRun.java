package dev.quorate.internal.sim;

import dev.quorate.internal.core.GroupStatus;
import dev.quorate.internal.core.ReplicaProgress;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/// A node returns and needs snapshots. Their port is blocked at first, and then the restores are
/// slow. Its clients are served all the time, with recent data, and its status says why it is
/// behind.
final class LaggingReplicaRun {
    private final Simulation simulation;
    private final Prng random;
    private final NodeClients clients;
    private final NodeId victim;

    LaggingReplicaRun(Simulation simulation, SimConfig config, Prng random) {
        this.simulation = simulation;
        this.random = random;
        clients = new NodeClients(simulation, config, random);
        victim = random.pick(clients.nodes());
    }

    Simulation play() {
        simulation
                .startAll()
                .useProfile(ClientProfile.ORDINARY)
                .startClients()
                .run(Duration.ofMillis(random.nextInt(500)));
        simulation.crash(victim).run(Duration.ofSeconds(7)).stopClients();
        clients.expectCommitted();
        simulation.blockSnapshots(victim).restart(victim).run(Duration.ofSeconds(2));
        clients.requireServed(Duration.ofSeconds(2));
        clients.require(
                "the cause in " + replicas(),
                areAll(one ->
                        !one.isCurrent() && !one.hasCaughtUp() && !one.fetchFailure().isEmpty()));

        simulation.heal().hangEngine(victim, Duration.ofMillis(500 + random.nextInt(3_000)));
        clients.requireServed(Duration.ofSeconds(3));
        simulation.runUntil(
                "the replicas to catch up",
                () -> areAll(ReplicaProgress.CURRENT::equals),
                Duration.ofSeconds(10));
        return simulation.settle();
    }

    private boolean areAll(Predicate<ReplicaProgress> test) {
        return replicas().stream().map(GroupStatus::progress).allMatch(test);
    }

    private List<GroupStatus> replicas() {
        return clients.groups().stream()
                .flatMap(group -> simulation.node(victim).status(group).stream())
                .toList();
    }
}
