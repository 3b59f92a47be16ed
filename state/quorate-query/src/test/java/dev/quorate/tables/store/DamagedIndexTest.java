package dev.quorate.tables.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.api.ReadLevel;
import dev.quorate.api.StateMachine;
import dev.quorate.api.StateScan;
import dev.quorate.internal.tables.LuceneFields;
import dev.quorate.internal.tables.store.FileChecksums;
import dev.quorate.internal.tables.store.IndexFormat;
import dev.quorate.internal.tables.store.RowDocuments;
import dev.quorate.internal.tables.store.TableChange;
import dev.quorate.internal.tables.store.VerifiedDirectory;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.node.Founders;
import dev.quorate.node.Quorate;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.tables.Column;
import dev.quorate.tables.Row;
import dev.quorate.tables.Shapes;
import dev.quorate.tables.Table;
import dev.quorate.tables.TableNodes;
import dev.quorate.tables.Tuple;
import dev.quorate.tables.relation.Relation;
import dev.quorate.types.GroupId;
import java.io.EOFException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.lucene.codecs.CodecUtil;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.IndexWriterConfig;
import org.apache.lucene.index.SegmentInfos;
import org.apache.lucene.store.ByteBuffersDirectory;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.FSDirectory;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.IndexInput;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// One bit changes in a file of an index.
class DamagedIndexTest {
    private static final Table TABLE = Table.of("t", Column.string("s"));
    private static final GroupId GROUP = new GroupId(1);
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final List<Row> ROWS =
            IntStream.range(0, 1_000)
                    .mapToObj(i -> TABLE.row("{a}" + i, "value " + i + " of the table"))
                    .toList();

    @TempDir Path directory;

    private static List<Path> files(Path index) throws IOException {
        try (Stream<Path> files = Files.walk(index)) {
            return files.filter(file -> Files.isRegularFile(file) && file.toFile().length() > 0)
                    .toList();
        }
    }

