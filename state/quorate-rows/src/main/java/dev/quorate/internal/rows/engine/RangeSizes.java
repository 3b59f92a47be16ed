package dev.quorate.internal.rows.engine;

import dev.quorate.api.StorageFull;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The sizes of ranges of rows (ADR 26). A scan measures a range. It is repeated once the writes
/// since then could have added a half or removed a third. Thread-safe.
final class RangeSizes {
    /// Work of one scan, and of one call of [#of], in bytes.
    private static final long SLICE_BYTES = 8 << 20;

    /// A range up to this size can multiply between two rounds of the scanner, and is cheap to
    /// scan.
    private static final long SMALL_BYTES = 64 << 10;

    /// The work of visiting a row, in the same unit.
    private static final long ROW_WORK_BYTES = 512;

    /// A range for which no caller asks has moved away, or belongs to a replaced generation.
    static final long UNASKED_NANOS = 600_000_000_000L;

    private final BiConsumer<Engine.Range, Engine.Visitor> scan;
    private final LongSupplier clock;
    private final ConcurrentSkipListMap<byte[], SizedRange> ranges =
            new ConcurrentSkipListMap<>(Arrays::compareUnsigned);

    /// Rises after a range is added.
    private final AtomicLong additions = new AtomicLong();

    /// Counts of all changes of a range.
    ///
    /// @param bulk those whose rows are not known
    private record ChangeCounts(long rows, long bytes, long bulk) {
        ChangeCounts plus(ChangeCounts more) {
            return new ChangeCounts(rows + more.rows, bytes + more.bytes, bulk + more.bulk);
        }
    }

    /// @param rowsMax so many rows have at most a third of the bytes
    /// @param before the changes that preceded the scan
    private record ScannedSize(long bytes, long rowsMax, ChangeCounts before) {}

    private static final class SizedRange {
        final Engine.Range range;
        final byte[] from;
        final byte[] to;
        final AtomicReference<ChangeCounts> changes =
                new AtomicReference<>(new ChangeCounts(0, 0, 0));
        volatile @Nullable ScannedSize size;
        volatile long askedNanos;
        volatile long addition = Long.MAX_VALUE;

        SizedRange(Engine.Range range) {
            this.range = range;
            from = range.from().toByteArray();
            to = range.to().toByteArray();
        }

        boolean contains(byte[] key) {
            return Arrays.compareUnsigned(from, key) <= 0 && Arrays.compareUnsigned(key, to) < 0;
        }

        ChangeCounts changes() {
            return Objects.requireNonNull(changes.get());
        }

        void add(long rows, long bytes, long bulk) {
            changes.accumulateAndGet(new ChangeCounts(rows, bytes, bulk), ChangeCounts::plus);
        }

        /// The prefix that the keys of a range share does not count.
        long bytesOf(int keyLength, int valueLength) {
            return Math.max(1, keyLength - from.length) + (long) valueLength;
        }

        boolean wasLarge() {
            ScannedSize known = size;
            return known != null && known.bytes() > SMALL_BYTES;
        }

        boolean isStale() {
            ScannedSize known = size;
            ChangeCounts now = changes();
            return known == null
                    || now.bulk() != known.before().bulk()
                    || now.bytes() - known.before().bytes() > known.bytes() / 2
                    || now.rows() - known.before().rows() > known.rowsMax();
        }
    }

    /// @param clock monotonic nanoseconds
    RangeSizes(BiConsumer<Engine.Range, Engine.Visitor> scan, LongSupplier clock) {
        this.scan = scan;
        this.clock = clock;
    }

    /// See [Engine#sizes]. Measures new and formerly small ranges as far as one slice of work goes.
    List<Long> of(List<Engine.Range> asked) {
        List<Long> sizes = new ArrayList<>();
        long leftBytes = SLICE_BYTES;
        for (Engine.Range range : asked) {
            SizedRange one = register(range);
            if (leftBytes > 0 && one.isStale() && !one.wasLarge()) {
                leftBytes = new SizeScan(one).advance(leftBytes);
            }
            ScannedSize known = one.size;
            if (known != null) {
                sizes.add(known.bytes());
            }
        }
        return sizes.size() == asked.size() ? sizes : List.of();
    }

