package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.output.ClusterHealth;
import dev.quorate.internal.admin.http.ProblemsDocument.ListedProblem;
import dev.quorate.internal.admin.http.ReportJson;
import dev.quorate.internal.node.health.Problem;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// The commands that a problem prints, run as an operator would paste them.
///
/// @param home the directory of the node that gets them
record Remedy(Path home, String text) {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final Pattern COMMAND = Pattern.compile("`quorate ([^`]*)`");
    private static final Pattern WORD = Pattern.compile("'([^']*)'|(\\S+)");

    /// Waits until `quorate health` lists a problem of a kind that has a text in its sentence.
    static Remedy of(Path home, Problem.Kind kind, String sentence) {
        return await(kind + " is listed")
                .atMost(LIMIT)
                .ignoreExceptions()
                .until(() -> listed(home, kind, sentence).stream().findFirst(), Optional::isPresent)
                .map(problem -> new Remedy(home, problem.remedy()))
                .orElseThrow();
    }

    static List<ListedProblem> listed(Path home, Problem.Kind kind, String sentence)
            throws IOException {
        return ReportJson.read(Fleet.run(home, "health", "-o", "json").out(), ClusterHealth.class)
                .details()
                .stream()
                .filter(one -> one.kind().equals(kind.label()) && one.sentence().contains(sentence))
                .toList();
    }

    /// Waits until no such problem is listed.
    static void awaitEnd(Path home, Problem.Kind kind, String sentence) {
        await(kind + " has ended")
                .atMost(LIMIT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(listed(home, kind, sentence)).isEmpty());
    }

    /// Runs the first printed command that contains a text, and returns its output.
    ///
    /// @param values the placeholders that only an operator can fill, each followed by its value
    String run(String part, String... values) {
        return attempt(part, values).expect(0);
    }

    Fleet.Ran attempt(String part, String... values) {
        String command =
                COMMAND.matcher(text)
                        .results()
                        .map(found -> found.group(1))
                        .filter(one -> one.contains(part))
                        .findFirst()
                        .orElseThrow(() ->
                                new AssertionError("no command with " + part + " in: " + text));
        List<String> pairs = List.of(values);
        return Fleet.run(
                home,
                WORD.matcher(command)
                        .results()
                        .map(word -> word.group(1) == null ? word.group(2) : word.group(1))
                        .map(word ->
                                pairs.indexOf(word) % 2 == 0
                                        ? pairs.get(pairs.indexOf(word) + 1)
                                        : word)
                        .toArray(String[]::new));
    }
}
