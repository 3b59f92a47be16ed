package dev.quorate.metadata;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The state of a node in the cluster. It is changed by commands, not by reachability: an
/// unreachable node keeps its state. [dev.quorate.internal.metadata.NodeEdge] lists the allowed
/// transitions.
public enum NodeState {
    /// Its id is reserved and its key pinned; it has no data yet.
    JOINING(1),
    /// It receives data and does not vote.
    LEARNER(2),
    /// It is a full member.
    ACTIVE(3),
    /// Its replicas are being moved away.
    DRAINING(4),
    /// It has no replicas any more.
    DECOMMISSIONED(5),
    /// It was removed; its id is not reused. Never the state of a [NodeInfo].
    REMOVED(6);

    private static final List<NodeState> ALL = List.of(values());

    private final int code;

    NodeState(int code) {
        this.code = code;
    }

    /// The number of the state in stored bytes; never changes.
    public int code() {
        return code;
    }

    /// The state with the given code, or null.
    public static @Nullable NodeState ofCode(long code) {
        return code >= 1 && code <= ALL.size() ? ALL.get((int) code - 1) : null;
    }
}
