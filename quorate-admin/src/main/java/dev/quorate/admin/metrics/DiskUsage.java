package dev.quorate.admin.metrics;

import dev.quorate.node.directory.NodeDirectory;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/// Size of a node's files, and the free space beside them. In bytes.
///
/// @param parts by directory, in a fixed order
/// @param freeBytes usable space of the file system; 0 if it cannot be read
public record DiskUsage(List<Part> parts, long freeBytes) {
    /// The files in one of the node's directories.
    record Part(String name, long bytes) {}

    public DiskUsage {
        parts = List.copyOf(parts);
    }

    /// Measures the directory of a node; reads the size of each file.
    public static DiskUsage of(Path directory) {
        NodeDirectory files = new NodeDirectory(directory);
        return new DiskUsage(
                List.of(
                        new Part("journal", bytes(files.journal())),
                        new Part("data", bytes(files.data())),
                        new Part("snapshots", bytes(files.snapshots())),
                        new Part("states", bytes(files.states()))),
                freeBytes(directory));
    }

    /// Size of the state of all replicas, without logs and snapshots.
    public long replicaBytes() {
        return parts.stream()
                .filter(part -> part.name().equals("data") || part.name().equals("states"))
                .mapToLong(Part::bytes)
                .sum();
    }

    /// Usable space of the file system with a directory; 0 if it cannot be read.
    public static long freeBytes(Path directory) {
        try {
            return Files.getFileStore(directory).getUsableSpace();
        } catch (IOException unknown) {
            return 0;
        }
    }

    private static long bytes(Path directory) {
        AtomicLong sum = new AtomicLong();
        try {
            Files.walkFileTree(
                    directory,
                    new SimpleFileVisitor<>() {
                        @Override
                        public FileVisitResult visitFile(
                                Path file, BasicFileAttributes attributes) {
                            sum.addAndGet(attributes.size());
                            return FileVisitResult.CONTINUE;
                        }

                        @Override
                        public FileVisitResult visitFileFailed(Path file, IOException deleted) {
                            return FileVisitResult.CONTINUE;
                        }
                    });
        } catch (IOException unreadable) {
            // a directory was deleted meanwhile; the sum has the files that were found
        }
        return sum.get();
    }
}
