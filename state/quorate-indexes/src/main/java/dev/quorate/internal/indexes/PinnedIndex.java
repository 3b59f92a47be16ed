package dev.quorate.internal.indexes;

import dev.quorate.internal.tables.store.DocumentSets;
import dev.quorate.internal.tables.store.VerifiedDirectory;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.util.IOUtils;

/// What an [IndexStore] had at the end of one step. Thread-safe.
sealed interface PinnedIndex extends AutoCloseable {
    /// What it reflects.
    IndexState state();

    /// False once it is damaged or lost.
    boolean isIntact();

    /// Adds a user, who closes it too.
    PinnedIndex retain();

    @Override
    void close();

    /// A reader of Lucene's files.
    record Documents(
            DirectoryReader reader, IndexState state, VerifiedDirectory files, DocumentSets sets)
            implements PinnedIndex {
        @Override
        public boolean isIntact() {
            return files.damage().isEmpty();
        }

        @Override
        public Documents retain() {
            reader.incRef();
            return this;
        }

        @Override
        public void close() {
            IOUtils.closeWhileHandlingException(reader::decRef);
        }
    }

    /// Rows of the engine. Later steps go on writing these, but in complete vShards only for keys
    /// that have changed since the state, whose terms a query ignores (rule X2).
    ///
    /// @param unfit the fields of the indexes that have values which do not fit
    record Terms(IndexState state, Set<String> unfit, BooleanSupplier isKept)
            implements PinnedIndex {
        @Override
        public boolean isIntact() {
            return isKept.getAsBoolean();
        }

        @Override
        public Terms retain() {
            return this;
        }

        @Override
        public void close() {
            // it holds nothing
        }
    }
}
