package dev.quorate.tables.search;

import dev.quorate.node.Queries;
import dev.quorate.query.Budget;
import dev.quorate.tables.Column;
import dev.quorate.tables.Indexed;
import dev.quorate.tables.RowValues;
import dev.quorate.tables.ScanFilter;
import dev.quorate.tables.Scannable;
import dev.quorate.tables.Table;
import dev.quorate.tables.Values;
import dev.quorate.tables.relation.Expr;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.VShardSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.KnnFloatVectorQuery;
import org.apache.lucene.search.ScoreDoc;
import org.apache.lucene.util.FixedBitSet;

/// Finds the nearest vectors, by the metric of their column. The filter and the mask apply during
/// the search, so each group returns as many hits as were asked for. Immutable.
public final class Vectors {
    private static final int CANDIDATES = 64;

    /// Candidates beyond the requested hits show whether the scores separate these from other rows.
    private static final int SPARE_CANDIDATES = 16;

    /// Lucene's scores are floats; closer ones than this may differ only by rounding.
    private static final int SCORE_ERROR_ULPS = 64;

    static final SearchOperation<Scannable> EXACT =
            new SearchOperation<>("quorate.vectors.exact", Scannable.class, Vectors::scan);
    static final SearchOperation<Indexed> HNSW =
            SearchOperation.indexed("quorate.vectors.hnsw", Vectors::walk);

    /// Hits from HNSW graphs. Their distances are exact, but nearer rows may be missing, and
    /// replicas may find different ones.
    public record Approximate(List<Hit> hits) {}

    private final Selection selection;
    private final int candidates;

    private Vectors(Selection selection, int candidates) {
        this.selection = selection;
        this.candidates = candidates;
    }

    /// Searches this column.
    public static Vectors of(Table table, String column) {
        return new Vectors(
                Selection.of(
                        table,
                        column,
                        Column.Search.EUCLIDEAN,
                        Column.Search.COSINE,
                        Column.Search.DOT_PRODUCT),
                CANDIDATES);
    }

    /// Searches only the rows for which a condition holds.
    public Vectors where(Expr condition) {
        return new Vectors(selection.where(condition), candidates);
    }

    /// Returns these columns, besides the key.
    public Vectors fetch(String... columns) {
        return new Vectors(selection.fetch(columns), candidates);
    }

    /// How many candidates each graph keeps, instead of 64: more find more of the nearest rows.
    public Vectors candidates(int count) {
        return new Vectors(selection, Selection.requireCount(count));
    }

    /// The nearest rows, by comparing all of them.
    public List<Hit> exact(Queries queries, float[] vector, int count) {
        return EXACT.ask(queries, request(vector, count));
    }

    /// The nearest rows that the HNSW graphs find.
    ///
    /// Where vectors are too close for the 32-bit scores of the index, all rows are compared.
    public Approximate nearest(Queries queries, float[] vector, int count) {
        return new Approximate(HNSW.ask(queries, request(vector, count)));
    }

    private SearchRequest request(float[] vector, int count) {
        return selection.request(
                Selection.requireCount(count),
                Values.write(new BytesWriter(), selection.column().accept(vector))
                        .i32(candidates)
                        .finish());
    }

    /// The distance of two vectors of one length; see [Column.Search].
    public static double distance(Column.Search metric, float[] left, float[] right) {
        double product = 0;
        double leftSquare = 0;
        double rightSquare = 0;
        double difference = 0;
        for (int i = 0; i < left.length; i++) {
            double a = left[i];
            double b = right[i];
            product += a * b;
            leftSquare += a * a;
            rightSquare += b * b;
            difference += (a - b) * (a - b);
        }
        return switch (metric) {
            case EUCLIDEAN -> Math.sqrt(difference);
            case COSINE -> 1 - product / Math.sqrt(leftSquare * rightSquare);
            case DOT_PRODUCT -> -product;
            case NONE, WORDS, ENGLISH, FOLDED, BOXES ->
                    throw new IllegalArgumentException(metric + " is no metric");
        };
    }

    private static void offer(RowValues row, float[] target, SearchRequest request, BestHits hits) {
        if (row.get(request.position()) instanceof float[] vector) {
            hits.offer(row, distance(request.column().search(), target, vector));
        }
    }

    private static void scan(
            Scannable view, VShardSet mask, SearchRequest request, BestHits hits, Budget budget) {
        float[] target =
                (float[])
                        Objects.requireNonNull(Values.read(new BytesReader(request.parameters())));
        Predicate<RowValues> filter = request.filter().test(request.table().columns());
        for (Scannable.Cursor row =
                        view.scan(request.table(), mask, ScanFilter.NONE, request.ranges(), budget);
                row.next(); ) {
            if (filter.test(row)) {
                offer(row, target, request, hits);
            }
        }
    }

    private static void walk(
            Indexed view, VShardSet mask, SearchRequest request, BestHits hits, Budget budget)
            throws IOException {
        BytesReader in = new BytesReader(request.parameters());
        float[] target = (float[]) Objects.requireNonNull(Values.read(in));
        int candidates = Math.max(request.count() + SPARE_CANDIDATES, in.i32());
        List<LeafReaderContext> segments = view.reader().leaves();
        List<FixedBitSet> eligible = new ArrayList<>();
        for (LeafReaderContext segment : segments) {
            eligible.add(request.eligible(view, segment, mask, budget));
        }
        IndexSearcher searcher = new IndexSearcher(view.reader());
        searcher.setQueryCache(null);
        boolean isAll =
                eligible.stream().mapToLong(FixedBitSet::cardinality).sum()
                        == view.reader().numDocs();
        ScoreDoc[] found =
                searcher.search(
                                new KnnFloatVectorQuery(
                                        request.field(),
                                        target,
                                        candidates,
                                        isAll
                                                ? null
                                                : new DocumentsQuery(
                                                        eligible.stream()
                                                                .map(Candidates::setOf)
                                                                .toList())),
                                candidates)
                        .scoreDocs;
        boolean isRanked =
                found.length == candidates
                        && differ(found[request.count() - 1], found[candidates - 1]);
        // exact distances decide: among the candidates, or among all rows if the scores cannot rank
        // them
        int[] close = Arrays.stream(found).mapToInt(hit -> hit.doc).sorted().toArray();
        for (LeafReaderContext segment : segments) {
            FixedBitSet documents = eligible.get(segment.ord);
            Indexed.Documents row = view.rows(segment, request.table());
            IntStream compared =
                    isRanked
                            ? Arrays.stream(close)
                                    .map(document -> document - segment.docBase)
                                    .filter(document ->
                                            document >= 0 && document < documents.length())
                            : IntStream.range(0, documents.length()).filter(documents::get);
            compared.forEach(document -> {
                row.moveTo(document);
                offer(row, target, request, hits);
            });
        }
    }

    private static boolean differ(ScoreDoc better, ScoreDoc worse) {
        return better.score - worse.score > SCORE_ERROR_ULPS * Math.ulp(better.score);
    }
}
