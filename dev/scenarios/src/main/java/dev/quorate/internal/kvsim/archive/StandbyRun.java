package dev.quorate.internal.kvsim.archive;

import dev.quorate.internal.backup.BackupManifest;
import dev.quorate.internal.backups.archive.ArchiveSegment;
import dev.quorate.internal.backups.archive.SegmentFolder;
import dev.quorate.internal.backups.archive.SegmentReader;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.standby.HandOver;
import dev.quorate.internal.backups.standby.StandbyCommands;
import dev.quorate.internal.kvsim.ArchiveScenario;
import dev.quorate.internal.kvsim.StandbyScenario;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.StoreDraws;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.EmptyStandby;
import dev.quorate.internal.metadata.HandOverState;
import dev.quorate.internal.metadata.IssuedNumbers;
import dev.quorate.internal.metadata.StandbyState;
import dev.quorate.internal.metadata.TimedHold;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RestoreState;
import dev.quorate.metadata.RestoreStep;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One run of a [StandbyScenario].
public final class StandbyRun {
    private static final Duration BOUND = Duration.ofSeconds(12);

    /// For so long, the locks of a crashed node remain.
    private static final Duration NODE_SESSION = Duration.ofSeconds(15);

    private final ArchiveRun archive;
    private final SimBank bank;
    private final SimCluster cluster;
    private final Prng random;
    private final SimSite source;
    private final List<SimSite> standbys;
    private final List<SimSite> sites;
    private final boolean isPlanned;
    private final Set<SimSite> cancelled = new HashSet<>();
    private final SimUsers users = new SimUsers();

    /// Whether locks are taken. A closing then waits for the expiry of sessions.
    private final boolean hasClaims;

    private boolean isStriking;
    private long issued;

    /// @param others the programs of the standbys
    public StandbyRun(SimBank bank, List<SimBank> others, StandbyScenario scenario) {
        this.bank = bank;
        cluster = bank.cluster;
        random = bank.random;
        isPlanned = scenario == StandbyScenario.STANDBY_HAND_OVER;
        hasClaims = cluster.hasEdition(4) && cluster.isOneIn(3);
        archive = new ArchiveRun(bank, ArchiveScenario.ARCHIVE);
        source = siteOf(bank);
        standbys = others.stream().map(this::siteOf).toList();
        sites = Stream.concat(Stream.of(source), standbys.stream()).toList();
    }

    private SimSite siteOf(SimBank program) {
        return new SimSite(archive, program, archive.bucket, this::changed);
    }

    /// Checks each change of any group 0, and strikes at some changes of a stage.
    private void changed(SimSite site, @Nullable ClosedState before) {
        checkUsersAndClaims(site, before);
        List<SimSite> opened = standbys.stream().filter(one -> one.opened != null).toList();
        if (opened.size() > 1) {
            throw cluster.unsafe("two standbys are promoted");
        }
        if (isPlanned
                && !opened.isEmpty()
                && !(source.state() instanceof HandOverState closed
                        && closed.stage() != HandOverState.Stage.REOPENING)) { // S7
            throw cluster.unsafe("a standby is promoted, and its source is " + source.state());
        }
        if (site.state() instanceof StandbyState now
                && !site.isUpgraded
                && source.isUpgraded
                && !(before instanceof StandbyState earlier
                        && earlier.progress().targetMicros() == now.progress().targetMicros())) {
            requireEarlierFormat(now);
        }
        if (before instanceof HandOverState earlier && site.state() == null) {
            bank.count(earlier.closedMicros() == 0 ? "early cancellations" : "cancellations");
        }
        if (before instanceof HandOverState earlier
                && earlier.stage() == HandOverState.Stage.CANCELLING
                && site.state() instanceof HandOverState now
                && now.isSealed()) {
            bank.count("cancellations that a seal has beaten");
        }
        // the closest race: a source soon sees a seal, and then refuses to cancel
        if (cluster.isOneIn(9)
                && stageOf(site.state()).equals("PLANNED")
                && !stageOf(before).equals("PLANNED")) {
            cluster.after(random.nextLong(20_000_000), this::cancelHandOver);
        }
        if (isStriking && !stageOf(before).equals(stageOf(site.state())) && random.chance(0.25)) {
            site.cluster.after(random.nextLong(10_000_000), site::strike);
        }
    }

