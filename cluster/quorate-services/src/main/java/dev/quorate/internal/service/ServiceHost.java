package dev.quorate.internal.service;

import dev.quorate.service.Services;

/// A [dev.quorate.api.StateMachineFactory] whose machines host services, perhaps beside other
/// state.
public interface ServiceHost {
    /// The hosted services.
    Services services();
}
