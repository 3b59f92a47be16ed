package dev.quorate.app.redisdata;

import dev.quorate.app.cluster.CommandFailure;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// One import: checks a snapshot, writes its keys, compares them, and perhaps follows Redis.
public final class RedisImport {
    private final Options options;
    private final PrintWriter out;
    private final Findings unfit;
    private final Findings different = new Findings(Findings.SHOWN_MAX);
    private long importedCount;
    private boolean hasWritten;

    /// Where and how to import.
    ///
    /// @param target the plain port of the cluster; null if a dry run checks only the source
    /// @param isDryRun whether nothing is written
    /// @param replaces whether the databases of the target may have keys
    /// @param skipsUnfit whether what does not fit is left out; otherwise nothing is imported
    public record Options(
            @Nullable RedisEndpoint target,
            boolean isDryRun,
            boolean replaces,
            boolean skipsUnfit) {}

    /// Decides when an import stops following Redis.
    public interface CutOver {
        /// Prints how to cut over, and returns the test for it.
        BooleanSupplier announce(PrintWriter out);
    }

    private interface Steps {
        boolean run(@Nullable ImportTarget target) throws IOException;
    }

    public RedisImport(Options options, PrintWriter out) {
        this.options = options;
        this.out = out;
        this.unfit = new Findings(options.isDryRun() ? Integer.MAX_VALUE : Findings.SHOWN_MAX);
    }

    /// Imports an RDB file.
    ///
    /// @return false if it has found something that does not fit or differs
    /// @throws CommandFailure if the import is refused or cannot be completed
    public boolean fromFile(Path file) throws IOException {
        try (SnapshotFile snapshot = SnapshotFile.open(file)) {
            return withTarget(target -> {
                load(snapshot, target, () -> {});
                return report();
            });
        }
    }

    /// Imports from a running Redis; see [#fromFile].
    ///
    /// @param directory holds the snapshot meanwhile
    /// @param cutOver null to import only the snapshot
    public boolean fromServer(RedisEndpoint source, Path directory, @Nullable CutOver cutOver)
            throws IOException {
        return withTarget(target -> {
            try (RetryingClient redis = new RetryingClient(source);
                    ReplicationLink link = new ReplicationLink(source)) {
                if (target != null) {
                    requireDifferent(redis, target.client());
                }
                if (cutOver != null) {
                    ChangeCopier.requireRights(redis);
                }
                try (SnapshotFile snapshot = link.fetchSnapshot(directory, out)) {
                    if (cutOver == null || target == null || options.isDryRun()) {
                        link.disconnect(); // or Redis would buffer its changes for this replica
                        load(snapshot, target, () -> {});
                    } else {
                        follow(redis, link, snapshot, target, cutOver);
                    }
                }
                return report();
            }
        });
    }

    private boolean withTarget(Steps steps) throws IOException {
        RedisEndpoint endpoint = options.target();
        try (ImportTarget target =
                endpoint == null ? null : new ImportTarget(endpoint, options.replaces())) {
            return steps.run(target);
        } catch (CommandFailure e) {
            if (!hasWritten) {
                throw e;
            }
            throw new CommandFailure(
                    e.getMessage()
                            + "\nThe import is incomplete. Empty the target and start again, or"
                            + " repeat it with --replace, which keeps keys that Redis has deleted"
                            + " since.",
                    e);
        }
    }

    private static void requireDifferent(RetryingClient source, RetryingClient target) {
        String id = Replies.info(source.ask("info", "server")).get("run_id");
        if (id != null && id.equals(Replies.info(target.ask("info", "server")).get("run_id"))) {
            throw new CommandFailure(
                    "%s and %s are the same server."
                            .formatted(source.endpoint(), target.endpoint()));
        }
    }

    private void follow(
            RetryingClient redis,
            ReplicationLink link,
            SnapshotFile snapshot,
            ImportTarget target,
            CutOver cutOver)
            throws IOException {
        int firstDatabase = snapshot.streamDatabase();
        try (SourceChanges feed = new SourceChanges(link, redis.endpoint())) {
            feed.start(firstDatabase);
            load(snapshot, target, feed::requireRunning);
            snapshot.close(); // frees its disk space
            different.print(out, "Different so far");
            BooleanSupplier isCutOver = cutOver.announce(out);
            new ChangeCopier(redis, feed, target, unfit, different).follow(isCutOver, out);
        }
        for (int database : target.databases()) {
            out.printf(
                    "Database %d: %,d keys in Redis, %,d in the target.%n",
                    database,
                    Replies.number(redis.call(database, "dbsize")),
                    target.size(database));
        }
    }

    /// @param check runs between batches, and may end the import
    private void load(SnapshotFile snapshot, @Nullable ImportTarget target, Runnable check) {
        SnapshotSurvey survey = SnapshotSurvey.of(snapshot, unfit, out);
        if (options.isDryRun()) {
            unfit.print(out, "Would not fit");
        } else if (unfit.count() > 0 && !options.skipsUnfit()) {
            unfit.print(out, "Does not fit");
            throw new CommandFailure(
                    "Nothing was imported. --dry-run lists all that does not fit, and --skip-unfit"
                            + " imports the rest.");
        }
        if (target == null) {
            return;
        }
        survey.databases().forEach(target::prepare);
        if (options.isDryRun()) {
            return;
        }
        hasWritten = true;
        long startNanos = System.nanoTime();
        survey.forImported(
                snapshot,
                out,
                "Writing",
                keys -> {
                    check.run();
                    var _ = target.write(keys); // refused keys are missing in the comparison
                    importedCount += keys.size();
                });
        out.printf("Wrote %,d keys in %.1f s.%n", importedCount, secondsSince(startNanos));
        out.flush();
        startNanos = System.nanoTime();
        survey.forImported(
                snapshot,
                out,
                "Comparing",
                keys -> {
                    check.run();
                    target.verify(keys).forEach(different::add);
                });
        out.printf(
                "Compared %,d keys in %.1f s: %s.%n",
                importedCount,
                secondsSince(startNanos),
                different.count() == 0 ? "all are equal" : "some differ");
        out.flush();
    }

    static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    private boolean report() {
        if (options.isDryRun()) {
            out.println((unfit.count() == 0 ? "Everything fits. " : "") + "Nothing was written.");
            out.flush();
        } else {
            unfit.print(out, "Left out");
            different.print(out, "Different");
        }
        return different.count() == 0 && (unfit.count() == 0 || options.skipsUnfit());
    }
}
