package dev.quorate.app.output;

import dev.quorate.internal.admin.http.TransactionsDocument;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Formats a [TransactionsDocument] as text.
public final class TransactionsTable {
    private TransactionsTable() {}

    /// The lines, each ended by a newline.
    public static String of(TransactionsDocument all) {
        StringBuilder text = new StringBuilder();
        text.append(
                section(
                        "Locks",
                        all.holderCount(),
                        all.holders(),
                        List.of(
                                "GROUP",
                                "TRANSACTION",
                                "COORDINATOR",
                                "HOME",
                                "STATE",
                                "AGE",
                                "SLOTS"),
                        one ->
                                List.of(
                                        "g" + one.group(),
                                        one.transaction(),
                                        "n" + one.coordinator(),
                                        one.home() == null ? "-" : "g" + one.home(),
                                        one.state(),
                                        one.millis() + " ms",
                                        one.slots())));
        text.append(
                section(
                        "Waiting",
                        all.waiterCount(),
                        all.waiters(),
                        List.of("GROUP", "REQUEST", "AGE", "SLOTS"),
                        one ->
                                List.of(
                                        "g" + one.group(),
                                        Objects.requireNonNullElse(one.transaction(), one.kind()),
                                        one.millis() + " ms",
                                        one.slots())));
        text.append(
                section(
                        "Open commits",
                        all.openCommitCount(),
                        all.openCommits(),
                        List.of("HOME", "TRANSACTION", "AGE", "WAITS FOR"),
                        one ->
                                List.of(
                                        "g" + one.home(),
                                        one.transaction(),
                                        one.millis() + " ms",
                                        groups(one.unfinished()))));
        all.problems().forEach(problem -> text.append("problem: ").append(problem).append('\n'));
        if (!all.unanswered().isEmpty()) {
            text.append("problem: No leader replies for ")
                    .append(groups(all.unanswered()))
                    .append(": see `quorate health`.\n");
        }
        return text.isEmpty()
                ? "No slot is locked, and no commit is open.\n"
                : text.toString().stripTrailing() + "\n";
    }

    private static <T> String section(
            String title,
            int count,
            List<T> listed,
            List<String> header,
            Function<T, List<String>> cells) {
        if (count == 0) {
            return "";
        }
        return title
                + ": "
                + count
                + (listed.size() < count ? "; the oldest of each group\n" : "\n")
                + SecurityTables.table(
                        Stream.concat(Stream.of(header), listed.stream().map(cells)).toList())
                + "\n";
    }

    private static String groups(List<Long> ids) {
        return ids.isEmpty()
                ? "-"
                : ids.stream().map(id -> "g" + id).collect(Collectors.joining(", "));
    }
}
