package dev.quorate.tables.search;

import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.MalformedBytes;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/// The statistics of BM25 for a [SearchBox]. The token of a page keeps those of the first one, so
/// writes to other rows do not change a row's score from page to page.
///
/// @param rows the most that have any term in one column; at least 1
/// @param lengths for each column, the average number of its terms
/// @param frequencies for each term, the rows that have it in the column where it is commonest. A
///   word that is rare only in a minor column must not outrank the weights
record BoxStatistics(int rows, List<Float> lengths, List<Integer> frequencies) {
    /// The length of a text if no rows were counted.
    private static final float USUAL_TERMS = 16;

    /// Statistics in which all words weigh the same.
    static BoxStatistics neutral(int columns, int terms) {
        return new BoxStatistics(
                2, Collections.nCopies(columns, USUAL_TERMS), Collections.nCopies(terms, 1));
    }

    /// Sums up the results of [TextStatistics#countEach].
    static BoxStatistics of(List<List<Long>> counts) {
        if (counts.stream().allMatch(one -> one.getFirst() == 0)) {
            return neutral(counts.size(), counts.getFirst().size() - 2);
        }
        return new BoxStatistics(
                highest(counts, 0),
                counts.stream()
                        .map(one -> Math.max(1, (float) one.get(1) / Math.max(1, one.get(0))))
                        .toList(),
                IntStream.range(2, counts.getFirst().size())
                        .mapToObj(at -> highest(counts, at))
                        .toList());
    }

    private static int highest(List<List<Long>> counts, int at) {
        return Math.clamp(
                counts.stream().mapToLong(one -> one.get(at)).max().orElseThrow(),
                1,
                Integer.MAX_VALUE);
    }

    BytesWriter writeTo(BytesWriter out) {
        out.i32(rows);
        lengths.forEach(one -> out.i32(Float.floatToIntBits(one)));
        frequencies.forEach(out::i32);
        return out;
    }

    /// @throws MalformedBytes if no table has such figures
    static BoxStatistics read(BytesReader in, int columns, int terms) {
        int rows = in.i32();
        List<Float> lengths =
                IntStream.range(0, columns).mapToObj(_ -> Float.intBitsToFloat(in.i32())).toList();
        List<Integer> frequencies = IntStream.range(0, terms).mapToObj(_ -> in.i32()).toList();
        if (!lengths.stream().allMatch(one -> one >= 1 && one <= Integer.MAX_VALUE)
                || frequencies.stream().anyMatch(one -> one < 1 || one > rows)) {
            throw new MalformedBytes("impossible statistics");
        }
        return new BoxStatistics(rows, lengths, frequencies);
    }
}
