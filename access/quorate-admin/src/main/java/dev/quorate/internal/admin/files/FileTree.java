package dev.quorate.internal.admin.files;

import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Operations on whole directories.
public final class FileTree {
    private FileTree() {}

    /// The regular files in a directory and below it, also behind links. Files that disappear
    /// meanwhile, as those of a running node do, and directories that cannot be read are left out.
    public static SortedMap<Path, BasicFileAttributes> files(Path tree) {
        SortedMap<Path, BasicFileAttributes> found = new TreeMap<>();
        try {
            Files.walkFileTree(
                    tree,
                    Set.of(FileVisitOption.FOLLOW_LINKS),
                    Integer.MAX_VALUE,
                    new SimpleFileVisitor<>() {
                        @Override
                        public FileVisitResult visitFile(
                                Path file, BasicFileAttributes attributes) {
                            if (attributes.isRegularFile()) {
                                found.put(file, attributes);
                            }
                            return FileVisitResult.CONTINUE;
                        }

                        @Override
                        public FileVisitResult visitFileFailed(Path file, IOException failure) {
                            return FileVisitResult.CONTINUE;
                        }
                    });
        } catch (IOException unreadable) {
            // the result has the files that were found before
        }
        return found;
    }
}
