package dev.quorate.internal.indexes;

import dev.quorate.internal.entities.ClassPathHash;
import dev.quorate.internal.entities.IndexDirectories;
import dev.quorate.types.GroupId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.lucene.index.ConcurrentMergeScheduler;
import org.apache.lucene.index.MergeScheduler;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.FSDirectory;

/// The indexes of a real node: a directory for each group, and two threads that end when idle.
final class IndexDisk implements IndexEnvironment {
    private static final int IDLE_SECONDS = 30;
    private static final int CLOSE_SECONDS = 30;

    private final Path directory;
    private final String start;
    private final ScheduledThreadPoolExecutor threads;

    /// @param hasFunctions whether a column is computed. A setting or a captured value may have
    ///   changed it, so each start counts as another program
    IndexDisk(Path directory, boolean hasFunctions) {
        start = hasFunctions ? UUID.randomUUID().toString() : "";
        this.directory = directory;
        // at least two, since a commit waits for the disk
        threads =
                new ScheduledThreadPoolExecutor(
                        Math.max(2, Runtime.getRuntime().availableProcessors() / 4),
                        Thread.ofPlatform().name("quorate-indexing-", 0).daemon().factory(),
                        new ThreadPoolExecutor.DiscardPolicy());
        threads.setKeepAliveTime(IDLE_SECONDS, TimeUnit.SECONDS);
        threads.allowCoreThreadTimeOut(true);
        threads.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    @Override
    public String program() {
        return start.isEmpty() ? ClassPathHash.ofProgram() : ClassPathHash.ofProgram() + start;
    }

    @Override
    public long nanos() {
        return System.nanoTime();
    }

    @Override
    public void schedule(long delayNanos, Runnable task) {
        var _ = threads.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public int threads() {
        return threads.getCorePoolSize();
    }

    @Override
    public Directory open(GroupId group) throws IOException {
        return FSDirectory.open(pathOf(group));
    }

    @Override
    public Path pathOf(GroupId group) {
        return directory.resolve(group.toString());
    }

    @Override
    public void remove(GroupId group) {
        IndexDirectories.remove(pathOf(group));
    }

    @Override
    public List<GroupId> stored() {
        try (Stream<Path> groups = Files.list(directory)) {
            return groups.map(path -> path.getFileName().toString())
                    .filter(name -> name.matches("g\\d{1,18}"))
                    .map(name -> new GroupId(Long.parseLong(name.substring(1))))
                    .toList();
        } catch (IOException _) {
            return List.of(); // opening an index reports what is wrong with the directory
        }
    }

    @Override
    public MergeScheduler newMergeScheduler() {
        return new ConcurrentMergeScheduler() {
            @Override
            protected void handleMergeException(Throwable failure) {
                // the writer has closed, and its next step reports the cause
            }
        };
    }

    @Override
    public void close() {
        threads.shutdown();
        try {
            var _ = threads.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
