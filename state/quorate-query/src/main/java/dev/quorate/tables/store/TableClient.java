package dev.quorate.tables.store;

import dev.quorate.api.Outcome;
import dev.quorate.internal.tables.RetentionSettings;
import dev.quorate.internal.tables.store.TableChange;
import dev.quorate.node.Quorate;
import dev.quorate.node.RejectedException;
import dev.quorate.query.QueryFailure;
import dev.quorate.tables.Column;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.Row;
import dev.quorate.tables.Table;
import dev.quorate.tables.Values;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/// Writes the rows of [Tables] from any node. Each part of a write is applied exactly once. Rows of
/// one call that share a `{tag}` are written together, up to 1 MiB. Methods block; thread-safe.
///
/// Methods throw an [InvalidInput] before they write anything, or a [WriteFailed]. A table that
/// contradicts its stored declaration is refused with a [RejectedException] that shows both.
public final class TableClient {
    /// A command has up to 1 MiB of rows, twice, and one more row.
    private static final int ROW_BYTES_MAX = 1_900_000;

    private static final int LOAD_BYTES = 16 << 20;
    private static final Column KEY = Column.string(Column.KEY);

    private final Quorate node;
    private final TablePort port;
    private final TableCatalog catalog;
    private final IndexingPace pace;

    /// Creates a client.
    public TableClient(Quorate node) {
        this.node = node;
        port = TablePort.of(node);
        catalog = new TableCatalog(port);
        pace = new IndexingPace(port);
    }

    /// The row with a key, read linearizably.
    public Optional<Row> get(Table table, String key) {
        KEY.check(key);
        VShardId vshard = Table.vshardOf(key);
        List<Bytes> found =
                node.queries()
                        .call(vshard, TableFunctions.GET, new TableFunctions.Lookup(table, key));
        // in a table from before cluster version 5, the row may be under the key of another
        // placement
        if (found.isEmpty()
                && !table.placement().isEmpty()
                && node.queries().call(vshard, TableFunctions.DECLARED, table.name()).isEmpty()) {
            try {
                var _ = catalog.declare(table, /* creates= */ false);
            } catch (QueryFailure mismatch) {
                throw new RejectedException(mismatch.outcome());
            } catch (WriteFailed _) {
                // the rows fit the table; a later call stores its declaration
            }
        }
        return found.stream().findFirst().map(row -> new Row(table.columns(), Values.decode(row)));
    }

    /// The stored declarations of all tables, by name.
    public List<Table> list() {
        return catalog.list();
    }

    /// All rows of a table, each with the columns that it was written with, to rewrite them. The
    /// stream must be closed.
    public Stream<Row> storedRows(String table) {
        Table.requireName(table);
        return node.queries().within(Duration.ofDays(1)).stream(TableFunctions.ROWS, table);
    }

    /// Removes a table with its rows, declaration and retention, if it exists. A later write
    /// creates it again. After an exception the table may be partly removed: repeat the call before
    /// the name is used again.
    public void drop(String table) {
        Table.requireName(table);
        catalog.drop(table);
        RetentionSettings retention = new RetentionSettings(table);
        boolean isCurrent = node.settings().confirm(TablePort.DEADLINE);
        for (String setting : List.of(retention.cutoff(), retention.deleted())) {
            if (!isCurrent || !node.settings().get(setting).isEmpty()) {
                node.settings().set(setting, "");
            }
        }
    }

    /// Adds or replaces a row.
    public void put(Table table, Row row) {
        put(table, List.of(row));
    }

    /// Adds or replaces rows; of several with one key, the last one counts. A replaced row keeps
    /// its columns that this declaration lacks.
    ///
    /// A row that a retention refuses fails only the rows with its `{tag}`.
    public void put(Table table, Collection<Row> rows) {
        Map<String, Bytes> encoded = new LinkedHashMap<>();
        rows.forEach(row -> encoded.put(row.key(), encode(table, row)));
        write(table).put(encoded);
    }

    /// Like [#put(Table, Collection)], for any number of rows, which are written 16 MiB at a time.
    /// Rows that a bound refuses do not end it: a [WriteFailed] lists them at the end. After any
    /// other failure, earlier parts remain and later ones are not read; the load can be repeated.
    ///
    /// @param progress gets the number of rows so far, after each part
    public void load(Table table, Iterator<Row> rows, LongConsumer progress) {
        long count = 0;
        List<WriteFailed.Part> failed = new ArrayList<>();
        while (rows.hasNext()) {
            Map<String, Bytes> part = new LinkedHashMap<>();
            for (long bytes = 0; bytes < LOAD_BYTES && rows.hasNext(); count++) {
                Row row = rows.next();
                Bytes encoded = encode(table, row);
                part.put(row.key(), encoded);
                bytes += 128 + encoded.length();
            }
            try {
                write(table).put(part);
            } catch (WriteFailed failure) {
                failed.addAll(failure.parts());
                if (!failure.parts().stream()
                        .allMatch(one ->
                                one.outcome() instanceof Outcome.Rejected rejected
                                        && rejected.code() == Outcome.Code.REFUSED)) {
                    break;
                }
            }
            progress.accept(count);
        }
        if (!failed.isEmpty()) {
            throw new WriteFailed(failed);
        }
    }

    private static Bytes encode(Table table, Row row) {
        Bytes encoded = row.as(table).values().encode();
        InvalidInput.requireRange(
                "bytes of row \"" + row.key() + "\"", encoded.length(), 0, ROW_BYTES_MAX);
        return encoded;
    }

    private TableWrite write(Table table) {
        return new TableWrite(port, catalog, pace, table);
    }

    /// Removes the rows with these keys, if there are any.
    public void delete(Table table, Collection<String> keys) {
        keys.forEach(KEY::check);
        write(table).delete(keys);
    }

    /// Sets a lower bound for an integer column: later writes of rows below it are refused. The
    /// bound can only be raised. Each column has its own.
    public void refuseBelow(Table table, String column, long least) {
        sendToAll(table, column, least, floor -> List.of(floor));
    }

    /// Like [#refuseBelow], and removes such rows.
    public void deleteBelow(Table table, String column, long least) {
        sendToAll(table, column, least, floor -> List.of(floor, new TableChange.Purge(floor)));
    }

    private void sendToAll(
            Table table,
            String column,
            long least,
            Function<TableChange.Floor, List<TableChange>> changes) {
        table.column(column).check(least);
        write(table)
                .toAll(vshard ->
                        changes.apply(
                                new TableChange.Floor(
                                        vshard,
                                        table.name(),
                                        column,
                                        least,
                                        /* isPerColumn= */ true)));
    }
}
