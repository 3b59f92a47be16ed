package dev.quorate.tables.store;

import dev.quorate.tables.LuceneFields;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.FSDirectory;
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

    private static final String FORMAT = "1";
    private static final String FORMAT_KEY = "format";
    private static final String INDEX_KEY = "applied";
    private static final String STATE_KEY = "state";

    /// Work on an indexing thread.
    interface Work {
        void run(IndexWriter writer) throws IOException;
    }

    private final IndexingThreads threads;
    private final Directory directory;
    private final IndexWriter writer;
    private final DocumentSets sets = new DocumentSets();
    private final Semaphore room = new Semaphore(QUEUE_BYTES_MAX);
    private final Bytes openedState;
    private volatile long durableIndex;
    private volatile boolean isClosing;

    // on the lane
    private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);
    private @Nullable TableView unchanged;

    // on the indexing threads, one at a time
    private @Nullable DirectoryReader newest;

    /// Opens the last commit; what was written after it is dropped.
    GroupIndex(Path path, IndexingThreads threads) throws IOException {
        this.threads = threads;
        directory =
                new NRTCachingDirectory(FSDirectory.open(path), CACHED_MIB_MAX / 2, CACHED_MIB_MAX);
        try {
            writer =
                    new IndexWriter(
                            directory,
                            new IndexWriterConfig(LuceneFields.ANALYZER)
                                    .setCodec(new IndexFormat())
                                    .setCommitOnClose(false)
                                    .setMaxFullFlushMergeWaitMillis(0));
        } catch (IOException | RuntimeException failure) {
            directory.close();
            throw failure;
        }
        Map<String, String> commit = new HashMap<>();
        writer.getLiveCommitData().forEach(entry -> commit.put(entry.getKey(), entry.getValue()));
        if (!commit.getOrDefault(FORMAT_KEY, FORMAT).equals(FORMAT)) {
            IOUtils.close(writer::rollback, directory);
            throw new IOException(
                    path
                            + " has format "
                            + commit.get(FORMAT_KEY)
                            + "; start the node with a newer release");
        }
        durableIndex = Long.parseLong(commit.getOrDefault(INDEX_KEY, "0"));
        openedState = Bytes.wrap(Base64.getDecoder().decode(commit.getOrDefault(STATE_KEY, "")));
        threads.opened();
    }

    /// What was committed beside the rows; empty for a new index.
    Bytes openedState() {
        return openedState;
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
        room.acquireUninterruptibly(permits);
        var _ =
                queue(
                                open -> {
                                    open.getConfig().setRAMBufferSizeMB(threads.bufferMib());
                                    work.run(open);
                                })
                        .whenComplete((_, _) -> room.release(permits));
    }

    /// A view of all changes so far. Reopening takes milliseconds, so it is queued too.
    TableView view() {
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
            unchanged = new TableView(reader, sets);
        }
        return unchanged.retain();
    }

    private DirectoryReader reopen() throws IOException {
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
    ///
    /// @param state gives null to leave the commit out
    void commit(long index, Supplier<@Nullable Bytes> state) {
        var _ =
                queue(open -> {
                    Bytes other = state.get();
                    if (other != null) {
                        open.setLiveCommitData(
                                Map.of(
                                                FORMAT_KEY,
                                                FORMAT,
                                                INDEX_KEY,
                                                Long.toString(index),
                                                STATE_KEY,
                                                Base64.getEncoder()
                                                        .encodeToString(other.toByteArray()))
                                        .entrySet());
                        open.commit();
                        durableIndex = index;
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
