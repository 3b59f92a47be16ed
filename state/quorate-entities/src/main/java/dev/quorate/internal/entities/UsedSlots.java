package dev.quorate.internal.entities;

import dev.quorate.internal.rows.transfer.RowEffect;
import dev.quorate.types.SlotSet;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The slots that one run has read or written, each with the revision that it saw (rule G2). Only
/// the run's thread changes it. It adds slots only on the lane, which may therefore read them
/// later.
final class UsedSlots {
    /// A transaction that needs more takes locks.
    static final int COUNT_MAX = 1_024;

    /// The lane's answer to a run that needs a further slot.
    sealed interface Admission {}

    /// The run may use the slot.
    record Admitted() implements Admission {}

    /// Another transaction has locked the slot, so the run must wait for it.
    record Locked(int slot) implements Admission {}

    /// Only locks give access to the slot.
    record Denied() implements Admission {}

    /// The first is the run's own.
    private final Map<Integer, RowEffect.Slot> slots = new LinkedHashMap<>(4);

    private IntFunction<Admission> lane = _ -> new Denied();
    private @Nullable Admission obstacle;

    UsedSlots(int first, long revision) {
        slots.put(first, new RowEffect.Slot(first, revision, /* isWritten= */ false));
    }

    /// Lets the run ask for further slots.
    void growWith(IntFunction<Admission> admissions) {
        lane = admissions;
    }

    /// Precedes each access to the rows of a slot.
    ///
    /// @throws IllegalStateException if the run must end without an effect
    void read(int slot) {
        if (!slots.containsKey(slot) && obstacle == null) {
            Admission answer = slots.size() < COUNT_MAX ? lane.apply(slot) : new Denied();
            obstacle = answer instanceof Admitted ? null : answer;
        }
        if (obstacle != null) {
            throw new IllegalStateException(
                    "this run of the body is discarded, and it will run again");
        }
    }

    /// Called by the lane, which so also has the slot if the run is detached right afterwards.
    Admitted admit(int slot, long revision) {
        slots.put(slot, new RowEffect.Slot(slot, revision, /* isWritten= */ false));
        return new Admitted();
    }

    /// Precedes each change of the rows of a slot.
    void write(int slot) {
        read(slot);
        slots.computeIfPresent(
                slot,
                (_, used) ->
                        used.isWritten() ? used : new RowEffect.Slot(slot, used.expected(), true));
    }

    /// Why the run must end without an effect; null if it need not.
    @Nullable Admission obstacle() {
        return obstacle;
    }

    boolean contains(int slot) {
        return slots.containsKey(slot);
    }

    SlotSet toSet() {
        return SlotSet.of(slots.keySet().stream().mapToInt(slot -> slot).toArray());
    }

    /// The slots as an effect names them.
    List<RowEffect.Slot> toList() {
        List<RowEffect.Slot> all = new ArrayList<>(slots.values());
        RowEffect.Slot first = all.getFirst();
        return all.size() == 1
                ? List.of(new RowEffect.Slot(first.number(), first.expected(), true))
                : all;
    }
}
