package dev.quorate.tables.relation;

import dev.quorate.api.Outcome;
import dev.quorate.internal.tables.PageToken;
import dev.quorate.node.Queries;
import dev.quorate.node.RejectedException;
import dev.quorate.query.QueryFailure;
import dev.quorate.tables.Column;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.Page;
import dev.quorate.tables.Row;
import dev.quorate.tables.Table;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Rows that are computed from tables. Immutable: each method returns a new relation, and nothing
/// runs before [#list], [#stream], [#single] or [#count].
///
/// ```java
/// List<Row> busiest = Relation.of(FLIGHTS)
///         .where(column("delay").gt(0))
///         .groupBy(List.of("origin"), count())
///         .orderBy(descending("count"))
///         .limit(10)
///         .list(node.queries());
/// ```
///
/// Methods throw an [InvalidInput] if a column is unknown or types do not fit.
public final class Relation {
    /// Most memory of the rows of [#list].
    private static final long LIST_BYTES_MAX = 64 << 20;

    private final PlanNode plan;
    private final List<Column> columns;

    private Relation(PlanNode plan) {
        this.plan = plan;
        columns = plan.columns();
        boolean needsNanos = false;
        for (Expr one : plan.expressions()) {
            TypedConstants.check(one, name -> ColumnOrigin.below(plan, name));
            needsNanos |= TypedConstants.needsNanos(one);
        }
        if (needsNanos
                && (plan instanceof PlanNode.Join
                        || !(plan.inputs().getFirst().core() instanceof PlanNode.Scan))) {
            throw new InvalidInput(
                    InvalidInput.Problem.OUT_OF_RANGE,
                    "time",
                    "after a join, a grouping or a limit, times have only milliseconds; filter"
                            + " before that step, or use ge or lt with truncatedTo(MILLIS)");
        }
    }

    /// All rows of a table, with their keys in the column `_key`.
    public static Relation of(Table table) {
        return of(table, VShardSet.ALL);
    }

    /// The rows of a table in some vShards, such as that of a `{tag}`; only these are asked.
    public static Relation of(Table table, VShardSet vshards) {
        return new Relation(new PlanNode.Scan(table, vshards));
    }

    /// The rows for which a condition holds, which the table's placement puts in some vShards. Only
    /// these are asked if the stored rows are known to follow the placement.
    public static Relation placedIn(Table table, VShardSet vshards, Expr condition) {
        return new Relation(new PlanNode.Scan(table, vshards, !vshards.equals(VShardSet.ALL)))
                .where(condition);
    }

    /// Queries of only those of their vShards that can have rows; of one, if none can.
    public static Queries narrow(Queries queries, VShardSet stored) {
        VShardSet both = queries.vshards().intersection(stored);
        return queries.over(
                both.isEmpty()
                        ? VShardSet.of(List.of(new VShardId(queries.vshards().next(0))))
                        : both);
    }

    /// The columns of its rows.
    public List<Column> columns() {
        return columns;
    }

    /// The rows for which a condition holds; after [#groupBy], SQL's `HAVING`.
    ///
    /// A condition that limits `_key` with `eq` or `in` looks the keys up, also beside further
    /// conditions or after a join. Of other conditions, comparisons of integer columns with
    /// constants are the cheapest.
    public Relation where(Expr condition) {
        return filter(withLocalPeriods(condition));
    }

    private Relation filter(Expr condition) {
        var _ = condition.test(columns);
        if (plan instanceof PlanNode.Sort sort && sort.limit() == PlanNode.Sort.UNLIMITED) {
            TypedConstants.check(condition, name -> ColumnOrigin.of(plan, name));
            return new Relation(sort.on(List.of(new PlanNode.Filter(sort.input(), condition))));
        }
        return new Relation(new PlanNode.Filter(plan, condition));
    }

    /// Only these columns, in this order.
    public Relation select(String... names) {
        return project(List.of(names), Arrays.stream(names).map(Expr::column).toList());
    }

    /// Adds a computed column, or replaces the one with its name.
    public Relation with(String name, Expr value) {
        List<String> others = uniqueNames().stream().filter(other -> !other.equals(name)).toList();
        return project(
                PlanNode.concat(others, List.of(name)),
                PlanNode.concat(
                        others.stream().map(Expr::column).toList(),
                        List.of(withLocalPeriods(value))));
    }

