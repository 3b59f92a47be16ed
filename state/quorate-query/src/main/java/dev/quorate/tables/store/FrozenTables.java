package dev.quorate.tables.store;

import dev.quorate.api.StateExport;
import dev.quorate.api.StateMachine;
import dev.quorate.api.StateScan;
import dev.quorate.internal.tables.store.RowWalk;
import dev.quorate.internal.tables.store.TableChange;
import dev.quorate.internal.tables.store.VerifiedDirectory;
import dev.quorate.internal.types.Hash64;
import dev.quorate.query.MergedIterator;
import dev.quorate.tables.Values;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.MalformedBytes;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// The rows, declarations and bounds of a group at one log index, for snapshots, backups, moves and
/// checks. All of them copy rows, not files: replicas have equal rows in different segments.
///
/// A *piece* is a piece of the services after its length, followed by [TableChange]s.
record FrozenTables(TableView view, List<TableChange.Floor> floors) {
    private static final int SNAPSHOT_FORMAT = 1;
    private static final int PAGE_BYTES = 256 << 10;

    static Bytes piece(Bytes services, List<TableChange> changes) {
        if (services.isEmpty() && changes.isEmpty()) {
            return Bytes.EMPTY;
        }
        BytesWriter out = new BytesWriter().bytes(services);
        changes.forEach(change -> change.writeTo(out));
        return out.finish();
    }

    RowWalk rowsOf(VShardId vshard) {
        return new RowWalk(view.reader(), vshard.value(), vshard.value() + 1);
    }

    /// The declarations and bounds of a vShard.
    List<TableChange> rulesOf(VShardId vshard) {
        return rules(view.declarations(), floors, VShardSet.of(List.of(vshard)));
    }

    static List<TableChange> rules(
            Declarations declarations, List<TableChange.Floor> floors, VShardSet vshards) {
        return Stream.<TableChange>concat(
                        declarations.within(vshards).stream(),
                        floors.stream().filter(floor -> vshards.contains(floor.vshard().value())))
                .toList();
    }

    /// A snapshot is its format, and then parts after their lengths: the services, the rules, and
    /// pages of rows. An empty part after these ends it.
    StateMachine.Checkpoint checkpoint(StateMachine.Checkpoint services) {
        return new StateMachine.Checkpoint() {
            @Override
            public void writeTo(StateMachine.SnapshotWriter out) {
                out.write(new byte[] {SNAPSHOT_FORMAT}, 0, 1);
                // the first pass only counts, so that the services need no array
                int[] length = {0};
                services.writeTo((_, _, count) -> length[0] = Math.addExact(length[0], count));
                out.write(
                        new BytesWriter().i32(length[0]).finish().toByteArray(), 0, Integer.BYTES);
                services.writeTo(out);
                writePart(
                        TableChange.encode(rules(view.declarations(), floors, VShardSet.ALL)), out);
                RowWalk walk = new RowWalk(view.reader(), 0, VShardId.COUNT);
                List<RowWalk.Stored> page = new ArrayList<>();
                // pages end at the same rows whatever was deleted between them
                for (long bytes = 0; !walk.hasEnded(); ) {
                    for (RowWalk.Stored row : walk.next(PAGE_BYTES)) {
                        page.add(row);
                        bytes += row.row().length();
                        if (bytes >= PAGE_BYTES) {
                            writePage(page, out);
                            bytes = 0;
                        }
                    }
                }
                writePage(page, out);
                writePart(Bytes.EMPTY, out);
            }

            @Override
            public void close() {
                services.close();
                view.close();
            }
        };
    }

    private static void writePage(List<RowWalk.Stored> page, StateMachine.SnapshotWriter out) {
        if (!page.isEmpty()) {
            writePart(TableChange.encode(RowWalk.puts(page)), out);
        }
        page.clear();
    }

    private static void writePart(Bytes part, StateMachine.SnapshotWriter out) {
        byte[] bytes = new BytesWriter().bytes(part).finish().toByteArray();
        out.write(bytes, 0, bytes.length);
    }

    static void readFormat(StateMachine.SnapshotReader in) {
        int format = read(in, 1).at(0);
        if (format != SNAPSHOT_FORMAT) {
            throw new MalformedBytes("a snapshot of tables in format " + format);
        }
    }

    static Bytes readPart(StateMachine.SnapshotReader in) {
        return read(in, read(in, Integer.BYTES).asBuffer().getInt());
    }

