package dev.quorate.internal.rows.engine;

import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Lets scans jump over ranges in which an earlier scan has passed many removed rows. A source
/// keeps those rows until it is compacted, so a queue would get slower with each element.
///
/// Only a cache: scans return the same rows without it. Its owner reports every change of the
/// source to [#changed]. Not thread-safe.
public final class RemovedRanges implements RowSource {
    /// Passing this many removed rows costs about as much as a seek.
    private static final int PASSED_MIN = 32;

    /// Rows that may be written into a range before it is divided.
    private static final int ROWS_MAX = 256;

    private static final long BYTES_MAX = 1 << 20;

    /// Memory of a range or one of its rows, besides the names.
    private static final int ENTRY_BYTES = 128;

    private final RowSource source;

    /// By their starts. They do not overlap.
    private final TreeMap<Bytes, Range> ranges = new TreeMap<>(RowOrder.UNSIGNED);

    private long bytes;

    /// From `from` inclusive to `to` exclusive, the source has no other rows than `rows`.
    ///
    /// @param weight estimate of the removed rows
    private record Range(Bytes from, Bytes to, long weight, TreeSet<Bytes> rows) {
        Range(Bytes from, Bytes to, long weight) {
            this(from, to, weight, new TreeSet<>(RowOrder.UNSIGNED));
        }

        long bytes() {
            long sum = bytesOf(from) + bytesOf(to);
            for (Bytes row : rows) {
                sum += bytesOf(row);
            }
            return sum;
        }
    }

    public RemovedRanges(RowSource source) {
        this.source = source;
    }

    /// A row of the source has changed.
    ///
    /// @param mayExist false only if it is certainly removed
    public void changed(Bytes row, boolean mayExist) {
        Range range = containing(row);
        if (range == null) {
            return;
        }
        if (!mayExist) {
            bytes -= range.rows().remove(row) ? bytesOf(row) : 0;
        } else if (range.rows().add(row)) {
            bytes += bytesOf(row);
            if (range.rows().size() > ROWS_MAX) {
                keepEnds(range);
            }
            makeRoom();
        }
    }

    /// Forgets all ranges.
    public void clear() {
        ranges.clear();
        bytes = 0;
    }

    boolean isEmpty() {
        return ranges.isEmpty();
    }

    @Override
    public @Nullable Bytes get(Bytes key) {
        return source.get(key);
    }

    // The visitor may scan too, which changes the ranges: each step looks them up again.
    @Override
    public void scan(Bytes from, Bytes to, Engine.Visitor visitor) {
        Bytes at = from;
        while (isBefore(at, to)) {
            Range range = containing(at);
            Bytes row = range == null ? null : range.rows().ceiling(at);
            if (range == null) {
                Bytes next = ranges.higherKey(at);
                Bytes end = next != null && isBefore(next, to) ? next : to;
                if (!new Pass(at, end, /* isBack= */ false, visitor).run()) {
                    return;
                }
                at = end;
            } else if (row == null) {
                at = range.to();
            } else if (isBefore(row, to) && visit(row, visitor)) {
                at = after(row);
            } else {
                return;
            }
        }
    }

    @Override
    public void scanBack(Bytes from, Bytes to, Engine.Visitor visitor) {
        Bytes at = to;
        while (isBefore(from, at)) {
            Map.Entry<Bytes, Range> lower = ranges.lowerEntry(at);
            Range range = lower == null ? null : lower.getValue();
            Bytes row = range == null ? null : range.rows().lower(at);
            if (range == null || isBefore(range.to(), at)) {
                Bytes start = range != null && isBefore(from, range.to()) ? range.to() : from;
                if (!new Pass(start, at, /* isBack= */ true, visitor).run()) {
                    return;
                }
                at = start;
            } else if (row == null) {
                at = range.from();
            } else if (!isBefore(row, from) && visit(row, visitor)) {
                at = row;
            } else {
                return;
            }
        }
    }

    private boolean visit(Bytes row, Engine.Visitor visitor) {
        Bytes value = source.get(row);
        return value == null || visitor.row(row, value);
    }

