package dev.quorate.internal.entities;

import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.types.PrintableText;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/// The latest failed timers that this node has run, so that `health` can name a key without a scan.
/// Thread-safe.
final class TimerNotes {
    private static final int KEYS_MAX = 1_000;

    private final SequencedMap<EntityName, String> causes = new LinkedHashMap<>();

    synchronized void failed(EntityName name, String cause) {
        causes.putLast(name, cause);
        if (causes.size() > KEYS_MAX) {
            causes.pollFirstEntry();
        }
    }

    synchronized void ended(EntityName name) {
        causes.remove(name);
    }

    /// The key and cause of the last failure of a type; empty for none.
    synchronized String latest(String type) {
        return causes.reversed().entrySet().stream()
                .filter(one -> one.getKey().type().equals(type))
                .map(one ->
                        Handlers.keyOf(one.getKey()) + ": " + PrintableText.line(one.getValue()))
                .findFirst()
                .orElse("");
    }
}
