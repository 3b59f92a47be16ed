package dev.quorate.internal.indexes;

import dev.quorate.types.GroupId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.lucene.index.MergeScheduler;
import org.apache.lucene.store.Directory;

/// The files, threads and clock of a node's indexes; a simulator has its own. Thread-safe.
public interface IndexEnvironment {
    /// The monotonic clock.
    long nanos();

    /// Runs a task on a thread that may block.
    void schedule(long delayNanos, Runnable task);

    /// How many tasks run at a time.
    default int threads() {
        return 1;
    }

    /// Identifies the whole program. After it has changed, indexes are compared in the background.
    String program();

    /// Opens the files of a group's indexes, and creates their directory.
    Directory open(GroupId group) throws IOException;

    /// Names that directory.
    Path pathOf(GroupId group);

    /// Removes that directory.
    void remove(GroupId group);

    /// The groups that have one.
    List<GroupId> stored();

    MergeScheduler newMergeScheduler();

    /// Sizes and times, which a simulator reduces to reach every stage with few keys.
    default Pace pace() {
        return Pace.REAL;
    }

    /// Sizes and times of the work.
    ///
    /// @param stepRows rows that one step reads for marks, and for a build
    /// @param lagMarks with more new marks, a query makes the indexes catch up
    /// @param lagNanos the same for their age, also after a write
    /// @param commitNanos between two commits
    /// @param changedMax a query that finds more changed keys does not use the index
    /// @param laneUnits the work of a bounded query in one group, counted in terms
    /// @param cacheBytes the memory of all [TermCache]s of a node, and that of its [EntityWrite]s
    record Pace(
            int stepRows,
            int lagMarks,
            long lagNanos,
            long commitNanos,
            int changedMax,
            int laneUnits,
            long cacheBytes) {
        /// The pace of a real node.
        public static final Pace REAL =
                new Pace(
                        8_192,
                        256,
                        1_000_000_000L,
                        10_000_000_000L,
                        32_768,
                        4_096,
                        Runtime.getRuntime().maxMemory() / 32);
    }

    /// Ends the threads, after the tasks that are due.
    default void close() {}
}
