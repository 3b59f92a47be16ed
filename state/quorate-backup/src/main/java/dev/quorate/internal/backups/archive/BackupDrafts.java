package dev.quorate.internal.backups.archive;

import dev.quorate.internal.backups.objects.ObjectStore;
import dev.quorate.types.Bytes;
import java.io.Closeable;
import java.io.IOException;

/// How backups come into being and end in a location, so that no reader takes a part of one for a
/// backup. Methods block. Thread-safe.
public interface BackupDrafts {
    /// A backup while it is written. Closing it before [#publish] deletes it.
    interface Draft extends Closeable {
        /// Adds a file durably. Thread-safe.
        void write(String name, Bytes content) throws IOException;

        /// Adds a file of an earlier backup without copying it.
        ///
        /// @return false if that is not possible
        default boolean link(String name, StoredBackup earlier, String earlierName) {
            return false;
        }

        /// Completes the backup.
        ///
        /// @return its files
        ObjectStore publish(Bytes description) throws IOException;
    }

    /// Begins a backup, with a name after the present time.
    Draft begin() throws IOException;

    /// Whether [Draft#link] can succeed.
    boolean links();

    /// Whether some node seems to be writing a backup.
    boolean isWritten() throws IOException;

    /// Whether a backup that has begun may still become complete.
    boolean mayComplete() throws IOException;

    /// Deletes what killed processes have left.
    void deleteAbandoned() throws IOException;

    /// Deletes a complete backup.
    void delete(StoredBackup backup) throws IOException;
}
