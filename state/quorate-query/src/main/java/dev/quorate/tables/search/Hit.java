package dev.quorate.tables.search;

import dev.quorate.tables.Row;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// A row that a search has found.
///
/// @param row its key, and the columns that were asked for
/// @param score its BM25 score in a text search; otherwise its distance
public record Hit(Row row, double score) {
    /// Most hits of a search for the best ones.
    public static final int COUNT_MAX = 10_000;

    /// The nearest first, and then by key.
    public static final Comparator<Hit> NEAREST_FIRST =
            Comparator.comparingDouble(Hit::score).thenComparing(Hit::key);

    /// The row's key.
    public String key() {
        return row.key();
    }

    /// The best of two lists of hits.
    public static List<Hit> merge(
            List<Hit> left, List<Hit> right, Comparator<Hit> order, int count) {
        return Stream.concat(left.stream(), right.stream()).sorted(order).limit(count).toList();
    }
}