    private synchronized SizedRange register(Engine.Range range) {
        SizedRange one = ranges.get(range.from().toByteArray());
        if (one == null || !one.range.equals(range)) {
            one = new SizedRange(range);
            ranges.put(one.from, one);
            one.addition = additions.incrementAndGet();
        }
        one.askedNanos = clock.getAsLong();
        return one;
    }

    private synchronized void dropUnasked() {
        long now = clock.getAsLong();
        ranges.values().removeIf(one -> now - one.askedNanos > UNASKED_NANOS);
    }

    /// Measures each stale range once.
    ///
    /// @param goesOn asked before each slice; may block
    void measureStale(BooleanSupplier goesOn) {
        dropUnasked();
        for (SizedRange one : ranges.values()) {
            if (one.isStale()) {
                for (SizeScan running = new SizeScan(one); !running.isOver; ) {
                    if (!goesOn.getAsBoolean()) {
                        return;
                    }
                    var _ = running.advance(SLICE_BYTES);
                }
            }
        }
    }

    /// Any rows between two keys, inclusive, may have changed.
    void invalidate(Bytes first, Bytes last) {
        byte[] from = first.toByteArray();
        for (SizedRange one : ranges.headMap(last.toByteArray(), true).reversed().values()) {
            if (Arrays.compareUnsigned(one.to, from) <= 0) {
                return;
            }
            one.add(0, 0, 1);
        }
    }

    WriteTally newTally() {
        return new WriteTally();
    }

    /// The changes of one write. They count only when they are visible, because a scan must see all
    /// changes that were counted before it. One thread uses it.
    final class WriteTally {
        private final long additionsBefore = additions.get();
        private final List<RangeChange> parts = new ArrayList<>();

        /// @param value null for a removal
        void add(byte[] key, byte @Nullable [] value) {
            if (parts.isEmpty() || !parts.getLast().range.contains(key)) {
                Map.Entry<byte[], SizedRange> nearest = ranges.floorEntry(key);
                if (nearest == null || !nearest.getValue().contains(key)) {
                    return;
                }
                parts.add(new RangeChange(nearest.getValue()));
            }
            RangeChange part = parts.getLast();
            part.rows++;
            part.bytes += value == null ? 0 : part.range.bytesOf(key.length, value.length);
        }

        void written() {
            parts.forEach(part -> part.range.add(part.rows, part.bytes, 0));
            if (additions.get() != additionsBefore) {
                ranges.values().stream()
                        .filter(one -> one.addition > additionsBefore)
                        .forEach(one -> one.add(0, 0, 1));
            }
        }
    }

    private static final class RangeChange {
        final SizedRange range;
        long rows;
        long bytes;

        RangeChange(SizedRange range) {
            this.range = range;
        }
    }

    /// One measurement. It holds no iterator between its slices.
    private final class SizeScan {
        private final SizedRange target;
        private final ChangeCounts before;

        /// The number of rows by the bit length of their size.
        private final long[] rows = new long[Integer.SIZE + 1];

        private Bytes next;
        private long bytes;
        private long leftBytes;
        private boolean isOver;

        SizeScan(SizedRange target) {
            this.target = target;
            before = target.changes();
            next = target.range.from();
        }

        /// @return the part of the work that was not needed
        long advance(long workBytes) {
            leftBytes = workBytes;
            isOver = true;
            try {
                scan.accept(new Engine.Range(next, target.range.to()), this::visit);
                if (isOver) {
                    target.size = new ScannedSize(bytes, rowsWithin(bytes / 3), before);
                }
            } catch (EngineFailure | StorageFull _) {
                // the range stays stale, and the engine reports damage
            }
            return leftBytes;
        }

        private boolean visit(Bytes key, Bytes value) {
            if (leftBytes <= 0) {
                next = key;
                isOver = false;
                return false;
            }
            long size = target.bytesOf(key.length(), value.length());
            rows[Long.SIZE - Long.numberOfLeadingZeros(size)]++;
            bytes += size;
            leftBytes -= size + ROW_WORK_BYTES;
            return true;
        }

        /// How many of the largest rows certainly have no more than this size together.
        private long rowsWithin(long bytesMax) {
            long count = 0;
            long left = bytesMax;
            for (int bits = rows.length - 1; bits > 0; bits--) {
                if (rows[bits] > left >> bits) {
                    return count + (left >> bits);
                }
                count += rows[bits];
                left -= rows[bits] << bits;
            }
            return count;
        }
    }
}
