package dev.quorate.internal.admin.files;

import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.internal.types.PrintableText;
import dev.quorate.node.config.QuorateConfig;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.jspecify.annotations.Nullable;

/// Explains failures of the file system.
public final class FileErrors {
    private FileErrors() {}

    /// The explanation; null for another kind of failure.
    public static @Nullable String sentence(Throwable failure) {
        return switch (failure) {
            case FileSystemException file -> file.getFile() + " " + cause(file) + ".";
            case InvalidPathException path ->
                    ("The path \"%s\" cannot be used (%s). If it contains letters such as é or 日,"
                                    + " run the command with LC_ALL=C.UTF-8.")
                            .formatted(path.getInput(), path.getReason());
            default -> null;
        };
    }

    /// For a file in the directory of a node that belongs to this process's user: the command that
    /// returns the file to that user, after a space. Otherwise empty.
    public static String ownerRemedy(Path file) {
        String user = System.getProperty("user.name");
        for (Path at = file.toAbsolutePath(); at != null; at = at.getParent()) {
            try {
                if (Files.getOwner(at).getName().equals(user)
                        && Files.exists(at.resolve(QuorateConfig.FILE))) {
                    return " If the node was started as another user, run as root: chown -R %s %s"
                            .formatted(user, PrintableText.shellWord(at.toString()));
                }
            } catch (IOException | UnsupportedOperationException _) {
                // the directory above may be readable
            }
        }
        return "";
    }

    private static String cause(FileSystemException failure) {
        return switch (failure) {
            case AccessDeniedException _ ->
                    "cannot be used: permission denied%s; the process runs as %s"
                            .formatted(
                                    owner(Path.of(failure.getFile())),
                                    System.getProperty("user.name"));
            case NoSuchFileException _ -> "does not exist";
            case FileAlreadyExistsException _ -> "exists and is not a directory";
            case NotDirectoryException _ -> "is not a directory";
            default -> "cannot be used: " + failure.getReason();
        };
    }

    /// The owner and mode of a file, or of the nearest directory above it that is readable.
    private static String owner(Path file) {
        for (Path at = file.toAbsolutePath();
                at != null && DurableFiles.isPosix(at);
                at = at.getParent()) {
            try {
                return ", %s belongs to %s with the mode %s"
                        .formatted(
                                at,
                                Files.getOwner(at).getName(),
                                PosixFilePermissions.toString(DurableFiles.permissionsOf(at)));
            } catch (IOException | UnsupportedOperationException hidden) {
                // the directory above may be readable
            }
        }
        return "";
    }
}
