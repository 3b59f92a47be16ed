import java.io.IOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.lang.reflect.AccessFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Compiles the sources that are newer than their classes. If the signatures or constants of a
/// class have changed, its users in all modules are marked as outdated, too.
///
/// A *unit* is the name of a source file, such as `dev/quorate/internal/raft/Raft`.
final class IncrementalBuild {
    private static final FileTime OUTDATED = FileTime.fromMillis(0);
    private static final Pattern UNIT = Pattern.compile("dev/quorate/[\\w/]+");
    private static final Pattern LOCAL_CLASS = Pattern.compile("\\$\\d");

    private final List<SourceTree> all;

    IncrementalBuild(List<SourceTree> all) throws IOException {
        this.all = all;
        for (SourceTree tree : all) {
            adoptMavenClasses(tree);
        }
    }

    /// Saves the first run from compiling everything.
    private static void adoptMavenClasses(SourceTree tree) throws IOException {
        if (!tree.classFiles().isEmpty()) {
            return;
        }
        Path built = tree.module().resolve("target").resolve(tree.classes().getFileName());
        for (Path file : SourceTree.filesIn(built, ".class")) {
            if (!file.endsWith("module-info.class")) {
                Path copy = tree.classes().resolve(built.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.copy(file, copy, StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    /// Updates a tree, and those that it depends on.
    ///
    /// @return whether they compile
    boolean update(SourceTree target) throws IOException {
        for (SourceTree tree : all) {
            if ((tree.equals(target) || target.libraries().contains(tree.classes())) && !compile(tree)) {
                return false;
            }
        }
        return true;
    }

    private boolean compile(SourceTree tree) throws IOException {
        for (Set<String> units = outdated(tree); !units.isEmpty(); units = outdated(tree)) {
            Map<String, String> before = signatures(tree, units);
            for (Path file : tree.classFiles()) {
                if (units.contains(unitOf(tree.classes(), file))) {
                    Files.delete(file);
                }
            }
            List<Path> sources = units.stream().map(unit -> tree.sources().resolve(unit + ".java")).filter(Files::exists).toList();
            System.err.printf("compiling %d files of %s%n", sources.size(), Path.of("").toAbsolutePath().relativize(tree.sources()));
            boolean isCompiled = tree.compile(sources, List.of("-nowarn"));
            Map<String, String> after = signatures(tree, units);
            Set<String> changed = new HashSet<>(units);
            changed.removeIf(unit -> after.containsKey(unit) && after.get(unit).equals(before.get(unit)));
            if (!isCompiled) {
                // their sources are compiled again, and then count as changed
                changed.removeIf(unit -> !after.containsKey(unit) && Files.exists(tree.sources().resolve(unit + ".java")));
            }
            markUsers(changed, units);
            if (!isCompiled) {
                return false;
            }
            for (Path source : sources) {
                // a source from the future, or one without a class, must not be compiled endlessly
                if (isOutdated(tree, source)) {
                    throw new IOException(source + " is newer than its class, or has no class of its name");
                }
            }
        }
        return true;
    }

    /// The units that are new, changed, marked or deleted.
    private static Set<String> outdated(SourceTree tree) throws IOException {
        Set<String> units = tree.classFiles().stream().map(file -> unitOf(tree.classes(), file)).collect(Collectors.toCollection(TreeSet::new));
        for (Path source : tree.sourceFiles()) {
            if (isOutdated(tree, source)) {
                units.add(unitOf(tree.sources(), source));
            } else {
                units.remove(unitOf(tree.sources(), source));
            }
        }
        return units;
    }

    private static boolean isOutdated(SourceTree tree, Path source) throws IOException {
        Path compiled = tree.classes().resolve(unitOf(tree.sources(), source) + ".class");
        return !Files.exists(compiled) || Files.getLastModifiedTime(compiled).compareTo(Files.getLastModifiedTime(source)) < 0;
    }

    private static String unitOf(Path root, Path file) {
        return root.relativize(file).toString().split("[$.]", 2)[0];
    }

    /// All that other units can depend on, by unit.
    private static Map<String, String> signatures(SourceTree tree, Set<String> units) throws IOException {
        Map<String, String> signatures = new TreeMap<>();
        for (Path file : new TreeSet<>(tree.classFiles())) {
            String unit = unitOf(tree.classes(), file);
            if (units.contains(unit) && !LOCAL_CLASS.matcher(file.getFileName().toString()).find()) {
                signatures.merge(unit, signatureOf(ClassFile.of().parse(file)), String::concat);
            }
        }
        return signatures;
    }

    private static String signatureOf(ClassModel type) {
        List<Object> parts = new ArrayList<>(List.of(type.thisClass().name(), type.flags().flagsMask(), supertypes(type)));
        type.findAttribute(Attributes.signature()).ifPresent(one -> parts.add(one.signature()));
        type.findAttribute(Attributes.permittedSubclasses())
                .ifPresent(one -> one.permittedSubclasses().forEach(permitted -> parts.add(permitted.name())));
        type.fields().stream().filter(field -> !field.flags().has(AccessFlag.PRIVATE)).forEach(field -> {
            parts.addAll(List.of(field.flags().flagsMask(), field.fieldName(), field.fieldType()));
            field.findAttribute(Attributes.signature()).ifPresent(one -> parts.add(one.signature()));
            field.findAttribute(Attributes.constantValue()).ifPresent(one -> parts.add(one.constant().constantValue()));
        });
        type.methods().stream().filter(method -> !method.flags().has(AccessFlag.PRIVATE)).forEach(method -> {
            parts.addAll(List.of(method.flags().flagsMask(), method.methodName(), method.methodType()));
            method.findAttribute(Attributes.signature()).ifPresent(one -> parts.add(one.signature()));
            method.findAttribute(Attributes.exceptions()).ifPresent(one -> one.exceptions().forEach(thrown -> parts.add(thrown.name())));
        });
        return parts.toString();
    }

    private static List<String> supertypes(ClassModel type) {
        return Stream.concat(type.superclass().stream(), type.interfaces().stream()).map(ClassEntry::asInternalName).toList();
    }

    /// Marks the classes that name a changed unit, or a subtype of one.
    private void markUsers(Set<String> changed, Set<String> justCompiled) throws IOException {
        Set<String> subtypes = new HashSet<>();
        for (SourceTree tree : changed.isEmpty() ? List.<SourceTree>of() : all) {
            for (Path file : tree.classFiles()) {
                String unit = unitOf(tree.classes(), file);
                Path main = tree.classes().resolve(unit + ".class");
                ClassModel type = ClassFile.of().parse(file);
                if (!justCompiled.contains(unit) && names(type, changed) && Files.exists(main)) {
                    Files.setLastModifiedTime(main, OUTDATED);
                }
                if (!LOCAL_CLASS.matcher(file.getFileName().toString()).find()
                        && supertypes(type).stream().anyMatch(name -> changed.contains(name.split("\\$", 2)[0]))) {
                    subtypes.add(unit);
                }
            }
        }
        if (changed.addAll(subtypes)) {
            markUsers(changed, justCompiled);
        }
    }

    private static boolean names(ClassModel type, Set<String> units) {
        for (var entry : type.constantPool()) {
            if (entry instanceof Utf8Entry text
                    && UNIT.matcher(text.stringValue()).results().anyMatch(one -> units.contains(one.group()))) {
                return true;
            }
        }
        return false;
    }
}
