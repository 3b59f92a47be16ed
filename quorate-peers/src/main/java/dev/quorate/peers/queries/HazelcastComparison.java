package dev.quorate.peers.queries;

import static dev.quorate.peers.queries.AlternatingRounds.expect;
import static dev.quorate.peers.queries.AlternatingRounds.rate;

import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.map.IMap;
import dev.quorate.node.Queries;
import dev.quorate.peers.queries.AlternatingRounds.Medians;
import dev.quorate.peers.queries.HazelcastSales.GroupAggregator;
import dev.quorate.peers.queries.HazelcastSales.SaleValue;
import dev.quorate.peers.queries.HazelcastSales.SumAggregator;
import dev.quorate.peers.queries.HazelcastSales.TopAggregator;
import dev.quorate.peers.queries.RatioLine.RatioLimit;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Aggregations per second with one client, against Hazelcast. Both systems keep three copies of
/// each row, and have no index.
final class HazelcastComparison {
    private static final int LOAD_ROWS = 20_000;

    private HazelcastComparison() {}

    static List<RatioLine> run(TableCluster cluster, AlternatingRounds rounds, int rows)
            throws IOException {
        SalesTable sales = cluster.sales(rows);
        try (ChildJvms children = new ChildJvms(cluster.directory().resolve("hazelcast"))) {
            HazelcastMembers members = new HazelcastMembers(children);
            children.awaitReady();
            HazelcastInstance client = members.connect();
            try {
                IMap<String, SaleValue> map = client.getMap(HazelcastMembers.MAP);
                load(map, rows);
                Queries queries = cluster.queries();
                return List.of(
                        line(
                                "sum",
                                rows,
                                compare(
                                        rounds,
                                        sales.expectedSum(),
                                        () -> sales.sum(queries),
                                        () -> map.aggregate(new SumAggregator()))),
                        line(
                                "GROUP BY",
                                rows,
                                compare(
                                        rounds,
                                        sales.expectedGroups(),
                                        () -> sales.groups(queries),
                                        () -> map.aggregate(new GroupAggregator()))),
                        line(
                                "top ten",
                                rows,
                                compare(
                                        rounds,
                                        sales.expectedTop(),
                                        () -> sales.top(queries),
                                        () -> map.aggregate(new TopAggregator()))));
            } finally {
                client.shutdown();
            }
        }
    }

    private static void load(IMap<String, SaleValue> map, int rows) {
        for (int from = 0; from < rows; from += LOAD_ROWS) {
            Map<String, SaleValue> part = new HashMap<>();
            for (int row = from; row < Math.min(rows, from + LOAD_ROWS); row++) {
                part.put(
                        SalesTable.key(row),
                        new SaleValue(SalesTable.amount(row), SalesTable.category(row)));
            }
            map.setAll(part);
        }
    }

    private static <T> Medians compare(
            AlternatingRounds rounds, T expected, Supplier<T> quorate, Supplier<T> hazelcast) {
        Consumer<T> check = expect(expected);
        return rounds.compare(rate(quorate, check), rate(hazelcast, check));
    }

    private static RatioLine line(String query, int rows, Medians figures) {
        return new RatioLine(
                query + " per second, against Hazelcast",
                RatioLine.size(rows, "rows"),
                figures,
                RatioLimit.atLeast(2),
                RatioLimit.AHEAD);
    }
}
