package dev.quorate.service;

/// A committed command, as a [ServiceState] applies it.
///
/// @param key the key that the client has written to; it decides which group has the state
/// @param index position in the group's log; strictly increasing, except for a [TransactionalState]
/// @param stampMicros log time in microseconds since the epoch: equal on all replicas, strictly
///   increasing, and the only clock that `apply` may use
/// @param <C> the type of the commands
public record ServiceCommand<C>(String key, C command, long index, long stampMicros) {}
