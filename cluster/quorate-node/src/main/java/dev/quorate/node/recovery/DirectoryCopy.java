package dev.quorate.node.recovery;

import dev.quorate.internal.storage.files.DurableFiles;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.EnumSet;
import java.util.Set;

/// A copy of a node's directory within it, made before a recovery changes anything: the way back.
/// Files that are never changed in place are linked, not copied.
final class DirectoryCopy {
    private static final String PREFIX = "before-recovery-";
    private static final String UNFINISHED = ".new";
    private static final Set<String> LEFT_OUT =
            Set.of("snapshots", "recovery", "node.log", "node.pid", "node.lock", "lock", "LOCK");

    private DirectoryCopy() {}

    /// Copies the directory, unless the copy of this recovery is complete already.
    ///
    /// @return the copy
    static Path make(Path directory, long decidedMillis) throws IOException {
        Path root = directory.toRealPath();
        String name =
                PREFIX
                        + DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss")
                                .withZone(ZoneOffset.UTC)
                                .format(Instant.ofEpochMilli(decidedMillis));
        Path complete = root.resolve(name);
        if (!Files.exists(complete)) {
            Path unfinished = root.resolve(name + UNFINISHED);
            Files.walkFileTree(
                    root,
                    EnumSet.of(FileVisitOption.FOLLOW_LINKS),
                    Integer.MAX_VALUE,
                    new Copier(root, unfinished));
            DurableFiles.rename(unfinished, complete);
        }
        return complete;
    }

    /// Copies file by file.
    private static final class Copier extends SimpleFileVisitor<Path> {
        private final Path from;
        private final Path to;

        Copier(Path from, Path to) {
            this.from = from;
            this.to = to;
        }

        @Override
        public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes)
                throws IOException {
            String name = directory.getFileName().toString();
            boolean isLeftOut = LEFT_OUT.contains(name) || name.startsWith(PREFIX);
            if (isLeftOut && !directory.equals(from)) {
                return FileVisitResult.SKIP_SUBTREE;
            }
            Files.createDirectories(to.resolve(from.relativize(directory)));
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
                throws IOException {
            String name = file.getFileName().toString();
            Path target = to.resolve(from.relativize(file));
            if (LEFT_OUT.contains(name) || name.endsWith(".spare")) {
                return FileVisitResult.CONTINUE;
            }
            Files.deleteIfExists(target);
            boolean isImmutable = name.endsWith(".sst") || name.endsWith(".blob");
            if (!isImmutable || !isLinked(target, file)) {
                Files.copy(file, target, StandardCopyOption.COPY_ATTRIBUTES);
                DurableFiles.sync(target);
            }
            return FileVisitResult.CONTINUE;
        }

        /// Links a file, unless its directory is on another file system.
        private static boolean isLinked(Path target, Path file) {
            try {
                Files.createLink(target, file);
                return true;
            } catch (IOException | UnsupportedOperationException e) {
                return false;
            }
        }
    }
}
