package dev.quorate.internal.indexes;

import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.tables.LuceneFields;
import dev.quorate.internal.tables.store.IndexFormat;
import dev.quorate.internal.tables.store.VerifiedDirectory;
import dev.quorate.internal.types.PrintableText;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.SegmentReader;
import org.apache.lucene.index.Term;
import org.apache.lucene.index.TieredMergePolicy;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.NRTCachingDirectory;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;

/// The Lucene index of one replica, and the steps that bring it up to its rows (ADR 103). One
/// thread uses it at a time.
final class OpenIndex implements AutoCloseable {
    private static final long STEP_BYTES = 8 << 20;
    private static final int PAGES_PER_THREAD = 4;

    /// Only a step's changes are buffered, so this bounds each thread and not each group.
    private static final double BUFFER_MIB =
            Math.clamp((double) (Runtime.getRuntime().maxMemory() >> 20) / 32, 1, 16);

    /// Small new segments stay in memory until a commit, so that they do not delay the journal's
    /// fsync.
    private static final double CACHED_MIB = 0.25;

    /// A merge needs this much more space on the disk.
    private static final double SEGMENT_MIB_MAX = 512;

    final VerifiedDirectory files;
    private final Directory directory;
    private final IndexWriter writer;
    private final List<ColumnIndex> indexes;
    private final IndexEnvironment environment;
    private final int stepRows;
    private final StoredRow.Unfit unfit;
    private final Map<String, IndexState.Progress> progress = new TreeMap<>();

    /// The fields of values that this program cannot decode, while the next one may.
    private final Set<String> doubtful = ConcurrentHashMap.newKeySet();

    private DirectoryReader reader;
    private long position;

    /// The newest entry that any step has read.
    private long readIndex;

    /// The state of the last commit, and of the one that is prepared, with the entry that it waits
    /// for.
    private IndexState committed;

    private @Nullable IndexState prepared;
    private long preparedIndex;

