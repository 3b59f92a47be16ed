package dev.quorate.internal.indexes;

import java.io.IOException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The open storage of those indexes of a replica that have one kind: rows, or Lucene's files. One
/// thread uses it at a time, except for [#entries] and [#update].
interface IndexStore extends AutoCloseable {
    /// Where a store is.
    interface Place {
        /// Opens and verifies what was committed last.
        IndexStore open() throws IOException;

        /// Removes all of it, while it is not open.
        void remove();
    }

    /// The state of the last commit.
    IndexState committed();

    /// Removes all indexes that a state lacks.
    void keepOnly(IndexState kept) throws IOException;

    /// A step begins, whose updates follow from these rows.
    ///
    /// @param doubtful see [IndexState#encode]; the caller adds to it
    /// @throws dev.quorate.internal.machine.GoneBack if the engine has lost them
    void begin(MarkedRows rows, Set<String> doubtful);

    /// The entries as of the last [#save], for the calling thread.
    StoredEntries entries() throws IOException;

    /// Replaces the entry of a key, once between two calls of [#save].
    ///
    /// @param entry null for none
    void update(ColumnIndex index, String key, ColumnIndex.@Nullable Entry entry)
            throws IOException;

    /// Like [#update], for an entry that may be right.
    void renew(ColumnIndex index, String key, ColumnIndex.@Nullable Entry entry) throws IOException;

    /// Like [#update], for a key that has one of these two entries.
    default void replace(
            ColumnIndex index, String key, ColumnIndex.Entry old, ColumnIndex.Entry next)
            throws IOException {
        update(index, key, next);
    }

    /// Work that each of several threads should do after they have all made updates.
    default void flushBuffer() throws IOException {}

    /// Makes the updates readable, after which the indexes have this state.
    void save(IndexState state) throws IOException;

    /// What queries read, as of the last [#save]; the caller closes it.
    PinnedIndex pin();

    /// Rewrites the files of its own that have deleted entries; the next commit removes them.
    ///
    /// @return false if some remain, because a merge was under way
    default boolean dropDeleted() throws IOException {
        return true;
    }

    /// Whether [#prepareCommit] has something to save.
    default boolean needsCommit() {
        return false;
    }

    /// Writes and syncs all changes so far. Later steps are no part of that commit.
    default void prepareCommit() throws IOException {}

    /// The entry that must be durable before [#commit]; [Long#MAX_VALUE] if none is prepared.
    default long awaitedIndex() {
        return Long.MAX_VALUE;
    }

    /// Completes a commit once its rows are durable, so that no stored index is ahead of them (rule
    /// X4).
    ///
    /// @return the position of the commit; 0 if there was none
    long commit(long durableIndex) throws IOException;

    /// Describes a value of an index that does not fit its column; empty if it has none.
    String firstUnfit(ColumnIndex index) throws IOException;

    /// Describes the damage that a read has found; empty for none.
    default String damage() {
        return "";
    }

    /// The size of its own files.
    default long bytes() throws IOException {
        return 0;
    }

    /// Drops what is not committed. What is pinned stays readable.
    @Override
    void close();
}