    private @Nullable Range containing(Bytes row) {
        Map.Entry<Bytes, Range> floor = ranges.floorEntry(row);
        return floor != null && isBefore(row, floor.getValue().to()) ? floor.getValue() : null;
    }

    /// Adds a range without rows, and joins it with those that it touches.
    private void learn(Bytes from, Bytes to, long passed) {
        Map.Entry<Bytes, Range> floor = ranges.floorEntry(from);
        Bytes start =
                floor != null && !isBefore(floor.getValue().to(), from) ? floor.getKey() : from;
        Bytes end = to;
        long weight = passed;
        TreeSet<Bytes> rows = new TreeSet<>(RowOrder.UNSIGNED);
        for (Range touched : List.copyOf(ranges.subMap(start, true, to, true).values())) {
            remove(touched);
            end = isBefore(end, touched.to()) ? touched.to() : end;
            weight += touched.weight();
            rows.addAll(touched.rows());
        }
        add(new Range(start, end, weight, rows));
        makeRoom();
    }

    /// The removed rows of a queue lie before or behind all of its new ones.
    private void keepEnds(Range full) {
        remove(full);
        if (full.weight() / 2 >= PASSED_MIN) {
            add(new Range(full.from(), full.rows().first(), full.weight() / 2));
            add(new Range(after(full.rows().last()), full.to(), full.weight() / 2));
        }
    }

    /// Keeps the heavier half. Their weights decay, because compactions make ranges useless.
    private void makeRoom() {
        if (bytes <= BYTES_MAX) {
            return;
        }
        List<Range> all = new ArrayList<>(ranges.values());
        all.sort(Comparator.comparingLong(Range::weight).reversed());
        clear();
        for (Range range : all) {
            if (bytes + range.bytes() <= BYTES_MAX / 2) {
                add(new Range(range.from(), range.to(), range.weight() * 3 / 4, range.rows()));
            }
        }
    }

    private void add(Range range) {
        if (isBefore(range.from(), range.to())) {
            ranges.put(range.from(), range);
            bytes += range.bytes();
        }
    }

    private void remove(Range range) {
        ranges.remove(range.from());
        bytes -= range.bytes();
    }

    private static long bytesOf(Bytes name) {
        return (long) ENTRY_BYTES + name.length();
    }

    private static Bytes after(Bytes row) {
        return Bytes.wrap(Arrays.copyOf(row.toByteArray(), row.length() + 1));
    }

    private static boolean isBefore(Bytes one, Bytes other) {
        return Bytes.compareUnsigned(one, other) < 0;
    }

    /// One scan of the source, between known ranges.
    private final class Pass implements Engine.Visitor {
        private final Bytes from;
        private final Bytes to;
        private final boolean isBack;
        private final Engine.Visitor visitor;
        private @Nullable Bytes last;
        private long passed;
        private boolean goesOn = true;

        Pass(Bytes from, Bytes to, boolean isBack, Engine.Visitor visitor) {
            this.from = from;
            this.to = to;
            this.isBack = isBack;
            this.visitor = visitor;
        }

        /// Returns whether the visitor wants more rows.
        boolean run() {
            if (isBack) {
                source.scanBack(from, to, this);
            } else {
                source.scan(from, to, this);
            }
            if (goesOn && (passed >= PASSED_MIN || (last == null && joinsRanges()))) {
                learnUpTo(null);
            }
            return goesOn;
        }

        private boolean joinsRanges() {
            Map.Entry<Bytes, Range> lower = ranges.lowerEntry(from);
            return lower != null && lower.getValue().to().equals(from) && ranges.containsKey(to);
        }

        @Override
        public void passed(long removedRows) {
            passed += removedRows;
        }

        @Override
        public boolean row(Bytes key, Bytes value) {
            if (passed >= PASSED_MIN) {
                learnUpTo(key);
            }
            passed = 0;
            last = key;
            goesOn = visitor.row(key, value);
            return goesOn;
        }

        /// @param next null at the end of the pass
        private void learnUpTo(@Nullable Bytes next) {
            Bytes low = isBack ? next : last;
            Bytes high = isBack ? last : next;
            learn(low == null ? from : after(low), high == null ? to : high, passed);
        }
    }
}
