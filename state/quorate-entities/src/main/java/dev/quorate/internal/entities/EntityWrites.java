package dev.quorate.internal.entities;

import dev.quorate.api.Outcome;
import dev.quorate.api.UnknownCommand;
import dev.quorate.entity.EntityException;
import dev.quorate.entity.EntityException.Kind;
import dev.quorate.entity.EntityHandle;
import dev.quorate.entity.EntityLimits;
import dev.quorate.internal.entities.Handlers.Place;
import dev.quorate.internal.entity.Backfill;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.EntityRequest.Call;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.internal.entity.wire.ErasedKeys;
import dev.quorate.internal.entity.wire.EventContent;
import dev.quorate.internal.entity.wire.OutboxReport;
import dev.quorate.internal.entity.wire.PatchResult;
import dev.quorate.internal.entity.wire.TimerFailure;
import dev.quorate.internal.node.call.CallObserver;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.types.ClusterFeature;
import dev.quorate.internal.types.Hash64;
import dev.quorate.node.RejectedException;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.KeySlot;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Applies writes and timers to rows, each completely or not at all (rule K2). Not thread-safe.
final class EntityWrites {
    /// An entry has 1,024 stamps, and its last timer must find all that a call may use.
    private static final int TICK_COLLECTIONS_MAX = 1_024 - EntityLimits.NEW_COLLECTIONS;

    private final Handlers handlers;
    private final EntityStore store;
    private final Place place;
    private final TimerNotes notes;

    private final OutboxRows outbox;
    private final @Nullable PartialReplies replies;
    private boolean limitsOutbox = true;
    private long waitedNanos = CallObserver.UNKNOWN;

    /// The entities of a transaction whose result will be kept; null outside of one.
    private @Nullable Set<EntityName> used;

    // the work of the present tick or delivery
    private long usedBytes;
    private int newCollections;

    EntityWrites(Handlers handlers, EntityStore store, Place place, TimerNotes notes) {
        this.handlers = handlers;
        this.store = store;
        this.place = place;
        replies = place == Place.COPY ? new PartialReplies() : null;
        this.notes = notes;
        outbox = new OutboxRows(store);
    }

    /// For deliveries and results, or two full outboxes would wait for each other (rule M9).
    EntityWrites withoutOutboxLimit() {
        limitsOutbox = false;
        return this;
    }

    /// The following handlers have waited for so long.
    EntityWrites afterWait(long nanos) {
        waitedNanos = nanos;
        return this;
    }

    long usedBytes() {
        return usedBytes;
    }

    /// Executes a write, unless its idempotency key has a result.
    ///
    /// @throws RejectedException if its changes must wait; the store must then be discarded
    EntityResult apply(Call call, long micros) {
        EntityName name = EntityName.of(call.type(), call.key());
        EntityRequest.Once once = call.once();
        if (once == null) {
            return execute(call, name, micros);
        }
        EntityName row = name.result(once.key());
        EntityHead kept = store.head(row);
        Bytes payload =
                place == Place.LOG
                        ? call.payload()
                        : handlers.type(call.type()).sorted(call.message(), call.payload());
        long digest = Hash64.of(Hash64.of(Bytes.utf8(call.message())), Hash64.of(payload));
        Bytes first = kept.value();
        if (first != null && kept.timerMicros() > micros) {
            BytesReader in = new BytesReader(first);
            return in.i64() == digest
                    ? EntityResult.decode(in.bytes())
                    : new EntityResult.Failed(
                            new EntityException(
                                    Kind.KEY_REUSED,
                                    "the idempotency key was used for another message to this"
                                            + " entity "
                                            + call.type()
                                            + ": use a new key"));
        }
        if (first == null && place != Place.LOG && isErased(row, micros)) {
            return new EntityResult.Failed(ErasedKeys.resultErased());
        }

        String full = store.growthRefusal(name);
        long sizeBefore = full == null ? 0 : sizeOf(store.head(name));
        EntityResult result = execute(call, name, micros);
        if (place != Place.LOG && Handlers.isTemporary(result)) {
            return result;
        }
        if (full != null && sizeOf(store.head(name)) >= sizeBefore) {
            throw rejection(Outcome.Code.OVERLOADED, full); // the kept result would add data
        }
        store.replace(
                row,
                kept,
                new EntityHead(
                        micros + once.keptMicros(),
                        1,
                        List.of(),
                        new BytesWriter().i64(digest).bytes(result.encode()).finish()));
        return result;
    }

