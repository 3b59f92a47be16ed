package dev.quorate.examples.strict;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.CopyOption;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// The rules for files of Windows, and the names without letter case of macOS. `StrictJdk` makes
/// this class a part of `java.base`, whose methods then first call the one here with the same name.
///
/// It is stricter than Windows in one point: no file that this process has open or mapped may be
/// deleted, replaced or renamed, however it was opened.
public final class StrictFileRules {
    /// Begins a line on standard error for each refusal, which the caller might swallow.
    public static final String REFUSED = "refused by the rules for files: ";

    private StrictFileRules() {}

    public static Set<String> supportedFileAttributeViews() {
        return Set.of("basic", "dos", "owner");
    }

    /// `FileChannel.open`.
    public static void open(
            Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        // Lucene leaves out the fsync of directories by the name of the system
        if (path.toFile().isDirectory() && !isCalledByLucene()) {
            throw refused(new AccessDeniedException(path + " is a directory"));
        }
        requireName(path, attributes);
    }

    public static void newByteChannel(
            Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        open(path, options, attributes);
    }

    public static void newOutputStream(Path path, OpenOption... options) throws IOException {
        requireName(path);
    }

    public static void createDirectory(Path path, FileAttribute<?>... attributes)
            throws IOException {
        requireName(path, attributes);
    }

    @SuppressWarnings("DoNotCallSuggester") // the patched JDK calls it
    public static void setPosixFilePermissions(Path path, Set<?> permissions) {
        throw refused(new UnsupportedOperationException("POSIX permissions of " + path));
    }

    public static void move(Path from, Path to, CopyOption... options) throws IOException {
        requireName(to);
        requireClosed(from);
        requireClosed(to);
    }

    public static void delete(Path path) throws IOException {
        // Lucene retries later
        if (!path.toFile().isDirectory() && !isCalledByLucene()) {
            requireClosed(path);
        }
    }

    public static void deleteIfExists(Path path) throws IOException {
        delete(path);
    }

    private static void requireName(Path path, FileAttribute<?>... attributes) throws IOException {
        if (attributes.length > 0) {
            throw refused(new UnsupportedOperationException(attributes[0].name() + " of " + path));
        }
        File file = path.toFile().getAbsoluteFile();
        String name = file.getName();
        if (file.exists() || file.getParentFile() == null) {
            return;
        }
        if (name.matches(
                "(?i).*[<>:\"\\\\|?*\\p{Cntrl}].*|.*[."
                        + " ]|(con|prn|aux|nul|com\\d|lpt\\d)(\\..*)?")) {
            throw refused(new FileSystemException(path + " has an illegal name"));
        }
        String[] others = file.getParentFile().list();
        for (String other : others == null ? new String[0] : others) {
            if (other.equalsIgnoreCase(name) && !other.equals(name)) {
                throw refused(
                        new FileSystemException(path + " differs only in case from " + other));
            }
        }
    }

    private static void requireClosed(Path path) throws IOException {
        String name = path.toFile().getCanonicalPath();
        for (String open : openFiles()) {
            if (open.equals(name) || open.startsWith(name + "/")) {
                throw refused(new AccessDeniedException(open + " is open"));
            }
        }
    }

    /// Also those of native libraries.
    private static List<String> openFiles() throws IOException {
        List<String> open = new ArrayList<>();
        for (File descriptor : new File("/proc/self/fd").listFiles()) {
            try {
                open.add(Files.readSymbolicLink(descriptor.toPath()).toString());
            } catch (IOException _) {
                // it was closed meanwhile
            }
        }
        try (FileInputStream maps = new FileInputStream("/proc/self/maps")) {
            for (String line :
                    new String(maps.readAllBytes(), StandardCharsets.UTF_8).split("\n", -1)) {
                open.add(line.substring(Math.max(0, line.indexOf('/'))));
            }
        }
        return open;
    }

    private static boolean isCalledByLucene() {
        return StackWalker.getInstance()
                .walk(frames ->
                        frames.anyMatch(
                                frame -> frame.getClassName().startsWith("org.apache.lucene.")));
    }

    private static <T extends Exception> T refused(T refusal) {
        System.err.println(REFUSED + refusal + " " + List.of(refusal.getStackTrace()));
        return refusal;
    }
}
