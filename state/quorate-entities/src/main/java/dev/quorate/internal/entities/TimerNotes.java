package dev.quorate.internal.entities;

import dev.quorate.internal.entity.wire.HandlerReport;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.types.PrintableText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.ConcurrentSkipListMap;

/// The latest failed and late timers that this node has run, so that `health` can name them without
/// a scan. Thread-safe.
final class TimerNotes {
    private static final int KEYS_MAX = 1_000;
    private static final long LATE_MICROS = 10_000_000;
    private static final long REPORTED_NANOS = 10_000_000_000L;

    private final SequencedMap<EntityName, String> causes = new LinkedHashMap<>();

    private final Map<String, Late> lateByType = new ConcurrentSkipListMap<>();

    private record Late(long waitedMicros, long seenNanos) {}

    /// A timer begins after it has waited for others.
    void waited(EntityName name, long micros, long nowNanos) {
        if (micros >= LATE_MICROS && (name.isDelayed() || !name.isInternal())) {
            lateByType.put(
                    (name.isDelayed() ? name.owner() : name).type(), new Late(micros, nowNanos));
        }
    }

    /// The types whose timers have lately begun late.
    List<HandlerReport.LateTimers> late(long nowNanos) {
        lateByType.values().removeIf(late -> nowNanos - late.seenNanos() > REPORTED_NANOS);
        return lateByType.entrySet().stream()
                .map(one ->
                        new HandlerReport.LateTimers(
                                one.getKey(), one.getValue().waitedMicros() / 1_000_000))
                .toList();
    }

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
