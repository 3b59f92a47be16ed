package dev.quorate.internal.lane;

import dev.quorate.internal.core.NodeInput;

/// Accepts the results of lanes. Unbounded; callable from any thread.
@FunctionalInterface
public interface Completions {
    /// Passes one result to the node.
    void post(NodeInput completion);
}
