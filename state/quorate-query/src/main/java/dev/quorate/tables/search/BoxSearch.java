package dev.quorate.tables.search;

import dev.quorate.internal.query.BoundedOperation;
import dev.quorate.internal.tables.LuceneFields;
import dev.quorate.query.Budget;
import dev.quorate.query.Formats;
import dev.quorate.query.GatherOperation;
import dev.quorate.tables.Indexed;
import dev.quorate.tables.RowValues;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.VShardSet;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.BooleanClause;
import org.apache.lucene.search.BooleanQuery;
import org.apache.lucene.search.BoostQuery;
import org.apache.lucene.search.CollectionStatistics;
import org.apache.lucene.search.ConstantScoreQuery;
import org.apache.lucene.search.DocIdSet;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.PhraseQuery;
import org.apache.lucene.search.PrefixQuery;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.ScoreMode;
import org.apache.lucene.search.Scorer;
import org.apache.lucene.search.TermStatistics;
import org.apache.lucene.search.Weight;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

/// The search for one page of a [SearchBox], as it travels and as a group runs it.
///
/// @param after the last hit of the page before; null on the first page, which counts the matches
/// @param counted not sent: the matches that the groups of one node have counted
record BoxSearch(
        SearchRequest request,
        List<Weighted> columns,
        TypedText text,
        BoxStatistics statistics,
        @Nullable Position after,
        AtomicInteger counted) {
    /// What a word adds that only begins with the typed one. The whole word adds its score to that.
    private static final float PREFIX_SCORE = 0.5f;

    static final GatherOperation<Indexed, BoxSearch, Found> OPERATION =
            GatherOperation.of(
                    "quorate.text.box",
                    Indexed.class,
                    Formats.of((out, search) -> search.writeTo(out), BoxSearch::read),
                    Formats.of(
                            (out, found) ->
                                    out.bytes(SearchRequest.HITS.encode(found.hits()))
                                            .i32(found.total()),
                            in -> new Found(SearchRequest.HITS.decode(in.bytes()), in.i32())),
                    (view, mask, search, budget) -> search.run(view, mask, budget),
                    (search, left, right) ->
                            new Found(
                                    Hit.merge(
                                            left.hits(),
                                            right.hits(),
                                            Hit.NEAREST_FIRST,
                                            search.request().count()),
                                    Math.min(SearchBox.TOTAL_MAX, left.total() + right.total())));

    static final BoundedOperation<Indexed, BoxSearch, Found> BOUNDED =
            new BoundedOperation<>(OPERATION);

    /// Counts the statistics in place of the given ones, and searches with them: a first page in
    /// one round.
    static final BoundedOperation<Indexed, BoxSearch, Scored> FIRST_PAGE =
            new BoundedOperation<>(
                    GatherOperation.of(
                            "quorate.text.box.first",
                            Indexed.class,
                            OPERATION.requests(),
                            Formats.of((out, page) -> page.writeTo(out), Scored::read),
                            (view, mask, search, budget) -> search.runFirst(view, mask, budget),
                            (_, left, _) -> left),
                    /* needsOneGroup= */ true);

    /// Hits, and the statistics of their scores.
    record Scored(BoxStatistics statistics, Found found) {
        void writeTo(BytesWriter out) {
            out.i32(statistics.lengths().size()).i32(statistics.frequencies().size());
            statistics.writeTo(out).bytes(OPERATION.results().encode(found));
        }

        static Scored read(BytesReader in) {
            return new Scored(
                    BoxStatistics.read(in, in.count(Float.BYTES), in.count(Integer.BYTES)),
                    OPERATION.results().decode(in.bytes()));
        }
    }

    record Weighted(String column, float weight) {}

    /// A place in the order of hits.
    record Position(float score, String key) {
        BytesWriter writeTo(BytesWriter out) {
            return out.i32(Float.floatToIntBits(score)).text(key);
        }

        static Position read(BytesReader in) {
            return new Position(Float.intBitsToFloat(in.i32()), in.text());
        }
    }

    /// @param hits with negated scores
    record Found(List<Hit> hits, int total) {}

    private void writeTo(BytesWriter out) {
        out.bytes(SearchRequest.FORMAT.encode(request));
        Formats.writeAll(
                out,
                columns,
                one -> out.text(one.column()).i32(Float.floatToIntBits(one.weight())));
        statistics.writeTo(text.writeTo(out));
        if (after != null) {
            after.writeTo(out);
        }
    }

    private static BoxSearch read(BytesReader in) {
        SearchRequest request = SearchRequest.FORMAT.decode(in.bytes());
        List<Weighted> columns =
                Formats.readAll(in, _ -> new Weighted(in.text(), Float.intBitsToFloat(in.i32())));
        TypedText text = TypedText.read(in);
        return new BoxSearch(
                request,
                columns,
                text,
                BoxStatistics.read(in, columns.size(), text.terms().size()),
                in.hasMore() ? Position.read(in) : null,
                new AtomicInteger());
    }

    /// The same search with other statistics.
    BoxSearch with(BoxStatistics others) {
        return new BoxSearch(request, columns, text, others, after, new AtomicInteger());
    }

    private <R> R inRows(Indexed group, VShardSet mask, Budget budget, SearchRequest.Step<R> step) {
        return request.inRows(
                group,
                columns.stream().map(Weighted::column).toList(),
                mask,
                budget,
                view -> {
                    view.requireReadable(request.table(), mask);
                    return step.run(view);
                });
    }

    private Found run(Indexed group, VShardSet mask, Budget budget) {
        return inRows(
                group,
                mask,
                budget,
                view -> search(view, Candidates.of(view, request, mask), budget));
    }

    private Scored runFirst(Indexed group, VShardSet mask, Budget budget) {
        return inRows(
                group,
                mask,
                budget,
                view -> {
                    Candidates candidates = Candidates.of(view, request, mask);
                    BoxStatistics own =
                            BoxStatistics.of(
                                    TextStatistics.countEach(
                                            view,
                                            candidates,
                                            columns.stream().map(this::fieldOf).toList(),
                                            text.terms(),
                                            budget));
                    return new Scored(own, with(own).search(view, candidates, budget));
                });
    }

    private Found search(Indexed view, Candidates candidates, Budget budget) throws IOException {
        Predicate<RowValues> filter =
                candidates.needRows()
                        ? request.filter().test(request.table().columns())
                        : _ -> true;
        IndexSearcher searcher = searcherOf(view.reader());
        Weight matches =
                searcher.createWeight(
                        searcher.rewrite(queryWithin(candidates.segments())),
                        ScoreMode.COMPLETE,
                        1);
        BestHits hits = new BestHits(request, budget);
        int total = 0;
        for (LeafReaderContext segment : view.reader().leaves()) {
            budget.check();
            Scorer scorer =
                    candidates.segments().get(segment.ord).iterator().cost() == 0
                            ? null
                            : matches.scorer(segment);
            total +=
                    scorer == null
                            ? 0
                            : collect(
                                    scorer,
                                    view.rows(segment, request.table()),
                                    filter,
                                    hits,
                                    budget);
        }
        return new Found(hits.finish(), total);
    }

    /// Returns how many matches it has counted.
    private int collect(
            Scorer scorer,
            Indexed.Documents row,
            Predicate<RowValues> filter,
            BestHits hits,
            Budget budget)
            throws IOException {
        DocIdSetIterator documents = scorer.iterator();
        int total = 0;
        for (int seen = 1; documents.nextDoc() != DocIdSetIterator.NO_MORE_DOCS; seen++) {
            if (seen % BestHits.ROWS_PER_CHECK == 0) {
                budget.check();
            }
            row.moveTo(documents.docID());
            float score = scorer.score();
            boolean counts = after == null && counted.get() < SearchBox.TOTAL_MAX;
            boolean isHit = hits.admits(row, -score) && follows(row, score);
            if ((counts || isHit) && filter.test(row)) {
                if (counts) {
                    counted.incrementAndGet();
                    total++;
                }
                if (isHit) {
                    hits.offer(row, -score);
                }
            }
        }
        return total;
    }

    private boolean follows(RowValues row, float score) {
        return after == null
                || score < after.score()
                || (score == after.score()
                        && String.valueOf(row.get(0)).compareTo(after.key()) > 0);
    }

    private String fieldOf(Weighted one) {
        return LuceneFields.name(request.table(), request.table().column(one.column()));
    }

    /// Each phrase must be in some column.
    private Query queryWithin(List<DocIdSet> candidates) {
        BooleanQuery.Builder all =
                new BooleanQuery.Builder()
                        .add(new DocumentsQuery(candidates), BooleanClause.Occur.FILTER);
        for (int i = 0; i < text.phrases().size(); i++) {
            BooleanQuery.Builder any = new BooleanQuery.Builder();
            for (Weighted column : columns) {
                PhraseQuery.Builder phrase = new PhraseQuery.Builder();
                for (TypedText.Term term : text.phrases().get(i)) {
                    phrase.add(
                            new Term(fieldOf(column), new BytesRef(term.text().toByteArray())),
                            term.position());
                }
                PhraseQuery whole = phrase.build();
                any.add(new BoostQuery(whole, column.weight()), BooleanClause.Occur.SHOULD);
                if (text.hasPrefix() && i == text.phrases().size() - 1) {
                    any.add(
                            new BoostQuery(
                                    new ConstantScoreQuery(new PrefixQuery(whole.getTerms()[0])),
                                    PREFIX_SCORE * column.weight()),
                            BooleanClause.Occur.SHOULD);
                }
            }
            all.add(any.build(), BooleanClause.Occur.MUST);
        }
        return all.build();
    }

    private IndexSearcher searcherOf(IndexReader reader) {
        long rows = statistics.rows();
        Map<String, CollectionStatistics> fields = new HashMap<>();
        for (int i = 0; i < columns.size(); i++) {
            String field = fieldOf(columns.get(i));
            long terms = (long) ((double) statistics.lengths().get(i) * rows);
            fields.put(field, new CollectionStatistics(field, rows, rows, terms, rows));
        }
        Map<BytesRef, TermStatistics> terms = new HashMap<>();
        for (var term : text.terms()) {
            BytesRef bytes = new BytesRef(term.toByteArray());
            int frequency = statistics.frequencies().get(terms.size());
            terms.put(bytes, new TermStatistics(bytes, frequency, frequency));
        }
        IndexSearcher searcher =
                new IndexSearcher(reader) {
                    @Override
                    public @Nullable CollectionStatistics collectionStatistics(String field) {
                        return fields.get(field);
                    }

                    @Override
                    public TermStatistics termStatistics(
                            Term term, int localRows, long localCount) {
                        return Objects.requireNonNull(terms.get(term.bytes()));
                    }
                };
        searcher.setQueryCache(null);
        return searcher;
    }
}
