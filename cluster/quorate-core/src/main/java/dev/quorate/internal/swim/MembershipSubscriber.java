package dev.quorate.internal.swim;

/// Receives every change of a member's state, in order, on the thread that owns the failure
/// detector. Must not block.
@FunctionalInterface
public interface MembershipSubscriber {
    /// Called after the change has taken effect.
    void changed(Transition transition);
}
