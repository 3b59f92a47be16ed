package dev.quorate.internal.backups.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.backups.export.LogAnchor;
import dev.quorate.internal.backups.objects.Compression;
import dev.quorate.internal.backups.objects.DirectoryStore;
import dev.quorate.internal.backups.objects.Keyring;
import dev.quorate.internal.node.runtime.SystemScheduler;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Segments in a directory: paused writers, packs, and damage.
///
/// Rule A1: otherwise a paused writer would fork the archive. Rule A6: otherwise the retention
/// could leave nothing to restore.
class SegmentFolderTest {
    private static final Bytes ROW = Bytes.utf8("row");

    @TempDir private Path directory;
    private BackupCatalog catalog;
    private SegmentFolder segments;
    private ObjectDrafts drafts;

    @BeforeEach
    void writeFiveSegments() throws IOException {
        catalog = new BackupCatalog(new DirectoryStore(directory), Keyring.NONE);
        drafts = new ObjectDrafts(catalog, SystemScheduler.INSTANCE, ArchiveTiming.DEFAULT);
        segments = catalog.segments();
        segments.offer("id", true);
        for (long micros = 10; micros <= 50; micros += 10) {
            assertThat(segments.append(segment(micros, 1))).isTrue();
        }
    }

    private static ArchiveSegment segment(long afterMicros, long sinceMicros) {
        return new ArchiveSegment(
                new ArchiveSegment.Header(
                        afterMicros, afterMicros + 10, "id", "", 1, sinceMicros, List.of()),
                List.of(),
                List.of(new RowChange(afterMicros + 5, ROW, ROW)));
    }

    private List<Long> timesAfter(long micros) throws IOException {
        List<Long> times = new ArrayList<>();
        SegmentReader in = new SegmentReader(segments, micros, false);
        for (ArchiveSegment next = in.next(); next != null; next = in.next()) {
            next.changes().forEach(change -> times.add(change.micros()));
        }
        return times;
    }

    private Path file(long afterMicros) {
        return directory.resolve("changes").resolve(SegmentName.after(afterMicros).toString());
    }

    @Test
    void aPausedWriterIsRefusedAndHarmlessAlsoAfterItsNameWasPacked() throws IOException {
        assertThat(segments.append(segment(50, 2))).isFalse();
        new BackupRetention(catalog, drafts)
                .maintain(ArchiveTiming.DEFAULT.retryMicros() + 100, ArchiveTiming.DEFAULT);
        assertThat(segments.list(null, 9).keySet())
                .containsExactly(new SegmentName(10, 50), SegmentName.after(50));

        assertThat(segments.append(segment(20, 30))).as("a gap under a free name").isFalse();

        assertThat(timesAfter(20)).containsExactly(25L, 35L, 45L, 55L);
        assertThat(timesAfter(36)).containsExactly(45L, 55L);
    }

    private static ArchiveSegment linked(long afterMicros, long previous, String value) {
        List<LogAnchor> anchors = List.of(new LogAnchor(new GroupId(1), value.length(), 1));
        ArchiveSegment.Link link = new ArchiveSegment.Link("c", previous, afterMicros, anchors);
        return new ArchiveSegment(
                new ArchiveSegment.Header(
                        afterMicros, afterMicros + 10, "id", "", 1, 1, List.of(), link),
                List.of(),
                List.of(new RowChange(afterMicros + 5, ROW, Bytes.utf8(value))));
    }

    /// Rule A7: otherwise a feed would continue after changes that the cluster never had.
    @Test
    void aSegmentOfACloneIsNoticedAfterItWasDeleted() throws IOException {
        ArchiveSegment own = linked(60, 0, "own");
        assertThat(segments.append(linked(60, 0, "of a clone"))).isTrue();
        SegmentReader in = new SegmentReader(segments, 60, false);
        assertThat(in.next()).isNotNull();

        segments.delete(SegmentName.after(60));
        assertThat(
                        segments.create(
                                new SegmentName(50, 70),
                                ArchiveSegment.join(List.of(segment(50, 1), own))))
                .isTrue();
        assertThat(segments.append(linked(70, own.header().id(), "next"))).isTrue();

        assertThatThrownBy(in::next).hasMessageContaining("by a copy of this one");
    }

    @Test
    void theHeadOutlivesTheRetention() throws IOException {
        new BackupRetention(catalog, drafts)
                .maintain(ArchiveTiming.DEFAULT.keptMicros() + 100, ArchiveTiming.DEFAULT);

        assertThat(timesAfter(50)).containsExactly(55L);
        assertThatThrownBy(() -> timesAfter(49)).isInstanceOf(SegmentReader.Missing.class);
    }

    @Test
    void aBackupThatIsBeingWrittenHoldsTheRetentionBack() throws IOException {
        Files.createFile(
                Files.createDirectory(directory.resolve("20260105-030000")).resolve("begun"));

        new BackupRetention(catalog, drafts)
                .maintain(ArchiveTiming.DEFAULT.keptMicros() + 100, ArchiveTiming.DEFAULT);

        assertThat(timesAfter(10)).hasSize(5);
    }

    @Test
    void aMissingChangedTruncatedOrSwappedSegmentIsNamed() throws IOException {
        byte[] whole = Files.readAllBytes(file(30));
        for (int at = 0; at < whole.length; at++) {
            byte[] changed = whole.clone();
            changed[at] ^= 1;
            for (byte[] content : List.of(changed, Arrays.copyOf(whole, at))) {
                Files.write(file(30), content);
                assertThatThrownBy(() -> timesAfter(10))
                        .hasMessageStartingWith(file(30) + " is damaged");
            }
        }
        Files.write(file(30), Files.readAllBytes(file(40)));
        assertThatThrownBy(() -> timesAfter(10)).hasMessageContaining("swapped");
        Files.delete(file(30));
        assertThatThrownBy(() -> timesAfter(10))
                .hasMessageContainingAll(file(30).toString(), "is missing");
    }

