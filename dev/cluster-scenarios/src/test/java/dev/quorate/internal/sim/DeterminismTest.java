package dev.quorate.internal.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A seed always gives the same run.
class DeterminismTest {
    @ParameterizedTest
    @EnumSource
    @Tag("full")
    void aSeedGivesTheSameRunTwice(Scenario scenario) {
        Report first = scenario.run(5);
        Report second = scenario.run(5);
        assertThat(second).isEqualTo(first);
    }

    @Test
    void anotherSeedGivesAnotherRun() {
        assertThat(Scenario.STORM.run(5).traceHash())
                .isNotEqualTo(Scenario.STORM.run(6).traceHash());
    }

    /// The iteration order of `Set.of`, and identity hash codes, differ between JVMs only.
    @Test
    @Tag("full")
    void aSeedGivesTheSameRunInAnotherJvm() throws Exception {
        String[] arguments = {"--scenario", "all", "--seed", "77"};
        StringWriter here = new StringWriter();
        assertThat(SimMain.run(arguments, new PrintWriter(here))).isZero();

        assertThat(reports(inAnotherJvm(arguments)))
                .hasSize(Scenario.values().length)
                .isEqualTo(reports(here.toString()));
    }

    /// Sorted, because the runs end in any order.
    private static List<String> reports(String output) {
        return output.lines().filter(line -> line.startsWith("Report[")).sorted().toList();
    }

    private static String inAnotherJvm(String... arguments)
            throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-Xmx512m",
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                System.getProperty("java.class.path"),
                                SimMain.class.getName()));
        command.addAll(List.of(arguments));
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }
}
