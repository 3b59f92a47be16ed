package dev.quorate.examples.sql;

import dev.quorate.metadata.CatalogChange;
import dev.quorate.metadata.DescriptorId;
import dev.quorate.node.Json;
import dev.quorate.node.coordination.Catalog;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// All versions of all tables, on the heap. Each change of the catalog is the next version of one.
/// Thread-safe.
final class SqlSchema implements Catalog.Listener {
    static final Codec<Table> FORMAT = Json.codec(Table.class);

    private static final JsonMapper JSON = new JsonMapper();

    /// @param columns the primary key first
    record Table(String name, long version, List<Column> columns) {
        DescriptorId id() {
            return new DescriptorId(0, "table", name);
        }

        /// The stored form of a row; columns without a value have no cell.
        Bytes cells(List<String> values) {
            TreeMap<String, String> cells = new TreeMap<>();
            for (int i = 0; i < Math.min(values.size(), columns.size()); i++) {
                cells.put(columns.get(i).field(), values.get(i));
            }
            return Bytes.wrap(JSON.writeValueAsBytes(cells));
        }

        /// The values of a stored row, by the names of its columns.
        Map<String, String> row(Bytes cells) {
            JsonNode stored = JSON.readTree(cells.toByteArray());
            Map<String, String> row = new LinkedHashMap<>();
            for (Column column : columns) {
                stored.optional(column.field())
                        .ifPresent(cell -> row.put(column.name, cell.asString()));
            }
            return row;
        }

        Optional<Column> column(String wanted) {
            return columns.stream().filter(one -> one.name.equals(wanted)).findFirst();
        }
    }

    /// @param since the version that has added it
    record Column(String name, long since) {
        /// Its name in rows. A column that is dropped and added again gets none of the old cells.
        String field() {
            return name + "_" + since;
        }
    }

    /// A version, and the index of group 0 that a write with it requires.
    record Known(Table table, long index) {}

    private final Map<String, TreeMap<Long, Known>> tables = new HashMap<>();
    private long lastIndex;

    @Override
    public synchronized void changed(CatalogChange change) {
        Table next = FORMAT.decode(change.payload());
        tables.computeIfAbsent(next.name, _ -> new TreeMap<>())
                .put(next.version, new Known(next, change.index()));
        lastIndex = change.index();
    }

    @Override
    public void replaced(long index, byte[] catalog) {
        throw new IllegalStateException("this example never shortens its catalog");
    }

    synchronized long lastIndex() {
        return lastIndex;
    }

    synchronized Optional<Known> latest(String name) {
        return Optional.ofNullable(tables.get(name)).map(all -> all.lastEntry().getValue());
    }

    /// A replica may replay an old write after a later change, so commands name their version.
    synchronized Optional<Table> version(String name, long version) {
        return Optional.ofNullable(tables.get(name)).map(all -> all.get(version)).map(Known::table);
    }
}
