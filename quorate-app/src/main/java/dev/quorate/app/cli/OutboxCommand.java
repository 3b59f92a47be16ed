package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminRequests;
import dev.quorate.internal.admin.http.AdminRoute;
import dev.quorate.internal.admin.http.OutboxService;
import dev.quorate.internal.admin.http.OutboxService.ListedItem;
import dev.quorate.internal.entity.wire.OutboxItem;
import dev.quorate.internal.types.PrintableText;
import java.util.ArrayList;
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
    /// The output in JSON lists so many of the items that were changed in bulk.
    private static final int LISTED_MAX = 10_000;

    @Mixin private AdminOptions options = new AdminOptions();
    @Mixin private Confirmation confirmation = new Confirmation();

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
            description = "The key of one sender; write -- before one that begins with a dash.")
    private @Nullable String key;

    @Option(names = "--failing", description = "Only items that fail, or wait for an operator.")
    private boolean onlyFailing;

    @Option(names = "--aside", description = "Only items that are kept aside.")
    private boolean onlyAside;

    @Option(
            names = "--class",
            paramLabel = "NAME",
            description = "Only tasks and messages of this class.")
    private @Nullable String what;

    @Option(
            names = "--error",
            paramLabel = "TEXT",
            description = "Only items whose last error contains this text.")
    private @Nullable String error;

    @Option(names = "--limit", paramLabel = "N", description = "Items to list; 100 by default.")
    private @Nullable Integer limit;

    @Option(
            names = "--retry",
            paramLabel = "ID",
            description = "Tries an item of TYPE KEY now. One that was kept aside goes out again.")
    private @Nullable String retried;

    @Option(
            names = "--retry-all",
            description =
                    "Retries the selected items that fail; those kept aside only with --aside. It"
                            + " skips parked tasks, which have completed or crash their node.")
    private boolean retriesAll;

    @Option(
            names = "--drop",
            paramLabel = "ID",
            description =
                    "Removes an item of TYPE KEY for good; of a queue that fails, its first"
                            + " message.")
    private @Nullable String dropped;

    @Option(
            names = "--drop-all",
            description =
                    "Removes the items that the same options list, for good; of each queue that"
                            + " fails, its first message.")
    private boolean dropsAll;

    @Option(
            names = "--pause",
            paramLabel = "CLASS",
            description = "Lets no further task of a class begin.")
    private @Nullable String paused;

    @Option(
            names = "--resume",
            arity = "0..1",
            paramLabel = "CLASS",
            description =
                    "Lets the tasks of a paused class run; without CLASS, tasks after a restore or"
                            + " recovery.")
    private @Nullable String resumed;

    @Override
    public Integer call() {
        String id = retried != null ? retried : dropped;
        requireOneAction(id);
        if (paused != null) {
            pause(paused);
        } else if (resumed != null) {
            resume(resumed);
        } else if (id != null) {
            change(id);
        } else if (retriesAll) {
            changeAll(
                    AdminApi.OUTBOX_RETRY_ALL,
                    selection(/* failing= */ true),
                    "Items that are due now: %d.",
                    " Skipped: %d. Add --aside for those that are kept aside; a parked task needs"
                            + " `--retry ID`.");
        } else if (dropsAll) {
            confirmation.require("Drop all selected messages and tasks for good?");
            changeAll(
                    AdminApi.OUTBOX_DROP_ALL,
                    selection(onlyFailing),
                    "Dropped items: %d.",
                    " Skipped queues of messages that do not fail: %d.");
        } else if (type != null || hasFilter() || limit != null) {
            var all =
                    options.first((client, node) ->
                            client.call(node, AdminApi.OUTBOX_ITEMS, selection(onlyFailing)));
            options.print(
                    all, all.items().isEmpty() ? "There are no such items.\n" : lines(all.items()));
        } else {
            summarize();
        }
        return 0;
    }

    private boolean hasFilter() {
        return onlyFailing || onlyAside || what != null || error != null;
    }

    private void requireOneAction(@Nullable String id) {
        boolean isOfClass = paused != null || resumed != null;
        long actions =
                Stream.of(
                                retried != null,
                                dropped != null,
                                retriesAll,
                                dropsAll,
                                paused != null,
                                resumed != null)
                        .filter(is -> is)
                        .count();
        if (actions > 1
                || (id != null && key == null)
                || (isOfClass && (type != null || what != null || error != null))) {
            throw new CommandFailure(
                    "Use one of: quorate outbox TYPE KEY --retry ID, TYPE KEY --drop ID, [TYPE]"
                            + " --retry-all, [TYPE] --drop-all, --pause CLASS, --resume [CLASS].");
        }
        if (dropsAll
                && (limit != null
                        || (type == null && !hasFilter())
                        || (error != null && error.isBlank()))) {
            throw new CommandFailure(
                    "--drop-all takes no --limit, and needs a selection: TYPE, --class, --error"
                        + " with a text, --failing or --aside. Without --drop-all, the same options"
                        + " list the items.");
        }
    }

    private AdminRequests.OutboxSelection selection(boolean failing) {
        return new AdminRequests.OutboxSelection(
                type,
                key,
                failing,
                retriesAll ? null : limit,
                what,
                error,
                onlyAside ? true : null);
    }

    private void pause(String name) {
        var done =
                options.first((client, node) ->
                        client.call(
                                node,
                                AdminApi.OUTBOX_PAUSE_CLASS,
                                new AdminRequests.TaskClass(name)));
        options.print(
                done,
                "Tasks of class %s wait until `quorate outbox --resume %s`. Running ones are not interrupted."
                                .formatted(name, PrintableText.shellWord(name))
                        + "\n");
    }

    /// @param name empty for the pause after a restore or recovery
    private void resume(String name) {
        var done =
                options.first((client, node) ->
                        name.isEmpty()
                                ? client.call(node, AdminApi.OUTBOX_RESUME)
                                : client.call(
                                        node,
                                        AdminApi.OUTBOX_RESUME_CLASS,
                                        new AdminRequests.TaskClass(name)));
        var after = options.first((client, node) -> client.call(node, AdminApi.OUTBOX));
        options.print(
                done,
                (done.changed() ? "Tasks run again.\n" : "Tasks were not paused.\n")
                        + pauseIn(after));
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

    /// @param changedText has the number of changed items
    /// @param skippedText follows it if items were skipped, with their number
    private void changeAll(
            AdminRoute<AdminRequests.OutboxBulk, OutboxService.BulkDocument> route,
            AdminRequests.OutboxSelection selection,
            String changedText,
            String skippedText) {
        List<ListedItem> listed = new ArrayList<>();
        long changed = 0;
        int skipped = 0;
        for (Integer next = 0; next != null; ) {
            var request = new AdminRequests.OutboxBulk(selection, next);
            var part = options.first((client, node) -> client.call(node, route, request));
            part.items().stream().limit(LISTED_MAX - listed.size()).forEach(listed::add);
            changed += part.items().size();
            skipped += part.skipped();
            next = part.next();
        }
        options.print(
                new OutboxService.BulkDocument(listed, skipped, null),
                changedText.formatted(changed)
                        + (skipped == 0 ? "" : skippedText.formatted(skipped))
                        + "\n");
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
        StringBuilder text = new StringBuilder();
        if (!outbox.paused().isEmpty()) {
            text.append("Tasks wait after ")
                    .append(outbox.paused())
                    .append(
                            ", since they may have run before. Let them run with `quorate outbox"
                                    + " --resume`.\n");
        }
        for (String name : outbox.pausedClasses()) {
            text.append(
                            "Tasks of class %s are paused. Let them run with `quorate outbox --resume %s`."
                                    .formatted(name, PrintableText.shellWord(name)))
                    .append('\n');
        }
        return text.toString();
    }

    private static String timeOf(ListedItem item) {
        if (item.retry() != null) {
            return "due " + item.retry();
        }
        return item.id().startsWith(OutboxItem.QUEUED + "#")
                ? "waits in its queue"
                : "waits for an operator";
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
                                                        timeOf(one),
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
