package dev.quorate.internal.indexes;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.lucene.index.IndexReader;
import org.jspecify.annotations.Nullable;

/// The keys whose documents in a reader are outdated. A write that changes no column of the index
/// leaves nothing here (rule P2). Not thread-safe.
final class RecentDocuments implements RecentEntries {
    /// A key whose document is outdated.
    ///
    /// @param stored null if the reader has none
    /// @param present null if it should have none
    record Difference(
            String key,
            IndexDocuments.@Nullable Found stored,
            ColumnIndex.@Nullable Entry present) {}

    private final ColumnIndex index;
    private final IndexReader reader;
    private final Map<String, Difference> differences = new LinkedHashMap<>();
    private @Nullable IndexDocuments documents;

    RecentDocuments(ColumnIndex index, IndexReader reader) {
        this.index = index;
        this.reader = reader;
    }

    @Override
    public long put(String key, ColumnIndex.@Nullable Entry entry) throws IOException {
        documents = documents == null ? new IndexDocuments(reader) : documents;
        IndexDocuments.Found stored = documents.find(index, key);
        if (IndexDocuments.agree(stored, entry)) {
            differences.remove(key);
            return 0;
        }
        differences.put(key, new Difference(key, stored, entry));
        return ENTRY_BYTES + (entry == null ? 0 : entry.values().memoryBytes());
    }

    List<Difference> differences() {
        return List.copyOf(differences.values());
    }
}
