package dev.quorate.internal.indexes;

import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.types.PrintableText;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/// The indexes in one store of a replica, and the steps that bring them up to its rows (ADR 103).
/// One thread uses it at a time.
final class OpenIndex implements AutoCloseable {
    private static final long STEP_BYTES = 8 << 20;
    private static final int PAGES_PER_THREAD = 4;

    /// Consecutive lookups in this order share the upper levels of the stores' trees.
    private static final Comparator<EntityName> STORED_ORDER =
            Comparator.comparingInt((EntityName name) -> name.slot() / KeySlot.PER_VSHARD)
                    .thenComparing(EntityName::name);

    final IndexStore store;

    private final List<ColumnIndex> indexes;
    private final IndexEnvironment environment;
    private final int stepRows;
    private final StoredRow.Unfit unfit;
    private final Map<String, IndexState.Progress> progress = new TreeMap<>();

    /// The fields of values that this program cannot decode, while the next one may.
    private final Set<String> doubtful = ConcurrentHashMap.newKeySet();

    private long position;

    /// The indexes that were complete at the start, and must be compared before they serve again.
    private final Set<String> outdated = new HashSet<>();

    /// What a comparison in the background has repaired, until [#takeRepair]; empty for nothing.
    private volatile String repair = "";

    /// Why all rows are read. Each has its own progress for each index.
    private enum Pass {
        /// The index does not serve the vShards that are not done.
        BUILD,
        /// The index serves meanwhile (rule X10).
        AUDIT;

        String fieldOf(ColumnIndex index) {
            return this == BUILD ? index.field() : index.auditField();
        }
    }

    /// Verifies and opens the last commit, and drops the indexes that are not declared any more.
    OpenIndex(
            IndexStore.Place place,
            IndexEnvironment environment,
            List<ColumnIndex> indexes,
            UnfitValues unfitValues)
            throws IOException {
        this.indexes = indexes;
        this.environment = environment;
        stepRows = environment.pace().stepRows();
        unfit =
                (row, column, cause) -> {
                    var _ = unfitValues.add(row, column, cause);
                    if (column.isEmpty()) {
                        indexes.stream()
                                .filter(one -> one.table().declared().equals(row.table.declared()))
                                .forEach(one -> doubtful.add(one.field()));
                    }
                };
        store = place.open();
        try {
            position = store.committed().position();
            progress.putAll(store.committed().progress());
            progress.keySet()
                    .removeIf(field ->
                            indexes.stream()
                                    .noneMatch(one ->
                                            List.of(one.field(), one.auditField())
                                                    .contains(field)));
            store.keepOnly(state());
        } catch (IOException | RuntimeException failure) {
            store.close();
            throw failure;
        }
    }

    IndexState state() {
        return new IndexState(position, Map.copyOf(progress));
    }

    /// Compares all indexes with their rows again.
    void recheckAll() {
        progress.clear();
    }

    /// Whether an index is incomplete.
    boolean isBuilding() {
        return isIncomplete(Pass.BUILD);
    }

    /// Whether an index serves, while it is compared with its rows after a change of the program.
    boolean isAuditing() {
        return isIncomplete(Pass.AUDIT);
    }

    /// Whether an index that has served before does not, until it is compared.
    boolean isOutdated() {
        return !outdated.isEmpty();
    }

    private boolean isIncomplete(Pass pass) {
        return indexes.stream()
                .map(index -> progress.get(pass.fieldOf(index)))
                .anyMatch(one -> one == null || !one.isReady());
    }

    /// Describes a repair since the last call; empty if there was none.
    String takeRepair() {
        String last = repair;
        repair = "";
        return last;
    }

    /// Indexes some marked keys, and builds a part of an incomplete index.
    ///
    /// @param rows no older than those of the last step
    /// @param share for how many groups this one has the vShards, and so the threads
    /// @return whether it has reached these rows
    boolean step(MarkedRows rows, int share) throws IOException {
        IndexState before = state();
        indexes.forEach(index -> begin(index, before, rows));
        if (indexes.stream().map(this::progressOf).allMatch(IndexState.Progress::isAtStart)) {
            position = rows.marks().next();
        }
        store.begin(rows, doubtful);
        store.save(state());
        followMarks(rows);
        store.save(state());
        build(Pass.BUILD, rows, Math.min(share, environment.threads()));
        boolean hasReached = position == rows.marks().next() && !isBuilding();
        // only then is each difference a fault
        if (hasReached && isAuditing()) {
            build(Pass.AUDIT, rows, 1);
        }
        indexes.stream()
                .filter(one -> progressOf(one).isReady())
                .forEach(one -> outdated.remove(one.field()));
        return hasReached && !isAuditing();
    }

    /// Drops the progress that does not hold for these rows and this program.
    private void begin(ColumnIndex index, IndexState before, MarkedRows rows) {
        IndexState.Progress own = before.of(index, rows.marks());
        IndexState.Progress stored = progress.put(index.field(), own);
        if (stored != null && stored.isReady() && !own.isReady()) {
            outdated.add(index.field());
        }
        String program = environment.program();
        IndexState.Progress audit = progress.get(index.auditField());
        if (own.isAtStart()) {
            // the build compares all rows
            progress.put(
                    index.auditField(), new IndexState.Progress(program, VShardId.COUNT, null, 0));
        } else if (audit == null || !audit.fingerprint().equals(program)) {
            progress.put(index.auditField(), new IndexState.Progress(program));
        }
    }

