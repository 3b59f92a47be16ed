package dev.quorate.internal.indexes;

import dev.quorate.api.StateScan;
import dev.quorate.internal.tables.store.VerifiedDirectory;
import dev.quorate.internal.types.PrintableText;
import dev.quorate.query.QueryFailure;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import org.apache.lucene.store.AlreadyClosedException;
import org.jspecify.annotations.Nullable;

/// Continues the scan of a replica's rows: verifies the files of its indexes, and compares them
/// with these rows (rule X9). It adds no rows, since a wrong index is repaired and must not make
/// its replica differ from the others.
final class IndexCheck implements StateScan {
    /// What a row counts for the rate limit, beside its bytes.
    private static final int ROW_COST = 256;

    /// The cost for the seeks of a page, which may be empty. Steps run between the group's writes,
    /// so all their work must count (rule X1).
    private static final int PAGE_COST = 2_048;

    private final StateScan rows;
    private final IndexedView view;
    private final GroupIndexer indexer;
    private final VerifiedDirectory.Scrub files;
    private final Queue<ColumnIndex> indexes;
    private boolean hasRows = true;
    private boolean hasRepaired;
    private int vshard;
    private @Nullable Bytes after;

    /// @param view has rows of its own
    IndexCheck(StateScan rows, IndexedView view, List<ColumnIndex> indexes, GroupIndexer indexer) {
        this.rows = rows;
        this.view = view;
        this.indexer = indexer;
        this.indexes = new ArrayDeque<>(indexes);
        files = view.pinned.files().scrub();
    }

    @Override
    public Page next(int bytesMax) {
        if (hasRows) {
            Page page = rows.next(bytesMax);
            hasRows = !page.isLast();
            return new Page(page.rows(), page.readBytes(), /* isLast= */ false);
        }
        long bytes = 0;
        try {
            bytes = files.next(bytesMax);
            while (bytes < bytesMax && !indexes.isEmpty()) {
                bytes += comparePage(indexes.element(), Math.max(1, bytesMax / ROW_COST));
            }
        } catch (IOException | UncheckedIOException | QueryFailure failure) {
            repair(GroupIndexer.Repair.REBUILD, String.valueOf(failure.getMessage()));
        } catch (AlreadyClosedException _) {
            indexes.clear();
            bytes = 0; // it is being rebuilt
        }
        return new Page(List.of(), bytes, hasRepaired || bytes == 0);
    }

    private long comparePage(ColumnIndex index, int rowsMax) throws IOException {
        // an audit finds the same differences, and repairs them while the index serves
        boolean isDue = vshard < view.progressOf(index).vshards() && !view.isAudited(index);
        Set<String> changed = isDue ? view.changedIn(index) : null;
        if (changed == null) {
            indexes.remove();
            vshard = 0;
            return 1;
        }
        StoredTable.Page page =
                new StoredTable(index.table(), view.rows.frozen()).entities(vshard, after, rowsMax);
        List<String> wrong = new ArrayList<>(0);
        IndexDocuments documents = new IndexDocuments(view.pinned.reader());
        documents.compare(
                index,
                vshard,
                after,
                page,
                (_, _, _) -> {},
                (key, _) -> {
                    if (wrong.isEmpty() && !changed.contains(key)) {
                        wrong.add(key);
                    }
                });
        after = page.last();
        vshard = after == null ? documents.nextUsed(vshard, view.rows.frozen()) : vshard;
        if (!wrong.isEmpty()) {
            repair(
                    GroupIndexer.Repair.COMPARE,
                    "a check has found that the index "
                            + index.name()
                            + " differs from the entity "
                            + PrintableText.line(wrong.getFirst()));
        }
        return PAGE_COST + page.rows().stream().mapToLong(row -> ROW_COST + row.bytes()).sum();
    }

    private void repair(GroupIndexer.Repair kind, String cause) {
        hasRepaired = true;
        indexes.clear();
        indexer.repair(kind, cause, view.rows);
    }

    @Override
    public void close() {
        files.close();
        view.close();
        if (!hasRepaired) {
            view.rows.frozen().close();
        }
        rows.close();
    }
}