    /// Rules S12 and S13.
    private void checkUsersAndClaims(SimSite site, @Nullable ClosedState before) {
        if (site == source) {
            users.sourceChanged(source);
            return;
        }
        users.standbyChanged(site);
        if (before == null || !site.isPromoted()) {
            return;
        }
        if (!site.claims.trusted().isEmpty()) {
            throw cluster.unsafe("a standby opens with holders: " + site.claims.trusted());
        }
        if (isPlanned) {
            users.requireLast(site);
            if (!source.claims.trusted().isEmpty()) {
                throw cluster.unsafe("the source still has holders: " + source.claims.trusted());
            }
            List<TimedHold> timed = SimClaims.timedLocksIn(source.view);
            if (!SimClaims.timedLocksIn(site.view).containsAll(timed)) {
                throw cluster.unsafe("the standby opens without some of " + timed);
            }
            if (source.claims.lastToken() > 0 && !timed.isEmpty()) {
                bank.count("hand-overs of locks");
            }
        }
    }

    /// Starts the changes of users and locks in all clusters.
    private void useAll() {
        if (cluster.hasEdition(4)) {
            bank.repeat(Duration.ofMillis(150), () -> users.change(random.pick(sites)));
        }
        if (hasClaims) {
            sites.forEach(site -> bank.repeat(Duration.ofMillis(400), site.claims::act));
        }
    }

    private static String stageOf(@Nullable ClosedState state) {
        return switch (state) {
            case null -> "";
            case EmptyStandby _ -> "EMPTY";
            case HandOverState handOver -> handOver.stage().name();
            case StandbyState standby ->
                    standby.stage()
                            + (standby.isWhole() || standby.loader().attempt() % 3 > 0
                                    ? ""
                                    : " in a batch");
        };
    }

    /// Rule S5.
    private void requireEarlierFormat(StandbyState state) {
        try {
            SegmentReader in =
                    new SegmentReader(
                            new SegmentFolder(archive.bucket.history().direct(), archive.keys),
                            state.progress().checkpointMicros(),
                            /* mayBePlain= */ false);
            for (ArchiveSegment next = in.next();
                    next != null && in.micros() <= state.progress().targetMicros();
                    next = in.next()) {
                BackupManifest manifest = next.manifest();
                if (manifest != null && manifest.formats().contains(SimSite.LATER_FORMAT)) {
                    throw cluster.unsafe("a standby loads what its program cannot read: " + state);
                }
            }
        } catch (IOException | BackupFailed unreadable) {
            throw cluster.unsafe("the standby " + state + " has passed a hole", unreadable);
        }
    }

    public void play() {
        standbys.forEach(site -> site.cluster.simulation().heal());
        useAll();
        archive.begin();
        bank.repeat(Duration.ofMillis(200), () -> issue(random.pick(sites)));
        standbys.forEach(site -> bank.repeat(Duration.ofMillis(200), () -> keepFollowing(site)));
        disturb();
        cluster.simulation().run(Duration.ofMillis(600));
        changeSource();
        bank.repeat(Duration.ofMillis(500), this::misuse);
        cluster.simulation().run(Duration.ofMillis(900));
        standbys.forEach(site -> site.isUpgraded = true);
        if (isPlanned) {
            handOver();
        } else {
            force();
        }
        bank.stop();
        for (SimSite site : sites) {
            // a transaction that was on its way when the source closed ends at its deadline
            await(
                    "all clusters to come to rest",
                    ClusterRest.LIMIT.multipliedBy(2),
                    () -> isAtRest(site));
        }
        standbys.forEach(this::check);
    }

    /// A new cluster has no sequence of its own, and a promoted one keeps what it has got.
    private void issue(SimSite site) {
        if (site == source
                || (site.state() instanceof StandbyState state
                        && state.stage().compareTo(StandbyState.Stage.FOLLOWING) <= 0
                        && !cancelled.contains(site))) {
            site.issue(++issued);
        }
    }

