package dev.quorate.internal.entities;

import dev.quorate.internal.types.Hash64;
import dev.quorate.types.Bytes;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLClassLoader;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Iterator;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/// Identifies a whole program by its files (rules V5 and X10).
public final class ClassPathHash {
    /// A class path with more files is not read, and counts as changed at each start.
    private static final int FILES_MAX = 200_000;

    private ClassPathHash() {}

    /// Computed at its first use.
    private static final class OfJvm {
        static final String PROGRAM =
                ofClassPath(
                        System.getProperty("java.class.path", "")
                                + File.pathSeparator
                                + System.getProperty("jdk.module.path", ""));
    }

    /// The hash of the JVM's program, and of what other loaders add for some classes.
    static String ofProgramWith(Collection<Class<?>> classes) {
        Set<String> entries = new TreeSet<>();
        for (Class<?> type : classes) {
            for (ClassLoader loader = type.getClassLoader();
                    loader instanceof URLClassLoader own;
                    loader = loader.getParent()) {
                Stream.of(own.getURLs())
                        .filter(url -> url.getProtocol().equals("file"))
                        .forEach(url ->
                                entries.add(
                                        URLDecoder.decode(
                                                url.getPath().replace("+", "%2B"),
                                                StandardCharsets.UTF_8)));
            }
        }
        return ofProgram() + ofClassPath(String.join(File.pathSeparator, entries));
    }

    /// The hash of the JVM's version and of all its class files and jars.
    public static String ofProgram() {
        return OfJvm.PROGRAM;
    }

    public static String ofClassPath(String entries) {
        long hash = Hash64.of(Bytes.utf8(Runtime.version().toString()));
        try {
            for (String entry : entries.split(File.pathSeparator, -1)) {
                if (!entry.isEmpty() && Files.exists(Path.of(entry))) {
                    hash = Hash64.of(hash, ofEntry(Path.of(entry)));
                }
            }
            return Long.toHexString(hash);
        } catch (IOException | UncheckedIOException | InvalidPathException _) {
            return UUID.randomUUID().toString();
        }
    }

    private static long ofEntry(Path entry) throws IOException {
        long hash = 0;
        int count = 0;
        try (Stream<Path> all = Files.walk(entry, FileVisitOption.FOLLOW_LINKS)) {
            for (Iterator<Path> files = all.iterator(); files.hasNext(); ) {
                Path file = files.next();
                if (++count > FILES_MAX) {
                    throw new IOException(entry + " has too many files");
                }
                if (file.toString().endsWith(".class")) {
                    hash += Hash64.of(Bytes.wrap(Files.readAllBytes(file)));
                } else if (file.toString().endsWith(".jar")
                        || (file.equals(entry) && Files.isRegularFile(file))) {
                    hash += ofJar(file);
                }
            }
        }
        return hash;
    }

    /// A jar lists the checksums of its files, so it need not be read.
    private static long ofJar(Path jar) throws IOException {
        try (ZipFile zip = new ZipFile(jar.toFile())) {
            return zip.stream()
                    .mapToLong(one -> Hash64.of(one.getName().hashCode(), one.getCrc()))
                    .sum();
        }
    }
}
