package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminRequests;
import dev.quorate.internal.admin.http.EntitiesService;
import dev.quorate.internal.entity.ExactJson;
import dev.quorate.internal.types.PrintableText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate entity`: shows, lists and repairs the entities of an application.
@Command(
        name = "entity",
        description =
                "Lists the entities of a TYPE, prints one as JSON with its timer and collections,"
                    + " or patches them; this needs the role admin. Without arguments, lists the"
                    + " sizes of all types, and the progress of backfills.")
public final class EntityCommand implements Callable<Integer> {

    @Mixin private AdminOptions options = new AdminOptions();

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "TYPE",
            description = "The name of the entity's type.")
    private @Nullable String type;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "KEY",
            description = "Its key; write -- before one that begins with a dash.")
    private @Nullable String key;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description =
                    "Entities to list; all by default. Also elements of each collection, or timers;"
                            + " 100 by default.")
    private @Nullable Integer limit;

    @Option(
            names = "--prefix",
            paramLabel = "TEXT",
            description = "Only keys that begin with this.")
    private @Nullable String prefix;

    @Option(
            names = "--where",
            paramLabel = "FIELD=VALUE",
            description = "Only entities with this value; with != those without. Can be repeated.")
    private List<String> where = new ArrayList<>();

    @Option(
            names = "--patch",
            paramLabel = "JSON",
            description =
                    "Applies a JSON Merge Patch to the entity, or to the listed ones, without"
                            + " running a handler.")
    private @Nullable String patch;

    @Option(
            names = "--patch-file",
            paramLabel = "FILE",
            description =
                    "Applies JSON Lines with key, patch and optionally revision; - is the standard"
                            + " input.")
    private @Nullable Path patches;

    @Option(names = "--dry-run", description = "Only shows what a patch would change.")
    private boolean isDryRun;

    @Mixin private Confirmation confirmation = new Confirmation();

    @Option(names = "--failed-timers", description = "Lists the timers of TYPE that fail.")
    private boolean listsTimers;

    @Option(names = "--delete", description = "Removes the entity, without running a handler.")
    private boolean deletes;

    @Option(
            names = "--delete-all",
            description =
                    "Removes a TYPE that no node hosts any more: its entities, idempotency keys and"
                            + " tasks, and the messages to it.")
    private boolean deletesAll;

    @Override
    public Integer call() throws IOException {
        int actions = (listsTimers ? 1 : 0) + (deletes ? 1 : 0) + (deletesAll ? 1 : 0);
        if (actions > 1 || (actions == 1 && (type == null || deletes == (key == null)))) {
            throw new CommandFailure(
                    "Use one of: quorate entity TYPE KEY --delete, TYPE --delete-all, TYPE"
                            + " --failed-timers.");
        }
        requireFittingOptions(actions);
        if (type == null) {
            listSizes();
            return 0;
        }
        if (actions == 1) {
            act(type);
            return 0;
        }
        if (patch != null || patches != null) {
            return patch(type);
        }
        if (key == null) {
            listing(type).print(limit == null ? Long.MAX_VALUE : limit);
            return 0;
        }
        String json =
                options.first((client, node) ->
                                client.call(
                                        node,
                                        AdminApi.ENTITY_SHOW,
                                        new AdminRequests.EntitySelection(type, key, limit)))
                        .json();
        options.useJson();
        options.print(ExactJson.parse(json), "");
        return 0;
    }

    /// An option that was ignored would change or list other entities than the operator has meant.
    private void requireFittingOptions(int actions) {
        boolean filters = prefix != null || !where.isEmpty();
        boolean isPatch = patch != null || patches != null;
        if (((filters || isPatch) && (type == null || actions > 0))
                || (filters && key != null)
                || (patches != null && (patch != null || filters || key != null))
                || (isPatch ? limit != null : isDryRun)) {
            throw new CommandFailure(
                    "These options do not go together. Select entities of a TYPE by a KEY, by"
                        + " --prefix and --where, or with --patch-file. A patch takes --dry-run,"
                        + " and no --limit.");
        }
        if (limit != null && limit < 0) {
            throw new CommandFailure("The --limit must not be negative.");
        }
    }

    private ListedEntities listing(String name) {
        return new ListedEntities(options, name, Objects.requireNonNullElse(prefix, ""), where);
    }

    private int patch(String name) throws IOException {
        try (PatchRun run = new PatchRun(options, name, patch)) {
            if (patches != null) {
                try (InputStream in =
                        patches.toString().equals("-")
                                ? System.in
                                : Files.newInputStream(patches)) {
                    run.addLines(in);
                }
            } else if (key != null) {
                run.add(new AdminRequests.EntityPatch(key, null, null));
            } else {
                listing(name)
                        .forEachPage(page -> {
                            page.entities()
                                    .forEach(one ->
                                            run.add(
                                                    new AdminRequests.EntityPatch(
                                                            one.key(), one.revision(), null)));
                            return true;
                        });
            }
            return run.finish(!isDryRun, confirmation);
        }
    }

    private void act(String name) {
        var selection = new AdminRequests.EntityTypeSelection(name, limit);
        if (listsTimers) {
            listTimers(
                    options.first((client, node) ->
                            client.call(node, AdminApi.FAILED_TIMERS, selection)));
        } else if (deletes) {
            var entity = new AdminRequests.EntitySelection(name, key, null);
            var done =
                    options.first(
                            (client, node) -> client.call(node, AdminApi.ENTITY_DELETE, entity));
            options.print(done, done.deleted() == 0 ? "There is no such entity.\n" : "Deleted.\n");
        } else {
            int total = 0;
            EntitiesService.DeletedDocument some;
            do {
                some =
                        options.first((client, node) ->
                                client.call(node, AdminApi.ENTITIES_DELETE, selection));
                total += some.deleted();
            } while (some.deleted() + some.others() > 0);
            options.print(
                    new EntitiesService.DeletedDocument(total),
                    "Deleted entities: " + total + ".\n");
        }
    }

    private void listTimers(EntitiesService.FailedTimersDocument all) {
        options.print(
                all,
                all.timers().isEmpty()
                        ? "No timer of this type fails.\n"
                        : all.timers().stream()
                                .map(one ->
                                        PrintableText.line(
                                                        "%s: due %s, attempts %d, next %s: %s"
                                                                .formatted(
                                                                        one.key(),
                                                                        one.due(),
                                                                        one.attempts(),
                                                                        one.retry(),
                                                                        one.cause()))
                                                + "\n")
                                .collect(Collectors.joining()));
    }

    private void listSizes() {
        EntitiesService.EntitiesDocument all =
                options.first((client, node) -> client.call(node, AdminApi.ENTITIES));
        if (!all.unknown().isEmpty()) {
            throw new CommandFailure("The sizes are not known: " + all.unknown() + ".");
        }
        String sizes =
                all.types().stream()
                        .map(one ->
                                one.type()
                                        + ": "
                                        + one.count()
                                        + " stored, "
                                        + one.bytes()
                                        + " bytes\n")
                        .collect(Collectors.joining());
        options.print(
                all,
                (sizes.isEmpty() ? "This cluster stores no entities.\n" : sizes)
                        + all.backfills().stream()
                                .map(EntityCommand::lineOf)
                                .collect(Collectors.joining()));
    }

    private static String lineOf(EntitiesService.ListedBackfill backfill) {
        String progress =
                switch (backfill.state()) {
                    case "running" -> ", " + backfill.percent() + " %";
                    case "failing" ->
                            ", %d %%; `quorate health` names one of its %d failures"
                                    .formatted(backfill.percent(), backfill.failed());
                    default -> "";
                };
        return "backfill %s of %s: %s%s%s\n"
                .formatted(
                        backfill.name(),
                        backfill.type(),
                        backfill.state(),
                        progress,
                        backfill.lacking().isEmpty()
                                ? ""
                                : "; the nodes " + backfill.lacking() + " lack it");
    }
}
