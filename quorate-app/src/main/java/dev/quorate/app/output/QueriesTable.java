package dev.quorate.app.output;

import dev.quorate.internal.admin.http.QueriesService;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Formats the running queries as text.
public final class QueriesTable {
    private QueriesTable() {}

    /// The lines, each ended by a newline.
    public static String of(QueriesService.QueriesDocument all) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("ID", "COORDINATOR", "NAME", "AGE", "VSHARDS", "TRACE"));
        all.queries()
                .forEach(one ->
                        rows.add(
                                List.of(
                                        one.id(),
                                        "n" + one.coordinator(),
                                        one.name(),
                                        one.millis() + " ms",
                                        Integer.toString(one.vshards()),
                                        one.trace().isEmpty() ? "-" : one.trace())));
        return (all.queries().isEmpty() ? "No query is running.\n" : SecurityTables.table(rows))
                + all.unanswered().stream()
                        .map(node ->
                                "problem: n"
                                        + node
                                        + " does not reply, or its release has no queries: see"
                                        + " `quorate health`.\n")
                        .collect(Collectors.joining());
    }
}
