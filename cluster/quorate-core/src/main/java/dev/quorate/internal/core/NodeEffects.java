package dev.quorate.internal.core;

/// Receives the effects of a turn, in order.
@FunctionalInterface
public interface NodeEffects {
    /// Adds one effect.
    void emit(NodeEffect effect);
}
