package dev.quorate.app.cli;

import dev.quorate.admin.http.AdminApi;
import dev.quorate.admin.http.AdminRequests;
import dev.quorate.admin.http.OutboxService;
import dev.quorate.admin.http.OutboxService.ListedItem;
import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.types.PrintableText;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate outbox`: the messages and tasks of an application's entities.
@Command(
        name = "outbox",
        description =
                "Shows the backlog of the messages and tasks that entities have sent. With TYPE, or"
                        + " an option, it lists or changes items; that needs the role admin.")
public final class OutboxCommand implements Callable<Integer> {
    private static final int RETRIED_MAX = 10_000;

    @Mixin private AdminOptions options = new AdminOptions();

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "TYPE",
            description = "The type of the senders.")
    private @Nullable String type;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "KEY",
            description = "The key of one sender.")
    private @Nullable String key;

    @Option(
            names = "--failing",
            description = "Lists only items that fail, or wait for an operator.")
    private boolean onlyFailing;

    @Option(names = "--limit", paramLabel = "N", description = "Items to list; 100 by default.")
    private @Nullable Integer limit;

    @Option(
            names = "--retry",
            paramLabel = "ID",
            description = "Tries an item of TYPE KEY now. One that was kept aside goes out again.")
    private @Nullable String retried;

    @Option(
            names = "--retry-all",
            description = "Does that for up to 10,000 items that fail, except those kept aside.")
    private boolean retriesAll;

    @Option(
            names = "--drop",
            paramLabel = "ID",
            description =
                    "Removes an item of TYPE KEY for good; of a queue that fails, its first"
                            + " message.")
    private @Nullable String dropped;

    @Option(names = "--resume", description = "Lets tasks run after a restore or recovery.")
    private boolean resumes;

    @Override
    public Integer call() {
        String id = retried != null ? retried : dropped;
        long actions =
                Stream.of(retried != null, dropped != null, retriesAll, resumes)
                        .filter(is -> is)
                        .count();
        if (actions > 1 || (id != null && key == null) || (resumes && type != null)) {
            throw new CommandFailure(
                    "Use one of: quorate outbox TYPE KEY --retry ID, TYPE KEY --drop ID, [TYPE]"
                            + " --retry-all, --resume.");
        }
        if (resumes) {
            var done = options.first((client, node) -> client.call(node, AdminApi.OUTBOX_RESUME));
            options.print(done, done.changed() ? "Tasks run again.\n" : "Tasks were not paused.\n");
        } else if (id != null) {
            change(id);
        } else if (retriesAll) {
            retryAll();
        } else if (type != null || onlyFailing || limit != null) {
            var all = items(onlyFailing, limit);
            options.print(
                    all, all.items().isEmpty() ? "There are no such items.\n" : lines(all.items()));
        } else {
            summarize();
        }
        return 0;
    }

    private OutboxService.ItemsDocument items(boolean failing, @Nullable Integer max) {
        var which = new AdminRequests.OutboxSelection(type, key, failing, max);
        return options.first((client, node) -> client.call(node, AdminApi.OUTBOX_ITEMS, which));
    }

    private void change(String id) {
        var item = new AdminRequests.OutboxItemSelection(type, key, id);
        var route = retried != null ? AdminApi.OUTBOX_RETRY : AdminApi.OUTBOX_DROP;
        var done = options.first((client, node) -> client.call(node, route, item));
        if (!done.changed()) {
            throw new CommandFailure(
                    "There is no such item, or it is a queue that does not fail. `quorate outbox"
                            + " TYPE KEY` lists the ids.");
        }
        options.print(done, retried != null ? "It is due now.\n" : "Dropped.\n");
    }

    /// A refusal or a deleted sender is no passing fault, so such items need their own decision.
    private void retryAll() {
        List<ListedItem> failing =
                items(true, RETRIED_MAX).items().stream()
                        .filter(one -> !one.id().startsWith("aside#"))
                        .toList();
        var _ =
                options.first((client, node) -> {
                    for (ListedItem one : failing) {
                        var _ =
                                client.call(
                                        node,
                                        AdminApi.OUTBOX_RETRY,
                                        new AdminRequests.OutboxItemSelection(
                                                one.type(), one.key(), one.id()));
                    }
                    return node;
                });
        options.print(
                new OutboxService.ItemsDocument(failing),
                "Items that are due now: "
                        + failing.size()
                        + ". Those kept aside need `--retry ID`.\n");
    }

    private void summarize() {
        var all = options.first((client, node) -> client.call(node, AdminApi.OUTBOX));
        if (!all.unknown().isEmpty()) {
            throw new CommandFailure("The backlog is not known: " + all.unknown() + ".");
        }
        StringBuilder text =
                new StringBuilder(all.backlog().isEmpty() ? "All outboxes are empty.\n" : "");
        all.backlog()
                .forEach(one ->
                        text.append(
                                        "%s, %s: %d waiting, %d bytes"
                                                .formatted(
                                                        one.type(),
                                                        one.kind(),
                                                        one.count(),
                                                        one.bytes()))
                                .append('\n'));
        if (!all.oldest().isEmpty()) {
            text.append("\nThe oldest that fail:\n").append(lines(all.oldest()));
        }
        options.print(all, text.append(pauseIn(all)).toString());
    }

    /// What an operator must know about a pause; empty for none.
    static String pauseIn(OutboxService.OutboxDocument outbox) {
        return outbox.paused().isEmpty()
                ? ""
                : "Tasks wait after "
                        + outbox.paused()
                        + ", since they may have run before. Let them run with `quorate outbox"
                        + " --resume`.\n";
    }

    private static String lines(List<ListedItem> items) {
        return items.stream()
                .map(one ->
                        PrintableText.line(
                                        "%s %s %s: %s%s from %s, %s%s"
                                                .formatted(
                                                        one.type(),
                                                        one.key(),
                                                        one.id(),
                                                        one.what(),
                                                        one.count() > 1
                                                                ? " and "
                                                                        + (one.count() - 1)
                                                                        + " more"
                                                                : "",
                                                        one.created(),
                                                        one.retry() == null
                                                                ? "waits for an operator"
                                                                : "due " + one.retry(),
                                                        one.error().isEmpty()
                                                                ? ""
                                                                : ", attempts "
                                                                        + one.attempts()
                                                                        + ": "
                                                                        + one.error()))
                                + "\n")
                .collect(Collectors.joining());
    }
}
