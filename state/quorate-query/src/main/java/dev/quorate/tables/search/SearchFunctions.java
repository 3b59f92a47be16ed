package dev.quorate.tables.search;

import dev.quorate.query.QueryFunction;
import java.util.List;
import java.util.stream.Stream;

/// The functions that nodes register for searches.
public final class SearchFunctions {
    /// All of them.
    public static final List<QueryFunction<?, ?>> ALL =
            Stream.<QueryFunction<?, ?>>concat(
                            Stream.of(
                                    TextStatistics.COUNT,
                                    TextStatistics.COUNT_EACH,
                                    TextStatistics.BOUNDED,
                                    BoxSearch.OPERATION,
                                    BoxSearch.BOUNDED,
                                    BoxSearch.FIRST_PAGE),
                            Stream.of(Text.SCORE, Vectors.EXACT, Vectors.HNSW, Spatial.FIND)
                                    .flatMap(SearchOperation::functions))
                    .toList();

    private SearchFunctions() {}
}