    static void copyPart(StateMachine.SnapshotReader in, StateMachine.SnapshotWriter out) {
        copy(in, read(in, Integer.BYTES).asBuffer().getInt(), out);
    }

    private static Bytes read(StateMachine.SnapshotReader in, int length) {
        BytesWriter all = new BytesWriter();
        copy(in, length, (piece, _, count) -> all.raw(piece, count));
        return all.finish();
    }

    static void copy(StateMachine.SnapshotReader in, long length, StateMachine.SnapshotWriter out) {
        byte[] piece = new byte[Math.clamp(length, 1, PAGE_BYTES)];
        for (long left = length; left > 0; ) {
            int count = in.read(piece, 0, (int) Math.min(piece.length, left));
            if (count < 0) {
                throw new MalformedBytes("the snapshot of tables ends early");
            }
            out.write(piece, 0, count);
            left -= count;
        }
    }

    StateExport export(StateExport services) {
        return new StateExport() {
            @Override
            public long keys() {
                return view.reader().numDocs() + services.keys() + floors.size();
            }

            @Override
            public Iterator<Bytes> pieces(VShardId vshard, int bytesMax) {
                RowWalk walk = rowsOf(vshard);
                Iterator<Bytes> rows =
                        new Iterator<>() {
                            @Override
                            public boolean hasNext() {
                                return !walk.hasEnded();
                            }

                            @Override
                            public Bytes next() {
                                return piece(Bytes.EMPTY, RowWalk.puts(walk.next(bytesMax)));
                            }
                        };
                List<Bytes> bounds =
                        rulesOf(vshard).isEmpty()
                                ? List.of()
                                : List.of(piece(Bytes.EMPTY, rulesOf(vshard)));
                return new MergedIterator<Bytes>(
                        List.of(
                                bounds.iterator(),
                                rows,
                                wrapped(services.pieces(vshard, bytesMax))),
                        null);
            }

            @Override
            public Iterator<Bytes> undivided() {
                return wrapped(services.undivided());
            }

            @Override
            public void close() {
                services.close();
                view.close();
            }
        };
    }

    private static Iterator<Bytes> wrapped(Iterator<Bytes> pieces) {
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(pieces, 0), false)
                .map(one -> piece(one, List.of()))
                .iterator();
    }

    private static List<StateScan.Row> scanned(TableChange.Declare known) {
        Bytes key = Bytes.utf8("declaration of " + known.declaration().table().name());
        Bytes hash =
                new BytesWriter()
                        .i64(Hash64.of(known.declaration().writeTo(new BytesWriter()).finish()))
                        .finish();
        return known.vshards().toList().stream()
                .map(vshard -> new StateScan.Row(vshard, key, hash))
                .toList();
    }

    /// Verifies the files, and lists the declarations, the bounds, the rows and the services.
    StateScan scan(StateScan services, VerifiedDirectory.Scrub files) {
        Iterator<TableChange.Declare> declarations =
                view.declarations().within(VShardSet.ALL).iterator();
        return new StateScan() {
            private @Nullable RowWalk walk;

            @Override
            public Page next(int bytesMax) {
                long verified = files.next(bytesMax);
                if (verified > 0) {
                    return new Page(List.of(), verified, /* isLast= */ false);
                }
                if (declarations.hasNext()) {
                    List<StateScan.Row> declared = scanned(declarations.next());
                    return new Page(
                            declared, (long) Long.BYTES * declared.size(), /* isLast= */ false);
                }
                List<StateScan.Row> rows = new ArrayList<>();
                if (walk == null) {
                    walk = new RowWalk(view.reader(), 0, VShardId.COUNT);
                    floors.forEach(floor ->
                            rows.add(
                                    new StateScan.Row(
                                            floor.vshard(),
                                            Bytes.utf8("retention of " + floor.name()),
                                            TableChange.encode(List.of(floor)))));
                } else if (walk.hasEnded()) {
                    return services.next(bytesMax);
                }
                for (RowWalk.Stored row : walk.next(bytesMax)) {
                    rows.add(
                            new StateScan.Row(
                                    row.vshard(),
                                    Bytes.utf8(
                                            row.table().name()
                                                    + " "
                                                    + Values.readAt(row.row().asBuffer(), 0)),
                                    TableChange.encode(RowWalk.puts(List.of(row)))));
                }
                return new Page(
                        rows,
                        1 + rows.stream().mapToLong(row -> row.value().length()).sum(),
                        /* isLast= */ false);
            }

            @Override
            public void close() {
                files.close();
                services.close();
                view.close();
            }
        };
    }
}
