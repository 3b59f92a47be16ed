package dev.quorate.tables.store;

import dev.quorate.internal.tables.TermFormat;
import dev.quorate.internal.tables.store.RowDocuments;
import dev.quorate.internal.tables.store.RowWalk;
import dev.quorate.internal.tables.store.TableChange;
import dev.quorate.tables.Column;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;

/// Keeps the terms of a group's index those of the present analyzers (rule X15). Each commit names
/// the [TermFormat] of each kind of text that the index has.
final class StoredTerms {
    private static final int PAGE_BYTES = 1 << 20;

    private StoredTerms() {}

    /// Commits all changes with some user data, and the formats.
    static void commit(IndexWriter writer, Map<String, String> data) throws IOException {
        Map<String, String> all = new HashMap<>(data);
        kindsIn(writer).forEach(kind -> all.put(keyOf(kind), formatOf(kind)));
        writer.setLiveCommitData(all.entrySet());
        writer.commit();
    }

    /// Indexes the rows again whose terms have another format, or an unknown one.
    ///
    /// @param data the user data of the last commit
    static void renew(IndexWriter writer, Map<String, String> data) throws IOException {
        List<Column.Search> outdated =
                kindsIn(writer).stream()
                        .filter(kind -> !formatOf(kind).equals(data.get(keyOf(kind))))
                        .toList();
        if (outdated.isEmpty()) {
            return;
        }
        try (DirectoryReader reader = DirectoryReader.open(writer)) {
            for (RowWalk walk = new RowWalk(reader, 0, VShardId.COUNT); !walk.hasEnded(); ) {
                List<RowWalk.Stored> rows =
                        walk.next(PAGE_BYTES).stream().filter(row -> has(row, outdated)).toList();
                for (TableChange put : RowWalk.puts(rows)) {
                    RowDocuments.apply(put, writer, (_, _) -> null);
                }
            }
        }
        commit(writer, data);
    }

    private static boolean has(RowWalk.Stored row, List<Column.Search> kinds) {
        return row.table().columns().stream().map(Column::search).anyMatch(kinds::contains);
    }

    private static List<Column.Search> kindsIn(IndexWriter writer) {
        return TermFormat.TEXTS.stream()
                .filter(kind ->
                        writer.getFieldNames().stream().anyMatch(one -> one.endsWith(" " + kind)))
                .toList();
    }

    private static String keyOf(Column.Search kind) {
        return "terms " + kind;
    }

    private static String formatOf(Column.Search kind) {
        return Long.toHexString(TermFormat.of(kind));
    }
}
