package dev.quorate.internal.sim.cluster;

import dev.quorate.internal.sim.world.World;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Checks that at most one replica of a group holds a lease at any time (rule R11).
///
/// A replica can start to hold a lease only in its own turn, and only after it was elected. So it
/// is enough to check the node that had the turn, unless it is the last known holder, and only
/// until the previous leader's lease must have ended.
final class LeaseCheck {
    /// The latest election of a group.
    private static final class LatestElection {
        private final GroupId group;
        private long atNanos;

        /// One bit per node that was ever elected. Nodes that share a bit cause needless checks
        /// only.
        private long nodes;

        private @Nullable NodeId holder;

        private LatestElection(GroupId group) {
            this.group = group;
        }
    }

    private final World world;
    private final List<SimNode> nodes;
    private final Map<GroupId, LatestElection> byGroup = new TreeMap<>();
    private final List<LatestElection> recent = new ArrayList<>();
    private long firstNanos;

    /// @param nodes all nodes; the caller adds them later
    LeaseCheck(World world, List<SimNode> nodes) {
        this.world = world;
        this.nodes = nodes;
    }

    /// Records the election of a leader. The previous one may still hold a lease.
    void elected(NodeId leader, GroupId group) {
        LatestElection known = byGroup.computeIfAbsent(group, LatestElection::new);
        known.atNanos = world.nowNanos();
        known.nodes |= bit(leader);
        if (!recent.contains(known)) {
            firstNanos = recent.isEmpty() ? known.atNanos : firstNanos;
            recent.add(known);
        }
    }

    /// Checks the node that has just finished a turn.
    void check(SimNode node) {
        if (recent.isEmpty() || world.clocksAreWild()) {
            return;
        }
        forgetOld();
        for (int i = 0; i < recent.size(); i++) {
            LatestElection known = recent.get(i);
            if ((known.nodes & bit(node.id())) != 0
                    && !node.id().equals(known.holder)
                    && node.holdsLease(known.group)) {
                requireNoOther(known.group, node.id());
                known.holder = node.id();
            }
        }
    }

    private void forgetOld() {
        long untilNanos = world.nowNanos() - 2 * world.config.timing().election().toNanos();
        if (firstNanos < untilNanos) {
            recent.removeIf(known -> known.atNanos < untilNanos);
            firstNanos = recent.stream().mapToLong(known -> known.atNanos).min().orElse(0);
        }
    }

    private void requireNoOther(GroupId group, NodeId holder) {
        for (SimNode other : nodes) {
            if (!other.id().equals(holder) && other.holdsLease(group)) {
                throw world.unsafe(
                        "%s and %s both hold a lease of %s (rule R11)"
                                .formatted(holder, other.id(), group));
            }
        }
    }

    private static long bit(NodeId node) {
        return 1L << node.value();
    }
}
