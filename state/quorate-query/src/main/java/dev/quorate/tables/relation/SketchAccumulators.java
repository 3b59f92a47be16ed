package dev.quorate.tables.relation;

import dev.quorate.tables.Approximation;
import dev.quorate.tables.RowValues;
import dev.quorate.tables.Values;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.MemorySegment;
import java.util.HexFormat;
import org.apache.datasketches.common.ArrayOfStringsSerDe;
import org.apache.datasketches.frequencies.FrequentItemsSketch;
import org.apache.datasketches.hll.HllSketch;
import org.apache.datasketches.hll.HllUnion;
import org.apache.datasketches.kll.KllDoublesSketch;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.longlong.Roaring64NavigableMap;

/// The accumulators of DataSketches and RoaringBitmap. The request fixes their sizes: a union of
/// two sizes would silently take the lower precision.
final class SketchAccumulators {
    private SketchAccumulators() {}

    static final class Hll implements Accumulator {
        private final Evaluator input;
        private final HllUnion union;
        private final long bytesMax;
        private long bytes = 256;

        Hll(Evaluator input, int logSize) {
            this.input = input;
            union = new HllUnion(logSize);
            bytesMax = 256 + (1L << logSize);
        }

        @Override
        public void add(RowValues row) {
            Object value = Values.canonical(input.valueOf(row));
            if (value != null) {
                // with its type, since the sketch ignores empty values
                union.update(Values.write(new BytesWriter(), value).finish().toByteArray());
                bytes += 16;
            }
        }

        @Override
        public void writeTo(BytesWriter out) {
            out.bytes(result().sketch());
        }

        @Override
        public void merge(BytesReader in) {
            byte[] other = in.bytes().toByteArray();
            union.update(HllSketch.heapify(other));
            bytes += 4L * other.length;
        }

        @Override
        public Approximation result() {
            return new Approximation.DistinctCount(
                    Bytes.wrap(union.getResult().toCompactByteArray()));
        }

        @Override
        public long memoryBytes() {
            return Math.min(bytes, bytesMax);
        }
    }

    static final class Kll implements Accumulator {
        private final Evaluator input;
        private final KllDoublesSketch sketch;

        Kll(Evaluator input, int size) {
            this.input = input;
            sketch = KllDoublesSketch.newHeapInstance(size);
        }

        @Override
        public void add(RowValues row) {
            if (input.valueOf(row) instanceof Number value) {
                sketch.update(value.doubleValue());
            }
        }

        @Override
        public void writeTo(BytesWriter out) {
            out.bytes(Bytes.wrap(sketch.toByteArray()));
        }

        @Override
        public void merge(BytesReader in) {
            sketch.merge(KllDoublesSketch.heapify(MemorySegment.ofArray(in.bytes().toByteArray())));
        }

        @Override
        public @Nullable Object result() {
            return sketch.isEmpty()
                    ? null
                    : new Approximation.Quantiles(Bytes.wrap(sketch.toByteArray()));
        }

        @Override
        public long memoryBytes() {
            return 256 + (long) Double.BYTES * sketch.getK() * (sketch.isEstimationMode() ? 4 : 1);
        }
    }

    static final class Frequent implements Accumulator {
        private static final ArrayOfStringsSerDe STRINGS = new ArrayOfStringsSerDe();

        private final Evaluator input;
        private final FrequentItemsSketch<String> sketch;
        private long furtherError;

        Frequent(Evaluator input, int logSize) {
            this.input = input;
            sketch = new FrequentItemsSketch<>(1 << logSize);
        }

        @Override
        public void add(RowValues row) {
            Object value = Values.canonical(input.valueOf(row));
            if (value != null) {
                sketch.update(
                        value instanceof Bytes bytes
                                ? HexFormat.of().formatHex(bytes.toByteArray())
                                : value.toString());
            }
        }

        @Override
        public void writeTo(BytesWriter out) {
            Approximation.FrequentItems state = result();
            out.bytes(state.sketch()).i64(state.furtherError());
        }

        @Override
        public void merge(BytesReader in) {
            var _ =
                    sketch.merge(
                            FrequentItemsSketch.getInstance(
                                    MemorySegment.ofArray(in.bytes().toByteArray()), STRINGS));
            furtherError += in.i64();
        }

        @Override
        public Approximation.FrequentItems result() {
            return new Approximation.FrequentItems(
                    Bytes.wrap(sketch.toByteArray(STRINGS)),
                    furtherError + (sketch.isEmpty() ? sketch.getMaximumError() : 0));
        }

        @Override
        public long memoryBytes() {
            return 256 + 128L * sketch.getNumActiveItems();
        }
    }

    static final class Bitmap implements Accumulator {
        private final Evaluator input;
        private final Roaring64NavigableMap ids = new Roaring64NavigableMap();
        private long added;
        private long bytes = 512;

        Bitmap(Evaluator input) {
            this.input = input;
        }

        @Override
        public void add(RowValues row) {
            if (input.valueOf(row) instanceof Long id) {
                ids.addLong(id);
                // measuring visits all containers
                bytes =
                        Long.bitCount(++added) == 1
                                ? 512 + ids.getLongSizeInBytes()
                                : bytes + Short.BYTES;
            }
        }

        @Override
        public void writeTo(BytesWriter out) {
            out.bytes(result());
        }

        @Override
        public void merge(BytesReader in) {
            Bytes other = in.bytes();
            ids.or(Aggregate.toBitmap(other));
            bytes += other.length();
        }

        @Override
        public Bytes result() {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            try {
                ids.serializePortable(new DataOutputStream(out));
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
            return Bytes.wrap(out.toByteArray());
        }

        @Override
        public long memoryBytes() {
            return bytes;
        }
    }
}
