package dev.quorate.entity;

import dev.quorate.message.Write;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// A change of an entity, as a watch receives it. Refused and failed writes have no event.
public sealed interface EntityEvent {
    /// The [EntityView#time] of the handler.
    Instant time();

    /// A write was applied, alone or in a transaction.
    record Written(Instant time, Write<?> message, @Nullable Object reply) implements EntityEvent {}

    /// The timer has fired.
    record TimerFired(Instant time) implements EntityEvent {}
}
