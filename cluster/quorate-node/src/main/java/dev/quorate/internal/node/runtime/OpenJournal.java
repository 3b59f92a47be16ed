package dev.quorate.internal.node.runtime;

import dev.quorate.internal.storage.Disk.DiskFull;
import dev.quorate.internal.storage.Disk.StorageFailure;
import dev.quorate.internal.storage.FileDisk;
import dev.quorate.internal.storage.Journal;
import dev.quorate.internal.storage.JournalOptions;
import dev.quorate.node.directory.StartRefused;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An open journal and the lock on its directory.
///
/// @param release unlocks the directory; called after the journal was closed
/// @param forces durations of its forced writes
public record OpenJournal(Journal journal, Runnable release, DurationRecorder forces) {
    private static final Logger LOG = LoggerFactory.getLogger(OpenJournal.class);

    /// Recovers the journal in a directory. Damage does not prevent opening: it is logged, and the
    /// affected replicas are in quarantine.
    ///
    /// @param quotaBytes maximum size of its files
    /// @throws StartRefused if it is in use, cannot be read, or the disk is full
    public static OpenJournal open(Path directory, long quotaBytes, JournalOptions options) {
        FileDisk disk = null;
        try {
            disk = FileDisk.open(directory, quotaBytes);
            DurationRecorder forces = new DurationRecorder();
            Journal journal = Journal.open(new TimedDisk(disk, forces), options);
            journal.damages().forEach(damage -> LOG.error("{}", damage.sentence()));
            return new OpenJournal(journal, disk::close, forces);
        } catch (StorageFailure | DiskFull failure) {
            if (disk != null) {
                disk.close();
            }
            throw new StartRefused(
                    "the journal in " + directory + " cannot be opened: " + failure.getMessage(),
                    failure);
        }
    }

    /// Closes the journal; a failure is logged, because everything acknowledged is durable.
    public void close() {
        try {
            journal.close();
        } catch (RuntimeException failure) {
            LOG.warn("Journal did not close cleanly", failure);
        } finally {
            release.run();
        }
    }
}
