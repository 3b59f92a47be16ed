package dev.quorate.entities.machine;

import dev.quorate.entity.EntityException;
import dev.quorate.entity.EntityException.Kind;
import dev.quorate.entity.EntityLimits;
import dev.quorate.entity.wire.EntityRequest;
import dev.quorate.entity.wire.EntityRequest.Call;
import dev.quorate.entity.wire.EntityResult;
import dev.quorate.entity.wire.EventContent;
import dev.quorate.kv.keyspace.Cell;
import dev.quorate.kv.keyspace.EntityHead;
import dev.quorate.kv.keyspace.EntityName;
import dev.quorate.kv.keyspace.KeyChanges;
import dev.quorate.kv.keyspace.Keyspace;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.Hash64;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/// Applies writes and timers to rows, each completely or not at all (rule K2). Not thread-safe.
final class EntityWrites {
    /// An entry has 1,024 stamps, and its last timer must find all that a call may use.
    private static final int TICK_COLLECTIONS_MAX = 1_024 - EntityLimits.NEW_COLLECTIONS;

    private final Handlers handlers;
    private final Keyspace keys;
    private final Handlers.Place place;
    private final Stamps stamps;

    // the work of the present tick
    private long usedBytes;
    private int newCollections;

    /// Gives new collections their stamps.
    interface Stamps {
        long next(EntityName name, long micros);
    }

    EntityWrites(Handlers handlers, Keyspace keys, Handlers.Place place, Stamps stamps) {
        this.handlers = handlers;
        this.keys = keys;
        this.place = place;
        this.stamps = stamps;
    }

    /// Executes a write, unless its idempotency key has a result.
    EntityResult apply(Call call, long micros) {
        EntityName name = EntityName.of(call.type(), call.key());
        EntityRequest.Once once = call.once();
        if (once == null) {
            return execute(call, name, micros);
        }
        EntityName row = name.result(once.key());
        EntityHead kept = keys.entities().head(row);
        long digest = Hash64.of(Hash64.of(Bytes.utf8(call.message())), Hash64.of(call.payload()));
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
        EntityResult result = execute(call, name, micros);
        keys.entities()
                .replace(
                        row,
                        kept,
                        new EntityHead(
                                micros + once.keptMicros(),
                                1,
                                List.of(),
                                new BytesWriter().i64(digest).bytes(result.encode()).finish()));
        return result;
    }

    private EntityResult execute(Call call, EntityName name, long micros) {
        EntityHead head = keys.entities().head(name);
        if (head.timerMicros() <= micros) {
            head = fire(name, head, micros);
        }
        WriteHandle handle = open(name, head, micros);
        handle.needs(call.version());
        EntityResult result = atomically(() -> handlers.execute(call, handle, place));
        if (result instanceof EntityResult.Value(Bytes reply)) {
            keys.entities().replace(name, head, handle.head());
            keys.changes()
                    .replay(
                            KeyChanges.Feed.ENTITIES,
                            name.name(),
                            EventContent.written(call, micros, reply));
        }
        return result;
    }

    /// Fires due timers in the order of time and name, as many as one entry may (rule K6).
    void fireTimers(long micros, int max) {
        usedBytes = 0;
        newCollections = 0;
        for (int fired = 0;
                fired < max
                        && usedBytes < EntityLimits.WRITTEN_BYTES
                        && newCollections <= TICK_COLLECTIONS_MAX;
                fired++) {
            EntityName name = keys.entities().due(micros);
            if (name == null) {
                return;
            }
            EntityHead head = keys.entities().head(name);
            usedBytes += Objects.requireNonNullElse(head.value(), Bytes.EMPTY).length();
            if (name.isResult()) {
                keys.entities().replace(name, head, EntityHead.ABSENT);
            } else {
                var _ = fire(name, head, micros);
            }
        }
    }

    /// @return the entity afterwards
    private EntityHead fire(EntityName name, EntityHead head, long micros) {
        EntityHead next = head.withTimer(Cell.NEVER);
        WriteHandle handle = open(name, next, micros);
        if (atomically(() -> handlers.fire(handle)) instanceof EntityResult.Value) {
            next = handle.head();
            keys.changes()
                    .replay(
                            KeyChanges.Feed.ENTITIES,
                            name.name(),
                            EventContent.fired(name.type(), micros));
        }
        keys.entities().replace(name, head, next);
        usedBytes += handle.guard.usedBytes();
        newCollections += handle.newCollections();
        return next.isAbsent() ? EntityHead.ABSENT : next;
    }

    private WriteHandle open(EntityName name, EntityHead head, long micros) {
        return new WriteHandle(
                handlers.type(name.type()),
                name,
                head,
                keys,
                () -> stamps.next(name, micros),
                micros);
    }

    private EntityResult atomically(Supplier<EntityResult> handler) {
        return keys.atomically(handler, result -> result instanceof EntityResult.Value);
    }
}
