package dev.quorate.peers.queries;

import static dev.quorate.peers.queries.AlternatingRounds.expect;
import static dev.quorate.peers.queries.AlternatingRounds.latency;

import dev.quorate.api.ReadLevel;
import dev.quorate.peers.queries.AlternatingRounds.RoundFigure;
import dev.quorate.peers.queries.RatioLine.RatioLimit;
import dev.quorate.tables.relation.Aggregate;
import dev.quorate.tables.relation.Expr;
import dev.quorate.tables.relation.JoinKind;
import dev.quorate.tables.relation.Relation;
import java.util.List;
import java.util.function.IntFunction;

/// The time of a GROUP BY and of a shuffle join, against the same query of a tenth of the rows.
final class RowScaling {
    private static final RatioLimit LINEAR = RatioLimit.atMost(12);

    private RowScaling() {}

    static List<RatioLine> run(TableCluster cluster, AlternatingRounds rounds, int rows) {
        return List.of(
                line("GROUP BY", rounds, rows, size -> grouping(cluster, size)),
                line("shuffle join", rounds, rows / 10, size -> join(cluster, size)));
    }

    private static RatioLine line(
            String query, AlternatingRounds rounds, int rows, IntFunction<RoundFigure> side) {
        return new RatioLine(
                "ms of a " + query + ", against a tenth of the rows",
                RatioLine.size(rows, "against ") + RatioLine.size(rows / 10, "rows"),
                rounds.compare(side.apply(rows), side.apply(rows / 10)),
                LINEAR,
                LINEAR);
    }

    private static RoundFigure grouping(TableCluster cluster, int rows) {
        SalesTable sales = cluster.sales(rows);
        return latency(0.5, () -> sales.groups(cluster.queries()), expect(sales.expectedGroups()));
    }

    /// Joins the table with itself on its unique amounts. A right join is never broadcast, so both
    /// sizes shuffle both sides. At this level it does not wait for the pause between snapshots.
    private static RoundFigure join(TableCluster cluster, int rows) {
        SalesTable sales = cluster.sales(rows);
        Relation all = Relation.of(sales.table());
        Relation sum =
                all.as("a")
                        .join(JoinKind.RIGHT, all.as("b"), "a.amount", "b.amount")
                        .where(Expr.column("a.category").eq(Expr.column("b.category")))
                        .aggregate(Aggregate.sum(Expr.column("a.amount")));
        return latency(
                0.5,
                () -> sum.single(cluster.queries().level(ReadLevel.LEASE)).getLong("sum"),
                expect(sales.expectedSum()));
    }
}
