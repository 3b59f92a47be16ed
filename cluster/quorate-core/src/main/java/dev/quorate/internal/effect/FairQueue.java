package dev.quorate.internal.effect;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.Predicate;

/// A round-robin queue of the work of several callers (rule G1). A caller keeps its turn until it
/// has no more work, or its time slice ends. Its own work stays in order. Not thread-safe.
///
/// @param <T> one piece of work
public final class FairQueue<T> {
    /// The first caller has the turn.
    private final SequencedMap<Long, ArrayDeque<T>> byCaller = new LinkedHashMap<>();

    /// The caller of the last work that was taken.
    private long served;

    /// Whether no caller has work.
    public boolean isEmpty() {
        return byCaller.isEmpty();
    }

    /// The number of callers that have work.
    public int callers() {
        return byCaller.size();
    }

    /// Whether a caller has work.
    public boolean has(long caller) {
        return !byCaller.isEmpty() && byCaller.containsKey(caller);
    }

    /// Drops some work.
    public void removeIf(Predicate<T> filter) {
        byCaller.values().removeIf(own -> own.removeIf(filter) && own.isEmpty());
    }

    /// Adds work after the other work of its caller.
    public void add(long caller, T work) {
        byCaller.computeIfAbsent(caller, _ -> new ArrayDeque<>(4)).add(work);
    }

    /// Adds work before the other work of its caller.
    public void addFirst(long caller, T work) {
        byCaller.computeIfAbsent(caller, _ -> new ArrayDeque<>(4)).addFirst(work);
    }

    /// Takes the next work of the caller that has the turn.
    public T remove() {
        var first = byCaller.firstEntry();
        T work = first.getValue().remove();
        served = first.getKey();
        if (first.getValue().isEmpty()) {
            byCaller.remove(served);
        }
        return work;
    }

    /// Puts the caller that was served last behind all others.
    public void endTurn() {
        ArrayDeque<T> rest = byCaller.get(served);
        if (rest != null) {
            byCaller.putLast(served, rest);
        }
    }

    /// Drops all work.
    public void clear() {
        byCaller.clear();
    }
}
