package dev.quorate.node.json;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.reflect.Modifier;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Finds the subclasses of a type whose JSON names them by their class names, so that no annotation
/// lists them. It searches the jar or directory of the type.
final class Subclasses {
    private Subclasses() {}

    /// The subclasses that can have instances, sorted by name; none if the type's files cannot be
    /// listed.
    static List<Class<?>> of(Class<?> type) {
        CodeSource source = type.getProtectionDomain().getCodeSource();
        if (source == null || CodeHash.isLibrary(type)) {
            return List.of();
        }
        Map<String, List<String>> children = new HashMap<>();
        try {
            Path place = Path.of(source.getLocation().toURI());
            if (Files.isDirectory(place)) {
                read(place, children);
            } else {
                try (FileSystem jar = FileSystems.newFileSystem(place)) {
                    read(jar.getPath("/"), children);
                }
            }
            SortedMap<String, Class<?>> found = new TreeMap<>();
            collect(type, children, found);
            return found.values().stream()
                    .filter(one ->
                            !Modifier.isAbstract(one.getModifiers())
                                    && one.getCanonicalName() != null)
                    .toList();
        } catch (IOException
                | URISyntaxException
                | ClassNotFoundException
                | LinkageError
                | RuntimeException _) {
            return List.of();
        }
    }

    private static void read(Path root, Map<String, List<String>> children) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(one -> one.toString().endsWith(".class")).toList()) {
                ClassModel model = ClassFile.of().parse(file);
                Stream.concat(model.superclass().stream(), model.interfaces().stream())
                        .forEach(parent ->
                                children.computeIfAbsent(nameOf(parent), _ -> new ArrayList<>())
                                        .add(nameOf(model.thisClass())));
            }
        }
    }

    private static String nameOf(ClassEntry type) {
        return type.asInternalName().replace('/', '.');
    }

    private static void collect(
            Class<?> type, Map<String, List<String>> children, Map<String, Class<?>> found)
            throws ClassNotFoundException {
        for (String name : children.getOrDefault(type.getName(), List.of())) {
            Class<?> child = Class.forName(name, /* initialize= */ false, type.getClassLoader());
            if (found.put(name, child) == null) {
                collect(child, children, found);
            }
        }
    }
}
