package dev.quorate.tables.store;

import dev.quorate.api.StateMachine.SnapshotReader;
import dev.quorate.internal.tables.LuceneFields;
import dev.quorate.internal.tables.store.DocumentSets;
import dev.quorate.internal.tables.store.IndexFormat;
import dev.quorate.internal.tables.store.RowDocuments;
import dev.quorate.internal.tables.store.RowWalk;
import dev.quorate.internal.tables.store.SegmentRows;
import dev.quorate.internal.tables.store.TableChange;
import dev.quorate.internal.tables.store.VerifiedDirectory;
import dev.quorate.tables.Table;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.NRTCachingDirectory;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;

/// The Lucene index of one group. The group's lane queues changes, views and commits, and shared
/// threads execute them in that order.
final class GroupIndex implements AutoCloseable {
    /// The lane waits while more is queued.
    private static final int QUEUE_BYTES_MAX = 1 << 20;

    /// Each view after a write adds a tiny segment. Such files stay in memory until a commit, so
    /// that they do not delay the journal's fsync.
    private static final double CACHED_MIB_MAX = 1;

    /// Work on an indexing thread.
    interface Work {
        void run(IndexWriter writer) throws IOException;
    }

    /// Prepares a commit, on an indexing thread.
    interface Save {
        /// Null to skip the commit.
        @Nullable CommittedState after(CommittedState previous, Directory files) throws IOException;
    }

    private final IndexingThreads threads;
    private final VerifiedDirectory files;
    private final Directory directory;
    private final IndexWriter writer;
    private final DocumentSets sets = new DocumentSets();
    private final Semaphore room = new Semaphore(QUEUE_BYTES_MAX);
    private volatile long durableIndex;
    private volatile boolean isClosing;

    // on the lane
    private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    private @Nullable TableView unchanged;

    // on the indexing threads, one at a time
    private CommittedState committed;
    private @Nullable DirectoryReader newest;
    // the vShards that have changed since `newest` was opened
    private final BitSet stale = new BitSet();

    /// Verifies and opens the last commit; what was written after it is dropped.
    GroupIndex(VerifiedDirectory files, IndexingThreads threads) throws IOException {
        this.files = files;
        this.threads = threads;
        directory = new NRTCachingDirectory(files, CACHED_MIB_MAX / 2, CACHED_MIB_MAX);
        try {
            files.verifyLastCommit();
            writer =
                    new IndexWriter(
                            directory,
                            new IndexWriterConfig(LuceneFields.ANALYZER)
                                    .setCodec(new IndexFormat())
                                    .setCommitOnClose(false)
                                    .setMergeScheduler(threads.newMergeScheduler())
                                    .setMaxFullFlushMergeWaitMillis(0));
        } catch (IOException | RuntimeException failure) {
            directory.close();
            throw failure;
        }
        Map<String, String> commit = new HashMap<>();
        writer.getLiveCommitData().forEach(entry -> commit.put(entry.getKey(), entry.getValue()));
        committed = new CommittedState(commit);
        try {
            committed.verify(files);
            StoredTerms.renew(writer, commit);
        } catch (IOException | RuntimeException failure) {
            IOUtils.closeWhileHandlingException(writer::rollback, directory);
            throw failure;
        }
        durableIndex = committed.index();
        threads.opened();
    }

    /// Reads what was committed beside the rows, before any work is queued.
    void load(Consumer<SnapshotReader> services, Consumer<Bytes> rules) {
        committed.load(files, services, rules);
    }

    long durableIndex() {
        return durableIndex;
    }

    /// Queues a change of rows, and waits if the queue is full.
    void change(int bytes, Work work) {
        if (unchanged != null) {
            unchanged.close();
            unchanged = null;
        }
        int permits = Math.min(bytes, QUEUE_BYTES_MAX);
        long change = threads.backlog().queued();
        room.acquireUninterruptibly(permits);
        var _ =
                queue(
                                open -> {
                                    open.getConfig().setRAMBufferSizeMB(threads.bufferMib());
                                    work.run(open);
                                })
                        .whenComplete((_, _) -> {
                            room.release(permits);
                            threads.backlog().indexed(change);
                        });
    }

