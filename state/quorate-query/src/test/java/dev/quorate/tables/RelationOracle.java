package dev.quorate.tables;

import static dev.quorate.tables.relation.Aggregate.average;
import static dev.quorate.tables.relation.Aggregate.count;
import static dev.quorate.tables.relation.Aggregate.countDistinct;
import static dev.quorate.tables.relation.Aggregate.max;
import static dev.quorate.tables.relation.Aggregate.min;
import static dev.quorate.tables.relation.Aggregate.sum;
import static dev.quorate.tables.relation.Aggregate.variance;
import static dev.quorate.tables.relation.Expr.column;
import static dev.quorate.tables.relation.SortKey.ascending;
import static dev.quorate.tables.relation.SortKey.descending;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.node.Queries;
import dev.quorate.tables.relation.JoinKind;
import dev.quorate.tables.relation.Relation;
import dev.quorate.tables.store.TableClient;
import java.math.BigDecimal;
import java.math.MathContext;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Random sales and shops, in tables and in DuckDB, and queries that must give the same rows in
/// both.
final class RelationOracle implements AutoCloseable {
    static final Table SALES =
            Table.of(
                            "sales",
                            Column.integer("shop"),
                            Column.string("item"),
                            Column.decimal("price", 2),
                            Column.real("weight"),
                            Column.integer("big"))
                    .placedBy("shop");
    static final Table SHOPS =
            Table.of("shops", Column.integer("id"), Column.integer("boss"), Column.string("town"))
                    .placedBy("id");

    private final Connection database;

    RelationOracle() throws SQLException {
        database = DriverManager.getConnection("jdbc:duckdb:");
        try (var statement = database.createStatement()) {
            // DuckDB 1.5.6 sometimes applies a join's filter before an ORDER BY with a LIMIT
            statement.execute("SET disabled_optimizers = 'join_filter_pushdown'");
        }
    }

    void load(TableClient client) {
        Random random = new Random(1);
        List<Row> sales =
                IntStream.range(0, 3_000)
                        .mapToObj(i -> {
                            int shop = random.nextInt(220);
                            return SALES.row(
                                    "{" + shop + "}" + i,
                                    shop,
                                    i % 17 == 0 ? null : "ä" + random.nextInt(40),
                                    BigDecimal.valueOf(random.nextInt(10_000), 2),
                                    i % 11 == 0 ? null : random.nextInt(64) / 4.0,
                                    (1L << 53) + i % 300);
                        })
                        .toList();
        // rows that are replaced or deleted
        client.put(
                SALES,
                sales.stream()
                        .limit(500)
                        .map(row -> SALES.row(row.key(), row.get("shop"), "old", 1, 1, 1))
                        .toList());
        client.put(SALES, sales);
        client.delete(SALES, sales.stream().skip(2_800).map(Row::key).toList());
        copy(SALES, sales.subList(0, 2_800));
        List<Row> shops =
                IntStream.range(20, 260)
                        .mapToObj(i ->
                                SHOPS.row(
                                        Integer.toString(i),
                                        i,
                                        i % 7 == 0 ? null : random.nextInt(300),
                                        "t" + i % 9))
                        .toList();
        client.put(SHOPS, shops);
        copy(SHOPS, shops);
    }

    void copy(Table table, List<Row> rows) {
        String columns =
                table.columns().stream()
                        .map(one ->
                                one.name()
                                        + " "
                                        + (one.type() == ValueType.DECIMAL
                                                ? "DECIMAL(18,2)"
                                                : one.type()))
                        .collect(Collectors.joining(", "));
        String values = "(" + "?,".repeat(table.columns().size() - 1) + "?)";
        try (var create = database.createStatement()) {
            create.execute("CREATE TABLE " + table.name() + " (" + columns + ")");
            for (int from = 0; from < rows.size(); from += 500) {
                List<Row> part = rows.subList(from, Math.min(rows.size(), from + 500));
                try (PreparedStatement insert =
                        database.prepareStatement(
                                "INSERT INTO "
                                        + table.name()
                                        + " VALUES "
                                        + String.join(
                                                ",", Collections.nCopies(part.size(), values)))) {
                    int at = 0;
                    for (Row row : part) {
                        for (int i = 0; i < row.values().width(); i++) {
                            insert.setObject(++at, row.values().get(i));
                        }
                    }
                    insert.execute();
                }
            }
        } catch (SQLException failure) {
            throw new AssertionError(failure);
        }
    }

