package dev.quorate.peers.queries;

import static dev.quorate.peers.queries.AlternatingRounds.expect;
import static dev.quorate.peers.queries.AlternatingRounds.expectClose;
import static dev.quorate.peers.queries.AlternatingRounds.latency;

import dev.quorate.peers.queries.RatioLine.RatioLimit;
import dev.quorate.tables.Column;
import dev.quorate.tables.Table;
import dev.quorate.tables.graph.Graph;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jgrapht.alg.scoring.PageRank;
import org.jgrapht.graph.DirectedPseudograph;

/// The time of PageRank against JGraphT. Quorate's includes reading the edges from their table;
/// JGraphT's graph is already in memory.
final class PageRankComparison {
    private static final int ITERATIONS = 20;
    private static final double DAMPING = 0.85;
    private static final int EDGES_PER_VERTEX = 10;
    private static final Table EDGES =
            Table.of("edges", Column.integer("source"), Column.integer("target"));

    private PageRankComparison() {}

    static List<RatioLine> run(TableCluster cluster, AlternatingRounds rounds, int edges) {
        DirectedPseudograph<Long, Integer> local = generate(edges);
        cluster.load(
                EDGES,
                local.edgeSet().stream()
                        .map(edge ->
                                EDGES.row(
                                        edge.toString(),
                                        local.getEdgeSource(edge),
                                        local.getEdgeTarget(edge))));
        // JGraphT refuses a tolerance of 0
        Supplier<Map<?, Double>> jgrapht =
                () -> new PageRank<>(local, DAMPING, ITERATIONS, Double.MIN_VALUE).getScores();
        Supplier<Map<?, Double>> quorate =
                () ->
                        Graph.of(EDGES, "source", "target")
                                .pageRank(cluster.queries(), List.of(), DAMPING, ITERATIONS, 0)
                                .values();
        Map<?, Double> expected = jgrapht.get();
        Consumer<Map<?, Double>> check =
                ranks -> {
                    expect(expected.size()).accept(ranks.size());
                    expected.forEach((vertex, rank) ->
                            expectClose("rank", ranks.getOrDefault(vertex, 0.0), rank, 1e-6));
                };
        return List.of(
                new RatioLine(
                        "ms of " + ITERATIONS + " PageRank iterations, against JGraphT",
                        RatioLine.size(edges, "edges, ")
                                + RatioLine.size(expected.size(), "vertices"),
                        rounds.compare(latency(0.5, quorate, check), latency(0.5, jgrapht, check)),
                        RatioLimit.atMost(3)));
    }

    /// Sources are uniform, and targets are skewed towards low numbers.
    private static DirectedPseudograph<Long, Integer> generate(int edges) {
        DirectedPseudograph<Long, Integer> graph = new DirectedPseudograph<>(Integer.class);
        SplittableRandom random = new SplittableRandom(1);
        int vertices = edges / EDGES_PER_VERTEX;
        for (int edge = 0; edge < edges; edge++) {
            long source = random.nextInt(vertices);
            long target = (long) (vertices * Math.pow(random.nextDouble(), 3));
            graph.addVertex(source);
            graph.addVertex(target);
            graph.addEdge(source, target, edge);
        }
        return graph;
    }
}
