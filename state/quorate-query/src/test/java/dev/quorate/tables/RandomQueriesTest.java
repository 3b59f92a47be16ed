package dev.quorate.tables;

import static dev.quorate.tables.relation.Expr.column;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.node.Queries;
import dev.quorate.node.Quorate;
import dev.quorate.tables.graph.Graph;
import dev.quorate.tables.relation.Aggregate;
import dev.quorate.tables.relation.Expr;
import dev.quorate.tables.relation.JoinKind;
import dev.quorate.tables.relation.Relation;
import dev.quorate.tables.relation.SortKey;
import dev.quorate.tables.store.TableClient;
import dev.quorate.tables.store.WriteFailed;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Random chains of steps on rows with many nulls, compared with DuckDB or a model. For other ones,
/// set `-Dqueries.seed` and `-Dqueries.count`.
@Tag("full")
class RandomQueriesTest {
    private static final long SEED = Long.getLong("queries.seed", 1);
    private static final int COUNT = Integer.getInteger("queries.count", 150);
    private static final Table TABLE =
            Table.of(
                    "t",
                    Column.integer("a"),
                    Column.integer("b"),
                    Column.decimal("d", 2),
                    Column.string("s"));
    private static final List<String> NAMES = List.of("a", "b", "d", "s");

    @TempDir static Path directory;
    private static Quorate node;
    private static TableClient client;
    private static Queries queries;
    private static RelationOracle oracle;

    private final Random random = new Random(SEED);

    /// A query with the columns [#NAMES], in both languages.
    private record Both(Relation relation, String sql) {
        /// @param select has `@` in place of this query
        Both then(Relation next, String select) {
            return new Both(
                    next.select("a", "b", "d", "s"),
                    "SELECT a, b, d, s FROM (" + select.replace("@", "(" + sql + ")") + ")");
        }
    }

    private record Formula(Expr expr, String sql) {}

    @BeforeAll
    static void start() throws SQLException {
        node = Quorate.startSingle(directory, TableNodes.tables(directory));
        client = new TableClient(node);
        queries = node.queries().within(TableNodes.LIMIT);
        oracle = new RelationOracle();
        Random random = new Random(SEED);
        List<Row> rows =
                IntStream.range(0, 30)
                        .mapToObj(i ->
                                TABLE.row(
                                        "k" + i,
                                        i % 5 == 0 ? null : random.nextInt(-3, 6),
                                        i % 7 == 0 ? null : random.nextInt(-3, 6),
                                        i % 4 == 0
                                                ? null
                                                : BigDecimal.valueOf(
                                                        25L * random.nextInt(-4, 9), 2),
                                        i % 6 == 0 ? null : "aä😀".repeat(random.nextInt(4))))
                        .toList();
        client.put(TABLE, rows);
        oracle.copy(TABLE, rows);
    }

    @AfterAll
    static void stop() throws SQLException {
        node.close();
        oracle.close();
    }

    @Test
    void relationsEqualDuckDbAlsoInTheScaleOfDecimals() {
        for (int i = 0; i < COUNT; i++) {
            Both query = chain(1 + random.nextInt(4));
            oracle.same(query.relation().orderBy().list(queries), query.sql() + " ORDER BY ALL");
        }
    }

    @Test
    void patternsEqualJoinsOfTheCompleteEdges() {
        String forward = "SELECT _key k, a, b FROM t WHERE a IS NOT NULL AND b IS NOT NULL";
        Graph directed = Graph.of(TABLE, "a", "b");
        Map.of(
                        directed,
                        forward,
                        directed.undirected(),
                        forward + " UNION ALL SELECT _key, b, a FROM t WHERE a <> b")
                .forEach((graph, edges) ->
                        Map.of(
                                        graph.match("x", "y"),
                                        "SELECT a, b FROM e",
                                        graph.match("x", "x"),
                                        "SELECT a FROM e WHERE a = b",
                                        graph.match("x", "y").edge("z", "y"),
                                        "SELECT e.a, e.b, f.a FROM e, e f WHERE e.b = f.b AND e.k"
                                                + " <> f.k",
                                        graph.match("x", "y", 1, 2),
                                        "SELECT a, b FROM e UNION ALL SELECT e.a, f.b FROM e, e f"
                                                + " WHERE e.b = f.a AND e.k <> f.k")
                                .forEach((pattern, sql) ->
                                        oracle.same(
                                                pattern.matches().orderBy().list(queries),
                                                "WITH e AS (%s) %s ORDER BY ALL"
                                                        .formatted(edges, sql))));
    }

    @Test
    void everyAddedColumnOfVerticesCounts() {
        Table more = Table.of("more", Column.integer("a"), Column.integer("b"));
        client.put(more, more.row("k", 100, 200));

        Graph graph = Graph.of(TABLE, "a", "b").withVertices(more, "a").withVertices(more, "b");

        assertThat(graph.components(queries)).containsKeys(100L, 200L);
        assertThat(graph.breadthFirst(queries, 100).values()).containsKeys(100L, 200L);
    }

