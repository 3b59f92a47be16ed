package dev.quorate.internal.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.raft.HardState;
import dev.quorate.internal.storage.CrashDisk;
import dev.quorate.internal.storage.Journal;
import dev.quorate.internal.storage.JournalRecord;
import dev.quorate.internal.storage.JournalRecord.Before;
import dev.quorate.internal.storage.JournalRecord.Beginning;
import dev.quorate.internal.storage.Model;
import dev.quorate.internal.storage.snapshot.OutgoingSnapshot;
import dev.quorate.internal.storage.snapshot.SnapshotFormat;
import dev.quorate.internal.storage.snapshot.SnapshotStore;
import dev.quorate.internal.storage.snapshot.SnapshotStoreTest;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.ReplicaId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// All versions must read the files of earlier ones: every kind of journal record, the tail marker,
/// and a snapshot. `-Dgolden.rewrite=true` rewrites the golden files; use it only for an intended
/// change of the format.
class GoldenFilesTest {
    private static final Path GOLDEN = Path.of("src/test/resources/formats");
    private static final GroupId G1 = new GroupId(1);

    private static Map<String, JournalRecord> records() {
        Map<String, JournalRecord> all = new LinkedHashMap<>();
        all.put("record-01-batch", new JournalRecord.Batch(3, 80));
        all.put(
                "record-02-hard-state",
                new JournalRecord.HardStateSet(G1, new HardState(2, new ReplicaId(8), 360)));
        all.put("record-03-entry", new JournalRecord.EntryAppended(G1, Model.entry(2, 5, "hi")));
        all.put(
                "record-04-copied-entry",
                new JournalRecord.EntryCopied(G1, Model.entry(2, 5, "hi")));
        all.put(
                "record-05-log-begins",
                new JournalRecord.LogBegins(
                        G1,
                        Beginning.INSTALLED_ALONE,
                        new LogPosition(2, 5),
                        1_000,
                        Model.configuration(201)));
        all.put(
                "record-06-replica-created",
                new JournalRecord.ReplicaCreated(Model.replica(1), Before.VOID));
        all.put(
                "record-07-replicas-gone",
                new JournalRecord.ReplicasGone(
                        G1, List.of(new ReplicaId(101), new ReplicaId(102)), Before.VOID));
        all.put(
                "record-08-install-begun",
                new JournalRecord.InstallBegun(G1, Model.snapshot(2, 9)));
        all.put("record-09-segments-retired", new JournalRecord.SegmentsRetired(4));
        all.put(
                "record-10-replica-quarantined",
                new JournalRecord.ReplicaQuarantined(
                        G1, new ReplicaId(101), "a sector is bad", Before.VOID));
        all.put(
                "record-11-account",
                new JournalRecord.Account(
                        2, 80, 1, 9, List.of(new JournalRecord.Account.Line(1, 4, 101))));
        return all;
    }

    @TestFactory
    Stream<DynamicTest> everyKindOfRecordHasItsGoldenBytes() {
        return records().entrySet().stream()
                .map(one ->
                        DynamicTest.dynamicTest(
                                one.getKey(),
                                () -> {
                                    ByteBuffer out =
                                            ByteBuffer.allocate(RecordFormat.bytes(one.getValue()))
                                                    .order(ByteOrder.LITTLE_ENDIAN);
                                    RecordFormat.write(out, one.getValue());
                                    byte[] golden = golden(one.getKey(), out.array());
                                    assertThat(out.array()).isEqualTo(golden);
                                    ByteBuffer in =
                                            ByteBuffer.wrap(golden).order(ByteOrder.LITTLE_ENDIAN);
                                    assertThat(RecordDecoder.decode(in, 0))
                                            .isEqualTo(one.getValue());
                                }));
    }

    @Test
    void theTailMarkerHasItsGoldenBytes() throws IOException {
        // given an idle journal
        CrashDisk disk = new CrashDisk();
        Journal journal = Journal.open(disk, Model.options());
        journal.create(Model.replica(1));
        journal.commit();
        while (journal.idle()) {
            // works in small steps
        }

        // then
        byte[] written = disk.bytes(TailMarker.FILE);
        byte[] golden = golden("anchor", written);
        assertThat(written).isEqualTo(golden);

        // and it is read
        CrashDisk other = new CrashDisk();
        other.replace(TailMarker.FILE, golden);
        assertThat(TailMarker.open(other).sequence()).isEqualTo(1);
        assertThat(TailMarker.open(other).forcedIn(1)).isGreaterThan(Segment.HEADER_BYTES);
    }

    @Test
    void aSnapshotHasItsGoldenBytes() throws IOException {
        // given one that is longer than a chunk
        CrashDisk disk = new CrashDisk();
        SnapshotStore store = SnapshotStore.open(disk, 1 << 20, List.of());
        byte[] content = new byte[SnapshotFormat.CHUNK_BYTES + 2];
        Arrays.fill(content, (byte) 7);
        OutgoingSnapshot.Taken taken;
        try (OutgoingSnapshot out = store.create(G1)) {
            out.write(content, 0, content.length);
            taken = out.finish();
        }

        // then the header and the frames of the first and the last chunk have the golden bytes
        byte[] written = disk.bytes(disk.list().getFirst());
        int second = SnapshotFormat.HEADER_BYTES + 8 + SnapshotFormat.CHUNK_BYTES;
        byte[] ends = new byte[40 + written.length - second];
        System.arraycopy(written, 0, ends, 0, 40);
        System.arraycopy(written, second, ends, 40, written.length - second);
        assertThat(ends).isEqualTo(golden("snapshot-ends", ends));
        assertThat(SnapshotStoreTest.rest(store.open(G1, taken.sha256(), 0))).isEqualTo(content);
        assertThat(taken.sha256()).isNotEqualTo(Bytes.EMPTY);
    }

    private static byte[] golden(String name, byte[] now) throws IOException {
        Path file = GOLDEN.resolve(name + ".hex");
        if (Boolean.getBoolean("golden.rewrite")) {
            Files.writeString(file, HexFormat.of().formatHex(now) + "\n");
        }
        return HexFormat.of().parseHex(Files.readString(file).strip());
    }
}
