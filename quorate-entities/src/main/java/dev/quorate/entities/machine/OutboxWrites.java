package dev.quorate.entities.machine;

import dev.quorate.api.Outcome;
import dev.quorate.entity.EntityException;
import dev.quorate.entity.EntityType;
import dev.quorate.entity.RefusalHandler;
import dev.quorate.entity.wire.Deferral;
import dev.quorate.entity.wire.EntityRequest;
import dev.quorate.entity.wire.EntityResult;
import dev.quorate.kv.keyspace.EntityName;
import dev.quorate.message.Refusal;
import dev.quorate.types.Bytes;
import org.jspecify.annotations.Nullable;

/// Ends messages and tasks: runs the handlers that they cause, and removes them in the same commit.
///
/// Its methods throw [UnknownCommand] and [RejectedException] as [EntityWrites] does. The changes
/// of the store must then be discarded.
final class OutboxWrites {
    private static final String ORPHAN = "its sender was deleted before ";

    private final Handlers handlers;
    private final EntityWrites writes;
    private final OutboxRows rows;

    OutboxWrites(Handlers handlers, EntityStore store, Handlers.Place place, TimerNotes notes) {
        this.handlers = handlers;
        writes = new EntityWrites(handlers, store, place, notes).withoutOutboxLimit();
        rows = new OutboxRows(store);
    }

    /// What the handlers have read and written so far.
    long usedBytes() {
        return writes.usedBytes();
    }

    /// Executes a request on the leader. Unless the result is a value, nothing has changed.
    EntityResult apply(EntityRequest.Outbox request, long micros) {
        EntityName owner = EntityName.of(request.type(), request.key());
        EntityName item = OutboxLayout.itemOf(owner, request.id());
        OutboxEntry entry = item == null ? null : rows.first(item);
        if (item == null
                || entry == null
                || (request.dueMicros() != 0
                        && rows.store().head(item).timerMicros() != request.dueMicros())) {
            return reply(false);
        }
        Bytes content = request.content();
        EntityResult result = reply(true);
        switch (request.action()) {
            case FINISH -> {
                if (!content.isEmpty()) {
                    result = run(owner, resultOf(entry, content, micros), micros);
                }
            }
            case STORE -> {
                OutboxEntry stored = resultOf(entry, content, micros);
                handlers.context().get().waits(stored.target(), stored.name());
                rows.add(owner, stored, micros);
            }
            case REFUSE ->
                    result =
                            refuse(
                                    owner,
                                    entry,
                                    (EntityResult.Refused) EntityResult.decode(content),
                                    micros);
            case DROP -> {
                // the message that the operator has seen may be delivered by now
                if (OutboxLayout.isQueue(item)
                        && OutboxLayout.Queue.in(rows.store().head(item)).failure() == null) {
                    return reply(false);
                }
            }
            case FAIL, PARK -> {
                boolean parks = request.action() == EntityRequest.Outbox.Action.PARK;
                rows.fail(item, content.toUtf8(), parks, micros);
                return result;
            }
            case DEFER -> {
                rows.defer(item, Deferral.decode(content), micros);
                return result;
            }
            case RETRY -> {
                rows.retry(item, micros);
                return result;
            }
        }
        if (!(result instanceof EntityResult.Value)) {
            return result;
        }
        rows.removeFirst(item, entry, micros);
        return reply(true);
    }

    private static EntityResult reply(boolean hasChanged) {
        return new EntityResult.Value(Bytes.utf8(Boolean.toString(hasChanged)));
    }

    private static OutboxEntry resultOf(OutboxEntry task, Bytes call, long micros) {
        return OutboxEntry.ofMessage(
                (EntityRequest.Call) EntityRequest.decode(call),
                micros,
                task.generation(),
                /* isResult= */ true);
    }

    /// Applies the first message of a queue, and removes it (rules M3 to M5).
    ///
    /// @return null if it has; otherwise the failure, after which the changes must be discarded
    @Nullable EntityException deliver(EntityName queue, OutboxEntry first, long micros) {
        EntityResult result = run(queue.owner(), first, micros);
        if (result instanceof EntityResult.Refused refused) {
            result = refuse(queue.owner(), first, refused, micros);
        }
        if (result instanceof EntityResult.Failed(EntityException cause)) {
            return cause;
        }
        rows.removeFirst(queue, first, micros);
        return null;
    }

    private EntityResult run(EntityName owner, OutboxEntry message, long micros) {
        // a restore or an earlier release may have stored it
        handlers.context().get().waits(message.target(), message.name());
        if (message.isResult() && rows.isOrphan(owner, message)) {
            return keepAside(owner, message, ORPHAN + "this result of its task", micros);
        }
        var _ = handlers.of(message.call());
        if (!handlers.context().get().isActive(message.target(), message.version())) {
            throw EntityWrites.rejection(
                    Outcome.Code.UNSUPPORTED,
                    "the message needs version %d of entity %s on all nodes: complete the rollout"
                            .formatted(message.version(), message.target()));
        }
        return writes.apply(message.call(), micros);
    }

    /// Runs the sender's handler for a refusal, or keeps the entry aside.
    ///
    /// @return a value or a failure
    private EntityResult refuse(
            EntityName owner, OutboxEntry entry, EntityResult.Refused refused, long micros) {
        EntityType sender = handlers.types().get(owner.type());
        Refusal refusal = refused.toRefusal(handlers.type(refused.type()).formats());
        String cause = "it was refused: " + refusal.getMessage();
        if (rows.isOrphan(owner, entry)) {
            return keepAside(owner, entry, ORPHAN + cause, micros);
        }
        Object sent = handlers.decode(owner, entry);
        RefusalHandler<Object, Object> handler =
                sender == null ? null : sender.refusalHandlerOf(sent);
        if (handler == null) {
            return keepAside(owner, entry, "no onRefused handles that " + cause, micros);
        }
        EntityResult result =
                writes.handle(
                        owner,
                        "the refusal of %s in %s".formatted(entry.name(), sender),
                        handle -> handler.refused(handle, sent, refusal),
                        micros);
        return result instanceof EntityResult.Refused
                ? keepAside(owner, entry, "onRefused has refused too, after " + cause, micros)
                : result;
    }

    private EntityResult keepAside(EntityName owner, OutboxEntry entry, String cause, long micros) {
        rows.keepAside(owner, entry, cause, micros);
        return reply(true);
    }
}
