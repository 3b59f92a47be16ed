package dev.quorate.peers.queries;

import dev.quorate.node.Queries;
import dev.quorate.tables.Column;
import dev.quorate.tables.Row;
import dev.quorate.tables.Table;
import dev.quorate.tables.relation.Aggregate;
import dev.quorate.tables.relation.Expr;
import dev.quorate.tables.relation.Relation;
import dev.quorate.tables.relation.SortKey;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Generated rows with an amount and a category, three queries of them, and their locally computed
/// answers.
final class SalesTable {
    static final int TOP = 10;

    private static final int CATEGORIES = 100;

    private final int rows;
    private final Table table;

    SalesTable(int rows) {
        this.rows = rows;
        table = Table.of("sales" + rows, Column.integer("amount"), Column.string("category"));
    }

    static String key(int row) {
        return "sale:" + row;
    }

    /// Unordered, and different in each row, because the modulus is prime.
    static long amount(int row) {
        return (row + 1L) * 618_033_989 % 1_000_000_007;
    }

    static String category(int row) {
        return "category-" + amount(row) % CATEGORIES;
    }

    Table table() {
        return table;
    }

    Row row(int row) {
        return table.row(key(row), amount(row), category(row));
    }

    long sum(Queries queries) {
        return Relation.of(table)
                .aggregate(Aggregate.sum(Expr.column("amount")))
                .single(queries)
                .getLong("sum");
    }

    long expectedSum() {
        return IntStream.range(0, rows).mapToLong(SalesTable::amount).sum();
    }

    /// The sum of each category.
    Map<String, Long> groups(Queries queries) {
        return Relation.of(table)
                .groupBy(List.of("category"), Aggregate.sum(Expr.column("amount")))
                .list(queries)
                .stream()
                .collect(
                        Collectors.toMap(
                                row -> row.getString("category"), row -> row.getLong("sum")));
    }

    Map<String, Long> expectedGroups() {
        return IntStream.range(0, rows)
                .boxed()
                .collect(Collectors.toMap(SalesTable::category, SalesTable::amount, Long::sum));
    }

    /// The greatest amounts, by key.
    Map<String, Long> top(Queries queries) {
        return Relation.of(table)
                .select(Column.KEY, "amount")
                .orderBy(SortKey.descending("amount"))
                .limit(TOP)
                .list(queries)
                .stream()
                .collect(Collectors.toMap(Row::key, row -> row.getLong("amount")));
    }

    Map<String, Long> expectedTop() {
        long least =
                IntStream.range(0, rows)
                        .mapToLong(SalesTable::amount)
                        .sorted()
                        .toArray()[rows - TOP];
        return IntStream.range(0, rows)
                .filter(row -> amount(row) >= least)
                .boxed()
                .collect(Collectors.toMap(SalesTable::key, SalesTable::amount));
    }
}
