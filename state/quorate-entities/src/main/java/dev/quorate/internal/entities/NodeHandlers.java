package dev.quorate.internal.entities;

import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.node.call.HandlerContext;
import dev.quorate.internal.rows.keyspace.OutboxIndex;
import dev.quorate.types.GroupId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What the handlers of all groups of a node share. Thread-safe.
///
/// @param types by name
/// @param earlySender the type whose handler has sent before cluster version 6; empty for none
/// @param process identifies this run of the node by the time of its start; 0 until then
/// @param dispatcher takes the tickets of a group's leader; null until the node has started
record NodeHandlers(
        Map<String, EntityType> types,
        Supplier<HandlerContext> context,
        DetachedCalls detached,
        TimerNotes timers,
        TaskCatalog tasks,
        TableHost tables,
        BackgroundCheck check,
        DeliveryThrottle throttle,
        LeaderBodies bodies,
        Map<GroupId, ReplicaPurge> purges,
        AtomicReference<String> earlySender,
        AtomicLong process,
        AtomicReference<@Nullable BiConsumer<GroupId, List<OutboxIndex.Ticket>>> dispatcher) {
    NodeHandlers(
            Map<String, EntityType> types, Supplier<HandlerContext> context, TableHost tables) {
        this(
                types,
                context,
                new DetachedCalls(),
                new TimerNotes(),
                new TaskCatalog(),
                tables,
                new BackgroundCheck(),
                new DeliveryThrottle(),
                new LeaderBodies(),
                new ConcurrentHashMap<>(),
                new AtomicReference<>(""),
                new AtomicLong(),
                new AtomicReference<>());
    }

    /// @param code receives their failures
    Handlers reportingTo(Supplier<UserCode> code) {
        return new Handlers(types, code, context, tasks, tables, check, earlySender);
    }
}
