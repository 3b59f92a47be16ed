package dev.quorate.internal.backups.archive;

import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.objects.Keyring;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The segments of one listing, for an [ArchiveCheck]. Each is read once, with its parts, and then
/// remembered without its changes. Blocks; one thread owns it at a time.
final class CheckedSegments implements SegmentReader.Source {
    private static final int BATCH = 1_000;

    private final Map<SegmentName, Checked> checked = new HashMap<>();
    private NavigableMap<SegmentName, Long> names = new TreeMap<>();
    private @Nullable Set<String> parts;
    private @Nullable SegmentFolder folder;

    /// @param version see [SegmentFolder#latest]
    /// @param segment null if it is damaged
    private record Checked(
            long version, boolean mayBePlain, @Nullable ArchiveSegment segment, String damage) {}

    /// Lists the segments again.
    void list(SegmentFolder from) throws IOException {
        folder = from;
        names = from.latest(null);
        parts = null;
        checked.entrySet()
                .removeIf(
                        one -> !Objects.equals(names.get(one.getKey()), one.getValue().version()));
    }

    /// Makes the next check read all segments again.
    void forget() {
        checked.clear();
    }

    int count() {
        return names.size();
    }

    /// Whether the listing reaches back to a time.
    boolean isListed(long micros) {
        return names.size() < SegmentFolder.LISTED_MAX || names.firstKey().afterMicros() <= micros;
    }

    @Override
    public NavigableSet<SegmentName> from(long micros) {
        NavigableSet<SegmentName> found =
                new TreeSet<>(names.headMap(SegmentName.after(micros + 1)).keySet());
        SegmentName.dropBefore(found, micros);
        names.tailMap(SegmentName.after(micros + 1)).keySet().stream()
                .limit(BATCH)
                .forEach(found::add);
        return found;
    }

    @Override
    public NavigableSet<SegmentName> after(SegmentName name) {
        return names.tailMap(name, false).keySet().stream()
                .limit(BATCH)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    @Override
    public @Nullable ArchiveSegment read(SegmentName name, boolean mayBePlain) throws IOException {
        Checked known = checked.get(name);
        if (known == null || (known.mayBePlain() && !mayBePlain)) {
            known = check(name, mayBePlain);
            if (known == null) {
                return null;
            }
            checked.put(name, known);
        }
        ArchiveSegment segment = known.segment();
        if (segment == null) {
            throw new BackupFailed(known.damage());
        }
        requireParts(segment);
        return segment;
    }

    private void requireParts(ArchiveSegment segment) throws IOException {
        SegmentParts stored = Objects.requireNonNull(folder).parts();
        for (int number = 0; number < segment.overflow().parts(); number++) {
            parts = parts == null ? stored.names() : parts;
            if (!parts.contains(SegmentParts.nameOf(segment, number))) {
                throw stored.missing(SegmentParts.nameOf(segment, number));
            }
        }
    }

    private @Nullable Checked check(SegmentName name, boolean mayBePlain) throws IOException {
        SegmentFolder from = Objects.requireNonNull(folder);
        long version = Objects.requireNonNull(names.get(name));
        try {
            ArchiveSegment found = from.read(name, mayBePlain);
            if (found == null) {
                return null;
            }
            for (int number = 0; number < found.overflow().parts(); number++) {
                var _ = from.parts().read(found, number);
            }
            return new Checked(version, mayBePlain, found.outline(), "");
        } catch (Keyring.WrongKey missing) {
            throw missing;
        } catch (BackupFailed damaged) {
            return new Checked(version, mayBePlain, null, String.valueOf(damaged.getMessage()));
        }
    }
}
