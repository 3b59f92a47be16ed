import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/// The main code or the tests of a module, for tools that compile without Maven. Their classes are
/// in the module's `target/lint`, where Maven's profile `lint` has written the class path.
///
/// @param libraries jars, and the classes of the trees that it depends on
record SourceTree(Path module, boolean isTest,  List<Path> libraries) {
    private static final Path CLASSES = Path.of("target/lint/classes");
    private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();

    /// All trees, each after those that it depends on.
    static List<SourceTree> readAll() throws IOException {
        Map<Path, List<SourceTree>> modules = new LinkedHashMap<>();
        for (String module : elements(Path.of(""), "module").toList()) {
            read(Path.of(module).toAbsolutePath(), modules);
        }
        return modules.values().stream().flatMap(List::stream).toList();
    }

    private static void read(Path module, Map<Path, List<SourceTree>> modules) throws IOException {
        if (!Files.isDirectory(module.resolve("src")) || modules.containsKey(module)) {
            return;
        }
        String classPath = Files.readString(module.resolve("target/lint/classpath")).strip();
        List<Path> libraries = Stream.of(classPath.split(File.pathSeparator)).map(Path::of).toList();
        for (Path entry : libraries) {
            if (entry.endsWith(CLASSES)) {
                read(entry.getParent().getParent().getParent(), modules);
            }
        }
        
        modules.put(
                module,
                List.of(
                        new SourceTree(module, false, libraries),
                        new SourceTree(
                                module,
                                true,
                                
                                Stream.concat(Stream.of(module.resolve(CLASSES)), libraries.stream()).toList())));
    }

    private static Stream<String> elements(Path module, String name) throws IOException {
        return Pattern.compile("<" + name + ">([^<]+)<")
                .matcher(Files.readString(module.resolve("pom.xml")))
                .results()
                .map(one -> one.group(1));
    }

    Path sources() {
        return module.resolve(isTest ? "src/test/java" : "src/main/java");
    }

    Path classes() {
        return module.resolve(CLASSES).resolveSibling(isTest ? "test-classes" : "classes");
    }

    /// Without the module descriptor, which Maven checks.
    List<Path> sourceFiles() throws IOException {
        return filesIn(sources(), ".java").stream().filter(file -> !file.endsWith("module-info.java")).toList();
    }

    List<Path> classFiles() throws IOException {
        return filesIn(classes(), ".class");
    }

    static List<Path> filesIn(Path directory, String suffix) throws IOException {
        try (Stream<Path> all = Files.exists(directory) ? Files.walk(directory) : Stream.empty()) {
            return all.filter(file -> file.toString().endsWith(suffix)).toList();
        }
    }

    /// Compiles files of this tree against its other classes, and prints the errors.
    ///
    /// @return whether there was none
    boolean compile(Collection<Path> units, List<String> ownOptions) throws IOException {
        List<String> options = new ArrayList<>(ownOptions);
        options.addAll(List.of("-g", "-proc:none", "-implicit:none", "-Xpkginfo:always"));
        if (elements(module, "maven.compiler.parameters").findAny().isPresent()) {
            options.add("-parameters");
        }
        options.addAll(List.of("-d", Files.createDirectories(classes()).toString()));
        options.addAll(List.of("-cp", join(Stream.concat(Stream.of(classes()), libraries.stream()))));
        try (StandardJavaFileManager files =
                COMPILER.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            var objects = files.getJavaFileObjectsFromPaths(units);
            // not -Werror, with which Error Prone skips all files after its first finding
            DiagnosticCollector<JavaFileObject> found = new DiagnosticCollector<>();
            boolean isCompiled =
                    units.isEmpty() || COMPILER.getTask(null, files, found, options, null, objects).call();
            found.getDiagnostics().forEach(System.err::println);
            return isCompiled
                    && found.getDiagnostics().stream().allMatch(one -> one.getKind() == Diagnostic.Kind.NOTE);
        }
    }

    static String join(Stream<Path> classPath) {
        return classPath.map(Path::toString).collect(Collectors.joining(File.pathSeparator));
    }
}
