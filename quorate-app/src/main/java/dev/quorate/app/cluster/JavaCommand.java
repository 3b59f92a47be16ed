package dev.quorate.app.cluster;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The command line that runs this version of `quorate` in a new process, with the same Java and
/// libraries. The `quorate` script builds the same one.
///
/// Two optional files next to the program's jar make the start faster: the class cache created by
/// `ClassCacheBuilder`, and unpacked native libraries.
public final class JavaCommand {
    private static final String MAIN = "dev.quorate.app.Main";
    // heap size and further JVM options of each process; `dev` passes them on to its nodes
    private static final String HEAP = "quorate.node.heap";
    private static final String OPTIONS = "quorate.node.options";

    private JavaCommand() {}

    /// Runs `quorate` with these arguments.
    public static List<String> of(String... arguments) {
        Path cache = cache();
        List<String> options =
                isFresh(cache)
                        // Java ignores a cache that does not fit; its warning about that is
                        // switched off
                        ? List.of("-XX:AOTCache=" + cache, "-Xlog:aot*=off")
                        : List.of();
        return with(options, arguments);
    }

    /// Runs `quorate` with these arguments, and writes the class cache when the process ends in
    /// order.
    ///
    /// @param cache the file to write
    public static List<String> recording(Path cache, String... arguments) {
        return with(List.of("-XX:AOTCacheOutput=" + cache, "-Xlog:aot*=off"), arguments);
    }

    /// Runs another main class of this program, with as little memory as possible.
    public static List<String> small(Class<?> main, String argument) {
        return List.of(
                java(),
                "-Xmx16m",
                "-XX:+UseSerialGC",
                "-Xint",
                "-XX:-UsePerfData",
                "-cp",
                classPath(),
                main.getName(),
                argument);
    }

    private static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }

    /// Whether this Java accepts the cache for this program; tries it in a new process, which is
    /// slow.
    public static boolean isUsable(Path cache) throws IOException {
        if (!Files.exists(cache)) {
            return false;
        }
        List<String> strictly =
                List.of("-XX:AOTCache=" + cache, "-XX:AOTMode=on", "-Xlog:aot*=off");
        Process process =
                new ProcessBuilder(with(strictly, "--version"))
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        return process.onExit().join().exitValue() == 0;
    }

    private static List<String> with(List<String> options, String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(java());
        command.add("--enable-native-access=ALL-UNNAMED");
        String more = System.getProperty(OPTIONS, "");
        command.addAll(memoryOptions(List.of(arguments), more));
        command.add("-XX:+ExitOnOutOfMemoryError");
        command.add("-Djava.library.path=" + program().resolveSibling("native"));
        command.addAll(options);
        Arrays.stream(more.split(" ", -1)).filter(one -> !one.isEmpty()).forEach(command::add);
        for (String inherited : List.of(HEAP, OPTIONS)) {
            String value = System.getProperty(inherited);
            if (value != null) {
                command.add("-D" + inherited + "=" + value);
            }
        }
        command.add("-cp");
        command.add(classPath());
        command.add(MAIN);
        command.addAll(List.of(arguments));
        return command;
    }

    /// Heap and collector. Of `QUORATE_JAVA_OPTS` only the collector applies: the rest, such as the
    /// port of a debugger, is meant for this process.
    private static List<String> memoryOptions(List<String> arguments, String more) {
        List<String> options = new ArrayList<>();
        String heap = System.getProperty(HEAP);
        if (heap != null) {
            options.add("-Xmx" + heap);
        }
        String collector = JvmOptions.collectorIn(variable("QUORATE_JAVA_OPTS"));
        if (!collector.isEmpty() && JvmOptions.collectorIn(more).isEmpty()) {
            options.add(collector);
        }
        String own = String.join(" ", options) + " " + more;
        String inherited =
                String.join(
                        " ",
                        variable("JAVA_TOOL_OPTIONS"),
                        variable("JDK_JAVA_OPTIONS"),
                        variable("_JAVA_OPTIONS"));
        options.addAll(0, JvmOptions.of(arguments, own, inherited));
        return options;
    }

    private static String variable(String name) {
        return System.getenv().getOrDefault(name, "");
    }

    /// Path of the program's class cache, which need not exist.
    public static Path cache() {
        Path jar = program();
        String name = String.valueOf(jar.getFileName());
        return jar.resolveSibling(name.replaceFirst("\\.jar$", "") + ".aot");
    }

    /// Whether the cache is newer than the jar; an older one belongs to another version of it.
    private static boolean isFresh(Path cache) {
        try {
            return Files.getLastModifiedTime(cache).compareTo(Files.getLastModifiedTime(program()))
                    >= 0;
        } catch (IOException none) {
            return false;
        }
    }

    private static Path program() {
        String first = classPath().split(File.pathSeparator, 2)[0];
        return Path.of(first).toAbsolutePath();
    }

    private static String classPath() {
        return System.getProperty("quorate.classpath", System.getProperty("java.class.path"));
    }
}
