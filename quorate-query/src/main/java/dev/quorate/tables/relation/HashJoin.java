package dev.quorate.tables.relation;

import dev.quorate.query.Budget;
import dev.quorate.query.SpillBuffer;
import dev.quorate.tables.Column;
import dev.quorate.tables.RowValues;
import dev.quorate.tables.Tuple;
import dev.quorate.tables.Values;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Runs a [PlanNode.Join] within a memory budget. The right side is kept in a hash table. If it
/// does not fit, both sides are divided into buckets; a bucket that does not shrink, because of one
/// frequent key, is joined block by block.
final class HashJoin {
    private static final int ENTRY_BYTES = 96;
    private static final int PAIRS_PER_CHECK = 4_096;
    private static final RowValues NULLS = _ -> null;

    private final JoinKind kind;
    private final Budget budget;
    private final Consumer<RowValues> out;
    private final int leftWidth;
    private final int rightWidth;
    private final KeyColumns leftKeys;
    private final KeyColumns rightKeys;
    private final Predicate<RowValues> condition;
    private final Pair pair = new Pair();
    private final Map<Object, Entry> table = new HashMap<>();
    private final Reservation memory;
    private int pairs;

    private static final class Entry {
        final Tuple row;
        final @Nullable Entry next;
        boolean isMatched;

        Entry(Tuple row, @Nullable Entry next) {
            this.row = row;
            this.next = next;
        }
    }

    private final class Pair implements RowValues {
        RowValues left = NULLS;
        RowValues right = NULLS;

        Pair of(RowValues leftRow, RowValues rightRow) {
            left = leftRow;
            right = rightRow;
            return this;
        }

        @Override
        public @Nullable Object get(int column) {
            return column < leftWidth ? left.get(column) : right.get(column - leftWidth);
        }
    }

    HashJoin(PlanNode.Join step, Budget budget, Consumer<RowValues> out) {
        kind = step.kind();
        this.budget = budget;
        this.out = out;
        List<Column> left = step.left().columns();
        List<Column> right = step.right().columns();
        leftWidth = left.size();
        rightWidth = right.size();
        leftKeys = new KeyColumns(step.leftKeys(), left);
        rightKeys = new KeyColumns(step.rightKeys(), right);
        condition = step.condition().test(PlanNode.concat(left, right));
        memory = new Reservation(budget);
    }

    /// @param depth how often the rows have been divided
    void join(RowProducer left, RowProducer right, int depth) {
        List<SpillBuffer> spilled = new ArrayList<>(1);
        Consumer<RowValues> spill =
                row ->
                        spilled.getFirst()
                                .add(
                                        rightKeys.bucketOf(row, depth),
                                        Values.encode(row, rightWidth));
        right.forEach(row -> {
            if (spilled.isEmpty() && !tryAdd(row)) {
                spilled.add(budget.newBuffer());
                drain(entry -> spill.accept(entry.row));
            }
            if (!spilled.isEmpty()) {
                spill.accept(row);
            }
        });
        if (spilled.isEmpty()) {
            left.forEach(row -> endLeft(row, probe(row)));
            drain(this::endRight);
            return;
        }
        try (SpillBuffer buckets = spilled.getFirst()) {
            left.forEach(row ->
                    buckets.add(
                            KeyColumns.BUCKETS + leftKeys.bucketOf(row, depth),
                            Values.encode(row, leftWidth)));
            joinBuckets(buckets, depth);
        }
    }

    private void joinBuckets(SpillBuffer buckets, int depth) {
        long total = IntStream.range(0, KeyColumns.BUCKETS).mapToLong(buckets::bytes).sum();
        for (int bucket = 0; bucket < KeyColumns.BUCKETS; bucket++) {
            RowProducer left = RowProducer.decoding(buckets.rows(KeyColumns.BUCKETS + bucket));
            RowProducer right = RowProducer.decoding(buckets.rows(bucket));
            if (buckets.bytes(bucket) < total - total / 8) {
                join(left, right, depth + 1);
            } else {
                joinBlocks(left, right);
            }
        }
    }

    /// Reads the left side once for each block of the right one.
    private void joinBlocks(RowProducer left, RowProducer right) {
        BitSet matched = new BitSet();
        int[] position = {0};
        try (Reservation flags = new Reservation(budget)) {
            Runnable probeBlock =
                    () -> {
                        position[0] = 0;
                        left.forEach(row -> {
                            int before = matched.size();
                            matched.set(position[0], probe(row) || matched.get(position[0]));
                            flags.add((matched.size() - before) / Byte.SIZE);
                            position[0]++;
                        });
                        drain(this::endRight);
                    };
            right.forEach(row -> {
                while (!tryAdd(row)) {
                    probeBlock.run();
                }
            });
            probeBlock.run();
            position[0] = 0;
            left.forEach(row -> endLeft(row, matched.get(position[0]++)));
        }
    }

    private boolean tryAdd(RowValues row) {
        if (!kind.preservesRight() && rightKeys.hasNull(row)) {
            return true;
        }
        Tuple kept = Tuple.copyOf(row, rightWidth);
        if (!memory.tryAdd(ENTRY_BYTES + kept.memoryBytes())) {
            return false;
        }
        Object key = rightKeys.of(kept);
        table.put(key, new Entry(kept, table.get(key)));
        return true;
    }

    /// Emits the pairs of a left row, and returns whether it has a match.
    private boolean probe(RowValues row) {
        boolean isMatched = false;
        for (Entry entry = leftKeys.hasNull(row) ? null : table.get(leftKeys.of(row));
                entry != null;
                entry = entry.next) {
            check();
            if (condition.test(pair.of(row, entry.row))) {
                if (!kind.returnsPairs()) {
                    return true;
                }
                isMatched = true;
                entry.isMatched = true;
                out.accept(pair);
            }
        }
        return isMatched;
    }

    private void check() {
        if (++pairs % PAIRS_PER_CHECK == 0) {
            budget.check();
        }
    }

    private void endLeft(RowValues row, boolean isMatched) {
        boolean isReturned =
                switch (kind) {
                    case INNER, RIGHT -> false;
                    case LEFT, FULL, ANTI -> !isMatched;
                    case SEMI -> isMatched;
                };
        if (isReturned) {
            out.accept(pair.of(row, NULLS));
        }
    }

    private void endRight(Entry entry) {
        if (kind.preservesRight() && !entry.isMatched) {
            out.accept(pair.of(NULLS, entry.row));
        }
    }

    /// Visits all entries, and empties the table.
    private void drain(Consumer<Entry> visitor) {
        for (Entry first : table.values()) {
            for (Entry entry = first; entry != null; entry = entry.next) {
                check();
                visitor.accept(entry);
            }
        }
        table.clear();
        memory.close();
    }
}
