package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.app.cluster.JavaCommand;
import dev.quorate.app.cluster.NodeProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The program of a released version, from `released/`, with the libraries of the current build.
///
/// `tools/released.sh` has made the file.
final class ReleasedProgram {
    private static final String OWN_JARS = "quorate-";

    private final String programPath;
    private final boolean hasLibraries;

    /// @param version the commit that was released
    ReleasedProgram(String version) {
        Path jar = Path.of("..", "released", version + ".jar").toAbsolutePath().normalize();
        assertThat(jar).exists();
        programPath = jar.toString();
        hasLibraries = false;
    }

    /// A release with its own libraries.
    ///
    /// @param target the directory `quorate-app/target` of its build
    ReleasedProgram(Path target) {
        assertThat(target.resolve("lib")).isDirectory();
        programPath = target.resolve("*") + File.pathSeparator + target.resolve("lib/*");
        hasLibraries = true;
    }

    /// Runs a command of `quorate`, which must succeed.
    void run(List<String> arguments) throws IOException {
        Process process =
                new ProcessBuilder(command(arguments.toArray(String[]::new))).inheritIO().start();
        assertThat(process.onExit().join().exitValue()).isZero();
    }

    /// Starts the node in a directory.
    NodeProcess start(Path directory) throws IOException {
        return NodeProcess.start(
                directory, command("start", "--quiet", "--dir", directory.toString()));
    }

    /// The command line of the current build, with this program in place of its classes.
    private List<String> command(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(JavaCommand.of(arguments));
        // belongs to the current classes
        command.removeIf(option -> option.startsWith("-XX:AOTCache="));
        int classPath = command.indexOf("-cp") + 1;
        command.set(
                classPath, programPath + (hasLibraries ? "" : libraries(command.get(classPath))));
        return command;
    }

    private static String libraries(String classPath) throws IOException {
        StringBuilder libraries = new StringBuilder();
        for (String element : classPath.split(File.pathSeparator, -1)) {
            if (element.endsWith("*")) {
                Path directory = Path.of(element.substring(0, element.length() - 1));
                try (Stream<Path> files = Files.list(directory)) {
                    files.sorted().forEach(file -> append(libraries, file));
                }
            } else {
                append(libraries, Path.of(element));
            }
        }
        return libraries.toString();
    }

    private static void append(StringBuilder libraries, Path file) {
        String name = file.getFileName().toString();
        if (name.endsWith(".jar") && !name.startsWith(OWN_JARS)) {
            libraries.append(File.pathSeparator).append(file);
        }
    }
}
