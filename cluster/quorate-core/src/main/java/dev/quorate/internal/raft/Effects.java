package dev.quorate.internal.raft;

/// Collects the effects of a step, in order.
@FunctionalInterface
public interface Effects {
    /// Adds one effect.
    void emit(RaftEffect effect);
}
