package dev.quorate.internal.entities;

import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.internal.rows.engine.RowSource;
import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.types.Bytes;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The rows that [EntityWrites] reads and changes.
interface EntityStore {
    /// All rows, with the changes so far.
    RowSource source();

    Rows rows();

    EntityHead head(EntityName name);

    /// Replaces a head. [#atomically] does not cover that, so it must follow the handler.
    void replace(EntityName name, EntityHead old, EntityHead next);

    /// Stores an element; null removes it.
    void putElement(Bytes row, @Nullable Bytes value);

    /// Leaves all elements of a collection to the sweep.
    void removeLater(int vshard, long stamp);

    /// Adds an event for watches.
    void report(EntityName name, Bytes event);

    /// Runs a handler, and discards its elements unless it succeeds.
    EntityResult atomically(Supplier<EntityResult> handler);

    /// The stamp of a collection that a call at this log time begins.
    long newStamp(EntityName name, long micros);

    /// Why an entity must not grow now; null if it may.
    @Nullable String growthRefusal(EntityName name);
}
