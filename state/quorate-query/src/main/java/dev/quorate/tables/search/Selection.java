package dev.quorate.tables.search;

import dev.quorate.tables.Column;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.Table;
import dev.quorate.tables.relation.Expr;
import dev.quorate.types.Bytes;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/// The column that a search reads, the rows that it may return, and their columns.
///
/// @param fetched begins with the key
record Selection(Table table, Column column, Expr filter, List<String> fetched) {
    static Selection of(Table table, String column, Column.Search... allowed) {
        Column found = table.column(column);
        if (!List.of(allowed).contains(found.search())) {
            throw new InvalidInput(
                    InvalidInput.Problem.WRONG_TYPE,
                    column,
                    "this search needs a column that is declared with " + factoryOf(allowed[0]));
        }
        return new Selection(table, found, Expr.TRUE, List.of(Column.KEY));
    }

    private static String factoryOf(Column.Search search) {
        return switch (search) {
            case NONE -> "Column.of";
            case FOLDED -> "Column.foldedText";
            case WORDS, ENGLISH -> "Column.text, Column.englishText or Column.foldedText";
            case EUCLIDEAN, COSINE, DOT_PRODUCT -> "Column.vector";
            case BOXES -> "Column.shape";
        };
    }

    Selection where(Expr condition) {
        var _ = condition.test(table.columns());
        condition.requireFittingConstants(table);
        return new Selection(table, column, filter.and(condition), fetched);
    }

    Selection fetch(String... columns) {
        return new Selection(
                table,
                column,
                filter,
                Stream.concat(
                                fetched.stream(),
                                Arrays.stream(columns).map(name -> table.column(name).name()))
                        .distinct()
                        .toList());
    }

    /// The request for this selection; its table has the fetched columns first.
    SearchRequest request(int count, Bytes parameters) {
        return request(count, parameters, List.of());
    }

    /// The request, with further columns in its table.
    SearchRequest request(int count, Bytes parameters, List<String> others) {
        Table read =
                table.only(
                        Stream.of(fetched, List.of(column.name()), others, filter.columns())
                                .flatMap(Collection::stream)
                                .distinct()
                                .toList());
        return new SearchRequest(
                read,
                Column.indexOf(read.columns(), column.name()),
                fetched.size(),
                filter,
                count,
                parameters);
    }

    static int requireCount(int count) {
        InvalidInput.requireRange("count", count, 1, Hit.COUNT_MAX);
        return count;
    }
}
