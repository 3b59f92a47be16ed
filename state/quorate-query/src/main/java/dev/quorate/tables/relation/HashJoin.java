package dev.quorate.tables.relation;

import dev.quorate.query.Budget;
import dev.quorate.query.SpillBuffer;
import dev.quorate.tables.Column;
import dev.quorate.tables.RowValues;
import dev.quorate.tables.ScanFilter;
import dev.quorate.tables.Tuple;
import dev.quorate.tables.ValueType;
import dev.quorate.tables.Values;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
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

    /// The position of the first left key if it is an integer; otherwise -1.
    private final int leftInteger;

    private boolean hasSpilled;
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
        int first = Column.indexOf(left, step.leftKeys().getFirst());
        leftInteger = left.get(first).type() == ValueType.LONG ? first : -1;
        rightKeys = new KeyColumns(step.rightKeys(), right);
        condition = step.condition().test(PlanNode.concat(left, right));
        memory = new Reservation(budget);
    }

    /// @param needed the conditions of the left side, to which the join may add its keys
    void join(Pushdown needed, Function<Pushdown, RowProducer> left, RowProducer right) {
        join(rows -> left.apply(hasSpilled ? needed : withKeys(needed)).forEach(rows), right, 0);
    }

    /// A semi-join reduction: the scan of the left side skips most rows without a match. The filter
    /// is within [#ENTRY_BYTES].
    private Pushdown withKeys(Pushdown needed) {
        if (leftInteger < 0 || returnsUnmatchedLeft()) {
            return needed;
        }
        KeyBitmap keys = new KeyBitmap(table.size());
        for (Object key : table.keySet()) {
            if ((key instanceof Tuple several ? several.get(0) : key) instanceof Long first) {
                keys.add(first);
            }
        }
        return needed.with(new ScanFilter.IntegerTest(leftInteger, keys));
    }

    private boolean returnsUnmatchedLeft() {
        return switch (kind) {
            case INNER, RIGHT, SEMI -> false;
            case LEFT, FULL, ANTI -> true;
        };
    }

    /// @param depth how often the rows have been divided
    private void join(RowProducer left, RowProducer right, int depth) {
        List<SpillBuffer> spilled = new ArrayList<>(1);
        Consumer<RowValues> spill =
                row ->
                        spilled.getFirst()
                                .add(
                                        rightKeys.bucketOf(row, depth),
                                        Values.encode(row, rightWidth));
        right.forEach(row -> {
            if (spilled.isEmpty() && !tryAdd(row)) {
                hasSpilled = true;
                spilled.add(budget.newBuffer());
                drain(entry -> spill.accept(entry.row));
            }
            if (!spilled.isEmpty()) {
                spill.accept(row);
            }
        });
        if (spilled.isEmpty()) {
            left.forEach(row -> endLeft(row, probe(row)));
            endBlock();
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
                        endBlock();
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
        if (isMatched ? kind == JoinKind.SEMI : returnsUnmatchedLeft()) {
            out.accept(pair.of(row, NULLS));
        }
    }

    /// Emits the right rows without a match, if the join returns them, and empties the table.
    private void endBlock() {
        if (!kind.preservesRight()) {
            table.clear();
        }
        drain(entry -> {
            if (!entry.isMatched) {
                out.accept(pair.of(NULLS, entry.row));
            }
        });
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
