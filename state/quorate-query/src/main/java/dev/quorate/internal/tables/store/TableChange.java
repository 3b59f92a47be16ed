package dev.quorate.internal.tables.store;

import dev.quorate.query.Formats;
import dev.quorate.tables.Table;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.util.ArrayList;
import java.util.List;

/// A change of rows, in a command, a piece of a move or a snapshot; `docs/formats/query.md` has the
/// format.
public sealed interface TableChange {
    /// Adds or replaces rows.
    ///
    /// @param rows encoded values, one for each column
    record Put(Table table, List<Bytes> rows) implements TableChange {}

    /// Removes rows.
    record Delete(String table, List<String> keys) implements TableChange {}

    /// Refuses later rows whose integer column is below a value. The bound never falls.
    ///
    /// @param isPerColumn false before cluster version 6: of those bounds, a table keeps only the
    ///   highest, whatever its column
    record Floor(VShardId vshard, String table, String column, long least, boolean isPerColumn)
            implements TableChange {
        /// Bounds of a vShard with equal names replace each other.
        public String name() {
            return isPerColumn ? table + " " + column : table;
        }
    }

    /// Removes the rows that are below such a bound.
    record Purge(Floor below) implements TableChange {}

    /// Stores the declaration of a table.
    record Declare(VShardSet vshards, Declaration declaration) implements TableChange {}

    /// Changes nothing, but its command is applied only if the stored declaration admits this one.
    record Expect(Table table) implements TableChange {}

    /// Like a [Put], but replaced rows keep their columns that this table lacks.
    record Merge(Table table, List<Bytes> rows) implements TableChange {}

    /// Removes the rows and the bounds of a dropped table.
    record Clear(VShardId vshard, String table) implements TableChange {}

    /// The name of the table that it is about.
    default String tableName() {
        return switch (this) {
            case Put put -> put.table().name();
            case Delete delete -> delete.table();
            case Floor floor -> floor.table();
            case Purge purge -> purge.below().table();
            case Declare declare -> declare.declaration().table().name();
            case Expect expect -> expect.table().name();
            case Merge merge -> merge.table().name();
            case Clear clear -> clear.table();
        };
    }

    static Bytes encode(List<? extends TableChange> changes) {
        BytesWriter out = new BytesWriter();
        changes.forEach(change -> change.writeTo(out));
        return out.finish();
    }

    default BytesWriter writeTo(BytesWriter out) {
        return switch (this) {
            case Put(Table table, List<Bytes> rows) -> table.writeTo(out.u8(0)).list(rows);
            case Delete(String table, List<String> keys) ->
                    Formats.writeAll(out.u8(1).text(table), keys, out::text);
            case Floor floor -> write(out.u8(floor.isPerColumn() ? 8 : 2), floor);
            case Purge(Floor floor) -> write(out.u8(3), floor);
            case Declare(VShardSet vshards, Declaration declaration) ->
                    declaration.writeTo(out.u8(4).bytes(vshards.bits()));
            case Expect(Table table) -> table.writeTo(out.u8(5));
            case Merge(Table table, List<Bytes> rows) -> table.writeTo(out.u8(6)).list(rows);
            case Clear(VShardId vshard, String table) -> out.u8(7).i32(vshard.value()).text(table);
        };
    }

    private static BytesWriter write(BytesWriter out, Floor floor) {
        return out.i32(floor.vshard().value())
                .text(floor.table())
                .text(floor.column())
                .i64(floor.least());
    }

    /// Reads all remaining changes.
    static List<TableChange> readAll(BytesReader in) {
        return readAll(in, 9);
    }

    /// Reads all remaining changes, if only the first kinds are allowed.
    static List<TableChange> readAll(BytesReader in, int kinds) {
        List<TableChange> changes = new ArrayList<>();
        while (in.hasMore()) {
            changes.add(
                    switch (in.below(kinds)) {
                        case 0 -> new Put(Table.read(in), in.list());
                        case 1 -> new Delete(in.text(), Formats.readAll(in, BytesReader::text));
                        case 2 -> readFloor(in, /* isPerColumn= */ false);
                        case 3 -> new Purge(readFloor(in, /* isPerColumn= */ false));
                        case 4 -> new Declare(new VShardSet(in.bytes()), Declaration.read(in));
                        case 5 -> new Expect(Table.read(in));
                        case 6 -> new Merge(Table.read(in), in.list());
                        case 7 -> new Clear(new VShardId(in.i32()), in.text());
                        default -> readFloor(in, /* isPerColumn= */ true);
                    });
        }
        return changes;
    }

    private static Floor readFloor(BytesReader in, boolean isPerColumn) {
        return new Floor(new VShardId(in.i32()), in.text(), in.text(), in.i64(), isPerColumn);
    }
}
