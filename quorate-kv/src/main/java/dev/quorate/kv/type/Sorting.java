package dev.quorate.kv.type;

import dev.quorate.kv.command.Reply;
import dev.quorate.kv.keyspace.Cell;
import dev.quorate.kv.keyspace.Elements;
import dev.quorate.kv.keyspace.Keyspace;
import dev.quorate.kv.keyspace.RefusedWrite;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Executes `SORT`. As in Redis Cluster, elements cannot be sorted by the values of other keys,
/// which may be in other slots.
final class Sorting {
    private final Keyspace keys;
    private final Lists lists;

    Sorting(Invocation call) {
        this.keys = call.keys();
        this.lists = new Lists(call);
    }

    /// An element with its value as a number; 0 if it is sorted as text.
    private record Sorted(Bytes element, double number) {}

    /// Options of the command.
    private static final class Options {
        private boolean isSorted = true;
        private boolean isText;
        private boolean isDescending;
        private long skipped;
        private long most = -1;
        private Bytes target = Bytes.EMPTY;
        private boolean isStored;

        Options(Words words, boolean mayStore) {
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
                        if (words.next().toUtf8().contains("*")) {
                            throw new RefusedWrite("ERR BY option of SORT denied in cluster mode.");
                        }
                        isSorted = false;
                    }
                    case "get" ->
                            throw new RefusedWrite(
                                    "ERR GET option of SORT denied in cluster mode.");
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

    /// `SORT key [BY constant] [LIMIT offset count] [ASC | DESC] [ALPHA] [STORE target]`.
    Reply execute(Words words, boolean mayStore, long now) {
        Bytes key = words.next();
        Options options = new Options(words, mayStore);
        List<Bytes> found = limited(sorted(elements(key, now), options), options);
        if (!options.isStored) {
            return new Reply.Sequence(Elements.bulks(found));
        }
        Elements.checkMoved(found.size());
        lists.replace(options.target, found);
        return new Reply.Int(found.size());
    }

    /// The elements in their order; those of a set are sorted by their bytes.
    private List<Bytes> elements(Bytes key, long now) {
        Cell cell = keys.live(key, now);
        if (cell == null) {
            return List.of();
        }
        Elements.Collected found = new Elements.Collected();
        switch (cell.kind()) {
            case Cell.LIST ->
                    keys.visitFields(key, cell, Bytes.EMPTY, (_, value) -> found.add(value));
            case Cell.SET -> keys.visitFields(key, cell, Bytes.EMPTY, (name, _) -> found.add(name));
            case Cell.SORTED_SET ->
                    keys.visitFields(
                            key,
                            cell.byScore(),
                            Bytes.EMPTY,
                            (name, _) -> found.add(ScoreOrder.parse(name).member()));
            default -> throw Elements.wrongType();
        }
        return found.items;
    }

    private List<Bytes> sorted(List<Bytes> elements, Options options) {
        if (!options.isSorted) {
            return elements;
        }
        List<Sorted> sorted = new ArrayList<>();
        for (Bytes element : elements) {
            sorted.add(new Sorted(element, options.isText ? 0 : number(element)));
        }
        // n · log n comparisons
        keys.work().add((long) sorted.size() * Integer.toString(sorted.size(), 2).length());
        keys.work().check();
        Comparator<Sorted> order =
                Comparator.comparingDouble(Sorted::number)
                        .thenComparing(Sorted::element, Bytes::compareUnsigned);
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
