package dev.quorate.entities.machine;

import dev.quorate.boundary.UserCode;
import dev.quorate.entity.EntityType;
import dev.quorate.node.call.HandlerContext;
import java.util.Map;
import java.util.function.Supplier;

/// What the handlers of all groups of a node share. Thread-safe.
///
/// @param types by name
record NodeHandlers(
        Map<String, EntityType> types,
        Supplier<HandlerContext> context,
        DetachedCalls detached,
        TimerNotes timers) {

    NodeHandlers(Map<String, EntityType> types, Supplier<HandlerContext> context) {
        this(types, context, new DetachedCalls(), new TimerNotes());
    }

    /// @param code receives their failures
    Handlers reportingTo(Supplier<UserCode> code) {
        return new Handlers(types, code, context);
    }
}
