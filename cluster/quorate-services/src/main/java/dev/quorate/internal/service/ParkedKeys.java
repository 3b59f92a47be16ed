package dev.quorate.internal.service;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.SlotSet;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The saved states of locked keys that were taken out of their service, so that it can be woken
/// without them (rule R26). A part of the replicated state.
final class ParkedKeys {
    private final TreeMap<Integer, SortedMap<String, Bytes>> bySlot = new TreeMap<>();

    boolean isEmpty() {
        return bySlot.isEmpty();
    }

    void put(String key, Bytes saved) {
        bySlot.computeIfAbsent(ServiceShards.slotOf(key), _ -> new TreeMap<>()).put(key, saved);
    }

    /// Null if the key is not parked.
    @Nullable Bytes get(String key) {
        SortedMap<String, Bytes> keys = isEmpty() ? null : bySlot.get(ServiceShards.slotOf(key));
        return keys == null ? null : keys.get(key);
    }

    void remove(String key) {
        if (!isEmpty()) {
            bySlot.computeIfPresent(
                    ServiceShards.slotOf(key),
                    (_, keys) -> {
                        keys.remove(key);
                        return keys.isEmpty() ? null : keys;
                    });
        }
    }

    /// A copy with the keys of these slots.
    SortedMap<String, Bytes> in(SlotSet slots) {
        SortedMap<String, Bytes> found = new TreeMap<>();
        bySlot.forEach((slot, keys) -> {
            if (slots.contains(slot)) {
                found.putAll(keys);
            }
        });
        return found;
    }

    /// Appends the keys, as the end of a saved state.
    void write(BytesWriter out) {
        in(SlotSet.ALL).forEach((key, saved) -> out.text(key).bytes(saved));
    }

    void read(BytesReader in) {
        while (in.hasMore()) {
            put(in.text(), in.bytes());
        }
    }
}
