package dev.quorate.internal.indexes;

import dev.quorate.internal.tables.LuceneFields;
import dev.quorate.internal.tables.store.DocumentSets;
import dev.quorate.internal.tables.store.IndexFormat;
import dev.quorate.internal.tables.store.VerifiedDirectory;
import dev.quorate.tables.ValueType;
import dev.quorate.types.GroupId;
import java.io.IOException;
import java.util.List;
import java.util.Set;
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

/// The indexes of texts, vectors and shapes of one replica, in Lucene's files (ADR 103).
final class DocumentStore implements IndexStore {
    /// Only a step's changes are buffered, so this bounds each thread and not each group.
    private static final double BUFFER_MIB =
            Math.clamp((double) (Runtime.getRuntime().maxMemory() >> 20) / 32, 1, 16);

    /// Small new segments stay in memory until a commit, so that they do not delay the journal's
    /// fsync.
    private static final double CACHED_MIB = 0.25;

    /// A merge needs this much more space on the disk.
    private static final double SEGMENT_MIB_MAX = 512;

    /// A small search costs about the same in each segment. Merges of vectors cost too much for so
    /// few.
    private static final int SEGMENTS_PER_TIER = 2;

    private final VerifiedDirectory files;
    private final Directory directory;
    private final IndexWriter writer;
    private final DocumentSets sets = new DocumentSets();
    private DirectoryReader reader;

    /// Of the reader, for [#renew].
    private @Nullable IndexDocuments known;

    private IndexState state;
    private Set<String> doubtful = Set.of();

    /// The newest entry that any step has read.
    private long readIndex;

    /// The state of the last commit, and of the one that is prepared, with the entry that it waits
    /// for.
    private IndexState committed;

    private @Nullable IndexState prepared;
    private long preparedIndex;
    private volatile boolean isChanged;

    private DocumentStore(GroupId group, IndexEnvironment environment, List<ColumnIndex> indexes)
            throws IOException {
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
                                    .setMergePolicy(mergePolicy(indexes))
                                    .setMergeScheduler(environment.newMergeScheduler())
                                    .setMaxFullFlushMergeWaitMillis(0));
            writer = opened;
            committed = IndexState.decode(writer.getLiveCommitData());

            state = committed;
            reader = DirectoryReader.open(writer);
        } catch (IOException | RuntimeException failure) {
            IOUtils.closeWhileHandlingException(opened, directory);
            throw failure;
        }
    }

    private static TieredMergePolicy mergePolicy(List<ColumnIndex> indexes) {
        TieredMergePolicy policy =
                new TieredMergePolicy()
                        .setMaxMergedSegmentMB(SEGMENT_MIB_MAX)
                        .setForceMergeDeletesPctAllowed(0);
        boolean hasVectors =
                indexes.stream()
                        .anyMatch(one -> one.columns().getFirst().type() == ValueType.VECTOR);
        return hasVectors ? policy : policy.setSegmentsPerTier(SEGMENTS_PER_TIER);
    }

    static Place in(GroupId group, IndexEnvironment environment, List<ColumnIndex> indexes) {
        return new Place() {
            @Override
            public IndexStore open() throws IOException {
                return new DocumentStore(group, environment, indexes);
            }

            @Override
            public void remove() {
                environment.remove(group);
            }
        };
    }

    @Override
    public IndexState committed() {
        return committed;
    }

    @Override
    public void keepOnly(IndexState kept) throws IOException {
        for (String field : committed.progress().keySet()) {
            if (!kept.progress().containsKey(field)) {
                isChanged = true;
                writer.deleteDocuments(new Term(ColumnIndex.INDEX, field));
            }
        }
        save(kept);
    }

    @Override
    public void begin(MarkedRows rows, Set<String> fields) {
        doubtful = fields;
        readIndex = Math.max(readIndex, rows.frozen().status().index());
    }

    @Override
    public StoredEntries entries() throws IOException {
        return new IndexDocuments(reader);
    }

    @Override
    public void update(ColumnIndex index, String key, ColumnIndex.@Nullable Entry entry)
            throws IOException {
        isChanged = true;
        if (entry == null) {
            writer.deleteDocuments(index.idOf(key));
        } else {
            writer.updateDocument(index.idOf(key), index.documentOf(key, entry));
        }
    }

    @Override
    public void renew(ColumnIndex index, String key, ColumnIndex.@Nullable Entry entry)
            throws IOException {
        known = known == null ? new IndexDocuments(reader) : known;
        if (!IndexDocuments.agree(known.find(index, key), entry)) {
            update(index, key, entry);
        }
    }

    @Override
    public void flushBuffer() throws IOException {
        var _ = writer.flushNextBuffer();
    }

    @Override
    public void save(IndexState next) throws IOException {
        state = next;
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
            known = null;
        }
    }

    @Override
    public PinnedIndex pin() {
        return new PinnedIndex.Documents(reader, state, files, sets).retain();
    }

    @Override
    public boolean dropDeleted() throws IOException {
        writer.forceMergeDeletes(/* doWait= */ true);
        reopen();
        return !reader.hasDeletions();
    }

    @Override
    public boolean needsCommit() {
        return prepared == null && !state.equals(committed);
    }

    @Override
    public void prepareCommit() throws IOException {
        prepared = state;
        preparedIndex = readIndex;
        writer.setLiveCommitData(prepared.encode(doubtful).entrySet());
        var _ = writer.prepareCommit();
    }

    @Override
    public long awaitedIndex() {
        return prepared == null ? Long.MAX_VALUE : preparedIndex;
    }

    @Override
    public long commit(long durableIndex) throws IOException {
        if (prepared == null || durableIndex < preparedIndex) {
            return 0;
        }
        var _ = writer.commit();
        committed = prepared;
        prepared = null;
        reopen(); // or it would keep the files of merged segments
        return committed.position();
    }

    @Override
    public String firstUnfit(ColumnIndex index) throws IOException {
        return IndexDocuments.firstUnfit(reader, index.field(), _ -> false);
    }

    @Override
    public String damage() {
        return files.damage();
    }

    @Override
    public long bytes() throws IOException {
        long bytes = 0;
        for (LeafReaderContext segment : reader.leaves()) {
            bytes += ((SegmentReader) segment.reader()).getSegmentInfo().sizeInBytes();
        }
        return bytes;
    }

    @Override
    public void close() {
        IOUtils.closeWhileHandlingException(reader::decRef, writer::rollback, directory);
    }
}
