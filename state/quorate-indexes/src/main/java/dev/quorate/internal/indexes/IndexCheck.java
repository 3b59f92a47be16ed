package dev.quorate.internal.indexes;

import dev.quorate.api.StateScan;
import dev.quorate.internal.tables.store.VerifiedDirectory;
import dev.quorate.internal.types.PrintableText;
import dev.quorate.query.QueryFailure;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.function.Function;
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
    private final FrozenIndexes view;
    private final Function<ColumnIndex, GroupIndexer> indexers;
    private final VerifiedDirectory.@Nullable Scrub files;

    /// Any index in Lucene, for the repair of its files; null for none.
    private final @Nullable ColumnIndex inFiles;

    private final Queue<ColumnIndex> indexes;
    private boolean hasRows = true;
    private boolean hasRepaired;
    private int vshard;
    private @Nullable Bytes after;

    /// The entities that are compared now, and the indexes that have not had them yet. These share
    /// the decoded values.
    private StoredTable.@Nullable Page page;

    private final Queue<ColumnIndex> pending = new ArrayDeque<>();

    /// The first later vShard that any index has found to be used.
    private int nextUsed = VShardId.COUNT;

    /// @param view has rows of its own
    IndexCheck(
            StateScan rows,
            FrozenIndexes view,
            List<ColumnIndex> indexes,
            Function<ColumnIndex, GroupIndexer> indexers) {
        this.rows = rows;
        this.view = view;
        this.indexers = indexers;
        this.indexes = new ArrayDeque<>(indexes);
        PinnedIndex.Documents documents = view.pins.documents();
        files = documents == null ? null : documents.files().scrub();
        inFiles = indexes.stream().filter(one -> !one.isOrdered()).findFirst().orElse(null);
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
            bytes = files == null ? 0 : files.next(bytesMax);
            while (bytes < bytesMax && !indexes.isEmpty()) {
                bytes += comparePage(Math.max(1, bytesMax / ROW_COST));
            }
        } catch (IOException | UncheckedIOException | QueryFailure failure) {
            repair(
                    Objects.requireNonNull(inFiles),
                    GroupIndexer.Repair.REBUILD,
                    String.valueOf(failure.getMessage()));
        } catch (AlreadyClosedException _) {
            indexes.clear();
            bytes = 0; // it is being rebuilt
        }
        return new Page(List.of(), bytes, hasRepaired || bytes == 0);
    }

    /// Compares one index of the first table with one page.
    private long comparePage(int rowsMax) throws IOException {
        TableDefinition table = indexes.element().table();
        if (pending.isEmpty()) {
            indexes.stream().filter(one -> isOf(table, one) && isDue(one)).forEach(pending::add);
            if (pending.isEmpty()) {
                indexes.removeIf(one -> isOf(table, one));
                vshard = 0;
                after = null;
                return 1;
            }
            page = new StoredTable(table, view.rows).entities(vshard, after, rowsMax);
        }
        StoredTable.Page own = Objects.requireNonNull(page);
        compare(pending.remove(), own);
        if (pending.isEmpty()) {
            after = own.last();
            vshard = after == null ? nextUsed : vshard;
            nextUsed = VShardId.COUNT;
        }
        return PAGE_COST + own.rows().stream().mapToLong(row -> ROW_COST + row.bytes()).sum();
    }

    private static boolean isOf(TableDefinition table, ColumnIndex index) {
        return index.table().declared().equals(table.declared());
    }

    /// An audit finds the same differences, and repairs them while the index serves.
    private boolean isDue(ColumnIndex index) {
        return vshard < view.progressOf(index).vshards()
                && view.isCompared(index)
                && view.changedIn(index) != null;
    }

    private void compare(ColumnIndex index, StoredTable.Page rows) throws IOException {
        Set<String> changed = view.changedIn(index);
        List<String> wrong = new ArrayList<>(0);
        StoredEntries entries =
                index.isOrdered()
                        ? new TermEntries(view.marks.group(), view.rows.view())
                        : new IndexDocuments(
                                Objects.requireNonNull(view.pins.documents()).reader());
        entries.compare(
                index,
                vshard,
                after,
                rows,
                (_, _, _) -> {},
                (key, _) -> {
                    if (wrong.isEmpty() && changed != null && !changed.contains(key)) {
                        wrong.add(key);
                    }
                });
        if (rows.last() == null) {
            nextUsed = Math.min(nextUsed, entries.nextUsed(List.of(index), vshard, view.rows));
        }
        if (!wrong.isEmpty() && isDue(index)) {
            repair(
                    index,
                    GroupIndexer.Repair.COMPARE,
                    "a check has found that the index "
                            + index.name()
                            + " differs from the entity "
                            + PrintableText.line(wrong.getFirst()));
        }
    }

    private void repair(ColumnIndex index, GroupIndexer.Repair kind, String cause) {
        hasRepaired = true;
        indexes.clear();
        indexers.apply(index).repair(kind, cause, view.marked);
    }

    @Override
    public void close() {
        if (files != null) {
            files.close();
        }
        view.close();
        if (!hasRepaired) {
            view.rows.close();
        }
        rows.close();
    }
}
