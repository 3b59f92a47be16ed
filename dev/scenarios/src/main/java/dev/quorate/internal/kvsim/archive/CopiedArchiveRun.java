package dev.quorate.internal.kvsim.archive;

import dev.quorate.internal.backups.archive.ArchiveSegment;
import dev.quorate.internal.backups.archive.SegmentFolder;
import dev.quorate.internal.backups.standby.HandOver;
import dev.quorate.internal.backups.standby.StandbyCommands;
import dev.quorate.internal.kvsim.ArchiveScenario;
import dev.quorate.internal.metadata.StandbyState;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/// One run of [StandbyScenario#STANDBY_COPY]. The standby follows a replica of the source's bucket,
/// and must never open.
public final class CopiedArchiveRun {
    private static final Duration BOUND = Duration.ofSeconds(12);

    private final ArchiveRun archive;
    private final SimBank bank;
    private final SimCluster cluster;
    private final SimBucket copy;
    private final SimSite source;
    private final SimSite standby;
    private boolean awaitsBatch;
    private boolean isRolledBack;

    /// @param other the program of the standby, which has one node
    public CopiedArchiveRun(SimBank bank, SimBank other) {
        this.bank = bank;
        cluster = bank.cluster;
        archive = new ArchiveRun(bank, ArchiveScenario.ARCHIVE);
        copy = new SimBucket(cluster);
        source = new SimSite(archive, bank, archive.bucket, (_, _) -> {});
        standby = new SimSite(archive, other, copy, (_, _) -> standbyChanged());
    }

    public void play() {
        standby.cluster.simulation().heal();
        archive.begin();
        bank.repeat(Duration.ofMillis(bank.random.pick(List.of(20, 300))), this::replicate);
        await(
                "a whole standby",
                () -> standby.state() instanceof StandbyState state && state.isWhole());
        if (bank.random.nextBoolean()) {
            sealCopy();
        } else {
            rollBackWithinBatch();
        }
        bank.stop();
        await("all commands to end", () -> !source.hasCommands() && !standby.hasCommands());
    }

    private void await(String what, BooleanSupplier condition) {
        cluster.await(what, BOUND, () -> condition.getAsBoolean() ? "" : source + "; " + standby);
    }

    private void replicate() {
        if (!isRolledBack) {
            archive.bucket.replicateTo(copy);
        }
        if (standby.state() == null && !standby.hasCommands()) {
            standby.command(
                    "follow",
                    host -> {
                        var _ = new StandbyCommands(host).follow(ArchiveRun.TARGET);
                    });
        }
    }

    private void standbyChanged() {
        if (standby.opened != null) {
            throw cluster.unsafe(
                    "the standby of a copy opens, and its source is " + source.state());
        }
        if (!(standby.state() instanceof StandbyState state)) {
            return;
        }
        if (isRolledBack && state.isWhole()) {
            throw cluster.unsafe("a standby is whole without the rows of its batch: " + state);
        }
        if (awaitsBatch && !state.isWhole()) {
            awaitsBatch = false;
            standby.cluster.after(0, () -> rollBack(state.progress().checkpointMicros()));
        }
    }

    /// Rule S8: the seal is in the copy, where it does not keep the source from reopening.
    private void sealCopy() {
        bank.stop();
        bank.repeat(Duration.ofMillis(100), this::replicate);
        repeatUntil(
                "a hand-over",
                source,
                host -> new HandOver(host, archive.timing).begin(),
                () -> source.state() != null);
        SimSite.Command promote =
                host -> new StandbyCommands(host).promote(StandbyState.Stage.PLANNED);
        if (cluster.isOneIn(2)) {
            copy.refusesWrites = true;
            repeatUntil(
                    "the remedy for a read-only archive",
                    standby,
                    promote,
                    () ->
                            standby.state() instanceof StandbyState state
                                    && state.loader().isStopped()
                                    && state.loader().problem().contains("cannot write its seal"));
            copy.refusesWrites = false;
            bank.count("read-only archives");
        }
        repeatUntil("a seal", standby, promote, this::isCopySealed);
        cluster.simulation().run(Duration.ofMillis(bank.random.nextInt(2_000)));
        repeatUntil(
                "the source to reopen",
                source,
                host -> new HandOver(host, archive.timing).cancel(/* forces= */ false),
                () -> source.state() == null);
        bank.repeat(Duration.ofMillis(200), bank::transfer);
        cluster.simulation().run(Duration.ofSeconds(1));
        bank.count("seals in a copy");
    }

    private void repeatUntil(
            String what, SimSite site, SimSite.Command command, BooleanSupplier isDone) {
        boolean[] hasEnded = {false};
        bank.repeat(
                Duration.ofMillis(100),
                () -> {
                    if (!hasEnded[0] && !site.hasCommands()) {
                        site.command("the command for " + what, command);
                    }
                });
        await(what, isDone);
        hasEnded[0] = true;
    }

    private boolean isCopySealed() {
        try {
            ArchiveSegment.Header head = new SegmentFolder(copy.direct(), archive.keys).head(0);
            return head != null && head.ending() instanceof ArchiveSegment.Ending.Seal;
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /// Rule S4: the loader crashes within a batch, and the archive then lacks the changes of that
    /// batch.
    private void rollBackWithinBatch() {
        awaitsBatch = true;
        await(
                "the standby to stop",
                () ->
                        isRolledBack
                                && standby.state() instanceof StandbyState state
                                && state.loader().isStopped());
        standby.command(
                "promote", host -> new StandbyCommands(host).promote(StandbyState.Stage.UNSEALED));
        cluster.simulation().run(Duration.ofSeconds(1));
        bank.count("rollbacks within a batch");
    }

    /// Leaves the segments of a source that has returned to a time, and has been idle since.
    private void rollBack(long micros) {
        NodeId loader = standby.bank.nodes().getFirst();
        standby.cluster.simulation().crash(loader);
        isRolledBack = true;
        for (String path : copy.paths(LocationFaults.SEGMENTS)) {
            LocationFaults.rewrite(
                    copy,
                    archive.keys,
                    path,
                    segment ->
                            segment.header().untilMicros() <= micros
                                    ? segment
                                    : new ArchiveSegment(
                                            segment.header(),
                                            List.of(),
                                            segment.changes().stream()
                                                    .filter(change -> change.micros() <= micros)
                                                    .toList()));
        }
        standby.cluster.after(
                bank.random.nextLong(300_000_000),
                () -> standby.cluster.simulation().restart(loader));
    }
}
