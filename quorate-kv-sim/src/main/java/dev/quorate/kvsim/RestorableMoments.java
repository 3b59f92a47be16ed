package dev.quorate.kvsim;

import dev.quorate.backup.RowChange;
import dev.quorate.metadata.ArchiveHole;
import dev.quorate.metadata.BackupVerification;
import dev.quorate.node.archive.ArchiveSegment;
import dev.quorate.node.archive.BackupCatalog;
import dev.quorate.node.archive.SegmentFolder;
import dev.quorate.node.archive.SegmentReader;
import dev.quorate.node.archive.StoredBackup;
import dev.quorate.node.backup.BackupFailed;
import dev.quorate.node.objects.Keyring;
import dev.quorate.node.objects.ObjectStore;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Checks what a bucket can restore of a bank, as a restore would read it.
final class RestorableMoments {
    private final SimBank bank;
    private final ObjectStore bucket;
    private final Keyring keys;

    /// The ids of backups that the scenario has damaged. Their rows remain readable.
    private final Set<String> damaged;

    /// The balances at each moment that some backup has reached.
    private final Map<Long, Map<String, Long>> seen = new TreeMap<>();

    /// A backup with all changes that follow it.
    ///
    /// @param end why no more follow; null at the head
    private record Replay(
            Map<String, Long> balances, long untilMicros, SegmentReader.@Nullable Missing end) {}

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

    private List<BackupCatalog.Entry> bases() {
        return read(BackupCatalog::all).stream().filter(one -> one.position().isPresent()).toList();
    }

    /// Once there is a backup, no deletion may remove the last intact one.
    void requireBackup(String deleted) {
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
    void check(boolean mayHaveGaps) {
        for (BackupCatalog.Entry base : bases()) {
            SegmentReader.Missing end = replay(base).end();
            if (end != null && !(end.isGap() && mayHaveGaps)) {
                throw bank.cluster.unsafe("after " + base.backup() + ", " + end.getMessage());
            }
        }
        for (ObjectStore.Listed one : read(_ -> bucket.folder(SegmentFolder.NAME).list())) {
            if (one.name().contains("_")) {
                bank.count("packs");
            }
        }
    }

    /// The balances at the head, if that lies after a time and can be restored; otherwise null.
    @Nullable Map<String, Long> latest(long afterMicros) {
        ArchiveSegment.Header head = read(catalog -> catalog.segments().head(0));
        for (BackupCatalog.Entry base : bases().reversed()) {
            if (head != null
                    && head.untilMicros() > Math.max(afterMicros, base.stampMicros())
                    && base.position().orElseThrow() >= head.sinceMicros()) {
                Replay replay = replay(base);
                return replay.end() == null ? replay.balances() : null;
            }
        }
        return null;
    }

    private Replay replay(BackupCatalog.Entry base) {
        return read(catalog -> {
            StoredBackup.Content content = base.backup().listed();
            Map<String, Long> balances = new TreeMap<>();
            for (VShardId vshard : CommandMix.VSHARDS) {
                base.backup()
                        .pieces(content, vshard)
                        .forEachRemaining(piece -> BankArchive.load(balances, piece));
            }
            bank.requireTotal("a backup", balances);
            SegmentReader in =
                    new SegmentReader(
                            catalog.segments(),
                            base.position().orElseThrow(),
                            /* mayBePlain= */ false);
            try {
                for (ArchiveSegment next = in.next(); next != null; next = in.next()) {
                    apply(next.changes(), base.stampMicros(), balances);
                }
                return new Replay(balances, in.micros(), null);
            } catch (SegmentReader.Missing missing) {
                return new Replay(balances, in.micros(), missing);
            }
        });
    }

    private void apply(List<RowChange> changes, long stampMicros, Map<String, Long> balances) {
        for (int i = 0; i < changes.size(); i++) {
            RowChange change = changes.get(i);
            BankArchive.store(balances, change.row(), Objects.requireNonNull(change.value()));
            boolean isLast =
                    i + 1 == changes.size() || changes.get(i + 1).micros() > change.micros();
            if (isLast && change.micros() >= stampMicros) {
                bank.requireTotal("the moment " + change.micros(), balances);
                Map<String, Long> other =
                        seen.computeIfAbsent(change.micros(), _ -> new TreeMap<>(balances));
                if (!other.equals(balances)) {
                    throw bank.cluster.unsafe(
                            "two backups give "
                                    + other
                                    + " and "
                                    + balances
                                    + " at "
                                    + change.micros());
                }
                bank.count("moments");
            }
        }
    }

    /// A difference between the reported holes and the gaps after the backups; empty for none.
    String misreported(List<ArchiveHole> holes) {
        List<Long> ends = new ArrayList<>();
        for (BackupCatalog.Entry base : bases()) {
            Replay replay = replay(base);
            long endMicros = replay.untilMicros();
            if (replay.end() != null && !isReplaced(endMicros)) {
                ends.add(endMicros);
                if (holes.stream()
                        .noneMatch(hole ->
                                hole.afterMicros() <= endMicros
                                        && endMicros < hole.untilMicros())) {
                    return "the gap after " + endMicros + " is not among " + holes;
                }
            }
        }
        for (ArchiveHole hole : holes) {
            if (bases().stream()
                    .noneMatch(base -> base.position().orElseThrow() <= hole.afterMicros())) {
                return hole + " has left the retention";
            }
        }
        if (!ends.isEmpty()) {
            bank.count("reported gaps");
        }
        return "";
    }

    /// Whether another archive begins at a time.
    private boolean isReplaced(long micros) {
        return read(catalog -> {
            String name = String.format(Locale.ROOT, "%018d", micros);
            Bytes stored = Objects.requireNonNull(bucket.folder(SegmentFolder.NAME).read(name));
            ArchiveSegment gap =
                    ArchiveSegment.decode(
                            keys.id().isEmpty() ? stored : keys.decrypt(name, stored, name));
            return gap.header().archive().equals("second")
                    && gap.header().gaps().stream()
                            .noneMatch(one -> one.untilMicros() == gap.header().untilMicros());
        });
    }

    /// What the cluster's verification lacks; empty once it is right about the newest backup.
    String unverified(BackupVerification last) {
        String newest =
                Objects.requireNonNull(read(BackupCatalog::all).getLast().description()).id();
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
}
