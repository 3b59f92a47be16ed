package dev.quorate.app.cli;

import dev.quorate.app.output.SecurityTables;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.WhatIfDocument;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `quorate what-if`: forecasts the loss of nodes from the cluster's present metadata.
@Command(
        name = "what-if",
        description = {
            "Shows what would happen if nodes left or failed; changes nothing.",
            "Exit code 3 if groups would stop, or their replicas have nowhere to go.",
        },
        subcommands = {WhatIfCommand.Decommission.class, WhatIfCommand.LoseZone.class})
public final class WhatIfCommand implements Runnable {
    private static final int BLOCKED = 3;

    @SuppressWarnings("NullAway.Init") // set by picocli
    @Spec
    private CommandSpec spec;

    /// Reports a missing subcommand.
    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "Missing command: decommission NODE or lose-zone ZONE");
    }

    private static int forecast(AdminOptions options, String query) {
        List<String> errors = new ArrayList<>();
        WhatIfDocument forecast =
                WhatIfDocument.of(
                        options.all(
                                (client, endpoint) ->
                                        client.call(endpoint, AdminApi.WHAT_IF.query(query)),
                                errors));
        options.print(forecast, text(forecast));
        return forecast.blocked().isEmpty() ? 0 : BLOCKED;
    }

    static String text(WhatIfDocument forecast) {
        Long bytes = forecast.bytes();
        Long seconds = forecast.seconds();
        List<String> blocked = forecast.blocked().stream().map(group -> "g" + group).toList();
        List<List<String>> rows = new ArrayList<>();
        rows.add(
                List.of(
                        "nodes",
                        String.join(
                                ", ", forecast.nodes().stream().map(node -> "n" + node).toList())));
        rows.add(List.of("replicas to copy", Integer.toString(forecast.replicas())));
        if (bytes != null && seconds != null) {
            rows.add(List.of("data", "%.1f MiB".formatted(bytes / (double) (1 << 20))));
            rows.add(List.of("time", "about %d s of copying".formatted(seconds)));
        }
        rows.add(
                List.of(
                        "voters to spare",
                        forecast.margin() < 0
                                ? "none, a group loses its majority"
                                : Integer.toString(forecast.margin())));
        rows.add(
                List.of("blocked groups", blocked.isEmpty() ? "none" : String.join(", ", blocked)));
        return SecurityTables.table(rows);
    }

    /// `quorate what-if decommission`.
    @Command(name = "decommission", description = "A node leaves the cluster (`quorate leave`).")
    static final class Decommission implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();

        @Parameters(
                paramLabel = "NODE",
                converter = IdConverters.OfNode.class,
                description = "The node's number.")
        private long node;

        @Override
        public Integer call() {
            return forecast(options, "decommission=" + node);
        }
    }

    /// `quorate what-if lose-zone`.
    @Command(name = "lose-zone", description = "All nodes with this label `zone` fail permanently.")
    static final class LoseZone implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();

        @Parameters(paramLabel = "ZONE", description = "The value of the label.")
        private String zone = "";

        @Override
        public Integer call() {
            return forecast(
                    options, "lose-zone=" + URLEncoder.encode(zone, StandardCharsets.UTF_8));
        }
    }
}
