package dev.quorate.tables.store;

import dev.quorate.api.StorageFull;
import dev.quorate.internal.machine.GoneBack;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;
import org.apache.lucene.index.IndexFileNames;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;

/// The directory of one group's index.
record GroupFiles(Path path) {
    /// With less free space, a failed write counts as a full disk.
    private static final long FULL_BYTES = 32 << 20;

    /// Checks that the index has room to open.
    ///
    /// @throws StorageFull if not
    void requireRoom() {
        try {
            Files.createDirectories(path);
        } catch (IOException failure) {
            throw isFull(failure)
                    ? new StorageFull(path + " cannot be created", failure)
                    : new UncheckedIOException(failure);
        }
        if (path.toFile().getUsableSpace() < FULL_BYTES) {
            throw new StorageFull("the disk of " + path + " has less than 32 MiB free", null);
        }
    }

    private static boolean isFull(@Nullable Throwable failure) {
        return failure != null
                && (String.valueOf(failure.getMessage())
                                .matches("(?s).*(No space left|quota exceeded).*")
                        || isFull(failure.getCause()));
    }

    /// The exception for a failed index. Lucene has dropped what was not committed; after a full
    /// disk the log is replayed, and otherwise a snapshot must replace the replica.
    RuntimeException failed(Throwable failure) {
        return isFull(failure)
                ? new GoneBack("the disk of " + path + " was full")
                : new IllegalStateException("the index in " + path + " has failed", failure);
    }

    /// Deletes the index, its commits first: a crash leaves a whole index or none.
    void delete() {
        if (!Files.isDirectory(path)) {
            return;
        }
        try (Stream<Path> files = Files.list(path)) {
            for (Path file :
                    files.sorted(
                                    Comparator.comparing(one ->
                                            !one.getFileName()
                                                    .toString()
                                                    .startsWith(IndexFileNames.SEGMENTS)))
                            .toList()) {
                Files.delete(file);
            }
            Files.delete(path);
            IOUtils.fsync(path.toAbsolutePath().getParent(), /* isDir= */ true);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
