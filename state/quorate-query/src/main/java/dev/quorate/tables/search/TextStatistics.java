package dev.quorate.tables.search;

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
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

/// The statistics of BM25 over the live rows within a mask. Lucene's own include deleted rows, and
/// those of vShards that another group counts.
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

    /// The statistics for several columns.
    static final GatherOperation<Indexed, List<SearchRequest>, List<List<Long>>> COUNT_EACH =
            GatherOperation.of(
                    "quorate.text.statistics.each",
                    Indexed.class,
                    listOf(SearchRequest.FORMAT),
                    listOf(COUNTS),
                    (view, mask, requests, budget) -> countEach(view, mask, requests, budget),
                    (_, left, right) ->
                            IntStream.range(0, left.size())
                                    .mapToObj(i -> sums(left.get(i), right.get(i)))
                                    .toList());

    /// By segment and field; an entry ends with its segment.
    private static final Map<IndexReader.CacheKey, Map<String, Lengths>> LENGTHS =
            Collections.synchronizedMap(new WeakHashMap<>());

    private record Totals(FixedBitSet documents, long rows, long terms) {}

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
        Totals within(FixedBitSet documents) {
            Totals known = last;
            if (known == null || known.documents() != documents) {
                long rows = 0;
                long terms = 0;
                for (int document = 0; document < lengths.length; document++) {
                    if (lengths[document] > 0 && documents.get(document)) {
                        rows++;
                        terms += lengths[document];
                    }
                }
                known = new Totals(documents, rows, terms);
                last = known;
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
    private static List<List<Long>> countEach(
            Indexed group, VShardSet mask, List<SearchRequest> requests, Budget budget) {
        List<String> columns = requests.stream().map(one -> one.column().name()).toList();
        return requests.getFirst()
                .inRows(
                        group,
                        columns,
                        mask,
                        budget,
                        view ->
                                requests.stream()
                                        .map(one -> count(view, mask, one, budget))
                                        .toList());
    }

    private static List<Long> count(
            Indexed group, VShardSet mask, SearchRequest request, Budget budget) {
        List<Bytes> words = new BytesReader(request.parameters()).list();
        long[] counts = new long[2 + words.size()];
        String field = request.field();
        try {
            Indexed view = request.in(group, mask, budget);
            for (LeafReaderContext segment : view.reader().leaves()) {
                Terms terms = segment.reader().terms(field);
                if (terms != null) {
                    Totals totals =
                            lengthsOf(segment.reader(), field, terms, budget)
                                    .within(view.documents(segment, request.table(), mask));
                    counts[0] += totals.rows();
                    counts[1] += totals.terms();
                    TermsEnum all = terms.iterator();
                    for (int i = 0; i < words.size(); i++) {
                        budget.check();
                        if (all.seekExact(new BytesRef(words.get(i).toByteArray()))) {
                            counts[2 + i] +=
                                    totals.rows() == terms.getDocCount()
                                            ? all.docFreq()
                                            : countWithin(all, totals.documents());
                        }
                    }
                }
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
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

    private static long countWithin(TermsEnum term, FixedBitSet documents) throws IOException {
        long count = 0;
        for (PostingsEnum postings = term.postings(null, PostingsEnum.NONE);
                postings.nextDoc() != DocIdSetIterator.NO_MORE_DOCS; ) {
            count += documents.get(postings.docID()) ? 1 : 0;
        }
        return count;
    }
}
