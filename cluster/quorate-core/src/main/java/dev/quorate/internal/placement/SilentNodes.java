package dev.quorate.internal.placement;

import dev.quorate.types.NodeId;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;

/// Nodes that do not answer, by the length of their silence. Each set includes the ones for longer
/// silence: a lost node is also away, and a node that is away is also silent.
///
/// @param silent silent for a short time: no replica is moved to them and they are not preferred as
///   leaders
/// @param away silent for so long that replicas moving to them are redirected
/// @param lost silent for so long that their replicas are replaced
public record SilentNodes(Set<NodeId> silent, Set<NodeId> away, Set<NodeId> lost) {
    /// Every node answers.
    public static final SilentNodes NONE = new SilentNodes(Set.of(), Set.of(), Set.of());

    public SilentNodes {
        away = union(away, lost);
        silent = union(silent, away);
        lost = Set.copyOf(lost);
    }

    /// Some nodes are lost, and all others answer.
    public static SilentNodes lost(Collection<NodeId> lost) {
        return new SilentNodes(Set.of(), Set.of(), Set.copyOf(lost));
    }

    private static Set<NodeId> union(Collection<NodeId> some, Collection<NodeId> others) {
        Set<NodeId> all = new TreeSet<>(some);
        all.addAll(others);
        return Set.copyOf(all);
    }
}
