package dev.quorate.internal.entities;

import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.internal.rows.engine.RowSource;
import dev.quorate.internal.rows.fetch.RowWorkspace;
import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.KeyChanges;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The entities of a group before its marker, or those of a transaction's copy.
record KeyspaceStore(
        Keyspace keys, Stamps stamps, Function<EntityName, @Nullable String> growthRefusals)
        implements EntityStore {

    /// Gives new collections their stamps.
    interface Stamps {
        long next(EntityName name, long micros);
    }

    /// The entities in the copy of a transaction.
    static EntityStore of(RowWorkspace copy, Handlers handlers) {
        return new KeyspaceStore(
                copy.keys(),
                (name, _) -> copy.newStamps(name.slot(), 1),
                name -> handlers.context().get().growthRefusal(KeySlot.vshardOfSlot(name.slot())));
    }

    @Override
    public RowSource source() {
        return keys.entities().source();
    }

    @Override
    public Rows rows() {
        return keys.rows();
    }

    @Override
    public EntityHead head(EntityName name) {
        return keys.entities().head(name);
    }

    @Override
    public void replace(EntityName name, EntityHead old, EntityHead next) {
        keys.entities().replace(name, old, next);
    }

    @Override
    public void putElement(Bytes row, @Nullable Bytes value) {
        keys.entities().putElement(row, value);
    }

    @Override
    public void removeLater(int vshard, long stamp) {
        keys.entities().removeLater(vshard, stamp);
    }

    @Override
    public void report(EntityName name, Bytes event) {
        keys.changes().replay(KeyChanges.Feed.ENTITIES, name.name(), event);
    }

    @Override
    public EntityResult atomically(Supplier<EntityResult> handler) {
        return keys.atomically(handler, result -> result instanceof EntityResult.Value);
    }

    @Override
    public long newStamp(EntityName name, long micros) {
        return stamps.next(name, micros);
    }

    @Override
    public @Nullable String growthRefusal(EntityName name) {
        return growthRefusals.apply(name);
    }
}
