package dev.quorate.internal.backups.archive;

import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.objects.Keyring;
import dev.quorate.internal.backups.objects.RequestRetries;
import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.metadata.BackupPlans;
import dev.quorate.internal.metadata.BackupVerification;
import dev.quorate.internal.types.PrintableText;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs the effects of one node's [BackupControl], one after the other, until it is closed. It
/// serves the location of the schedule, or else that of the archive. Thread-safe.
public final class BackupDriver implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BackupDriver.class);

    private final ArchiveHost host;
    private final BackupControl control;
    private final ArchiveTiming timing;
    private volatile boolean isClosed;
    private volatile String problem = "";
    private volatile String missingSchedule = "";

    /// Creates the driver of a node.
    public BackupDriver(ArchiveHost host, ArchiveTiming timing) {
        this.host = host;
        this.timing = timing;
        control = new BackupControl(timing, host.scheduler().nanos());
    }

    /// Begins the loop.
    public void start() {
        host.scheduler()
                .spawn(() -> {
                    BackupControl.Input input = new BackupControl.Input.Woken();
                    while (!isClosed) {
                        for (BackupControl.Effect effect : control.step(input, facts())) {
                            input = execute(effect);
                        }
                    }
                });
    }

    private Map<String, String> settings() {
        return host.state().view().settings();
    }

    private BackupControl.Facts facts() {
        return new BackupControl.Facts(
                host.scheduler().nanos(),
                host.state().nowMicros(),
                host.rank(),
                host.isIdle(),
                settings());
    }

    private BackupControl.Input execute(BackupControl.Effect effect) {
        switch (effect) {
            case BackupControl.Effect.Survey _ -> {
                return survey();
            }
            case BackupControl.Effect.Verify(BackupControl.Newest newest) -> {
                return verify(newest);
            }
            case BackupControl.Effect.Sleep(long nanos) -> host.scheduler().sleep(nanos);
            case BackupControl.Effect.BackUp(TargetAddress target) ->
                    host.backUp(target, Duration.ZERO);
            case BackupControl.Effect.Publish(BackupVerification verification) -> {
                if (verification.state() == BackupVerification.State.DAMAGED) {
                    host.publish(
                            ArchiveSettings.DAMAGED,
                            ArchiveSettings.withDamaged(settings(), verification.backup()));
                }
                host.publish(ArchiveSettings.VERIFICATION, verification.setting());
            }
        }
        return new BackupControl.Input.Woken();
    }

    /// The location whose backups are verified; null for none.
    public static @Nullable TargetAddress target(Map<String, String> settings) {
        BackupPlans.Target target = BackupPlans.targetIn(settings);
        return target == null ? null : TargetAddress.of(target);
    }

    /// Why this node cannot use that location; empty if it can, or does not have it.
    public String problem() {
        return target(settings()) == null ? "" : problem;
    }

    /// The id of the schedule if this node lacks its directory; otherwise empty.
    public String missingSchedule() {
        return missingSchedule;
    }

    private BackupControl.Input survey() {
        BackupSchedule schedule = BackupSchedule.in(settings());
        ArchivePlan archive = ArchivePlan.in(settings());
        TargetAddress target = target(settings());
        if (target == null) {
            return new BackupControl.Input.Elsewhere();
        }
        try {
            BackupCatalog catalog = host.open(target);
            boolean isHere =
                    schedule != null
                            ? schedule.isOffered(catalog.root())
                            : archive != null && catalog.segments().isOffered(archive.id());
            problem = "";
            missingSchedule = schedule == null || isHere ? "" : schedule.since().toString();
            if (!isHere) {
                return new BackupControl.Input.Elsewhere();
            }
            boolean isWritten = host.drafts(catalog).isWritten();
            return new BackupControl.Input.Surveyed(newest(catalog), isWritten);
        } catch (IOException | RuntimeException failure) {
            String sentence = host.explain(failure, target);
            if (!sentence.equals(problem)) {
                LOG.warn(
                        "This node neither takes nor verifies backups in {}: {}",
                        target,
                        PrintableText.line(sentence));
            }
            problem = sentence;
            return new BackupControl.Input.Elsewhere();
        }
    }

    private BackupControl.@Nullable Newest newest(BackupCatalog catalog) throws IOException {
        String cluster = host.view().cluster().toString();
        for (BackupCatalog.Entry one : catalog.all().reversed()) {
            BackupDescription description = one.description();
            if (description == null || description.cluster().equals(cluster)) {
                return new BackupControl.Newest(
                        one.backup(),
                        description == null ? one.backup().toString() : description.id(),
                        one.backup().completeMicros());
            }
        }
        return null;
    }

    private BackupControl.Input verify(BackupControl.Newest newest) {
        BackupVerification.State state = BackupVerification.State.INTACT;
        String found = "";
        try {
            RequestRetries retries = new RequestRetries(host.scheduler(), timing.retryLimit());
            var _ =
                    new StoredBackup(
                                    retries.around(newest.backup().files()), newest.backup().keys())
                            .verified(_ -> {
                                if (isClosed) {
                                    throw new UncheckedIOException(
                                            new InterruptedIOException("the node has stopped"));
                                }
                            });
        } catch (IOException | RuntimeException failure) {
            boolean isDamage =
                    failure instanceof BackupFailed
                            && !(failure instanceof Keyring.WrongKey)
                            && exists(newest);
            state =
                    isDamage
                            ? BackupVerification.State.DAMAGED
                            : BackupVerification.State.UNREADABLE;
            found = host.explain(failure, new TargetAddress(newest.backup().toString(), ""));
            LOG.warn(
                    "The backup {} was not verified: {}",
                    newest.backup(),
                    PrintableText.line(found));
        }
        return new BackupControl.Input.Verified(newest, state, found);
    }

    private static boolean exists(BackupControl.Newest newest) {
        try {
            return newest.backup().exists();
        } catch (IOException _) {
            return false;
        }
    }

    /// Ends the loop after its present effect.
    @Override
    public void close() {
        isClosed = true;
    }
}
