package dev.quorate.examples;

import dev.quorate.node.ClusterSnapshot;
import dev.quorate.node.Json;
import dev.quorate.node.Quorate;
import dev.quorate.node.Transaction;
import dev.quorate.service.Codec;
import dev.quorate.service.CommandRefused;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/// A table of a [SqlDatabase] with a primary key and a unique secondary index. A row and its index
/// entry have different keys, so they are usually in different groups.
///
/// @param primary the column of the primary key
/// @param unique the indexed column
record IndexedTable(Quorate node, String name, String primary, String unique) {
    private static final Codec<Row> FORMAT = Json.codec(Row.class).strict();

    record Row(TreeMap<String, String> values) {
        String get(String column) {
            String value = values.get(column);
            if (value == null) {
                throw new IllegalArgumentException("a row needs a value for " + column);
            }
            return value;
        }
    }

    private String rowKey(String id) {
        return name + " row " + id;
    }

    private String indexKey(String value) {
        return name + " index " + value;
    }

    private static String get(Transaction tx, String key) {
        return new String(tx.query(key, SqlMachine.get(key)), StandardCharsets.UTF_8);
    }

    private static void put(Transaction tx, String key, String value) {
        tx.write(key, SqlMachine.put(key, value));
    }

    private static Optional<Row> parse(String text) {
        return text.isEmpty() ? Optional.empty() : Optional.of(FORMAT.decode(Bytes.utf8(text)));
    }

    void insert(Row row) {
        String rowKey = rowKey(row.get(primary));
        String indexKey = indexKey(row.get(unique));
        node.transact(
                List.of(rowKey, indexKey),
                tx -> {
                    if (tx.query(rowKey, SqlMachine.get(rowKey)).length > 0) {
                        throw new CommandRefused("duplicate " + primary);
                    }
                    if (tx.query(indexKey, SqlMachine.get(indexKey)).length > 0) {
                        throw new CommandRefused("duplicate " + unique);
                    }
                    tx.write(rowKey, SqlMachine.put(rowKey, FORMAT.encode(row).toUtf8()));
                    tx.write(indexKey, SqlMachine.put(indexKey, row.get(primary)));
                    return row;
                });
    }

    /// The key of the index entry is known only from the row, so it is locked on first use.
    void delete(String id) {
        change(
                id,
                (tx, row) -> {
                    put(tx, rowKey(id), "");
                    put(tx, indexKey(row.get(unique)), "");
                });
    }

    void removeColumn(String column) {
        for (Row listed : rows()) {
            String id = listed.get(primary);
            change(
                    id,
                    (tx, row) -> {
                        row.values().remove(column);
                        put(tx, rowKey(id), FORMAT.encode(row).toUtf8());
                    });
        }
    }

    private void change(String id, BiConsumer<Transaction, Row> action) {
        node.transact(
                List.of(rowKey(id)),
                tx -> {
                    parse(get(tx, rowKey(id))).ifPresent(row -> action.accept(tx, row));
                    return id;
                });
    }

    Optional<Row> find(String value) {
        return node.transact(
                List.of(indexKey(value)),
                tx -> {
                    String id = get(tx, indexKey(value));
                    return parse(id.isEmpty() ? "" : get(tx, rowKey(id)));
                });
    }

    List<Row> rows() {
        return node.snapshot(this::rowsIn);
    }

    /// Whether the index has exactly one entry for each row.
    boolean isConsistent() {
        return node.snapshot(all -> {
            List<Row> rows = rowsIn(all);
            Map<String, String> index = scan(all, indexKey(""));
            return index.size() == rows.size()
                    && rows.stream()
                            .allMatch(row ->
                                    row.get(primary).equals(index.get(indexKey(row.get(unique)))));
        });
    }

    private List<Row> rowsIn(ClusterSnapshot all) {
        return scan(all, rowKey("")).values().stream()
                .map(text -> parse(text).orElseThrow())
                .toList();
    }

    private static SortedMap<String, String> scan(ClusterSnapshot all, String prefix) {
        SortedMap<String, String> found = new TreeMap<>();
        for (byte[] ofGroup : all.queryEach(SqlMachine.scan(prefix))) {
            BytesReader in = new BytesReader(Bytes.wrap(ofGroup));
            while (in.hasMore()) {
                found.put(in.text(), in.text());
            }
        }
        return found;
    }
}
