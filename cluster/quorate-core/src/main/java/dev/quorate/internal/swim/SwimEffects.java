package dev.quorate.internal.swim;

/// Receives the effects of a step, in order.
@FunctionalInterface
public interface SwimEffects {
    /// Adds one effect.
    void emit(SwimEffect effect);
}
