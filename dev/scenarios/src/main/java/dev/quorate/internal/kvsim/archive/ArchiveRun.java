package dev.quorate.internal.kvsim.archive;

import dev.quorate.internal.backups.archive.ArchiveDrain;
import dev.quorate.internal.backups.archive.ArchivePlan;
import dev.quorate.internal.backups.archive.ArchiveTiming;
import dev.quorate.internal.backups.archive.BackupSchedule;
import dev.quorate.internal.backups.archive.SegmentFolder;
import dev.quorate.internal.backups.archive.StoredBackup;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.export.ReplicaFollower;
import dev.quorate.internal.backups.objects.Keyring;
import dev.quorate.internal.backups.objects.ObjectStore;
import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.internal.kvsim.ArchiveScenario;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.MoveOperator;
import dev.quorate.internal.kvsim.cluster.StoreDraws;
import dev.quorate.internal.kvsim.cluster.StoreMachine;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.metadata.BackupVerification;
import dev.quorate.internal.read.ExportRequest;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/// One run of an [ArchiveScenario].
public final class ArchiveRun {
    static final TargetAddress TARGET = new TargetAddress("s3://simulated", "");

    /// The same bucket, under a name that shows who has asked for a backup.
    private static final TargetAddress SCHEDULED = new TargetAddress("s3://scheduled", "");

    /// Within this time after the last fault, every acknowledged write must be restorable.
    static final Duration BOUND = Duration.ofSeconds(15);

    final SimBank bank;
    final ArchiveTiming timing;
    final SimBucket bucket;
    final Keyring keys;
    final ReplicaFollower.Bounds bounds;
    final boolean hasEqualRanks;

    /// How many backups remain; 0 for all.
    final int keep;

    /// At the end, so that the final checks see the same backups as the nodes.
    boolean isBackupRefused;

    private final SimCluster cluster;
    private final Prng random;
    private final boolean mayHaveGaps;
    private final boolean hasLocationFaults;
    private final LocationFaults faults;
    private final Map<NodeId, SimArchiveHost> hosts = new TreeMap<>();
    final RestorableMoments moments;
    private final SimFeedReader reader;
    private final Set<String> damaged = new TreeSet<>();
    private int backups;
    int scheduledBackups;

    /// Whether no further backup is damaged.
    boolean isEnding;

    public ArchiveRun(SimBank bank, ArchiveScenario scenario) {
        this.bank = bank;
        boolean lacksRoom = scenario == ArchiveScenario.ARCHIVE_GAPS;
        boolean expires = scenario == ArchiveScenario.ARCHIVE_EXPIRY;
        hasLocationFaults = scenario == ArchiveScenario.ARCHIVE_HISTORIES;
        mayHaveGaps = lacksRoom || hasLocationFaults;
        timing =
                new ArchiveTiming(
                        Duration.ofMillis(60),
                        Duration.ofMillis(150),
                        Duration.ofMillis(300),
                        Duration.ofSeconds(3),
                        Duration.ofMillis(500),
                        Duration.ofMillis(1_500),
                        Duration.ofMillis(300),
                        // the markers of the rounds between two segments need room too
                        Duration.ofMillis(lacksRoom ? 200 : 1_500));
        cluster = bank.cluster;
        random = bank.random;
        bucket = new SimBucket(cluster);
        keys =
                random.chance(0.2)
                        ? new Keyring("keys", List.of(Bytes.wrap(new byte[32])))
                        : Keyring.NONE;
        bounds =
                new ReplicaFollower.Bounds(
                        1 << 20,
                        mayHaveGaps ? Duration.ofMillis(150) : BOUND,
                        lacksRoom ? random.pick(List.of(1_000L, 2_500L)) : Long.MAX_VALUE,
                        // with small rounds, the archive may lag by more than the age of expiry
                        expires ? 1L << 20 : random.pick(List.of(600L, 1L << 20)));
        hasEqualRanks = random.chance(0.3);
        keep = expires ? 0 : random.pick(List.of(0, 1, 2));
        moments = new RestorableMoments(bank, bucket.direct(), keys, damaged);
        reader = new SimFeedReader(bank, node -> Objects.requireNonNull(hosts.get(node)).feed);
        bank.whenStarted =
                process ->
                        hosts.put(
                                process.id,
                                new SimArchiveHost(
                                        this,
                                        bank,
                                        bucket,
                                        process,
                                        () -> List.of(ExportRequest.STORE)));
        faults = new LocationFaults(this);
        bucket.refusesDeletes = keep == 0 && random.chance(0.3);
        bucket.afterDelete =
                path -> {
                    faults.deleted(path);
                    if (backups > 0 && !path.startsWith(SegmentFolder.NAME)) {
                        moments.requireBackup(path);
                    }
                };
    }

    Optional<SimArchiveHost> anyHost() {
        return Optional.ofNullable(bank.anyProcess()).map(process -> hosts.get(process.id));
    }

