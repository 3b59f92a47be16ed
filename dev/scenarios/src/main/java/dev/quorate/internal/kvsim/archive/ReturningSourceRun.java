package dev.quorate.internal.kvsim.archive;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.internal.backups.standby.HandOver;
import dev.quorate.internal.backups.standby.StandbyCommands;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.WriteCodec;
import dev.quorate.internal.kvsim.ArchiveScenario;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.metadata.EmptyStandby;
import dev.quorate.internal.metadata.HandOverState;
import dev.quorate.internal.metadata.IssuedNumbers;
import dev.quorate.internal.metadata.StandbyState;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/// One run of [dev.quorate.internal.kvsim.StandbyScenario#STANDBY_SEAL]: a source must notice a
/// seal, although it writes no segment that would meet it (rule S14).
public final class ReturningSourceRun {
    private static final Duration BOUND = Duration.ofSeconds(12);

    private final ArchiveRun archive;
    private final SimBank bank;
    private final SimCluster cluster;
    private final SimSite source;
    private final SimSite standby;
    private boolean hasWrittenEarly;

    /// @param other the program of the standby
    public ReturningSourceRun(SimBank bank, SimBank other) {
        this.bank = bank;
        cluster = bank.cluster;
        archive = new ArchiveRun(bank, ArchiveScenario.ARCHIVE);
        source = new SimSite(archive, bank, archive.bucket, (_, _) -> {});
        standby = new SimSite(archive, other, archive.bucket, (_, _) -> {});
    }

    public void play() {
        standby.cluster.simulation().heal();
        archive.begin();
        if (standby.state() instanceof EmptyStandby) {
            useEmptyStandby();
        }
        command(
                standby,
                "a whole standby",
                host -> {
                    var _ = new StandbyCommands(host).follow(ArchiveRun.TARGET);
                },
                () -> standby.state() instanceof StandbyState state && state.isWhole());
        switch (bank.random.nextInt(4)) {
            case 0 -> promoteBesideIdleSource();
            case 1 -> restartWithoutArchive();
            default -> restartAfterPromotion();
        }
        bank.stop();
        await("all commands to end", BOUND, () -> !standby.hasCommands() && !source.hasCommands());
    }

    /// Rule S15: clients have its addresses too early.
    private void useEmptyStandby() {
        standby.bank.repeat(Duration.ofMillis(50), standby.claims::act);
        standby.bank.repeat(Duration.ofMillis(50), () -> standby.issue(1));
        standby.bank.repeat(Duration.ofMillis(50), this::writeToEmptyStandby);
        cluster.simulation().run(Duration.ofMillis(300));
        standby.bank.stop();
        if (hasWrittenEarly || standby.claims.lastToken() > 0) {
            throw cluster.unsafe("a standby has taken a write or granted a lock before it follows");
        }
        bank.count("standbys that are founded closed");
    }

    private void writeToEmptyStandby() {
        StoreProcess process = standby.bank.anyProcess();
        if (process == null) {
            return;
        }
        Bytes key = Bytes.utf8(SimBank.ACCOUNTS.getFirst());
        var _ =
                process.node
                        .shards()
                        .submit(
                                KeySlot.vshardOf(key.toByteArray()),
                                WriteCodec.encode(new KvWrite.Increment(key, 1)),
                                Duration.ofMillis(200),
                                Reach.FORWARD)
                        .thenAccept(
                                outcome -> hasWrittenEarly |= outcome instanceof Outcome.Applied);
    }

    private void await(String what, Duration limit, BooleanSupplier condition) {
        cluster.await(what, limit, () -> condition.getAsBoolean() ? "" : source + "; " + standby);
    }

    private void command(
            SimSite site, String what, SimSite.Command command, BooleanSupplier isDone) {
        standby.bank.repeat(
                Duration.ofMillis(100),
                () -> {
                    if (!site.hasCommands()) {
                        site.command("the command for " + what, command);
                    }
                });
        await(what, BOUND, isDone);
        standby.bank.stop();
    }

    private void promote() {
        command(
                standby,
                "a promotion",
                host -> new StandbyCommands(host).promote(StandbyState.Stage.FORCED),
                standby::isPromoted);
    }

    private boolean isSealed() {
        return source.state() instanceof HandOverState state && state.isSealed();
    }

    private void promoteBesideIdleSource() {
        bank.stop();
        // until the pauses between its segments are as long as they get
        cluster.simulation()
                .run(archive.timing.idle().multipliedBy(2).plusMillis(bank.random.nextInt(1_500)));
        promote();
        await(
                "the idle source to close",
                archive.timing.takeover().multipliedBy(4),
                this::isSealed);
        bank.count("seals beside an idle source");
        command(
                source,
                "the source to reopen",
                host -> new HandOver(host, archive.timing).cancel(/* forces= */ true),
                () -> source.state() == null);
        if (IssuedNumbers.lastToken(source.view) <= IssuedNumbers.lastToken(standby.view)
                || IssuedNumbers.last(source.view, SimSite.SEQUENCE)
                        <= IssuedNumbers.last(standby.view, SimSite.SEQUENCE)) { // S9
            throw cluster.unsafe("the source may issue the numbers of its standby again");
        }
        if (!standby.cluster
                .id()
                .toString()
                .equals(source.view.settings().get(StandbyState.SOURCE))) { // C14
            throw cluster.unsafe("the clients of the standby would not return to the source");
        }
    }

    /// Ends all nodes of the source, and leaves its clients running.
    private List<NodeId> crashSource() {
        bank.stop();
        bank.repeat(Duration.ofMillis(20), bank::transfer);
        SimClaims claims = source.claims;
        bank.repeat(Duration.ofMillis(50), claims::act);
        List<NodeId> all = bank.nodes();
        all.forEach(cluster.simulation()::crash);
        return all;
    }

    private int calls() {
        return bank.counts.getOrDefault("calls", 0);
    }

    private void restartAfterPromotion() {
        List<NodeId> all = crashSource();
        // one node may return early, and find no seal yet
        if (bank.random.nextBoolean()) {
            cluster.simulation().restart(all.getFirst()).run(Duration.ofSeconds(1));
        }
        promote();
        int calls = calls();
        source.archiveDelay = Duration.ofSeconds(2); // as on a real node, for its clock
        for (NodeId node : all) {
            if (!bank.nodes().contains(node)) {
                cluster.after(
                        bank.random.nextLong(300_000_000),
                        () -> cluster.simulation().restart(node));
            }
        }
        await("the source to close", BOUND, this::isSealed);
        cluster.simulation().run(Duration.ofMillis(500));
        if (calls() > calls
                || source.claims.lastToken() > 0
                || !SimClaims.timedLocksIn(source.view).isEmpty()) {
            throw cluster.unsafe(
                    "the source has served after its restart: %d writes, the token %d and %s"
                            .formatted(
                                    calls() - calls,
                                    source.claims.lastToken(),
                                    SimClaims.timedLocksIn(source.view)));
        }
        bank.count("restarts after a seal");
    }

    /// A lost archive delays the start, and no more.
    private void restartWithoutArchive() {
        List<NodeId> all = crashSource();
        archive.bucket.isDown = bank.random.nextBoolean();
        archive.bucket.hangChance = archive.bucket.isDown ? 0 : 1;
        all.forEach(cluster.simulation()::restart);
        int calls = calls();
        await("a write", Duration.ofSeconds(3), () -> calls() > calls);
        bank.count("starts without the archive");
    }
}
