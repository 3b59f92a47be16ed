package dev.quorate.internal.storage.files;

import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryFlag;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Creates, syncs, replaces and deletes files. It is the only class that depends on the rules of
/// the operating system for these operations.
///
/// Windows has access control lists instead of POSIX permissions, cannot fsync a directory, and
/// refuses to replace a file or to rename a directory while a file in question is open.
public final class DurableFiles {
    /// The JDK keeps a direct buffer of the size of each write.
    private static final int WRITE_BYTES_MAX = 1 << 20;

    /// On Windows, a rename waits for a second for readers, such as a virus scanner.
    private static final int RENAME_RETRIES = 50;

    private static final long RENAME_PAUSE_NANOS = 20_000_000;

    /// Who may read a new file.
    public enum Readers {
        OWNER,
        ALL
    }

    private DurableFiles() {}

    /// Whether a path is in a file system with the rules of POSIX.
    public static boolean isPosix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    private static FileAttribute<?>[] mode(Path path, String permissions) {
        return isPosix(path)
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }

    /// Opens a file that does not exist yet, for writing.
    public static FileChannel create(Path file, Readers readers) throws IOException {
        FileChannel channel =
                FileChannel.open(
                        file,
                        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                        mode(file, readers == Readers.OWNER ? "rw-------" : "rw-r--r--"));
        if (readers == Readers.OWNER && !isPosix(file)) {
            try {
                restrictToOwner(file);
            } catch (IOException failure) {
                channel.close();
                throw failure;
            }
        }
        return channel;
    }

    /// Creates a directory that only its owner may enter, and the missing ones above it, unless it
    /// exists.
    public static void createPrivateDirectory(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            Path parent = parentOf(directory);
            if (!Files.isDirectory(parent)) {
                Files.createDirectories(parent);
            }
            // unlike createDirectory, this accepts one that another thread has just created
            Files.createDirectories(directory, mode(directory, "rwx------"));
            if (!isPosix(directory)) {
                restrictToOwner(directory);
            }
        }
    }

    /// Takes all rights from other users. It does nothing in a file system without rights.
    public static void restrictToOwner(Path path) throws IOException {
        boolean isDirectory = Files.isDirectory(path);
        if (isPosix(path)) {
            setPermissions(
                    path, PosixFilePermissions.fromString(isDirectory ? "rwx------" : "rw-------"));
            return;
        }
        AclFileAttributeView acl = Files.getFileAttributeView(path, AclFileAttributeView.class);
        if (acl != null) {
            acl.setAcl(
                    List.of(
                            AclEntry.newBuilder()
                                    .setType(AclEntryType.ALLOW)
                                    .setPrincipal(acl.getOwner())
                                    .setPermissions(EnumSet.allOf(AclEntryPermission.class))
                                    .setFlags(
                                            isDirectory
                                                    ? Set.of(
                                                            AclEntryFlag.FILE_INHERIT,
                                                            AclEntryFlag.DIRECTORY_INHERIT)
                                                    : Set.of())
                                    .build()));
        }
    }

    /// The POSIX permissions of a file; none in a file system without them.
    public static Set<PosixFilePermission> permissionsOf(Path path) throws IOException {
        return isPosix(path) ? Files.getPosixFilePermissions(path) : Set.of();
    }

    /// Sets the POSIX permissions of a file, if its file system has them.
    public static void setPermissions(Path path, Set<PosixFilePermission> permissions)
            throws IOException {
        if (isPosix(path)) {
            Files.setPosixFilePermissions(path, permissions);
        }
    }

    /// Writes a file that does not exist yet, and fsyncs it. Its name is durable only after a
    /// [#sync] of its directory.
    public static void writeNew(Path file, Bytes content, Readers readers) throws IOException {
        try (FileChannel out = create(file, readers)) {
            for (int at = 0; at < content.length(); ) {
                at +=
                        out.write(
                                content.asBuffer()
                                        .slice(
                                                at,
                                                Math.min(WRITE_BYTES_MAX, content.length() - at)));
            }
            out.force(true);
        }
    }

    /// Writes or replaces a file durably. After a crash it has the old content or the new one.
    public static void replace(Path file, Bytes content, Readers readers) throws IOException {
        Path fresh = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(fresh);
        try {
            writeNew(fresh, content, readers);
            rename(fresh, file);
        } finally {
            Files.deleteIfExists(fresh);
        }
        syncNameOf(file);
    }

    /// Renames a file or directory atomically, and replaces a file with the new name. This process
    /// must have closed both, and all files in a directory.
    public static void rename(Path from, Path to) throws IOException {
        for (int retries = isPosix(from) ? 0 : RENAME_RETRIES; ; retries--) {
            try {
                Files.move(
                        from,
                        to,
                        StandardCopyOption.ATOMIC_MOVE,
                        StandardCopyOption.REPLACE_EXISTING);
                return;
            } catch (AccessDeniedException inUse) {
                if (retries == 0) {
                    throw inUse;
                }
                LockSupport.parkNanos(RENAME_PAUSE_NANOS);
            }
        }
    }

    /// Makes the content of a file, or the names in a directory, durable.
    public static void sync(Path path) throws IOException {
        // Windows flushes only a file that is open for writing
        try (FileChannel channel =
                isPosix(path) || Files.isDirectory(path)
                        ? openForSync(path)
                        : FileChannel.open(path, StandardOpenOption.WRITE)) {
            if (channel != null) {
                channel.force(true);
            }
        }
    }

    /// Makes the creation, renaming or deletion of a file or directory durable.
    public static void syncNameOf(Path path) throws IOException {
        sync(parentOf(path));
    }

    private static Path parentOf(Path path) {
        Path absolute = path.toAbsolutePath();
        Path parent = absolute.getParent();
        return parent == null ? absolute : parent;
    }

    /// Opens a directory, so that its names can be synced when no file descriptor is left.
    ///
    /// @return null on Windows, where the file system's own log keeps changes of names in order
    public static @Nullable FileChannel openForSync(Path directory) throws IOException {
        return isPosix(directory) ? FileChannel.open(directory, StandardOpenOption.READ) : null;
    }

    /// Deletes a file durably, if it exists.
    public static void delete(Path file) throws IOException {
        Files.deleteIfExists(file);
        syncNameOf(file);
    }

    /// Deletes a file, or a directory with its content. It need not exist, and files may disappear
    /// meanwhile.
    public static void deleteTree(Path tree) throws IOException {
        Files.walkFileTree(
                tree,
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                            throws IOException {
                        Files.deleteIfExists(file);
                        return FileVisitResult.CONTINUE;
                    }

                    @Override
                    public FileVisitResult visitFileFailed(Path file, IOException failure)
                            throws IOException {
                        if (failure instanceof NoSuchFileException) {
                            return FileVisitResult.CONTINUE;
                        }
                        throw failure;
                    }

                    @Override
                    public FileVisitResult postVisitDirectory(
                            Path directory, @Nullable IOException failure) throws IOException {
                        if (failure != null) {
                            throw failure;
                        }
                        Files.deleteIfExists(directory);
                        return FileVisitResult.CONTINUE;
                    }
                });
    }
}
