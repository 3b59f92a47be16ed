package dev.quorate.tables.relation;

import dev.quorate.tables.Column;
import dev.quorate.tables.Table;
import dev.quorate.tables.Tuple;
import dev.quorate.tables.ValueType;
import dev.quorate.types.VShardSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A step of a query, with the steps that produce its rows. Columns are referred to by name.
sealed interface PlanNode {
    /// The rows of a table in these vShards.
    ///
    /// @param reliesOnPlacement whether the vShards were derived from the table's placement; not
    ///   sent
    record Scan(Table table, VShardSet vshards, boolean reliesOnPlacement) implements PlanNode {
        Scan(Table table, VShardSet vshards) {
            this(table, vshards, /* reliesOnPlacement= */ false);
        }
    }

    /// The output of an earlier round.
    record Input(int exchange, List<Column> columns) implements PlanNode {}

    record Filter(PlanNode input, Expr condition) implements PlanNode {}

    record Project(PlanNode input, List<String> names, List<Expr> values) implements PlanNode {}

    record Union(PlanNode left, PlanNode right) implements PlanNode {}

    /// A join.
    ///
    /// @param condition a further one for a match, on the columns of both sides
    record Join(
            PlanNode left,
            PlanNode right,
            JoinKind kind,
            List<String> leftKeys,
            List<String> rightKeys,
            Expr condition)
            implements PlanNode {}

    /// An aggregation.
    ///
    /// @param source the columns that the aggregates read
    record Group(
            PlanNode input,
            List<String> keys,
            List<Aggregate> aggregates,
            List<Column> source,
            Phase phase)
            implements PlanNode {
        Group as(Phase part, PlanNode rows) {
            return new Group(rows, keys, aggregates, source, part);
        }

        List<Column> keyColumns() {
            return keys.stream().map(key -> source.get(Column.indexOf(source, key))).toList();
        }
    }

    /// An order and a limit.
    ///
    /// @param after only the rows that follow this one; null for all
    record Sort(PlanNode input, List<SortKey> keys, long limit, @Nullable Tuple after)
            implements PlanNode {
        static final long UNLIMITED = Long.MAX_VALUE;

        /// The same step on an input with fewer or more columns, whose names differ. It must keep
        /// those that decide the order.
        Sort over(PlanNode other) {
            List<String> before = input.columns().stream().map(Column::name).toList();
            int[] sources = positionsIn(before, other.columns());
            Tuple last = after;
            return new Sort(
                    other,
                    keys,
                    limit,
                    last == null
                            ? null
                            : Tuple.copyOf(
                                            i -> sources[i] < 0 ? null : last.get(sources[i]),
                                            sources.length)
                                    .withNanos(i -> last.nanosOf(sources[i])));
        }
    }

    /// The position of each column among some names, or -1. A join may repeat a name.
    private static int[] positionsIn(List<String> names, List<Column> columns) {
        List<String> left = new ArrayList<>(names);
        int[] positions = new int[columns.size()];
        for (int i = 0; i < positions.length; i++) {
            positions[i] = left.indexOf(columns.get(i).name());
            if (positions[i] >= 0) {
                left.set(positions[i], "");
            }
        }
        return positions;
    }

    /// The part of an aggregation that a [Group] does.
    enum Phase {
        /// All; it is divided before it runs.
        WHOLE,
        /// From rows to keys with encoded states; a key may repeat.
        PARTIAL,
        /// From those to results.
        FINAL
    }

    /// The columns of its rows.
    ///
    /// @throws InvalidInput if a column is unknown, or types do not fit
    default List<Column> columns() {
        return switch (this) {
            case Scan scan -> scan.table().columns();
            case Input input -> input.columns();
            case Filter _, Sort _, Union _ -> inputs().getFirst().columns();
            case Project(PlanNode input, List<String> names, List<Expr> values) -> {
                List<Column> source = input.columns();
                List<Column> columns = new ArrayList<>(names.size());
                for (int i = 0; i < names.size(); i++) {
                    Evaluator value = Evaluator.of(values.get(i), source);
                    columns.add(
                            value.column() >= 0
                                    ? source.get(value.column()).named(names.get(i))
                                    : Column.of(names.get(i), value.type()));
                }
                yield Collections.unmodifiableList(columns);
            }
            case Join join ->
                    join.kind().returnsPairs()
                            ? concat(join.left().columns(), join.right().columns())
                            : join.left().columns();
            case Group group ->
                    concat(
                            group.keyColumns(),
                            group.phase() == Phase.PARTIAL
                                    ? List.of(Column.of(" states", ValueType.BYTES))
                                    : group.aggregates().stream()
                                            .map(one -> one.column(group.source()))
                                            .toList());
        };
    }

    /// The steps that it reads.
    default List<PlanNode> inputs() {
        return switch (this) {
            case Scan _, Input _ -> List.of();
            case Filter filter -> List.of(filter.input());
            case Project project -> List.of(project.input());
            case Group group -> List.of(group.input());
            case Sort sort -> List.of(sort.input());
            case Union union -> List.of(union.left(), union.right());
            case Join join -> List.of(join.left(), join.right());
        };
    }

    /// The same step on other inputs.
    default PlanNode on(List<PlanNode> inputs) {
        return switch (this) {
            case Scan _, Input _ -> this;
            case Filter filter -> new Filter(inputs.getFirst(), filter.condition());
            case Project project ->
                    new Project(inputs.getFirst(), project.names(), project.values());
            case Group group -> group.as(group.phase(), inputs.getFirst());
            case Sort sort -> new Sort(inputs.getFirst(), sort.keys(), sort.limit(), sort.after());
            case Union _ -> new Union(inputs.getFirst(), inputs.getLast());
            case Join join ->
                    new Join(
                            inputs.getFirst(),
                            inputs.getLast(),
                            join.kind(),
                            join.leftKeys(),
                            join.rightKeys(),
                            join.condition());
        };
    }

    /// The expressions that this step evaluates.
    default List<Expr> expressions() {
        return switch (this) {
            case Scan _, Input _, Union _, Sort _ -> List.of();
            case Filter filter -> List.of(filter.condition());
            case Project project -> project.values();
            case Join join -> List.of(join.condition());
            case Group group ->
                    group.aggregates().stream()
                            .flatMap(one -> Stream.of(one.input, one.by))
                            .toList();
        };
    }

    /// This step and all below it.
    default Stream<PlanNode> all() {
        return Stream.concat(Stream.of(this), inputs().stream().flatMap(PlanNode::all));
    }

    /// Whether this step or one below it passes a test.
    default boolean has(Predicate<PlanNode> test) {
        for (PlanNode input : inputs()) {
            if (input.has(test)) {
                return true;
            }
        }
        return test.test(this);
    }

    /// Whether it handles one row at a time.
    default boolean isRowwise() {
        return this instanceof Filter || this instanceof Project;
    }

    /// The first step from here down that is not [#isRowwise].
    default PlanNode core() {
        return isRowwise() ? inputs().getFirst().core() : this;
    }

    static <T> List<T> concat(List<T> left, List<T> right) {
        List<T> both = new ArrayList<>(left);
        both.addAll(right);
        return Collections.unmodifiableList(both);
    }
}
