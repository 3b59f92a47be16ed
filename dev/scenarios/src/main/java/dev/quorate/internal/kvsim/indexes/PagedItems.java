package dev.quorate.internal.kvsim.indexes;

import static dev.quorate.tables.relation.Expr.column;
import static dev.quorate.tables.relation.SortKey.ascending;
import static dev.quorate.tables.relation.SortKey.descending;

import dev.quorate.api.Outcome;
import dev.quorate.internal.kvsim.entities.SimEntities;
import dev.quorate.internal.kvsim.indexes.IndexedItems.Item;
import dev.quorate.internal.kvsim.indexes.IndexedItems.Shown;
import dev.quorate.internal.kvsim.redis.CrossSlotMix;
import dev.quorate.kvsim.EntitySimulation;
import dev.quorate.node.Queries;
import dev.quorate.node.RejectedException;
import dev.quorate.tables.Page;
import dev.quorate.tables.Row;
import dev.quorate.tables.relation.Aggregate;
import dev.quorate.tables.relation.Relation;
import dev.quorate.tables.search.Hit;
import dev.quorate.tables.search.SearchBox;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The pages and search boxes of an `IndexScenario` (rules X11 to X14).
final class PagedItems {
    private static final Relation ALL = Relation.of(IndexedItems.WIDE.table());
    private static final SearchBox BOX =
            SearchBox.of(IndexedItems.WIDE.table(), "title", 1).and("label", 2);
    private static final int PAGES_MAX = 100;

    private final SimEntities program;
    private List<Double> ownScores = List.of();

    PagedItems(SimEntities program) {
        this.program = program;
    }

    /// Compares one kind of pages with the model of the same moment.
    void compare(Queries moment, SortedMap<String, Shown> model, String word, long least) {
        Function<Predicate<Item>, Stream<String>> keys =
                test -> model.keySet().stream().filter(key -> test.test(itemOf(model, key)));
        Comparator<String> byPrice = Comparator.comparingLong(key -> itemOf(model, key).price());
        int rows = 2 + program.random.nextInt(4);
        Function<Relation, List<String>> read =
                relation -> allPages(token -> relation.page(moment, rows, token).map(Row::key));
        String tag = program.random.pick(CrossSlotMix.TAGS);
        switch (program.random.nextInt(7)) {
            case 0 ->
                    require(
                            keys.apply(item -> word.equals(item.colour()))
                                    .sorted(byPrice.reversed()),
                            read.apply(
                                    ALL.where(column("colour").eq(word))
                                            .orderBy(descending("price"))));
            case 1 ->
                    require(
                            keys.apply(item -> item.price() >= least && item.notes().contains(word))
                                    .sorted(byPrice),
                            read.apply(
                                    ALL.where(
                                                    column("words")
                                                            .contains(word)
                                                            .and(column("price").ge(least)))
                                            .orderBy(ascending("price"))));
            case 2 ->
                    require(
                            keys.apply(_ -> true)
                                    .sorted(
                                            Comparator.comparing(
                                                    key -> itemOf(model, key).colour(),
                                                    Comparator.nullsLast(
                                                            Comparator.<String>reverseOrder()))),
                            read.apply(ALL.orderBy(descending("colour"))));
            case 3 ->
                    require(
                            keys.apply(_ -> true).filter(key -> key.startsWith(tag)),
                            read.apply(ALL.where(column("_key").startsWith(tag))));
            case 4 ->
                    require(
                            keys.apply(item ->
                                    item.notes().contains("red") || item.notes().contains("blue")),
                            read.apply(
                                    ALL.where(
                                            column("words").containsAny(List.of("red", "blue")))));
            case 5 -> compareCounts(moment, model, word);
            default -> {
                SearchBox box = BOX.where(column("price").le(least));
                Predicate<Item> matches =
                        item -> item.price() <= least && has(item, "red") && has(item, word);
                String typed = "RED " + word.substring(0, 2);
                require(
                        keys.apply(matches),
                        allPages(token ->
                                        box.search(moment, typed, rows, token).page().map(Hit::key))
                                .stream()
                                .sorted()
                                .toList());
            }
        }
        program.count("compared pages");
    }

