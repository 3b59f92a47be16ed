package dev.quorate.internal.sim;

import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.placement.ReplicationFactor;
import dev.quorate.internal.sim.cluster.SimNode;
import dev.quorate.internal.sim.world.Variant.Shape;
import dev.quorate.internal.sim.world.World;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.Objects;

/// Operators on all nodes change the replication factor, each on the view of their node, while
/// clients work. Below three the factor must never fall, and all groups must reach the last one.
final class ReplicationFactorRun {
    private static final int ROUNDS = 8;
    private static final long WATCH_NANOS = 2_000_000;

    private final Simulation simulation;
    private final Shape shape;
    private final Prng random;
    private final World world;
    private int lowest;
    private long seenIndex;

    ReplicationFactorRun(Simulation simulation, Shape shape, Prng random) {
        this.simulation = simulation;
        this.shape = shape;
        this.random = random;
        world = simulation.node(new NodeId(1)).world();
    }

    Simulation play() {
        simulation.startAll().startClients();
        for (int round = 0; round < ROUNDS; round++) {
            for (int id = 1; id <= shape.config().nodes(); id++) {
                SimNode node = simulation.node(new NodeId(id));
                // as after a slow link or a pause between the check and the proposal
                change(
                        node,
                        1 + random.nextInt(shape.config().nodes()),
                        random.nextLong(100_000_000));
            }
            watch(200_000_000 / WATCH_NANOS);
            simulation.storm(shape.faults(), shape.storm().dividedBy(ROUNDS));
        }
        simulation.heal().run(Duration.ofSeconds(3)).awaitPlacement();
        MetadataView view = simulation.newestView();
        requireKept(view);
        if (view.routing().groups().stream()
                .anyMatch(group ->
                        !group.id().equals(GroupId.METADATA)
                                && group.voters().size() != factorIn(view))) {
            throw world.unsafe("not all groups have %d voters".formatted(factorIn(view)));
        }
        return simulation;
    }

    private void change(SimNode node, int factor, long delayNanos) {
        MetadataView view = node.view();
        if (view != null
                && view.founded()
                && factor >= Math.min(factorIn(view), ReplicationFactor.FAULT_TOLERANT)) {
            var entry = ReplicationFactor.change(view, factor);
            world.events.after(delayNanos, () -> simulation.operator.propose(node, entry));
        }
    }

    private void watch(long times) {
        MetadataView view = simulation.operator.newestView();
        if (view != null && view.index() > seenIndex) {
            requireKept(view);
        }
        if (times > 0) {
            world.events.after(WATCH_NANOS, () -> watch(times - 1));
        }
    }

    private void requireKept(MetadataView view) {
        if (factorIn(view) < lowest) {
            throw world.unsafe(
                    "the replication factor fell from %d to %d".formatted(lowest, factorIn(view)));
        }
        lowest = Math.min(factorIn(view), ReplicationFactor.FAULT_TOLERANT);
        seenIndex = view.index();
    }

    private static int factorIn(MetadataView view) {
        return Integer.parseInt(
                Objects.requireNonNull(view.settings().get(ClusterSettings.REPLICATION_FACTOR)));
    }
}
