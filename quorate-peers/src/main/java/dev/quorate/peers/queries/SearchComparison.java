package dev.quorate.peers.queries;

import static dev.quorate.peers.queries.AlternatingRounds.expect;
import static dev.quorate.peers.queries.AlternatingRounds.expectClose;

import dev.quorate.peers.queries.AlternatingRounds.Medians;
import dev.quorate.peers.queries.AlternatingRounds.RoundFigure;
import dev.quorate.peers.queries.LocalIndexes.LocalHit;
import dev.quorate.peers.queries.RatioLine.RatioLimit;
import dev.quorate.tables.Column;
import dev.quorate.tables.Table;
import dev.quorate.tables.search.Hit;
import dev.quorate.tables.search.Text;
import dev.quorate.tables.search.Vectors;
import dev.quorate.types.GroupId;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.lucene.util.VectorUtil;

/// The CPU time of text and HNSW searches, and the recall of HNSW, against Lucene in one process.
///
/// Quorate's time is that of all three processes, with heartbeats and garbage collection. Lucene's
/// is that of the calling thread, because its process also runs node 1.
final class SearchComparison {
    private static final int QUERIES = 100;
    private static final Table DOCUMENTS =
            Table.of(
                    "documents",
                    Column.text("text"),
                    Column.vector("vector", SearchCorpus.DIMENSIONS, Column.Search.EUCLIDEAN));

    private final TableCluster cluster;
    private final List<Integer> documents;
    private final List<float[]> vectors;
    private final List<String> texts =
            IntStream.range(0, QUERIES)
                    .mapToObj(query -> SearchCorpus.words(-1 - query, 3))
                    .toList();
    private final List<float[]> targets =
            IntStream.range(0, QUERIES).mapToObj(query -> SearchCorpus.vector(-1 - query)).toList();

    private SearchComparison(TableCluster cluster, int count) {
        this.cluster = cluster;
        documents = IntStream.range(0, count).boxed().toList();
        vectors = documents.stream().map(SearchCorpus::vector).toList();
    }

    static List<RatioLine> run(TableCluster cluster, AlternatingRounds rounds, int count)
            throws IOException {
        return new SearchComparison(cluster, count).measure(rounds);
    }

    private List<RatioLine> measure(AlternatingRounds rounds) throws IOException {
        cluster.load(
                DOCUMENTS,
                documents.stream()
                        .map(number ->
                                DOCUMENTS.row(
                                        number.toString(),
                                        SearchCorpus.text(number),
                                        vectors.get(number))));
        List<GroupId> owners = cluster.node().view().groupOfVShard();
        Collection<List<Integer>> groups =
                documents.stream()
                        .collect(
                                Collectors.groupingBy(number ->
                                        owners.get(Table.vshardOf(number.toString()).value())))
                        .values();
        String data = RatioLine.size(documents.size(), "documents");
        String vectorData = data + ", " + SearchCorpus.DIMENSIONS + " dimensions";
        String against = ", against " + groups.size() + " local indexes";
        try (LocalIndexes same = new LocalIndexes(cluster.directory().resolve("same"), groups);
                LocalIndexes one =
                        new LocalIndexes(cluster.directory().resolve("one"), List.of(documents))) {
            List<List<LocalHit>> expected = texts.stream().map(one::search).toList();
            LongSupplier threadCpu = ManagementFactory.getThreadMXBean()::getCurrentThreadCpuTime;
            Medians text =
                    rounds.compare(
                            cpuMillis(
                                    cluster::cpuNanos,
                                    query -> checkScores(search(query), expected.get(query))),
                            cpuMillis(
                                    threadCpu,
                                    query ->
                                            checkScores(
                                                    same.search(texts.get(query)),
                                                    expected.get(query))));
            Medians hnsw =
                    rounds.compare(
                            cpuMillis(
                                    cluster::cpuNanos,
                                    query -> checkCount(nearest(query), LocalIndexes.HITS)),
                            cpuMillis(
                                    threadCpu,
                                    query ->
                                            checkCount(
                                                    same.nearest(targets.get(query)),
                                                    LocalIndexes.HITS)));
            return List.of(
                    new RatioLine(
                            "CPU ms of a text search" + against, data, text, RatioLimit.atMost(2)),
                    new RatioLine(
                            "CPU ms of an HNSW search" + against,
                            vectorData,
                            hnsw,
                            RatioLimit.atMost(2)),
                    new RatioLine(
                            "HNSW recall of ten, against one index",
                            vectorData,
                            recall(one),
                            RatioLimit.atLeast(0.99)));
        }
    }

    private static RoundFigure cpuMillis(LongSupplier cpuNanos, IntConsumer search) {
        return length -> {
            long end = System.nanoTime() + length.toNanos();
            long before = cpuNanos.getAsLong();
            int count = 0;
            do {
                search.accept(count++ % QUERIES);
            } while (System.nanoTime() - end < 0);
            return (cpuNanos.getAsLong() - before) / 1e6 / count;
        };
    }

    private List<LocalHit> search(int query) {
        return Text.of(DOCUMENTS, "text")
                .search(cluster.queries(), texts.get(query), LocalIndexes.HITS)
                .stream()
                .map(SearchComparison::local)
                .toList();
    }

    /// Checks the distance of each hit.
    private List<LocalHit> nearest(int query) {
        List<LocalHit> hits =
                Vectors.of(DOCUMENTS, "vector")
                        .nearest(cluster.queries(), targets.get(query), LocalIndexes.HITS)
                        .hits()
                        .stream()
                        .map(SearchComparison::local)
                        .toList();
        hits.forEach(
                hit -> expectClose("distance", hit.score(), distance(query, hit.document()), 1e-5));
        return hits;
    }

    private static LocalHit local(Hit hit) {
        return new LocalHit(Integer.parseInt(hit.key()), (float) hit.score());
    }

    private double distance(int query, int document) {
        return Math.sqrt(VectorUtil.squareDistance(targets.get(query), vectors.get(document)));
    }

    private static void checkCount(List<LocalHit> hits, int count) {
        expect(count).accept(hits.size());
    }

    /// Compares scores only: the systems order documents with equal scores differently.
    private static void checkScores(List<LocalHit> hits, List<LocalHit> expected) {
        checkCount(hits, expected.size());
        for (int i = 0; i < hits.size(); i++) {
            expectClose("score", hits.get(i).score(), expected.get(i).score(), 1e-5);
        }
    }

    /// The share of the exact ten nearest vectors that each side finds.
    private Medians recall(LocalIndexes one) {
        long quorate = 0;
        long lucene = 0;
        for (int query = 0; query < QUERIES; query++) {
            int target = query;
            double[] distances =
                    documents.stream()
                            .mapToDouble(document -> distance(target, document))
                            .toArray();
            double tenth = Arrays.stream(distances).sorted().toArray()[LocalIndexes.HITS - 1];
            Predicate<LocalHit> isNearest = hit -> distances[hit.document()] <= tenth;
            quorate += nearest(query).stream().filter(isNearest).count();
            lucene += one.nearest(targets.get(query)).stream().filter(isNearest).count();
        }
        double all = (double) QUERIES * LocalIndexes.HITS;
        return new Medians(quorate / all, lucene / all);
    }
}
