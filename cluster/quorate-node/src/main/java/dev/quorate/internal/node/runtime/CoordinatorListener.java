package dev.quorate.internal.node.runtime;

import dev.quorate.internal.transaction.CoordinatorEffect;

/// Receives the effects of a node's transaction coordinator, on the reactor's thread. Must not
/// block.
public interface CoordinatorListener {
    /// Executes an effect.
    void accept(CoordinatorEffect effect);

    /// Whether no transaction is in progress.
    boolean isIdle();

    /// The reactor has ended: no effect follows.
    void abandon(String sentence);
}
