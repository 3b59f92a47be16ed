package dev.quorate.internal.json;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import org.jspecify.annotations.Nullable;

/// How a map or collection orders its elements. A declared type such as `Map` does not show that,
/// so it is written as one character of white space after the opening bracket. Older releases and
/// other readers of JSON ignore it, and no content can imitate it.
enum Ordering {
    /// In the order of the text.
    INSERTION(' '),
    /// In the natural order of the elements.
    ASCENDING('\t'),
    /// In the reverse of that.
    DESCENDING('\r'),
    /// In no defined order, like a hash table.
    NONE('\n');

    private static final List<Ordering> ALL = List.of(values());

    private final char mark;

    Ordering(char mark) {
        this.mark = mark;
    }

    char mark() {
        return mark;
    }

    /// The ordering with this mark; null if the byte is none.
    static @Nullable Ordering ofMark(byte next) {
        for (Ordering one : ALL) {
            if (one.mark == next) {
                return one;
            }
        }
        return null;
    }

    static Ordering of(Map<?, ?> map) {
        return switch (map) {
            case SortedMap<?, ?> sorted -> by(sorted.comparator());
            case EnumMap<?, ?> _ -> ASCENDING;
            default -> of(map.keySet());
        };
    }

    static Ordering of(Collection<?> elements) {
        return switch (elements) {
            case SortedSet<?> sorted -> by(sorted.comparator());
            case PriorityQueue<?> queue -> by(queue.comparator());
            case EnumSet<?> _ -> ASCENDING;
            default -> {
                // also shows what is behind an unmodifiable view
                Spliterator<?> source = elements.spliterator();
                if (source.hasCharacteristics(Spliterator.SORTED)) {
                    yield by(source.getComparator());
                }
                yield source.hasCharacteristics(Spliterator.ORDERED) ? INSERTION : NONE;
            }
        };
    }

    /// Of a comparator of the application only the present order can be kept.
    private static Ordering by(@Nullable Comparator<?> order) {
        if (order == null || order.equals(Comparator.naturalOrder())) {
            return ASCENDING;
        }
        return order.equals(Collections.reverseOrder()) ? DESCENDING : INSERTION;
    }

    /// The comparator of a sorted collection; null for the natural order.
    @Nullable Comparator<Object> comparator() {
        return this == DESCENDING ? Collections.reverseOrder() : null;
    }
}
