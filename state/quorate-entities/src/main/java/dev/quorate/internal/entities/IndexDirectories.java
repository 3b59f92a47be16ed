package dev.quorate.internal.entities;

import dev.quorate.internal.storage.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Removes the files of indexes. They are derived from rows, so a failure is only logged.
public final class IndexDirectories {
    private static final Logger LOG = LoggerFactory.getLogger(IndexDirectories.class);

    private IndexDirectories() {}

    /// Removes a directory with its content, if it exists.
    public static void remove(Path directory) {
        if (Files.isDirectory(directory)) {
            try {
                DurableFiles.deleteTree(directory);
            } catch (IOException failure) {
                LOG.warn("Cannot remove the indexes in {}: {}", directory, failure.toString());
            }
        }
    }
}
