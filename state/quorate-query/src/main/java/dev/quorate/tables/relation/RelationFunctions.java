package dev.quorate.tables.relation;

import dev.quorate.internal.query.BoundedOperation;
import dev.quorate.internal.query.Precondition;
import dev.quorate.query.Budget;
import dev.quorate.query.Formats;
import dev.quorate.query.GatherOperation;
import dev.quorate.query.Partition;
import dev.quorate.query.QueryFunction;
import dev.quorate.query.Round;
import dev.quorate.query.ScanOperation;
import dev.quorate.service.Codec;
import dev.quorate.tables.Column;
import dev.quorate.tables.RowValues;
import dev.quorate.tables.Scannable;
import dev.quorate.tables.Table;
import dev.quorate.tables.Tuple;
import dev.quorate.tables.Values;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.VShardSet;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Spliterators;
import java.util.function.Consumer;

/// The functions that nodes register for relations.
public final class RelationFunctions {
    /// A gather with more rows or bytes is given up for a job, which can spill.
    private static final int ROWS_MAX = RowSorter.TOP_MAX;

    private static final long MEMORY_BYTES_MAX = 8 << 20;

    /// The first rows, or partial aggregates.
    ///
    /// @param isTooLarge whether rows are missing
    record SmallResult(List<Tuple> rows, boolean isTooLarge) {
        static final SmallResult TOO_LARGE = new SmallResult(List.of(), /* isTooLarge= */ true);
    }

    /// One round of a job.
    ///
    /// @param inputs the exchanges that the plan reads, in the order of the round's inputs
    /// @param keys the columns that choose each row's partition; none for partition 0
    record Stage(PlanNode plan, List<Integer> inputs, List<String> keys) {}

    private static final class Overflow extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    static final GatherOperation<Scannable, PlanNode, SmallResult> GATHER =
            GatherOperation.of(
                    "quorate.relation",
                    Scannable.class,
                    PlanCodec.PLAN,
                    Formats.of(
                            (out, part) ->
                                    out.list(part.rows().stream().map(Tuple::encode).toList())
                                            .u8(part.isTooLarge() ? 1 : 0),
                            in ->
                                    new SmallResult(
                                            in.list().stream().map(Values::decode).toList(),
                                            in.below(2) == 1)),
                    RelationFunctions::gather,
                    RelationFunctions::combine);

    /// The same on the lanes, also for a plan that only filters and projects.
    static final BoundedOperation<Scannable, PlanNode, SmallResult> BOUNDED =
            new BoundedOperation<>(GATHER);

    static final Round<Stage, Long> STAGE =
            Round.of(
                    "quorate.relation.stage",
                    Formats.of(
                            RelationFunctions::write,
                            in ->
                                    new Stage(
                                            PlanCodec.read(in),
                                            Formats.readAll(in, BytesReader::i32),
                                            PlanCodec.names(in))),
                    Formats.LONG,
                    RelationFunctions::stage,
                    Long::sum);

    static final ScanOperation<Scannable, PlanNode, Tuple> SCAN = new Listing();

    /// Fails on a replica whose program lacks a table or a column.
    static final Precondition<Scannable, List<Table>> HAS_COLUMNS =
            new Precondition<>(
                    "quorate.relation.columns",
                    Scannable.class,
                    Formats.of(
                            (out, tables) -> Formats.writeAll(out, tables, one -> one.writeTo(out)),
                            in -> Formats.readAll(in, Table::read)),
                    (view, tables, budget) ->
                            tables.forEach(table -> {
                                var _ = view.scan(table, VShardSet.NONE, budget);
                            }));

    /// All of them.
    public static final List<QueryFunction<?, ?>> ALL =
            List.of(GATHER, BOUNDED, STAGE, SCAN, PlacementCheck.PLACED, HAS_COLUMNS);

    private RelationFunctions() {}

    /// Keeps the rows of a gather, up to its limits.
    private static SmallResult collect(PlanNode plan, long bytesMax, RowProducer producer) {
        int width = plan.columns().size();
        List<Tuple> rows = new ArrayList<>();
        long[] bytes = {0};
        try {
            producer.forEach(row -> {
                rows.add(Tuple.copyOf(row, width));
                bytes[0] += rows.getLast().memoryBytes();
                if (rows.size() > ROWS_MAX || bytes[0] > bytesMax) {
                    throw new Overflow();
                }
            });
        } catch (Overflow _) {
            return SmallResult.TOO_LARGE;
        }
        return new SmallResult(rows, /* isTooLarge= */ false);
    }

