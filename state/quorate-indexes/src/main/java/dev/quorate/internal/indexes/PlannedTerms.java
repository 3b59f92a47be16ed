package dev.quorate.internal.indexes;

import dev.quorate.query.Budget;
import java.io.IOException;
import java.util.Iterator;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.MultiBits;
import org.apache.lucene.index.MultiTerms;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.Bits;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

/// Walks the live terms of an [IndexPlan] in all segments, each once. Not thread-safe.
final class PlannedTerms {
    private static final int TERMS_PER_CHECK = 1_024;

    private final IndexPlan plan;
    private final Iterator<IndexPlan.Span> spans;
    private final TermsEnum terms;
    private final @Nullable Bits live;
    private final Budget budget;
    private IndexPlan.@Nullable Span span;
    private @Nullable PostingsEnum postings;

    /// The first term that no earlier span has taken; null before the first span, and at the end.
    private @Nullable BytesRef term;

    private boolean hasBegun;
    private int visited;

    PlannedTerms(IndexPlan plan, IndexReader reader, Budget budget) throws IOException {
        this.plan = plan;
        this.budget = budget;
        spans = plan.spans().iterator();
        Terms all = MultiTerms.getTerms(reader, plan.index.termField(plan.isDescending()));
        terms = all == null ? TermsEnum.EMPTY : all.iterator();
        live = MultiBits.getLiveDocs(reader);
    }

    /// The key of the next term; null at the end.
    @Nullable String next() throws IOException {
        while (!hasBegun || term != null) {
            if (++visited % TERMS_PER_CHECK == 0) {
                budget.check();
            }
            if (span != null && term != null && !plan.isPast(span, term)) {
                String key = isLive() ? IndexTerm.keyOf(term) : null;
                term = terms.next();
                if (key != null) {
                    return key;
                }
            } else if (spans.hasNext()) {
                span = spans.next();
                // it never goes back, so spans that overlap give a term once
                if (term == null || term.compareTo(span.from()) < 0) {
                    term =
                            terms.seekCeil(span.from()) == TermsEnum.SeekStatus.END
                                    ? null
                                    : terms.term();
                }
                hasBegun = true;
            } else {
                break;
            }
        }
        return null;
    }

    private boolean isLive() throws IOException {
        if (live == null) {
            return true;
        }
        PostingsEnum documents = terms.postings(postings, PostingsEnum.NONE);
        postings = documents;
        while (documents.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
            if (live.get(documents.docID())) {
                return true;
            }
        }
        return false;
    }
}