    private boolean isErased(EntityName result, long micros) {
        EntityHead marker = store.head(KeptResultRows.markerOf(result));
        return KeptResultRows.isErased(marker) && marker.timerMicros() > micros;
    }

    /// The result of a transaction; null if it has none, or it has expired; empty if it is erased.
    ///
    /// @param micros gives the present time, after the row was read
    @Nullable Bytes kept(EntityName row, LongSupplier micros) {
        EntityHead kept = store.head(row);
        used = handlers.context().get().has(ClusterFeature.ERASURE) ? new LinkedHashSet<>() : null;
        return kept.timerMicros() > micros.getAsLong() ? KeptResultRows.resultIn(kept) : null;
    }

    /// Stores the result of a transaction until a log time.
    ///
    /// @throws RejectedException if the disk has no room for it
    void keep(EntityName row, Bytes result, long untilMicros) {
        String full = store.growthRefusal(row);
        if (full != null) {
            throw rejection(Outcome.Code.OVERLOADED, full);
        }

        store.replace(
                row, store.head(row), KeptResultRows.ofTransaction(untilMicros, used, result));
        used = null;
    }

    private EntityResult execute(Call call, EntityName name, long micros) {
        return execute(
                name,
                call.version(),
                handle -> execute(call, handle),
                reply -> EventContent.written(call, micros, reply),
                micros);
    }

    /// Executes a message on an open entity.
    EntityResult execute(Call call, ReadHandle handle) {
        handle.replies = replies;
        if (used != null) {
            used.add(handle.name);
        }
        return handlers.execute(call, handle, place);
    }

    /// Executes a handler without a message. Watches see it like a timer.
    ///
    /// @param label takes the place of the message's name in its observation
    /// @throws RejectedException like [#apply]
    EntityResult handle(
            EntityName name,
            String what,
            String label,
            String trace,
            Consumer<EntityHandle<Object>> handler,
            long micros) {
        return execute(
                name,
                1,
                handle -> {
                    handle.trace = trace;
                    return handlers.execute(what, label, handler, handle, place);
                },
                _ -> EventContent.fired(name.type(), micros),
                micros);
    }

    /// Executes a backfill, if the entity exists.
    ///
    /// @throws UnknownCommand if this program lacks it
    EntityResult fill(EntityRequest.Fill request, long micros) {
        Backfill backfill = handlers.type(request.type()).changes().backfill(request.backfill());
        if (backfill == null) {
            throw new UnknownCommand("this node lacks the backfill " + request.backfill());
        }
        EntityName name = EntityName.of(request.type(), request.key());
        return store.head(name).isAbsent()
                ? new EntityResult.Value(Bytes.EMPTY)
                : execute(
                        name,
                        1,
                        handle -> handlers.fill(backfill, handle, place),
                        _ -> EventContent.fired(name.type(), micros),
                        micros);
    }

    /// Applies an operator's patch. Watches see it like a timer.
    EntityResult patch(EntityRequest.Patch request, long micros) {
        EntityName name = EntityName.of(request.type(), request.key());
        MergePatch patch = MergePatch.of(handlers, request, store.head(name));
        if (patch.result().status() != PatchResult.Status.PATCHED) {
            return new EntityResult.Value(patch.result().encode());
        }
        String what = "a patch of entity " + name.type();
        EntityResult stored =
                handle(
                        name,
                        what,
                        "patch",
                        /* trace= */ "",
                        entity -> ((WriteHandle) entity).setJson(patch.next()),
                        micros);
        // the session keeps the reply, so it has none of the values
        return stored instanceof EntityResult.Value
                ? new EntityResult.Value(
                        new PatchResult(PatchResult.Status.PATCHED, "", List.of()).encode())
                : stored;
    }

