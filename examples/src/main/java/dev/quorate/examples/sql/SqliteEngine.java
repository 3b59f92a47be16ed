package dev.quorate.examples.sql;

import dev.quorate.engine.RowEngine;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// One group's rows in a file of SQLite. A row has the name of its table and its primary key as
/// key, and its cells as JSON, so Quorate can store it without the schema.
final class SqliteEngine implements RowEngine {
    private static final String SCAN =
            "select key, cells from rows where vshard = ? and key >= ? order by key";
    private static final String IN_TABLE =
            " where vshard in (select value from json_each(?3)) and key between cast(?1 || '/' as"
                + " blob) and cast(?1 || '0' as blob) and cast(cells as text) ->> ?2 is not null";
    private static final String CLEAR =
            "update rows set cells = cast(json_remove(cast(cells as text), ?2) as blob)"
                    + IN_TABLE
                    + " returning key";
    private static final String SUM =
            "select coalesce(sum(cast(cast(cells as text) ->> ?2 as integer)), 0) from rows"
                    + IN_TABLE;

    private final Path file;
    private final SqlSchema schema;
    private final Sqlite db;

    SqliteEngine(Path directory, SqlSchema schema) {
        this.schema = schema;
        file = directory.resolve("rows.db");
        db = new Sqlite(file);
        db.run("create table if not exists rows (vshard, key, cells, primary key (vshard, key))");
        db.commit();
    }

    /// Returns the number of changed rows.
    @Override
    public Bytes execute(Bytes command, Execution execution) {
        List<Bytes> changed = new ArrayList<>();
        switch (SqlRequest.decode(command)) {
            case SqlRequest.Put put ->
                    schema.version(put.table(), put.version())
                            .ifPresent(table -> {
                                changed.add(
                                        Bytes.wrap(
                                                SqlRequest.keyOf(
                                                        put.table(), put.values().getFirst())));
                                put(
                                        vshardOf(changed.getLast()),
                                        changed.getLast(),
                                        table.cells(put.values()));
                            });
            case SqlRequest.Delete(String table, String primaryKey) -> {
                changed.add(Bytes.wrap(SqlRequest.keyOf(table, primaryKey)));
                remove(vshardOf(changed.getLast()), changed.getLast());
            }
            case SqlRequest.Clear(String table, String field, List<Integer> vshards) ->
                    db.each(
                            CLEAR,
                            row -> changed.add(Bytes.wrap(row.getBytes(1))),
                            table,
                            "$." + field,
                            vshards.toString());
            case SqlRequest.Get _ -> {}
        }
        changed.forEach(key -> execution.changed(vshardOf(key), key));
        return Bytes.utf8(Integer.toString(changed.size()));
    }

    @Override
    public Bytes query(Bytes query) {
        SqlRequest.Get get = (SqlRequest.Get) SqlRequest.decode(query);
        Bytes key = Bytes.wrap(SqlRequest.keyOf(get.table(), get.key()));
        return Bytes.utf8(
                db.first(
                        "select cells from rows where vshard = ? and key = ?", vshardOf(key), key));
    }

    private static int vshardOf(Bytes key) {
        return KeySlot.vshardOf(key.toByteArray()).value();
    }

    @Override
    public void scan(int vshard, Bytes from, Visitor visitor) {
        new Reading(db).scan(vshard, from, visitor);
    }

    @Override
    public void put(int vshard, Bytes key, Bytes value) {
        db.run(
                "insert into rows values (?, ?, ?) on conflict do update set cells = ?3",
                vshard,
                key,
                value);
    }

    @Override
    public void remove(int vshard, Bytes key) {
        db.run("delete from rows where vshard = ? and key = ?", vshard, key);
    }

    @Override
    public void commit() {
        db.commit();
    }

    @Override
    public Reading view() {
        Sqlite second = new Sqlite(file);
        second.first("select 1 from rows limit 1"); // the first read fixes the moment
        return new Reading(second);
    }

    @Override
    public void close() {
        db.close();
    }

    record Reading(Sqlite db) implements View {
        @Override
        public void scan(int vshard, Bytes from, Visitor visitor) {
            db.each(
                    SCAN,
                    row -> visitor.row(Bytes.wrap(row.getBytes(1)), Bytes.wrap(row.getBytes(2))),
                    vshard,
                    from);
        }

        long sum(String table, String field, List<Integer> vshards) {
            return Long.parseLong(db.first(SUM, table, "$." + field, vshards.toString()));
        }

        @Override
        public void close() {
            db.close();
        }
    }
}
