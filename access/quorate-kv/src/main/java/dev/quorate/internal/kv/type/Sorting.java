package dev.quorate.internal.kv.type;

import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.RefusedWrite;
import dev.quorate.kv.command.Database;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Executes `SORT`. Only a transaction can use the values of other keys, which may be in any slot.
final class Sorting {
    private final Keyspace keys;
    private final Lists lists;

    Sorting(Invocation call) {
        this.keys = call.keys();
        this.lists = new Lists(call);
    }

    /// An element with what it is sorted by: first the number, then the text.
    private record Sorted(Bytes element, double number, Bytes text) {}

    /// Options of the command.
    private static final class Options {
        private boolean isSorted = true;
        private boolean isText;
        private boolean isDescending;
        private long skipped;
        private long most = -1;
        private Bytes target = Bytes.EMPTY;
        private boolean isStored;
        private @Nullable SortPattern by;
        private final List<SortPattern> gets = new ArrayList<>();

        Options(Words words, Database database, boolean mayStore, boolean hasAllKeys) {
            while (words.hasMore()) {
                String option = words.option();
                switch (option) {
                    case "asc" -> isDescending = false;
                    case "desc" -> isDescending = true;
                    case "alpha" -> isText = true;
                    case "limit" -> {
                        skipped = Math.max(0, words.integer());
                        most = words.integer();
                    }
                    case "by" -> {
                        by = new SortPattern(words.next(), database);
                        if (by.namesKeys() && !hasAllKeys) {
                            throw new RefusedWrite("ERR BY option of SORT denied in cluster mode.");
                        }
                        isSorted &= by.namesKeys();
                    }
                    case "get" -> {
                        if (!hasAllKeys) {
                            throw new RefusedWrite(
                                    "ERR GET option of SORT denied in cluster mode.");
                        }
                        gets.add(new SortPattern(words.next(), database));
                    }
                    case "store" -> {
                        if (!mayStore) {
                            throw Words.syntax();
                        }
                        target = words.next();
                        isStored = true;
                    }
                    default -> throw Words.syntax();
                }
            }
        }
    }

    /// `SORT key [BY pattern] [LIMIT offset count] [GET pattern …] [ASC | DESC] [ALPHA] [STORE
    /// target]`.
    Reply execute(Words words, boolean mayStore, long now) {
        Bytes key = words.next();
        Options options = new Options(words, Database.of(key), mayStore, keys.held() != null);
        Cell cell = keys.live(key, now);
        List<Bytes> elements = elements(key, cell);
        if (options.isSorted) {
            elements = sorted(elements, options, now);
        } else if (options.isDescending && keys.semantics().reversesUnsorted()) {
            elements = elements.reversed();
        }
        List<Optional<Bytes>> found = values(limited(elements, options), options.gets, now);
        if (!options.isStored) {
            return new Reply.Sequence(
                    found.stream()
                            .map(value -> value.<Reply>map(Reply.Bulk::new).orElse(Reply.NIL))
                            .toList());
        }
        new Elements(keys).checkMoved(found.size());
        lists.replace(
                options.target, found.stream().map(value -> value.orElse(Bytes.EMPTY)).toList());
        return new Reply.Int(found.size());
    }

    /// For each element the values of all patterns; without patterns the elements.
    private List<Optional<Bytes>> values(List<Bytes> elements, List<SortPattern> gets, long now) {
        if (gets.isEmpty()) {
            return elements.stream().map(Optional::of).toList();
        }
        Elements.Collected size = new Elements.Collected(keys.semantics());
        List<List<Optional<Bytes>>> columns =
                gets.stream().map(get -> get.values(keys, elements, now, size)).toList();
        List<Optional<Bytes>> values = new ArrayList<>();
        for (int i = 0; i < elements.size(); i++) {
            for (List<Optional<Bytes>> column : columns) {
                values.add(column.get(i));
            }
        }
        return List.copyOf(values);
    }

    /// The elements in their order; those of a set are sorted by their bytes.
    private List<Bytes> elements(Bytes key, @Nullable Cell cell) {
        if (cell == null) {
            return List.of();
        }
        Elements.Collected found = new Elements.Collected(keys.semantics());
        switch (cell.kind()) {
            case Cell.LIST ->
                    keys.elements()
                            .visitFields(key, cell, Bytes.EMPTY, (_, value) -> found.add(value));
            case Cell.SET ->
                    keys.elements()
                            .visitFields(key, cell, Bytes.EMPTY, (name, _) -> found.add(name));
            case Cell.SORTED_SET ->
                    keys.elements()
                            .visitFields(
                                    key,
                                    cell.byScore(),
                                    Bytes.EMPTY,
                                    (name, _) -> found.add(ScoreOrder.parse(name).member()));
            default -> throw Elements.wrongType();
        }
        return found.items;
    }

    private List<Bytes> sorted(List<Bytes> elements, Options options, long now) {
        List<Optional<Bytes>> weights =
                values(elements, options.by == null ? List.of() : List.of(options.by), now);
        List<Sorted> sorted = new ArrayList<>();
        for (int i = 0; i < elements.size(); i++) {
            Bytes element = elements.get(i);
            Bytes weight = weights.get(i).orElse(Bytes.EMPTY);
            sorted.add(
                    options.isText
                            ? new Sorted(element, weights.get(i).isPresent() ? 1 : 0, weight)
                            : new Sorted(element, number(weight), element));
        }
        // n · log n comparisons
        keys.work().add((long) sorted.size() * Integer.toString(sorted.size(), 2).length());
        keys.work().check();
        Comparator<Sorted> order =
                Comparator.comparingDouble(Sorted::number)
                        .thenComparing(Sorted::text, Bytes::compareUnsigned);
        sorted.sort(options.isDescending ? order.reversed() : order);
        return sorted.stream().map(Sorted::element).toList();
    }

    private static double number(Bytes element) {
        return element.isEmpty()
                ? 0
                : Words.real(element, "ERR One or more scores can't be converted into double");
    }

    private static List<Bytes> limited(List<Bytes> elements, Options options) {
        int first = (int) Math.min(options.skipped, elements.size());
        int left = elements.size() - first;
        int count = options.most < 0 ? left : (int) Math.min(options.most, left);
        return elements.subList(first, first + count);
    }
}
