package dev.quorate.internal.entities;

import dev.quorate.api.Outcome;
import dev.quorate.api.UnknownCommand;
import dev.quorate.entity.EntityException;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.internal.node.call.EntityHost;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.transfer.RowEffect;
import dev.quorate.node.RejectedException;
import dev.quorate.types.Bytes;
import dev.quorate.types.SlotSet;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One run of a message or timer on the leader. It uses nothing of the lane but its [LaneCall], so
/// it may end on another thread.
record CallRun(Handlers handlers, TimerNotes notes, Draft draft, long micros) {

    /// The end of a transaction that must take locks.
    static final Ending NEEDS_LOCKS =
            new Rejected(
                    new Outcome.Rejected(
                            Outcome.Code.UNSUPPORTED,
                            Outcome.Retry.NEVER,
                            /* leader= */ null,
                            "the transaction needs locks"));

    /// How a run has ended.
    sealed interface Ending {}

    /// @param rows the changed rows
    record Changed(RowEffect effect, Map<Bytes, Optional<Bytes>> rows) implements Ending {}

    record Rejected(Outcome.Rejected outcome) implements Ending {}

    /// A transaction must wait until these slots are free (rule G6).
    record MetLock(SlotSet slots) implements Ending {}

    private EntityWrites writes() {
        return new EntityWrites(handlers, draft, Handlers.Place.LEADER, notes);
    }

    /// Runs a message.
    Ending write(EntityRequest.Call call, long waitedNanos) {
        return run(
                () -> "the message " + call.message(),
                () -> {
                    var _ = handlers.of(call);
                    return writes().afterWait(waitedNanos).apply(call, micros);
                });
    }

    /// Runs a backfill.
    Ending fill(EntityRequest.Fill request) {
        return run(
                () -> "the backfill " + request.backfill(), () -> writes().fill(request, micros));
    }

    /// Applies an operator's patch.
    Ending patch(EntityRequest.Patch request) {
        return run(() -> "a patch", () -> writes().patch(request, micros));
    }

    /// Runs the body of a transaction.
    Ending transact(Function<EntityHost.Copy, @Nullable Bytes> body) {
        Bytes result = new GroupCopy(handlers, notes, draft).run(body);
        if (draft.slots().obstacle() instanceof UsedSlots.Locked(int slot)) {
            return new MetLock(draft.slots().toSet().union(SlotSet.of(slot)));
        }
        return result == null ? NEEDS_LOCKS : new Changed(draft.effect(result), draft.changes());
    }

    /// Changes an item of an outbox.
    Ending change(EntityRequest.Outbox request) {
        return run(
                request::id,
                () ->
                        new OutboxWrites(handlers, draft, Handlers.Place.LEADER, notes)
                                .apply(request, micros));
    }

    private Ending run(Supplier<String> what, Supplier<EntityResult> write) {
        try {
            return ended(write.get());
        } catch (VirtualMachineError | LinkageError ofJvm) {
            // outside the handler, as in the constructor of the message
            return failed(Handlers.threw(what.get(), ofJvm, Handlers.Place.LEADER).cause());
        } catch (UnknownCommand unknown) {
            // another leader may have the message, or the version of the entity
            return new Rejected(
                    EntityWrites.rejection(
                                    Outcome.Code.UNSUPPORTED, String.valueOf(unknown.getMessage()))
                            .outcome());
        } catch (RejectedException later) {
            return new Rejected(later.outcome());
        }
    }

    /// Removes an entity, or one of its kept results; the reply says whether it existed.
    Ending delete(EntityName name, String idempotencyKey) {
        boolean existed =
                idempotencyKey.isEmpty()
                        ? writes().delete(name)
                        : writes().forget(name.result(idempotencyKey));
        return ended(new EntityResult.Value(Bytes.utf8(Boolean.toString(existed))));
    }

    Ending erase(EntityRequest.Erase request) {
        new RowErasure(draft, writes()).apply(request, micros);
        return ended(new EntityResult.Value(Bytes.EMPTY));
    }

    Ending fire(EntityName name) {
        writes().fireTimer(name, micros);
        return new Changed(draft.effect(Bytes.EMPTY), draft.changes());
    }

    /// Ends a timer whose handler cannot run.
    Ending postpone(EntityName name, EntityException cause) {
        var _ = writes().postpone(name, micros, cause);
        return new Changed(draft.effect(Bytes.EMPTY), draft.changes());
    }

    /// Ends a message without changes, and so without a result for its idempotency key.
    Ending failed(EntityException cause) {
        draft.changes().clear();
        return ended(new EntityResult.Failed(cause));
    }

    private Ending ended(EntityResult result) {
        return new Changed(draft.effect(result.encode()), draft.changes());
    }
}
