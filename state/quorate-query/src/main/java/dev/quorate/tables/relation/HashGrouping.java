package dev.quorate.tables.relation;

import dev.quorate.query.Budget;
import dev.quorate.query.SpillBuffer;
import dev.quorate.tables.RowValues;
import dev.quorate.tables.Tuple;
import dev.quorate.tables.Values;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Runs a [PlanNode.Group] within a memory budget.
final class HashGrouping {
    private static final int ENTRY_BYTES = 96;
    private static final int ROWS_PER_CHECK = 1_024;

    /// The states of a key travel as one row, so larger sets of values are sent in parts.
    private static final int STATE_BYTES_MAX = 2 << 20;

    private final PlanNode.Group step;
    private final Budget budget;
    private final List<Supplier<Accumulator>> accumulators;
    private final boolean grows;
    private final Map<Object, Entry> groups = new HashMap<>();
    private final Reservation memory;

    private final class Entry {
        Tuple key;
        final Accumulator[] states = new Accumulator[accumulators.size()];
        long stateBytes;

        Entry(Tuple key) {
            this.key = key;
            Arrays.setAll(states, i -> accumulators.get(i).get());
        }

        void add(RowValues row) {
            for (Accumulator state : states) {
                state.add(row);
            }
        }

        /// The memory that the states have gained since the last call.
        long growth() {
            long before = stateBytes;
            stateBytes = 0;
            for (Accumulator state : states) {
                stateBytes += state.memoryBytes();
            }
            return stateBytes - before;
        }

        /// @param sets the positions of the states without a bound
        boolean isTooLarge(int[] sets) {
            return stateBytes > STATE_BYTES_MAX
                    && Arrays.stream(sets).mapToLong(i -> states[i].memoryBytes()).sum()
                            > STATE_BYTES_MAX;
        }

        Tuple encoded() {
            BytesWriter out = new BytesWriter();
            for (Accumulator state : states) {
                state.writeTo(out);
            }
            return Tuple.copyOf(i -> i < key.width() ? key.get(i) : out.finish(), key.width() + 1);
        }

        Tuple results() {
            return Tuple.copyOf(
                    i -> i < key.width() ? key.get(i) : states[i - key.width()].result(),
                    key.width() + states.length);
        }
    }

    HashGrouping(PlanNode.Group step, Budget budget) {
        this.step = step;
        this.budget = budget;
        accumulators =
                step.aggregates().stream().map(one -> one.accumulators(step.source())).toList();
        grows = step.aggregates().stream().anyMatch(Aggregate::grows);
        memory = new Reservation(budget);
    }

    /// Aggregates rows, and emits the states whenever the memory is full.
    void partial(RowProducer rows, Consumer<RowValues> out) {
        if (step.keys().isEmpty() && !grows) {
            Entry all = new Entry(Tuple.of());
            rows.forEach(all::add);
            out.accept(all.encoded());
            return;
        }
        KeyColumns keys = new KeyColumns(step.keys(), step.source());
        int[] sets =
                IntStream.range(0, accumulators.size())
                        .filter(i -> step.aggregates().get(i).keepsValues())
                        .toArray();
        rows.forEach(row -> {
            Object key = keys.of(row);
            Entry entry = groups.get(key);
            long bytes = 0;
            if (entry == null) {
                entry = new Entry(keys.shown(row));
                groups.put(key, entry);
                bytes = ENTRY_BYTES + entry.key.memoryBytes() + entry.growth();
            }
            entry.key = keys.widened(entry.key, row);
            entry.add(row);
            bytes += grows ? entry.growth() : 0;
            if (bytes != 0 && (!memory.tryAdd(bytes) || entry.isTooLarge(sets))) {
                emit(Entry::encoded, out);
            }
        });
        if (step.keys().isEmpty() && groups.isEmpty()) {
            out.accept(new Entry(Tuple.of()).encoded());
        }
        emit(Entry::encoded, out);
    }

    /// Merges the rows of [#partial] into one such row per key.
    void combine(RowProducer rows, Consumer<RowValues> out) {
        merge(rows, 0, Entry::encoded, out);
    }

    /// Merges the rows of [#partial] into results.
    void finish(RowProducer rows, Consumer<RowValues> out) {
        merge(rows, 0, Entry::results, out);
    }

    /// Keys that find no room go to buckets, which are merged afterwards.
    private void merge(
            RowProducer rows, int depth, Function<Entry, Tuple> form, Consumer<RowValues> out) {
        KeyColumns keys = new KeyColumns(step.keys(), step.keyColumns());
        List<SpillBuffer> spilled = new ArrayList<>(1);
        rows.forEach(row -> {
            Bytes states = (Bytes) Objects.requireNonNull(row.get(step.keys().size()));
            Entry entry = groups.get(keys.of(row));
            if (entry == null && spilled.isEmpty()) {
                Entry fresh = new Entry(keys.shown(row));
                if (memory.tryAdd(ENTRY_BYTES + fresh.key.memoryBytes() + fresh.growth())) {
                    groups.put(keys.of(row), fresh);
                    entry = fresh;
                } else {
                    spilled.add(budget.newBuffer());
                }
            }
            if (entry == null) {
                spilled.getFirst()
                        .add(keys.bucketOf(row, depth), Values.encode(row, step.keys().size() + 1));
                return;
            }
            entry.key = keys.widened(entry.key, row);
            BytesReader in = new BytesReader(states);
            for (Accumulator state : entry.states) {
                state.merge(in);
            }
            memory.add(entry.growth());
        });
        emit(form, out);
        for (SpillBuffer buckets : spilled) {
            try (buckets) {
                for (int bucket = 0; bucket < KeyColumns.BUCKETS; bucket++) {
                    merge(RowProducer.decoding(buckets.rows(bucket)), depth + 1, form, out);
                }
            }
        }
    }

    private void emit(Function<Entry, Tuple> form, Consumer<RowValues> out) {
        int count = 0;
        for (Entry entry : groups.values()) {
            out.accept(form.apply(entry));
            if (++count % ROWS_PER_CHECK == 0) {
                budget.check();
            }
        }
        groups.clear();
        memory.close();
    }
}
