package dev.quorate.query;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/// Merges ordered iterators into one. Reads at most one row ahead in each.
///
/// @param <R> rows
public final class MergedIterator<R> implements Iterator<R> {
    private record Head<R>(R row, Iterator<R> rest) {}

    private final ArrayDeque<Iterator<R>> unread;
    private final @Nullable PriorityQueue<Head<R>> heads;

    /// Creates the iterator.
    ///
    /// @param order null to read the sources one after the other
    public MergedIterator(List<? extends Iterator<R>> sources, @Nullable Comparator<R> order) {
        unread = new ArrayDeque<>(sources);
        heads =
                order == null
                        ? null
                        : new PriorityQueue<>((a, b) -> order.compare(a.row(), b.row()));
    }

    @Override
    public boolean hasNext() {
        while (!unread.isEmpty()) {
            Iterator<R> source = unread.getFirst();
            if (source.hasNext()) {
                if (heads == null) {
                    return true;
                }
                heads.add(new Head<>(source.next(), source));
            }
            unread.removeFirst();
        }
        return heads != null && !heads.isEmpty();
    }

    @Override
    public R next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        if (heads == null) {
            return unread.getFirst().next();
        }
        Head<R> first = heads.remove();
        unread.add(first.rest());
        return first.row();
    }
}
