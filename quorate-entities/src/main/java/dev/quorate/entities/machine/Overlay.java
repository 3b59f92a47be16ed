package dev.quorate.entities.machine;

import dev.quorate.effect.Revision;
import dev.quorate.kv.engine.RowChanges;
import dev.quorate.kv.engine.RowSource;
import dev.quorate.types.Bytes;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The effects that a leader has computed and not applied yet, by slot. Later calls run on their
/// rows, so the writes of one key need not wait for each other's commits.
final class Overlay {
    private final Map<Integer, Pending> bySlot = new HashMap<>();
    private final Set<Bytes> sessions = new HashSet<>();
    private long bytes;

    private record Effect(
            long revision, Bytes session, Map<Bytes, Optional<Bytes>> rows, long bytes) {}

    /// The rows of applied effects equal the stored ones, so they stay until they are many.
    private static final class Pending {
        final ArrayDeque<Effect> effects = new ArrayDeque<>(2);
        final RowChanges rows = new RowChanges();
        long bytes;
        long appliedBytes;
    }

    /// The size of the effects.
    long bytes() {
        return bytes;
    }

    /// Whether an effect belongs to the session write with this key.
    boolean has(Bytes session) {
        return sessions.contains(session);
    }

    /// The revision that a slot has after its effects.
    long revision(int slot, long applied) {
        Pending pending = bySlot.get(slot);
        return pending == null ? applied : pending.effects.getLast().revision();
    }

    /// The rows after the effects of a slot, until the overlay changes.
    RowSource over(RowSource applied, int slot) {
        Pending pending = bySlot.get(slot);
        return pending == null ? applied : pending.rows.over(applied);
    }

    /// The same for any time and thread.
    RowSource copyOver(RowSource applied, int slot) {
        Pending pending = bySlot.get(slot);
        return pending == null ? applied : pending.rows.copy().over(applied);
    }

    /// @param session empty unless it is a session write
    /// @param size of its entries
    void add(Revision revision, Bytes session, Map<Bytes, Optional<Bytes>> rows, long size) {
        Pending pending = bySlot.computeIfAbsent(revision.slot(), _ -> new Pending());
        long held = size;
        for (Map.Entry<Bytes, Optional<Bytes>> row : rows.entrySet()) {
            pending.rows.put(row.getKey(), row.getValue());

            held += row.getValue().map(Bytes::length).orElse(0);
        }
        pending.effects.add(new Effect(revision.micros(), session, rows, held));
        pending.bytes += held;
        bytes += held;
        if (!session.isEmpty()) {
            sessions.add(session);
        }
    }

    /// An effect was applied, and so were those that it rests on.

    void applied(Revision revision) {
        Pending pending = bySlot.isEmpty() ? null : bySlot.get(revision.slot());
        while (pending != null && pending.effects.getFirst().revision() <= revision.micros()) {
            Effect done = pending.effects.remove();
            forget(done);
            if (pending.effects.isEmpty()) {
                bySlot.remove(revision.slot());
                return;
            }
            pending.bytes -= done.bytes();
            pending.appliedBytes += done.bytes();
            if (pending.appliedBytes > 2 * pending.bytes) {
                pending.appliedBytes = 0;
                pending.rows.clear();
                pending.effects.forEach(effect -> effect.rows().forEach(pending.rows::put));
            }
        }
    }

    /// An effect will not be applied, and so none that rests on it.
    void discard(Revision revision) {
        Pending pending = bySlot.get(revision.slot());
        if (pending != null && pending.effects.getFirst().revision() <= revision.micros()) {
            bySlot.remove(revision.slot());
            pending.effects.forEach(this::forget);
        }
    }

    private void forget(Effect effect) {
        bytes -= effect.bytes();
        sessions.remove(effect.session());
    }

    void clear() {
        bySlot.clear();
        sessions.clear();
        bytes = 0;
    }
}
