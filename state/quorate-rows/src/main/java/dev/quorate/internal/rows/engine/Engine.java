package dev.quorate.internal.rows.engine;

import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// Sorted key–value store of bytes, shared by all groups of a node.
///
/// Keys sort as unsigned bytes. A [WriteSet] is atomic, also across a crash. After a crash the
/// store contains all writes up to some point and none after it (rule R3); only the rows of a
/// [Load] may survive independently, also in part. Thread-safe, but no method may be called after
/// [#close].
public interface Engine extends RowSource, AutoCloseable {
    /// Writes all rows of the set atomically. The write is not durable before [#flush].
    ///
    /// @return number of this write; later writes have higher numbers
    /// @throws dev.quorate.internal.machine.GoneBack if the write that this set depends on was lost
    /// @throws dev.quorate.api.StorageFull if there is no room; nothing was written
    /// @throws EngineFailure if the store is unusable
    long write(WriteSet rows);

    /// Removes all rows from `from` inclusive to `to` exclusive. Unlike other writes it is not
    /// atomic for readers on other threads.
    ///
    /// @return number of this write
    /// @throws EngineFailure if the store is unusable
    long removeRange(Bytes from, Bytes to);

    /// Approximate sizes of the rows in ranges, before compression; empty while they are not known.
    /// The ranges of all calls must be equal or disjoint.
    ///
    /// @throws EngineFailure once, after any thread has found damage
    default List<Long> sizes(List<Range> ranges) {
        return List.of();
    }

    /// Free space on the engine's disk; empty if it has none, or that is not known.
    default OptionalLong freeBytes() {
        return OptionalLong.empty();
    }

    /// See [dev.quorate.api.ReserveUser#reclaimSpace].
    default void reclaimSpace(long freeBytes) {}

    /// Rewrites its files, so that none has a row that was removed or replaced before this call. It
    /// blocks, also until the views that were open then are closed.
    default void purge() {}

    /// Makes all writes up to number `upTo` durable. Returns immediately if they already are: when
    /// all groups of a node flush, only the first call does any work.
    ///
    /// @throws dev.quorate.api.StorageFull if there is no room; nothing is lost, retry later
    /// @throws EngineFailure if the store is unusable
    void flush(long upTo);

    /// Like [#flush], but may return before the writes are durable. [#isDurable] says when they
    /// are; a failure is thrown by the next call.
    default void startFlush(long upTo) {
        flush(upTo);
    }

    /// Whether a write for which [#startFlush] was called is durable.
    default boolean isDurable(long write) {
        return true;
    }

    /// Runs a write of a buffer, now or on another thread. It need not run at all: the buffer does
    /// that if it cannot wait.
    default void inBackground(Runnable write) {
        write.run();
    }

    /// Starts to pass writes that wait in a buffer to the store below, so that the next flush by
    /// any user of the store includes them.
    default void writeOut() {}

    /// Verifies that a write, and so everything read since, was not lost.
    ///
    /// @param write number of the write
    /// @throws dev.quorate.internal.machine.GoneBack if the engine was reset to its durable state
    ///   and the write was lost
    void requireKept(long write);

    /// Number of the last write; `0` before the first.
    long lastWrite();

    /// Whether flushed rows survive a restart.
    boolean persistent();

    /// Opens a consistent view of the present rows. Opening is cheap; the view must be closed. It
    /// includes all writes of the calling thread; concurrent writes of other threads may be
    /// included in part.
    View view();

    /// Starts a bulk load.
    Load load();

    /// Closes the store.
    @Override
    void close();

    /// Rows from `from` inclusive to `to` exclusive.
    record Range(Bytes from, Bytes to) {}

    /// Receives the rows of a scan.
    @FunctionalInterface
    interface Visitor {
        /// Receives one row.
        ///
        /// @return whether to continue
        boolean row(Bytes key, Bytes value);

        /// The scan has stepped over removed rows since the last row. Only a hint about its cost.
        default void passed(long removedRows) {}
    }

    /// The rows at one moment. Any number of threads may read it.
    interface View extends RowSource, AutoCloseable {
        @Override
        default @Nullable Bytes get(Bytes key) {
            List<Bytes> found = new ArrayList<>(1);
            scan(key, RowOrder.after(key), (_, value) -> !found.add(value));
            return found.isEmpty() ? null : found.getFirst();
        }

        @Override
        void close();
    }

    /// Bulk load of rows, which are not kept on the heap. Used by one thread.
    ///
    /// Not atomic, and not ordered with other writes: after a crash any subset of the rows may
    /// exist. So nothing may refer to the rows before [#finish], and references to them must be
    /// written afterwards, in a [WriteSet].
    interface Load extends AutoCloseable {
        /// Adds a row. Rows must be added in ascending order, to a range that has no rows yet.
        ///
        /// @throws IllegalArgumentException if the row is out of order
        void add(Bytes key, Bytes value);

        /// Makes the rows visible, and durable if the engine is persistent.
        ///
        /// @throws EngineFailure if the store is unusable
        void finish();

        /// Ends the load; rows that were not finished may or may not exist afterwards.
        @Override
        void close();
    }

    /// A numeric property of RocksDB or of [WriteStalls]; empty if the engine does not have it now.
    default OptionalLong property(String name) {
        return OptionalLong.empty();
    }
}
