package dev.quorate.node.archive;

import dev.quorate.metadata.ArchiveSettings;
import dev.quorate.metadata.BackupVerification;
import dev.quorate.node.backup.BackupFailed;
import dev.quorate.node.objects.Keyring;
import dev.quorate.node.objects.ObjectStore;
import dev.quorate.node.objects.TargetAddress;
import dev.quorate.types.PrintableText;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.util.List;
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
    private volatile boolean isClosed;
    private String problem = "";

    /// Creates the driver of a node.
    public BackupDriver(ArchiveHost host, ArchiveTiming timing) {
        this.host = host;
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
            case BackupControl.Effect.BackUp(TargetAddress target) -> host.backUp(target);
            case BackupControl.Effect.Publish(BackupVerification verification) ->
                    host.publish(ArchiveSettings.VERIFICATION, verification.setting());
        }
        return new BackupControl.Input.Woken();
    }

    private BackupControl.Input survey() {
        BackupSchedule schedule = BackupSchedule.in(settings());
        ArchivePlan archive = ArchivePlan.in(settings());
        TargetAddress target =
                schedule != null ? schedule.target() : archive == null ? null : archive.target();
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

    private static BackupControl.@Nullable Newest newest(BackupCatalog catalog) throws IOException {
        List<BackupCatalog.Entry> all = catalog.all();
        if (all.isEmpty()) {
            return null;
        }
        StoredBackup backup = all.getLast().backup();
        BackupDescription description = all.getLast().description();
        String name = BackupDescription.FILE;
        for (ObjectStore.Listed file :
                backup.files().list(name.substring(0, name.length() - 1), 1)) {
            return new BackupControl.Newest(
                    backup,
                    description == null ? backup.toString() : description.id(),
                    file.modifiedMicros());
        }
        throw new IOException(backup + " was deleted meanwhile");
    }

    private BackupControl.Input verify(BackupControl.Newest newest) {
        BackupVerification.State state = BackupVerification.State.INTACT;
        String found = "";
        try {
            var _ =
                    newest.backup()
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