    private static SmallResult gather(
            Scannable view, VShardSet mask, PlanNode plan, Budget budget) {
        PlanRunner runner =
                new PlanRunner(
                        (leaf, needed) -> PlanRunner.scan(view, mask, leaf, needed, budget),
                        budget);
        return collect(
                plan,
                Math.min(MEMORY_BYTES_MAX, budget.bytesMax() / 64),
                out -> runner.run(plan, out));
    }

    private static SmallResult combine(PlanNode plan, SmallResult left, SmallResult right) {
        if (left.isTooLarge() || right.isTooLarge()) {
            return SmallResult.TOO_LARGE;
        }
        RowProducer both = PlanNode.concat(left.rows(), right.rows())::forEach;
        return collect(
                plan,
                MEMORY_BYTES_MAX,
                out -> {
                    if (plan instanceof PlanNode.Group group) {
                        new HashGrouping(group, CallerBudget.INSTANCE).combine(both, out);
                    } else if (plan instanceof PlanNode.Sort sort) {
                        new RowSorter(sort, CallerBudget.INSTANCE).run(both, out);
                    } else {
                        both.forEach(out);
                    }
                });
    }

    private static void write(BytesWriter out, Stage stage) {
        PlanCodec.write(out, stage.plan());
        PlanCodec.names(Formats.writeAll(out, stage.inputs(), out::i32), stage.keys());
    }

    /// Returns the number of rows that it has sent.
    private static Long stage(Partition here, Stage stage) {
        List<Column> columns = stage.plan().columns();
        KeyColumns keys = new KeyColumns(stage.keys(), columns);
        long[] count = {0};
        new PlanRunner((leaf, needed) -> rowsOf(leaf, needed, here, stage), here.budget())
                .run(
                        stage.plan(),
                        row -> {
                            here.send(
                                    stage.keys().isEmpty()
                                            ? 0
                                            : here.partitionOf(keys.tuple(row).encode()),
                                    Values.encode(row, columns.size()));
                            count[0]++;
                        });
        return count[0];
    }

    private static RowProducer rowsOf(PlanNode leaf, Pushdown needed, Partition here, Stage stage) {
        if (leaf instanceof PlanNode.Input input) {
            return RowProducer.decoding(here.input(stage.inputs().indexOf(input.exchange())));
        }
        return consumer ->
                here.forEachView(
                        Scannable.class,
                        (view, mask) ->
                                PlanRunner.scan(view, mask, leaf, needed, here.budget())
                                        .forEach(consumer));
    }

    /// Lists the rows of filters and projections of a scan.
    private static final class Listing implements ScanOperation<Scannable, PlanNode, Tuple> {
        @Override
        public String name() {
            return "quorate.relation.scan";
        }

        @Override
        public Codec<PlanNode> requests() {
            return PlanCodec.PLAN;
        }

        @Override
        public Codec<Tuple> results() {
            return PlanCodec.ROW;
        }

        @Override
        public Class<Scannable> viewType() {
            return Scannable.class;
        }

        @Override
        public Iterator<Tuple> run(Scannable view, VShardSet mask, PlanNode plan, Budget budget) {
            PlanNode.Scan scan = (PlanNode.Scan) plan.core();
            Scannable.Cursor rows =
                    PlanRunner.open(view, mask, scan, Pushdown.NONE.atCore(plan), budget);
            int width = plan.columns().size();
            List<Tuple> found = new ArrayList<>(1);
            Consumer<RowValues> pipe =
                    PlanRunner.pipe(plan, row -> found.add(Tuple.copyOf(row, width)));
            return Spliterators.iterator(
                    new Spliterators.AbstractSpliterator<Tuple>(Long.MAX_VALUE, 0) {
                        @Override
                        public boolean tryAdvance(Consumer<? super Tuple> out) {
                            while (found.isEmpty()) {
                                if (!rows.next()) {
                                    return false;
                                }
                                pipe.accept(rows);
                            }
                            out.accept(found.removeFirst());
                            return true;
                        }
                    });
        }
    }
}
