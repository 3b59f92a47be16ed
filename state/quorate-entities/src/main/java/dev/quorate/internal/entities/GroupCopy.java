package dev.quorate.internal.entities;

import dev.quorate.api.UnknownCommand;
import dev.quorate.entity.EntityException;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.internal.node.boundary.HandlerScope;
import dev.quorate.internal.node.call.EntityHost;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.OutboxIndex;
import dev.quorate.internal.transaction.SlotBytes;
import dev.quorate.node.RejectedException;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The entities of a transaction that runs on its group's leader (rules G2 and G6). A body that
/// needs a slot that it cannot have ends without an effect, even if it catches the exception.
final class GroupCopy implements EntityHost.Copy {
    /// A larger transaction takes locks, whose path enforces the limits and stages its writes.
    static final long BYTES_MAX = 256 << 10;

    private final Handlers handlers;
    private final Draft draft;
    private final TimerNotes notes;
    private final EntityWrites writes;
    private boolean needsLocks;
    private @Nullable RuntimeException engineFailure;

    GroupCopy(Handlers handlers, TimerNotes notes, Draft draft) {
        this.handlers = handlers;
        this.draft = draft;
        this.notes = notes;
        writes = new EntityWrites(handlers, draft, Handlers.Place.COPY, notes);
    }

    /// Runs a body. After an exception it runs again under locks, which confirm the exception.
    ///
    /// @return its result; null if it must take locks
    @Nullable Bytes run(Function<EntityHost.Copy, @Nullable Bytes> body) {
        Optional<Bytes> result =
                handlers.code()
                        .get()
                        .call(
                                "a transaction body",
                                () ->
                                        HandlerScope.call(
                                                () -> {
                                                    throw discard();
                                                },
                                                () -> Optional.ofNullable(body.apply(this))),
                                _ -> Optional.empty());
        if (engineFailure != null) {
            throw engineFailure;
        }
        return result.filter(one ->
                        !needsLocks
                                && draft.slots().obstacle() == null
                                && one.length() + draft.writtenBytes() <= BYTES_MAX)
                .orElse(null);
    }

    /// Ends the run, so that the transaction takes locks.
    RuntimeException discard() {
        needsLocks = true;
        return new IllegalStateException(
                "this run of the body is discarded, and it will run again under locks");
    }

    /// Runs Quorate's own code on the draft, whose failures are not those of the body.
    private <T extends @Nullable Object> T access(Supplier<T> step) {
        if (draft.writtenBytes() > BYTES_MAX) {
            throw discard();
        }
        CallGuard.requireSpareStack();
        try {
            return step.get();
        } catch (UnknownCommand | RejectedException | EntityException _) {
            throw discard();
        } catch (RuntimeException failure) {
            if (!needsLocks && draft.slots().obstacle() == null) {
                engineFailure = failure;
            }
            throw failure;
        }
    }

    @Override
    public EntityResult execute(EntityRequest.Call call, IntConsumer written) {
        EntityName name = EntityName.of(call.type(), call.key());
        long micros = draft.nextMicros();
        if (!access(() -> handlers.of(call).isWrite())) {
            return access(() -> {
                draft.slots().read(name.slot());
                return writes.execute(
                        call, handlers.open(call, draft.source(), draft.rows(), micros));
            });
        }
        EntityResult result = access(() -> writes.apply(call, micros));
        written.accept(access(() -> draft.head(name).version()));
        return result;
    }

    @Override
    public @Nullable Bytes keptResult(String scope, String idempotencyKey) {
        return access(() ->
                writes.kept(EntityName.ofTransaction(scope, idempotencyKey), draft::nextMicros));
    }

    @Override
    public void keepResult(String scope, EntityRequest.Once once, Bytes result) {
        var _ =
                access(() -> {
                    writes.keep(
                            EntityName.ofTransaction(scope, once.key()),
                            result,
                            draft.nextMicros() + once.keptMicros());
                    return true;
                });
    }

    /// Delivers messages in the place of a body (rule G7). After a failure the run is discarded,
    /// and the delivery under locks records it.
    MessageDelivery.Result deliver(
            DetachedCalls detached, List<OutboxIndex.Ticket> tickets, BooleanSupplier hasTime) {
        MessageDelivery.Copy rows =
                new MessageDelivery.Copy() {
                    @Override
                    public EntityStore store() {
                        return draft;
                    }

                    @Override
                    public long nextMicros() {
                        return draft.nextMicros();
                    }

                    @Override
                    public void undoMessage() {
                        throw discard();
                    }
                };
        MessageDelivery delivery = new MessageDelivery(handlers, notes, detached, rows);
        return access(() ->
                delivery.run(
                        tickets,
                        () -> draft.writtenBytes() < BYTES_MAX / 2 && hasTime.getAsBoolean()));
    }

    @Override
    public void savepoint() {
        // it has one body, so the only savepoint is its beginning
    }

    @Override
    public void rollBack() {
        draft.clear();
    }

    /// None for a coordinator: the effect carries the rows.
    @Override
    public List<SlotBytes> writes() {
        return List.of();
    }
}
