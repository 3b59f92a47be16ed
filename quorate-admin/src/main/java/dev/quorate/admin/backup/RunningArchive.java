package dev.quorate.admin.backup;

import dev.quorate.node.Scheduler;
import dev.quorate.node.archive.ArchiveDrain;
import dev.quorate.node.archive.ArchivePlan;
import dev.quorate.node.archive.StoredBackup;
import dev.quorate.node.backup.BackupFailed;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One node's part in an archive of changes, until it is closed. Thread-safe.
interface RunningArchive extends AutoCloseable {
    /// After a start the node compares its clock with others. Until then it may be wrong, and so
    /// would be the times in the archive.
    Duration CLOCK_COMPARED = Duration.ofSeconds(5);

    /// How long to wait for a replica that has changes.
    Duration REPLICA_WAIT = Duration.ofSeconds(15);

    /// Half of the memory for changes on their way to the archive.
    long BYTES_MAX = Runtime.getRuntime().maxMemory() / 8;

    /// Its id is empty for an archive of this node, before cluster version 4.
    ArchivePlan plan();

    /// Whether this node has the archive's directory.
    boolean isHere() throws IOException;

    /// Creates the directory again, if it does not exist any more.
    void create();

    /// A position before everything that is written from now on; empty while there is none.
    String start() throws IOException;

    /// A backup is complete that begins at a position.
    void backedUp(StoredBackup complete, String start);

    ArchiveProgress progress();

    /// See [ArchiveDrain]; null for an archive before cluster version 5.
    default ArchiveDrain.@Nullable Result drain(Duration limit) {
        return null;
    }

    /// Waits until changes are recorded.
    ///
    /// @throws BackupFailed if that lasts too long
    default void awaitStart() throws IOException {
        long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (start().isEmpty()) {
            if (System.nanoTime() - endNanos >= 0) {
                throw new BackupFailed(
                        "the archive of changes has not begun yet, and will try again: "
                                + progress().problem());
            }
            Scheduler.system().sleep(TimeUnit.MILLISECONDS.toNanos(200));
        }
    }

    /// Ends the archive after its present round, or without it if a group does not answer.
    @Override
    void close();
}
