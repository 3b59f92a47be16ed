package dev.quorate.internal.backups.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.backups.archive.ArchiveSegment;
import dev.quorate.internal.backups.archive.BackupDescription;
import dev.quorate.internal.backups.archive.SegmentFolder;
import dev.quorate.internal.backups.objects.Compression;
import dev.quorate.internal.backups.olddata.ChangeReader;
import dev.quorate.internal.types.Checksums;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What a restore reads after its backup.
class LaterChangesTest {
    private static final long UNTIL_MICROS = 20;
    private static final long OVERFLOW_ID = 7;

    @TempDir private Path directory;

    @Test
    void allPartsOfALargeTransactionPrecedeTheEndOfItsSegment() throws IOException {
        List<RowChange> written = List.of(change("a"), change("b"), change("c"));
        SegmentFolder segments = BackupsOnDisk.catalog(directory).segments();
        segments.offer("id", /* creates= */ true);
        List<Integer> checksums =
                List.of(writePart(0, written.get(1)), writePart(1, written.get(2)));
        ArchiveSegment.Link link = new ArchiveSegment.Link("c", 0, 10, List.of());
        segments.append(
                new ArchiveSegment(
                        new ArchiveSegment.Header(
                                10, UNTIL_MICROS, "id", "", 1, 1, List.of(), link),
                        List.of(),
                        written.subList(0, 1),
                        List.of(),
                        new ArchiveSegment.Overflow(OVERFLOW_ID, checksums)));
        BackupDescription backup =
                new BackupDescription(6, "ab", "c", 0, 10, "10", "", "", true, 0, new TreeMap<>());

        List<RowChange> read = new ArrayList<>();
        try (LaterChanges in =
                LaterChanges.after(BackupsOnDisk.stored(directory.resolve("backup")), backup)) {
            for (ChangeReader.Frame frame = in.next();
                    frame.untilMicros() < UNTIL_MICROS;
                    frame = in.next()) {
                read.addAll(frame.changes());
            }
        }

        assertThat(read).isEqualTo(written);
    }

    private static RowChange change(String row) {
        return new RowChange(UNTIL_MICROS, Bytes.utf8(row), Bytes.utf8("value"));
    }

    /// Returns its checksum.
    private int writePart(int number, RowChange change) throws IOException {
        BytesWriter out = new BytesWriter();
        change.write(out);
        Bytes content = out.finish();
        Files.write(
                Files.createDirectories(directory.resolve(SegmentFolder.NAME, "parts"))
                        .resolve(
                                String.format(
                                        Locale.ROOT,
                                        "%018d-%016x-%06d",
                                        UNTIL_MICROS,
                                        OVERFLOW_ID,
                                        number)),
                Compression.compress(content).toByteArray());
        return Checksums.crc32c(content.asBuffer());
    }
}
