package dev.quorate.examples.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;

/// Runs the demo as a process on real data, whose answers were computed independently.
@Tag("full")
@Tag("needs:QUORATE_TEST_DATA")
@EnabledIfEnvironmentVariable(named = "QUORATE_TEST_DATA", matches = ".+")
class DemoTest {
    private static final Path DATA = Path.of(System.getenv().getOrDefault("QUORATE_TEST_DATA", ""));

    @Test
    void realDataGivesTheKnownAnswersInEveryRound(@TempDir Path directory) throws Exception {

        Path output = directory.resolve("output");
        Path temporary = Files.createDirectory(directory.resolve("tmp"));
        Process demo =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx1g",
                                "-XX:+UseSerialGC",
                                "-XX:TieredStopAtLevel=1",
                                "--enable-native-access=ALL-UNNAMED",
                                "-Djava.io.tmpdir=" + temporary,
                                "-cp",
                                System.getProperty("java.class.path"),
                                Demo.class.getName(),
                                "--data",
                                DATA.toString())
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
        try {
            assertThat(demo.waitFor(5, TimeUnit.MINUTES)).isTrue();
        } finally {
            demo.destroy();
        }

        List<String> lines = Files.readAllLines(output);
        assertThat(demo.exitValue()).as(String.join("\n", lines)).isZero();
        for (String answer :
                List.of(
                        "TX  2,400",
                        "CA  2,380",
                        "FL  1,413",
                        "ATL  0.03595019",
                        "DFW  0.02591288",
                        "ORD  0.02527122",
                        "sum 11,088,782")) {
            assertThat(lines).filteredOn(line -> line.contains(answer)).as(answer).hasSize(3);
        }
        assertThat(lines)
                .filteredOn(line ->
                        line.contains("1,024 of 1,024 vShards;")
                                || line.contains("1,024 of 1,024 vShards,"))
                .hasSize(18);
        assertThat(lines).anyMatch(line -> line.contains("of 1,024 vShards are missing"));
        assertThat(lines).hasSizeLessThanOrEqualTo(300);
        assertThat(temporary).isEmptyDirectory();
    }
}
