package dev.quorate.tables.search;

import dev.quorate.internal.query.BoundedOperation;
import dev.quorate.query.Budget;
import dev.quorate.query.Formats;
import dev.quorate.query.GatherOperation;
import dev.quorate.service.Codec;
import dev.quorate.tables.Indexed;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.VShardSet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.index.PostingsEnum;
import org.apache.lucene.index.Terms;
import org.apache.lucene.index.TermsEnum;
import org.apache.lucene.search.ConjunctionUtils;
import org.apache.lucene.search.DocIdSet;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.BitSetIterator;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

/// The statistics of BM25 over the live rows within a mask and a filter. Lucene's own include
/// deleted rows, those of vShards that another group counts, and those of other tenants (rule P5).
final class TextStatistics {
    private static final Codec<List<Long>> COUNTS =
            Formats.of(
                    (out, counts) -> Formats.writeAll(out, counts, out::i64),
                    in -> Formats.readAll(in, BytesReader::i64));

    /// The rows with any term, all their terms, and then the rows with each term of the query.
    static final GatherOperation<Indexed, SearchRequest, List<Long>> COUNT =
            GatherOperation.of(
                    "quorate.text.statistics",
                    Indexed.class,
                    SearchRequest.FORMAT,
                    COUNTS,
                    TextStatistics::count,
                    (_, left, right) -> sums(left, right));

    /// The statistics of a search box for each of its columns; see [#countEach].
    static final GatherOperation<Indexed, List<SearchRequest>, List<List<Long>>> COUNT_EACH =
            GatherOperation.of(
                    "quorate.text.statistics.each",
                    Indexed.class,
                    listOf(SearchRequest.FORMAT),
                    listOf(COUNTS),
                    TextStatistics::countInRows,
                    (_, left, right) ->
                            IntStream.range(0, left.size())
                                    .mapToObj(i -> sums(left.get(i), right.get(i)))
                                    .toList());

    static final BoundedOperation<Indexed, List<SearchRequest>, List<List<Long>>> BOUNDED =
            new BoundedOperation<>(COUNT_EACH);

    /// By segment and field; an entry ends with its segment.
    private static final Map<IndexReader.CacheKey, Map<String, Lengths>> LENGTHS =
            Collections.synchronizedMap(new WeakHashMap<>());

    private record Totals(@Nullable FixedBitSet documents, long rows, long terms) {}

    /// The number of terms in each document of a segment; Lucene's norms are rounded.
    private static final class Lengths {
        private final int[] lengths;
        private volatile @Nullable Totals last;

        Lengths(LeafReader segment, Terms terms, Budget budget) throws IOException {
            lengths = new int[segment.maxDoc()];
            TermsEnum all = terms.iterator();
            PostingsEnum postings = null;
            for (int count = 1; all.next() != null; count++) {
                postings = all.postings(postings, PostingsEnum.FREQS);
                while (postings.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
                    lengths[postings.docID()] += postings.freq();
                }
                if (count % BestHits.ROWS_PER_CHECK == 0) {
                    budget.check();
                }
            }
        }

        @SuppressWarnings("ReferenceEquality") // comparing the bits would cost as much as counting
        Totals within(DocIdSet documents) throws IOException {
            FixedBitSet bits = BitSetIterator.getFixedBitSetOrNull(documents.iterator());
            Totals known = last;
            if (known == null || known.documents() != bits) {
                long rows = 0;
                long terms = 0;
                for (DocIdSetIterator all = documents.iterator();
                        all.nextDoc() != DocIdSetIterator.NO_MORE_DOCS; ) {
                    rows += lengths[all.docID()] > 0 ? 1 : 0;
                    terms += lengths[all.docID()];
                }
                known = new Totals(bits, rows, terms);
                last = bits == null ? last : known;
            }
            return known;
        }
    }

    private TextStatistics() {}

