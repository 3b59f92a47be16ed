package dev.quorate.tables;

import dev.quorate.types.Bytes;
import java.lang.foreign.MemorySegment;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.apache.datasketches.common.ArrayOfStringsSerDe;
import org.apache.datasketches.frequencies.ErrorType;
import org.apache.datasketches.frequencies.FrequentItemsSketch;
import org.apache.datasketches.hll.HllSketch;
import org.apache.datasketches.kll.KllDoublesSketch;

/// The result of a sketch, with its error bounds. It may differ between two runs.
public sealed interface Approximation {
    /// The sketch in the format of Apache DataSketches, to merge it with others.
    Bytes sketch();

    /// The number of distinct values, from a HyperLogLog sketch. The bounds hold with a probability
    /// of 99.7 %.
    record DistinctCount(Bytes sketch) implements Approximation {
        private HllSketch open() {
            return HllSketch.heapify(sketch.toByteArray());
        }

        /// The estimate.
        public double estimate() {
            return open().getEstimate();
        }

        /// The lower bound.
        public double lower() {
            return open().getLowerBound(3);
        }

        /// The upper bound.
        public double upper() {
            return open().getUpperBound(3);
        }
    }

    /// The distribution of numbers, from a KLL sketch.
    record Quantiles(Bytes sketch) implements Approximation {
        private KllDoublesSketch open() {
            return KllDoublesSketch.heapify(MemorySegment.ofArray(sketch.toByteArray()));
        }

        /// The smallest value of at least this rank, from 0 to 1.
        public double at(double rank) {
            InvalidInput.requireRange("rank", rank, 0, 1);
            return open().getQuantile(rank);
        }

        /// By how much the true rank of a value may differ, with a probability of 99 %.
        public double rankError() {
            return open().getNormalizedRankError(false);
        }
    }

    /// The most frequent values, as text.
    ///
    /// @param furtherError the errors of sketches that a purge had emptied: their format omits them
    record FrequentItems(Bytes sketch, long furtherError) implements Approximation {
        /// A value and the certain bounds of its count.
        public record Item(String value, long lower, long upper) {}

        private FrequentItemsSketch<String> open() {
            return FrequentItemsSketch.getInstance(
                    MemorySegment.ofArray(sketch.toByteArray()), new ArrayOfStringsSerDe());
        }

        /// Every value that is more frequent than [#errorMax], and perhaps others; the most
        /// frequent first.
        public List<Item> items() {
            return Arrays.stream(open().getFrequentItems(ErrorType.NO_FALSE_NEGATIVES))
                    .map(row ->
                            new Item(
                                    row.getItem(),
                                    row.getLowerBound(),
                                    row.getUpperBound() + furtherError))
                    .sorted(
                            Comparator.comparingLong(Item::upper)
                                    .reversed()
                                    .thenComparing(Item::value))
                    .toList();
        }

        /// The largest error of a count; 0 if all are exact.
        public long errorMax() {
            return open().getMaximumError() + furtherError;
        }
    }
}
