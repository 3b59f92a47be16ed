package dev.quorate.internal.listener.request;

/// The definition of a Redis command.
///
/// @param <H> type of the handler, which depends on where the command is executed
public record CommandDefinition<H>(CommandSpec spec, H handler) {}
