package dev.quorate.tables.search;

import dev.quorate.query.Budget;
import dev.quorate.tables.ColumnRanges;
import dev.quorate.tables.Indexed;
import dev.quorate.tables.RowValues;
import dev.quorate.types.BytesReader;
import dev.quorate.types.VShardSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.NumericDocValues;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.Term;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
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
import org.apache.lucene.search.similarities.Similarity.SimScorer;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

/// Scores the rows of one group by BM25, with the MaxScore algorithm (ADR 49). A term is
/// *essential* unless a row with only that term and weaker ones must stay below the threshold. Only
/// rows with an essential term are candidates.
final class TextScorer {
    /// With more candidates in a segment, Lucene's scorer is worth its setup: it skips blocks.
    private static final int CANDIDATES_MAX = 1_024;

    /// Covers the rounding of a sum of scores to `float`.
    private static final double ROUNDING = 1 + 1e-6;

    /// A term of the query.
    ///
    /// @param boost how often the query has it
    private record Word(TermStatistics statistics, int boost, SimScorer scorer) {
        float scoreMax() {
            return scorer.score(Float.MAX_VALUE, 1);
        }
    }

    private final Indexed view;
    private final SearchRequest request;
    private final BestHits hits;
    private final Budget budget;
    private final Predicate<RowValues> filter;
    private final List<ColumnRanges> ranges;
    private final CollectionStatistics collection;

    /// The strongest first.
    private final List<Word> words = new ArrayList<>();

    /// The highest sum of the scores of the words from each position on.
    private final double[] restMax;

    private TextScorer(Indexed view, SearchRequest request, BestHits hits, Budget budget) {
        this.view = view;
        this.request = request;
        this.hits = hits;
        this.budget = budget;
        filter = request.filter().test(request.table().columns());
        ranges = request.ranges();
        BytesReader in = new BytesReader(request.parameters());
        long rows = in.i64();
        collection = new CollectionStatistics(request.field(), rows, rows, in.i64(), rows);
        while (in.hasMore()) {
            BytesRef term = new BytesRef(in.bytes().toByteArray());
            long frequency = in.i64();
            TermStatistics statistics = new TermStatistics(term, frequency, frequency);
            int boost = in.i32();
            SimScorer scorer =
                    IndexSearcher.getDefaultSimilarity()
                            .scorer((float) boost, collection, statistics);
            words.add(new Word(statistics, boost, scorer));
        }
        words.sort(Comparator.comparingDouble(Word::scoreMax).reversed());
        restMax = new double[words.size() + 1];
        for (int i = words.size() - 1; i >= 0; i--) {
            restMax[i] = restMax[i + 1] + words.get(i).scoreMax();
        }
    }

    /// Offers the rows that may be hits, with negated scores.
    static void score(
            Indexed view, VShardSet mask, SearchRequest request, BestHits hits, Budget budget)
            throws IOException {
        // Lucene refuses the statistics of a column without any term
        if (new BytesReader(request.parameters()).i64() == 0) {
            return;
        }
        TextScorer scorer = new TextScorer(view, request, hits, budget);
        for (LeafReaderContext segment : view.reader().leaves()) {
            Terms terms = segment.reader().terms(scorer.collection.field());
            if (terms != null) {
                budget.check();
                scorer.new SegmentSearch(segment, terms.iterator(), mask).run();
            }
        }
    }

    private boolean isCompetitive(double scoreMax) {
        return scoreMax * ROUNDING >= request.top().threshold();
    }

    /// The search in one segment. It looks a term up only when its postings are needed.
    private final class SegmentSearch implements LeafCollector {
        private final LeafReaderContext segment;
        private final TermsEnum terms;
        private final VShardSet mask;

        /// Of the words that were looked up, in order; null if the segment lacks the word.
        private final List<@Nullable PostingsEnum> postings = new ArrayList<>();

        private Indexed.@Nullable Documents row;
        private @Nullable Scorable bulk;
        private float bulkThreshold;
        private int collected;

        SegmentSearch(LeafReaderContext segment, TermsEnum terms, VShardSet mask) {
            this.segment = segment;
            this.terms = terms;
            this.mask = mask;
        }

