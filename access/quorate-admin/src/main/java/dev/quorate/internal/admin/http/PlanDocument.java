package dev.quorate.internal.admin.http;

import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.placement.ClusterLoad;
import dev.quorate.internal.placement.Layout;
import dev.quorate.internal.placement.Rebalancer;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Quorate;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Moves of vShards that would even the load: the document at `/v1/placement/plan`.
///
/// @param known whether this node knows the load; only the leader of group 0 does
/// @param leader the leader of group 0; null if this node knows none
/// @param automatic whether the cluster carries out such plans by itself
/// @param advice which change of the layout would help, and why; null for none
public record PlanDocument(
        boolean known,
        @Nullable Long leader,
        boolean automatic,
        List<Shift> shifts,
        @Nullable String advice) {

    /// Creates a plan without advice.
    public PlanDocument(
            boolean known, @Nullable Long leader, boolean automatic, List<Shift> shifts) {
        this(known, leader, automatic, shifts, null);
    }

    /// VShards of one group that should move now.
    ///
    /// @param to the group that gets them; null for a new one
    /// @param merge whether the group that gives all its vShards away is removed afterwards
    public record Shift(
            List<Integer> vshards, long from, @Nullable Long to, String cause, boolean merge) {
        public Shift {
            vshards = List.copyOf(vshards);
        }

        private static Shift of(Rebalancer.Shift shift) {
            return new Shift(
                    shift.vshards().stream().map(VShardId::value).toList(),
                    shift.from().value(),
                    shift.to() == null ? null : shift.to().value(),
                    shift.cause(),
                    shift.isMerge());
        }

        Rebalancer.Shift planned() {
            return new Rebalancer.Shift(
                    vshards.stream().map(VShardId::new).toList(),
                    new GroupId(from),
                    to == null ? null : new GroupId(to),
                    cause,
                    merge);
        }
    }

    public PlanDocument {
        shifts = List.copyOf(shifts);
    }

    static PlanDocument of(Quorate node) {
        ClusterLoad load = node.internal().load();
        Long leader = null;
        for (ClusterView.Group group : node.view().groups()) {
            if (group.id().equals(GroupId.METADATA) && group.leader() != null) {
                leader = group.leader().value();
            }
        }
        String advice =
                node.internal().entityClient().outbox().isEmpty()
                        ? ""
                        : Layout.advice(node.metadata().view(), load);
        return new PlanDocument(
                load.isKnown(),
                leader,
                Rebalancer.AUTO.equals(node.settings().get(ClusterSettings.REBALANCE)),
                node.vshards().plan(load).stream().map(Shift::of).toList(),
                advice.isEmpty() ? null : advice);
    }
}
