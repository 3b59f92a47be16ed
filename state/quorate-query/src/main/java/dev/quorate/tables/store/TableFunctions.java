package dev.quorate.tables.store;

import dev.quorate.internal.tables.store.TableChange;
import dev.quorate.query.Budget;
import dev.quorate.query.Formats;
import dev.quorate.query.GatherOperation;
import dev.quorate.query.QueryFunction;
import dev.quorate.query.ScanOperation;
import dev.quorate.service.Codec;
import dev.quorate.tables.Column;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.KeyLayout;
import dev.quorate.tables.Row;
import dev.quorate.tables.Table;
import dev.quorate.tables.Tuple;
import dev.quorate.tables.Values;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardSet;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/// The functions that read the store itself: single rows, declarations, and rows as they are
/// stored.
final class TableFunctions {
    record Lookup(Table table, String key) {}

    static final GatherOperation<TableView, Lookup, List<Bytes>> GET =
            GatherOperation.of(
                    "quorate.tables.get",
                    TableView.class,
                    Formats.of(
                            (out, lookup) -> lookup.table().writeTo(out).text(lookup.key()),
                            in -> new Lookup(Table.read(in), in.text())),
                    Formats.LIST,
                    (view, _, lookup, _) -> {
                        Tuple row = view.find(lookup.table(), lookup.key());
                        return row == null ? List.of() : List.of(row.encode());
                    },
                    (_, left, right) -> left.isEmpty() ? right : left);

    /// The declarations of the table with a name; of all tables for an empty one.
    static final GatherOperation<TableView, String, List<TableChange.Declare>> DECLARED =
            GatherOperation.of(
                    "quorate.tables.declared",
                    TableView.class,
                    Formats.TEXT,
                    Formats.of(
                            (out, all) -> all.forEach(one -> one.writeTo(out)),
                            in ->
                                    TableChange.readAll(in).stream()
                                            .map(TableChange.Declare.class::cast)
                                            .toList()),
                    (view, mask, name, _) ->
                            name.isEmpty()
                                    ? view.declarations().within(mask)
                                    : view.declarations().within(mask, name),
                    (_, left, right) -> Declarations.merge(left, right));

    /// See [TableView#written].
    static final GatherOperation<TableView, String, List<Table>> WRITTEN =
            GatherOperation.of(
                    "quorate.tables.written",
                    TableView.class,
                    Formats.TEXT,
                    Formats.of(
                            (out, all) -> Formats.writeAll(out, all, one -> one.writeTo(out)),
                            in -> Formats.readAll(in, Table::read)),
                    (view, mask, name, _) -> view.written(name, mask),
                    (_, left, right) ->
                            Stream.concat(left.stream(), right.stream()).distinct().toList());

    /// The number of rows that do not follow the placement of a table.
    static final GatherOperation<TableView, Table, Long> MISPLACED =
            GatherOperation.of(
                    "quorate.tables.misplaced",
                    TableView.class,
                    Formats.of((out, table) -> table.writeTo(out), Table::read),
                    Formats.LONG,
                    TableFunctions::countMisplaced,
                    (_, left, right) -> left + right);

    static final ScanOperation<TableView, String, Row> ROWS = new AsWritten();

    static final List<QueryFunction<?, ?>> ALL = List.of(GET, DECLARED, WRITTEN, MISPLACED, ROWS);

    private TableFunctions() {}

    private static long countMisplaced(TableView view, VShardSet mask, Table table, Budget budget) {
        KeyLayout layout = table.layout();
        long count = 0;
        for (Iterator<Row> rows = view.storedRows(table.name(), mask, budget); rows.hasNext(); ) {
            try {
                layout.check(table.name(), rows.next());
            } catch (InvalidInput _) {
                count++;
            }
        }
        return count;
    }

    private static final class AsWritten implements ScanOperation<TableView, String, Row> {
        @Override
        public String name() {
            return "quorate.tables.rows";
        }

        @Override
        public Codec<String> requests() {
            return Formats.TEXT;
        }

        @Override
        public Codec<Row> results() {
            return Formats.of(
                    (out, row) -> Column.write(out, row.columns()).bytes(row.values().encode()),
                    in -> new Row(Column.read(in), Values.decode(in.bytes())));
        }

        @Override
        public Class<TableView> viewType() {
            return TableView.class;
        }

        @Override
        public Iterator<Row> run(TableView view, VShardSet mask, String table, Budget budget) {
            return view.storedRows(table, mask, budget);
        }
    }
}