    void check(Queries queries) {
        Relation sales = Relation.of(SALES);
        Relation shops = Relation.of(SHOPS);
        same(
                sales.aggregate(
                                count(),
                                count(column("weight")).as("w"),
                                sum(column("price")),
                                sum(column("big").asDecimal()).as("big"),
                                min(column("item")),
                                max(column("weight")),
                                countDistinct(column("item")),
                                average(column("price")),
                                variance(column("weight")))
                        .list(queries),
                "SELECT count(*), count(weight), sum(price), sum(big), min(item), max(weight),"
                        + " count(DISTINCT item), avg(price), var_samp(weight) FROM sales");
        same(
                sales.where(column("shop").lt(0))
                        .aggregate(count(), sum(column("price")))
                        .list(queries),
                "SELECT 0, NULL");
        Relation groups =
                sales.groupBy(List.of("item", "weight"), count(), sum(column("price").times(2)))
                        .where(column("count").gt(1))
                        .orderBy(descending("sum"));
        String sql =
                "SELECT item, weight, count(*) c, sum(price * 2) s FROM sales GROUP BY ALL HAVING c"
                        + " > 1 ORDER BY s DESC, item, weight";
        same(groups.list(queries), sql);
        same(groups.list(queries.memory(256 << 10)), sql);
        same(
                sales.select("item").distinct().orderBy(descending("item")).list(queries),
                "SELECT DISTINCT item FROM sales ORDER BY item DESC");
        Relation sorted =
                sales.where(
                                column("item")
                                        .like("_1%")
                                        .or(column("item").isNull())
                                        .or(column("shop").in(List.of(3, 4))))
                        .orderBy(descending("weight"), ascending("item"));
        sql =
                "SELECT * FROM sales WHERE item LIKE '_1%' OR item IS NULL OR shop IN (3, 4) ORDER"
                        + " BY weight DESC, item, _key";
        List<Row> page = sorted.limit(100).list(queries);
        same(page, sql + " LIMIT 100");
        same(sorted.after(page.getLast()).limit(50).list(queries), sql + " LIMIT 50 OFFSET 100");
        same(sorted.list(queries.memory(256 << 10)), sql);
        assertThat(sales.where(column("weight").gt(8).not()).select("_key").list(queries))
                .map(Row::key)
                .containsExactlyInAnyOrderElementsOf(
                        rows("SELECT _key FROM sales WHERE NOT weight > 8").stream()
                                .map(row -> (String) row.getFirst())
                                .toList());
        checkPushdown(queries);
        for (JoinKind kind : JoinKind.values()) {
            boolean pairs = kind != JoinKind.SEMI && kind != JoinKind.ANTI;
            // on the placed columns, then broadcast or shuffled
            for (String key : List.of("id", "boss")) {
                Relation joined =
                        sales.as("a")
                                .join(
                                        kind,
                                        shops.as("b"),
                                        List.of("a.shop"),
                                        List.of("b." + key),
                                        column("b.town").ne("t3"));
                same(
                        (pairs ? joined.select("a._key", "b.id") : joined.select("a._key"))
                                .orderBy()
                                .list(
                                        key.equals("id")
                                                        || List.of(
                                                                        JoinKind.INNER,
                                                                        JoinKind.RIGHT,
                                                                        JoinKind.SEMI)
                                                                .contains(kind)
                                                ? queries
                                                : queries.memory(64 << 10)),
                        "SELECT a._key%s FROM sales a %s JOIN shops b ON shop = %s AND town <> 't3' ORDER BY ALL"
                                .formatted(pairs ? ", b.id" : "", kind, key));
            }
        }
    }

    /// Conditions that scans apply early, also below joins.
    private void checkPushdown(Queries queries) {
        Relation shops = Relation.of(SHOPS);
        same(
                shops.where(column("_key").in(List.of("21", "22", "23", "7")))
                        .where(column("boss").ge(0))
                        .orderBy()
                        .list(queries),
                "SELECT * FROM shops WHERE _key IN ('21', '22', '23', '7') AND boss >= 0 ORDER BY"
                        + " _key");
        Relation both = shops.as("a").join(JoinKind.FULL, shops.as("b"), "a.boss", "b.id");
        String sql =
                "SELECT a.id, b.id FROM shops a FULL JOIN shops b ON a.boss = b.id WHERE %s ORDER"
                        + " BY ALL";
        same(
                both.where(column("a._key").eq("28").or(column("a._key").eq("30")))
                        .select("a.id", "b.id")
                        .orderBy()
                        .list(queries),
                sql.formatted("a._key IN ('28', '30')"));
        same(
                both.where(column("b.boss").le(150)).select("a.id", "b.id").orderBy().list(queries),
                sql.formatted("b.boss <= 150"));
    }

    /// Compares rows in order; floating-point numbers to nine digits.
    void same(List<Row> found, String sql) {
        assertThat(
                        found.stream()
                                .map(row ->
                                        IntStream.range(0, row.values().width())
                                                .mapToObj(i -> plain(row.values().get(i)))
                                                .toList())
                                .toList())
                .as(sql)
                .isEqualTo(rows(sql));
    }

    private List<List<Object>> rows(String sql) {
        List<List<Object>> rows = new ArrayList<>();
        try (var statement = database.createStatement();
                ResultSet result = statement.executeQuery(sql)) {
            while (result.next()) {
                rows.add(new ArrayList<>());
                for (int i = 1; i <= result.getMetaData().getColumnCount(); i++) {
                    rows.getLast().add(plain(result.getObject(i)));
                }
            }
        } catch (SQLException failure) {
            throw new AssertionError(failure);
        }
        return rows;
    }

    private static Object plain(Object value) {
        if (value instanceof Double number) {
            return BigDecimal.valueOf(number).round(new MathContext(9)).stripTrailingZeros();
        }
        return value instanceof Number ? new BigDecimal(value.toString()) : value;
    }

    @Override
    public void close() throws SQLException {
        database.close();
    }
}
