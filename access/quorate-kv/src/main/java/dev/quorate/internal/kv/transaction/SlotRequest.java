package dev.quorate.internal.kv.transaction;

import dev.quorate.internal.kv.command.KvWrite.Step;
import dev.quorate.internal.kv.state.StepKeys;
import dev.quorate.internal.listener.resp.ReplyLimit;
import dev.quorate.types.SlotSet;

/// A command, script or `EXEC` that runs as a transaction.
///
/// @param slot its group decides
/// @param slots those of the keys that it names, and `slot`
public record SlotRequest(int slot, SlotSet slots, Step step, ReplyLimit limit) {
    /// A request with memory for any small reply.
    public SlotRequest(int slot, SlotSet slots, Step step) {
        this(slot, slots, step, ReplyLimit.NONE);
    }

    /// The same request with another limit.
    public SlotRequest within(ReplyLimit other) {
        return new SlotRequest(slot, slots, step, other);
    }

    /// Finds the slots of a step.
    public static SlotRequest of(int slot, Step step) {
        return new SlotRequest(
                slot, StepKeys.slotsOf(StepKeys.of(step)).union(SlotSet.of(slot)), step);
    }
}
