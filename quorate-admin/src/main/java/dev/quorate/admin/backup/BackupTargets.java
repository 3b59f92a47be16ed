package dev.quorate.admin.backup;

import dev.quorate.node.backup.BackupFailed;
import dev.quorate.types.ClusterId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// What is done to a directory for backups before and after a backup.
final class BackupTargets {
    private BackupTargets() {}

    /// Creates the directory durably, and tries all that backups and archives need of its file
    /// system.
    ///
    /// @throws BackupFailed if it lacks something
    static void probe(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory);
            BackupDirectory.force(directory.resolveSibling(""));
        }
        try (UnfinishedBackup scratch = UnfinishedBackup.begin(directory)) {
            Path file = scratch.emptied().path().resolve("probe");
            String step = "write a file";
            try (FileChannel channel =
                    FileChannel.open(
                            file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
                channel.write(ByteBuffer.allocate(1));
                step = "fsync a file";
                channel.force(false);
                step = "append to a file after an fsync";
                channel.write(ByteBuffer.allocate(1));
                channel.force(false);
                step = "rename a file";
                Files.move(file, file.resolveSibling("renamed"), StandardCopyOption.ATOMIC_MOVE);
            } catch (IOException | UnsupportedOperationException lacking) {
                throw new BackupFailed(
                        "The node cannot %s in %s: %s. Backups need a file system with free space, append, rename and file locks."
                                .formatted(step, directory, lacking.getMessage()));
            }
        }
    }

    /// When the latest intact backup was complete; the epoch if there is none.
    static Instant latest(Path directory) throws IOException {
        for (BackupDirectory backup : BackupDirectory.in(directory).reversed()) {
            if (backup.describedIfIntact() != null) {
                return Files.getLastModifiedTime(backup.path()).toInstant();
            }
        }
        return Instant.EPOCH;
    }

    /// Deletes all but the latest backups of a cluster. Damaged ones neither count nor are deleted.
    ///
    /// @return how many were deleted
    static int keepLatest(Path directory, ClusterId cluster, int keep) throws IOException {
        List<Path> own = new ArrayList<>();
        for (BackupDirectory backup : BackupDirectory.in(directory)) {
            BackupDirectory.Content content = backup.describedIfIntact();
            if (content != null && content.cluster().equals(cluster.toString())) {
                own.add(backup.path());
            }
        }
        List<Path> old = own.subList(0, Math.max(0, own.size() - keep));
        for (Path one : old) {
            // after a kill, what is left has a temporary name
            try (UnfinishedBackup trash = UnfinishedBackup.begin(directory)) {
                Files.move(
                        one, trash.emptied().path().resolve("old"), StandardCopyOption.ATOMIC_MOVE);
            }
        }
        return old.size();
    }
}
