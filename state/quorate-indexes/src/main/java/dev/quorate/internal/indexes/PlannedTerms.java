package dev.quorate.internal.indexes;

import dev.quorate.internal.rows.engine.RowOrder;
import dev.quorate.query.Budget;
import dev.quorate.types.Bytes;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Walks the live terms of an [IndexPlan], each once. Not thread-safe.
final class PlannedTerms {
    private static final int CHUNK_MAX = 512;

    private final IndexPlan plan;
    private final LiveTerms terms;
    private final Iterator<IndexPlan.Span> spans;
    private final Budget budget;
    private IndexPlan.@Nullable Span span;
    private Iterator<RecentTerms.Term> chunk = Collections.emptyIterator();
    private int chunkTerms;

    /// Whether the span has no terms behind the chunk.
    private boolean isLastChunk = true;

    /// The last row that it has given. It never goes back, so spans that overlap give a term once.
    private @Nullable Bytes given;

    PlannedTerms(IndexPlan plan, LiveTerms terms, Budget budget) {
        this.plan = plan;
        this.terms = terms;
        this.budget = budget;
        spans = plan.spans(terms.layout()).iterator();
        chunkTerms = Math.clamp(plan.termsNeeded(), 1, CHUNK_MAX);
    }

    /// The next term; null at the end.
    RecentTerms.@Nullable Term next() {
        while (true) {
            if (span != null && chunk.hasNext()) {
                RecentTerms.Term term = chunk.next();
                if (!plan.isPast(span, term.row())) {
                    given = term.row();
                    return term;
                }
                chunk = Collections.emptyIterator();
                isLastChunk = true;
            } else if (span != null && !isLastChunk) {
                chunkTerms = Math.min(CHUNK_MAX, 2 * chunkTerms);
                read(span);
            } else if (spans.hasNext()) {
                span = spans.next();
                read(span);
            } else {
                return null;
            }
        }
    }

    private void read(IndexPlan.Span own) {
        budget.check();
        Bytes from = IndexTerm.rowOf(own.from());
        List<RecentTerms.Term> found =
                terms.reader()
                        .read(
                                given == null || Bytes.compareUnsigned(given, from) < 0
                                        ? from
                                        : RowOrder.after(given),
                                IndexTerm.rowBehind(own.through()),
                                chunkTerms);
        chunk = found.iterator();
        isLastChunk = found.size() < chunkTerms;
    }
}
