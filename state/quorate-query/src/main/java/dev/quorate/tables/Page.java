package dev.quorate.tables;

import java.util.List;
import java.util.function.Function;

/// A part of a sorted result.
///
/// @param next the token of the next page; empty on the last one. It is safe in a URL, and works on
///   any node and after a rollout. It is not encrypted: it has the sorted values of the last item
/// @param <T> the items
public record Page<T>(List<T> items, String next) {
    public Page {
        items = List.copyOf(items);
    }

    /// Whether another page follows.
    public boolean hasNext() {
        return !next.isEmpty();
    }

    /// The same page with converted items, such as those of `EntityTable.entryOf`.
    public <R> Page<R> map(Function<? super T, ? extends R> convert) {
        return new Page<>(items.stream().<R>map(convert).toList(), next);
    }
}
