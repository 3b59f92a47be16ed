package dev.quorate.internal.sim;

import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Five nodes in three regions, 80 ms apart. The leaders go to the preferred region and stay there.
/// After the loss of any region the others serve all clients, and the leaders return with it.
final class RegionsRun {
    private static final long ONE_WAY_NANOS = 40_000_000;
    private static final Duration LIMIT = Duration.ofSeconds(90);
    private static final int ELECTION_TIMEOUTS = 15;

    private final Simulation simulation;
    private final SimConfig config;
    private final Prng random;
    private final NodeClients clients;
    private final Map<NodeId, String> regions = new TreeMap<>();
    private final String preferred;

    RegionsRun(Simulation simulation, SimConfig config, Prng random) {
        this.simulation = simulation;
        this.config = config;
        this.random = random;
        clients = new NodeClients(simulation, config, random);
        List<String> left = new ArrayList<>(List.of("a", "a", "b", "b", "c"));
        clients.nodes()
                .forEach(node -> regions.put(node, left.remove(random.nextInt(left.size()))));
        preferred = random.pick(List.copyOf(regions.values()));
    }

    Simulation play() {
        Scenario.upgraded(simulation.startAll(), config.nodes()).settle();
        List<MetadataEntry> entries = new ArrayList<>();
        regions.forEach((node, region) -> {
            entries.add(
                    new TopologyChange.ChangeLabels(node, new TreeMap<>(Map.of("zone", region))));
            regions.forEach((other, its) ->
                    simulation.network.distance(
                            node, other, its.equals(region) ? 0 : ONE_WAY_NANOS));
        });
        entries.add(
                new MetadataEntry.SetClusterSetting(ClusterSettings.LEADERS, "zone=" + preferred));
        while (!simulation.newestView().settings().containsKey(ClusterSettings.LEADERS)) {
            simulation.operator.propose(
                    simulation.node(new NodeId(1)), new MetadataEntry.Batch(entries));
            simulation.run(Duration.ofSeconds(1));
        }
        awaitPlacement();
        long before = clients.terms();
        simulation.startClients();
        clients.requireServed(Duration.ofSeconds(2));
        clients.require("the leaders to stay", clients.terms() == before);

        String lost = random.pick(List.of(preferred, random.pick(List.of("a", "b", "c"))));
        clients.nodes().stream()
                .filter(node -> lost.equals(regions.get(node)))
                .forEach(simulation::crash);
        simulation.run(config.timing().election().multipliedBy(ELECTION_TIMEOUTS));
        clients.requireServed(Duration.ofSeconds(1));
        simulation.stopClients().heal();
        awaitPlacement();
        return simulation.settle();
    }

    /// Waits until every group is in all regions, and led in the preferred one for some time.
    private void awaitPlacement() {
        long before;
        do {
            simulation.runUntil(
                    "all groups to be spread, and led in " + preferred,
                    () ->
                            simulation.newestView().routing().groups().stream()
                                    .allMatch(this::isPlaced),
                    LIMIT);
            before = simulation.newestView().index();
            simulation.run(Duration.ofSeconds(1));
        } while (simulation.newestView().index() != before);
    }

    private boolean isPlaced(GroupInfo group) {
        NodeId first = group.members().getFirst().node();
        return group.isSettled()
                && group.voters().stream()
                                .map(voter -> regions.get(voter.node()))
                                .distinct()
                                .count()
                        == 3
                && preferred.equals(regions.get(first))
                && simulation.isLed(group.id())
                && first.equals(simulation.leader(group.id()).orElse(null));
    }
}