    private Expr withLocalPeriods(Expr expr) {
        return TypedConstants.withLocalPeriods(expr, name -> ColumnOrigin.of(plan, name));
    }

    /// Names each column `prefix.name`, to tell the sides of a join apart.
    public Relation as(String prefix) {
        return project(
                uniqueNames().stream().map(name -> prefix + "." + name).toList(),
                uniqueNames().stream().map(Expr::column).toList());
    }

    /// Without the keys of joined tables, which have the same name.
    private List<String> uniqueNames() {
        List<String> names = columns.stream().map(Column::name).toList();
        return names.stream()
                .filter(name -> !name.equals(Column.KEY) || Collections.frequency(names, name) == 1)
                .toList();
    }

    private Relation project(List<String> names, List<Expr> values) {
        return new Relation(new PlanNode.Project(plan, names, values)).requireUniqueNames();
    }

    private Relation requireUniqueNames() {
        Set<String> names = new HashSet<>();
        for (Column column : columns) {
            if (!names.add(column.name())) {
                throw new InvalidInput(
                        InvalidInput.Problem.INVALID_NAME,
                        column.name(),
                        "two columns of the result would have this name; use as()");
            }
        }
        return this;
    }

    /// One row for each combination of values of some columns, with these and the aggregates.
    public Relation groupBy(List<String> keys, Aggregate... aggregates) {
        var _ = new KeyColumns(keys, columns);
        return new Relation(
                        new PlanNode.Group(
                                plan,
                                List.copyOf(keys),
                                List.of(aggregates),
                                columns,
                                PlanNode.Phase.WHOLE))
                .requireUniqueNames();
    }

    /// One row with aggregates of all rows.
    public Relation aggregate(Aggregate... aggregates) {
        return groupBy(List.of(), aggregates);
    }

    /// Each different row once.
    public Relation distinct() {
        return groupBy(columns.stream().map(Column::name).toList());
    }

    /// The rows of both relations, whose columns must have the same types.
    public Relation union(Relation other) {
        if (!columns.stream()
                .map(Column::type)
                .toList()
                .equals(other.columns.stream().map(Column::type).toList())) {
            throw new InvalidInput(
                    InvalidInput.Problem.WRONG_TYPE,
                    "union",
                    "the sides have different columns: " + columns + " and " + other.columns);
        }
        return new Relation(
                new PlanNode.Union(
                        plan,
                        other.project(
                                        columns.stream().map(Column::name).toList(),
                                        other.columns.stream()
                                                .map(column -> Expr.column(column.name()))
                                                .toList())
                                .plan));
    }

    /// Joins on equal values of one column of each side. Put the smaller side on the right: it is
    /// broadcast if it is small enough.
    ///
    /// Null keys match nothing.
    public Relation join(JoinKind kind, Relation right, String leftKey, String rightKey) {
        return join(kind, right, List.of(leftKey), List.of(rightKey), Expr.TRUE);
    }

    /// Joins on several columns, and a further condition on the columns of both sides.
    public Relation join(
            JoinKind kind,
            Relation right,
            List<String> leftKeys,
            List<String> rightKeys,
            Expr condition) {
        if (leftKeys.isEmpty() || leftKeys.size() != rightKeys.size()) {
            throw new InvalidInput(
                    InvalidInput.Problem.WRONG_DIMENSION,
                    "join",
                    "both sides need the same number of keys, at least one");
        }
        for (int i = 0; i < leftKeys.size(); i++) {
            Evaluator.of(Expr.column(rightKeys.get(i)), right.columns)
                    .require(
                            Evaluator.of(Expr.column(leftKeys.get(i)), columns)
                                    .requireOrdered()
                                    .type());
            TypedConstants.checkKeys(leftKeys.get(i), plan, rightKeys.get(i), right.plan);
        }
        var _ = condition.test(PlanNode.concat(columns, right.columns));
        return new Relation(
                new PlanNode.Join(
                        plan,
                        right.plan,
                        kind,
                        List.copyOf(leftKeys),
                        List.copyOf(rightKeys),
                        condition));
    }

