package dev.quorate.service;

/// A [dev.quorate.api.StateMachineFactory] whose machines host services, perhaps beside other
/// state.
public interface ServiceHost {
    /// The hosted services.
    Services services();
}
