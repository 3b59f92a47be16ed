package dev.quorate.entities.machine;

import dev.quorate.entity.EntityLimits;
import dev.quorate.entity.EntityType;
import dev.quorate.entity.wire.EntityRequest;
import dev.quorate.kv.keyspace.EntityName;
import dev.quorate.message.Write;
import dev.quorate.node.call.EntityCall;
import dev.quorate.node.call.HandlerContext;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/// The messages and tasks of one call of a handler, checked and encoded (rule M10).
final class Outgoing {
    private final Handlers handlers;
    private final Handlers.Place place;
    private final long micros;
    private final List<OutboxEntry> entries = new ArrayList<>(0);
    private final Set<EntityName> targets = new HashSet<>();
    private long bytes;
    private int deletions;
    private boolean awaitsHandlers;

    Outgoing(Handlers handlers, Handlers.Place place, long micros) {
        this.handlers = handlers;
        this.place = place;
        this.micros = micros;
    }

    Handlers.Place place() {
        return place;
    }

    /// Their generations count the deletions of this call.
    List<OutboxEntry> entries() {
        return entries;
    }

    long bytes() {
        return bytes;
    }

    int deletions() {
        return deletions;
    }

    /// Whether it has started a task before this node has registered any.
    boolean awaitsHandlers() {
        return awaitsHandlers;
    }

    void deleted() {
        deletions++;
    }

    void send(String type, String key, Write<?> message, CallGuard guard) {
        requireFeature(guard);
        EntityRequest.Call call =
                EntityRequest.Call.of(
                        EntityCall.hosted(handlers.types(), type), key, message, null);
        if (targets.add(EntityName.of(type, key)) && targets.size() > EntityLimits.TARGETS) {
            throw guard.tooMuch("sends to more than " + EntityLimits.TARGETS + " entities");
        }
        handlers.context().get().waits(type, call.message());
        add(OutboxEntry.ofMessage(call, micros, deletions, /* isResult= */ false), guard);
    }

    String start(EntityType sender, Object task, CallGuard guard) {
        requireFeature(guard);
        HandlerContext node = handlers.context().get();
        String id = uuid(node.randomId(), node.randomId());
        Class<?> type = handlers.tasks().classOf(task);
        if (type == null) {
            awaitsHandlers = true;
        } else {
            Bytes payload = handlers.tasks().formatOf(sender, type).encodeRequest(task);
            add(OutboxEntry.ofTask(id, type.getSimpleName(), payload, micros, deletions), guard);
        }
        return id;
    }

    /// Of version 4, since some systems check that.
    private static String uuid(long high, long low) {
        return new UUID((high & ~0xf000L) | 0x4000L, (low >>> 1) | Long.MIN_VALUE).toString();
    }

    /// Not a result of the call: the former handler, which others may have run, did not fail (K8).
    private void requireFeature(CallGuard guard) {
        if (place == Handlers.Place.LOG
                || (place == Handlers.Place.COPY && !handlers.context().get().hasEffects())) {
            handlers.earlySender().set(guard.typeName());
            throw guard.unsupported(
                    "sends a message or starts a task in a call from before cluster version 6."
                            + " Run handlers that do neither, until the upgrade is finalized and"
                            + " `quorate health` no longer reports handlers-replayed");
        }
    }

    private void add(OutboxEntry entry, CallGuard guard) {
        guard.write(entry.bytes());
        if (entries.size() == EntityLimits.OUTBOX_ITEMS) {
            throw guard.tooMuch(
                    "has more than " + EntityLimits.OUTBOX_ITEMS + " messages and tasks");
        }
        entries.add(entry);
        bytes += entry.bytes();
    }
}
