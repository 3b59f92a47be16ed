package dev.quorate.tables.relation;

import dev.quorate.internal.tables.PageToken;
import dev.quorate.tables.Column;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.Row;
import dev.quorate.tables.Tuple;
import dev.quorate.tables.Values;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Keyset pagination: continues a sorted plan after a row, also through projections above the sort.
/// A position has only the values that decide the order, since the others may change meanwhile.
final class NextPage {
    private final PlanNode plan;
    private final PlanNode.Sort sort;

    /// The columns that the order compares until two rows must differ, as positions in the sort.
    private final List<Integer> deciding = new ArrayList<>();

    /// For each column of the sort, its position in the result; -1 if it is not there.
    private final int[] shown;

    /// @throws InvalidInput if a row of the plan does not tell where the next one begins
    NextPage(PlanNode plan) {
        if (!(plan.core() instanceof PlanNode.Sort core)) {
            throw refused("it must follow orderBy, with a row that has the same columns");
        }
        this.plan = plan;
        sort = core;
        shown = shownOf(plan, IntStream.range(0, plan.columns().size()).toArray());
        List<String> undecided =
                new ArrayList<>(
                        RowIdentity.of(sort)
                                .orElseThrow(() ->
                                        refused(
                                                "equal rows would be skipped; keep the _key and any"
                                                    + " _element of each table or the keys of the"
                                                    + " groups, or use distinct or stream")));
        List<Column> columns = sort.columns();
        int[] order = SortKey.positions(sort.keys(), columns);
        for (int i = 0; i < order.length && !undecided.isEmpty(); i++) {
            String name = columns.get(order[i]).name();
            if (shown[order[i]] < 0) {
                throw refused("the order depends on " + name + "; select that column too");
            }
            undecided.remove(name);
            deciding.add(order[i]);
        }
    }

    private static int[] shownOf(PlanNode node, int[] sources) {
        if (!node.isRowwise()) {
            return sources;
        }
        PlanNode input = node.inputs().getFirst();
        int[] below = sources;
        if (node instanceof PlanNode.Project project) {
            List<Column> columns = input.columns();
            below = new int[columns.size()];
            Arrays.fill(below, -1);
            for (int i = 0; i < sources.length; i++) {
                int column = Evaluator.of(project.values().get(i), columns).column();
                if (column >= 0 && sources[i] >= 0) {
                    below[column] = sources[i];
                }
            }
        }
        return shownOf(input, below);
    }

    PlanNode after(Row last) {
        if (!last.columns().equals(plan.columns())) {
            throw refused("it must follow orderBy, with a row that has the same columns");
        }
        return continued(plan, positionOf(last));
    }

    /// @throws InvalidInput if the token is damaged, or of another query
    PlanNode after(String token) {
        return continued(plan, PageToken.decode(identity(), token, this::readPosition));
    }

    private Tuple readPosition(BytesReader in) {
        List<Column> columns = sort.columns();
        return Tuple.copyOf(
                        i -> Values.read(in.bytes(), columns.get(deciding.get(i)).type()),
                        deciding.size())
                .withNanos(i -> hasNanos(i) ? in.i32() : 0);
    }

    /// Whether a value of a position is a time whose nanoseconds decide the order (rule X16).
    private boolean hasNanos(int value) {
        return value < sort.keys().size()
                && ExactTimes.hasNanos(sort, sort.keys().get(value).column());
    }

    String tokenOf(Row last) {
        Tuple position = positionOf(last);
        BytesWriter out = new BytesWriter();
        for (int i = 0; i < position.width(); i++) {
            out.bytes(Values.write(new BytesWriter(), position.get(i)).finish());
        }
        for (int i = 0; i < position.width(); i++) {
            if (!position.isNull(i) && hasNanos(i)) {
                out.i32(position.nanosOf(i));
            }
        }
        return PageToken.encode(identity(), out.finish());
    }

    private Tuple positionOf(Row last) {
        return Tuple.copyOf(i -> last.values().get(shown[deciding.get(i)]), deciding.size())
                .withNanos(i -> last.values().nanosOf(shown[deciding.get(i)]));
    }

    private PlanNode continued(PlanNode node, Tuple position) {
        if (node.isRowwise()) {
            return node.on(List.of(continued(node.inputs().getFirst(), position)));
        }
        // null sorts last, so the row itself does not follow, whatever its other values are now
        return new PlanNode.Sort(
                sort.input(),
                sort.keys(),
                sort.limit(),
                Tuple.copyOf(column -> valueOf(column, position), shown.length)
                        .withNanos(column ->
                                deciding.contains(column)
                                        ? position.nanosOf(deciding.indexOf(column))
                                        : 0));
    }

    private @Nullable Object valueOf(int column, Tuple position) {
        return deciding.contains(column) ? position.get(deciding.indexOf(column)) : null;
    }

    /// All that chooses and orders the rows. Columns that are only returned are left out, so a
    /// token outlives a rollout that changes them.
    private Bytes identity() {
        BytesWriter out = new BytesWriter();
        List<Column> columns = sort.columns();
        deciding.forEach(
                at -> out.text(columns.get(at).name()).text(columns.get(at).type().name()));
        identify(sort, out);
        return out.finish();
    }

    private static void identify(PlanNode step, BytesWriter out) {
        var _ =
                switch (step) {
                    case PlanNode.Scan scan ->
                            out.text(scan.table().name()).bytes(scan.vshards().bits());
                    case PlanNode.Sort order -> {
                        order.keys()
                                .forEach(key ->
                                        out.text(key.column()).u8(key.isDescending() ? 1 : 0));
                        yield out;
                    }
                    case PlanNode.Join join ->
                            PlanCodec.names(
                                    out.text(join.kind().name()),
                                    PlanNode.concat(join.leftKeys(), join.rightKeys()));
                    case PlanNode.Group group -> {
                        group.aggregates().forEach(one -> one.writeTo(out));
                        yield PlanCodec.names(out, group.keys());
                    }
                    case PlanNode.Filter _,
                            PlanNode.Project _,
                            PlanNode.Union _,
                            PlanNode.Input _ ->
                            out;
                };
        for (Expr one : step.expressions()) {
            if (one.op != Expr.Op.COLUMN || step instanceof PlanNode.Filter) {
                out.bytes(one.identity());
            }
        }
        step.inputs().forEach(input -> identify(input, out));
    }

    private static InvalidInput refused(String detail) {
        return new InvalidInput(InvalidInput.Problem.UNKNOWN_COLUMN, "after", detail);
    }
}