    @Test
    void theHighestBoundOfEachColumnHolds() {
        Table bounded = Table.of("bounded", Column.integer("a"), Column.integer("b"));
        Map<String, Integer> bounds = new HashMap<>(Map.of("a", 0, "b", 0));
        for (int i = 0; i < 4; i++) {
            String name = NAMES.get(i % 2);
            int least = random.nextInt(1, 8);
            client.refuseBelow(bounded, name, least);
            bounds.merge(name, least, Math::max);
            for (int j = 0; j < 20; j++) {
                Row row = bounded.row("k" + j, random.nextInt(10), random.nextInt(10));
                if (row.getLong("a") < bounds.get("a") || row.getLong("b") < bounds.get("b")) {
                    assertThatThrownBy(
                                    () -> client.put(bounded, row),
                                    "%s with bounds %s",
                                    row,
                                    bounds)
                            .isInstanceOf(WriteFailed.class);
                } else {
                    client.put(bounded, row);
                }
            }
        }
    }

    private Both chain(int steps) {
        if (steps == 0) {
            return new Both(
                    Relation.of(TABLE).select("a", "b", "d", "s"), "SELECT a, b, d, s FROM t");
        }
        Both input = chain(steps - 1);
        Relation rows = input.relation();
        String name = pick(NAMES);
        return switch (random.nextInt(8)) {
            case 0, 1 -> {
                Formula test = condition(2);
                yield input.then(rows.where(test.expr()), "FROM @ WHERE " + test.sql());
            }
            case 2 -> {
                String target = pick(List.of("a", "b", "d"));
                Formula value = number(target);
                yield input.then(
                        rows.with(target, value.expr()),
                        "SELECT * REPLACE (%s AS %s) FROM @".formatted(value.sql(), target));
            }
            case 3 -> input.then(rows.distinct(), "SELECT DISTINCT * FROM @");
            case 4 -> grouped(input);
            case 5 -> {
                int limit = 1 + random.nextInt(20);
                yield input.then(
                        rows.orderBy(SortKey.descending(name)).limit(limit),
                        "FROM @ ORDER BY %s DESC, a, b, d, s LIMIT %d".formatted(name, limit));
            }
            case 6 -> {
                Both other = chain(random.nextInt(steps));
                yield input.then(rows.union(other.relation()), "FROM @ UNION ALL " + other.sql());
            }
            default -> joined(input, chain(random.nextInt(Math.min(2, steps))), name);
        };
    }

    private Both grouped(Both input) {
        Aggregate count = Aggregate.countDistinct(column("d")).as("a");
        Aggregate least = Aggregate.min(column("b")).as("b");
        String select = "SELECT count(DISTINCT x.d) a, min(x.b) b, %s FROM @ x GROUP BY ALL";
        return switch (random.nextInt(3)) {
            case 0 ->
                    input.then(
                            input.relation()
                                    .groupBy(
                                            List.of("d"),
                                            count,
                                            least,
                                            Aggregate.max(column("s")).as("s")),
                            select.formatted("d, max(x.s) s"));
            case 1 ->
                    input.then(
                            input.relation()
                                    .groupBy(
                                            List.of("s"),
                                            count,
                                            least,
                                            Aggregate.sum(column("d")).as("d")),
                            select.formatted("sum(x.d) d, s"));
            default ->
                    input.then(
                            input.relation()
                                    .aggregate(
                                            count,
                                            least,
                                            Aggregate.max(column("d")).as("d"),
                                            Aggregate.min(column("s")).as("s")),
                            select.formatted("max(x.d) d, min(x.s) s"));
        };
    }

    private Both joined(Both left, Both right, String key) {
        JoinKind kind = pick(List.of(JoinKind.values()));
        boolean hasPairs = kind != JoinKind.SEMI && kind != JoinKind.ANTI;
        Relation rows = left.relation().join(kind, right.relation().as("r"), key, "r." + key);
        return left.then(
                hasPairs ? rows.with("b", column("r.b")) : rows,
                "SELECT l.a, %s.b, l.d, l.s FROM @ l %s JOIN (%s) r ON l.%s = r.%s"
                        .formatted(hasPairs ? "r" : "l", kind, right.sql(), key, key));
    }

    private Formula number(String name) {
        Expr own = column(name);
        return switch (random.nextInt(4)) {
            case 0 -> new Formula(own.plus(own), name + " + " + name);
            case 1 -> new Formula(own.minus(column("b")), name + " - b");
            case 2 -> new Formula(own.times(-2), name + " * -2");
            default -> {
                Formula test = condition(1);
                yield new Formula(
                        test.expr().choose(own, own.plus(1)),
                        "if(%s, %s, %s + 1)".formatted(test.sql(), name, name));
            }
        };
    }

    private Formula condition(int depth) {
        if (depth > 0 && random.nextBoolean()) {
            Formula one = condition(depth - 1);
            Formula other = condition(depth - 1);
            return pick(
                    List.of(
                            new Formula(
                                    one.expr().and(other.expr()),
                                    "(%s AND %s)".formatted(one.sql(), other.sql())),
                            new Formula(
                                    one.expr().or(other.expr()),
                                    "(%s OR %s)".formatted(one.sql(), other.sql())),
                            new Formula(one.expr().not(), "(NOT %s)".formatted(one.sql()))));
        }
        String name = pick(List.of("a", "b", "d"));
        Expr own = column(name);
        int value = random.nextInt(-1, 3);
        return pick(
                List.of(
                        new Formula(own.isNull(), name + " IS NULL"),
                        new Formula(own.ge(value), name + " >= " + value),
                        new Formula(own.ne(value), name + " <> " + value),
                        new Formula(own.lt(column("b")), name + " < b"),
                        new Formula(own.in(List.of(0, value)), name + " IN (0, " + value + ")"),
                        new Formula(column("s").eq(""), "s = ''"),
                        new Formula(column("s").like("%ä_a%"), "s LIKE '%ä_a%'")));
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
