import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The command `./build one`: compiles what has changed, and runs one test class or one seed.
final class RunOne {
    private static final int USAGE_ERROR = 64;
    private static final String USAGE =
            "usage: ./build one CLASS[#METHOD] [JVM_OPTION...] | SCENARIO SEED [OPTION_OF_SIM...]";

    private final List<SourceTree> trees = SourceTree.readAll();
    private final IncrementalBuild build = new IncrementalBuild(trees);

    RunOne() throws IOException {}

    void main(String[] arguments) throws IOException, InterruptedException {
        List<String> words = List.of(arguments);
        if (!words.isEmpty() && words.getFirst().matches("[A-Z].*")) {
            System.exit(runTest(words.getFirst().split("#", 2), words.subList(1, words.size())));
        } else if (words.size() >= 2) {
            System.exit(runSeed(words));
        }
        System.err.println(USAGE);
        System.exit(USAGE_ERROR);
    }

    private int runSeed(List<String> words) throws IOException, InterruptedException {
        SourceTree simulator = treeOf("scenarios");
        List<String> arguments = new ArrayList<>(List.of("dev.quorate.internal.kvsim.StoreSimMain", "--scenario", words.getFirst(), "--seed"));
        arguments.addAll(words.subList(1, words.size()));
        return run(simulator, Path.of("").toAbsolutePath(), arguments);
    }

    /// Runs the classes of that name in all modules.
    private int runTest(String[] name, List<String> options) throws IOException, InterruptedException {
        List<Integer> exitCodes = new ArrayList<>();
        for (SourceTree tree : trees.stream().filter(SourceTree::isTest).toList()) {
            for (Path file : SourceTree.filesIn(tree.sources(), "/" + name[0] + ".java")) {
                String type = tree.sources().relativize(file).toString().replace(".java", "").replace('/', '.');
                List<String> arguments = new ArrayList<>(options);
                arguments.addAll(List.of("org.junit.platform.console.ConsoleLauncher", "execute", "--disable-banner", "--fail-if-no-tests", "--select-class=" + type));
                if (name.length > 1) {
                    arguments.add("--include-methodname=.*#" + name[1]);
                }
                exitCodes.add(run(tree, tree.module(), arguments));
            }
        }
        if (exitCodes.isEmpty()) {
            System.err.println("No module has a test class " + name[0] + ". " + USAGE);
        }
        return exitCodes.stream().max(Integer::compare).orElse(USAGE_ERROR);
    }

    private SourceTree treeOf(String module) {
        return trees.stream().filter(tree -> tree.module().endsWith(module)).findFirst().orElseThrow();
    }

    private int run(SourceTree tree, Path directory, List<String> arguments) throws IOException, InterruptedException {
        if (!build.update(tree)) {
            return 1;
        }
        List<Path> classPath = new ArrayList<>(List.of(tree.classes()));
        classPath.addAll(tree.libraries());
        trees.reversed().stream()
                .filter(one -> classPath.contains(one.classes()))
                .map(one -> one.sources().resolveSibling("resources"))
                .toList()
                .forEach(classPath::add);
        Stream<Path> console = treeOf("checks").libraries().stream().filter(jar -> jar.toString().matches(".*(junit-platform|opentest4j).*"));
        List<String> words =
                new ArrayList<>(List.of("-ea", "-Xmx1g", "-XX:TieredStopAtLevel=1", "--enable-native-access=ALL-UNNAMED", "-Dquorate.node.heap=512m", "-Dquorate.node.options=-XX:TieredStopAtLevel=1", "-cp", SourceTree.join(Stream.concat(classPath.stream(), console))));
        words.addAll(arguments);
        // Java hides the arguments of a process with a long command line, and some tests read them
        Path file = Files.createTempFile("quorate-one", ".arguments");
        file.toFile().deleteOnExit();
        Files.write(file, words.stream().map(word -> '"' + word.replace("\\", "\\\\") + '"').toList());
        return new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(), "@" + file)
                .directory(directory.toFile())
                .inheritIO()
                .start()
                .waitFor();
    }
}
