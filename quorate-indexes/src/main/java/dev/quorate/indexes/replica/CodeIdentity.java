package dev.quorate.indexes.replica;

import dev.quorate.mapping.TypeGraph;
import dev.quorate.node.json.PureFunctions;
import dev.quorate.types.Bytes;
import dev.quorate.types.Hash64;
import java.io.File;
import java.io.IOException;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/// Identifies the code from which the values of an index are derived (rule X10).
final class CodeIdentity {
    /// A class path with more files is not read, and counts as changed at each start.
    private static final int FILES_MAX = 200_000;

    private CodeIdentity() {}

    /// Computed at its first use, on an indexing thread.
    private static final class OfJvm {
        static final String PROGRAM =
                ofClassPath(
                        System.getProperty("java.class.path", "")
                                + File.pathSeparator
                                + System.getProperty("jdk.module.path", ""));
    }

    /// The hash of a stored type's classes, with those that are nested in them.
    static long ofClasses(Class<?> type) {
        Set<Class<?>> all = new HashSet<>();
        for (Class<?> one : TypeGraph.classesOf(type)) {
            all.add(one);
            // Kotlin's companions, builders, and the bodies of constants
            all.addAll(List.of(one.getDeclaredClasses()));
            Stream.of(one.isEnum() ? one.getEnumConstants() : new Object[0])
                    .forEach(constant -> all.add(constant.getClass()));
        }
        return all.stream()
                .mapToLong(one -> Hash64.of(Bytes.wrap(TypeGraph.classFileOf(one))))
                .sum();
    }

    /// The hash of the class that has the code of a function, and of the configuration that it
    /// reads. That of a lambda is in the class that declares it, or in another one of the same
    /// source file.
    static long ofFunction(Object function) {
        String configuration =
                function instanceof Serializable known ? PureFunctions.configurationOf(known) : "";
        return (configuration.isEmpty() ? 0 : Hash64.of(Bytes.utf8(configuration)))
                + Stream.concat(
                                Stream.of(function.getClass()),
                                Stream.of(function.getClass().getNestHost().getNestMembers()))
                        .distinct()
                        .mapToLong(one -> Hash64.of(Bytes.wrap(TypeGraph.classFileOf(one))))
                        .sum();
    }

    /// The hash of the JVM's version and of all its class files and jars.
    static String ofProgram() {
        return OfJvm.PROGRAM;
    }

    static String ofClassPath(String entries) {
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
