package dev.quorate.peers.queries;

import static dev.quorate.peers.queries.AlternatingRounds.expect;
import static dev.quorate.peers.queries.AlternatingRounds.latency;

import dev.quorate.node.Queries;
import dev.quorate.peers.queries.RatioLine.RatioLimit;
import dev.quorate.tables.Column;
import dev.quorate.tables.Row;
import dev.quorate.tables.Table;
import dev.quorate.tables.relation.Aggregate;
import dev.quorate.tables.relation.Expr;
import dev.quorate.tables.relation.JoinKind;
import dev.quorate.tables.relation.Relation;
import dev.quorate.tables.relation.SortKey;
import io.trino.tpch.CustomerGenerator;
import io.trino.tpch.Distributions;
import io.trino.tpch.LineItemGenerator;
import io.trino.tpch.OrderGenerator;
import io.trino.tpch.TextPool;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.StreamSupport;
import org.duckdb.DuckDBAppender;
import org.duckdb.DuckDBConnection;

/// The time of TPC-H query 3 against DuckDB in memory with one thread. Both systems store only the
/// query's columns, with dates as days. Quorate places line items with their orders.
final class TpchComparison {
    private static final long DAY = LocalDate.of(1995, 3, 15).toEpochDay();

    /// The generator's own pool of comments takes 300 MB, and the query reads none.
    private static final int TEXT_POOL_BYTES = 1 << 20;

    private static final Table CUSTOMER =
            Table.of("customer", Column.integer("c_custkey"), Column.string("c_mktsegment"));
    private static final Table ORDERS =
            Table.of(
                            "orders",
                            Column.integer("o_orderkey"),
                            Column.integer("o_custkey"),
                            Column.integer("o_orderdate"),
                            Column.integer("o_shippriority"))
                    .placedBy("o_orderkey");
    private static final Table LINEITEM =
            Table.of(
                            "lineitem",
                            Column.integer("l_orderkey"),
                            Column.decimal("l_extendedprice", 2),
                            Column.decimal("l_discount", 2),
                            Column.integer("l_shipdate"))
                    .placedBy("l_orderkey");

    private static final String SCHEMA =
            """
            CREATE TABLE customer (c_custkey BIGINT, c_mktsegment VARCHAR);
            CREATE TABLE orders (o_orderkey BIGINT, o_custkey BIGINT, o_orderdate BIGINT,
                o_shippriority BIGINT);
            CREATE TABLE lineitem (l_orderkey BIGINT, l_extendedprice DECIMAL(15, 2),
                l_discount DECIMAL(15, 2), l_shipdate BIGINT)
            """;
    private static final String QUERY =
            """
            SELECT l_orderkey, sum(l_extendedprice * (1 - l_discount)) AS revenue, o_orderdate,
                o_shippriority
            FROM customer, orders, lineitem
            WHERE c_mktsegment = 'BUILDING' AND c_custkey = o_custkey AND l_orderkey = o_orderkey
                AND o_orderdate < ? AND l_shipdate > ?
            GROUP BY l_orderkey, o_orderdate, o_shippriority
            ORDER BY revenue DESC, o_orderdate
            LIMIT 10
            """;

    private record OrderRevenue(long order, BigDecimal revenue, long day, long priority) {
        OrderRevenue {
            revenue = revenue.stripTrailingZeros();
        }
    }

    private TpchComparison() {}

    static List<RatioLine> run(TableCluster cluster, AlternatingRounds rounds, double scale)
            throws SQLException {
        Properties settings = new Properties();
        settings.setProperty("threads", "1");
        settings.setProperty("autoinstall_known_extensions", "false");
        settings.setProperty("autoload_known_extensions", "false");
        try (Connection connection = DriverManager.getConnection("jdbc:duckdb:", settings);
                Statement statement = connection.createStatement()) {
            statement.execute(SCHEMA);
            long items = loadAll(cluster, connection.unwrap(DuckDBConnection.class), scale);
            Relation plan = plan();
            Consumer<List<OrderRevenue>> check = expect(duckDb(connection));
            return List.of(
                    new RatioLine(
                            "ms of TPC-H 3, against DuckDB with one thread",
                            "scale "
                                    + BigDecimal.valueOf(scale).stripTrailingZeros().toPlainString()
                                    + ", "
                                    + RatioLine.size(items, "line items"),
                            rounds.compare(
                                    latency(0.5, () -> quorate(plan, cluster.queries()), check),
                                    latency(0.5, () -> duckDb(connection), check)),
                            RatioLimit.atMost(20)));
        }
    }

