package dev.quorate.tables.relation;

import dev.quorate.internal.tables.ComponentValues;
import dev.quorate.internal.tables.EntitySource;
import dev.quorate.tables.Column;
import dev.quorate.tables.RowValues;
import dev.quorate.tables.Table;
import dev.quorate.tables.Tuple;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Makes a plan sort and compare the times of entities to the nanosecond (rule X16). Their columns
/// have milliseconds, and only the rows of a scan know the rest. So the plan gets a hidden column
/// with the exact time, from the scan up to the step that needs it.
final class ExactTimes {
    /// No name of a table's column has a space.
    private static final String HIDDEN = " exact ";

    private final List<Column> returned;
    private final PlanNode plan;

    /// For each returned column, its position in the rows of `plan`, and that of its exact time or
    /// -1.
    private final int[] positions;

    private final int[] exactPositions;

    private ExactTimes(PlanNode whole, PlanNode plan) {
        this.plan = plan;
        returned = whole.columns();
        List<String> names = namesOf(plan);
        positions = IntStream.range(0, names.size()).filter(i -> !isHidden(names.get(i))).toArray();
        exactPositions =
                returned.stream().mapToInt(one -> names.indexOf(HIDDEN + one.name())).toArray();
    }

    /// Null if the plan is exact as it is.
    static @Nullable ExactTimes of(PlanNode whole) {
        return whole.has(step -> !timesNeededBy(step).isEmpty())
                ? new ExactTimes(whole, rewrite(whole))
                : null;
    }

    PlanNode plan() {
        return plan;
    }

    /// A row of the whole plan, from one of [#plan]. It keeps the nanoseconds for the next page.
    Tuple complete(Tuple row) {
        return Tuple.copyOf(i -> row.get(positions[i]), returned.size())
                .withNanos(i ->
                        exactPositions[i] >= 0
                                        && row.get(exactPositions[i]) instanceof BigDecimal exact
                                ? ComponentValues.nanosIn(exact, row.getLong(positions[i]))
                                : 0);
    }

    /// Whether a column of a plan shows times that may have nanoseconds.
    static boolean hasNanos(PlanNode node, String name) {
        return switch (node) {
            case PlanNode.Scan(Table table, _, _) -> {
                EntitySource source = table.source();
                yield source != null
                        && ColumnOrigin.of(node, name) != null
                        && ComponentValues.dropsNanos(table.column(name), source.classesOf(name));
            }
            case PlanNode.Project project -> {
                String source = sourceOf(project, name);
                yield source != null && hasNanos(project.input(), source);
            }
            case PlanNode.Filter _, PlanNode.Sort _ -> hasNanos(node.inputs().getFirst(), name);
            case PlanNode.Join join ->
                    hasNanos(join.left(), name)
                            || (join.kind().returnsPairs() && hasNanos(join.right(), name));
            case PlanNode.Union union ->
                    hasNanos(union.left(), name) && hasNanos(union.right(), name);
            // groups are those of the milliseconds that they show
            case PlanNode.Group _, PlanNode.Input _ -> false;
        };
    }

    /// Null unless the projection shows a column of its input under this name.
    private static @Nullable String sourceOf(PlanNode.Project project, String name) {
        int at = project.names().indexOf(name);
        return at >= 0 && project.values().get(at).op == Expr.Op.COLUMN
                ? (String) project.values().get(at).value
                : null;
    }

    /// The columns of a step's inputs whose exact times it reads.
    private static Set<String> timesNeededBy(PlanNode node) {
        Set<String> names = new LinkedHashSet<>();
        if (node instanceof PlanNode.Sort sort) {
            for (SortKey key : sort.keys()) {
                if (hasNanos(sort, key.column())) {
                    names.add(key.column());
                }
            }
        } else if (!node.inputs().isEmpty() && !readsScan(node)) {
            node.expressions()
                    .forEach(one -> {
                        var _ = exact(one, node, names);
                    });
        }
        return names;
    }

    private static boolean readsScan(PlanNode node) {
        return node.inputs().size() == 1
                && node.inputs().getFirst().core() instanceof PlanNode.Scan;
    }

    /// An expression of a step that compares hidden columns in place of two columns of times.
    ///
    /// @param needed receives the names of these
    private static Expr exact(Expr expr, PlanNode step, Set<String> needed) {
        boolean comparesTimes =
                Expr.COMPARISONS.contains(expr.op)
                        && expr.operands.stream()
                                .allMatch(one ->
                                        one.op == Expr.Op.COLUMN
                                                && step.inputs().stream()
                                                        .anyMatch(input ->
                                                                hasNanos(
                                                                        input,
                                                                        (String) one.value)));
        if (!comparesTimes) {
            return expr.map(operand -> exact(operand, step, needed));
        }
        needed.addAll(expr.columns());
        return expr.map(column -> Expr.column(HIDDEN + column.value));
    }