    private void compareCounts(Queries moment, SortedMap<String, Shown> model, String colour) {
        SortedMap<Long, Long> counts =
                model.keySet().stream()
                        .map(key -> itemOf(model, key))
                        .filter(item -> colour.equals(item.colour()))
                        .collect(
                                Collectors.groupingBy(
                                        Item::price, TreeMap::new, Collectors.counting()));
        Relation grouped =
                ALL.where(column("colour").eq(colour))
                        .groupBy(List.of("price"), Aggregate.count())
                        .orderBy(ascending("price"));
        require(
                counts.entrySet().stream().map(Object::toString),
                grouped.list(moment).stream()
                        .map(row -> row.get("price") + "=" + row.get("count"))
                        .toList());
    }

    private static boolean has(Item item, String word) {
        return item.notes().contains(word) || word.equals(item.colour());
    }

    private static Item itemOf(SortedMap<String, Shown> model, String key) {
        return Objects.requireNonNull(model.get(key)).item();
    }

    /// Reads its own rows one by one, each page on any node. Between two pages it changes a column
    /// that is not sorted, while other clients change the statistics of the search.
    void readOwnPages(EntitySimulation.Client client, String word) {
        List<String> keys =
                IntStream.range(0, 3)
                        .mapToObj(i -> program.random.pick(CrossSlotMix.TAGS) + word + "-" + i)
                        .sorted()
                        .toList();
        keys.forEach(key ->
                client.ask(
                        IndexedItems.ITEM, key, new IndexedItems.Replace(new Item(word, 0, "a"))));
        requireOwnScore(word);
        boolean searches = program.random.nextBoolean();
        Relation own = ALL.where(column("colour").eq(word)).orderBy(descending("price"));
        List<String> found =
                allPages(token -> {
                    Page<String> page =
                            IndexedItems.query(
                                    program,
                                    node ->
                                            searches
                                                    ? BOX.search(
                                                                    IndexedItems.queriesOf(node),
                                                                    '"' + word + '"',
                                                                    1,
                                                                    token)
                                                            .page()
                                                            .map(Hit::key)
                                                    : own.page(
                                                                    IndexedItems.queriesOf(node),
                                                                    1,
                                                                    token)
                                                            .map(Row::key));
                    page.items()
                            .forEach(key ->
                                    client.ask(
                                            IndexedItems.ITEM,
                                            key,
                                            new IndexedItems.Replace(new Item(word, 0, "z"))));
                    return page;
                });
        require(keys.stream(), found);
        keys.forEach(key -> client.ask(IndexedItems.ITEM, key, new IndexedItems.Delete()));
        program.count("own pages");
    }

    /// Rule P5: the rows of each client are alike, and no others count.
    private void requireOwnScore(String word) {
        List<Double> scores =
                IndexedItems.query(
                        program,
                        node ->
                                BOX.where(column("colour").eq(word))
                                        .search(IndexedItems.queriesOf(node), "a", 5, null)
                                        .page()
                                        .map(Hit::score)
                                        .items());
        ownScores = ownScores.isEmpty() ? scores : ownScores;
        if (scores.size() != 3 || !scores.equals(ownScores)) {
            throw program.cluster.unsafe(
                    "a search within a filter has the scores "
                            + scores
                            + " instead of "
                            + ownScores);
        }
    }

    /// It returns the new columns, and names none of them.
    ///
    /// @param hasTable whether each program of this run has the table
    void streamUnchangedColumns(boolean hasTable) {
        List<Row> rows =
                IndexedItems.query(
                        program,
                        node -> {
                            try {
                                return ALL.where(column("price").lt(10))
                                        .list(IndexedItems.queriesOf(node));
                            } catch (RejectedException refused) {
                                if (hasTable
                                        && refused.outcome().code() == Outcome.Code.UNSUPPORTED) {
                                    throw program.cluster.unsafe(
                                            "a query fails during a rollout: "
                                                    + refused.getMessage());
                                }
                                throw refused;
                            }
                        });
        for (Row row : rows) {
            require(
                    Stream.of(row.getString("notes").replace('e', 'É')),
                    List.of(row.getString("title")));
        }
    }

    private static List<String> allPages(Function<String, Page<String>> read) {
        Page<String> page = read.apply("");
        List<String> keys = new ArrayList<>(page.items());
        for (int pages = 0; page.hasNext() && pages < PAGES_MAX; pages++) {
            page = read.apply(page.next());
            keys.addAll(page.items());
        }
        return keys;
    }

    private void require(Stream<String> model, List<String> found) {
        List<String> expected = model.toList();
        if (!expected.equals(found)) {
            throw program.cluster.unsafe(
                    "the pages of a query have " + found + " instead of " + expected);
        }
    }
}
