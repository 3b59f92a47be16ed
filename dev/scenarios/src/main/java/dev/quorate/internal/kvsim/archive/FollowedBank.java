package dev.quorate.internal.kvsim.archive;

import dev.quorate.changes.FeedChange;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// A [SimBank] as a reader of changes rebuilds it, by the rules of the manual.
final class FollowedBank {
    private final Map<String, FeedChange> keys = new TreeMap<>();
    private final Map<String, Map<String, String>> elements = new TreeMap<>();

    void apply(FeedChange change) {
        keys.put(change.key().toString(), change);
        keys.values().removeIf(FeedChange::isDeleted);
        for (FeedChange.Part part : change.parts()) {
            Map<String, String> own = elements.computeIfAbsent(part.id(), _ -> new TreeMap<>());
            part.elements()
                    .forEach(one ->
                            own.compute(
                                    one.name().toString(),
                                    (_, _) ->
                                            one.values().isEmpty()
                                                    ? null
                                                    : one.values().getFirst().toString()));
        }
    }

    /// Drops the elements that no key has.
    void dropUnused() {
        elements.keySet()
                .retainAll(
                        keys.values().stream()
                                .flatMap(key -> key.parts().stream())
                                .map(FeedChange.Part::id)
                                .toList());
    }

    Map<String, Long> balances() {
        Map<String, Long> balances = new TreeMap<>();
        keys.forEach((name, key) -> {
            if (key.value() != null) {
                balances.put(name, Long.parseLong(key.value().toString()));
            }
        });
        return balances;
    }

    Map<String, Map<String, String>> hashes() {
        Map<String, Map<String, String>> hashes = new TreeMap<>();
        keys.forEach((name, key) ->
                key.parts()
                        .forEach(part ->
                                hashes.put(name, elements.getOrDefault(part.id(), Map.of()))));
        return hashes;
    }

    /// Checks that it has no part of a transaction.
    void requireWhole(SimBank bank, String what) {
        bank.requireTotal(what, balances());
        hashes().forEach((name, fields) -> {
            long size = Objects.requireNonNull(keys.get(name)).parts().getFirst().size();
            if (fields.size() != size) {
                throw bank.cluster.unsafe(
                        "%s has %d of the %d fields of %s"
                                .formatted(what, fields.size(), size, name));
            }
        });
    }
}
