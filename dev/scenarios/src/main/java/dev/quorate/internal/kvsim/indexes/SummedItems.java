package dev.quorate.internal.kvsim.indexes;

import static dev.quorate.tables.relation.Expr.column;

import dev.quorate.internal.kvsim.entities.SimEntities;
import dev.quorate.internal.kvsim.redis.CrossSlotMix;
import dev.quorate.kvsim.EntitySimulation;
import dev.quorate.tables.Row;
import dev.quorate.tables.relation.Aggregate;
import dev.quorate.tables.relation.Expr;
import dev.quorate.tables.relation.Relation;
import java.util.List;

/// The transfers of an `IndexScenario`, and the sums that must see each of them whole (rule P7). An
/// account without a balance leaves the filter of the sums.
final class SummedItems {
    static final String OPEN = "open";

    static final List<String> ACCOUNTS =
            CrossSlotMix.TAGS.stream().map(tag -> tag + "account").toList();

    private final SimEntities program;

    SummedItems(SimEntities program) {
        this.program = program;
    }

    void transfer(EntitySimulation.Client client) {
        String from = program.random.pick(ACCOUNTS);
        String to = program.random.pick(ACCOUNTS);
        client.transact(
                List.of(from, to),
                all -> {
                    // mostly all of a balance, which stays far from the prices that other clients
                    // look for
                    long balance =
                            all.ask(IndexedItems.ITEM, from, new IndexedItems.Show())
                                    .item()
                                    .price();
                    long amount = balance == 0 ? 1 : balance;
                    return all.ask(IndexedItems.ITEM, from, new IndexedItems.Add(-amount))
                            && all.ask(IndexedItems.ITEM, to, new IndexedItems.Add(amount));
                });
    }

    void requireBalanced() {
        // the first has an index; the second needs views
        Expr filter =
                program.random.nextBoolean()
                        ? column("colour").eq(OPEN)
                        : column("notes").eq("none");
        Relation sum =
                Relation.of(IndexedItems.ITEMS.table())
                        .where(filter)
                        .aggregate(Aggregate.sum(column("price")));
        boolean[] tookLocks = {false};
        Row found =
                IndexedItems.query(
                        program,
                        node ->
                                sum.single(
                                        IndexedItems.queriesOf(node)
                                                .onReceipt(receipt ->
                                                        tookLocks[0] = receipt.tookLocks())));
        if (found.get("sum") instanceof Long total && total != 0) {
            throw program.cluster.unsafe("a sum has half of a transfer: " + total);
        }
        program.count(tookLocks[0] ? "sums under locks" : "sums without locks");
    }
}