    private static void flip(Path file, long at) throws IOException {
        try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
            open.seek(at);
            int old = open.read();
            open.seek(at);
            open.write(old ^ 1);
        }
    }

    private static boolean damageARow(Path index) throws IOException {
        for (Path file : files(index)) {
            int at = Files.readString(file, StandardCharsets.ISO_8859_1).indexOf("value 500 of");
            if (at >= 0) {
                flip(file, at);
                return true;
            }
        }
        return false;
    }

    private TablesMachine open() {
        return (TablesMachine) Tables.in(directory).open(GROUP);
    }

    private void fill() {
        try (TablesMachine machine = open()) {
            machine.apply(
                    List.of(
                            new StateMachine.Command(
                                    1,
                                    1,
                                    new TableCommand(
                                                    ClusterVersion.V4,
                                                    Table.vshardOf("a"),
                                                    List.of(
                                                            new TableChange.Put(
                                                                    TABLE,
                                                                    ROWS.stream()
                                                                            .map(row ->
                                                                                    row.values()
                                                                                            .encode())
                                                                            .toList())))
                                            .encode())));
            machine.flush();
            // deletions have a file of their own, which a writer does not open
            machine.apply(
                    List.of(
                            new StateMachine.Command(
                                    2,
                                    2,
                                    new TableCommand(
                                                    ClusterVersion.V4,
                                                    Table.vshardOf("a"),
                                                    List.of(
                                                            new TableChange.Delete(
                                                                    "t", List.of("{a}0"))))
                                            .encode())));
            machine.flush();
        }
    }

    private static void check(TablesMachine machine) {
        try (StateScan scan = machine.scan()) {
            for (boolean isLast = false; !isLast; ) {
                isLast = scan.next(4_096).isLast();
            }
        }
    }

    @Test
    void aCheckAndAStartFindDamageInAnyFile() throws IOException {
        fill();
        assertThat(files(directory)).hasSizeGreaterThan(2);
        for (Path file : files(directory)) {
            for (long at : List.of(0L, Files.size(file) / 2, Files.size(file) - 1)) {
                try (TablesMachine machine = open()) {
                    check(machine);
                    flip(file, at);
                    assertThatThrownBy(() -> check(machine))
                            .hasMessageContaining(file + " is damaged");
                }
                assertThatThrownBy(this::open).hasMessageContaining(file + " is damaged");
                flip(file, at);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"read", "snapshot", "move", "backup"})
    void damageAfterTheStartIsNotServedOrCopied(String use) throws IOException {
        fill();
        try (TablesMachine machine = open();
                TableView view = machine.view();
                var snapshot = machine.checkpoint();
                var move = machine.copy(Table.vshardOf("a"));
                var backup = machine.openExport()) {
            assertThat(view.reader().numDocs()).isEqualTo(ROWS.size() - 1);
            assertThat(damageARow(directory)).isTrue();
            assertThatThrownBy(
                            () -> {
                                switch (use) {
                                    case "read" -> view.find(TABLE, "{a}500");
                                    case "snapshot" -> SimTablesMachine.written(snapshot);
                                    case "move" -> move.next(1 << 20);
                                    default ->
                                            backup.pieces(Table.vshardOf("a"), 1 << 20)
                                                    .forEachRemaining(_ -> {});
                                }
                            })
                    .hasMessageContaining("is damaged");
            assertThat(machine.damage()).contains("is damaged");
        }
    }

    @Test
    void verifiedReadsEqualPlainOnesAcrossBlocks() throws IOException {
        byte[] content = new byte[3 * FileChecksums.BLOCK_BYTES - 12];
        new Random(1).nextBytes(content);
        try (Directory plain = new ByteBuffersDirectory()) {
            try (var out = plain.createOutput("f", IOContext.DEFAULT)) {
                out.writeBytes(content, content.length);
                CodecUtil.writeFooter(out);
            }
            IndexInput expected = plain.openInput("f", IOContext.DEFAULT).slice("", 7, 9_000);
            IndexInput verified =
                    new VerifiedDirectory(plain, directory)
                            .openInput("f", IOContext.DEFAULT)
                            .slice("", 7, 9_000);
            for (int at = 4_040; at < 4_100; at++) {
                assertThat(readAt(verified, at)).isEqualTo(readAt(expected, at));
            }
            assertThatThrownBy(() -> readAt(verified, 8_999)).isInstanceOf(EOFException.class);
        }
    }

    /// Lucene also reads temporary files, which must have checksums too.
    @Test
    void aMergeOfEveryKindOfColumnIsNoDamage() throws IOException {
        Table table =
                Table.of(
                        "t",
                        Column.integer("n"),
                        Column.string("s"),
                        Column.text("x"),
                        Column.shape("at"),
                        Column.vector("v", 2, Column.Search.EUCLIDEAN));
        try (VerifiedDirectory files =
                        new VerifiedDirectory(FSDirectory.open(directory), directory);
                IndexWriter writer =
                        new IndexWriter(
                                files,
                                new IndexWriterConfig(LuceneFields.ANALYZER)
                                        .setCodec(new IndexFormat())
                                        .setMaxBufferedDocs(800))) {
            RowDocuments.apply(
                    new TableChange.Put(
                            table,
                            IntStream.range(0, 2_000)
                                    .mapToObj(i ->
                                            table.row(
                                                            "k" + i,
                                                            i,
                                                            "s" + i,
                                                            "w" + i,
                                                            Shapes.point(i % 180, 0),
                                                            new float[] {i, i % 7})
                                                    .values()
                                                    .encode())
                                    .toList()),
                    writer,
                    (_, _) -> null);
            writer.forceMerge(1);
            writer.commit();
            files.verifyLastCommit();
            assertThat(files.damage()).isEmpty();
        }
    }

    private static Tuple readAt(IndexInput in, int at) throws IOException {
        float[] floats = new float[3];
        byte[] bytes = new byte[5];
        in.seek(at);
        in.readFloats(floats, 0, floats.length);
        in.readBytes(bytes, 0, bytes.length);
        return Tuple.of(floats, bytes, in.readShort(), in.readInt(), in.readLong(), in.readByte());
    }

    private static Quorate start(Path home) {
        return Quorate.start(QuorateConfig.load(home), Tables.in(home.resolve("data")));
    }

    private List<Path> found(int count) throws IOException {
        List<Path> homes =
                IntStream.range(0, count).mapToObj(i -> directory.resolve("n" + i)).toList();
        Founders.prepare(
                new Founders.Plan(
                        homes.stream()
                                .map(home ->
                                        new Founders.Founder(
                                                home,
                                                count == 1
                                                        ? ""
                                                        : "127.0.0.1:" + TableNodes.freePort(),
                                                "",
                                                "",
                                                Map.of(
                                                        "journal.segment",
                                                        "8MiB",
                                                        "apply.flush-every",
                                                        "300ms",
                                                        "limits.drain",
                                                        "100ms")))
                                .toList(),
                        1,
                        count,
                        directory.resolve("ca")));
        return homes;
    }

    private static void writeDamageAndCheck(Quorate node, Path home) {
        assertThat(node.awaitReady(LIMIT)).isTrue();
        new TableClient(node).put(TABLE, ROWS);
        await().atMost(LIMIT)
                .ignoreExceptions()
                .until(() -> {
                    try (Directory files = FSDirectory.open(home.resolve("data/g1"))) {
                        return SegmentInfos.readLatestCommit(files).totalMaxDoc() > 0
                                && damageARow(home.resolve("data"));
                    }
                });
        var _ = node.checks().requestAll();
    }

    @Test
    void theOnlyReplicaStopsAndIsAProblem() throws IOException {
        Path home = found(1).getFirst();
        try (Quorate node = start(home)) {
            writeDamageAndCheck(node, home);
            await().atMost(LIMIT)
                    .untilAsserted(() ->
                            assertThat(node.internal().health().problems(Duration.ZERO).toString())
                                    .contains("is damaged"));
        }
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSnapshotReplacesADamagedReplica(boolean isLeader) throws IOException {
        List<Path> homes = found(3);
        List<Quorate> nodes = homes.stream().map(DamagedIndexTest::start).toList();
        try {
            nodes.forEach(node -> assertThat(node.awaitReady(LIMIT)).isTrue());
            int damaged =
                    (int)
                                    (nodes.getFirst().view().groups().getLast().leader().value()
                                            - (isLeader ? 1 : 0))
                            % 3;
            Path index = homes.get(damaged).resolve("data/g1");
            writeDamageAndCheck(nodes.get(damaged), homes.get(damaged));
            await().atMost(LIMIT)
                    .ignoreExceptions()
                    .until(() -> {
                        try (Directory files =
                                        new VerifiedDirectory(FSDirectory.open(index), index);
                                var reader = DirectoryReader.open(files)) {
                            return reader.numDocs() == ROWS.size();
                        }
                    });
            assertThat(
                            Relation.of(TABLE)
                                    .list(
                                            nodes.get(damaged)
                                                    .queries()
                                                    .within(LIMIT)
                                                    .level(ReadLevel.LOCAL)))
                    .containsExactlyInAnyOrderElementsOf(ROWS);
        } finally {
            nodes.parallelStream().forEach(Quorate::close);
        }
    }
}
