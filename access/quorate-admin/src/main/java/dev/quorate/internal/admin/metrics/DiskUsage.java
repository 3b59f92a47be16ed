package dev.quorate.internal.admin.metrics;

import dev.quorate.internal.admin.files.FileTree;
import dev.quorate.internal.node.directory.NodeDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;

/// Size of a node's files, and the free space beside them. In bytes.
///
/// @param parts by directory, in a fixed order
/// @param freeBytes usable space of the fullest file system; 0 if it cannot be read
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

    /// Usable space of the fullest file system of a node's directory; 0 if it cannot be read.
    public static long freeBytes(Path directory) {
        try {
            return Files.getFileStore(new NodeDirectory(directory).fullestVolume())
                    .getUsableSpace();
        } catch (IOException unknown) {
            return 0;
        }
    }

    private static long bytes(Path directory) {
        return FileTree.files(directory).values().stream()
                .mapToLong(BasicFileAttributes::size)
                .sum();
    }
}
