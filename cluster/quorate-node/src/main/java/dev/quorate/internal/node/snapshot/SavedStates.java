package dev.quorate.internal.node.snapshot;

import dev.quorate.internal.storage.Disk.StorageFailure;
import dev.quorate.internal.storage.FileDisk;
import dev.quorate.internal.storage.snapshot.StateFiles;
import dev.quorate.internal.transport.link.Background;
import dev.quorate.node.directory.StartRefused;
import dev.quorate.types.GroupId;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The open files with the states of machines that keep no files themselves, and the thread that
/// writes them.
public record SavedStates(StateFiles files, FileDisk disk, ExecutorService writer) {
    private static final Logger LOG = LoggerFactory.getLogger(SavedStates.class);

    /// Opens the files in a directory, and deletes those of groups that are not hosted.
    ///
    /// @throws StartRefused if the directory is in use or cannot be read
    public static SavedStates open(Path directory, List<GroupId> hosted) {
        FileDisk disk = null;
        try {
            disk = FileDisk.ofReplaceable(directory);
            ExecutorService writer =
                    Executors.newSingleThreadExecutor(Background.threads("quorate-state"));
            StateFiles files = StateFiles.open(disk, hosted, writer);
            files.onFailure((group, cause) ->
                    LOG.error("Save of {} failed; its log is kept", group, cause));
            return new SavedStates(files, disk, writer);
        } catch (StorageFailure failure) {
            if (disk != null) {
                disk.close();
            }
            throw new StartRefused(
                    "the saved states in "
                            + directory
                            + " cannot be opened: "
                            + failure.getMessage(),
                    failure);
        }
    }

    /// Cancels running saves and releases the directory.
    public void close() {
        files.stop();
        writer.close();
        disk.close();
    }
}
