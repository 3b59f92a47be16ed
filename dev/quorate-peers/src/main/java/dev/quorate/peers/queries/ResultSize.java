package dev.quorate.peers.queries;

import static dev.quorate.peers.queries.AlternatingRounds.expect;

import dev.quorate.peers.queries.AlternatingRounds.Medians;
import dev.quorate.peers.queries.RatioLine.RatioLimit;
import java.io.IOException;
import java.util.List;

/// The bytes that the coordinator receives for a top ten, with four times the groups. Each node
/// combines its groups, so their number should not matter.
final class ResultSize {
    private static final int MORE_GROUPS = 4 * TableCluster.GROUPS;

    /// The median of several, since a retry adds a result.
    private static final int QUERIES = 21;

    private ResultSize() {}

    static List<RatioLine> run(TableCluster usual, int rows) throws IOException {
        double baseline = bytesOfTopTen(usual, rows);
        try (ScratchDirectory directory = new ScratchDirectory();
                TableCluster larger = new TableCluster(directory.path(), MORE_GROUPS)) {
            return List.of(
                    new RatioLine(
                            "result bytes of a top ten with "
                                    + MORE_GROUPS
                                    + " groups, against "
                                    + TableCluster.GROUPS,
                            RatioLine.size(rows, "rows"),
                            new Medians(bytesOfTopTen(larger, rows), baseline),
                            RatioLimit.atMost(1.2)));
        }
    }

    private static double bytesOfTopTen(TableCluster cluster, int rows) {
        SalesTable sales = cluster.sales(rows);
        double[] bytes = new double[QUERIES];
        for (int i = 0; i < QUERIES; i++) {
            long before = cluster.queries().status().resultBytes();
            expect(sales.expectedTop()).accept(sales.top(cluster.queries().withoutHedging()));
            bytes[i] = (double) (cluster.queries().status().resultBytes() - before);
        }
        return AlternatingRounds.quantile(bytes, 0.5);
    }
}
