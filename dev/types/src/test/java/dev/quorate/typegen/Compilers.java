package dev.quorate.typegen;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Compiles generated programs with javac and Lombok, or with Kotlin's compiler.
final class Compilers {
    private Compilers() {}

    /// @param programs by the names of their packages
    static URLClassLoader compile(Map<String, Program> programs, Path directory)
            throws IOException, InterruptedException {
        boolean isKotlin = programs.values().stream().anyMatch(one -> one.isKotlin);
        Map<String, String> sources = new TreeMap<>();
        programs.forEach((name, program) -> sources.put(name, SourceText.of(program, name)));
        return compile(sources, isKotlin, directory);
    }

    /// @param sources one file each, by the names of their packages
    static URLClassLoader compile(Map<String, String> sources, boolean isKotlin, Path directory)
            throws IOException, InterruptedException {
        Path classes = Files.createDirectories(directory.resolve("classes"));
        String classPath = System.getProperty("java.class.path");
        List<String> arguments =
                new ArrayList<>(List.of("-nowarn", "-d", classes.toString(), "-cp", classPath));
        for (Map.Entry<String, String> one : sources.entrySet()) {
            Path file =
                    Files.createDirectories(directory.resolve(one.getKey()))
                            .resolve(isKotlin ? "Value.kt" : "Value.java");
            arguments.add(Files.writeString(file, one.getValue()).toString());
        }
        Path tools = Path.of(System.getProperty("java.home"), "bin");
        List<String> command =
                new ArrayList<>(
                        isKotlin
                                ? List.of(
                                        tools.resolve("java").toString(),
                                        "-XX:TieredStopAtLevel=1",
                                        "-XX:+UseSerialGC",
                                        "-cp",
                                        classPath,
                                        "org.jetbrains.kotlin.cli.jvm.K2JVMCompiler",
                                        "-no-stdlib",
                                        "-no-reflect",
                                        "-jvm-target",
                                        "21")
                                : List.of(
                                        tools.resolve("javac").toString(),
                                        "-J-XX:TieredStopAtLevel=1",
                                        "-J-XX:+UseSerialGC",
                                        "-proc:full",
                                        "-parameters",
                                        "-encoding",
                                        "UTF-8"));
        command.addAll(arguments);
        Process compiler = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output =
                new String(compiler.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(compiler.waitFor()).as(output).isZero();
        return new URLClassLoader(
                new URL[] {classes.toUri().toURL()}, Compilers.class.getClassLoader());
    }
}
