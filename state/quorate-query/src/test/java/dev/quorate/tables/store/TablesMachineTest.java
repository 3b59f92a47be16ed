package dev.quorate.tables.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.ShardedStateMachine;
import dev.quorate.api.StateExport;
import dev.quorate.api.StateMachine;
import dev.quorate.api.StateScan;
import dev.quorate.internal.service.DataVersion;
import dev.quorate.internal.service.ServiceAnswer;
import dev.quorate.internal.service.ServiceRequest;
import dev.quorate.internal.tables.store.Declaration;
import dev.quorate.internal.tables.store.TableChange;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.query.Formats;
import dev.quorate.query.GatherOperation;
import dev.quorate.sim.OperationContract;
import dev.quorate.sim.StateMachineContract;
import dev.quorate.tables.Column;
import dev.quorate.tables.Scannable;
import dev.quorate.tables.Table;
import dev.quorate.tables.Tuple;
import dev.quorate.tables.search.Geofences;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TablesMachineTest {
    private static final Table TABLE = Table.of("t", Column.integer("n"), Column.text("text"));
    private static final GroupId GROUP = new GroupId(1);
    private static final VShardId MOVING = Table.vshardOf("{m}");

    @TempDir Path directory;
    private final List<StateMachine> opened = new ArrayList<>();
    private int nodes;
    private long index;

    @AfterEach
    void close() {
        opened.forEach(StateMachine::close);
    }

    private Tables node() {
        return Tables.in(directory.resolve("n" + nodes++), Geofences.PRESENCE);
    }

    private TablesMachine open() {
        opened.add(node().open(GROUP));
        return (TablesMachine) opened.getLast();
    }

    private static Bytes command(String key, TableChange change) {
        return new TableCommand(ClusterVersion.V4, Table.vshardOf(key), List.of(change)).encode();
    }

    private static Bytes put(String key, long number) {
        return command(
                key,
                new TableChange.Put(
                        TABLE, List.of(Tuple.of(key, number, "word " + number).encode())));
    }

    private static Bytes delete(String key) {
        return command(key, new TableChange.Delete("t", List.of(key)));
    }

    private static Bytes floor(long least) {
        return command(
                "{m}", new TableChange.Floor(MOVING, "t", "n", least, /* isPerColumn= */ false));
    }

    private static Bytes presence(String key) {
        return new ServiceRequest(
                        Geofences.PRESENCE.name(),
                        key,
                        Geofences.PRESENCE.commands().encode(new Geofences.Presence(List.of("f"))))
                .encode();
    }

    private Bytes apply(TablesMachine machine, Bytes command) {
        return machine.apply(List.of(new StateMachine.Command(++index, index, command))).getFirst();
    }

    private static List<StateScan.Row> rows(TablesMachine machine) {
        List<StateScan.Row> rows = new ArrayList<>();
        try (StateScan scan = machine.scan()) {
            for (boolean isLast = false; !isLast; ) {
                StateScan.Page page = scan.next(100);
                rows.addAll(page.rows());
                isLast = page.isLast();
            }
        }
        return rows;
    }

    @Test
    void keepsTheContractOfStateMachines() {
        StateMachineContract.check(
                this::node,
                List.of(
                        put("a", 1),
                        put("{m}b", 2),
                        presence("p"),
                        floor(2),
                        delete("a"),
                        strictPresence("q"),
                        put("{m}c", 1),
                        put("a", 3),
                        put("{m}b", 4)));
    }

    @ParameterizedTest
    @CsvSource({"5, false", "6, true"})
    void fromVersionSixOnABoundSurvivesThatOfAnotherColumn(int version, boolean isPerColumn) {
        TablesMachine machine = open();
        List<TableChange> bounds =
                List.of(
                        new TableChange.Floor(MOVING, "t", "n", 5, isPerColumn),
                        new TableChange.Floor(MOVING, "t", "other", 9, isPerColumn));
        Bytes command = new TableCommand(version, MOVING, bounds).encode();
        Bytes done = apply(machine, command);
        var saved = new ByteArrayOutputStream();
        try (var checkpoint = machine.checkpoint()) {
            checkpoint.writeTo(saved::write);
        }
        TablesMachine restored = open();
        restored.restore(index, new ByteArrayInputStream(saved.toByteArray())::read);

        assertThat(node().versionOf(command)).isEqualTo(version);
        assertThat(rows(restored)).isEqualTo(rows(machine));
        assertThat(apply(restored, put("{m}a", 4)).equals(done)).isNotEqualTo(isPerColumn);
    }

    /// Rule Q13: otherwise a job could see half of a transaction, or miss writes in a vShard's next
    /// group.
    @Test
    void onlyAWriteToItsTablesAndVShardsInvalidatesAView() {
        TablesMachine machine = open();
        VShardSet moving = VShardSet.of(List.of(MOVING));
        apply(machine, put("{m}a", 1));
        apply(machine, delete("{m}a"));
        long deleted = index;
        apply(machine, presence("{m}"));
        apply(machine, command("{m}", new TableChange.Delete("other", List.of("{m}"))));
        long other = index;

        assertThat(machine.lastWrites().upperBound(List.of("t"), moving)).isEqualTo(deleted);
        assertThat(machine.lastWrites().upperBound(List.of("t", "other"), moving)).isEqualTo(other);
        apply(machine, put("elsewhere", 1));
        assertThat(machine.lastWrites().upperBound(List.of(), moving)).isEqualTo(other);
        assertThat(machine.lastWrites().upperBound(List.of("t"), VShardSet.ALL)).isEqualTo(index);
    }

    /// A command of cluster version 5.
    private static Bytes strictPresence(String key) {
        return new ServiceRequest(
                        Geofences.PRESENCE.name(),
                        key,
                        Geofences.PRESENCE
                                .commands()
                                .strict()
                                .encode(new Geofences.Presence(List.of("f"))))
                .encode(DataVersion.of(1));
    }

    private static List<Path> serviceFiles(Path node) throws IOException {
        try (Stream<Path> files = Files.list(node.resolve(GROUP.toString()))) {
            return files.filter(file -> file.getFileName().toString().startsWith("services-"))
                    .toList();
        }
    }

    @Test
    void fromVersionFiveOnServicesAreStreamedToAVerifiedFile() throws IOException {
        Path home = directory.resolve("streamed");
        Tables node = Tables.in(home, Geofences.PRESENCE);
        List<StateScan.Row> flushed;
        try (TablesMachine machine = (TablesMachine) node.open(GROUP)) {
            apply(machine, presence("old"));
            machine.flush();
            assertThat(serviceFiles(home)).as("an older release can still open it").isEmpty();
            for (int i = 0; i < 3; i++) {
                apply(machine, strictPresence("new" + i));
                machine.flush();
            }
            flushed = rows(machine);
            machine.measure(_ -> 0);
            assertThat(machine.copiesPerSave()).isOne();
        }
        assertThat(serviceFiles(home)).singleElement().asString().endsWith("services-3");
        // as if a crash had interrupted the next commit
        Files.writeString(serviceFiles(home).getFirst().resolveSibling("services-4"), "torn");

        try (TablesMachine machine = (TablesMachine) node.open(GROUP)) {
            assertThat(rows(machine)).isNotEmpty().isEqualTo(flushed);
            try (StateMachine.Checkpoint snapshot = machine.checkpoint()) {
                apply(machine, strictPresence("lost"));
                machine.restore(
                        index,
                        new ByteArrayInputStream(SimTablesMachine.written(snapshot).toByteArray())
                                ::read);
            }
        }
        try (TablesMachine machine = (TablesMachine) node.open(GROUP)) {
            assertThat(rows(machine)).isEqualTo(flushed);
        }

        assertThat(serviceFiles(home)).hasSize(1);
        byte[] content = Files.readAllBytes(serviceFiles(home).getFirst());
        content[content.length / 2] ^= 1;
        Files.write(serviceFiles(home).getFirst(), content);
        assertThatThrownBy(() -> node.open(GROUP)).hasMessageContaining("services-4 is damaged");
    }

    @Test
    void anInvalidCommandIsRefusedAndWritesNothing() {
        TablesMachine machine = open();
        Bytes good = Tuple.of("{m}1", 1L, null).encode();
        for (Tuple bad :
                List.of(
                        Tuple.of("{m}2", "text", null),
                        Tuple.of("elsewhere", 1L, null),
                        Tuple.of("{m}2"))) {
            assertThat(
                            ServiceAnswer.decode(
                                    apply(
                                            machine,
                                            command(
                                                    "{m}",
                                                    new TableChange.Put(
                                                            TABLE, List.of(good, bad.encode()))))))
                    .isInstanceOf(ServiceAnswer.Refused.class);
        }
        assertThat(rows(machine)).isEmpty();
    }

    @Test
    void aMoveCopiesRowsBoundsServicesAndLaterChanges() {
        TablesMachine source = open();
        TablesMachine target = open();
        IntStream.range(0, 30).forEach(i -> apply(source, put("{m}" + i, i)));
        apply(source, floor(3));
        apply(source, presence("{m}p"));
        try (ShardedStateMachine.Copy copy = source.copy(MOVING)) {
            int pieces = 0;
            for (boolean isLast = false; !isLast; pieces++) {
                if (pieces < 8) {
                    apply(source, delete("{m}" + 3 * pieces));
                    apply(source, put("{m}" + (29 - pieces), 100));
                }
                ShardedStateMachine.Piece piece = copy.next(150);
                apply(target, target.loading(piece.content(), List.of()));
                isLast = piece.isLast();
            }
            assertThat(pieces).isGreaterThan(8);
        }
        assertThat(rows(target)).hasSizeGreaterThan(20).isEqualTo(rows(source));

        assertThat(apply(source, source.removing(MOVING))).isEqualTo(Bytes.EMPTY);
        assertThat(rows(source)).isEqualTo(rows(open()));
    }

    private static Bytes declare(Declaration declaration) {
        return new TableCommand(
                        ClusterVersion.V5,
                        MOVING,
                        List.of(
                                new TableChange.Declare(
                                        VShardSet.of(List.of(MOVING)), declaration)))
                .encode();
    }

    @Test
    void theFirstProposalOfARevisionWinsAndAMoveCopiesDropsAndMerges() {
        TablesMachine source = open();
        TablesMachine target = open();
        Declaration dropped = Declaration.none("t").dropped();
        apply(source, put("{m}old", 1));
        try (ShardedStateMachine.Copy copy = source.copy(MOVING)) {
            apply(source, declare(dropped));
            assertThat(apply(source, put("{m}late", 1))).isEqualTo(TableCommand.UNDECLARED);
            apply(source, declare(dropped.next(Declaration.Status.PLACED, TABLE)));
            apply(
                    source,
                    declare(
                            dropped.next(
                                    Declaration.Status.PLACED, Table.of("t", Column.real("n")))));
            apply(source, put("{m}new", 2));
            apply(
                    source,
                    command(
                            "{m}",
                            new TableChange.Put(
                                    Table.of("t", Column.integer("n")),
                                    List.of(Tuple.of("{m}new", 3L).encode()))));
            for (boolean isLast = false; !isLast; ) {
                ShardedStateMachine.Piece piece = copy.next(150);
                apply(target, target.loading(piece.content(), List.of()));
                isLast = piece.isLast();
            }
        }
        TablesMachine restored = open();
        restored.restore(
                index,
                new ByteArrayInputStream(
                                SimTablesMachine.written(target.checkpoint()).toByteArray())
                        ::read);
        assertThat(rows(restored)).isEqualTo(rows(source));
        try (TableView view = restored.view()) {
            assertThat(view.find(TABLE, "{m}old")).isNull();
            assertThat(view.find(TABLE, "{m}new")).isEqualTo(Tuple.of("{m}new", 3L, "word 2"));
        }
    }

    @Test
    void aBackupHasItsMomentAndLoadsIntoAnotherMachine() {
        TablesMachine source = open();
        TablesMachine target = open();
        Stream.of(put("a", 1), put("{m}b", 5), floor(2), presence("p"))
                .forEach(command -> apply(source, command));
        List<StateScan.Row> expected = rows(source);
        try (StateExport export = source.openExport()) {
            apply(source, delete("a"));
            VShardId.all()
                    .forEach(vshard ->
                            export.pieces(vshard, 100)
                                    .forEachRemaining(piece ->
                                            apply(target, target.loading(piece, List.of()))));
            assertThat(export.keys()).isEqualTo(4);
        }
        assertThat(rows(target)).isEqualTo(expected);
    }

    @Test
    void aViewObeysItsMaskAndSurvivesRemovalAndRestore() {
        TablesMachine machine = open();
        byte[] empty = SimTablesMachine.written(machine.checkpoint()).toByteArray();
        IntStream.range(0, 200)
                .forEach(i -> apply(machine, put(i % 2 == 0 ? "k" + i : "{m}" + i, i)));
        GatherOperation<Scannable, Long, Long> sum =
                GatherOperation.of(
                        "sum",
                        Scannable.class,
                        Formats.LONG,
                        Formats.LONG,
                        (view, mask, _, budget) -> {
                            long total = 0;
                            for (Scannable.Cursor row = view.scan(TABLE, mask, budget);
                                    row.next(); ) {
                                total += row.getLong(1);
                            }
                            return total;
                        },
                        (_, left, right) -> left + right);
        try (TableView view = machine.view()) {
            apply(machine, machine.removing(MOVING));
            machine.restore(++index, new ByteArrayInputStream(empty)::read);

            OperationContract.check(
                    sum,
                    view,
                    0L,
                    (whole, combined) -> whole == 199 * 100 && combined.equals(whole));
            var ignoresItsMask =
                    GatherOperation.of(
                            "bad",
                            Scannable.class,
                            Formats.LONG,
                            Formats.LONG,
                            (rows, _, none, budget) -> sum.run(rows, VShardSet.ALL, none, budget),
                            sum::combine);
            assertThatThrownBy(() -> OperationContract.check(ignoresItsMask, view, 0L))
                    .hasMessageContaining("outside its mask");
        }
        assertThat(rows(machine)).isEqualTo(rows(open()));
    }
}
