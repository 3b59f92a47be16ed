package dev.quorate.entities.machine;

import dev.quorate.api.UnknownCommand;
import dev.quorate.entity.EntityException;
import dev.quorate.entity.wire.EntityRequest;
import dev.quorate.entity.wire.EntityResult;
import dev.quorate.kv.keyspace.EntityName;
import dev.quorate.node.RejectedException;
import dev.quorate.node.boundary.HandlerScope;
import dev.quorate.node.call.EntityHost;
import dev.quorate.transaction.SlotBytes;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/// The entities of a transaction that runs on its slot's leader (rule E14). A body that needs more
/// than this slot ends without an effect, even if it catches the exception.
final class SlotCopy implements EntityHost.Copy {
    /// A larger transaction takes locks, whose path enforces the limits and stages its writes.
    private static final long BYTES_MAX = 256 << 10;

    private final Handlers handlers;
    private final Draft draft;
    private final int slot;
    private final EntityWrites writes;
    private boolean needsLocks;
    private @Nullable RuntimeException engineFailure;

    SlotCopy(Handlers handlers, TimerNotes notes, Draft draft, int slot) {
        this.handlers = handlers;
        this.draft = draft;
        this.slot = slot;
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
        return result.filter(one -> !needsLocks && one.length() + draft.writtenBytes() <= BYTES_MAX)
                .orElse(null);
    }

    private RuntimeException discard() {
        needsLocks = true;
        return new IllegalStateException(
                "this run of the body is discarded, and it will run again under locks");
    }

    @Override
    public EntityResult execute(EntityRequest.Call call, IntConsumer written) {
        EntityName name = EntityName.of(call.type(), call.key());
        if (name.slot() != slot || draft.writtenBytes() > BYTES_MAX) {
            throw discard();
        }
        CallGuard.requireSpareStack();
        long micros = draft.nextMicros();
        EntityResult result;
        int version;
        try {
            if (!handlers.of(call).isWrite()) {
                return handlers.execute(
                        call,
                        handlers.open(call, draft.source(), draft.rows(), micros),
                        Handlers.Place.COPY);
            }
            result = writes.apply(call, micros);
            version = draft.head(name).version();
        } catch (UnknownCommand | RejectedException | EntityException _) {
            throw discard();
        } catch (RuntimeException failure) {
            engineFailure = failure;
            throw failure;
        }
        written.accept(version);
        return result;
    }

    @Override
    public @Nullable Bytes keptResult(String scope, String idempotencyKey) {
        throw discard();
    }

    @Override
    public void keepResult(String scope, String idempotencyKey, Bytes result) {
        throw discard();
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
