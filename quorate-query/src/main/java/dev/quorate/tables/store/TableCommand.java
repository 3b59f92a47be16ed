package dev.quorate.tables.store;

import dev.quorate.tables.Column;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.Table;
import dev.quorate.tables.Tuple;
import dev.quorate.tables.Values;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.MalformedBytes;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Changes of one vShard, which are applied together or not at all.
record TableCommand(VShardId vshard, List<TableChange> changes) {
    /// The first byte; no command of a service has it.
    private static final int FORMAT = 0x54;

    static boolean isOne(Bytes command) {
        return command.length() > Integer.BYTES && command.at(0) == FORMAT;
    }

    Bytes encode() {
        BytesWriter out = new BytesWriter().u8(FORMAT).i32(vshard.value());
        changes.forEach(change -> change.writeTo(out));
        return out.finish();
    }

    /// The vShard of a command, as a set; none if it is invalid.
    static SlotSet slotsOf(Bytes command) {
        int vshard = command.asBuffer().getInt(1);
        return vshard < 0 || vshard >= VShardId.COUNT
                ? SlotSet.NONE
                : SlotSet.ofVShards(List.of(new VShardId(vshard)));
    }

    /// Decodes and checks a command.
    ///
    /// @throws IllegalArgumentException with what is invalid
    static TableCommand decode(Bytes command, Floors floors) {
        BytesReader in = new BytesReader(command);
        in.u8();
        TableCommand decoded = new TableCommand(new VShardId(in.i32()), TableChange.readAll(in));
        decoded.changes.forEach(change -> decoded.check(change, floors));
        return decoded;
    }

    private void check(TableChange change, Floors floors) {
        switch (change) {
            case TableChange.Put(Table table, List<Bytes> rows) -> {
                table.requireStorable();
                TableChange.Floor floor = floors.of(vshard, table.name());
                rows.forEach(row -> checkRow(table, Values.decode(row), floor));
            }
            case TableChange.Delete(String table, List<String> keys) -> {
                Table.requireName(table);
                keys.forEach(this::checkKey);
            }
            case TableChange.Floor floor -> {
                Table.requireName(floor.table());
                requireHere(floor.vshard());
            }
            case TableChange.Purge(TableChange.Floor below) -> check(below, floors);
        }
    }

    private void checkRow(Table table, Tuple row, TableChange.@Nullable Floor floor) {
        if (row.width() != table.columns().size() || !(row.get(0) instanceof String key)) {
            throw new MalformedBytes("a row does not have the columns of " + table.name());
        }
        checkKey(key);
        for (int i = 1; i < row.width(); i++) {
            Column column = table.columns().get(i);
            Object value = row.get(i);
            if (value != null) {
                column.check(value);
            }
            if (floor != null
                    && floor.column().equals(column.name())
                    && value instanceof Long number
                    && number < floor.least()) {
                throw new InvalidInput(
                        InvalidInput.Problem.OUT_OF_RANGE,
                        column.name(),
                        number + " is before the retention cutoff " + floor.least());
            }
        }
    }

    private void checkKey(String key) {
        Column.string(Column.KEY).check(key);
        requireHere(Table.vshardOf(key));
    }

    private void requireHere(VShardId other) {
        if (!other.equals(vshard)) {
            throw new MalformedBytes("a command for " + vshard + " changes " + other);
        }
    }
}