    private volatile boolean isChanged;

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
            GroupId group,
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
        files =
                new VerifiedDirectory(
                        environment.open(group), environment.pathOf(group), "the node rebuilds it");
        directory = new NRTCachingDirectory(files, CACHED_MIB / 2, CACHED_MIB);
        IndexWriter opened = null;
        try {
            files.verifyLastCommit();
            opened =
                    new IndexWriter(
                            directory,
                            new IndexWriterConfig(LuceneFields.ANALYZER)
                                    .setCodec(new IndexFormat())
                                    .setCommitOnClose(false)
                                    .setRAMBufferSizeMB(BUFFER_MIB)
                                    .setMergePolicy(
                                            new TieredMergePolicy()
                                                    .setMaxMergedSegmentMB(SEGMENT_MIB_MAX))
                                    .setMergeScheduler(environment.newMergeScheduler())
                                    .setMaxFullFlushMergeWaitMillis(0));
            writer = opened;
            committed = IndexState.decode(writer.getLiveCommitData());
            position = committed.position();
            for (Map.Entry<String, IndexState.Progress> stored : committed.progress().entrySet()) {
                if (indexes.stream()
                        .anyMatch(one ->
                                List.of(one.field(), one.auditField()).contains(stored.getKey()))) {
                    progress.put(stored.getKey(), stored.getValue());
                } else {
                    writer.deleteDocuments(new Term(ColumnIndex.INDEX, stored.getKey()));
                }
            }
            reader = DirectoryReader.open(writer);
        } catch (IOException | RuntimeException failure) {
            IOUtils.closeWhileHandlingException(opened, directory);
            throw failure;
        }
    }

    DirectoryReader reader() {
        return reader;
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
        readIndex = Math.max(readIndex, rows.frozen().status().index());
        IndexDocuments documents = new IndexDocuments(reader);
        followMarks(rows, documents);
        build(Pass.BUILD, rows, documents, Math.min(share, environment.threads()));
        reopenIfChanged();
        boolean hasReached = position == rows.marks().next() && !isBuilding();
        // only then is each difference a fault
        if (hasReached && isAuditing()) {
            build(Pass.AUDIT, rows, new IndexDocuments(reader), 1);
            reopenIfChanged();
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

    private void reopenIfChanged() throws IOException {
        if (isChanged) {
            isChanged = false;
            reopen();
        }
    }

    private void reopen() throws IOException {
        DirectoryReader newer = DirectoryReader.openIfChanged(reader, writer);
        if (newer != null) {
            reader.decRef();
            reader = newer;
        }
    }

    private void followMarks(MarkedRows rows, IndexDocuments documents) throws IOException {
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
        for (EntityName name : changed) {
            String key = name.name().toUtf8();
            StoredRow row = null;
            boolean isRead = false;
            for (ColumnIndex index : indexes) {
                // the build finds later vShards as they are then
                if (index.table().type().name().equals(name.type())
                        && name.slot() / KeySlot.PER_VSHARD <= progressOf(index).vshards()) {
                    row = isRead ? row : new StoredTable(index.table(), rows.frozen()).entity(key);
                    isRead = true;
                    ColumnIndex.Entry value = index.entryOf(row, unfit);
                    if (!IndexDocuments.agree(documents.find(index, key), value)) {
                        update(index, key, value);
                    }
                }
            }
        }
        position = reached;
    }

    private IndexState.Progress progressOf(ColumnIndex index) {
        return progressOf(Pass.BUILD, index);
    }

    private IndexState.Progress progressOf(Pass pass, ColumnIndex index) {
        return Objects.requireNonNull(progress.get(pass.fieldOf(index)));
    }

    private void update(ColumnIndex index, String key, ColumnIndex.@Nullable Entry value)
            throws IOException {
        isChanged = true;
        if (value == null) {
            writer.deleteDocuments(index.idOf(key));
        } else {
            writer.updateDocument(index.idOf(key), index.documentOf(key, value));
        }
    }

    private void build(Pass pass, MarkedRows rows, IndexDocuments documents, int threads)
            throws IOException {
        List<SharedWork.Part> pages = new ArrayList<>();
        try {
            readPages(pass, rows, documents, threads, pages);
        } finally {
            SharedWork.run(pages, threads, environment); // the progress already counts them
        }
        if (threads > 1 && !pages.isEmpty()) {
            // each thread has filled a buffer of its own
            SharedWork.run(
                    Collections.nCopies(threads, writer::flushNextBuffer), threads, environment);
        }
    }

    /// The indexes of a table that are equally far share each page of rows.
    private void readPages(
            Pass pass,
            MarkedRows rows,
            IndexDocuments documents,
            int threads,
            List<SharedWork.Part> pages)
            throws IOException {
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
            int next =
                    page.last() == null
                            ? documents.nextUsed(from.vshards(), rows.frozen())
                            : from.vshards();
            List<ColumnIndex> sharing = new ArrayList<>();
            for (ColumnIndex index : indexes) {
                IndexState.Progress own = progressOf(pass, index);
                if (index.table().declared().equals(first.table().declared())
                        && own.vshards() == from.vshards()
                        && Objects.equals(own.after(), from.after())) {
                    sharing.add(index);
                    progress.put(
                            pass.fieldOf(index),
                            new IndexState.Progress(
                                    own.fingerprint(),
                                    next,
                                    page.last(),
                                    own.rows() + page.rows().size()));
                }
            }
            pages.add(() -> compare(pass, sharing, from, page));
            left -= page.rows().size();
            bytes += page.rows().stream().mapToLong(StoredRow::bytes).sum();
        }
    }

    private void compare(
            Pass pass, List<ColumnIndex> sharing, IndexState.Progress from, StoredTable.Page page)
            throws IOException {
        IndexDocuments documents = new IndexDocuments(reader);
        for (ColumnIndex index : sharing) {
            documents.compare(
                    index,
                    from.vshards(),
                    from.after(),
                    page,
                    unfit,
                    (key, value) -> {
                        update(index, key, value);
                        if (pass == Pass.AUDIT) {
                            repair =
                                    "the program has changed, and the index %s had an outdated value for the entity %s"
                                            .formatted(index.name(), PrintableText.line(key));
                        }
                    });
        }
    }

    /// Whether [#prepareCommit] has something to save.
    boolean needsCommit() {
        return prepared == null && !state().equals(committed);
    }

    /// Writes and syncs all changes so far. Later steps are no part of that commit.
    void prepareCommit() throws IOException {
        prepared = state();
        preparedIndex = readIndex;
        writer.setLiveCommitData(prepared.encode(doubtful).entrySet());
        var _ = writer.prepareCommit();
    }

    /// The entry that must be durable before [#commit]; [Long#MAX_VALUE] if none is prepared.
    long awaitedIndex() {
        return prepared == null ? Long.MAX_VALUE : preparedIndex;
    }

    /// Completes the prepared commit once its rows are durable, so that no stored index is ahead of
    /// them (rule X4).
    ///
    /// @return the position of the commit; 0 if there was none
    long commit(long durableIndex) throws IOException {
        if (prepared == null || durableIndex < preparedIndex) {
            return 0;
        }
        var _ = writer.commit();
        committed = prepared;
        prepared = null;
        reopen(); // or it would keep the files of merged segments
        return committed.position();
    }

    /// One value of each index that does not fit its column, by table and columns.
    Map<String, String> unfit() throws IOException {
        Map<String, String> found = new TreeMap<>();
        for (ColumnIndex index : indexes) {
            IndexState.Progress own = progress.get(index.field());
            String text =
                    own != null && own.isReady()
                            ? IndexDocuments.firstUnfit(reader, index.field(), Set.of())
                            : "";
            if (!text.isEmpty()) {
                found.put(index.table().declared().name() + " " + index.columnNames(), text);
            }
        }
        return found;
    }

    /// The size of its files, as of the last step.
    long bytes() throws IOException {
        long bytes = 0;
        for (LeafReaderContext segment : reader.leaves()) {
            bytes += ((SegmentReader) segment.reader()).getSegmentInfo().sizeInBytes();
        }
        return bytes;
    }

    /// Drops what is not committed. Pinned readers stay readable.
    @Override
    public void close() {
        IOUtils.closeWhileHandlingException(reader::decRef, writer::rollback, directory);
    }
}
