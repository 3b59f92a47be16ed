package dev.quorate.internal.admin.http;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.quorate.internal.placement.ClusterLoad;
import dev.quorate.internal.placement.NodeLoad;
import dev.quorate.node.ClusterView;
import dev.quorate.types.GroupId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Placement of the vShards: the document at `/v1/vshards`.
///
/// @param epoch log index of group 0 that the document reflects; 0 before the first view
/// @param groups id of the owning group of each vShard; empty before the first view
/// @param loads the vShards that clients use, by number; left out if this node does not know them:
///   the leader of group 0 does
public record VShardsDocument(
        long epoch,
        List<Long> groups,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<Load> loads) {
    /// What clients do with a vShard, per second.
    ///
    /// @param bytes size of their commands and queries
    /// @param weight all of it as one number, by which the cluster balances
    public record Load(int vshard, long writes, long reads, long bytes, long weight) {
        /// An idle vShard.
        public static Load none(int vshard) {
            return new Load(vshard, 0, 0, 0, 0);
        }
    }

    public VShardsDocument {
        groups = List.copyOf(groups);
        loads = loads == null ? null : List.copyOf(loads);
    }

    /// The document of a node.
    public static VShardsDocument of(ClusterView view, ClusterLoad load) {
        return new VShardsDocument(
                view.epoch(),
                view.groupOfVShard().stream().map(GroupId::value).toList(),
                load.isKnown()
                        ? load.byVShard().stream().map(VShardsDocument::load).toList()
                        : null);
    }

    private static Load load(NodeLoad.VShard one) {
        return new Load(one.vshard().value(), one.writes(), one.reads(), one.bytes(), one.weight());
    }
}
