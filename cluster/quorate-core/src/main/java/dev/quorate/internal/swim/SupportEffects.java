package dev.quorate.internal.swim;

/// Receives the effects of a step, in order.
@FunctionalInterface
public interface SupportEffects {
    /// Adds one effect.
    void emit(SupportEffect effect);
}
