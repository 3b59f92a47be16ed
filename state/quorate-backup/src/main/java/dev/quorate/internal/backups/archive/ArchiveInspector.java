package dev.quorate.internal.backups.archive;

import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.objects.ObjectStore;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.types.PrintableText;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the [ArchiveCheck] and the [BackupRetention] of an archive's writer in the background, one
/// at a time. Thread-safe.
final class ArchiveInspector {
    private static final Logger LOG = LoggerFactory.getLogger(ArchiveInspector.class);

    /// All segments are read again after this many times of [ArchiveTiming#refresh].
    private static final int REREAD_FACTOR = 7;

    private final ArchiveHost host;
    private final ArchivePlan plan;
    private final ArchiveTiming timing;
    private final AtomicBoolean isBusy = new AtomicBoolean();
    private final AtomicReference<ArchiveControl.Input.@Nullable Surveyed> result =
            new AtomicReference<>();

    // owned by the task that runs
    private final ArchiveCheck check = new ArchiveCheck();
    private @Nullable BackupCatalog catalog;
    private long refreshedNanos;
    private int refreshes;
    private String retentionProblem = "";

    ArchiveInspector(ArchiveHost host, ArchivePlan plan, ArchiveTiming timing) {
        this.host = host;
        this.plan = plan;
        this.timing = timing;
        refreshedNanos = host.scheduler().nanos();
    }

    /// The result of a check that has ended since the last call; null for none.
    ArchiveControl.@Nullable Input takeResult() {
        return isBusy.get() ? null : result.getAndSet(null);
    }

    /// @param creates see [SegmentFolder#offer]
    void survey(ArchiveControl.Effect.Survey asked, boolean creates) {
        spawn(() -> {
            try {
                BackupCatalog backups = catalog();
                backups.segments().offer(plan.id(), creates);
                // first, so that a backup that is completed meanwhile is not missed
                boolean isWritten = host.drafts(backups).isWritten();
                BackupSurvey survey =
                        check.run(
                                backups,
                                isWritten,
                                ArchiveSettings.damaged(host.state().view().settings()),
                                asked.headMicros());
                result.set(
                        new ArchiveControl.Input.Surveyed(
                                survey, retentionProblem, asked.inputs()));
            } catch (IOException | RuntimeException failure) {
                result.set(
                        new ArchiveControl.Input.Surveyed(
                                null,
                                "the archive was not checked: "
                                        + host.explain(failure, plan.target()),
                                asked.inputs()));
            }
        });
    }

    /// The location with the present keys. Its descriptions are read again each day.
    private BackupCatalog catalog() throws IOException {
        if (host.scheduler().nanos() - refreshedNanos >= timing.refresh().toNanos()) {
            refreshedNanos = host.scheduler().nanos();
            catalog = null;
            check.forgetBackups();
            if (++refreshes % REREAD_FACTOR == 0) {
                check.forgetSegments();
            }
        }
        BackupCatalog opened = host.open(plan.target());
        catalog = catalog == null ? opened : catalog.with(opened.keys());
        return catalog;
    }

    void maintain() {
        spawn(() -> {
            retentionProblem = "";
            try {
                BackupCatalog backups = host.open(plan.target());
                new BackupRetention(backups, host.drafts(backups))
                        .maintain(host.state().nowMicros(), timing);
            } catch (ObjectStore.Refused refused) {
                // credentials that cannot delete are a precaution; a lifecycle rule does the work
                LOG.debug("Old changes are neither deleted nor packed: {}", refused.getMessage());
            } catch (IOException | BackupFailed kept) {
                retentionProblem =
                        "old changes were not deleted or packed: "
                                + host.explain(kept, plan.target());
                LOG.warn("In {}, {}", plan.target(), PrintableText.line(retentionProblem));
            }
        });
    }

    private void spawn(Runnable task) {
        if (isBusy.compareAndSet(false, true)) {
            host.scheduler()
                    .spawn(() -> {
                        try {
                            task.run();
                        } finally {
                            isBusy.set(false);
                        }
                    });
        }
    }
}
