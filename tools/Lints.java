import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/// Compiles all modules with Error Prone and NullAway, which are on this JVM's class path. Maven
/// would load and JIT-compile both anew for each of fifty compilations.
///
/// Run by `./build check` in the repository's root, after Maven has written the class paths.
final class Lints {
    private static final Path CLASSES = Path.of("target/lint/classes");

    /// InvalidBlockTag rejects the standard tag `@hidden`.
    private static final String MAIN =
            "-Xplugin:ErrorProne -Xep:InvalidBlockTag:OFF -Xep:NullAway:ERROR"
                    + " -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true";

    /// A null in a test shows itself when the test runs.
    private static final String TESTS = "-Xplugin:ErrorProne -Xep:NullAway:OFF";

    private static final List<String> OPTIONS =
            List.of(
                    "-g",
                    "-proc:none",
                    // Error Prone looks for plugins only if there is such a path
                    "-processorpath",
                    System.getProperty("java.class.path"),
                    "-Werror",
                    "-Xlint:all,-processing,-path",
                    "-XDcompilePolicy=simple",
                    "--should-stop=ifError=FLOW");

    private final JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    private final Set<Path> checked = new HashSet<>();
    private boolean hasFindings;

    /// Exits with 0 only if there is no finding.
    void main() throws IOException {
        for (String module : elements(Path.of(""), "module").toList()) {
            check(Path.of(module).toAbsolutePath());
        }
        System.exit(hasFindings || checked.isEmpty() ? 1 : 0);
    }

    private static Stream<String> elements(Path module, String name) throws IOException {
        return Pattern.compile("<" + name + ">([^<]+)<")
                .matcher(Files.readString(module.resolve("pom.xml")))
                .results()
                .map(one -> one.group(1));
    }

    /// Checks a module, after those that it depends on.
    private void check(Path module) throws IOException {
        if (!Files.isDirectory(module.resolve("src")) || !checked.add(module)) {
            return;
        }
        String libraries = Files.readString(module.resolve("target/lint/classpath")).strip();
        for (String entry : libraries.split(File.pathSeparator)) {
            if (Path.of(entry).endsWith(CLASSES)) {
                check(Path.of(entry).getParent().getParent().getParent());
            }
        }
        String release = elements(module, "maven.compiler.release").findFirst().orElse("25");
        String testRelease =
                elements(module, "maven.compiler.testRelease").findFirst().orElse(release);
        Path classes = module.resolve(CLASSES);
        Path main = module.resolve("src/main/java");
        if (!compile(main, classes, MAIN, "--release", release, "-cp", libraries)) {
            hasFindings = true;
            // later modules need its classes to report their own findings
            compile(main, classes, "-cp", libraries);
        }
        hasFindings |=
                !compile(
                        module.resolve("src/test/java"),
                        classes.resolveSibling("test-classes"),
                        TESTS,
                        "--release",
                        testRelease,
                        "-cp",
                        classes + File.pathSeparator + libraries);
    }

    private boolean compile(Path sources, Path output, String... own) throws IOException {
        for (Path old : filesIn(output).stream().sorted(Comparator.reverseOrder()).toList()) {
            Files.delete(old);
        }
        List<String> options = new ArrayList<>(OPTIONS);
        options.addAll(List.of(own));
        options.addAll(List.of("-d", Files.createDirectories(output).toString()));
        // the ordinary build checks the module descriptors
        List<Path> units =
                filesIn(sources).stream()
                        .filter(file -> file.toString().endsWith(".java"))
                        .filter(file -> !file.endsWith("module-info.java"))
                        .toList();
        try (StandardJavaFileManager files =
                compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            var objects = files.getJavaFileObjectsFromPaths(units);
            return units.isEmpty()
                    || compiler.getTask(null, files, null, options, null, objects).call();
        }
    }

    private static List<Path> filesIn(Path directory) throws IOException {
        try (Stream<Path> all = Files.exists(directory) ? Files.walk(directory) : Stream.empty()) {
            return all.toList();
        }
    }
}
