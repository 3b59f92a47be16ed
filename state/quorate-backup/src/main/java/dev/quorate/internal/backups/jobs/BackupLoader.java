package dev.quorate.internal.backups.jobs;

import dev.quorate.internal.backup.BackupManifest;
import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.backups.archive.BackupCatalog;
import dev.quorate.internal.backups.archive.SavedUsers;
import dev.quorate.internal.backups.archive.StoredBackup;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.export.ChangeLoader;
import dev.quorate.internal.backups.export.ClusterExport;
import dev.quorate.internal.backups.export.ClusterImport;
import dev.quorate.internal.backups.olddata.ChangeReader;
import dev.quorate.internal.metadata.ObserverRights;
import dev.quorate.internal.node.ClosedShards;
import dev.quorate.internal.node.StateRestore;
import dev.quorate.internal.placement.Layout;
import dev.quorate.node.Quorate;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Loads a backup into a cluster without keys. Blocks.
final class BackupLoader {
    private final Quorate node;
    private final ClusterExport groups;
    private final JobCounters counters;

    BackupLoader(Quorate node, JobCounters counters) {
        this.node = node;
        this.counters = counters;
        groups = new ClusterExport(node);
    }

    /// Loads a state of a location. Verifies all checksums first.
    ///
    /// @param point null for all that the location has
    /// @return a sentence with the result
    String load(BackupCatalog source, @Nullable RestorePoint point) throws IOException {
        source.requireOneCluster();
        if (point instanceof RestorePoint.At(Instant moment)) {
            return load(source, ArchivedMoments.meantBy(source, moment));
        }
        StoredBackup backup = ArchivedMoments.latestRelated(source);
        String lastName = BackupCatalog.NAME.format(backup.described().time());
        String skipped =
                BackupReport.incomplete(source).stream()
                        .filter(one -> one.toString().compareTo(source.root().locate(lastName)) > 0)
                        .map(
                                " Warning: the later backup %s is incomplete and was not used."
                                        ::formatted)
                        .collect(Collectors.joining());
        if (point instanceof RestorePoint.LastBackup) {
            return load(backup) + laterChanges(backup) + skipped;
        }
        backup.keys().require(backup.described().keyId(), backup.toString());
        ArchivedMoments.End end = ArchivedMoments.endAfter(backup);
        Instant moment = end.moment();
        // either may be meant, and the wrong one loses writes or repeats a mistake
        if (point == null && moment != null && source.isBackup()) {
            throw new BackupFailed(
                    "the changes after %s are archived, up to %s: add `--at latest` to restore them too, or `--at backup` for only the backup"
                            .formatted(backup, moment));
        }
        return (moment == null
                        ? load(backup) + " No later changes are archived."
                        : load(source, moment))
                + (end.gap().isEmpty()
                        ? ""
                        : " Warning: later writes are lost, because " + end.gap() + ".")
                + skipped;
    }

    private static String laterChanges(StoredBackup backup) {
        try {
            Instant moment = ArchivedMoments.endAfter(backup).moment();
            return moment == null
                    ? ""
                    : " Later changes, up to "
                            + moment
                            + ", are archived and were not restored:"
                            + " `--at TIME` restores them up to a moment, and `--at latest` all of"
                            + " them, deletions too, into a cluster without keys.";
        } catch (BackupFailed | IOException damaged) {
            return " Later changes were archived and not restored: " + damaged.getMessage() + ".";
        }
    }

    /// A backup that was read back intact.
    private record Verified(StoredBackup backup, StoredBackup.Content content, long bytes) {}

    /// If the latest backup before a moment is damaged, an earlier one may lead there too.
    private Verified baseFor(BackupCatalog directory, Instant moment) throws IOException {
        List<String> damaged = new ArrayList<>();
        StoredBackup backup = ArchivedMoments.backupFor(directory, moment, damaged);
        while (true) {
            requireEncryption(backup);
            try {
                return verified(backup);
            } catch (BackupFailed failed) {
                counters.requireWanted();
                damaged.add(backup.described().id());
                try {
                    backup = ArchivedMoments.backupFor(directory, moment, damaged);
                } catch (BackupFailed _) {
                    throw failed;
                }
            }
        }
    }

    private String load(StoredBackup source) throws IOException {
        Verified base = verified(source);
        StoredBackup.Content content = base.content();
        counters.requireWanted();
        counters.keys(content.keys());
        BackupManifest manifest = source.manifest(content);
        SavedUsers saved = source.users(content);
        requireRightTo(saved);
        makeRoomFor(base);
        ClusterImport target =
                ClusterImport.begin(StateRestore.of(node), groups, content.id(), manifest);
        String users = restoreUsers(saved, target.number());
        for (List<VShardId> round : manifest.rounds()) {
            VShardWorkers.forAll(
                    round,
                    vshard -> {
                        target.load(
                                vshard,
                                () -> counters.counting(source.pieces(content, vshard)),
                                content.stampMicros());
                        counters.addVShards(1);
                        return "";
                    });
        }
        target.end();
        return "Backup %s is restored: %s. It is of cluster %s, as of %s.%s"
                .formatted(
                        content.id(),
                        source.summary(content),
                        content.cluster(),
                        content.time(),
                        users + target.remarks());
    }

