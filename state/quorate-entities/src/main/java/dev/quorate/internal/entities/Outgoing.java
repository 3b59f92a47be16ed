package dev.quorate.internal.entities;

import dev.quorate.entity.EntityLimits;
import dev.quorate.internal.entity.EntityChecks;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.entity.LogTime;
import dev.quorate.internal.entity.StoredType;
import dev.quorate.internal.entity.TaskDefinition;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.json.KeptFields;
import dev.quorate.internal.node.call.EntityCall;
import dev.quorate.internal.node.call.HandlerContext;
import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.message.Write;
import dev.quorate.types.Bytes;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The messages and tasks that one call of a handler creates or cancels, checked and encoded (rule
/// M10).
final class Outgoing {
    /// The time of an item without a delay.
    static final long AT_ONCE = 0;

    private final Handlers handlers;
    private final Handlers.Place place;
    private final long micros;

    /// By their ids.
    private final Map<String, Item> items = new LinkedHashMap<>();

    /// The rows of stored items, and their sizes.
    private final Map<EntityName, Long> cancelled = new LinkedHashMap<>();

    private final Set<EntityName> targets = new HashSet<>();

    /// What the call has read and its program does not know (rule V3); null for nothing.
    @Nullable KeptFields kept;

    private long bytes;
    private int messages;
    private int deletions;
    private String obstacle = "";

    /// @param entry its generation counts the deletions of this call
    /// @param dueMicros the log time until which it is delayed, or [#AT_ONCE]
    record Item(String id, OutboxEntry entry, long dueMicros) {}

    Outgoing(Handlers handlers, Handlers.Place place, long micros) {
        this.handlers = handlers;
        this.place = place;
        this.micros = micros;
    }

    Handlers.Place place() {
        return place;
    }

    Collection<Item> items() {
        return items.values();
    }

    long bytes() {
        return bytes;
    }

    Set<EntityName> cancelled() {
        return cancelled.keySet();
    }

    long cancelledBytes() {
        return cancelled.values().stream().mapToLong(Long::longValue).sum();
    }

    int deletions() {
        return deletions;
    }

    /// Why the call must be retried later; empty if its rows and items can be stored.
    String obstacle() {
        return obstacle.isEmpty() && kept != null ? kept.whyLost() : obstacle;
    }

    void reject(String sentence) {
        obstacle = sentence;
    }

    /// See [HandlerContext#keepsRetiredFields].
    boolean keepsRetiredFields(EntityType type) {
        return handlers.context().get().keepsRetiredFields(type.name());
    }

    void deleted() {
        deletions++;
    }

    /// The time of a delayed item. It is never that of this call, so that an item which creates
    /// itself again lets others run.
    long dueMicros(Instant time) {
        EntityChecks.requireWithinReach(time, LogTime.instant(micros));
        return Math.max(micros + 1, LogTime.micros(time));
    }

    /// Adds a message.
    ///
    /// @param isUsed tests whether a stored message has an id
    /// @param trace that of the sender's handler
    /// @return the id. Those of delayed messages are sorted as they were sent, and so are their
    ///   timers (rule M4)
    String send(
            String type,
            String key,
            Write<?> message,
            long dueMicros,
            Predicate<String> isUsed,
            String trace,
            CallGuard guard) {
        requireFeature(guard);
        EntityRequest.Call call =
                EntityRequest.Call.of(
                        EntityCall.hosted(handlers.types(), type), key, message, null);
        if (targets.add(EntityName.of(type, key)) && targets.size() > EntityLimits.TARGETS) {
            throw guard.tooMuch("sends to more than " + EntityLimits.TARGETS + " entities");
        }
        if (kept != null) {
            kept.send(handlers.of(call).messages().codec(), message);
        }
        String id;
        do {
            // a timer and the write behind it may have the same log time
            id = HexFormat.of().toHexDigits(micros) + HexFormat.of().toHexDigits(messages++);
        } while (dueMicros != AT_ONCE && isUsed.test(id));
        add(
                new Item(
                        id,
                        OutboxEntry.ofMessage(call, micros, deletions, /* isResult= */ false)
                                .traced(
                                        handlers.context()
                                                .get()
                                                .observer()
                                                .sent(type, call.message(), trace)),
                        dueMicros),
                guard);
        return id;
    }

    /// @param queue empty for none
    String start(
            EntityType sender,
            Object task,
            String queue,
            long dueMicros,
            String trace,
            CallGuard guard) {
        requireFeature(guard);
        HandlerContext node = handlers.context().get();
        String id = uuid(node.randomId(), node.randomId());
        TaskDefinition definition = handlers.tasks().definitionOf(task);
        if (definition == null) {
            obstacle =
                    "the handler starts a task on a node that has registered none: call register"
                            + " with Tasks on every node";
            return id;
        }
        StoredType format = handlers.tasks().formatOf(sender, definition.type());
        Bytes payload = format.encodeRequest(task);
        if (kept != null) {
            kept.send(format.codec(), task);
        }
        long keyHash = TaskCatalog.keyHashOf(definition, task);
        OutboxEntry entry =
                OutboxEntry.ofTask(id, definition.name(), payload, micros, deletions)
                        .with(OutboxEntry.Order.of(queue, keyHash))
                        .traced(node.observer().sent(sender.name(), definition.name(), trace));
        add(new Item(id, entry, dueMicros), guard);
        return id;
    }

    /// Cancels an item that no node can have begun (rule M15).
    ///
    /// @param heads reads the rows of the entity's outbox
    boolean cancel(
            EntityName owner, String id, Function<EntityName, EntityHead> heads, CallGuard guard) {
        requireFeature(guard);
        Item own = items.remove(id);
        if (own != null) {
            bytes -= own.entry().bytes();
            return true;
        }
        for (EntityName row :
                List.of(OutboxLayout.delayedOf(owner, id), OutboxLayout.queuedOf(owner, id))) {
            OutboxEntry stored = OutboxEntry.in(heads.apply(row));
            if (stored != null) {
                guard.write(0);
                return cancelled.put(row, stored.bytes()) == null;
            }
        }
        return false;
    }

    /// Of version 4, since some systems check that.
    private static String uuid(long high, long low) {
        return new UUID((high & ~0xf000L) | 0x4000L, (low >>> 1) | Long.MIN_VALUE).toString();
    }

    /// Not a result of the call: the former handler, which others may have run, did not fail (K8).
    private void requireFeature(CallGuard guard) {
        if (place == Handlers.Place.LOG) {
            handlers.earlySender().set(guard.typeName());
            throw guard.unsupported(
                    "sends a message or starts a task in a call from before cluster version 6."
                            + " Run handlers that do neither, until the upgrade is finalized and"
                            + " `quorate health` no longer reports handlers-replayed");
        }
    }

    private void add(Item item, CallGuard guard) {
        OutboxEntry entry = item.entry();
        guard.write(entry.bytes());
        if (items.size() == EntityLimits.OUTBOX_ITEMS) {
            throw guard.tooMuch(
                    "has more than " + EntityLimits.OUTBOX_ITEMS + " messages and tasks");
        }
        items.put(item.id(), item);
        bytes += entry.bytes();
    }
}
