package dev.quorate.tables.search;

import dev.quorate.node.Queries;
import dev.quorate.query.Budget;
import dev.quorate.tables.Column;
import dev.quorate.tables.Indexed;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.LuceneFields;
import dev.quorate.tables.RowValues;
import dev.quorate.tables.Table;
import dev.quorate.tables.relation.Expr;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.VShardSet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.tokenattributes.CharTermAttribute;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.Term;
import org.apache.lucene.search.BooleanClause;
import org.apache.lucene.search.BooleanQuery;
import org.apache.lucene.search.BoostQuery;
import org.apache.lucene.search.CollectionStatistics;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.LeafCollector;
import org.apache.lucene.search.Scorable;
import org.apache.lucene.search.ScoreMode;
import org.apache.lucene.search.ScorerSupplier;
import org.apache.lucene.search.TermQuery;
import org.apache.lucene.search.TermStatistics;
import org.apache.lucene.search.Weight;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

/// Searches a text column by BM25. A first round counts statistics, and a second one scores on the
/// same views, so the scores are those of one fresh index of all rows. Immutable.
public final class Text {
    private static final int WORDS_MAX = 1_000;

    /// Its scores are negated, so that the best hit has the lowest one.
    static final SearchOperation<Indexed> SCORE =
            new SearchOperation<>("quorate.text.score", Indexed.class, Text::score);

    private final Selection selection;

    private Text(Selection selection) {
        this.selection = selection;
    }

    /// Searches this column.
    public static Text of(Table table, String column) {
        return new Text(Selection.of(table, column, Column.Search.WORDS, Column.Search.ENGLISH));
    }

    /// Returns only rows for which a condition holds; the statistics still cover all rows.
    public Text where(Expr condition) {
        return new Text(selection.where(condition));
    }

    /// Returns these columns, besides the key.
    public Text fetch(String... columns) {
        return new Text(selection.fetch(columns));
    }

    /// The best rows with any word of a text; among equal scores the lowest key first.
    public List<Hit> search(Queries queries, String text, int count) {
        Selection.requireCount(count);
        Map<Bytes, Integer> words = analyze(text);
        InvalidInput.requireRange("different words", words.size(), 0, WORDS_MAX);
        List<Bytes> terms = List.copyOf(words.keySet());
        selection.filter().requireSupported(queries);
        List<Hit> negated =
                SCORE.ask(
                        queries,
                        "quorate.text",
                        job -> {
                            List<Long> counts =
                                    job.gather(
                                            TextStatistics.COUNT,
                                            selection.request(
                                                    count, new BytesWriter().list(terms).finish()));
                            BytesWriter out =
                                    new BytesWriter().i64(counts.get(0)).i64(counts.get(1));
                            for (int i = 0; i < terms.size(); i++) {
                                if (counts.get(2 + i) > 0) {
                                    out.bytes(terms.get(i))
                                            .i64(counts.get(2 + i))
                                            .i32(words.getOrDefault(terms.get(i), 1));
                                }
                            }
                            return selection.request(count, out.finish());
                        });
        return negated.stream().map(hit -> new Hit(hit.row(), -hit.score())).toList();
    }

    /// The terms of a text, and how often each occurs.
    private Map<Bytes, Integer> analyze(String text) {
        Map<Bytes, Integer> words = new LinkedHashMap<>();
        try (TokenStream tokens =
                LuceneFields.ANALYZER.tokenStream(
                        LuceneFields.name(selection.table(), selection.column()), text)) {
            CharTermAttribute term = tokens.addAttribute(CharTermAttribute.class);
            tokens.reset();
            while (tokens.incrementToken()) {
                words.merge(Bytes.utf8(term.toString()), 1, Integer::sum);
            }
            tokens.end();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return words;
    }

    private static void score(
            Indexed view, VShardSet mask, SearchRequest request, BestHits hits, Budget budget)
            throws IOException {
        BytesReader in = new BytesReader(request.parameters());
        long rows = in.i64();
        long terms = in.i64();
        Map<Term, Long> frequencies = new HashMap<>();
        BooleanQuery.Builder any = new BooleanQuery.Builder();
        while (in.hasMore()) {
            Term term = new Term(request.field(), new BytesRef(in.bytes().toByteArray()));
            frequencies.put(term, in.i64());
            any.add(
                    new BoostQuery(new TermQuery(term), (float) in.i32()),
                    BooleanClause.Occur.SHOULD);
        }
        IndexSearcher searcher =
                new IndexSearcher(view.reader()) {
                    @Override
                    public CollectionStatistics collectionStatistics(String field) {
                        return new CollectionStatistics(field, rows, rows, terms, rows);
                    }

                    @Override
                    public TermStatistics termStatistics(
                            Term term, int localRows, long localCount) {
                        long frequency = frequencies.getOrDefault(term, 1L);
                        return new TermStatistics(term.bytes(), frequency, frequency);
                    }
                };
        Weight weight =
                searcher.createWeight(searcher.rewrite(any.build()), ScoreMode.TOP_SCORES, 1);
        Predicate<RowValues> filter = request.filter().test(request.table().columns());
        for (LeafReaderContext segment : view.reader().leaves()) {
            budget.check();
            ScorerSupplier matches = weight.scorerSupplier(segment);
            if (matches != null) {
                matches.setTopLevelScoringClause();
                matches.bulkScorer()
                        .score(
                                new Scoring(
                                        view.rows(segment, request.table()), filter, hits, budget),
                                view.documents(segment, request.table(), mask),
                                0,
                                DocIdSetIterator.NO_MORE_DOCS);
            }
        }
    }

    private static final class Scoring implements LeafCollector {
        private final Indexed.Documents row;
        private final Predicate<RowValues> filter;
        private final BestHits hits;
        private final Budget budget;
        private @Nullable Scorable scorer;
        private float least;
        private int count;

        Scoring(Indexed.Documents row, Predicate<RowValues> filter, BestHits hits, Budget budget) {
            this.row = row;
            this.filter = filter;
            this.hits = hits;
            this.budget = budget;
        }

        @Override
        public void setScorer(Scorable next) {
            scorer = next;
        }

        @Override
        public void collect(int document) throws IOException {
            Scorable scores = Objects.requireNonNull(scorer);
            if (++count % BestHits.ROWS_PER_CHECK == 0) {
                budget.check();
            }
            row.moveTo(document);
            if (filter.test(row)) {
                hits.offer(row, -scores.score());
            }
            if (-hits.worst() > least) {
                least = (float) -hits.worst();
                scores.setMinCompetitiveScore(least);
            }
        }
    }
}
