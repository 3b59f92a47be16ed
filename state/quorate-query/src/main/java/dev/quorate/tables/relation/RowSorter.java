package dev.quorate.tables.relation;

import dev.quorate.internal.tables.FirstRows;
import dev.quorate.query.Budget;
import dev.quorate.query.MergedIterator;
import dev.quorate.query.SpillBuffer;
import dev.quorate.tables.RowValues;
import dev.quorate.tables.Tuple;
import dev.quorate.tables.Values;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;

/// Runs a [PlanNode.Sort] within a memory budget: with a heap for a small limit, otherwise by
/// merging sorted runs.
final class RowSorter {
    /// Largest limit for the heap.
    static final int TOP_MAX = 10_000;

    private final PlanNode.Sort step;
    private final Budget budget;
    private final int width;
    private final Comparator<RowValues> order;
    private final Reservation memory;
    private final PriorityQueue<Tuple> best;

    RowSorter(PlanNode.Sort step, Budget budget) {
        this.step = step;
        this.budget = budget;
        width = step.columns().size();
        order = SortKey.order(step.keys(), step.columns());
        memory = new Reservation(budget);
        best = new PriorityQueue<>(order.reversed());
    }

    private boolean usesHeap() {
        return step.limit() <= Math.min(TOP_MAX, budget.bytesMax() >> 12);
    }

    /// Tells the scan below which rows can still be in the result.
    FirstRows needed() {
        int[] positions = SortKey.positions(step.keys(), step.columns());
        return !usesHeap()
                ? FirstRows.ANY
                : new FirstRows(
                        IntStream.range(0, positions.length)
                                .mapToObj(i ->
                                        new FirstRows.Key(
                                                positions[i],
                                                positions[i],
                                                i < step.keys().size()
                                                        && step.keys().get(i).isDescending()))
                                .toList(),
                        step.limit(),
                        step.after(),
                        () -> best.size() < step.limit() ? null : best.element());
    }

    void run(RowProducer input, Consumer<RowValues> out) {
        Tuple after = step.after();
        RowProducer rows =
                after == null
                        ? input
                        : consumer ->
                                input.forEach(row -> {
                                    if (order.compare(row, after) > 0) {
                                        consumer.accept(row);
                                    }
                                });
        try (memory) {
            if (usesHeap()) {
                top(rows, out);
            } else {
                sort(rows, out);
            }
        }
    }

    private void top(RowProducer rows, Consumer<RowValues> out) {
        rows.forEach(row -> {
            if (best.size() < step.limit() || order.compare(row, best.element()) < 0) {
                Tuple kept = Tuple.copyOf(row, width);
                best.add(kept);
                memory.add(
                        kept.memoryBytes()
                                - (best.size() > step.limit() ? best.remove().memoryBytes() : 0));
            }
        });
        best.stream().sorted(order).forEachOrdered(out);
    }

    private void sort(RowProducer rows, Consumer<RowValues> out) {
        List<Tuple> run = new ArrayList<>();
        List<Iterator<Tuple>> runs = new ArrayList<>();
        List<SpillBuffer> spilled = new ArrayList<>(1);
        rows.forEach(row -> {
            Tuple kept = Tuple.copyOf(row, width);
            while (!memory.tryAdd(kept.memoryBytes())) {
                if (spilled.isEmpty()) {
                    spilled.add(budget.newBuffer());
                }
                run.sort(order);
                run.forEach(one -> spilled.getFirst().add(runs.size(), one.encode()));
                runs.add(
                        StreamSupport.stream(
                                        spilled.getFirst().rows(runs.size()).spliterator(), false)
                                .map(Values::decode)
                                .iterator());
                run.clear();
                memory.close();
            }
            run.add(kept);
        });
        run.sort(order);
        runs.add(run.iterator());
        Iterator<Tuple> merged = new MergedIterator<Tuple>(runs, order::compare);
        for (long count = 0; count < step.limit() && merged.hasNext(); count++) {
            if (count % TOP_MAX == 0) {
                budget.check();
            }
            out.accept(merged.next());
        }
        spilled.forEach(SpillBuffer::close);
    }
}