    /// Whether a folder has a backup with all its files.
    boolean isComplete(String folder) {
        try {
            var _ =
                    new StoredBackup(
                                    bucket.direct()
                                            .folder(folder.substring(0, folder.length() - 1)),
                                    keys)
                            .verified();
            return true;
        } catch (IOException | BackupFailed _) {
            return false;
        }
    }

    public void play() {
        begin();
        reader.start();
        if (hasLocationFaults) {
            disturbHistory();
        } else {
            disturb();
        }
        end();
    }

    /// Starts the nodes, the archive, the clients and the moves.
    void begin() {
        cluster.simulation().heal();
        new ClusterRest(bank).await();
        if (hasLocationFaults) {
            faults.contest();
        }
        start("first");
        bank.repeat(Duration.ofMillis(random.pick(List.of(40, 120))), bank::transfer);
        cluster.await("the first backup", BOUND, () -> backups > 0 ? "" : "there is none");
        if (keep > 0) {
            schedule();
        }
        bank.repeat(
                Duration.ofMillis(random.pick(List.of(200, 1_000))), new MoveOperator(bank)::act);
        if (cluster.isHarsh()) {
            bank.repeat(Duration.ofMillis(300), bank::transferAtOnce);
        }
        if (cluster.firstBuild() == ClusterVersion.LATEST
                && bounds.recordedBytesMax() == Long.MAX_VALUE) {
            bank.repeat(Duration.ofMillis(100), bank::changeHash);
        }
    }

