package dev.quorate.tables.search;

import java.io.IOException;
import java.util.List;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.search.ConstantScoreScorer;
import org.apache.lucene.search.ConstantScoreWeight;
import org.apache.lucene.search.DocIdSet;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.Query;
import org.apache.lucene.search.QueryVisitor;
import org.apache.lucene.search.ScoreMode;
import org.apache.lucene.search.ScorerSupplier;
import org.apache.lucene.search.Weight;
import org.jspecify.annotations.Nullable;

/// Matches given documents in each segment of one reader.
final class DocumentsQuery extends Query {
    private final List<DocIdSet> segments;

    DocumentsQuery(List<DocIdSet> segments) {
        this.segments = segments;
    }

    @Override
    public Weight createWeight(IndexSearcher searcher, ScoreMode mode, float boost) {
        return new ConstantScoreWeight(this, boost) {
            @Override
            public ScorerSupplier scorerSupplier(LeafReaderContext segment) throws IOException {
                return new Weight.DefaultScorerSupplier(
                        new ConstantScoreScorer(
                                score(), mode, segments.get(segment.ord).iterator()));
            }

            @Override
            public boolean isCacheable(LeafReaderContext segment) {
                return false;
            }
        };
    }

    @Override
    public void visit(QueryVisitor visitor) {
        visitor.visitLeaf(this);
    }

    @Override
    public String toString(String field) {
        return "given documents";
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DocumentsQuery that && segments.equals(that.segments);
    }

    @Override
    public int hashCode() {
        return segments.size();
    }
}
