package dev.quorate.internal.backups.archive;

import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.objects.Keyring;
import dev.quorate.internal.backups.objects.ObjectStore;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.types.Hash64;
import dev.quorate.types.Bytes;
import dev.quorate.types.MalformedBytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The [ArchiveSegment]s beside some backups. The last one, the *head*, is never deleted. Methods
/// block. Thread-safe.
public final class SegmentFolder {
    /// The name of the folder.
    public static final String NAME = "changes";

    /// With the archive's id, names an empty object by which nodes recognize its directory.
    private static final String MARK = "archive-";

    /// How many names are held at a time. Credentials that cannot delete leave 86,400 a day.
    static final int LISTED_MAX = 100_000;

    static final int PAGE = 10_000;

    /// The lineage of a head that stands for damaged segments.
    static final String DAMAGED = "damaged";

    /// How often the head may be replaced while it is confirmed.
    private static final int HEAD_READS_MAX = 8;

    /// In times of [ArchiveTiming#takeover]: another node may have to become the writer.
    private static final int GAP_WAIT_FACTOR = 5;

    private final ObjectStore objects;
    private final Keyring keys;

    /// Names the folder; reads nothing.
    ///
    /// @param root has the backups
    public SegmentFolder(ObjectStore root, Keyring keys) {
        objects = root.folder(NAME);
        this.keys = keys;
    }

    /// Marks the folder as that of an archive.
    ///
    /// @param creates whether to create it, if it does not exist
    public void offer(String archive, boolean creates) throws IOException {
        if (creates) {
            objects.createFolder();
        }
        if (!hasMark(archive)) {
            var _ = objects.create(MARK + archive, Bytes.EMPTY);
        }
    }

    /// Whether this is the folder of an archive, and not another one with the same path.
    public boolean isOffered(String archive) throws IOException {
        return objects.isBucket() || hasMark(archive); // B6
    }

    private boolean hasMark(String archive) throws IOException {
        return objects.read(MARK + archive) != null;
    }

    /// The first segments after a name, with their sizes.
    ///
    /// @param after null for all
    NavigableMap<SegmentName, Long> list(@Nullable SegmentName after, int countMax)
            throws IOException {
        return list(after, countMax, ObjectStore.Listed::bytes);
    }

    private NavigableMap<SegmentName, Long> list(
            @Nullable SegmentName after, int countMax, ToLongFunction<ObjectStore.Listed> value)
            throws IOException {
        NavigableMap<SegmentName, Long> found = new TreeMap<>();
        // segments begin with a zero, so they sort before all other names but hidden ones
        for (ObjectStore.Listed one :
                objects.list(after == null ? "0" : after.toString(), countMax)) {
            SegmentName name = SegmentName.of(one.name());
            if (name != null) {
                found.put(name, value.applyAsLong(one));
            }
        }
        return found;
    }

    /// The last [#LISTED_MAX] segments after a name, each with a number that changes if it is
    /// replaced.
    NavigableMap<SegmentName, Long> latest(@Nullable SegmentName after) throws IOException {
        NavigableMap<SegmentName, Long> found = new TreeMap<>();
        for (var page = page(after); !page.isEmpty(); page = next(page)) {
            found.putAll(page);
            while (found.size() > LISTED_MAX) {
                found.pollFirstEntry();
            }
        }
        return found;
    }

    /// The segments that may have the changes just after a time, and some later ones.
    NavigableSet<SegmentName> from(long micros) throws IOException {
        NavigableSet<SegmentName> found = new TreeSet<>();
        for (var page = page(null);
                !page.isEmpty();
                page = found.size() < PAGE ? next(page) : new TreeMap<>()) {
            found.addAll(page.keySet());
            SegmentName.dropBefore(found, micros);
        }
        return found;
    }

    /// Some segments after a name.
    NavigableSet<SegmentName> after(SegmentName name) throws IOException {
        return page(name).navigableKeySet();
    }

    /// Other objects may take some places in a page.
    private NavigableMap<SegmentName, Long> next(NavigableMap<SegmentName, Long> page)
            throws IOException {
        return page.size() < PAGE / 2 ? new TreeMap<>() : page(page.lastKey());
    }

    private NavigableMap<SegmentName, Long> page(@Nullable SegmentName after) throws IOException {
        return list(after, PAGE, one -> Hash64.of(one.bytes(), one.modifiedMicros()));
    }

    /// The objects with the changes that do not fit into their segments.
    public SegmentParts parts() {
        return new SegmentParts(objects, keys);
    }

    /// Reads a segment; null if it does not exist.
    ///
    /// @param mayBePlain whether one without encryption is accepted although there are keys
    /// @throws Keyring.WrongKey if its key is missing
    /// @throws BackupFailed if it is damaged
    @Nullable ArchiveSegment read(SegmentName name, boolean mayBePlain) throws IOException {
        Bytes stored = objects.read(name.toString());
        if (stored == null) {
            return null;
        }
        boolean isPlain = Keyring.idOf(stored).isEmpty() && (mayBePlain || keys.id().isEmpty());
        try {
            ArchiveSegment segment =
                    ArchiveSegment.decode(
                            isPlain ? stored : keys.decrypt(name.toString(), stored, locate(name)));
            ArchiveSegment.Header header = segment.header();
            if (header.afterMicros() != name.afterMicros()
                    || (name.isPack() && header.untilMicros() != name.untilMicros())) {
                throw new MalformedBytes("it was swapped with another file");
            }
            return segment;
        } catch (MalformedBytes malformed) {
            throw new BackupFailed(
                    locate(name) + " is damaged: " + malformed.getMessage(), malformed);
        }
    }

