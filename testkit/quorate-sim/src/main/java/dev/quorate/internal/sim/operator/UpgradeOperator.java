package dev.quorate.internal.sim.operator;

import dev.quorate.internal.sim.cluster.SimNode;
import dev.quorate.internal.sim.world.World;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.metadata.VersionRange;
import dev.quorate.types.NodeId;
import java.util.List;

/// Simulated operator who installs other builds on nodes and reports their versions to group 0. The
/// newest cluster version that a build supports names it.
public final class UpgradeOperator {
    private static final long REPORT_NANOS = 300_000_000L;

    private final World world;
    private final List<SimNode> nodes;
    private final Operator operator;
    private boolean reporting;

    public UpgradeOperator(World world, List<SimNode> nodes, Operator operator) {
        this.world = world;
        this.nodes = nodes;
        this.operator = operator;
    }

    /// Restarts a node with another build.
    public void install(NodeId id, int build) {
        SimNode node = nodes.get((int) id.value() - 1);
        node.crash("to get build " + build);
        node.storage.build = build;
        node.start();
        if (!reporting) {
            reporting = true;
            report();
        }
    }

    private void report() {
        MetadataView view = operator.newestView();
        for (SimNode node : nodes) {
            NodeInfo known = view == null ? null : view.topology().node(node.id());
            VersionRange supported = new VersionRange(World.OLD_BUILD, node.storage.build);
            if (node.isUp() && known != null && !known.wire().equals(supported)) {
                operator.propose(
                        node,
                        new TopologyChange.Rejoin(
                                known.withIncarnation(known.incarnation() + 1)
                                        .withWire(supported)));
            }
        }
        world.events.after(REPORT_NANOS, this::report);
    }
}