    /// Loads the state of a moment: the latest backup before it, and the changes up to it.
    ///
    /// @param directory with backups and archived changes
    private String load(BackupCatalog directory, Instant moment) throws IOException {
        long untilMicros = ChronoUnit.MICROS.between(Instant.EPOCH, moment);
        Verified base = baseFor(directory, moment);
        StoredBackup source = base.backup();
        StoredBackup.Content content = base.content();
        counters.requireWanted();
        counters.keys(content.keys());
        StateRestore restore = StateRestore.of(node);
        ArchivedMetadata metadata = ArchivedMetadata.at(source, content, untilMicros);
        SavedUsers saved = metadata.users();
        requireRightTo(saved);
        makeRoomFor(base);
        // names the moment, so that an interrupted restore can be repeated
        String name = content.id() + "@" + moment.truncatedTo(ChronoUnit.MICROS);
        ClusterImport target =
                ClusterImport.begin(restore, groups, name, metadata.manifest(), metadata.saved());
        long number = target.number();
        String users = restoreUsers(saved, number);
        ClosedShards shards = restore.shards(number);
        List<VShardId> loading = shards.empty(VShardId.all());
        counters.addVShards(VShardId.COUNT - loading.size());
        for (VShardId vshard : loading) {
            counters.counting(source.pieces(content, vshard))
                    .forEachRemaining(piece -> shards.load(vshard, piece));
            counters.addVShards(1);
        }
        try (LaterChanges in = LaterChanges.required(source)) {
            loadChanges(in, untilMicros, Set.copyOf(loading), new ChangeLoader(shards));
        }
        shards.open(loading, untilMicros);
        target.end();
        return "The state of %s is restored, from backup %s and the changes after it.%s"
                .formatted(moment, content.id(), users + target.remarks());
    }

    /// @param loading the vShards that an interrupted restore has not opened
    private void loadChanges(
            LaterChanges in, long untilMicros, Set<VShardId> loading, ChangeLoader loader)
            throws IOException {
        ChangeReader.Frame frame = in.next();
        while (frame != null && frame.untilMicros() < untilMicros) {
            for (RowChange change : frame.changes()) {
                if (change.micros() <= untilMicros && loading.contains(change.vshard())) {
                    counters.addBytes(change.bytes());
                    loader.add(change);
                }
            }
            frame = in.next();
        }
        if (frame == null) {
            throw new BackupFailed("the archived changes are damaged: choose an earlier moment");
        }
        loader.flush();
    }

    /// A compact cluster would spread afterwards, and so write most of the data twice (rule G9).
    private void makeRoomFor(Verified backup) {
        if (backup.bytes() > Layout.COMPACT_BYTES_MAX
                && StateRestore.of(node).incomplete() == null) {
            node.vshards()
                    .endCompactness(
                            "a backup of %d MiB is restored".formatted(backup.bytes() >> 20));
        }
    }

    /// Otherwise an observer would begin the restore, and leave it incomplete.
    private void requireRightTo(@Nullable SavedUsers users) {
        if (users != null
                && !users.settings().isEmpty()
                && ObserverRights.isObserver(node.metadata().view(), node.view().self())) {
            throw new BackupFailed(
                    "the backup has users, which an observer cannot add: restore it through another"
                            + " node");
        }
    }

    /// Must run before the first vShard is activated: its keys can be read from then on.
    private String restoreUsers(@Nullable SavedUsers users, long number) {
        return users == null
                ? " " + BackupReport.NO_USERS
                : users.restoreInto(node.settings(), number);
    }

    private static void requireEncryption(StoredBackup source) throws IOException {
        // otherwise anyone who can write the target could replace an encrypted backup by their own
        if (!source.keys().id().isEmpty() && source.described().keyId().isEmpty()) {
            throw new BackupFailed(
                    source
                            + " is not encrypted: if you expect that, restore it without"
                            + " --key-file");
        }
    }

    private Verified verified(StoredBackup source) throws IOException {
        requireEncryption(source);
        var _ = source.files().list(); // lets the downloads run ahead
        AtomicLong bytes = new AtomicLong();
        StoredBackup.Content content =
                source.verified(size -> {
                    counters.requireWanted();
                    bytes.addAndGet(size);
                });
        return new Verified(source, content, bytes.get());
    }
}