    private void await(String what, BooleanSupplier condition) {
        await(what, hasClaims ? BOUND.plus(NODE_SESSION) : BOUND, condition);
    }

    private void await(String what, Duration limit, BooleanSupplier condition) {
        cluster.await(what, limit, () -> condition.getAsBoolean() ? "" : sites.toString());
    }

    private static boolean isAtRest(SimSite site) {
        boolean isBusy =
                site.state() instanceof HandOverState handOver
                        && handOver.stage() == HandOverState.Stage.FENCING;
        return !isBusy
                && !site.hasCommands()
                && site.cluster.view() != null
                && (new ClusterRest(site.bank).unfinished().isEmpty()
                        || (site.state() != null
                                && !site.view.vshardMoves().merges().isEmpty()
                                && site.cluster.simulation().converged()));
    }

    private void disturb() {
        isStriking = true;
        archive.bucket.failureChance = random.pick(List.of(0.0, 0.02));
        archive.bucket.hangChance = random.pick(List.of(0.0, 0.01, 0.03));
        sites.forEach(SimSite::disturb);
    }

    private void heal() {
        isStriking = false;
        archive.bucket.failureChance = 0;
        archive.bucket.hangChance = 0;
        archive.bucket.isDown = false;
        sites.forEach(site -> site.cluster.simulation().heal());
    }

    /// Leaves only a few transfers, so that an archive with small rounds catches up.
    private void calm() {
        bank.stop();
        bank.repeat(Duration.ofMillis(200), bank::transfer);
        useAll();
        standbys.forEach(site -> bank.repeat(Duration.ofMillis(200), () -> keepFollowing(site)));
    }

    /// A rollout that begins on the wrong cluster, or an archive that begins again.
    private void changeSource() {
        if (random.chance(0.3)) {
            source.isUpgraded = true;
        } else if (random.chance(0.2)) {
            cluster.simulation().heal();
            archive.start("second");
        }
    }

    /// What an operator does: follows, and begins again after a hole.
    private void keepFollowing(SimSite site) {
        if (standbys.stream().anyMatch(one -> one.opened != null) || site.hasCommands()) {
            return;
        }
        RestoreState restore = RestoreState.in(site.view.settings());
        boolean isCancelling = restore != null && restore.stage() == RestoreState.Stage.CANCELLING;
        if (isCancelling
                || (site.state() instanceof StandbyState state
                        && state.loader().isStopped()
                        && isLost(state)
                        && source.state() == null
                        && state.stage().compareTo(StandbyState.Stage.FOLLOWING) <= 0)) {
            if (isCancelling || !cluster.hasEdition(4)) {
                cancel(site);
            } else {
                followAgain(site);
            }
        } else if (site.state() == null) {
            if (cancelled.remove(site)) {
                bank.count("standbys that begin again");
            }
            site.command(
                    "follow",
                    host -> {
                        var _ = new StandbyCommands(host).follow(ArchiveRun.TARGET);
                    });
        }
    }

    private void followAgain(SimSite site) {
        long hadMicros =
                site.state() instanceof StandbyState state ? state.progress().targetMicros() : 0;
        site.command(
                "follow again",
                host -> {
                    StandbyState next = new StandbyCommands(host).followAgain(ArchiveRun.TARGET);
                    if (next.progress().targetMicros() < hadMicros) { // S10
                        throw cluster.unsafe("a standby begins again with older data and users");
                    }
                    bank.count("standbys that begin again while closed");
                });
    }

    /// An operator can cancel only a `follow` that has not stored its state; that may race.
    private void cancel(SimSite site) {
        cancelled.add(site);
        site.command(
                "cancel",
                host -> {
                    var _ = host.restore().cancel();
                });
    }

