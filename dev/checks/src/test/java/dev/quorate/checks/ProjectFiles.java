package dev.quorate.checks;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The files of the checkout, without build results and hidden directories.
final class ProjectFiles {
    static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

    private ProjectFiles() {}

    static List<Path> endingWith(String suffix) throws IOException {
        List<Path> found = new ArrayList<>();
        collect(ROOT, suffix, found);
        return found;
    }

    private static void collect(Path directory, String suffix, List<Path> found)
            throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.sorted().toList()) {
                String name = entry.getFileName().toString();
                if (name.startsWith(".") || name.equals("target") || name.equals("node_modules")) {
                    continue;
                }
                if (Files.isDirectory(entry)) {
                    collect(entry, suffix, found);
                } else if (name.endsWith(suffix)) {
                    found.add(entry);
                }
            }
        }
    }

    /// A path with slashes, also on Windows.
    static String nameOf(Path path) {
        return path.toString().replace(File.separatorChar, '/');
    }
}
