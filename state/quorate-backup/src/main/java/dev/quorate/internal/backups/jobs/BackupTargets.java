package dev.quorate.internal.backups.jobs;

import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.objects.DirectoryStore;
import dev.quorate.internal.backups.objects.ObjectStore;
import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.internal.storage.files.DurableFiles.Readers;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/// Checks that a location suits backups, and handles the small files of directories.
final class BackupTargets {
    private BackupTargets() {}

    /// Tries all that backups and archives need of a location, which it creates durably.
    ///
    /// @throws BackupFailed if it lacks something
    static void probe(ObjectStore root) throws IOException {
        if (root instanceof DirectoryStore(Path directory)) {
            probe(directory);
            return;
        }
        String name = ".probe-" + UUID.randomUUID();
        boolean isConditional =
                root.create(name, Bytes.utf8("first")) && !root.create(name, Bytes.utf8("second"));
        try {
            root.delete(name);
        } catch (ObjectStore.Refused _) {
            // only the retention needs that right
        }
        if (!isConditional) {
            throw new BackupFailed(
                    "The server of %s ignores If-None-Match, so a paused node could overwrite files. Upgrade it, or use a directory."
                            .formatted(root));
        }
    }

    private static void probe(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory);
            DurableFiles.syncNameOf(directory);
        }
        try (UnfinishedBackup scratch = UnfinishedBackup.begin(directory)) {
            Path file = scratch.path().resolve("probe");
            String step = "write a file";
            try {
                try (FileChannel channel = DurableFiles.create(file, Readers.OWNER)) {
                    channel.write(ByteBuffer.allocate(1));
                    step = "fsync a file";
                    channel.force(false);
                    step = "append to a file after an fsync";
                    channel.write(ByteBuffer.allocate(1));
                    channel.force(false);
                }
                step = "rename a file";
                DurableFiles.rename(file, file.resolveSibling("renamed"));
            } catch (IOException | UnsupportedOperationException lacking) {
                throw new BackupFailed(
                        "The node cannot %s in %s: %s. Backups need a file system with free space, append, rename and file locks."
                                .formatted(step, directory, lacking.getMessage()));
            }
        }
    }

    /// The entries of a directory by name; none if it does not exist.
    static List<Path> list(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }

    /// Replaces a small file durably. After a crash it is there as a whole, or not at all.
    static void write(Path file, String text) throws IOException {
        DurableFiles.replace(file, Bytes.utf8(text), Readers.OWNER);
    }
}
