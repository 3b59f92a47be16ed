package dev.quorate.internal.backups.archive;

import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.backups.export.BackupFailed;
import dev.quorate.internal.backups.objects.Compression;
import dev.quorate.internal.backups.objects.Keyring;
import dev.quorate.internal.backups.objects.ObjectStore;
import dev.quorate.internal.types.Checksums;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.MalformedBytes;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The objects with the [overflows][ArchiveSegment.Overflow] of segments (rule A8). They are
/// written before their segment. Methods block. Thread-safe.
public final class SegmentParts {
    private static final Pattern NAME = Pattern.compile("(\\d{18})-\\p{XDigit}{16}-\\d{6,}");

    private final ObjectStore objects;
    private final Keyring keys;

    SegmentParts(ObjectStore segments, Keyring keys) {
        objects = segments.folder("parts");
        this.keys = keys;
    }

    /// Begins with the segment's end, which is the time of the part's changes.
    static String nameOf(ArchiveSegment segment, int number) {
        return String.format(
                Locale.ROOT,
                "%018d-%016x-%06d",
                segment.header().untilMicros(),
                segment.overflow().id(),
                number);
    }

    /// Adds a part.
    ///
    /// @return its checksum
    int write(ArchiveSegment segment, int number, List<RowChange> changes) throws IOException {
        BytesWriter out = new BytesWriter();
        changes.forEach(change -> change.write(out));
        Bytes content = out.finish();
        String name = nameOf(segment, number);
        objects.createFolder();
        if (!objects.create(name, keys.encrypt(name, Compression.compress(content)))) {
            throw new IOException(objects.locate(name) + " exists already");
        }
        return Checksums.crc32c(content.asBuffer());
    }

    /// The changes in a part.
    ///
    /// @throws BackupFailed if it is missing or damaged, or its key is missing
    public List<RowChange> read(ArchiveSegment segment, int number) throws IOException {
        String name = nameOf(segment, number);
        Bytes stored = objects.read(name);
        if (stored == null) {
            throw missing(name);
        }
        try {
            boolean isPlain = keys.id().isEmpty() && Keyring.idOf(stored).isEmpty();
            Bytes content =
                    Compression.expand(
                            isPlain ? stored : keys.decrypt(name, stored, objects.locate(name)));
            if (Checksums.crc32c(content.asBuffer())
                    != segment.overflow().checksums().get(number)) {
                throw new MalformedBytes("it was changed or truncated");
            }
            return RowChange.list(content);
        } catch (MalformedBytes malformed) {
            throw new BackupFailed(
                    objects.locate(name) + " is damaged: " + malformed.getMessage(), malformed);
        }
    }

    BackupFailed missing(String name) {
        return new BackupFailed(objects.locate(name) + " is missing");
    }

    Set<String> names() throws IOException {
        return objects.list().stream()
                .map(ObjectStore.Listed::name)
                .filter(SegmentParts::isName)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    static boolean isName(String name) {
        return NAME.matcher(name).matches();
    }

    /// Deletes those with changes up to a time, and what is left of failed writes.
    void deleteUntil(long untilMicros, long abandonedMicros) throws IOException {
        for (String name : names()) {
            if (Long.parseLong(name.substring(0, name.indexOf('-'))) <= untilMicros) {
                objects.delete(name);
            }
        }
        objects.abortWrites(abandonedMicros, SegmentParts::isName);
    }
}
