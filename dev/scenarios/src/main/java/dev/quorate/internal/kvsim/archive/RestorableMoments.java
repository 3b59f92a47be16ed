package dev.quorate.internal.kvsim.archive;

import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.backups.archive.ArchiveSegment;
import dev.quorate.internal.backups.archive.BackupCatalog;
import dev.quorate.internal.backups.archive.BackupDescription;
import dev.quorate.internal.backups.archive.SegmentFolder;
import dev.quorate.internal.backups.archive.SegmentReader;
import dev.quorate.internal.backups.archive.StoredBackup;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.objects.Keyring;
import dev.quorate.internal.backups.objects.ObjectStore;
import dev.quorate.internal.kvsim.cluster.StoreDraws;
import dev.quorate.internal.metadata.ArchiveHole;
import dev.quorate.internal.metadata.BackupVerification;
import dev.quorate.internal.metadata.RestorableRange;
import dev.quorate.internal.rows.changes.RowDecoder;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Checks what a bucket can restore of a bank, as a restore would read it.
final class RestorableMoments {
    private final SimBank bank;
    private final ObjectStore bucket;
    private final Keyring keys;
    private final RowDecoder decoder = new RowDecoder();

    /// The ids of backups that the scenario has damaged. Their rows remain readable.
    private final Set<String> damaged;

    private final Set<String> deletedFolders = new TreeSet<>();

    /// The balances at each moment that some backup has reached.
    private final Map<Long, Map<String, Long>> seen = new TreeMap<>();

    /// A backup with all changes that follow it.
    ///
    /// @param end why no more follow; null at the head
    private record Replay(
            BackupCatalog.Entry base,
            FollowedBank state,
            long untilMicros,
            @Nullable BackupFailed end) {
        boolean endsAtGap() {
            return end instanceof SegmentReader.Missing missing
                    && missing.kind() == SegmentReader.Missing.Kind.GAP;
        }
    }

    private interface Reading<T extends @Nullable Object> {
        T from(BackupCatalog catalog) throws IOException;
    }

    RestorableMoments(SimBank bank, ObjectStore bucket, Keyring keys, Set<String> damaged) {
        this.bank = bank;
        this.bucket = bucket;
        this.keys = keys;
        this.damaged = damaged;
    }

    private <T extends @Nullable Object> T read(Reading<T> reading) {
        try {
            return reading.from(new BackupCatalog(bucket, keys));
        } catch (IOException | BackupFailed unreadable) {
            throw bank.cluster.unsafe("the bucket cannot be restored", unreadable);
        }
    }

    private static BackupDescription descriptionOf(BackupCatalog.Entry backup) {
        return Objects.requireNonNull(backup.description());
    }

    private List<BackupCatalog.Entry> bases() {
        return read(BackupCatalog::all).stream()
                .filter(one -> one.position().isPresent() && !isRemnant(one))
                .toList();
    }

    /// A late copy of a request has written the description of a deleted backup again. The cluster
    /// must not report it as restorable.
    private boolean isRemnant(BackupCatalog.Entry backup) {
        return deletedFolders.stream().anyMatch(backup.backup().toString()::endsWith)
                && read(_ -> backup.backup().files().list()).size() == 1;
    }

    /// The replays of the backups that the archive confirms, the latest first.
    private Stream<Replay> replays() {
        return bases().reversed().stream().filter(this::isConfirmed).map(this::replay);
    }

    private boolean isConfirmed(BackupCatalog.Entry base) {
        return read(catalog -> {
            SegmentReader in = SegmentReader.after(descriptionOf(base), catalog.segments());
            try {
                while (!in.isConfirmed()) {
                    ArchiveSegment next = in.next();
                    if (next == null) {
                        return false;
                    }
                    // a segment without its parts is damaged, and confirms nothing
                    for (int part = 0; part < next.overflow().parts(); part++) {
                        var _ = catalog.segments().parts().read(next, part);
                    }
                }
                return true;
            } catch (BackupFailed _) {
                return false;
            }
        });
    }

    /// Once there is a backup, no deletion may remove the last intact one.
    void requireBackup(String deleted) {
        deletedFolders.add(deleted.substring(0, deleted.indexOf('/') + 1));
        for (BackupCatalog.Entry one : read(BackupCatalog::all)) {
            try {
                var _ = one.backup().verified();
                return;
            } catch (IOException | BackupFailed _) {
                // another one may be intact
            }
        }
        throw bank.cluster.unsafe("no intact backup remains after the deletion of " + deleted);
    }

    /// Checks every moment after every backup.
    void check(boolean mayHaveGaps, boolean mayHaveDamage) {
        for (Replay replay : replays().toList()) {
            if (replay.end() != null && !(replay.endsAtGap() ? mayHaveGaps : mayHaveDamage)) {
                throw bank.cluster.unsafe(
                        "after " + replay.base().backup() + ", " + replay.end().getMessage());
            }
        }
        for (ObjectStore.Listed one : read(_ -> bucket.folder(SegmentFolder.NAME).list())) {
            if (one.name().contains("_")) {
                bank.count("packs");
            }
        }
    }

    /// The state at the head, if that lies after a time and can be restored; otherwise null.
    @Nullable FollowedBank latest(long afterMicros) {
        return replays()
                .filter(one ->
                        one.end() == null
                                && one.untilMicros()
                                        > Math.max(afterMicros, one.base().stampMicros()))
                .map(Replay::state)
                .findFirst()
                .orElse(null);
    }