    /// The work that applies changes.
    Work applying(List<TableChange> changes) {
        return open -> {
            for (TableChange change : changes) {
                RowDocuments.apply(change, open, this::find);
                switch (change) {
                    case TableChange.Put put -> markStale(put.rows());
                    case TableChange.Merge merge -> markStale(merge.rows());
                    case TableChange.Delete delete ->
                            delete.keys().forEach(key -> stale.set(Table.vshardOf(key).value()));
                    case TableChange.Purge purge -> stale.set(purge.below().vshard().value());
                    case TableChange.Clear clear -> stale.set(clear.vshard().value());
                    case TableChange.Floor _, TableChange.Declare _, TableChange.Expect _ -> {}
                }
            }
        };
    }

    private void markStale(List<Bytes> rows) {
        rows.forEach(row -> stale.set(Table.vshardOf(RowDocuments.keyOf(row)).value()));
    }

    /// The work that removes the rows of a vShard.
    Work removing(VShardId vshard) {
        return open -> {
            RowDocuments.remove(vshard, open);
            stale.set(vshard.value());
        };
    }

    /// The work that removes all rows.
    Work clearing() {
        return open -> {
            open.deleteAll();
            stale.set(0, VShardId.COUNT);
        };
    }

    private RowWalk.@Nullable Stored find(String table, String key) throws IOException {
        VShardId vshard = Table.vshardOf(key);
        DirectoryReader reader = newest == null || stale.get(vshard.value()) ? reopen() : newest;
        SegmentRows row = RowDocuments.find(reader, new Table(table, List.of(), ""), key);
        return row == null
                ? null
                : new RowWalk.Stored(vshard, row.declaration(), SegmentRows.copyOf(row.encoded()));
    }

    VerifiedDirectory files() {
        return files;
    }

    /// A view of all changes so far. Reopening takes milliseconds, so it is queued too.
    TableView view(Declarations declarations) {
        if (unchanged == null) {
            CompletableFuture<DirectoryReader> reader = new CompletableFuture<>();
            var _ =
                    queue(
                                    _ -> {
                                        DirectoryReader opened = reopen();
                                        opened.incRef();
                                        reader.complete(opened);
                                    })
                            .whenComplete((_, failure) -> {
                                if (failure != null) {
                                    reader.completeExceptionally(failure);
                                }
                            });
            unchanged = new TableView(reader, sets, declarations.frozen());
        }
        return unchanged.retain();
    }

    private DirectoryReader reopen() throws IOException {
        stale.clear();
        DirectoryReader before = newest;
        DirectoryReader opened =
                before == null
                        ? DirectoryReader.open(writer)
                        : DirectoryReader.openIfChanged(before, writer);
        if (opened == null) {
            return Objects.requireNonNull(before);
        }
        newest = opened;
        if (before != null) {
            before.decRef();
        }
        return opened;
    }

    /// Queues one commit of all changes so far, the applied index and the other state (rule R3).
    void commit(Save save) {
        var _ =
                queue(open -> {
                    CommittedState next = save.after(committed, files);
                    if (next != null) {
                        StoredTerms.commit(open, next.data());
                        committed = next;
                        durableIndex = next.index();
                        next.deleteOtherFiles(files);
                    }
                    if (newest != null) {
                        var _ = reopen(); // or it would keep the files of merged segments
                    }
                });
    }

    private CompletableFuture<Void> queue(Work work) {
        last =
                last.thenRunAsync(
                        () -> {
                            try {
                                if (isClosing) {
                                    throw new IOException("the index is closed");
                                }
                                work.run(writer);
                            } catch (IOException failure) {
                                throw new UncheckedIOException(failure);
                            }
                        },
                        threads);
        return last;
    }

    boolean isIdle() {
        return last.isDone();
    }

    /// Waits for the queued work.
    void await() {
        var _ = last.handle((_, _) -> true).join();
    }

    /// Why the index takes no more work; null if it does.
    @Nullable Throwable failure() {
        return last.isCompletedExceptionally() ? last.exceptionNow() : writer.getTragicException();
    }

    /// Drops what is not committed. Open views stay readable.
    @Override
    public void close() throws IOException {
        isClosing = true;
        await();
        if (unchanged != null) {
            unchanged.close();
        }
        threads.closed();
        DirectoryReader reader = newest;
        IOUtils.close(reader == null ? null : reader::decRef, writer::rollback, directory);
    }
}
