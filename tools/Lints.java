import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Compiles all modules, or the files that are named, with Error Prone and NullAway, which are on
/// this JVM's class path. Maven would load and JIT-compile both anew for each of fifty
/// compilations.
///
/// Run by `./build check` in the repository's root, after Maven has written the class paths.
final class Lints {
    private static final String MAIN =
            "-Xplugin:ErrorProne  -Xep:NullAway:ERROR"
                    + " -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true";

    /// A null in a test shows itself when the test runs.
    private static final String TESTS = "-Xplugin:ErrorProne -Xep:NullAway:OFF";

    private static final List<String> OPTIONS =
            List.of(
                    // Error Prone looks for plugins only if there is such a path
                    "-processorpath",
                    System.getProperty("java.class.path"),
                    "-Xlint:all,-processing,-path",
                    "-XDcompilePolicy=simple",
                    "--should-stop=ifError=FLOW");

    /// Exits with 0 only if there is no finding.
    void main(String[] files) throws IOException {
        List<SourceTree> trees = SourceTree.readAll();
        boolean isClean =
                files.length == 0
                        ? checkAll(trees)
                        : check(trees, Stream.of(files).map(file -> Path.of(file).toAbsolutePath()).toList());
        System.exit(isClean && !trees.isEmpty() ? 0 : 1);
    }

    private static boolean checkAll(List<SourceTree> trees) throws IOException {
        boolean isClean = true;
        for (SourceTree tree : trees) {
            for (Path old : tree.classFiles()) {
                Files.delete(old);
            }
            if (!lint(tree, tree.sourceFiles())) {
                isClean = false;
                // later modules need its classes to report their own findings
                var _ = tree.compile(tree.sourceFiles(), List.of("-nowarn"));
            }
        }
        return isClean;
    }

    private static boolean check(List<SourceTree> trees, List<Path> files) throws IOException {
        IncrementalBuild build = new IncrementalBuild(trees);
        boolean isClean = true;
        for (SourceTree tree : trees) {
            List<Path> own = tree.sourceFiles().stream().filter(files::contains).toList();
            if (!own.isEmpty()) {
                if (!build.update(tree)) {
                    return false;
                }
                isClean &= lint(tree, own);
            }
        }
        return isClean;
    }

    private static boolean lint(SourceTree tree, List<Path> files) throws IOException {
        List<String> options = new ArrayList<>(OPTIONS);
        options.add(tree.isTest() ? TESTS : MAIN);
        return tree.compile(files, options);
    }
}
