package dev.quorate.internal.backups.jobs;

import dev.quorate.internal.backups.archive.ArchiveSegment;
import dev.quorate.internal.backups.archive.ArchiveTiming;
import dev.quorate.internal.backups.archive.SavedUsers;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.internal.backups.standby.HandOver;
import dev.quorate.internal.backups.standby.StandbyCommands;
import dev.quorate.internal.backups.standby.StandbyDriver;
import dev.quorate.internal.backups.standby.StandbyHost;
import dev.quorate.internal.metadata.HandOverState;
import dev.quorate.internal.metadata.StandbyState;
import dev.quorate.internal.node.BackupCut;
import dev.quorate.metadata.MetadataView;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Runs a node's [StandbyDriver], and words the commands of `quorate standby`: what each would
/// lose, and what follows it.
///
/// Methods block, and throw an [IllegalArgumentException] with the cause of a refusal. Thread-safe.
public final class StandbyJobs implements AutoCloseable {
    /// How long the preview of a promotion without a seal waits for the archive.
    private static final Duration LOOK_MAX = Duration.ofSeconds(3);

    private final StandbyHost host;
    private final StandbyDriver driver;
    private final StandbyCommands commands;
    private final HandOver handOver;

    private interface Command {
        String run() throws IOException;
    }

    StandbyJobs(StandbyHost host) {
        this.host = host;
        driver = new StandbyDriver(host, ArchiveTiming.DEFAULT);
        commands = new StandbyCommands(host);
        handOver = new HandOver(host, ArchiveTiming.DEFAULT);
        driver.start();
    }

    /// A cause as a sentence.
    static String sentence(String cause) {
        return (cause.startsWith("s3:")
                        ? cause
                        : cause.substring(0, 1).toUpperCase(Locale.ROOT) + cause.substring(1))
                + (cause.endsWith(".") ? "" : ".");
    }

    private static String refusing(Command command) throws IOException {
        try {
            return command.run();
        } catch (BackupFailed | BackupCut.Failed refused) {
            throw new IllegalArgumentException(
                    sentence(String.valueOf(refused.getMessage())), refused);
        }
    }

    private static Instant instant(long micros) {
        return Instant.EPOCH.plus(micros, ChronoUnit.MICROS);
    }

    private void requireLoader() {
        if (!host.mayLoad()) {
            throw new BackupFailed("this node is an observer, or is not ready: ask another one");
        }
    }

    String follow(TargetAddress source, boolean isAgain) throws IOException {
        requireLoader();
        SortedSet<String> removed = users();
        StandbyState state = isAgain ? commands.followAgain(source) : commands.follow(source);
        driver.wake();
        removed.removeAll(users());
        return "This cluster is the standby of cluster %s, has its users, and serves no clients.%s It loads the backup of %s, and then all later changes. `quorate standby status` shows how far it is."
                .formatted(
                        state.source().cluster(),
                        removed.isEmpty()
                                ? ""
                                : " Removed, because the source lacks them: "
                                        + String.join(", ", removed)
                                        + ".",
                        instant(state.base().micros()).truncatedTo(ChronoUnit.SECONDS));
    }

    private SortedSet<String> users() {
        MetadataView view = host.state().closedStates().confirmedView();
        return new TreeSet<>(SavedUsers.of(view.settings()).names());
    }

    /// Says what a promotion would lose, and begins it.
    ///
    /// @param mode see [StandbyCommands#check]
    /// @param acts false to change nothing
    public String promote(StandbyState.Stage mode, boolean acts) throws IOException {
        return refusing(() -> {
            requireLoader();
            StandbyState state = commands.standby();
            if (!acts) {
                return preview(state, mode);
            }
            commands.promote(mode);
            driver.wake();
            return "The promotion has begun.";
        });
    }

