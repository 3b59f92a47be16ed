package dev.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.examples.strict.StrictFileRules;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// The library on other systems and later JDKs, as far as Linux can imitate them.
@Tag("full")
class OtherSystemsIT {
    @TempDir private Path directory;

    @Test
    @EnabledOnOs(OS.LINUX)
    void theLibraryFollowsTheFileRulesOfWindowsAndMacOsWithoutUnsafe() throws Exception {
        assertThat(
                        run(
                                StrictJdk.patchIn(directory.resolve("jdk")),
                                // only Linux has epoll
                                "-Dio.netty.transport.noNative=true",
                                "--sun-misc-unsafe-memory-access=deny"))
                .contains(LibraryTour.END)
                .noneMatch(line -> line.contains(StrictFileRules.REFUSED));
    }

    /// On a real Mac or Windows, this is the test of their rules.
    @Test
    void anApplicationNeedsOnlyTheFlagForNativeAccess() throws Exception {
        assertThat(run())
                .contains(LibraryTour.END)
                // Lucene recommends the Vector API
                .noneMatch(line -> line.startsWith("WARNING:") && !line.contains("vector"));
    }

    private List<String> run(String... options) throws Exception {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "--enable-native-access=ALL-UNNAMED",
                                "-XX:TieredStopAtLevel=1",
                                "-Xmx1g"));
        command.addAll(List.of(options));
        command.addAll(List.of(LibraryTour.class.getName(), directory.resolve("data").toString()));
        Path output = directory.resolve("output");
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile());
        builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
        Process process = builder.start();
        try {
            assertThat(process.waitFor(10, TimeUnit.MINUTES)).as("the program has ended").isTrue();
            return Files.readAllLines(output);
        } finally {
            process.destroyForcibly().onExit().join();
        }
    }
}
