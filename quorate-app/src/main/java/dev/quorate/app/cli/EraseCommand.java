package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.entity.Erased;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminRequests;
import dev.quorate.internal.admin.http.ErasureService;
import dev.quorate.internal.node.EntityErasure;
import dev.quorate.node.RejectedException;
import dev.quorate.types.VShardId;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate erase`: removes entities with all that would bring their data back.
@Command(
        name = "erase",
        description =
                "Erases an entity, or those with a prefix: their values, collections, timers,"
                    + " messages and tasks, the messages to them, and the results of idempotency"
                    + " keys. No handler runs. `quorate purge` then removes the data from the"
                    + " files. This needs the role admin.")
public final class EraseCommand implements Callable<Integer> {
    @Mixin private AdminOptions options = new AdminOptions();

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "TYPE",
            description = "The name of the entity's type; with --prefix, all types by default.")
    private @Nullable String type;

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "KEY",
            description = "Its key; write -- before one that begins with a dash.")
    private @Nullable String key;

    @Option(names = "--prefix", paramLabel = "TEXT", description = "All keys that begin with this.")
    private @Nullable String prefix;

    @Option(names = "--dry-run", description = "Only counts what would be erased.")
    private boolean isDryRun;

    @Mixin private Confirmation confirmation = new Confirmation();

    @Override
    public Integer call() {
        if ((key == null) == (prefix == null)) {
            throw new CommandFailure(
                    "Use one of: quorate erase TYPE KEY, quorate erase [TYPE] --prefix TEXT.");
        }

        ProgressLines progress = new ProgressLines(options.errors());
        Erased found = EntityErasure.pass(from -> step(from, /* onlyCounts= */ true, progress));
        if (isDryRun) {
            options.print(found, "Would erase " + sentenceOf(found) + ".\n");
            return 0;
        }

        confirmation.require("Erase " + sentenceOf(found) + "?");
        try {
            Erased erased =
                    EntityErasure.repeat(from -> step(from, /* onlyCounts= */ false, progress));
            options.print(
                    erased,
                    erased.equals(Erased.NONE)
                            ? "Nothing was erased: no entity, message or kept result has such a"
                                    + " key.\n"
                            : "Erased "
                                    + sentenceOf(erased)
                                    + ". The nodes' files have the data until `quorate purge`.\n");
            return 0;
        } catch (RejectedException unfinished) {
            throw new CommandFailure(
                    "The erasure has not ended: " + unfinished.outcome().sentence() + ".",
                    unfinished);
        }
    }

    private EntityErasure.Step step(int from, boolean onlyCounts, ProgressLines progress) {
        progress.show(
                "%s: %d %% of the vShards"
                        .formatted(
                                onlyCounts ? "Counting" : "Erasing", 100 * from / VShardId.COUNT));
        var request = new AdminRequests.ErasureStep(type, key, prefix, onlyCounts, from);
        ErasureService.ErasedDocument done =
                options.first(
                        (client, node) -> client.call(node, AdminApi.ENTITIES_ERASE, request));
        return new EntityErasure.Step(
                new Erased(done.entities(), done.items(), done.results()), done.next());
    }

    private static String sentenceOf(Erased counts) {
        return "entities: %d, messages and tasks: %d, kept results: %d"
                .formatted(counts.entities(), counts.items(), counts.results());
    }
}
