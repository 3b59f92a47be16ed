package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.app.cluster.JavaCommand;
import dev.quorate.app.cluster.NodeProcess;
import dev.quorate.internal.types.ClusterVersion;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The program of a release, built from git history, with its own libraries.
public final class ReleasedProgram {
    /// The commit of the latest release, 0.4.0.
    static final String LATEST = "807f8c23";

    /// The newest cluster version that the latest release supports.
    static final int CLUSTER_VERSION = ClusterVersion.V7;

    private final Path home;

    private ReleasedProgram(Path home) {
        this.home = home;
    }

    public static ReleasedProgram latest() throws IOException {
        return build(LATEST);
    }

    /// Builds a commit into `target/released`, unless an earlier run has.
    static synchronized ReleasedProgram build(String commit) throws IOException {
        ProcessBuilder script =
                new ProcessBuilder("../tools/released.sh", commit).redirectErrorStream(true);
        script.environment().put("JAVA_HOME", System.getProperty("java.home"));
        // another test process may be building the same release
        try (FileChannel lock =
                        FileChannel.open(
                                Path.of("target", "released.lock"),
                                StandardOpenOption.CREATE,
                                StandardOpenOption.WRITE);
                var _ = lock.lock()) {
            Process process = script.start();
            String output =
                    new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            assertThat(process.onExit().join().exitValue()).as("%s", output).isZero();
            return new ReleasedProgram(Path.of(output.lines().toList().getLast()));
        }
    }

    /// The classes of all modules.
    Path jar() {
        return home.resolve("program.jar");
    }

    Path examples() {
        return home.resolve("examples.jar");
    }

    Path sources() {
        return home.resolve("sources.zip");
    }

    /// The release's classes and the third-party libraries.
    List<Path> classPath() throws IOException {
        List<Path> jars = new ArrayList<>(List.of(jar()));
        jars.addAll(jarsIn("lib"));
        jars.addAll(optionalLibraries());
        return jars;
    }

    /// The libraries of tables and of the examples, which the `quorate` command does not need.
    List<Path> optionalLibraries() throws IOException {
        return jarsIn("optional");
    }

    private List<Path> jarsIn(String directory) throws IOException {
        try (Stream<Path> jars = Files.list(home.resolve(directory))) {
            return jars.sorted().toList();
        }
    }

    /// Runs a command of `quorate`, which must succeed.
    void run(List<String> arguments) throws IOException {
        Process process =
                new ProcessBuilder(command(arguments.toArray(String[]::new))).inheritIO().start();
        assertThat(process.onExit().join().exitValue()).isZero();
    }

    /// Starts the node in a directory.
    public NodeProcess start(Path directory) throws IOException {
        return NodeProcess.start(
                directory, command("start", "--quiet", "--dir", directory.toString()));
    }

    /// The command line of the current build, with this program in place of its classes and
    /// libraries.
    List<String> command(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(JavaCommand.of(arguments));
        // belongs to the current classes
        command.removeIf(option -> option.startsWith("-XX:AOTCache="));
        String natives = "-Djava.library.path=";
        command.replaceAll(
                option -> option.startsWith(natives) ? natives + home.resolve("native") : option);
        command.set(command.indexOf("-cp") + 1, join(classPath()));
        return command;
    }

    /// The jars of the current build's program, with its libraries.
    static List<Path> currentJars() throws IOException {
        List<Path> jars = new ArrayList<>();
        for (String element :
                System.getProperty("quorate.classpath").split(File.pathSeparator, -1)) {
            if (element.endsWith("*")) {
                try (Stream<Path> files = Files.list(Path.of(element).getParent())) {
                    files.filter(file -> file.toString().endsWith(".jar"))
                            .sorted()
                            .forEach(jars::add);
                }
            } else {
                jars.add(Path.of(element));
            }
        }
        return jars;
    }

    /// Whether a jar is a module of the current build.
    static boolean isOwn(Path jar) {
        return jar.getFileName().toString().startsWith("quorate-");
    }

    static String join(List<Path> classPath) {
        return String.join(File.pathSeparator, classPath.stream().map(Path::toString).toList());
    }
}
