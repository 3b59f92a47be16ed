package dev.quorate.internal.indexes;

import dev.quorate.internal.tables.store.DocumentSets;
import dev.quorate.internal.tables.store.VerifiedDirectory;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.util.IOUtils;

/// A reader of a replica's indexes, and what it reflects. Thread-safe.
record PinnedIndex(
        DirectoryReader reader, IndexState state, VerifiedDirectory files, DocumentSets sets)
        implements AutoCloseable {
    /// Adds a user, who closes it too.
    PinnedIndex retain() {
        reader.incRef();
        return this;
    }

    @Override
    public void close() {
        IOUtils.closeWhileHandlingException(reader::decRef);
    }
}
