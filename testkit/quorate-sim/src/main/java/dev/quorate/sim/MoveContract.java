package dev.quorate.sim;

import static dev.quorate.sim.StateMachineContract.require;

import dev.quorate.api.ShardedStateMachine;
import dev.quorate.api.ShardedStateMachine.Copy;
import dev.quorate.api.ShardedStateMachine.Piece;
import dev.quorate.api.StateExport;
import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachine.Command;
import dev.quorate.api.StateMachine.QueryContext;
import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.api.StateScan;
import dev.quorate.internal.backup.BackupManifest;
import dev.quorate.internal.read.ExportRequest;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The part of the [StateMachineContract] for moves and backups (rule H7).
final class MoveContract {
    private static final ShardedStateMachine.Move MOVE =
            new ShardedStateMachine.Move(
                    new GroupId(1), 1, new GroupId(2), 2, ClusterVersion.LATEST);
    private static final Remembered RESULT =
            new Remembered(Bytes.utf8("a moved result"), Bytes.utf8("its content"));
    private static final int LARGE_BYTES = 1 << 20;
    private static final int STEPS_MAX = 100_000;

    private final Supplier<StateMachine> machines;
    private final List<Command> commands;
    private final Set<VShardId> vshards = new TreeSet<>();

    /// Counts the entries of moves. A target's log time stays before all timers and expiries.
    private long steps;

    /// @param machines each call opens the empty machine of another node
    MoveContract(Supplier<StateMachine> machines, List<Command> commands) {
        this.machines = machines;
        this.commands = commands;
    }

    void check() {
        try (StateMachine machine = machines.get()) {
            if (machine instanceof ShardedStateMachine sharded && sharded.isMovable()) {
                commands.forEach(one -> vshards.addAll(sharded.vshardsOf(one.command())));
            }
        }
        if (!vshards.isEmpty()) {
            eachChangeIsCopied();
            vshardsMoveWhileCommandsContinue();
            exportsAreCompleteAndFrozen();
        }
    }

    private ShardedStateMachine open() {
        return (ShardedStateMachine) machines.get();
    }

    private void eachChangeIsCopied() {
        try (ShardedStateMachine source = open();
                ShardedStateMachine target = open()) {
            List<Copy> copies = copiesOf(source);
            copies.forEach(copy -> drain(copy, target));
            for (int i = 0; i < commands.size(); i++) {
                source.apply(commands.subList(i, i + 1));
                copies.forEach(copy -> drain(copy, target));
                requireSame(
                        contentOf(source),
                        target,
                        "after command %d, which ran during a move".formatted(i),
                        "the copy has missed a change, or loading() has dropped it. A RowEngine"
                                + " must name each row that it changes");
            }
            copies.forEach(Copy::close);
        }
    }

    private void vshardsMoveWhileCommandsContinue() {
        int half = commands.size() / 2;
        try (ShardedStateMachine source = open();
                ShardedStateMachine target = open();
                ShardedStateMachine empty = open()) {
            source.apply(commands.subList(0, half));
            List<Copy> copies = copiesOf(source);
            for (Command command : commands.subList(half, commands.size())) {
                copies.forEach(copy -> load(target, copy.next(1).content()));
                source.apply(List.of(command));
            }
            copies.forEach(copy -> drain(copy, target));
            Bytes last = copies.getFirst().next(LARGE_BYTES).content();
            copies.forEach(Copy::close);
            step(target, 0, target.loading(last, List.of(RESULT)));
            require(
                    target.remembered().contains(RESULT),
                    "remembered() lacks a result that loading() has got");
            requireSame(
                    contentOf(source),
                    target,
                    "after a move in small pieces",
                    "the pieces are incomplete, or loading() drops a part");
            for (VShardId vshard : vshards) {
                int tries = 0;
                while (!step(source, commands.getLast().stampMicros(), source.removing(vshard))
                        .isEmpty()) {
                    require(++tries < STEPS_MAX, "the result of removing() never becomes empty");
                }
            }
            requireSame(contentOf(empty), source, "after removing()", "data remains");
        }
    }

    private void exportsAreCompleteAndFrozen() {
        int half = commands.size() / 2;
        try (ShardedStateMachine source = open();
                ShardedStateMachine target = open()) {
            source.apply(commands.subList(0, half));
            Map<String, Bytes> expected = contentOf(source);
            try (StateExport export =
                    BackupManifest.hasRows(source.backupFormats())
                            ? new RowExport(source)
                            : source.openExport()) {
                if (export == null) {
                    return; // a backup uses the copies of moves
                }
                source.apply(commands.subList(half, commands.size()));
                export.undivided().forEachRemaining(piece -> load(target, piece));
                vshards.forEach(one ->
                        export.pieces(one, 1).forEachRemaining(piece -> load(target, piece)));
            }
            requireSame(
                    expected,
                    target,
                    "after a backup and its restore",
                    "the export is incomplete, or its view shows later commands");
        }
    }