    private static <T> Codec<List<T>> listOf(Codec<T> items) {
        return Formats.of(
                (out, all) -> out.list(all.stream().map(items::encode).toList()),
                in -> in.list().stream().map(items::decode).toList());
    }

    private static List<Long> sums(List<Long> left, List<Long> right) {
        return IntStream.range(0, left.size()).mapToObj(i -> left.get(i) + right.get(i)).toList();
    }

    /// The requests differ only in their columns.
    private static List<List<Long>> countInRows(
            Indexed group, VShardSet mask, List<SearchRequest> requests, Budget budget) {
        SearchRequest first = requests.getFirst();
        return first.inRows(
                group,
                requests.stream().map(one -> one.column().name()).toList(),
                mask,
                budget,
                view ->
                        countEach(
                                view,
                                Candidates.of(view, first, mask),
                                requests.stream().map(SearchRequest::field).toList(),
                                new BytesReader(first.parameters()).list(),
                                budget));
    }

    /// The statistics of a search box. It counts nothing if that would need all rows that may pass
    /// its filter: its hits have all words, so the statistics matter little.
    static List<List<Long>> countEach(
            Indexed view,
            Candidates candidates,
            List<String> fields,
            List<Bytes> words,
            Budget budget)
            throws IOException {
        List<List<Long>> all = new ArrayList<>();
        for (String field : fields) {
            all.add(
                    candidates.areDecided()
                            ? count(view, candidates, field, words, budget)
                            : Collections.nCopies(2 + words.size(), 0L));
        }
        return all;
    }

    private static List<Long> count(
            Indexed group, VShardSet mask, SearchRequest request, Budget budget) {
        try {
            Indexed view = request.in(group, mask, budget);
            return count(
                    view,
                    Candidates.of(view, request, mask).decided(view, request, budget),
                    request.field(),
                    new BytesReader(request.parameters()).list(),
                    budget);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static List<Long> count(
            Indexed view, Candidates candidates, String field, List<Bytes> words, Budget budget)
            throws IOException {
        long[] counts = new long[2 + words.size()];
        for (LeafReaderContext segment : view.reader().leaves()) {
            DocIdSet documents = candidates.segments().get(segment.ord);
            Terms terms = segment.reader().terms(field);
            if (terms != null && documents.iterator().cost() > 0) {
                Totals totals = lengthsOf(segment.reader(), field, terms, budget).within(documents);
                counts[0] += totals.rows();
                counts[1] += totals.terms();
                TermsEnum all = terms.iterator();
                for (int i = 0; i < words.size(); i++) {
                    budget.check();
                    if (all.seekExact(new BytesRef(words.get(i).toByteArray()))) {
                        counts[2 + i] +=
                                totals.rows() == terms.getDocCount()
                                        ? all.docFreq()
                                        : countWithin(all, documents);
                    }
                }
            }
        }
        return Arrays.stream(counts).boxed().toList();
    }

    private static Lengths lengthsOf(LeafReader segment, String field, Terms terms, Budget budget)
            throws IOException {
        IndexReader.CacheHelper core = segment.getCoreCacheHelper();
        Map<String, Lengths> fields =
                core == null
                        ? new HashMap<>()
                        : LENGTHS.computeIfAbsent(core.getKey(), _ -> new ConcurrentHashMap<>());
        Lengths lengths = fields.get(field);
        if (lengths == null) {
            lengths = new Lengths(segment, terms, budget); // without a lock, since it may yield
            fields.put(field, lengths);
        }
        return lengths;
    }

    private static long countWithin(TermsEnum term, DocIdSet documents) throws IOException {
        long count = 0;
        DocIdSetIterator both =
                ConjunctionUtils.intersectIterators(
                        List.of(term.postings(null, PostingsEnum.NONE), documents.iterator()));
        while (both.nextDoc() != DocIdSetIterator.NO_MORE_DOCS) {
            count++;
        }
        return count;
    }
}
