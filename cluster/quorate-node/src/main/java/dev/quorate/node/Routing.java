package dev.quorate.node;

import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Which group has the state of a key, and which node leads it.
///
/// @param groups all groups by id, group 0 included
/// @param groupOfVShard the owning group of each vShard; empty before the node has loaded it
public record Routing(List<ClusterView.Group> groups, List<GroupId> groupOfVShard) {
    public Routing {
        groups = List.copyOf(groups);
        groupOfVShard = List.copyOf(groupOfVShard);
    }

    static Routing of(ClusterView view) {
        return new Routing(view.groups(), view.groupOfVShard());
    }

    /// The group that has the state of a key; null before the node has loaded the table.
    public ClusterView.@Nullable Group groupOf(byte[] key) {
        if (groupOfVShard.isEmpty()) {
            return null;
        }
        GroupId owner = groupOfVShard.get(KeySlot.vshardOf(key).value());
        return groups.stream().filter(group -> group.id().equals(owner)).findFirst().orElse(null);
    }
}
