package dev.quorate.app.cli;

import dev.quorate.app.output.LocksTable;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.LocksService.LocksDocument;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate locks`: the claims of nodes and clients.
@Command(
        name = "locks",
        description =
                "Shows the holders and waiters of locks and elections, announced services, and"
                        + " timed locks, of nodes and clients. Any node reports the whole cluster.")
public final class LocksCommand implements Callable<Integer> {
    @Mixin private AdminOptions options = new AdminOptions();

    @Parameters(arity = "0..1", paramLabel = "NAME", description = "Shows only this name.")
    private String name = "";

    @Option(names = "--json", description = "The same as --output json.")
    private boolean json;

    @Override
    public Integer call() {
        if (json) {
            options.useJson();
        }
        var route = AdminApi.LOCKS.query("name=" + URLEncoder.encode(name, StandardCharsets.UTF_8));
        LocksDocument document = options.first((client, node) -> client.call(node, route));
        options.print(document, LocksTable.of(document));
        return 0;
    }
}