    void start(String id) {
        try {
            new SegmentFolder(bucket.direct(), keys).offer(id, /* creates= */ true);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        set(ArchiveSettings.ARCHIVE, new ArchivePlan(TARGET, id).setting());
    }

    void schedule() {
        Instant now = Instant.EPOCH.plus(cluster.simulation().trueTimeMicros(), ChronoUnit.MICROS);
        BackupSchedule schedule = new BackupSchedule(SCHEDULED, Duration.ofMillis(400), now, keep);
        try {
            schedule.offer(bucket.direct());
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        set(ArchiveSettings.SCHEDULE, schedule.setting());
    }

    private void set(String name, String value) {
        cluster.await(
                "the setting " + name,
                BOUND,
                () -> {
                    boolean isSet = value.equals(settings().getOrDefault(name, ""));
                    if (!isSet && random.chance(0.1)) {
                        cluster.propose(
                                random.pick(bank.nodes()),
                                new MetadataEntry.SetClusterSetting(name, value));
                    }
                    return isSet ? "" : "it is not set";
                });
    }

    private Map<String, String> settings() {
        MetadataView view = cluster.view();
        return view == null ? Map.of() : view.settings();
    }

    private void disturb() {
        bucket.failureChance = random.pick(List.of(0.0, 0.02));
        bucket.hangChance = random.pick(List.of(0.0, 0.01, 0.03));
        cluster.storm(0.4);
        bucket.isDown = random.chance(mayHaveGaps ? 0.8 : 0.4);
        cluster.storm(0.3);
        if (random.chance(0.7)) {
            bank.nodes().forEach(cluster.simulation()::crash);
            bank.count("power failures");
            cluster.simulation().heal();
        }
        cluster.storm(0.2);
        bucket.isDown = false;
        if (mayHaveGaps && random.chance(0.2)) {
            cluster.simulation().heal();
            start("second");
        }
        cluster.storm(0.5);
        moments.check(mayHaveGaps, hasLocationFaults);
    }

    private void disturbHistory() {
        bucket.failureChance = random.pick(List.of(0.0, 0.02));
        bucket.hangChance = random.pick(List.of(0.0, 0.01));
        if (random.chance(0.7)) {
            bank.repeat(Duration.ofMillis(random.pick(List.of(200, 800))), faults::strike);
        }
        cluster.storm(0.5);
        if (random.chance(0.6)) {
            Runnable rollBack = cluster.snapshotDisks();
            cluster.simulation().heal();
            cluster.storm(random.pick(List.of(0.5, 1.5)));
            rollBack.run();
            cluster.simulation().heal();
        }
        cluster.storm(1);
        moments.check(mayHaveGaps, hasLocationFaults);
    }

    /// A backup is complete. It is sometimes damaged at once.
    void published(StoredBackup backup, TargetAddress target) throws IOException {
        backups++;
        scheduledBackups += target.equals(SCHEDULED) ? 1 : 0;
        bank.count("backups");
        String location = backup.toString();
        ObjectStore files =
                bucket.direct()
                        .folder(
                                location.substring(
                                        bucket.direct().toString().length(),
                                        location.length() - 1));
        if (backups > 1 && random.chance(keep == 0 ? 0.4 : 0.1) && !isEnding) {
            damaged.add(new StoredBackup(files, keys).described().id());
            files.delete("manifest");
        }
    }

    private void end() {
        isEnding = true;
        bank.stop();
        bucket.failureChance = 0;
        bucket.hangChance = 0;
        cluster.simulation().heal();
        ClusterRest rest = new ClusterRest(bank);
        int before = scheduledBackups;
        await(
                "a scheduled backup",
                () -> keep == 0 || scheduledBackups > before ? "" : "there is none");
        set(ArchiveSettings.SCHEDULE, "");
        // the drain must wait for this transfer
        bucket.isDown = !mayHaveGaps;
        bank.transfer();
        // together: a replica that replays its log may not show its locks yet
        cluster.await(
                "the end of all transfers",
                ClusterRest.LIMIT,
                () -> {
                    // a merged group remains until its changes are archived
                    bucket.isDown &= rest.view().vshardMoves().merges().isEmpty();
                    if (bank.nodes().stream()
                            .anyMatch(id -> bank.process(id).node.hasTransactions())) {
                        return "a transaction runs";
                    }
                    return rest.unfinished().isEmpty() ? rest.locks() : rest.unfinished();
                });
        Map<String, Long> balances = new TreeMap<>();
        StoreDraws.VSHARDS.forEach(vshard ->
                balances.putAll(SimBank.balances(rest.owners(vshard).getFirst(), vshard)));
        bank.requireTotal("the bank", balances);
        long endMicros =
                StoreDraws.VSHARDS.stream()
                        .flatMap(vshard -> rest.owners(vshard).stream())
                        .mapToLong(machine -> ((StoreMachine) machine).appliedMicros)
                        .max()
                        .orElseThrow();

        drain(endMicros);
        await(
                "a moment after the last write",
                () -> moments.latest(endMicros) == null ? "none can be restored" : "");
        FollowedBank restored = Objects.requireNonNull(moments.latest(endMicros));
        if (!balances.equals(restored.balances())) {
            throw cluster.unsafe(
                    "the archive gives " + restored.balances() + " instead of " + balances);
        }
        moments.check(mayHaveGaps, hasLocationFaults);
        await("the reader", () -> reader.hasReached(endMicros) ? "" : "it lags");
        reader.require(restored);
        requireReports();
        if (hasLocationFaults) {
            StoreProcess process = Objects.requireNonNull(bank.anyProcess());
            reader.requireRefusalWithoutSegments(
                    bucket, process, Objects.requireNonNull(hosts.get(process.id))::feedOf);
        }
    }

    /// Rule A11. The cluster may not have noticed the latest damage yet.
    private void drain(long endMicros) {
        List<ArchiveDrain.Result> results = new ArrayList<>();
        anyHost().orElseThrow().drain(results::add);
        cluster.after(random.nextLong(300_000_000), () -> bucket.isDown = false);
        cluster.await(
                "the drain", BOUND.multipliedBy(2), () -> results.isEmpty() ? "it waits" : "");
        bucket.isDown = false;
        ArchiveDrain.Result result = results.getFirst();
        if (!result.obstacle().isEmpty()
                || result.untilMicros() < endMicros
                || (!mayHaveGaps
                        && moments.latest(result.untilMicros() - 1) == null
                        && !moments.hasOnlyBackupsAfter(result.untilMicros()))) {
            throw cluster.unsafe(
                    "the last write was at "
                            + endMicros
                            + ", and the drain gives "
                            + result
                            + "; the bucket has "
                            + moments);
        }
    }

    /// Without changes, neither the writer nor other nodes nor the reader ask the bucket in each
    /// round.
    private void requireRest() {
        cluster.simulation().run(timing.idle());
        int writes = bucket.segmentWrites;
        int listings = bucket.segmentListings;
        cluster.simulation().run(timing.idle());
        if (bucket.segmentWrites > writes + 4 || bucket.segmentListings > listings + 16) {
            throw cluster.unsafe(
                    "an idle archive has %d writes and %d listings in 25 rounds"
                            .formatted(
                                    bucket.segmentWrites - writes,
                                    bucket.segmentListings - listings));
        }
    }

    private void requireReports() {
        if (keep == 0) {
            isEnding = false;
            int earlier = backups;
            await(
                    "a backup on request",
                    () -> {
                        if (backups == earlier) {
                            Objects.requireNonNull(hosts.get(bank.nodes().getFirst()))
                                    .backUp(TARGET, Duration.ZERO);
                        }
                        return backups > earlier ? "" : "there is none";
                    });
        }
        isBackupRefused = true;
        await("the report of all gaps", () -> moments.misreported(settings()));
        await("the verification", () -> moments.unverified(BackupVerification.in(settings())));
        if (!mayHaveGaps && cluster.firstBuild() == ClusterVersion.LATEST) {
            requireRest();
        }
    }

    /// Checks a condition that is too costly for every event.
    void await(String what, Supplier<String> missing) {
        long[] nextMicros = {0};
        String[] last = {""};
        cluster.await(
                what,
                BOUND,
                () -> {
                    if (cluster.simulation().trueTimeMicros() >= nextMicros[0]) {
                        nextMicros[0] = cluster.simulation().trueTimeMicros() + 150_000;
                        last[0] = missing.get();
                    }
                    return last[0];
                });
    }
}