    /// Whether the archive lacks the changes after a checkpoint.
    private boolean isLost(StandbyState state) {
        try {
            SegmentReader in =
                    new SegmentReader(
                            new SegmentFolder(archive.bucket.direct(), archive.keys),
                            state.progress().checkpointMicros(),
                            /* mayBePlain= */ false);
            while (in.next() != null) { // up to the head
            }
            return false;
        } catch (SegmentReader.Missing _) {
            return true;
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /// Commands on a false premise (rule S10).
    private void misuse() {
        SimSite site = random.pick(sites);
        if (site.state() instanceof StandbyState state
                && state.stage().compareTo(StandbyState.Stage.FOLLOWING) <= 0
                && source.state() == null
                && isStriking
                && random.chance(0.2)) {
            if (cluster.hasEdition(4) && random.nextBoolean()) {
                followAgain(site);
            } else {
                cancel(site);
            }
        } else if (site.state() instanceof HandOverState && !site.bank.nodes().isEmpty()) {
            site.cluster.propose(
                    site.bank.nodes().getFirst(),
                    new RestoreStep(new RestoreState("other", 0, RestoreState.Stage.CLOSING)));
        }
    }

    private void promote(SimSite site, StandbyState.Stage mode) {
        if (site.state() instanceof StandbyState state && state.stage().compareTo(mode) < 0) {
            site.command("promote", host -> new StandbyCommands(host).promote(mode));
        }
    }

    private boolean hasWholeStandby() {
        return standbys.stream()
                .anyMatch(site ->
                        site.state() instanceof StandbyState state
                                && state.isWhole()
                                && state.loader().problem().isEmpty());
    }

    private void handOver() {
        operate();
        cluster.simulation().run(Duration.ofSeconds(2));
        heal();
        calm();
        operate();
        await("a promotion", () -> standbys.stream().anyMatch(SimSite::isPromoted));
        await(
                "the source to see the seal",
                () ->
                        source.state() instanceof HandOverState state
                                && state.stage() == HandOverState.Stage.SEALED);
    }

    /// Operators hand over, cancel and promote. While faults last, they also cancel during a
    /// promotion.
    private void operate() {
        bank.repeat(
                Duration.ofMillis(100),
                () -> {
                    if (RestoreState.in(source.view.settings()) != null) {
                        // a misuse that was proposed just before the source reopened
                        cancel(source);
                    } else if (source.state() == null && hasWholeStandby()) {
                        source.command(
                                "hand-over", host -> new HandOver(host, archive.timing).begin());
                    }
                });
        bank.repeat(
                Duration.ofMillis(random.pick(List.of(50, 400))),
                () -> promote(random.pick(standbys), StandbyState.Stage.PLANNED));
        bank.repeat(
                Duration.ofMillis(20),
                () -> {
                    double chance =
                            hasSealer()
                                    ? (isStriking ? 0.3 : 0)
                                    : (isStriking || !hasWholeStandby() ? 0.03 : 0);
                    if (source.state() != null && random.chance(chance)) {
                        cancelHandOver();
                    }
                });
    }

    private void cancelHandOver() {
        source.command(
                "cancel hand-over",
                host -> new HandOver(host, archive.timing).cancel(/* forces= */ false));
    }

    private boolean hasSealer() {
        return standbys.stream()
                .anyMatch(site ->
                        site.opened != null
                                || (site.state() instanceof StandbyState state
                                        && state.stage() == StandbyState.Stage.PLANNED));
    }

    private void force() {
        heal();
        calm();
        await(
                "a standby with its backup",
                () ->
                        standbys.stream()
                                .anyMatch(site ->
                                        site.state() instanceof StandbyState state
                                                && state.stage() == StandbyState.Stage.FOLLOWING
                                                && state.progress().checkpointMicros()
                                                        >= state.base().micros()
                                                && !isLost(state)));
        bank.stop();
        bank.repeat(Duration.ofMillis(40), bank::transfer);
        disturb();
        cluster.simulation().run(Duration.ofMillis(300));
        boolean seals = random.chance(0.6);
        boolean isSourceLost = !seals || random.nextBoolean();
        if (isSourceLost) {
            cluster.simulation().heal();
            isStriking = false;
            bank.nodes().forEach(cluster.simulation()::crash);
        }
        archive.bucket.isDown = !seals;
        List<SimSite> ready =
                standbys.stream()
                        .filter(site ->
                                !site.hasCommands()
                                        && site.state() instanceof StandbyState state
                                        && state.stage() == StandbyState.Stage.FOLLOWING
                                        && state.progress().checkpointMicros()
                                                >= state.base().micros())
                        .toList();
        List<SimSite> chosen = seals || ready.isEmpty() ? ready : ready.subList(0, 1);
        isStriking = true;
        chosen.forEach(site ->
                bank.repeat(
                        Duration.ofMillis(100),
                        () ->
                                promote(
                                        site,
                                        seals
                                                ? StandbyState.Stage.FORCED
                                                : StandbyState.Stage.UNSEALED)));
        cluster.simulation().run(Duration.ofMillis(800));
        if (!seals && standbys.stream().anyMatch(SimSite::isPromoted)) {
            bank.count("promotions without the archive");
        }
        heal();
        await(
                "a promotion",
                () ->
                        standbys.stream().anyMatch(SimSite::isPromoted)
                                || chosen.stream().allMatch(this::isTorn));
        if (seals && standbys.stream().anyMatch(SimSite::isPromoted)) {
            await(
                    "the source to see the seal",
                    () ->
                            source.state() instanceof HandOverState state
                                    && state.stage() == HandOverState.Stage.SEALED);
        }
    }

    /// Whether the archive has lost the rest of a batch, so that a standby must not open.
    private boolean isTorn(SimSite site) {
        return site.state() instanceof StandbyState state
                && state.loader().isStopped()
                && ((!state.isWhole() && isLost(state))
                        || state.loader().problem().contains("another standby"));
    }

    private void check(SimSite site) {
        StandbyState state =
                site.opened != null
                        ? site.opened
                        : site.state() instanceof StandbyState present ? present : null;
        if (state == null) {
            return;
        }
        if (site.writableVShards() != (site.opened == null ? 0 : StoreDraws.VSHARDS.size())) {
            throw cluster.unsafe(site.writableVShards() + " vShards take writes in " + state);
        }
        if (site.opened != null || (state.isWhole() && isAtRest(site))) {
            FollowedBank wanted =
                    new RestorableMoments(
                                    bank, archive.bucket.history().direct(), archive.keys, Set.of())
                            .at(state.progress().checkpointMicros());
            if (wanted == null) {
                throw cluster.unsafe("the source has had no state at the checkpoint of " + state);
            }
            requireSame(site.content(), wanted, "the source at the checkpoint");
        }
        if (site.opened != null) {
            checkPromoted(site);
        }
    }

    private void checkPromoted(SimSite site) {
        if (source.state() != null && source.writableVShards() > 0) {
            throw cluster.unsafe("the sealed source takes writes");
        }
        MetadataView promoted = Objects.requireNonNull(site.promoted);
        if (isPlanned) {
            requireSame(site.content(), source.content(), "the closed source");
            if (!SimSite.numbersOf(promoted).equals(SimSite.numbersOf(source.view))) {
                throw cluster.unsafe(
                        "the standby has "
                                + SimSite.numbersOf(promoted)
                                + ", and its source "
                                + SimSite.numbersOf(source.view));
            }
        } else if (IssuedNumbers.last(promoted, SimSite.SEQUENCE) <= issued
                || IssuedNumbers.lastToken(promoted)
                        <= IssuedNumbers.lastToken(source.view)) { // S9
            throw cluster.unsafe("the standby may issue the numbers of its source again");
        }
        if (IssuedNumbers.lastToken(promoted) < source.claims.lastToken()) {
            throw cluster.unsafe("the standby's tokens begin below " + source.claims.lastToken());
        }
        bank.count(isPlanned ? "planned promotions" : "forced promotions");
        if (standbys.size() > 1) {
            bank.count("promotions beside another standby");
        }
    }

    private void requireSame(FollowedBank found, FollowedBank wanted, String what) {
        found.requireWhole(bank, "the standby");
        if (!found.balances().equals(wanted.balances())
                || !found.hashes().equals(wanted.hashes())) {
            throw cluster.unsafe(
                    "the standby has %s %s, and %s %s %s"
                            .formatted(
                                    found.balances(),
                                    found.hashes().keySet(),
                                    what,
                                    wanted.balances(),
                                    wanted.hashes().keySet()));
        }
    }
}