    /// Returns the number of line items.
    private static long loadAll(TableCluster cluster, DuckDBConnection duck, double scale)
            throws SQLException {
        Distributions distributions = Distributions.getDefaultDistributions();
        TextPool pool = new TextPool(TEXT_POOL_BYTES, distributions);
        load(
                cluster,
                duck,
                CUSTOMER,
                new CustomerGenerator(scale, 1, 1, distributions, () -> pool),
                customer ->
                        CUSTOMER.row(
                                Long.toString(customer.customerKey()),
                                customer.customerKey(),
                                customer.marketSegment()));
        load(
                cluster,
                duck,
                ORDERS,
                new OrderGenerator(scale, 1, 1, distributions, () -> pool),
                order ->
                        ORDERS.row(
                                Long.toString(order.orderKey()),
                                order.orderKey(),
                                order.customerKey(),
                                order.orderDate(),
                                order.shipPriority()));
        load(
                cluster,
                duck,
                LINEITEM,
                new LineItemGenerator(scale, 1, 1, distributions, () -> pool),
                item ->
                        LINEITEM.row(
                                "{" + item.orderKey() + "}" + item.lineNumber(),
                                item.orderKey(),
                                BigDecimal.valueOf(item.extendedPriceInCents(), 2),
                                BigDecimal.valueOf(item.discountPercent(), 2),
                                item.shipDate()));
        return Relation.of(LINEITEM).count(cluster.queries());
    }

    private static <T> void load(
            TableCluster cluster,
            DuckDBConnection duck,
            Table table,
            Iterable<T> generator,
            Function<T, Row> toRow)
            throws SQLException {
        cluster.load(table, StreamSupport.stream(generator.spliterator(), false).map(toRow));
        try (DuckDBAppender appender =
                duck.createAppender(DuckDBConnection.DEFAULT_SCHEMA, table.name())) {
            for (T entity : generator) {
                Row row = toRow.apply(entity);
                appender.beginRow();
                for (Column column : table.columns().subList(1, table.columns().size())) {
                    switch (row.get(column.name(), Object.class)) {
                        case Long number -> appender.append(number.longValue());
                        case BigDecimal number -> appender.append(number);
                        case Object text -> appender.append((String) text);
                    }
                }
                appender.endRow();
            }
        }
    }

    private static Relation plan() {
        Relation customers =
                Relation.of(CUSTOMER)
                        .where(Expr.column("c_mktsegment").eq("BUILDING"))
                        .select("c_custkey");
        Relation orders =
                Relation.of(ORDERS)
                        .where(Expr.column("o_orderdate").lt(DAY))
                        .join(JoinKind.INNER, customers, "o_custkey", "c_custkey")
                        .select("o_orderkey", "o_orderdate", "o_shippriority");
        Expr revenue =
                Expr.column("l_extendedprice")
                        .times(Expr.constant(BigDecimal.ONE).minus(Expr.column("l_discount")));
        return Relation.of(LINEITEM)
                .where(Expr.column("l_shipdate").gt(DAY))
                .join(JoinKind.INNER, orders, "l_orderkey", "o_orderkey")
                .groupBy(
                        List.of("l_orderkey", "o_orderdate", "o_shippriority"),
                        Aggregate.sum(revenue).as("revenue"))
                .orderBy(SortKey.descending("revenue"), SortKey.ascending("o_orderdate"))
                .limit(10);
    }

    private static List<OrderRevenue> quorate(Relation plan, Queries queries) {
        return plan.list(queries).stream()
                .map(row ->
                        new OrderRevenue(
                                row.getLong("l_orderkey"),
                                row.get("revenue", BigDecimal.class),
                                row.getLong("o_orderdate"),
                                row.getLong("o_shippriority")))
                .toList();
    }

    private static List<OrderRevenue> duckDb(Connection connection) {
        try (PreparedStatement statement = connection.prepareStatement(QUERY)) {
            statement.setLong(1, DAY);
            statement.setLong(2, DAY);
            List<OrderRevenue> orders = new ArrayList<>();
            try (ResultSet rows = statement.executeQuery()) {
                while (rows.next()) {
                    orders.add(
                            new OrderRevenue(
                                    rows.getLong(1),
                                    rows.getBigDecimal(2),
                                    rows.getLong(3),
                                    rows.getLong(4)));
                }
            }
            return orders;
        } catch (SQLException failure) {
            throw new IllegalStateException("the query failed in DuckDB", failure);
        }
    }
}