    /// The state at a moment; null if it cannot be restored.
    @Nullable FollowedBank at(long micros) {
        return bases().reversed().stream()
                .filter(base -> base.stampMicros() <= micros && isConfirmed(base))
                .map(base -> replay(base, micros))
                .filter(one -> one.untilMicros() >= micros)
                .map(Replay::state)
                .findFirst()
                .orElse(null);
    }

    private Replay replay(BackupCatalog.Entry base) {
        return replay(base, Long.MAX_VALUE);
    }

    private Replay replay(BackupCatalog.Entry base, long lastMicros) {
        return read(catalog -> {
            StoredBackup.Content content = base.backup().listed();
            FollowedBank state = new FollowedBank();
            for (VShardId vshard : StoreDraws.VSHARDS) {
                decoder.keys(() -> base.backup().pieces(content, vshard))
                        .forEachRemaining(state::apply);
            }
            state.requireWhole(bank, "a backup");
            SegmentReader in = SegmentReader.after(descriptionOf(base), catalog.segments());
            long untilMicros = in.micros();
            try {
                for (ArchiveSegment next = in.next(); next != null; next = in.next()) {
                    List<RowChange> changes = new ArrayList<>(next.changes());
                    for (int part = 0; part < next.overflow().parts(); part++) {
                        changes.addAll(catalog.segments().parts().read(next, part));
                        bank.count("parts");
                    }
                    changes.removeIf(change -> change.micros() > lastMicros);
                    apply(changes, base.stampMicros(), state);
                    untilMicros = in.micros();
                }
                return new Replay(base, state, untilMicros, null);
            } catch (BackupFailed end) {
                return new Replay(base, state, untilMicros, end);
            }
        });
    }

    private void apply(List<RowChange> changes, long stampMicros, FollowedBank state) {
        for (int from = 0, to = 0; from < changes.size(); from = to) {
            long micros = changes.get(from).micros();
            while (to < changes.size() && changes.get(to).micros() == micros) {
                to++;
            }
            decoder.changes(changes.subList(from, to)).forEach(state::apply);
            if (micros >= stampMicros) {
                state.requireWhole(bank, "the moment " + micros);
                Map<String, Long> other = seen.computeIfAbsent(micros, _ -> state.balances());
                if (!other.equals(state.balances())) {
                    throw bank.cluster.unsafe(
                            "two backups give "
                                    + other
                                    + " and "
                                    + state.balances()
                                    + " at "
                                    + micros);
                }
                bank.count("moments");
            }
        }
    }

    /// A difference between what the cluster reports and what can be restored; empty for none.
    String misreported(Map<String, String> settings) {
        List<ArchiveHole> holes = ArchiveHole.in(settings);
        List<Replay> intact =
                replays().filter(one -> !damaged.contains(descriptionOf(one.base()).id())).toList();
        List<RestorableRange> ranges =
                RestorableRange.union(
                        intact.stream()
                                .map(one ->
                                        new RestorableRange(
                                                one.base().stampMicros(),
                                                one.end() == null
                                                        ? RestorableRange.OPEN
                                                        : one.untilMicros()))
                                .toList());
        if (!ranges.equals(RestorableRange.in(settings))) {
            return ranges + " can be restored, not " + RestorableRange.in(settings);
        }
        List<Replay> lossy =
                intact.stream()
                        .filter(one ->
                                one.end() != null
                                        && !(one.end() instanceof SegmentReader.Missing missing
                                                && one.endsAtGap()
                                                && missing.gap().isEmpty()))
                        .toList();
        for (Replay one : lossy) {
            if (holes.stream()
                    .noneMatch(hole ->
                            hole.afterMicros() <= one.untilMicros()
                                    && one.untilMicros() < hole.untilMicros())) {
                return "the loss after " + one.untilMicros() + " is not among " + holes;
            }
        }
        for (ArchiveHole hole : holes) {
            if (bases().stream()
                    .noneMatch(base -> base.position().orElseThrow() <= hole.afterMicros())) {
                return hole + " has left the retention";
            }
        }
        lossy.forEach(one -> bank.count(one.endsAtGap() ? "reported gaps" : "reported damage"));
        if (holes.stream().anyMatch(hole -> hole.cause().contains("rolled back"))) {
            bank.count("reported forks");
        }
        return "";
    }

    /// What the cluster's verification lacks; empty once it is right about the newest backup.
    String unverified(BackupVerification last) {
        String newest = descriptionOf(read(BackupCatalog::all).getLast()).id();
        boolean isDamaged = damaged.contains(newest);
        if (!last.backup().equals(newest)
                || last.state()
                        != (isDamaged
                                ? BackupVerification.State.DAMAGED
                                : BackupVerification.State.INTACT)
                || (!isDamaged && last.good() == null)) {
            return "it is " + last + ", and the newest backup is " + newest;
        }
        bank.count(isDamaged ? "found damage" : "verified backups");
        return "";
    }

    /// How far each confirmed backup reaches, for a message.
    @Override
    public String toString() {
        return replays()
                .map(one ->
                        one.base().stampMicros() + " to " + one.untilMicros() + ", " + one.end())
                .toList()
                .toString();
    }

    /// Whether a backup has replaced the earlier ones whose time the archive has not reached yet.
    boolean hasOnlyBackupsAfter(long micros) {
        return !bases().isEmpty() && bases().stream().allMatch(one -> one.stampMicros() >= micros);
    }
}