    private String preview(StandbyState state, StandbyState.Stage mode) throws IOException {
        ArchiveSegment.Header head = commands.check(state, mode);
        if (state.stage() == StandbyState.Stage.OPENING) {
            return "The promotion is about to end.";
        }
        String stop = " Stop the source if it still runs: ";
        if (head == null) {
            return lossWithoutSeal(state)
                    + (state.loader().isStopped()
                            ? " The standby has stopped: " + sentence(state.loader().problem())
                            : "")
                    + " The archive is not sealed."
                    + stop
                    + "nothing else keeps both clusters from taking writes.";
        }
        StandbyState.Progress progress = state.progress();
        String obstacle =
                head.history() != state.source().history()
                        ? "the archive has a hole"
                        : state.loader().problem();
        String known =
                obstacle.isEmpty() ? "" : " At present it cannot go on: " + sentence(obstacle);
        if (mode == StandbyState.Stage.PLANNED) {
            return "The standby opens only after it has loaded the whole archive, and the closed"
                    + " source has confirmed that. So no write is lost, and the source cannot be"
                    + " reopened."
                    + known;
        }
        return "Writes of the source after %s are lost. The standby has those up to %s, and loses the ones between if it cannot load them.%s The archive is sealed, which closes the source for good.%sit takes writes until it sees the seal."
                .formatted(
                        instant(head.untilMicros()),
                        instant(progress.checkpointMicros()),
                        known,
                        stop);
    }

    private String lossWithoutSeal(StandbyState state) {
        String loss =
                "Writes of the source after %s are lost."
                        .formatted(instant(state.progress().targetMicros()));
        ArchiveSegment.Header head =
                CompletableFuture.supplyAsync(() -> headOf(state), Thread::startVirtualThread)
                        .completeOnTimeout(
                                Optional.empty(), LOOK_MAX.toMillis(), TimeUnit.MILLISECONDS)
                        .join()
                        .orElse(null);
        if (head == null) {
            return loss
                    + (state.isWhole()
                            ? ""
                            : " The standby is within a batch, so it opens only once it can read"
                                    + " the archive.");
        }
        return loss
                + (head.ending() instanceof ArchiveSegment.Ending.Seal(String standby)
                        ? " Warning: the standby %s was promoted before.".formatted(standby)
                        : " Warning: the archive can be read, and reaches %s. Leave out --no-seal, unless this is a drill or the archive is read-only."
                                .formatted(instant(head.untilMicros())));
    }

    private Optional<ArchiveSegment.Header> headOf(StandbyState state) {
        try {
            return Optional.ofNullable(
                    host.open(TargetAddress.of(state.source().target())).segments().head(0));
        } catch (IOException | BackupFailed _) {
            return Optional.empty();
        }
    }

    /// Says what a hand-over does, and begins it.
    ///
    /// @param acts false to change nothing
    public String handOver(boolean acts) throws IOException {
        return refusing(() -> {
            if (!acts) {
                handOver.dryRun();
                return "After the hand-over, this cluster refuses all clients. No write is lost."
                        + " Its locks end: the hand-over waits until the sessions of clients that"
                        + " hold some have expired, by default for up to 15 s. It"
                        + " cannot see its standby: check that `quorate standby status` shows no"
                        + " problem there.";
            }
            handOver.begin();
            driver.wake();
            return "The hand-over has begun.";
        });
    }

    /// Says what the cancellation of a hand-over does, and begins it.
    public String cancelHandOver(boolean forces, boolean acts) throws IOException {
        return refusing(() -> {
            if (acts) {
                handOver.cancel(forces);
                driver.wake();
                return "The cancellation has begun.";
            }
            HandOverState state = handOver.cancellable(forces);
            if (!forces) {
                return "This cluster serves again, unless its standby has been promoted. No write"
                        + " is lost.";
            }
            return "This cluster serves again, whatever its standby does. If that takes writes too,"
                    + " one side's are lost. Its sequences and fencing tokens skip those that"
                    + " the standby may have issued."
                    + (state.isSealed()
                            ? " The standby %s was promoted: stop it for good. This cluster's archive ends; begin one in another location."
                                    .formatted(state.standby())
                            : "");
        });
    }

    @Override
    public void close() {
        driver.close();
    }
}
