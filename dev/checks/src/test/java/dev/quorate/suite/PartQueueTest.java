package dev.quorate.suite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.suite.SuitePart.Load;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PartQueueTest {
    @TempDir private Path directory;

    /// Notes that it ran, and exits with the given code.
    static final class Program {
        private Program() {}

        public static void main(String[] arguments) throws IOException {
            Files.writeString(Path.of("ran"), arguments[0], StandardOpenOption.APPEND);
            System.exit(Integer.parseInt(arguments[1]));
        }
    }

    @Test
    void aRunContinuesAfterAFailureAndRepeatsOnlyWhatHasNotPassed() throws Exception {
        List<SuitePart> parts = List.of(part("a", 0), part("b", 1), part("c", 0));
        assertThat(ran(parts, "one")).isEqualTo("abc");
        assertThat(ran(parts, "one")).isEqualTo("b");

        Files.writeString(directory.resolve("c/passed"), "one 1");
        assertThat(ran(parts, "one")).as("after a torn record").isEqualTo("bc");
        assertThat(ran(parts, "two")).as("on other sources").isEqualTo("abc");
        assertThat(ran(List.of(part("a", 1)), "two")).as("with another command").isEqualTo("a");
    }

    @Test
    void aPartThatNeedsAllCpusRunsAfterTheOthers() throws Exception {
        SuitePart alone =
                new SuitePart("a", directory, part("a", 0).command(), Load.ALONE, "", false);

        assertThat(ran(List.of(alone, part("b", 0)), "one")).isEqualTo("ba");
    }

    @Test
    void testsPassOnlyIfSomeRanAndNoneWasSkipped() {
        SuitePart tests = new SuitePart("tests", directory, List.of(), Load.WAITS, "", true);
        String one = "<testcase name='a'>\n";
        assertThat(PartResult.of(tests, 0, true, one).hasPassed()).isTrue();
        assertThat(PartResult.of(tests, 0, false, one).hasPassed()).isFalse();
        assertThat(List.of("", one + "<skipped/>", one + "<failure type='x'>"))
                .noneMatch(report -> PartResult.of(tests, 0, true, report).hasPassed());
    }

    private String ran(List<SuitePart> parts, String sources) throws Exception {
        Path ran = Files.writeString(directory.resolve("ran"), "");
        List<SuitePart> present =
                parts.stream()
                        .map(one ->
                                new SuitePart(
                                        one.name(),
                                        directory,
                                        one.command(),
                                        one.load(),
                                        sources,
                                        false))
                        .toList();
        assertThat(new PartQueue(directory, _ -> {}).run(present, false, 1)).hasSameSizeAs(parts);
        return Files.readString(ran);
    }

    private SuitePart part(String name, int exitCode) {
        return new SuitePart(
                name,
                directory,
                List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        Program.class.getName(),
                        name,
                        Integer.toString(exitCode)),
                Load.PROCESSES,
                "",
                false);
    }
}