    /// The export of a machine that answers the queries of backups itself.
    private record RowExport(StateMachine machine) implements StateExport {
        private static final long NUMBER = 1;

        RowExport {
            var _ = ask(machine, new ExportRequest.Open(NUMBER));
        }

        private static Bytes ask(StateMachine machine, ExportRequest request) {
            return machine.query(request.encode(), new QueryContext(0, 0, 0, Long.MAX_VALUE));
        }

        @Override
        public long keys() {
            return ExportRequest.Opened.decode(ask(machine, new ExportRequest.Open(NUMBER))).keys();
        }

        @Override
        public Iterator<Bytes> pieces(VShardId vshard, int bytesMax) {
            List<Bytes> pieces = new ArrayList<>();
            Bytes from = Bytes.EMPTY;
            do {
                var page =
                        ExportRequest.Page.decode(
                                ask(
                                        machine,
                                        new ExportRequest.Read(NUMBER, vshard, from, bytesMax)));
                pieces.add(page.rows());
                from = page.next();
            } while (!from.isEmpty());
            return pieces.iterator();
        }

        @Override
        public void close() {
            var _ = ask(machine, new ExportRequest.End(NUMBER));
        }
    }

    private List<Copy> copiesOf(ShardedStateMachine source) {
        List<Copy> copies = vshards.stream().map(source::copy).toList();
        copies.forEach(copy -> copy.belongsTo(MOVE));
        return copies;
    }

    private static List<Bytes> rest(Copy copy) {
        List<Bytes> pieces = new ArrayList<>();
        for (boolean isLast = false; !isLast; ) {
            Piece piece = copy.next(LARGE_BYTES);
            pieces.add(piece.content());
            isLast = piece.isLast();
            require(pieces.size() < STEPS_MAX, "a copy never has a last piece");
        }
        return pieces;
    }

    private void drain(Copy copy, ShardedStateMachine target) {
        rest(copy).forEach(piece -> load(target, piece));
    }

    private void load(ShardedStateMachine target, Bytes piece) {
        if (!piece.isEmpty()) {
            step(target, 0, target.loading(piece, List.of()));
        }
    }

    private Bytes step(StateMachine machine, long afterMicros, Bytes command) {
        steps++;
        long index = commands.getLast().index() + steps;
        return machine.apply(List.of(new Command(index, afterMicros + steps, command))).getFirst();
    }

    /// The rows of the vShards, by a description. A machine without scans shows its pieces.
    private Map<String, Bytes> contentOf(ShardedStateMachine machine) {
        Map<String, Bytes> content = new TreeMap<>();
        try (StateScan scan = machine.scan()) {
            if (scan == null) {
                return piecesOf(machine);
            }
            for (boolean isLast = false; !isLast; ) {
                StateScan.Page page = scan.next(LARGE_BYTES);
                for (StateScan.Row row : page.rows()) {
                    if (row.vshard() != null && vshards.contains(row.vshard())) {
                        content.put(
                                "the row %s of %s".formatted(row.key(), row.vshard()), row.value());
                    }
                }
                isLast = page.isLast();
            }
        }
        return content;
    }

    /// Reads them from a snapshot, because a vShard has only one copy at a time.
    private Map<String, Bytes> piecesOf(StateMachine machine) {
        Map<String, Bytes> content = new TreeMap<>();
        try (ShardedStateMachine same = open()) {
            same.restore(
                    commands.getLast().index() + steps,
                    new ByteArrayInputStream(StateMachineContract.snapshot(machine))::read);
            for (VShardId vshard : vshards) {
                try (Copy copy = same.copy(vshard)) {
                    content.put(
                            "the copy of " + vshard, new BytesWriter().list(rest(copy)).finish());
                }
            }
        }
        return content;
    }

    private void requireSame(
            Map<String, Bytes> expected, ShardedStateMachine machine, String when, String cause) {
        Map<String, Bytes> found = contentOf(machine);
        Stream.concat(expected.keySet().stream(), found.keySet().stream())
                .forEach(name ->
                        require(
                                Objects.equals(expected.get(name), found.get(name)),
                                "%s differs %s: %s".formatted(name, when, cause)));
    }
}