    /// The state of the archive; null if it has no segment. Damaged segments at its end count as a
    /// gap.
    ///
    /// @param knownMicros the start of an earlier head, which shortens the listing; 0 for none
    public ArchiveSegment.@Nullable Header head(long knownMicros) throws IOException {
        NavigableMap<SegmentName, Long> names =
                latest(knownMicros == 0 ? null : SegmentName.after(knownMicros - 1));
        long endMicros = 0;
        String damage = "";
        for (SegmentName name : names.descendingKeySet()) {
            try {
                // an archive that is encrypted may follow one that was not
                ArchiveSegment last = read(name, /* mayBePlain= */ true);
                if (last == null) {
                    throw new IOException(locate(name) + " was deleted meanwhile");
                }
                return damage.isEmpty() ? last.header() : damaged(last.header(), endMicros, damage);
            } catch (Keyring.WrongKey missing) {
                throw missing;
            } catch (BackupFailed damaged) {
                endMicros = Math.max(endMicros, name.afterMicros() + 1);
                damage = String.valueOf(damaged.getMessage());
            }
        }
        if (knownMicros > 0) {
            return head(0);
        }
        return damage.isEmpty()
                ? null
                : damaged(
                        new ArchiveSegment.Header(0, 0, "", "", 0, 0, List.of()),
                        endMicros,
                        damage);
    }

    /// Like [#head], and never an object that a paused writer or a late standby has left under a
    /// name that a pack had freed (rule S7).
    public ArchiveSegment.@Nullable Header confirmedHead(long knownMicros) throws IOException {
        for (int reads = 0; reads < HEAD_READS_MAX; reads++) {
            ArchiveSegment.Header head = head(knownMicros);
            if (head == null) {
                return null;
            }
            // a pack is the head only after its successors were lost
            Set<SegmentName> later =
                    new HashSet<>(list(SegmentName.after(head.afterMicros()), 2).keySet());
            later.remove(new SegmentName(head.afterMicros(), head.untilMicros()));
            if (later.isEmpty()) {
                return head;
            }
        }
        throw new IOException("the last segment in " + this + " keeps changing");
    }

    /// Whether a segment follows this one. It needs no listing.
    boolean isContinued(ArchiveSegment.Header head) throws IOException {
        return objects.read(SegmentName.after(head.untilMicros()).toString()) != null;
    }

    /// Tells a standby that its seal is the head of the location that the source writes, and not
    /// only of a copy (rule S8).
    void acknowledge(String standby) throws IOException {
        var _ = objects.create(acknowledgementOf(standby), Bytes.EMPTY);
    }

    /// Whether the source has done that.
    public boolean isAcknowledged(String standby) throws IOException {
        return objects.read(acknowledgementOf(standby)) != null;
    }

    private static String acknowledgementOf(String standby) {
        return "sealed-" + HexFormat.of().toHexDigits(Hash64.of(Bytes.utf8(standby)));
    }

    /// The position for a backup whose cut is still to come; empty while the archive has no
    /// segment.
    ///
    /// After a restore or a recovery, this waits for some seconds until the archive has its gap. A
    /// backup with a position before that gap would be no base for later moments.
    public String position(String archive, ArchiveHost host, ArchiveTiming timing)
            throws IOException {
        long endNanos = host.scheduler().nanos() + GAP_WAIT_FACTOR * timing.takeover().toNanos();
        ArchiveSegment.Header head = head(0);
        while (head != null
                && head.archive().equals(archive)
                && !head.lineage().equals(ArchiveSettings.lineage(host.state().view()))
                && host.scheduler().nanos() - endNanos < 0) {
            host.scheduler().sleep(timing.round().toNanos() / 4);
            head = head(head.afterMicros());
        }
        return head != null && head.archive().equals(archive)
                ? Long.toString(head.untilMicros())
                : "";
    }

    /// A head of no lineage, which a writer continues with a gap.
    private static ArchiveSegment.Header damaged(
            ArchiveSegment.Header intact, long endMicros, String cause) {
        List<ArchiveSegment.Gap> gaps = new ArrayList<>(intact.gaps());
        gaps.add(new ArchiveSegment.Gap(intact.untilMicros(), endMicros, cause));
        return new ArchiveSegment.Header(
                endMicros - 1, endMicros, intact.archive(), DAMAGED, 0, endMicros, gaps);
    }

    /// Adds a segment after the head.
    ///
    /// @return false if another writer has continued the archive
    public boolean append(ArchiveSegment segment) throws IOException {
        SegmentName name = SegmentName.after(segment.header().afterMicros());
        // a name is free again once its segment is packed or deleted
        return create(name, segment) && list(name, 1).isEmpty();
    }

    boolean create(SegmentName name, ArchiveSegment segment) throws IOException {
        return objects.create(name.toString(), keys.encrypt(name.toString(), segment.encode()));
    }

    void delete(SegmentName name) throws IOException {
        objects.delete(name.toString());
    }

    void abortWrites(long beforeMicros) throws IOException {
        objects.abortWrites(beforeMicros, name -> SegmentName.of(name) != null);
    }

    String locate(SegmentName name) {
        return objects.locate(name.toString());
    }

    @Override
    public String toString() {
        return objects.toString();
    }
}
