package dev.quorate.internal.node.health;

/// Whether a node can stop without costing a group its majority.
///
/// @param cause why it cannot; empty if it can
/// @param waitingMayHelp whether that may end without a change of the cluster, because replicas
///   only have to return or catch up
public record StopVerdict(String cause, boolean waitingMayHelp) {
    static final StopVerdict SAFE = new StopVerdict("", false);

    /// Whether the node can stop now.
    public boolean isSafe() {
        return cause.isEmpty();
    }
}
