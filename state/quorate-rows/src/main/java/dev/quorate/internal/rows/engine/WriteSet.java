package dev.quorate.internal.rows.engine;

import dev.quorate.types.Bytes;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Rows to write and remove atomically. Not thread-safe.
///
/// Only the last change of each row is written: a counter that is incremented a thousand times in
/// one batch costs one row.
public final class WriteSet {
    private final Map<Bytes, Optional<Bytes>> rows = new LinkedHashMap<>();
    private long after;
    private boolean isPartial;

    /// Changes that are not in `rows` yet.
    private @Nullable RowBatch batch;

    /// Receives changes. The arrays are its own.
    @FunctionalInterface
    interface RowVisitor<E extends Exception> {
        /// Receives a row; its value is null if it is removed.
        void row(byte[] key, byte @Nullable [] value) throws E;
    }

    /// An empty set.
    public WriteSet() {}

    /// The changes of a batch, to which nothing may be added.
    WriteSet(RowBatch batch) {
        this.batch = batch;
    }

    /// Visits the changes; a later one of a row replaces an earlier one.
    <E extends Exception> void forEach(RowVisitor<E> visitor) throws E {
        if (batch != null) {
            batch.forEach(visitor);
        }
        for (Map.Entry<Bytes, Optional<Bytes>> row : rows.entrySet()) {
            visitor.row(
                    row.getKey().toByteArray(),
                    row.getValue().map(Bytes::toByteArray).orElse(null));
        }
    }

    /// Marks the set as a part of a larger change: a [RowBuffer] passes it on only together with
    /// the next set.
    public void partial(boolean isContinued) {
        isPartial = isContinued;
    }

    boolean isPartial() {
        return isPartial;
    }

    /// Rows changed since the savepoint, with their changes before it (null for none). Null without
    /// a savepoint.
    private @Nullable Map<Bytes, @Nullable Optional<Bytes>> replaced;

    /// Makes the set depend on an earlier write: it is refused if that write was lost.
    ///
    /// @param write number of the write; `0` for none
    public void after(long write) {
        after = write;
    }

    /// Number of the write that this set depends on.
    public long after() {
        return after;
    }

    /// Sets a row.
    public void put(Bytes key, Bytes value) {
        put(key, Optional.of(value));
    }

    /// Removes a row; harmless if there is none.
    public void remove(Bytes key) {
        put(key, Optional.empty());
    }

    /// Adds a change; an empty value means that the row is removed.
    void put(Bytes key, Optional<Bytes> value) {
        Optional<Bytes> before = rows.put(key, value);
        if (replaced != null && !replaced.containsKey(key)) {
            replaced.put(key, before);
        }
    }

    /// Marks the state to which [#rollBack] returns.
    public void setSavepoint() {
        replaced = new HashMap<>();
    }

    /// Keeps the changes since the savepoint.
    public void releaseSavepoint() {
        replaced = null;
    }

    /// Discards the changes since the savepoint, and returns their rows in any order.
    public Collection<Bytes> rollBack() {
        if (replaced == null) {
            throw new IllegalStateException("there is no savepoint");
        }
        replaced.forEach((key, before) -> {
            if (before == null) {
                rows.remove(key);
            } else {
                rows.put(key, before);
            }
        });
        return replaced.keySet();
    }

    /// The changes, in the order in which their rows were first changed; empty means removed.
    public Map<Bytes, Optional<Bytes>> rows() {
        if (batch != null) {
            batch.forEach((key, value) ->
                    put(Bytes.wrap(key), Optional.ofNullable(value).map(Bytes::wrap)));
            batch = null;
        }
        return rows;
    }

    /// Size of the changes, in bytes.
    public long bytes() {
        long bytes = 0;
        for (Map.Entry<Bytes, Optional<Bytes>> row : rows().entrySet()) {
            bytes += row.getKey().length() + row.getValue().map(Bytes::length).orElse(0);
        }
        return bytes;
    }

    /// Whether there are no changes.
    public boolean isEmpty() {
        return rows().isEmpty();
    }
}
