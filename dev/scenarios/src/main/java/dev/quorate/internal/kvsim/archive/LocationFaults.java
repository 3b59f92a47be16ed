package dev.quorate.internal.kvsim.archive;

import dev.quorate.internal.backups.archive.ArchiveSegment;
import dev.quorate.internal.backups.archive.BackupCatalog;
import dev.quorate.internal.backups.archive.LocationClaim;
import dev.quorate.internal.backups.archive.ObjectDrafts;
import dev.quorate.internal.backups.archive.SegmentFolder;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.export.LogAnchor;
import dev.quorate.internal.backups.objects.Keyring;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.sim.Prng;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// What operators and other programs do to the location of an archive.
final class LocationFaults {
    static final String SEGMENTS = SegmentFolder.NAME + "/0";
    private static final String RENAMED = "before-upgrade/";

    private final ArchiveRun run;
    private final SimBank bank;
    private final SimBucket bucket;
    private final Prng random;

    /// Paths that no node may delete.
    private final Set<String> foreign = new TreeSet<>();

    LocationFaults(ArchiveRun run) {
        this.run = run;
        bank = run.bank;
        bucket = run.bucket;
        random = bank.random;
    }

    void strike() {
        switch (random.nextInt(6)) {
            case 0 -> any(SEGMENTS, this::lose);
            case 1 -> any(SegmentFolder.NAME + "/parts/", this::lose);
            case 2 -> any(SEGMENTS, this::replaceByThatOfClone);
            case 3 -> any("2", this::addForeignFile);
            case 4 -> any("2", this::rename);
            default -> run.anyHost().ifPresent(SimArchiveHost::backUpClone);
        }
    }

    private void any(String start, Consumer<String> action) {
        List<String> paths = bucket.paths(start);
        if (!paths.isEmpty()) {
            // the latest ones are still needed
            action.accept(random.pick(paths.subList(Math.max(0, paths.size() - 8), paths.size())));
        }
    }

    private void lose(String path) {
        var _ = bucket.lose(path);
        bank.count("lost objects");
        bank.cluster.event(path + " is lost");
    }

    /// A copy of the cluster has continued the same history in a bucket of its own, without
    /// changes.
    private void replaceByThatOfClone(String path) {
        rewrite(
                bucket,
                run.keys,
                path,
                segment -> {
                    ArchiveSegment.Link link = segment.header().link();
                    if (link == null || segment.header().isGap()) {
                        return segment;
                    }
                    bank.count("foreign segments");
                    bank.cluster.event(path + " is replaced by that of a clone");
                    return new ArchiveSegment(
                            headerOfClone(segment.header(), link), List.of(), List.of());
                });
    }

    /// Replaces a stored segment.
    static void rewrite(
            SimBucket bucket, Keyring keys, String path, UnaryOperator<ArchiveSegment> change) {
        String name = path.substring(path.indexOf('/') + 1);
        Bytes stored = bucket.lose(path);
        ArchiveSegment old =
                ArchiveSegment.decode(
                        keys.id().isEmpty() ? stored : keys.decrypt(name, stored, name));
        ArchiveSegment changed = change.apply(old);
        bucket.put(path, changed.equals(old) ? stored : keys.encrypt(name, changed.encode()));
    }

    private ArchiveSegment.Header headerOfClone(
            ArchiveSegment.Header own, ArchiveSegment.Link link) {
        List<LogAnchor> anchors =
                link.anchors().stream()
                        .map(one ->
                                new LogAnchor(
                                        one.group(),
                                        one.index(),
                                        one.stampMicros() + 1 + random.nextInt(1_000)))
                        .toList();
        return new ArchiveSegment.Header(
                own.afterMicros(),
                own.untilMicros(),
                own.archive(),
                own.lineage(),
                own.writer(),
                own.sinceMicros(),
                own.gaps(),
                new ArchiveSegment.Link(
                        link.cluster(), link.previous(), link.lastAfterMicros(), anchors));
    }

    private void addForeignFile(String beside) {
        String path =
                random.pick(List.of(folderOf(beside), SegmentFolder.NAME + "/", "postgres/"))
                        + "notes.txt";
        bucket.put(path, Bytes.utf8("of another program"));
        foreign.add(path);
    }

    private void rename(String file) {
        String folder = folderOf(file);
        if (bucket.paths(RENAMED).isEmpty() && run.isComplete(folder)) {
            for (String path : bucket.paths(folder)) {
                String renamed = RENAMED + path.substring(folder.length());
                bucket.put(renamed, bucket.lose(path));
                foreign.add(renamed);
            }
            bank.count("renamed backups");
        }
    }

    private static String folderOf(String path) {
        return path.substring(0, path.indexOf('/') + 1);
    }

    /// Checks an object that a node has deleted (rule A6).
    void deleted(String path) {
        if (foreign.contains(path)) {
            throw bank.cluster.unsafe(
                    "a node has deleted " + path + ", which is not the cluster's");
        }
    }

    /// Two clusters begin to write to an empty location at once; one must be refused (rule B5).
    void contest() {
        int[] ended = {0};
        int[] admitted = {0};
        for (int id = 1; id <= 2; id++) {
            ClusterId claimant = new ClusterId(id, id);
            StoreProcess process = Objects.requireNonNull(bank.anyProcess());
            process.spawn(() -> {
                try {
                    BackupCatalog catalog =
                            new BackupCatalog(bucket.of(process).folder("contested"), Keyring.NONE);
                    ObjectDrafts drafts = new ObjectDrafts(catalog, process, run.timing);
                    new LocationClaim(catalog, claimant).take(drafts, process, run.timing);
                    var _ = drafts.begin();
                    admitted[0]++;
                } catch (IOException | BackupFailed _) {
                    bank.count("refused clusters");
                } finally {
                    ended[0]++;
                }
            });
        }
        bank.cluster.await(
                "two claims", Duration.ofSeconds(5), () -> ended[0] == 2 ? "" : "they wait");
        if (admitted[0] != 1) {
            throw bank.cluster.unsafe(admitted[0] + " of two clusters write to one location");
        }
    }
}