    /// Sorts by these keys, and then by the row's key and its other columns.
    public Relation orderBy(SortKey... keys) {
        var _ = SortKey.positions(List.of(keys), columns);
        return new Relation(new PlanNode.Sort(plan, List.of(keys), PlanNode.Sort.UNLIMITED, null));
    }

    /// Only the rows that follow a row of this sorted relation: the next page. The relation must
    /// have the sorted columns, and the `_key` of each table or the keys of its groups.
    public Relation after(Row last) {
        return new Relation(new NextPage(plan).after(last));
    }

    /// Runs the query for one page of its order; without one, of the order by the row's key. No row
    /// is repeated or skipped, unless its sorted values change between two pages. The relation
    /// needs the same columns as for [#after].
    ///
    /// @param rows at most 5,000; it may differ from page to page
    /// @param token [Page#next] of the page before; null or empty for the first one
    /// @throws InvalidInput if the token is damaged, or of a query with other constants or another
    ///   order. So compute a bound such as "a week ago" once for all pages
    public Page<Row> page(Queries queries, int rows, @Nullable String token) {
        PageToken.requireSize(rows);
        if (plan.core() instanceof PlanNode.Sort sort && sort.limit() != PlanNode.Sort.UNLIMITED) {
            throw new InvalidInput(
                    InvalidInput.Problem.OUT_OF_RANGE,
                    "page",
                    "it takes the place of limit(); remove that");
        }
        PlanNode first = limit(rows + 1L).plan;
        NextPage pages = new NextPage(first);
        List<Row> found =
                new Relation(token == null || token.isEmpty() ? first : pages.after(token))
                        .list(queries);
        return found.size() <= rows
                ? new Page<>(found, "")
                : new Page<>(found.subList(0, rows), pages.tokenOf(found.get(rows - 1)));
    }

    /// The first rows of the order; without one, of the order by the row's key.
    public Relation limit(long rows) {
        InvalidInput.requireRange("limit", (double) rows, 1, Double.MAX_VALUE);
        return new Relation(
                plan.core() instanceof PlanNode.Sort
                        ? limited(plan, rows)
                        : new PlanNode.Sort(plan, List.of(), rows, null));
    }

    private static PlanNode limited(PlanNode node, long rows) {
        if (node instanceof PlanNode.Sort sort) {
            return new PlanNode.Sort(
                    sort.input(), sort.keys(), Math.min(rows, sort.limit()), sort.after());
        }
        if (node instanceof PlanNode.Filter) {
            throw new InvalidInput(
                    InvalidInput.Problem.OUT_OF_RANGE,
                    "limit",
                    "sort again after this filter, or filter before orderBy");
        }
        return node.on(List.of(limited(node.inputs().getFirst(), rows)));
    }

    /// Runs the query. The stream must be closed.
    public Stream<Row> stream(Queries queries) {
        return RelationRun.start(plan, queries);
    }

    /// Runs the query, whose rows must fit into 64 MiB.
    public List<Row> list(Queries queries) {
        List<Row> rows = new ArrayList<>();
        long bytes = 0;
        try (Stream<Row> all = stream(queries)) {
            for (Iterator<Row> next = all.iterator(); next.hasNext(); ) {
                rows.add(next.next());
                bytes += rows.getLast().values().memoryBytes();
                if (bytes > LIST_BYTES_MAX) {
                    throw new RejectedException(
                            QueryFailure.permanent(
                                            Outcome.Code.REFUSED,
                                            "the result exceeds 64 MiB; use stream() or limit()")
                                    .outcome());
                }
            }
        }
        return rows;
    }

    /// Runs a query with exactly one row, such as an [#aggregate].
    public Row single(Queries queries) {
        List<Row> rows = list(queries);
        if (rows.size() != 1) {
            throw new IllegalStateException(
                    "the query has " + rows.size() + " rows instead of one");
        }
        return rows.getFirst();
    }

    /// The number of rows.
    public long count(Queries queries) {
        return aggregate(Aggregate.count()).single(queries).getLong("count");
    }
}
