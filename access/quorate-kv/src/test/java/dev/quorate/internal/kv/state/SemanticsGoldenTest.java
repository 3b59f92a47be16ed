package dev.quorate.internal.kv.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.types.ClusterVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/// Pins what log entries of each cluster version do. In the files, an indented line is the
/// [Transcript] of the entry above it.
///
/// The file of a released version never changes: a difference means that replicas with different
/// builds diverge. `-Dgolden.rewrite=true` rewrites the results of the latest version only.
class SemanticsGoldenTest {
    static IntStream versions() {
        return IntStream.rangeClosed(ClusterVersion.V3, ClusterVersion.LATEST);
    }

    /// A version that changes no command has no file, and must match that of its predecessor.
    private static Path file(int version) {
        return Files.exists(ownFile(version)) ? ownFile(version) : file(version - 1);
    }

    private static Path ownFile(int version) {
        return Path.of("src/test/resources/semantics-v" + version + ".txt");
    }

    /// The entries and comments of a file.
    static List<String> lines(int version) throws IOException {
        return Files.readAllLines(file(version)).stream()
                .filter(line -> !line.startsWith(" "))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("versions")
    void entriesKeepTheirMeaning(int version) throws IOException {
        Transcript transcript = new Transcript(version);
        StringBuilder actual = new StringBuilder();
        for (String line : lines(version)) {
            actual.append(line).append('\n');
            if (!line.startsWith("#")) {
                actual.append("    ").append(transcript.apply(line)).append('\n');
            }
        }
        if (version == ClusterVersion.LATEST && Boolean.getBoolean("golden.rewrite")) {
            Files.writeString(ownFile(version), actual);
        }

        assertThat(pinned(actual.toString(), version))
                .isEqualTo(pinned(Files.readString(file(version)), version));
    }

    @ParameterizedTest
    @CsvSource({"4, 100", "5, 40"})
    void correctionsOfTheNextVersionLeaveAVersionAsItWas(int version, int linesMin)
            throws IOException {
        List<String> lines =
                Files.readAllLines(
                        Path.of("src/test/resources/semantics-v" + version + "-edges.txt"));
        Transcript transcript = new Transcript(version);
        assertThat(lines).hasSizeGreaterThan(linesMin);
        for (int i = 1; i < lines.size(); i += 2) {
            assertThat("    " + transcript.apply(lines.get(i)))
                    .as(lines.get(i))
                    .isEqualTo(lines.get(i + 1));
        }
    }

    /// The file of version 3 was made with another Lua engine, whose steps and addresses cannot be
    /// reproduced (ADR 25).
    private static String pinned(String transcript, int version) {
        if (!file(version).equals(ownFile(version))) {
            return transcript.replaceAll("entry=\\p{XDigit}+", "entry"); // it names its version
        }
        return version > ClusterVersion.V3
                ? transcript
                : transcript
                        .replaceAll("(?m)(\\blua .*\\n.* steps=)\\d+", "$1")
                        .replaceAll("table: 0x\\p{XDigit}+", "table");
    }

    @ParameterizedTest
    @MethodSource("versions")
    void theFileOfAVersionHasExactlyItsCommands(int version) throws IOException {
        List<String> lines = lines(version);
        for (CommandSpec spec : DataRequests.COMMANDS) {
            boolean isPinned =
                    lines.stream()
                            .anyMatch(line ->
                                    line.startsWith(spec.name() + " ")
                                            || line.contains("call('" + spec.name() + "'"));
            assertThat(isPinned)
                    .as("%s is in %s", spec.name(), file(version))
                    .isEqualTo(spec.since() <= version);
        }
    }
}
