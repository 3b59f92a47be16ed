package dev.quorate.tables.relation;

import dev.quorate.internal.tables.FirstRows;
import dev.quorate.tables.Column;
import dev.quorate.tables.ColumnRanges;
import dev.quorate.tables.ScanFilter;
import dev.quorate.tables.ScanFilter.IntegerTest;
import dev.quorate.tables.Table;
import dev.quorate.tables.ValueType;
import dev.quorate.types.VShardSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntUnaryOperator;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Predicate pushdown: conditions on the columns of a step, which a later step will check (ADR 49).
/// The step may therefore leave out rows that fail one. Null fails all of them, so this also holds
/// below an outer join.
///
/// @param first of a sort with a limit; it passes only filters and projections
record Pushdown(
        List<Among> strings,
        List<IntegerTest> integers,
        List<ColumnRanges> ranges,
        FirstRows first) {
    static final Pushdown NONE = new Pushdown(List.of(), List.of(), List.of(), FirstRows.ANY);

    /// A string column has one of these values.
    record Among(int column, Set<String> values) {}

    /// The same plan, in which a scan for given keys reads only their vShards.
    static PlanNode narrowScans(PlanNode plan) {
        return plan.has(Pushdown::mayNameKeys) ? NONE.narrow(plan) : plan;
    }

    /// A projection may give the key another name.
    private static boolean mayNameKeys(PlanNode step) {
        return step instanceof PlanNode.Filter filter
                && (!(filter.input() instanceof PlanNode.Scan)
                        || filter.condition().columns().contains(Column.KEY));
    }

    private PlanNode narrow(PlanNode node) {
        if (node instanceof PlanNode.Scan scan) {
            List<String> keys = filterOf(scan).keys();
            return keys == null
                    ? scan
                    : new PlanNode.Scan(
                            scan.table(),
                            VShardSet.of(keys.stream().map(Table::vshardOf).toList())
                                    .intersection(scan.vshards()));
        }
        List<PlanNode> inputs = node.inputs();
        return node.on(
                IntStream.range(0, inputs.size())
                        .mapToObj(side -> below(node, side).narrow(inputs.get(side)))
                        .toList());
    }

    /// These conditions of a scan's rows, for its engine.
    ScanFilter filterOf(PlanNode.Scan scan) {
        Set<String> keys = null;
        for (Among among : strings) {
            if (scan.table().columns().get(among.column()).name().equals(Column.KEY)) {
                keys = both(keys, among.values());
            }
        }
        return new ScanFilter(keys == null ? null : List.copyOf(keys), integers);
    }

    /// The conditions of the node's [PlanNode#core].
    Pushdown atCore(PlanNode node) {
        return node.isRowwise() ? below(node, 0).atCore(node.inputs().getFirst()) : this;
    }

    /// The conditions of one of a node's inputs, if these are the node's own.
    Pushdown below(PlanNode node, int side) {
        return switch (node) {
            case PlanNode.Filter filter -> and(filter.condition(), filter.input().columns());
            case PlanNode.Project project -> {
                List<Column> source = project.input().columns();
                yield moved(at -> positionOf(project.values().get(at), source))
                        .with(
                                moved(
                                        first,
                                        at -> {
                                            Expr value = project.values().get(at);
                                            return positionOf(
                                                    value.op == Expr.Op.EXACT_TIME
                                                            ? value.operands.getFirst()
                                                            : value,
                                                    source);
                                        }));
            }
            case PlanNode.Join join -> {
                int leftWidth = join.left().columns().size();
                yield moved(at -> side == 1 ? at - leftWidth : at < leftWidth ? at : -1);
            }
            case PlanNode.Union _ -> with(FirstRows.ANY);
            // a row that is left out would change an aggregate, or make room below a limit
            case PlanNode.Group _, PlanNode.Sort _ -> NONE;
            case PlanNode.Scan _, PlanNode.Input _ -> throw new IllegalArgumentException("a leaf");
        };
    }

    /// Adds a condition, which is tested first.
    Pushdown with(IntegerTest test) {
        return new Pushdown(strings, PlanNode.concat(List.of(test), integers), ranges, first);
    }

    Pushdown with(FirstRows order) {
        return new Pushdown(strings, integers, ranges, order);
    }

    /// The conditions in other columns, without the order.
    ///
    /// @param positions the new position of each column; negative to drop its conditions
    private Pushdown moved(IntUnaryOperator positions) {
        return new Pushdown(
                strings.stream()
                        .map(one -> new Among(positions.applyAsInt(one.column()), one.values()))
                        .filter(one -> one.column() >= 0)
                        .toList(),
                integers.stream()
                        .map(one ->
                                new IntegerTest(positions.applyAsInt(one.column()), one.passes()))
                        .filter(one -> one.column() >= 0)
                        .toList(),
                ranges.stream()
                        .map(one ->
                                new ColumnRanges(positions.applyAsInt(one.column()), one.ranges()))
                        .filter(one -> one.column() >= 0)
                        .toList(),
                FirstRows.ANY);
    }

    private static FirstRows moved(FirstRows order, IntUnaryOperator positions) {
        return new FirstRows(
                order.keys().stream()
                        .map(one ->
                                new FirstRows.Key(
                                        positions.applyAsInt(one.column()),
                                        one.position(),
                                        one.isDescending()))
                        .takeWhile(one -> one.column() >= 0)
                        .toList(),
                order.limit(),
                order.after(),
                order.last());
    }

    /// -1 unless the value is a column.
    private static int positionOf(Expr value, List<Column> source) {
        return value.op == Expr.Op.COLUMN ? Column.indexOf(source, (String) value.value) : -1;
    }

    private Pushdown and(Expr condition, List<Column> columns) {
        List<Among> moreStrings = new ArrayList<>(strings);
        List<IntegerTest> moreIntegers = new ArrayList<>(integers);
        for (String name : condition.columns()) {
            int position = Column.indexOf(columns, name);
            Set<String> values = valuesOf(Expr.column(name), condition);
            if (values != null) {
                moreStrings.add(new Among(position, values));
            }
            LongPredicate passes =
                    columns.get(position).type() == ValueType.LONG
                            ? testOf(Expr.column(name), condition)
                            : null;
            if (passes != null) {
                moreIntegers.add(new IntegerTest(position, passes));
            }
        }
        Map<Integer, List<ColumnRanges.Range>> byColumn = new TreeMap<>();
        for (ColumnRanges one : PlanNode.concat(ranges, condition.impliedRanges(columns))) {
            byColumn.merge(
                    one.column(),
                    one.ranges(),
                    (left, right) -> ImpliedRanges.both(columns.get(one.column()), left, right));
        }
        List<ColumnRanges> moreRanges = new ArrayList<>();
        byColumn.forEach((column, own) -> moreRanges.add(new ColumnRanges(column, own)));
        return new Pushdown(moreStrings, moreIntegers, moreRanges, first);
    }

    /// The strings that a column can have where a condition holds; null for any value.
    private static @Nullable Set<String> valuesOf(Expr column, Expr condition) {
        List<Expr> operands = condition.operands;
        if (condition.op == Expr.Op.AND) {
            Set<String> common = null;
            for (Expr part : operands) {
                common = both(common, valuesOf(column, part));
            }
            return common;
        }
        Set<String> values = new TreeSet<>();
        if (condition.op == Expr.Op.OR) {
            for (Expr part : operands) {
                Set<String> some = valuesOf(column, part);
                if (some == null) {
                    return null;
                }
                values.addAll(some);
            }
            return values;
        }
        List<Expr> others = new ArrayList<>(operands);
        if ((condition.op != Expr.Op.EQ && condition.op != Expr.Op.IN) || !others.remove(column)) {
            return null;
        }
        for (Expr other : others) {
            if (other.op != Expr.Op.CONSTANT || !(other.value instanceof String text)) {
                return null;
            }
            values.add(text);
        }
        return values;
    }

    private static @Nullable Set<String> both(
            @Nullable Set<String> left, @Nullable Set<String> right) {
        if (left == null || right == null) {
            return left == null ? right : left;
        }
        Set<String> common = new TreeSet<>(left);
        common.retainAll(right);
        return common;
    }

    /// The comparisons of a column with integers that a condition implies; null for none.
    private static @Nullable LongPredicate testOf(Expr column, Expr condition) {
        List<Expr> operands = condition.operands;
        if (condition.op == Expr.Op.AND) {
            LongPredicate all = null;
            for (Expr part : operands) {
                LongPredicate next = testOf(column, part);
                all = all == null ? next : next == null ? all : all.and(next);
            }
            return all;
        }
        if (operands.size() != 2
                || !operands.getFirst().equals(column)
                || !(operands.getLast().value instanceof Long constant)) {
            return null;
        }
        long bound = constant;
        return switch (condition.op) {
            case EQ -> value -> value == bound;
            case NE -> value -> value != bound;
            case LT -> value -> value < bound;
            case LE -> value -> value <= bound;
            case GT -> value -> value > bound;
            case GE -> value -> value >= bound;
            default -> null;
        };
    }
}
