package dev.quorate.internal.entities;

import dev.quorate.api.Outcome;
import dev.quorate.entity.EntityException;
import dev.quorate.entity.NestedRefusal;
import dev.quorate.entity.RefusalHandler;
import dev.quorate.internal.entity.EntityFormats;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.entity.wire.Deferral;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.EntityRequest.Outbox.Action;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.message.Refusal;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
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
        return switch (request.action()) {
            case FINISH ->
                    end(
                            item,
                            entry,
                            content.isEmpty()
                                    ? reply(true)
                                    : run(owner, resultOf(entry, content, micros), micros),
                            micros);
            case REFUSE, REFUSE_NESTED -> {
                Refusal refusal = refusalOf((EntityResult.Refused) EntityResult.decode(content));
                yield end(
                        item,
                        entry,
                        refuse(
                                owner,
                                entry,
                                request.action() == Action.REFUSE
                                        ? refusal
                                        : new NestedRefusal(refusal),
                                micros),
                        micros);
            }
            // the message that the operator has seen may be delivered by now
            case DROP ->
                    OutboxLayout.isQueue(item)
                                    && OutboxLayout.Queue.in(rows.store().head(item)).failure()
                                            == null
                            ? reply(false)
                            : end(item, entry, reply(true), micros);
            case STORE ->
                    changed(() -> store(item, entry, resultOf(entry, content, micros), micros));
            case FAIL -> changed(() -> rows.fail(item, content.toUtf8(), micros));
            case PARK -> changed(() -> rows.park(item, content.toUtf8(), micros));
            case DEFER -> changed(() -> rows.defer(item, Deferral.decode(content), micros));
            case RESCHEDULE ->
                    changed(() -> rows.reschedule(item, Reschedule.decode(content), micros));
            case RETRY -> changed(() -> rows.retry(item, micros));
            case LOG_ATTEMPT ->
                    reply(
                            rows.logAttempt(
                                    item, entry, TaskProgress.read(new BytesReader(content))));
        };
    }

    /// Removes an item, unless the handler that its end has caused has failed.
    private EntityResult end(EntityName item, OutboxEntry entry, EntityResult result, long micros) {
        if (!(result instanceof EntityResult.Value)) {
            return result;
        }
        rows.removeFirst(item, entry, micros);
        return reply(true);
    }

    private void store(EntityName item, OutboxEntry task, OutboxEntry result, long micros) {
        rows.storeResult(item, task, result, micros);
    }

    private static EntityResult changed(Runnable change) {
        change.run();
        return reply(true);
    }

    private Refusal refusalOf(EntityResult.Refused refused) {
        return refused.toRefusal(
                refused.type().isEmpty()
                        ? EntityFormats.STANDARD
                        : handlers.type(refused.type()).formats());
    }

    private static EntityResult reply(boolean hasChanged) {
        return new EntityResult.Value(Bytes.utf8(Boolean.toString(hasChanged)));
    }

    private static OutboxEntry resultOf(OutboxEntry task, Bytes call, long micros) {
        return OutboxEntry.ofMessage(
                        (EntityRequest.Call) EntityRequest.decode(call),
                        micros,
                        task.generation(),
                        /* isResult= */ true)
                .traced(task.trace());
    }

    /// Applies the first message of a queue, and removes it (rules M3 to M5).
    ///
    /// @return null if it has; otherwise the failure, after which the changes must be discarded
    @Nullable EntityException deliver(EntityName queue, OutboxEntry first, long micros) {
        EntityResult result = run(queue.owner(), first, micros);
        if (result instanceof EntityResult.Refused refused) {
            result = refuse(queue.owner(), first, refusalOf(refused), micros);
        }
        if (result instanceof EntityResult.Failed(EntityException cause)) {
            return cause;
        }
        rows.removeFirst(queue, first, micros);
        return null;
    }

    private EntityResult run(EntityName owner, OutboxEntry message, long micros) {
        // a restore or an earlier release may have stored it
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
        return writes.afterWait((micros - message.createdMicros()) * 1_000)
                .apply(message.call(), micros);
    }

    /// Runs the sender's handler for a refusal, or keeps the entry aside.
    ///
    /// @return a value or a failure
    private EntityResult refuse(EntityName owner, OutboxEntry entry, Refusal refusal, long micros) {
        EntityType sender = handlers.types().get(owner.type());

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
                        "onRefused",
                        entry.trace(),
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
