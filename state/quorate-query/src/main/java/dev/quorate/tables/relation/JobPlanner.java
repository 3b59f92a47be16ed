package dev.quorate.tables.relation;

import dev.quorate.node.Exchange;
import dev.quorate.node.Job;
import dev.quorate.tables.RowValues;
import dev.quorate.tables.Table;
import dev.quorate.tables.Tuple;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Divides a plan into the rounds of a job, and runs them. Joins are chosen by measured sizes.
final class JobPlanner {
    private static final long BROADCAST_BYTES_MAX = 8 << 20;

    /// Rows take several times their encoded size in a hash table.
    private static final int BROADCAST_MEMORY_DIVISOR = 16;

    private final Job job;
    private final Map<Table, Boolean> placed = new HashMap<>();
    private final List<Exchange<Long>> exchanges = new ArrayList<>();

    JobPlanner(Job job) {
        this.job = job;
    }

    /// The rows of a plan; in order if its [PlanNode#core] is a sort.
    Stream<Tuple> run(PlanNode plan) {
        if (!(plan.core() instanceof PlanNode.Sort sort)) {
            return job.read(send(distribute(plan), List.of()), PlanCodec.ROW, null);
        }
        Comparator<RowValues> order = SortKey.order(sort.keys(), sort.columns());
        int width = plan.columns().size();
        List<Tuple> piped = new ArrayList<>();
        Consumer<RowValues> pipe =
                PlanRunner.pipe(plan, row -> piped.add(Tuple.copyOf(row, width)));
        return job.read(
                        send(sort.on(List.of(distribute(sort.input()))), List.of()),
                        PlanCodec.ROW,
                        order::compare)
                .limit(sort.limit())
                .mapMulti((row, out) -> {
                    pipe.accept(row);
                    piped.forEach(out);
                    piped.clear();
                });
    }

    /// Runs the rounds that a step needs.
    ///
    /// @return what each partition must still run to get its share of the step's rows
    private PlanNode distribute(PlanNode node) {
        if (node instanceof PlanNode.Group group
                && group.aggregates().size() == 1
                && group.aggregates().getFirst().countsDistinct()) {
            return distribute(inTwoSteps(group));
        }
        PlanNode local = node.on(node.inputs().stream().map(this::distribute).toList());
        return switch (local) {
            case PlanNode.Scan _,
                    PlanNode.Input _,
                    PlanNode.Filter _,
                    PlanNode.Project _,
                    PlanNode.Union _ ->
                    local;
            case PlanNode.Group group ->
                    group.as(
                            PlanNode.Phase.FINAL,
                            shuffle(group.as(PlanNode.Phase.PARTIAL, group.input()), group.keys()));
            case PlanNode.Sort sort ->
                    sort.limit() == PlanNode.Sort.UNLIMITED && sort.after() == null
                            ? sort.input()
                            : sort.on(List.of(shuffle(sort, List.of())));
            case PlanNode.Join join -> place(join);
        };
    }

    /// Counts distinct values by grouping them first, so that they are shuffled and can spill.
    private static PlanNode inTwoSteps(PlanNode.Group group) {
        String name = group.columns().getLast().name();
        List<String> names = PlanNode.concat(group.keys(), List.of(name));
        PlanNode values =
                new PlanNode.Project(
                        group.input(),
                        names,
                        PlanNode.concat(
                                group.keys().stream().map(Expr::column).toList(),
                                List.of(group.aggregates().getFirst().input)));
        PlanNode distinct =
                new PlanNode.Group(
                        values, names, List.of(), values.columns(), PlanNode.Phase.WHOLE);
        return new PlanNode.Group(
                distinct,
                group.keys(),
                List.of(Aggregate.count(Expr.column(name)).as(name)),
                distinct.columns(),
                PlanNode.Phase.WHOLE);
    }

    private PlanNode place(PlanNode.Join join) {
        for (int key = 0; key < join.leftKeys().size(); key++) {
            if (isPlacedBy(join.left(), join.leftKeys().get(key))
                    && isPlacedBy(join.right(), join.rightKeys().get(key))) {
                return join;
            }
        }
        PlanNode.Input right = shuffle(join.right(), join.rightKeys());
        Exchange<Long> rows = exchanges.get(right.exchange());
        if (!join.kind().preservesRight()
                && rows.bytes()
                        <= Math.min(
                                BROADCAST_BYTES_MAX,
                                job.memoryBytes() / BROADCAST_MEMORY_DIVISOR)) {
            exchanges.set(right.exchange(), rows.broadcast());
            return join.on(List.of(join.left(), right));
        }
        return join.on(List.of(shuffle(join.left(), join.leftKeys()), right));
    }

    /// Whether each row is in the partition of the vShard that this column's value names.
    private boolean isPlacedBy(PlanNode node, String column) {
        return switch (node) {
            case PlanNode.Scan scan ->
                    scan.table().placement().equals(column)
                            && placed.computeIfAbsent(
                                    scan.table().only(List.of()),
                                    table -> job.gather(PlacementCheck.PLACED, table) == 1);
            case PlanNode.Filter filter -> isPlacedBy(filter.input(), column);
            case PlanNode.Project project -> {
                Expr value = project.values().get(project.names().indexOf(column));
                yield value.op == Expr.Op.COLUMN
                        && isPlacedBy(project.input(), (String) value.value);
            }
            case PlanNode.Join join ->
                    !join.kind().preservesRight()
                            && join.left().columns().stream()
                                    .anyMatch(one -> one.name().equals(column))
                            && isPlacedBy(join.left(), column);
            case PlanNode.Input _, PlanNode.Union _, PlanNode.Group _, PlanNode.Sort _ -> false;
        };
    }

    private PlanNode.Input shuffle(PlanNode plan, List<String> keys) {
        exchanges.add(send(plan, keys));
        return new PlanNode.Input(exchanges.size() - 1, plan.columns());
    }

    private Exchange<Long> send(PlanNode plan, List<String> keys) {
        List<Integer> inputs =
                plan.all()
                        .filter(PlanNode.Input.class::isInstance)
                        .map(input -> ((PlanNode.Input) input).exchange())
                        .toList();
        Exchange<Long> output =
                job.run(
                        RelationFunctions.STAGE,
                        new RelationFunctions.Stage(plan, inputs, keys),
                        inputs.stream().map(exchanges::get).toArray(Exchange<?>[]::new));
        inputs.forEach(input -> exchanges.get(input).close());
        return output;
    }
}