    private void followMarks(MarkedRows rows) throws IOException {
        Set<EntityName> changed = new LinkedHashSet<>();
        long reached =
                rows.marks()
                        .visit(
                                rows.frozen().view(),
                                position,
                                names -> {
                                    changed.addAll(names);
                                    return changed.size() < stepRows;
                                });
        var effects = rows.recent().since(position);
        for (EntityName name : changed.stream().sorted(STORED_ORDER).toList()) {
            renew(name, rows, effects.apply(name));
        }
        position = reached;
    }

    private void renew(
            EntityName name, MarkedRows rows, Function<ColumnIndex, EntityWrite.Effect> effects)
            throws IOException {
        String key = name.name().toUtf8();
        StoredRow row = null;
        boolean isRead = false;
        for (ColumnIndex index : indexes) {
            // the build finds later vShards as they are then
            if (!index.table().type().name().equals(name.type())
                    || name.slot() / KeySlot.PER_VSHARD > progressOf(index).vshards()) {
                continue;
            }
            EntityWrite.Effect effect = effects.apply(index);
            if (effect instanceof EntityWrite.Kept) {
                continue;
            }
            row = isRead ? row : new StoredTable(index.table(), rows.frozen()).entity(key);
            isRead = true;
            if (effect instanceof EntityWrite.Replaced write
                    && row != null
                    && row.head().equals(write.written())
                    && isCompared(index)) {
                store.replace(index, key, write.old(), write.next());
            } else {
                store.renew(index, key, index.entryOf(row, unfit));
            }
        }
    }

    /// Whether the running program has derived or compared all its entries.
    private boolean isCompared(ColumnIndex index) {
        return progressOf(index).isReady() && progressOf(Pass.AUDIT, index).isReady();
    }

    private IndexState.Progress progressOf(ColumnIndex index) {
        return progressOf(Pass.BUILD, index);
    }

    private IndexState.Progress progressOf(Pass pass, ColumnIndex index) {
        return Objects.requireNonNull(progress.get(pass.fieldOf(index)));
    }

    private void build(Pass pass, MarkedRows rows, int threads) throws IOException {
        List<SharedWork.Part> pages = new ArrayList<>();
        try {
            readPages(pass, rows, threads, pages);
        } finally {
            SharedWork.run(pages, threads, environment); // the progress already counts them
        }
        if (threads > 1 && !pages.isEmpty()) {
            // each thread has filled a buffer of its own
            SharedWork.run(Collections.nCopies(threads, store::flushBuffer), threads, environment);
        }
        store.save(state());
    }

    /// The indexes of a table that are equally far share each page of rows.
    private void readPages(Pass pass, MarkedRows rows, int threads, List<SharedWork.Part> pages)
            throws IOException {
        StoredEntries entries = store.entries();
        long bytes = 0;
        int pageRows = threads == 1 ? stepRows : Math.ceilDiv(stepRows, PAGES_PER_THREAD);
        for (int left = threads * stepRows;
                left > 0 && bytes < threads * STEP_BYTES && isIncomplete(pass); ) {
            ColumnIndex first =
                    indexes.stream()
                            .filter(one -> !progressOf(pass, one).isReady())
                            .findFirst()
                            .orElseThrow();
            IndexState.Progress from = progressOf(pass, first);
            StoredTable.Page page =
                    new StoredTable(first.table(), rows.frozen())
                            .entities(from.vshards(), from.after(), Math.min(left, pageRows));
            List<ColumnIndex> sharing =
                    indexes.stream()
                            .filter(one ->
                                    one.table().declared().equals(first.table().declared())
                                            && progressOf(pass, one).vshards() == from.vshards()
                                            && Objects.equals(
                                                    progressOf(pass, one).after(), from.after()))
                            .toList();
            int next =
                    page.last() == null
                            ? entries.nextUsed(sharing, from.vshards(), rows.frozen())
                            : from.vshards();
            for (ColumnIndex index : sharing) {
                IndexState.Progress own = progressOf(pass, index);
                progress.put(
                        pass.fieldOf(index),
                        new IndexState.Progress(
                                own.fingerprint(),
                                next,
                                page.last(),
                                own.rows() + page.rows().size()));
            }
            pages.add(() -> compare(pass, sharing, from, page));
            left -= page.rows().size();
            bytes += page.rows().stream().mapToLong(StoredRow::bytes).sum();
        }
    }

    private void compare(
            Pass pass, List<ColumnIndex> sharing, IndexState.Progress from, StoredTable.Page page)
            throws IOException {
        StoredEntries entries = store.entries();
        for (ColumnIndex index : sharing) {
            entries.compare(
                    index,
                    from.vshards(),
                    from.after(),
                    page,
                    unfit,
                    (key, value) -> {
                        store.update(index, key, value);
                        if (pass == Pass.AUDIT) {
                            repair =
                                    "the program has changed, and the index %s had an outdated value for the entity %s"
                                            .formatted(index.name(), PrintableText.line(key));
                        }
                    });
        }
    }

    /// One value of each index that does not fit its column, by table and columns.
    Map<String, String> unfit() throws IOException {
        Map<String, String> found = new TreeMap<>();
        for (ColumnIndex index : indexes) {
            IndexState.Progress own = progress.get(index.field());
            String text = own != null && own.isReady() ? store.firstUnfit(index) : "";
            if (!text.isEmpty()) {
                found.put(index.table().declared().name() + " " + index.columnNames(), text);
            }
        }
        return found;
    }

    @Override
    public void close() {
        store.close();
    }
}