        void run() throws IOException {
            List<PostingsEnum> essential = new ArrayList<>();
            long candidates = 0;
            for (int i = 0; i < words.size() && isCompetitive(restMax[i]); i++) {
                PostingsEnum rows = postingsOf(i);
                if (rows != null) {
                    essential.add(rows);
                    candidates += rows.cost();
                }
                if (candidates > CANDIDATES_MAX) {
                    scoreInBulk(view.candidates(segment, request.table(), mask, ranges));
                    return;
                }
            }
            if (candidates > 0) {
                scoreEach(essential, view.candidates(segment, request.table(), mask, ranges));
            }
        }

        private @Nullable PostingsEnum postingsOf(int word) throws IOException {
            if (word == postings.size()) {
                postings.add(
                        terms.seekExact(words.get(word).statistics().term())
                                ? terms.postings(null, PostingsEnum.FREQS)
                                : null);
            }
            return postings.get(word);
        }

        private void scoreEach(List<PostingsEnum> essential, FixedBitSet documents)
                throws IOException {
            NumericDocValues norms = segment.reader().getNormValues(collection.field());
            for (int document = first(essential, 0);
                    document != DocIdSetIterator.NO_MORE_DOCS;
                    document = first(essential, document + 1)) {
                if (documents.get(document)) {
                    long norm =
                            norms != null && norms.advanceExact(document) ? norms.longValue() : 1;
                    scoreOne(document, norm);
                }
            }
        }

        /// The first document from `least` on in any of the postings.
        private static int first(List<PostingsEnum> all, int least) throws IOException {
            int first = DocIdSetIterator.NO_MORE_DOCS;
            for (PostingsEnum rows : all) {
                first = Math.min(first, rows.docID() < least ? rows.nextDoc() : rows.docID());
            }
            return first;
        }

        /// Adds in `double`, as Lucene does.
        private void scoreOne(int document, long norm) throws IOException {
            double sum = 0;
            for (int i = 0; i < words.size(); i++) {
                if (!isCompetitive(sum + restMax[i])) {
                    return;
                }
                PostingsEnum rows = postingsOf(i);
                if (rows != null
                        && (rows.docID() < document ? rows.advance(document) : rows.docID())
                                == document) {
                    sum += words.get(i).scorer().score((float) rows.freq(), norm);
                }
            }
            offer(document, (float) sum);
        }

        private void offer(int document, float score) throws IOException {
            if (score >= request.top().threshold()) {
                if (row == null) {
                    row = view.rows(segment, request.table());
                }
                row.moveTo(document);
                if (hits.admits(row, -score) && filter.test(row)) {
                    hits.offer(row, -score);
                    request.top().add(score);
                }
            }
        }

        private void scoreInBulk(FixedBitSet documents) throws IOException {
            Map<BytesRef, TermStatistics> statistics = new HashMap<>();
            BooleanQuery.Builder any = new BooleanQuery.Builder();
            for (Word word : words) {
                BytesRef term = word.statistics().term();
                statistics.put(term, word.statistics());
                any.add(
                        new BoostQuery(
                                new TermQuery(new Term(collection.field(), term)),
                                (float) word.boost()),
                        BooleanClause.Occur.SHOULD);
            }
            IndexSearcher searcher =
                    new IndexSearcher(segment.reader()) {
                        @Override
                        public CollectionStatistics collectionStatistics(String field) {
                            return collection;
                        }

                        @Override
                        public TermStatistics termStatistics(
                                Term term, int localRows, long localCount) {
                            return Objects.requireNonNull(statistics.get(term.bytes()));
                        }
                    };
            ScorerSupplier matches =
                    searcher.createWeight(searcher.rewrite(any.build()), ScoreMode.TOP_SCORES, 1)
                            .scorerSupplier(segment.reader().getContext());
            matches.setTopLevelScoringClause();
            matches.bulkScorer().score(this, documents, 0, DocIdSetIterator.NO_MORE_DOCS);
        }

        @Override
        public void setScorer(Scorable next) throws IOException {
            bulk = next;
            bulkThreshold = request.top().threshold();
            next.setMinCompetitiveScore(bulkThreshold);
        }

        @Override
        public void collect(int document) throws IOException {
            Scorable scores = Objects.requireNonNull(bulk);
            if (++collected % BestHits.ROWS_PER_CHECK == 0) {
                budget.check();
            }
            offer(document, scores.score());
            if (request.top().threshold() > bulkThreshold) {
                setScorer(scores);
            }
        }
    }
}
