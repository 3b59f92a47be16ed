package dev.quorate.tables.relation;

import dev.quorate.internal.node.PlanOptions;
import dev.quorate.node.Queries;
import dev.quorate.query.Formats;
import dev.quorate.query.GatherOperation;
import dev.quorate.tables.Scannable;
import dev.quorate.tables.Table;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.util.List;

/// Decides whether a query may rely on the placement of a table, to skip vShards or to join in
/// place.
public final class PlacementCheck {
    static final GatherOperation<Scannable, Table, Long> PLACED =
            GatherOperation.of(
                    "quorate.relation.placed",
                    Scannable.class,
                    Formats.of((out, table) -> table.writeTo(out), Table::read),
                    Formats.LONG,
                    (view, mask, table, _) -> view.isPlaced(table, mask) ? 1L : 0L,
                    (_, left, right) -> Math.max(left, right));

    private PlacementCheck() {}

    /// Whether all rows follow the table's placement.
    ///
    /// @param needed vShards that the query reads in any case; one of them is asked
    public static boolean holds(Queries queries, Table table, VShardSet needed) {
        return queries.with(PlanOptions.forPlanning())
                        .call(
                                new VShardId(Relation.narrow(queries, needed).vshards().next(0)),
                                PLACED,
                                table.only(List.of()))
                == 1;
    }

    /// The same plan, in which a scan that must not skip vShards reads all.
    static PlanNode widen(PlanNode node, Queries queries) {
        if (!node.has(step -> step instanceof PlanNode.Scan scan && scan.reliesOnPlacement())) {
            return node;
        }
        return node instanceof PlanNode.Scan scan && !holds(queries, scan.table(), scan.vshards())
                ? new PlanNode.Scan(scan.table(), VShardSet.ALL)
                : node.on(node.inputs().stream().map(input -> widen(input, queries)).toList());
    }
}
