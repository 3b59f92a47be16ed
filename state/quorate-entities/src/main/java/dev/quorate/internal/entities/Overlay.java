package dev.quorate.internal.entities;

import dev.quorate.internal.effect.Revision;
import dev.quorate.internal.rows.engine.RowChanges;
import dev.quorate.internal.rows.engine.RowSource;
import dev.quorate.internal.rows.transfer.RowEffect;
import dev.quorate.types.Bytes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;

/// The effects that a leader has computed and not applied yet. Later calls run on their rows, so
/// the writes of one key need not wait for each other's commits.
///
/// An effect *rests on* the last one that has written each of its slots. Replicas check that by the
/// revisions, so a mistake here costs runs, and no data (rule G3).
final class Overlay {
    /// In the order of the log.
    private final Map<Revision, Effect> effects = new LinkedHashMap<>();

    private final Map<Integer, Effect> lastOfSlot = new HashMap<>();
    private final Map<Bytes, Effect> lastOfRow = new HashMap<>();
    private final RowChanges rows = new RowChanges();
    private final Set<Bytes> sessions = new HashSet<>();
    private long bytes;

    private static final class Effect {
        final Revision revision;
        final List<RowEffect.Slot> slots;
        final Bytes session;
        final Map<Bytes, Optional<Bytes>> rows;
        final long bytes;

        /// The effects that rest on it.
        final List<Effect> dependants = new ArrayList<>(0);

        Effect(RowEffect effect, Bytes session, Map<Bytes, Optional<Bytes>> rows, long bytes) {
            revision = effect.revision();
            slots = effect.slots();
            this.session = session;
            this.rows = rows;
            this.bytes = bytes;
        }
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
        Effect last = lastOfSlot.get(slot);
        return last == null ? applied : last.revision.micros();
    }

    /// The rows after all effects, until the overlay changes.
    RowSource over(RowSource applied) {
        return effects.isEmpty() ? applied : rows.over(applied);
    }

    /// The rows after all effects, for any time and thread, but only in some slots.
    RowSource copyOver(RowSource applied, IntPredicate isUsed) {
        RowChanges copy = new RowChanges();
        for (Effect effect : effects.values()) {
            if (effect.slots.stream()
                    .anyMatch(slot -> slot.isWritten() && isUsed.test(slot.number()))) {
                effect.rows.forEach(copy::put);
            }
        }
        return copy.over(applied);
    }

    /// @param session empty unless it is a session write
    /// @param size of its entries
    void add(RowEffect added, Bytes session, Map<Bytes, Optional<Bytes>> changes, long size) {
        long held = size;
        for (Optional<Bytes> value : changes.values()) {
            held += value.isPresent() ? value.get().length() : 0;
        }
        Effect effect = new Effect(added, session, changes, held);
        for (RowEffect.Slot slot : effect.slots) {
            Effect last = lastOfSlot.get(slot.number());
            if (last != null) {
                last.dependants.add(effect);
            }
        }
        effects.put(effect.revision, effect);
        show(effect);
        bytes += held;
        if (!session.isEmpty()) {
            sessions.add(session);
        }
    }

    private void show(Effect effect) {
        for (RowEffect.Slot slot : effect.slots) {
            if (slot.isWritten()) {
                lastOfSlot.put(slot.number(), effect);
            }
        }
        effect.rows.forEach((row, value) -> {
            rows.put(row, value);
            lastOfRow.put(row, effect);
        });
    }

    /// An effect was applied, so the stored rows have its changes.
    void applied(Revision revision) {
        Effect done = effects.isEmpty() ? null : effects.remove(revision);
        if (done == null) {
            return;
        }
        forget(done);
        done.slots.forEach(slot -> lastOfSlot.remove(slot.number(), done));
        for (Bytes row : done.rows.keySet()) {
            if (lastOfRow.remove(row, done)) {
                rows.forget(row);
            }
        }
        if (effects.isEmpty()) {
            rows.clear(); // it need not stay sorted
        }
    }

    /// These effects will not be applied, and so none that rests on them, in any of its slots.
    void discard(List<Revision> revisions) {
        int before = effects.size();
        ArrayDeque<Revision> lost = new ArrayDeque<>(revisions);
        while (!lost.isEmpty()) {
            Effect effect = effects.remove(lost.remove());
            if (effect != null) {
                forget(effect);
                effect.dependants.forEach(dependant -> lost.add(dependant.revision));
            }
        }
        if (effects.size() < before) {
            hideAll();
            effects.values().forEach(this::show);
        }
    }

    private void forget(Effect effect) {
        bytes -= effect.bytes;
        sessions.remove(effect.session);
    }

    private void hideAll() {
        lastOfSlot.clear();
        lastOfRow.clear();
        rows.clear();
    }

    void clear() {
        effects.clear();
        hideAll();
        sessions.clear();
        bytes = 0;
    }
}
