package dev.quorate.internal.effect;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A round-robin queue (rule G1). Callers take turns, types within a caller, and keys within a
/// type. Each keeps its turn until it has no more work, or its time slice ends. The work of one
/// owner stays in order. Not thread-safe.
///
/// @param <T> one piece of work
public final class FairQueue<T> {
    /// On each level, the first entry has the turn. None is empty.
    private final SequencedMap<Long, SequencedMap<String, SequencedMap<String, ArrayDeque<T>>>>
            byCaller = new LinkedHashMap<>();

    /// The owner of the last work that was taken.
    private Owner served = new Owner(0);

    /// Whose turn some work uses.
    public record Owner(long caller, String type, String key) {
        /// A caller whose work all stays in order.
        public Owner(long caller) {
            this(caller, "", "");
        }
    }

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
        for (var types : byCaller.values()) {
            for (var keys : types.values()) {
                keys.values().removeIf(own -> own.removeIf(filter) && own.isEmpty());
            }
            types.values().removeIf(SequencedMap::isEmpty);
        }
        byCaller.values().removeIf(SequencedMap::isEmpty);
    }

    /// Adds work after the other work of its owner.
    public void add(Owner owner, T work) {
        workOf(owner).add(work);
    }

    /// Adds work before the other work of its owner.
    public void addFirst(Owner owner, T work) {
        workOf(owner).addFirst(work);
    }

    private ArrayDeque<T> workOf(Owner owner) {
        return byCaller.computeIfAbsent(owner.caller(), _ -> new LinkedHashMap<>(2))
                .computeIfAbsent(owner.type(), _ -> new LinkedHashMap<>(2))
                .computeIfAbsent(owner.key(), _ -> new ArrayDeque<>(1));
    }

    /// Takes the next work of the owner that has the turn.
    public T remove() {
        var caller = byCaller.firstEntry();
        var type = caller.getValue().firstEntry();
        var key = type.getValue().firstEntry();
        served = new Owner(caller.getKey(), type.getKey(), key.getKey());
        T work = key.getValue().remove();
        if (key.getValue().isEmpty()) {
            type.getValue().pollFirstEntry();
        }
        if (type.getValue().isEmpty()) {
            caller.getValue().pollFirstEntry();
        }
        if (caller.getValue().isEmpty()) {
            byCaller.pollFirstEntry();
        }
        return work;
    }

    /// Puts the caller, type and key that were served last behind all others.
    public void endTurn() {
        var types = moveLast(byCaller, served.caller());
        var keys = moveLast(types, served.type());
        var _ = moveLast(keys, served.key());
    }

    private static <K, V> @Nullable V moveLast(@Nullable SequencedMap<K, V> level, K name) {
        V rest = level == null ? null : level.get(name);
        if (level != null && rest != null) {
            level.putLast(name, rest);
        }
        return rest;
    }

    /// Drops all work.
    public void clear() {
        byCaller.clear();
    }
}
