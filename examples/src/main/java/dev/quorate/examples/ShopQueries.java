package dev.quorate.examples;

import static dev.quorate.tables.relation.Aggregate.count;
import static dev.quorate.tables.relation.Aggregate.sum;
import static dev.quorate.tables.relation.Expr.column;
import static dev.quorate.tables.relation.SortKey.ascending;
import static dev.quorate.tables.relation.SortKey.descending;

import dev.quorate.examples.Shop.Order;
import dev.quorate.examples.Shop.Stock;
import dev.quorate.indexes.EntityTable;
import dev.quorate.node.Queries;
import dev.quorate.tables.Column;
import dev.quorate.tables.Row;
import dev.quorate.tables.relation.JoinKind;
import dev.quorate.tables.relation.Relation;
import dev.quorate.tables.search.Hit;
import dev.quorate.tables.search.Text;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The queries of the [Shop].
///
/// Commands: `card CARD`, `list`, `search WORDS` and `report`.
final class ShopQueries {
    static final EntityTable<Order> ORDERS =
            EntityTable.of(
                            Shop.ORDER,
                            Column.string("stage"),
                            Column.string("item"),
                            Column.string("card"))
                    .indexed("card");

    static final EntityTable<Stock> ITEMS =
            EntityTable.of(
                            Shop.STOCK,
                            Column.integer("count"),
                            Column.integer("price"),
                            Column.englishText("description"))
                    .indexed("description");

    private static final int PAGE_ROWS = 20;

    private ShopQueries() {}

    static List<Map.Entry<String, Order>> ordersOf(Queries all, String card) {
        return ORDERS.entriesOf(
                ORDERS.records().where(column("card").eq(card)).limit(100).list(all));
    }

    static List<Row> cheapest(Queries all, Optional<Row> last) {
        Relation sorted = Relation.of(ITEMS.table()).orderBy(ascending("price"));
        return last.map(sorted::after).orElse(sorted).limit(PAGE_ROWS).list(all);
    }

    static List<Hit> search(Queries all, String words) {
        return Text.of(ITEMS.table(), "description")
                .where(column("count").gt(0))
                .fetch("price")
                .search(all, words, 10);
    }

    static List<Row> sales(Queries all) {
        return Relation.of(ORDERS.table())
                .where(column("stage").eq("PAID"))
                .join(
                        JoinKind.INNER,
                        Relation.of(ITEMS.table()).select("_key", "price").as("i"),
                        "item",
                        "i._key")
                .groupBy(List.of("item"), count(), sum(column("i.price")))
                .orderBy(descending("sum"))
                .list(all);
    }

    static String execute(Queries all, List<String> words) {
        String rest = String.join(" ", words.subList(1, words.size()));
        return switch (words.getFirst()) {
            case "card" -> ordersOf(all, rest).toString();
            case "search" -> search(all, rest).stream().map(Hit::row).toList().toString();
            case "report" -> sales(all).toString();
            case "list" ->
                    Stream.iterate(
                                    cheapest(all, Optional.empty()),
                                    page -> !page.isEmpty(),
                                    page -> cheapest(all, Optional.of(page.getLast())))
                            .map(page -> page.stream().map(Row::key).toList())
                            .toList()
                            .toString();
            default -> "commands: stock, order, card, list, search, report";
        };
    }
}