    /// @param version of the type, for which the sender has waited
    /// @param eventOf gets the reply
    private EntityResult execute(
            EntityName name,
            int version,
            Function<WriteHandle, EntityResult> handler,
            UnaryOperator<Bytes> eventOf,
            long micros) {
        EntityHead head = store.head(name);
        // on the leader, the timer is an effect of its own
        if (head.timerMicros() <= micros && place != Place.LEADER) {
            head = fire(name, head, micros);
        }
        WriteHandle handle = open(name, head, micros);
        handle.needs(version);
        handle.waitedNanos = waitedNanos;
        EntityResult result = store.atomically(() -> handler.apply(handle));
        usedBytes += place == Place.DELIVERY ? handle.guard.usedBytes() : 0;
        if (result instanceof EntityResult.Value(Bytes reply)) {
            // a transaction waits for the version itself
            int known =
                    place == Place.LEADER || place == Place.DELIVERY
                            ? Math.max(head.version(), version)
                            : handle.head().version();
            RejectedException obstacle = obstacle(handle, head, known);
            if (obstacle != null) {
                throw obstacle;
            }
            replace(name, head, handle.head());
            outbox.add(name, handle.outgoing, micros);
            store.report(name, eventOf.apply(reply));
        }
        return result;
    }

    /// Why a handler's changes cannot be stored now (rules E10, E12 and M9); null if they can.
    ///
    /// @param activeVersion a version of the type that is known to be active
    private @Nullable RejectedException obstacle(
            WriteHandle handle, EntityHead old, int activeVersion) {
        EntityName name = handle.name;
        EntityHead next = handle.head();
        if (next.version() > activeVersion
                && !handlers.context().get().isActive(name.type(), next.version())) {
            return rejection(
                    Outcome.Code.UNSUPPORTED,
                    "the handler stores a field of version %d of entity %s, which is not active yet: complete the rollout, or let the handler ask isActive(%d) first"
                            .formatted(next.version(), name.type(), next.version()));
        }
        if (!handle.outgoing.obstacle().isEmpty()) {
            return rejection(Outcome.Code.UNSUPPORTED, handle.outgoing.obstacle());
        }
        boolean sends = !handle.outgoing.items().isEmpty();
        if (sends && limitsOutbox && outbox.isFull(name, handle.outgoing)) {
            return new RejectedException(OutboxReport.whyFull(name.type(), Handlers.keyOf(name)));
        }
        String full = sends || sizeOf(next) > sizeOf(old) ? store.growthRefusal(name) : null;
        return full == null ? null : rejection(Outcome.Code.OVERLOADED, full);
    }

    private static long sizeOf(EntityHead head) {
        return head.isAbsent() ? 0 : 1 + head.bytes();
    }

    static RejectedException rejection(Outcome.Code code, String sentence) {
        return new RejectedException(
                new Outcome.Rejected(code, Outcome.Retry.LATER, /* leader= */ null, sentence));
    }

    /// Stores a head. A timer that has ended, or was replaced, does not fail any more.
    private void replace(EntityName name, EntityHead old, EntityHead next) {
        store.replace(name, old, next);
        if (old.timerMicros() != Cell.NEVER && old.timerMicros() != next.timerMicros()) {
            EntityName row = name.failedTimer();
            EntityHead failure = store.head(row);
            if (!failure.isAbsent()) {
                store.replace(row, failure, EntityHead.ABSENT);
                notes.ended(name);
            }
        }
    }

    /// Removes an entity without its type.
    ///
    /// @return whether it existed
    boolean delete(EntityName name) {
        EntityHead head = store.head(name);
        head.parts()
                .forEach(part -> store.removeLater(name.slot() / KeySlot.PER_VSHARD, part.stamp()));
        replace(name, head, EntityHead.ABSENT);
        outbox.deleted(name);
        return !head.isAbsent();
    }

    /// Removes a kept result.
    ///
    /// @return whether it existed
    boolean forget(EntityName result) {
        EntityHead head = store.head(result);
        store.replace(result, head, EntityHead.ABSENT);
        return !head.isAbsent();
    }

    /// Fires due timers in the order of time and name, as many as one entry may (rule K6).
    ///
    /// @param due gives the next one; null for none
    void fireTimers(long micros, int max, Supplier<@Nullable EntityName> due) {
        usedBytes = 0;
        newCollections = 0;
        for (int fired = 0;
                fired < max
                        && usedBytes < EntityLimits.WRITTEN_BYTES
                        && newCollections <= TICK_COLLECTIONS_MAX;
                fired++) {
            EntityName name = due.get();
            if (name == null) {
                return;
            }
            fireTimer(name, micros);
        }
    }

