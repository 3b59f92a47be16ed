package dev.quorate.tables.store;

import dev.quorate.internal.olddata.PastFeature;
import dev.quorate.internal.service.ServiceAnswer;
import dev.quorate.internal.tables.store.Declaration;
import dev.quorate.internal.tables.store.TableChange;
import dev.quorate.internal.types.ClusterVersion;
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
import dev.quorate.types.VShardSet;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Changes of one vShard, which are applied together or not at all.
///
/// @param version the cluster version whose rules apply; from 5 on, tables must be declared
record TableCommand(int version, VShardId vshard, List<TableChange> changes) {
    /// The result if the vShard's declaration does not admit the command. The client then declares
    /// its table, and repeats the command.
    static final Bytes UNDECLARED =
            new ServiceAnswer.Refused("the table's declaration is changing; write again").encode();

    /// The first byte; no command of a service has it.
    private static final int FORMAT_V4 = 0x54;

    private static final int FORMAT_V5 = 0x58;
    private static final int FORMAT_V6 = 0x59;
    private static final int KINDS_V4 = 4;
    private static final int KINDS_V5 = 6;
    private static final int KINDS_V6 = 9;

    static int versionOf(Bytes command) {
        return switch (command.at(0)) {
            case FORMAT_V4 -> ClusterVersion.V4;
            case FORMAT_V6 -> ClusterVersion.V6;
            default -> ClusterVersion.V5;
        };
    }

    static boolean isOne(Bytes command) {
        return command.length() > Integer.BYTES
                && (command.at(0) == FORMAT_V4
                        || command.at(0) == FORMAT_V5
                        || command.at(0) == FORMAT_V6);
    }

    Bytes encode() {
        int format =
                switch (version) {
                    case ClusterVersion.V4 -> FORMAT_V4;
                    case ClusterVersion.V5 -> FORMAT_V5;
                    default -> FORMAT_V6;
                };
        BytesWriter out = new BytesWriter().u8(format).i32(vshard.value());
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
        int version = versionOf(command);
        int kinds =
                switch (version) {
                    case ClusterVersion.V4 -> KINDS_V4;
                    case ClusterVersion.V5 -> KINDS_V5;
                    default -> KINDS_V6;
                };
        TableCommand decoded =
                new TableCommand(version, new VShardId(in.i32()), TableChange.readAll(in, kinds));
        decoded.changes.forEach(change -> decoded.check(change, floors));
        return decoded;
    }

    /// What the command changes, given the stored declarations; null if they do not admit it.
    @Nullable List<TableChange> effects(Declarations declarations) {
        List<TableChange> effects = new ArrayList<>();
        for (TableChange change : changes) {
            if (change instanceof TableChange.Put(Table table, List<Bytes> rows)) {
                Declaration stored = declarations.of(vshard, table.name());
                boolean isChecked =
                        PastFeature.TABLE_DECLARATIONS.isIn(version) || stored.revision() > 0;
                if (isChecked && !stored.admits(table)) {
                    return null;
                }
                boolean lacksColumns = table.columns().size() < stored.table().columns().size();
                effects.add(lacksColumns ? new TableChange.Merge(table, rows) : change);
            } else if (change instanceof TableChange.Expect(Table table)) {
                if (!declarations.of(vshard, table.name()).admits(table)) {
                    return null;
                }
            } else if (change instanceof TableChange.Declare(VShardSet _, Declaration next)) {
                Declaration stored = declarations.of(vshard, next.table().name());
                if (next.revision() > stored.revision()) {
                    if (next.droppedAt() > stored.droppedAt()) {
                        effects.add(new TableChange.Clear(vshard, next.table().name()));
                    }
                    effects.add(change);
                }
            } else {
                effects.add(change);
            }
        }
        return effects;
    }

    private void check(TableChange change, Floors floors) {
        switch (change) {
            case TableChange.Put(Table table, List<Bytes> rows) -> {
                table.requireStorable();
                List<TableChange.Floor> bounds = floors.of(vshard, table.name());
                rows.forEach(row -> checkRow(table, Values.decode(row), bounds));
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
            case TableChange.Declare(VShardSet vshards, Declaration declaration) -> {
                if (changes.size() > 1 || !vshards.toList().equals(List.of(vshard))) {
                    throw new MalformedBytes("a declaration needs a command of its own vShard");
                }
                Table.requireName(declaration.table().name());
                if (declaration.exists()) {
                    declaration.table().requireStorable();
                }
            }
            case TableChange.Expect _ -> {}
            case TableChange.Merge _, TableChange.Clear _ ->
                    throw new MalformedBytes("a command has a change that belongs to moves");
        }
    }

    private void checkRow(Table table, Tuple row, List<TableChange.Floor> bounds) {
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
            for (TableChange.Floor floor : bounds) {
                if (floor.column().equals(column.name())
                        && value instanceof Long number
                        && number < floor.least()) {
                    throw new InvalidInput(
                            InvalidInput.Problem.OUT_OF_RANGE,
                            column.name(),
                            number + " is before the retention cutoff " + floor.least());
                }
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
