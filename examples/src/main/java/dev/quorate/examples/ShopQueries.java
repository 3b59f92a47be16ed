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
import dev.quorate.tables.Page;
import dev.quorate.tables.Row;
import dev.quorate.tables.relation.JoinKind;
import dev.quorate.tables.relation.Relation;
import dev.quorate.tables.search.Hit;
import dev.quorate.tables.search.SearchBox;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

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
                    .indexedTogether("card", "item");

    static final EntityTable<Stock> ITEMS =
            EntityTable.of(
                            Shop.STOCK,
                            Column.integer("count"),
                            Column.integer("price"),
                            Column.foldedText("description"))
                    .indexed("price", "description");

    private static final int PAGE_ROWS = 20;

    private ShopQueries() {}

    static Page<Map.Entry<String, Order>> ordersOf(Queries all, String card, String token) {
        return ORDERS.records()
                .where(column("card").eq(card))
                .orderBy(ascending("item"))
                .page(all, PAGE_ROWS, token)
                .map(ORDERS::entryOf);
    }

    static Page<Row> cheapest(Queries all, String token) {
        return Relation.of(ITEMS.table()).orderBy(ascending("price")).page(all, PAGE_ROWS, token);
    }

    static SearchBox.Result search(Queries all, String typed, String token) {
        return SearchBox.of(ITEMS.table(), "description", 1)
                .where(column("count").gt(0))
                .fetch("price")
                .search(all, typed, PAGE_ROWS, token);
    }

    static List<Row> sales(Queries all) {
        return Relation.of(ORDERS.table())
                .where(column("stage").eq(Shop.Stage.PAID))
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
            case "card" -> allPages(token -> ordersOf(all, rest, token));
            case "search" -> allPages(token -> search(all, rest, token).page().map(Hit::row));
            case "list" -> allPages(token -> cheapest(all, token).map(Row::key));
            case "report" -> sales(all).toString();
            default -> "commands: stock, order, card, list, search, report";
        };
    }

    private static String allPages(Function<String, Page<?>> read) {
        Page<?> page = read.apply("");
        List<List<?>> pages = new ArrayList<>(List.of(page.items()));
        while (page.hasNext()) {
            page = read.apply(page.next());
            pages.add(page.items());
        }
        return pages.toString();
    }
}
