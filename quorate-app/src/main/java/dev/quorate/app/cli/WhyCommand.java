package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.output.SecurityTables;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.DecisionsDocument;
import dev.quorate.internal.admin.http.DecisionsDocument.Decided;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `quorate why`: explains where replicas, leaders and vShards are.
@Command(
        name = "why",
        description = {
            "Shows the last decisions about a group, a vShard or a node, with their causes.",
            "The cluster keeps the last 128 decisions about vShards and the last 128 others.",
        })
public final class WhyCommand implements Callable<Integer> {
    private static final Pattern SUBJECT = Pattern.compile("([gvn])(\\d{1,18})");

    @Mixin private AdminOptions options = new AdminOptions();

    @Parameters(
            arity = "0..1",
            paramLabel = "SUBJECT",
            description = "A group (g3), a vShard (v17) or a node (n2); all if it is missing.")
    private @Nullable String subject;

    @Override
    public Integer call() {
        String asked = subject;
        Matcher parts = SUBJECT.matcher(asked == null ? "" : asked);
        if (asked != null && !parts.matches()) {
            throw new CommandFailure(
                    "\"%s\" is not a group (g3), a vShard (v17) or a node (n2).".formatted(asked));
        }
        DecisionsDocument all =
                options.first((client, endpoint) -> client.call(endpoint, AdminApi.DECISIONS));
        DecisionsDocument found =
                asked == null
                        ? all
                        : about(parts.group(1).charAt(0), Long.parseLong(parts.group(2)), all);
        options.print(found, table(found));
        return 0;
    }

    /// The decisions about one subject.
    static DecisionsDocument about(char kind, long id, DecisionsDocument all) {
        return new DecisionsDocument(
                all.decisions().stream()
                        .filter(one ->
                                switch (kind) {
                                    case 'g' -> one.groups().contains(id);
                                    case 'n' -> one.nodes().contains(id);
                                    default -> one.vshards().contains((int) id);
                                })
                        .toList());
    }

    static String table(DecisionsDocument document) {
        if (document.decisions().isEmpty()) {
            return "There is no such decision among the last ones.\n";
        }
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("TIME", "GROUP", "WHAT AND WHY"));
        for (Decided one : document.decisions()) {
            List<String> groups = one.groups().stream().map(group -> "g" + group).toList();
            rows.add(
                    List.of(
                            one.time(),
                            groups.isEmpty() ? "-" : groups.getFirst(),
                            one.vshards().isEmpty() || groups.size() < 2
                                    ? one.cause()
                                    : move(one, groups.getLast())));
        }
        return SecurityTables.table(rows);
    }

    private static String move(Decided one, String target) {
        String pause =
                one.pauseMicros() == 0
                        ? ""
                        : ", writes paused for %.0f ms at most"
                                .formatted(one.pauseMicros() / 1_000.0);
        return "%d vShards move to %s: %s (%d have arrived%s)"
                .formatted(one.vshards().size(), target, one.cause(), one.arrived(), pause);
    }
}