    @Test
    void aDamagedHeadBecomesAGap() throws IOException {
        Files.write(file(50), new byte[1]);

        assertThat(segments.head(0).gaps())
                .singleElement()
                .returns(50L, ArchiveSegment.Gap::afterMicros);
    }

    @Test
    void theFormatOfALinkedSegmentIsFixed() {
        ArchiveSegment.Link link =
                new ArchiveSegment.Link("c", 3, 10, List.of(new LogAnchor(new GroupId(1), 4, 21)));
        ArchiveSegment.Header header =
                new ArchiveSegment.Header(10, 20, "id", "", 1, 1, List.of(), link);
        ArchiveSegment segment =
                new ArchiveSegment(
                        header,
                        List.of(),
                        segment(10, 1).changes(),
                        List.of(5L),
                        new ArchiveSegment.Overflow(6, List.of(7)));
        assertThat(ArchiveSegment.decode(segment.encode())).isEqualTo(segment);
        assertThat(
                        HexFormat.of().formatHex(Compression.expand(segment.encode()).toByteArray())
                                + " "
                                + Long.toHexString(header.id()))
                .isEqualTo(
                        "5153454702000000000000000a00000000000000140000000269640000000000000000000000010000000000"
                            + "0000010000000000000001630000000000000003000000000000000a00000001000000000000000100000000"
                            + "0000000400000000000000150000000100000000000000050000000000000006000000010000000700000000000000000000000f00000003726f770100000003726f77f371346d"
                            + " 7c88337bbde5cd6d");
    }

    @Test
    void theFormatOfASegmentIsFixed() {
        assertThat(HexFormat.of().formatHex(segment(10, 1).encode().toByteArray()))
                .isEqualTo(
                        "5153454701000000000000000a00000000000000140000000269640000000000000000000000010000000000000001"
                            + "0000000000000000000000000000000f00000003726f770100000003726f7711b990b5");
    }

    /// Rule A10: otherwise the damage would be found by the restore that needs the backup.
    @Test
    void theChangesAfterABackupThatLacksFilesAreNotRestorable() throws IOException {
        BackupDescription description =
                new BackupDescription(
                        5, "id", "cluster", 0, 20, "20", "", "", true, 0, new TreeMap<>());
        Files.write(
                Files.createDirectory(directory.resolve("20260105-030000"))
                        .resolve(BackupDescription.FILE),
                description.encode().toByteArray());

        BackupSurvey survey = new ArchiveCheck().run(catalog, false, List.of(), 60);

        assertThat(survey.backups()).isEmpty();
        assertThat(survey.damaged()).singleElement().asString().contains("20260105-030000");
    }

    /// Rule A10: otherwise the loss of the last segments would look like the end of the archive.
    @Test
    void anArchiveThatEndsBeforeItsKnownHeadIsDamaged() throws IOException {
        BackupDescription backup =
                new BackupDescription(
                        5, "id", "cluster", 0, 20, "20", "", "", true, 0, new TreeMap<>());

        assertThat(
                        ArchiveCheck.follow(
                                        segments,
                                        SegmentReader.after(backup, segments),
                                        backup,
                                        null,
                                        60)
                                .base()
                                .end())
                .isEqualTo(BackupSurvey.End.HEAD);
        assertThat(
                        ArchiveCheck.follow(
                                        segments,
                                        SegmentReader.after(backup, segments),
                                        backup,
                                        null,
                                        70)
                                .base()
                                .end())
                .isEqualTo(BackupSurvey.End.DAMAGE);
    }

    private static ArchiveSegment sealAt(long micros) {
        return new ArchiveSegment.Header(
                        micros - 10,
                        micros,
                        "id",
                        "",
                        1,
                        1,
                        List.of(),
                        new ArchiveSegment.Link("cluster", 0, micros - 10, List.of()),
                        ClusterVersion.V7,
                        ArchiveSegment.Ending.FINAL)
                .seal("standby");
    }

    private void pack(long afterMicros) throws IOException {
        segments.create(
                new SegmentName(afterMicros, afterMicros + 20),
                ArchiveSegment.join(
                        List.of(segment(afterMicros, 1), segment(afterMicros + 10, 1))));
        segments.delete(SegmentName.after(afterMicros));
        segments.delete(SegmentName.after(afterMicros + 10));
    }

    /// Rule S7.
    @Test
    void aSealCountsOnlyAsTheHeadAndHidesNoChange() throws IOException {
        pack(20);
        assertThat(segments.append(sealAt(30))).as("under a freed name").isFalse();
        assertThat(segments.confirmedHead(0).ending()).isEqualTo(ArchiveSegment.Ending.NONE);
        assertThat(segments.append(sealAt(60))).isTrue();
        assertThat(segments.append(segment(60, 1))).isFalse();
        assertThat(segments.confirmedHead(0).ending())
                .isEqualTo(new ArchiveSegment.Ending.Seal("standby"));
        assertThat(timesAfter(10)).containsExactly(15L, 25L, 35L, 45L, 55L);
    }

    @Test
    void aPackIsTheHeadOnceItsSuccessorsAreLost() throws IOException {
        pack(40);
        assertThat(segments.confirmedHead(0).untilMicros()).isEqualTo(60);
    }
}
