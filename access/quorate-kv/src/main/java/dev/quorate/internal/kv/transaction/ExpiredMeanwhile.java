package dev.quorate.internal.kv.transaction;

import dev.quorate.types.SlotSet;

/// A request has found a key that expired before the last of its slots was locked or observed, so
/// it may have seen two different times. Its job has no effect, and runs again with write locks on
/// all its slots from the start.
final class ExpiredMeanwhile extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /// The slots that the run has used.
    final transient SlotSet slots;

    ExpiredMeanwhile(SlotSet slots) {
        super("a key has expired during the transaction", null, false, false);
        this.slots = slots;
    }
}