    private static PlanNode rewrite(PlanNode node) {
        Set<String> needed = timesNeededBy(node);
        List<PlanNode> inputs = new ArrayList<>();
        for (PlanNode input : node.inputs()) {
            PlanNode next = rewrite(input);
            for (String name : needed) {
                next = withExact(next, name);
            }
            inputs.add(next);
        }
        UnaryOperator<Expr> exact = expr -> readsScan(node) ? expr : exact(expr, node, needed);
        return switch (node) {
            case PlanNode.Scan _, PlanNode.Input _ -> node;
            case PlanNode.Filter filter ->
                    new PlanNode.Filter(inputs.getFirst(), exact.apply(filter.condition()));
            case PlanNode.Project project ->
                    keepingHidden(
                            new PlanNode.Project(
                                    inputs.getFirst(),
                                    project.names(),
                                    project.values().stream().map(exact).toList()));
            case PlanNode.Sort sort -> sortedExactly(sort, inputs.getFirst());
            case PlanNode.Union _ ->
                    node.on(inputs.stream().map(side -> only(side, namesOf(node))).toList());
            case PlanNode.Join join ->
                    new PlanNode.Join(
                            inputs.getFirst(),
                            inputs.getLast(),
                            join.kind(),
                            join.leftKeys(),
                            join.rightKeys(),
                            exact.apply(join.condition()));
            case PlanNode.Group group ->
                    new PlanNode.Group(
                            inputs.getFirst(),
                            group.keys(),
                            group.aggregates().stream().map(one -> one.map(exact)).toList(),
                            inputs.getFirst().columns(),
                            group.phase());
        };
    }

    /// The exact times of the sorted columns reach the caller.
    private static PlanNode keepingHidden(PlanNode.Project project) {
        List<String> below = namesOf(project.input());
        PlanNode kept = project;
        for (String name : project.names()) {
            if (below.contains(HIDDEN + sourceOf(project, name))) {
                kept = withExact(kept, name);
            }
        }
        return kept;
    }

    /// Each time is followed by its exact one, so an index of its milliseconds still serves.
    private static PlanNode sortedExactly(PlanNode.Sort sort, PlanNode input) {
        List<SortKey> keys = new ArrayList<>();
        for (SortKey key : sort.keys()) {
            keys.add(key);
            if (hasNanos(sort, key.column())) {
                keys.add(new SortKey(HIDDEN + key.column(), key.isDescending()));
            }
        }
        return over(new PlanNode.Sort(sort.input(), keys, sort.limit(), sort.after()), input);
    }

    private static PlanNode over(PlanNode.Sort sort, PlanNode input) {
        Tuple last = sort.over(input).after();
        List<String> names = namesOf(input);
        RowValues exact =
                i -> {
                    int at =
                            isHidden(names.get(i))
                                    ? names.indexOf(names.get(i).substring(HIDDEN.length()))
                                    : -1;
                    Object value = Objects.requireNonNull(last).get(at < 0 ? i : at);
                    return at >= 0 && value instanceof Long millis
                            ? ComponentValues.exactMillis(millis, last.nanosOf(at))
                            : value;
                };
        return new PlanNode.Sort(
                input,
                sort.keys(),
                sort.limit(),
                last == null ? null : Tuple.copyOf(exact, names.size()).withNanos(last::nanosOf));
    }

    /// The same rows with the exact time of a column, if it has one.
    private static PlanNode withExact(PlanNode node, String name) {
        List<String> names = namesOf(node);
        if (!hasNanos(node, name) || names.contains(HIDDEN + name)) {
            return node;
        }
        List<String> more = PlanNode.concat(names, List.of(HIDDEN + name));
        return switch (node) {
            case PlanNode.Scan _ ->
                    new PlanNode.Project(
                            node,
                            more,
                            PlanNode.concat(
                                    names.stream().map(Expr::column).toList(),
                                    List.of(Expr.column(name).exactTime())));
            case PlanNode.Project project -> {
                String source = Objects.requireNonNull(sourceOf(project, name));
                yield new PlanNode.Project(
                        withExact(project.input(), source),
                        more,
                        PlanNode.concat(project.values(), List.of(Expr.column(HIDDEN + source))));
            }
            case PlanNode.Sort sort -> over(sort, withExact(sort.input(), name));
            case PlanNode.Union _ ->
                    node.on(
                            node.inputs().stream()
                                    .map(side -> only(withExact(side, name), more))
                                    .toList());
            case PlanNode.Filter _, PlanNode.Join _, PlanNode.Group _, PlanNode.Input _ ->
                    node.on(node.inputs().stream().map(input -> withExact(input, name)).toList());
        };
    }

    private static PlanNode only(PlanNode node, List<String> names) {
        return namesOf(node).equals(names)
                ? node
                : new PlanNode.Project(node, names, names.stream().map(Expr::column).toList());
    }

    private static boolean isHidden(String name) {
        return name.startsWith(HIDDEN);
    }

    private static List<String> namesOf(PlanNode node) {
        return node.columns().stream().map(Column::name).toList();
    }
}
