package dev.quorate.bench;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.cluster.DevProcess;
import dev.quorate.app.cluster.JavaCommand;
import dev.quorate.internal.node.config.SettingKey;
import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A build of Quorate under measurement: this one, or an earlier one as the baseline.
///
/// @param system its name in the results
/// @param script its `quorate` command
record QuorateBuild(String system, Path script) {
    static final Duration READY = Duration.ofMinutes(5);

    /// The `quorate` script says where it is.
    static final QuorateBuild CURRENT =
            new QuorateBuild("quorate", Path.of(System.getProperty("quorate.command", "quorate")));

    /// This build, and the baseline if there is one.
    static List<QuorateBuild> with(@Nullable Path baseline) {
        if (baseline == null) {
            return List.of(CURRENT);
        }
        if (!Files.isRegularFile(baseline) || !Files.isExecutable(baseline)) {
            throw new CommandFailure(
                    "--baseline: %s is no command. Name the script quorate of a checkout that is built."
                            .formatted(baseline));
        }
        return List.of(CURRENT, new QuorateBuild("baseline", baseline.toAbsolutePath()));
    }

    boolean isCurrent() {
        return equals(CURRENT);
    }

    /// Whether it has the setting `redis.protected-mode`: a node refuses one that it lacks.
    boolean hasProtectedMode(Path node) throws IOException {
        Process listing =
                new ProcessBuilder(command("config", "explain", "--dir", node.toString()))
                        .redirectErrorStream(true)
                        .start();
        try (BufferedReader lines = listing.inputReader()) {
            return lines.readAllAsString().contains(SettingKey.REDIS_PROTECTED_MODE.key());
        }
    }

    /// Starts `quorate dev` with three nodes.
    DevProcess startCluster(Path home, int groups) throws IOException {
        return DevProcess.start(command("dev"), home, READY, "--groups", Integer.toString(groups));
    }

    List<String> command(String... arguments) {
        List<String> command = environment();
        if (isCurrent()) {
            command.addAll(JavaCommand.of(arguments));
        } else {
            command.add(script.toString());
            command.addAll(List.of(arguments));
        }
        return command;
    }

    /// The start of a command line under which nothing is built, and `QUORATE_JAVA_OPTS` reaches
    /// every JVM, also the nodes that `quorate dev` of any build starts.
    static List<String> environment() {
        List<String> command = new ArrayList<>(List.of("env", "QUORATE_BUILD=never"));
        String options = System.getenv().getOrDefault("QUORATE_JAVA_OPTS", "");
        if (!options.isBlank()) {
            String others = System.getenv().getOrDefault("JDK_JAVA_OPTIONS", "");
            command.add("JDK_JAVA_OPTIONS=" + others + " " + options);
        }
        return command;
    }

    /// The command that runs a class of the benchmarks on its libraries, with the options of this
    /// JVM.
    List<String> java(Class<?> main, List<String> arguments) throws IOException {
        String classPath = System.getProperty("java.class.path");
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("-cp", isCurrent() ? classPath : benchClassPath(), main.getName()));
        command.addAll(arguments);
        return command;
    }

    /// The class path of its own benchmarks, which are compiled for its API.
    private String benchClassPath() throws IOException {
        Path libraries = target("quorate-bench").resolve("lib");
        if (!Files.isDirectory(libraries)) {
            throw new CommandFailure(
                    "%s is not built. This builds it: %s bench --help"
                            .formatted(libraries, script));
        }
        return libraries.resolveSibling("classes") + File.pathSeparator + libraries + "/*";
    }

    /// The directory into which its module `quorate-peers` is built.
    Path peers() throws IOException {
        Path target = target("quorate-peers");
        if (!Files.isDirectory(target.resolve("lib"))) {
            throw new CommandFailure(
                    "%s is not built. This builds it: %s bench --embedded --help"
                            .formatted(target, script));
        }
        return target;
    }

    private Path target(String module) throws IOException {
        Path real = Files.exists(script) ? script.toRealPath() : script.toAbsolutePath();
        return real.resolveSibling("dev").resolve(module).resolve("target");
    }
}