    /// Fires a timer that is due, activates a delayed item, or removes a result that has expired.
    void fireTimer(EntityName name, long micros) {
        EntityHead head = store.head(name);
        usedBytes += Objects.requireNonNullElse(head.value(), Bytes.EMPTY).length();
        if (name.isResult()) {
            store.replace(name, head, EntityHead.ABSENT);
        } else if (name.isDelayed()) {
            outbox.activate(name, micros);
        } else {
            var _ = fire(name, head, micros);
        }
    }

    /// @return the entity afterwards
    private EntityHead fire(EntityName name, EntityHead head, long micros) {
        boolean retries = place != Place.LOG;
        EntityHead next = head.withTimer(Cell.NEVER);
        WriteHandle handle;
        EntityResult result;
        try {
            WriteHandle opened = open(name, next, micros);
            handle = opened;
            handle.waitedNanos = (micros - head.timerMicros()) * 1_000;
            result =
                    store.atomically(() ->
                            retries ? fireOrFail(opened, head) : handlers.fire(opened, Place.LOG));
        } catch (UnknownCommand unreadable) {
            if (!retries) {
                throw unreadable;
            }
            return postpone(name, micros, Handlers.unreadable(unreadable));
        }
        usedBytes += handle.guard.usedBytes();
        newCollections += handle.newCollections();
        String dropped = "Dropped the timer of " + handle.type;
        switch (result) {
            case EntityResult.Value _ -> {
                next = handle.head();
                outbox.add(name, handle.outgoing, micros);
                store.report(name, EventContent.fired(name.type(), micros));
            }
            case EntityResult.Failed(EntityException error) when retries -> {
                return postpone(name, micros, error);
            }
            case EntityResult.Failed(EntityException error) ->
                    handlers.report(dropped, name, error);
            case EntityResult.Refused refused ->
                    handlers.report(dropped, name, refused.toRefusal(handle.type.formats()));
            case EntityResult.Unsupported _ ->
                    throw new IllegalStateException("no result of a timer");
        }
        replace(name, head, next);
        return next.isAbsent() ? EntityHead.ABSENT : next;
    }

    /// Every obstacle is a result, so that the store discards the timer's elements.
    private EntityResult fireOrFail(WriteHandle handle, EntityHead head) {
        try {
            EntityResult result = handlers.fire(handle, place);
            RejectedException obstacle =
                    result instanceof EntityResult.Value
                            ? obstacle(handle, head, head.version())
                            : null;
            return obstacle == null
                    ? result
                    : new EntityResult.Failed(
                            new EntityException(
                                    Kind.HANDLER_FAILED, obstacle.outcome().sentence()));
        } catch (UnknownCommand unreadable) {
            return new EntityResult.Failed(Handlers.unreadable(unreadable));
        }
    }

    /// Sets a timer that has failed to the time of its next attempt (rule E9).
    ///
    /// @return the entity afterwards
    EntityHead postpone(EntityName name, long micros, EntityException error) {
        EntityHead head = store.head(name);
        if (name.isInternal()) {
            return head; // it runs no handler, so it stays due
        }
        EntityName row = name.failedTimer();
        EntityHead earlier = store.head(row);
        TimerFailure failure =
                TimerFailure.after(
                        earlier.value() == null ? null : TimerFailure.decode(earlier.value()),
                        head.timerMicros(),
                        micros,
                        String.valueOf(error.getMessage()));
        EntityHead next = head.withTimer(failure.retryMicros());
        store.replace(name, head, next);
        store.replace(row, earlier, new EntityHead(Cell.NEVER, 1, List.of(), failure.encode()));
        notes.failed(name, failure.cause());
        handlers.report("Exception in the timer of entity " + name.type(), name, error);
        return next;
    }

    private WriteHandle open(EntityName name, EntityHead head, long micros) {
        return new WriteHandle(
                handlers.type(name.type()),
                name,
                head,
                store,
                version ->
                        place != Place.LOG
                                && handlers.context().get().isActive(name.type(), version),
                new Outgoing(handlers, place, micros),
                // a logged message must have one result on all replicas, whatever they declare
                place == Place.LOG ? TableHost.NONE : handlers.tables(),
                micros);
    }
}
