package dev.quorate.tables.search;

import dev.quorate.internal.tables.LuceneFields;
import dev.quorate.query.Budget;
import dev.quorate.query.Formats;
import dev.quorate.service.Codec;
import dev.quorate.tables.Column;
import dev.quorate.tables.ColumnRanges;
import dev.quorate.tables.Indexed;
import dev.quorate.tables.Row;
import dev.quorate.tables.RowValues;
import dev.quorate.tables.Table;
import dev.quorate.tables.Values;
import dev.quorate.tables.relation.Expr;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardSet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Predicate;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.BitSetIterator;
import org.apache.lucene.util.FixedBitSet;

/// A search, as it travels.
///
/// @param position of the searched column
/// @param fetched how many of the first columns a hit has
/// @param count most hits
/// @param top not sent: a node decodes a request once per reply, so its groups share this
record SearchRequest(
        Table table,
        int position,
        int fetched,
        Expr filter,
        int count,
        Bytes parameters,
        TopScores top) {
    static final Codec<SearchRequest> FORMAT =
            Formats.of(
                    (out, one) ->
                            one.filter
                                    .writeTo(
                                            one.table
                                                    .writeTo(out)
                                                    .i32(one.position)
                                                    .i32(one.fetched))
                                    .i32(one.count)
                                    .bytes(one.parameters),
                    in ->
                            new SearchRequest(
                                    Table.read(in),
                                    in.i32(),
                                    in.i32(),
                                    Expr.read(in),
                                    in.i32(),
                                    in.bytes()));

    static final Codec<List<Hit>> HITS =
            Formats.of(
                    (out, hits) ->
                            Formats.writeAll(
                                    Column.write(
                                            out,
                                            hits.isEmpty()
                                                    ? List.of()
                                                    : hits.getFirst().row().columns()),
                                    hits,
                                    hit ->
                                            out.bytes(hit.row().values().encode())
                                                    .i64(Double.doubleToLongBits(hit.score()))),
                    in -> {
                        List<Column> columns = Column.read(in);
                        return Formats.readAll(
                                in,
                                _ ->
                                        new Hit(
                                                new Row(columns, Values.decode(in.bytes())),
                                                Double.longBitsToDouble(in.i64())));
                    });

    SearchRequest(
            Table table, int position, int fetched, Expr filter, int count, Bytes parameters) {
        this(table, position, fetched, filter, count, parameters, new TopScores(count));
    }

    /// The hits as the caller gets them: their rows know their table.
    List<Hit> received(List<Hit> hits) {
        return hits.stream()
                .map(hit ->
                        new Hit(
                                new Row(table.source(), hit.row().columns(), hit.row().values()),
                                hit.score()))
                .toList();
    }

    Column column() {
        return table.columns().get(position);
    }

    String field() {
        return LuceneFields.name(table, column());
    }

    List<ColumnRanges> ranges() {
        return filter.impliedRanges(table.columns());
    }

    /// The view of a group for this search.
    Indexed in(Indexed group, VShardSet mask, Budget budget) throws IOException {
        return group.forSearch(table, column(), mask, budget);
    }

    /// Runs a step on a view for several columns, which may lack rows that fail the filter.
    <R> R inRows(Indexed group, List<String> columns, VShardSet mask, Budget budget, Step<R> step) {
        try {
            Indexed view =
                    group.forRows(
                            table,
                            columns.stream().map(table::column).toList(),
                            filter.test(table.columns()),
                            mask,
                            budget);
            try {
                return step.run(view);
            } finally {
                view.release();
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /// Reads a view.
    interface Step<R> {
        R run(Indexed view) throws IOException;
    }

    /// The documents of a segment that are in the mask and pass the filter.
    FixedBitSet eligible(Indexed view, LeafReaderContext segment, VShardSet mask, Budget budget)
            throws IOException {
        FixedBitSet all = view.candidates(segment, table, mask, ranges());
        return hasFilter() ? passing(view, segment, new BitSetIterator(all, 0), budget) : all;
    }

    boolean hasFilter() {
        return !filter.equals(Expr.TRUE);
    }

    /// Those of some documents whose rows pass the filter.
    FixedBitSet passing(
            Indexed view, LeafReaderContext segment, DocIdSetIterator documents, Budget budget)
            throws IOException {
        Predicate<RowValues> passes = filter.test(table.columns());
        Indexed.Documents row = view.rows(segment, table);
        FixedBitSet passing = new FixedBitSet(segment.reader().maxDoc());
        for (int seen = 0; documents.nextDoc() != DocIdSetIterator.NO_MORE_DOCS; seen++) {
            if (seen % BestHits.ROWS_PER_CHECK == 0) {
                budget.check();
            }
            row.moveTo(documents.docID());
            if (passes.test(row)) {
                passing.set(documents.docID());
            }
        }
        return passing;
    }
}
