package dev.quorate.app.cli;

import dev.quorate.app.output.SecurityTables;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.SlowLogDocument;
import dev.quorate.internal.admin.http.SlowLogDocument.SlowCommand;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `quorate slowlog`: the commands and handlers that took long.
@Command(
        name = "slowlog",
        description = {
            "Shows the latest slow commands and handlers on all nodes, and where their time went.",
            "For a handler, WAITED is the time before it began.",
            "For a command, WAITED is the time before a write was in the log of its group's leader,"
                + " LOG the time until a majority had it on disk, and APPLY the time until it was"
                + " executed.",
            "The settings redis.slowlog-threshold and redis.slowlog-length decide what is kept."
                    + " The output has keys and values, so it needs the role operator.",
        })
public final class SlowLogCommand implements Callable<Integer> {
    private static final int COMMAND_LENGTH = 60;

    @Mixin private AdminOptions options = new AdminOptions();

    /// A row of the table, with the node that executed the command.
    private record Row(long node, SlowCommand command) {}

    @Override
    public Integer call() {
        List<String> errors = new ArrayList<>();
        List<SlowLogDocument> answers =
                options.everyNode(AdminApi.SLOW_LOG, SlowLogDocument::node, errors);
        options.print(answers, table(answers, errors));
        return 0;
    }

    /// @param errors of nodes that did not answer
    static String table(List<SlowLogDocument> answers, List<String> errors) {
        List<List<String>> rows = new ArrayList<>();
        rows.add(
                List.of(
                        "TIME", "TOOK", "WAITED", "LOG", "APPLY", "GROUP", "NODE", "CLIENT",
                        "COMMAND"));
        answers.stream()
                .flatMap(answer ->
                        answer.commands().stream().map(one -> new Row(answer.node(), one)))
                .sorted(Comparator.comparing((Row row) -> row.command().time()).reversed())
                .forEach(row -> rows.add(cells(row)));
        String commands = rows.size() == 1 ? "" : SecurityTables.table(rows);
        String handlers = tableOfHandlers(answers);
        StringBuilder text =
                new StringBuilder(
                        commands
                                + (commands.isEmpty() || handlers.isEmpty() ? "" : "\n")
                                + handlers);
        if (text.isEmpty()) {
            text.append("There are no slow commands or handlers.\n");
        }
        errors.forEach(error -> text.append("note: ").append(error).append('\n'));
        return text.toString();
    }

    private static String tableOfHandlers(List<SlowLogDocument> answers) {
        List<List<String>> rows =
                answers.stream()
                        .flatMap(answer ->
                                answer.handlers().stream()
                                        .map(one ->
                                                List.of(
                                                        one.time(),
                                                        millis(one.durationMicros()),
                                                        millis(one.waitMicros()),
                                                        "n" + answer.node(),
                                                        one.kind()
                                                                + " "
                                                                + (one.type() + " " + one.message())
                                                                        .strip(),
                                                        one.key().isEmpty()
                                                                ? "-"
                                                                : printable(one.key()),
                                                        one.traceId().isEmpty()
                                                                ? "-"
                                                                : one.traceId())))
                        .sorted(
                                Comparator.comparing((List<String> row) -> row.getFirst())
                                        .reversed())
                        .collect(Collectors.toCollection(ArrayList::new));
        rows.addFirst(List.of("TIME", "TOOK", "WAITED", "NODE", "CODE", "KEY", "TRACE"));
        return rows.size() == 1 ? "" : SecurityTables.table(rows);
    }

    private static List<String> cells(Row row) {
        SlowCommand one = row.command();
        return List.of(
                one.time(),
                millis(one.durationMicros()),
                millis(one.waitMicros()),
                millis(one.logMicros()),
                millis(one.applyMicros()),
                one.group() == null ? "-" : "g" + one.group(),
                "n" + row.node(),
                one.clientName().isEmpty()
                        ? one.client()
                        : one.client() + " (" + one.clientName() + ")",
                printable(String.join(" ", one.arguments())));
    }

    private static String millis(@Nullable Long micros) {
        return micros == null ? "-" : "%.1f ms".formatted(micros / 1_000.0);
    }

    /// Arguments may have any bytes, also those that control a terminal.
    private static String printable(String text) {
        String line = text.replaceAll("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]", "?");
        return line.length() <= COMMAND_LENGTH ? line : line.substring(0, COMMAND_LENGTH) + "…";
    }
}
