package dev.quorate.internal.sim;

import dev.quorate.internal.core.GroupStatus;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Disks and engines that hang or crawl. On a minority: within a few election timeouts every client
/// of every node is served, and stays so. On all nodes alike: leadership does not move.
final class HungDiskRun {
    private static final Duration FAULT = Duration.ofSeconds(12);

    /// Election timeouts until the clients must be served.
    private static final int DISK_TIMEOUTS = 5;

    private static final int ENGINE_TIMEOUTS = 11;

    private final Simulation simulation;
    private final SimConfig config;
    private final Prng random;
    private final NodeClients clients;

    HungDiskRun(Simulation simulation, SimConfig config, Prng random) {
        this.simulation = simulation;
        this.config = config;
        this.random = random;
        clients = new NodeClients(simulation, config, random);
    }

    Simulation play() {
        simulation.startAll();
        clients.awaitPreferredLeaders();
        switch (random.nextInt(8)) {
            case 0, 1 -> delayMinority(FAULT);
            case 2 -> delayMinority(Duration.ofMillis(1_200 + random.nextInt(2_000)));
            case 3 -> hangWhileIdle();
            case 4, 5 -> hangEngines();
            case 6 -> delayAll();
            default -> runLongCommand();
        }
        simulation.heal();
        clients.awaitPreferredLeaders();
        return simulation.settle();
    }

    private void delayMinority(Duration each) {
        startLoad();
        List<NodeId> victims = minority();
        victims.forEach(node -> simulation.delayForces(node, each, FAULT));
        requireTakeover(victims, DISK_TIMEOUTS);
        for (NodeId node : clients.nodes()) {
            // a node without a replica of data writes nothing, and so cannot notice
            boolean writes =
                    clients.groups().stream()
                            .anyMatch(group -> simulation.node(node).status(group).isPresent());
            if (!writes) {
                continue;
            }
            boolean hangs = each.equals(FAULT) && victims.contains(node);
            clients.require(
                    "the status of %s to say whether its disk hangs".formatted(node),
                    statusOfZero(node).progress().diskHangs() == hangs);
        }
        simulation.stopClients().run(Duration.ofSeconds(3));
    }

    /// One group's write shows the fault; the others sleep, and must be handed over all the same.
    private void hangWhileIdle() {
        simulation.run(Duration.ofSeconds(4));
        NodeId victim = random.pick(clients.nodes());
        simulation.delayForces(victim, FAULT, FAULT);
        simulation.operator.propose(
                simulation.node(victim), new MetadataEntry.SetClusterSetting("test.hang", "now"));
        requireTakeover(List.of(victim), DISK_TIMEOUTS);
        simulation.run(Duration.ofSeconds(3));
    }

    private void hangEngines() {
        startLoad();
        List<NodeId> victims = minority();
        victims.forEach(node -> simulation.hangEngine(node, FAULT));
        simulation.run(config.timing().election().multipliedBy(ENGINE_TIMEOUTS));
        clients.requireServed(Duration.ofSeconds(5));
        simulation.stopClients().run(Duration.ofSeconds(2));
    }

    private void requireTakeover(List<NodeId> victims, int timeouts) {
        simulation.run(config.timing().election().multipliedBy(timeouts));
        NodeId leader = simulation.leader(GroupId.METADATA).orElse(null);
        clients.require(
                "group 0 to be led by a node whose disk works",
                leader != null && !victims.contains(leader));
        clients.requireServed(Duration.ofSeconds(6));
    }

    private void delayAll() {
        startLoad();
        long before = clients.terms();
        for (NodeId node : clients.nodes()) {
            simulation.delayForces(node, Duration.ofMillis(800 + random.nextInt(1_500)), FAULT);
        }
        simulation.run(FAULT.minusSeconds(3));
        clients.require("leadership to stay while all disks are slow", clients.terms() == before);
        simulation.stopClients().run(Duration.ofSeconds(3));
    }

    /// A command that takes long does so on every replica.
    private void runLongCommand() {
        startLoad();
        long before = clients.terms();
        Duration span = Duration.ofSeconds(6);
        clients.nodes().forEach(node -> simulation.hangEngine(node, span));
        simulation.run(span.plusSeconds(1));
        clients.require("leadership to stay during a long command", clients.terms() == before);
    }

    private void startLoad() {
        simulation
                .useProfile(ClientProfile.ORDINARY)
                .startClients()
                .run(Duration.ofMillis(200 + random.nextInt(800)));
    }

    private List<NodeId> minority() {
        List<NodeId> others = clients.nodes();
        List<NodeId> victims = new ArrayList<>();
        for (int left = 1 + random.nextInt(Math.max(1, config.replicas() / 2)); left > 0; left--) {
            victims.add(others.remove(random.nextInt(others.size())));
        }
        return victims;
    }

    private GroupStatus statusOfZero(NodeId node) {
        return simulation.node(node).status(GroupId.METADATA).orElseThrow();
    }
}
