package dev.quorate.internal.backups.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.changes.ChangesGoneException;
import dev.quorate.changes.FeedChange;
import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.backups.archive.ArchiveSegment;
import dev.quorate.internal.backups.archive.BackupCatalog;
import dev.quorate.internal.backups.objects.DirectoryStore;
import dev.quorate.internal.backups.objects.Keyring;
import dev.quorate.internal.types.Checksums;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Rule A7: otherwise a reader would continue in the changes of another cluster.
class FeedCursorTest {
    private static final ChangeDecoder NO_KEYS =
            new ChangeDecoder() {
                @Override
                public List<FeedChange> changes(List<RowChange> rows) {
                    return List.of();
                }

                @Override
                public Iterator<FeedChange> keys(Iterable<Bytes> pieces) {
                    return Collections.emptyIterator();
                }

                @Override
                public Iterator<FeedChange> divided(Iterable<List<RowChange>> parts) {
                    return Collections.emptyIterator();
                }
            };

    /// An archive with one segment, which begins at log time 10.
    private static BackupCatalog archive(Path directory, long untilMicros, long... changes)
            throws IOException {
        BackupCatalog catalog =
                new BackupCatalog(
                        new DirectoryStore(Files.createDirectory(directory)), Keyring.NONE);
        ArchiveSegment.Link link = new ArchiveSegment.Link("cluster", 0, 10, List.of());
        catalog.segments().offer("id", true);
        catalog.segments()
                .append(
                        new ArchiveSegment(
                                new ArchiveSegment.Header(
                                        10, untilMicros, "id", "", 1, 1, List.of(), link),
                                List.of(),
                                LongStream.of(changes)
                                        .mapToObj(at -> new RowChange(at, Bytes.utf8("row"), null))
                                        .toList()));
        return catalog;
    }

    private static String positionAfter(String position, BackupCatalog catalog) throws IOException {
        return new FeedCursor(catalog, NO_KEYS, FeedPosition.parse(position), 1)
                .next(Long.MAX_VALUE)
                .position();
    }

    @Test
    void aChangeThatASnapshotOfClusterAndArchiveHasUndoneIsNoticed(@TempDir Path directory)
            throws IOException {
        String position = positionAfter("12", archive(directory.resolve("first"), 20, 15));
        BackupCatalog packed = archive(directory.resolve("packed"), 30, 15, 25);
        BackupCatalog undone = archive(directory.resolve("undone"), 30, 25);

        assertThat(positionAfter(position, packed)).startsWith("30.");
        assertThatThrownBy(() -> positionAfter(position, undone))
                .isInstanceOf(ChangesGoneException.class)
                .hasMessageContaining("was undone");
        assertThat(positionAfter(position.replaceFirst("15$", "5"), undone))
                .as("a change that has left the retention")
                .startsWith("30.");
    }

    /// Anybody who can write to the location could have made it.
    @Test
    void aPlainBackupBesideAnEncryptedArchiveIsNotRead(@TempDir Path directory) throws IOException {
        Path backup = Files.createDirectory(directory.resolve("20260105-030000"));
        Files.createFile(backup.resolve("SHA256SUMS"));
        Files.writeString(
                backup.resolve("backup.properties"),
                "format=2\nid=ab\ncluster=c\nkeys=0\nlog-time-micros=1\nchecksums="
                        + HexFormat.of().formatHex(Checksums.newSha256().digest()));
        DirectoryStore files = new DirectoryStore(directory);
        Keyring keys = new Keyring("keys", List.of(Bytes.wrap(new byte[32])));

        assertThat(new FeedSnapshot(new BackupCatalog(files, Keyring.NONE), "ab").stampMicros())
                .isOne();
        assertThatThrownBy(() -> new FeedSnapshot(new BackupCatalog(files, keys), "ab"))
                .isInstanceOf(ChangesGoneException.class)
                .hasMessageContaining("not encrypted");
    }

    @Test
    void aPositionFitsOnlyItsOwnHistory(@TempDir Path directory) throws IOException {
        BackupCatalog catalog = new BackupCatalog(new DirectoryStore(directory), Keyring.NONE);
        ArchiveSegment.Header header =
                new ArchiveSegment.Header(
                        10,
                        20,
                        "id",
                        "",
                        1,
                        1,
                        List.of(),
                        new ArchiveSegment.Link("cluster", 0, 10, List.of()));
        catalog.segments().offer("id", true);
        catalog.segments()
                .append(
                        new ArchiveSegment(
                                header,
                                List.of(),
                                List.of(new RowChange(15, Bytes.utf8("row"), null))));
        BiFunction<Long, Long, FeedCursor> in =
                (micros, history) ->
                        new FeedCursor(
                                catalog, NO_KEYS, FeedPosition.first(micros, "", history), 1);

        assertThat(in.apply(12L, header.history()).next(20)).isNotNull();
        assertThatThrownBy(() -> in.apply(12L, header.history() + 2).next(20))
                .isInstanceOf(ChangesGoneException.class)
                .hasMessageContaining("another history");
        assertThatThrownBy(() -> in.apply(10L, header.history()).next(20))
                .as("the segment that the reader has got last cannot be checked")
                .isInstanceOf(ChangesGoneException.class);
    }
}
