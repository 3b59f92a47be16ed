package dev.quorate.tables.search;

import dev.quorate.query.QueryFunction;
import java.util.List;

/// The functions that nodes register for searches.
public final class SearchFunctions {
    /// All of them.
    public static final List<QueryFunction<?, ?>> ALL =
            List.of(TextStatistics.COUNT, Text.SCORE, Vectors.EXACT, Vectors.HNSW, Spatial.FIND);

    private SearchFunctions() {}
}
