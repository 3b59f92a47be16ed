package dev.quorate.internal.effect;

import dev.quorate.api.Outcome;
import dev.quorate.types.Bytes;
import dev.quorate.types.SlotSet;
import java.util.List;

/// A result of an [EffectEvaluator]. The leader must append the effects in the order of these
/// results.
public sealed interface Evaluation {
    /// The request id of a timer's effect.
    long NO_REQUEST = 0;

    /// A handler has run. Refusals and failures are effects, too (rule E4).
    ///
    /// @param parts commands that precede an effect which exceeds one entry (rule E11)
    record Effect(long requestId, Revision revision, List<Bytes> parts, Bytes command)
            implements Evaluation {}

    /// The message has not run, because it repeats a write, or its slot is locked or moving. It is
    /// appended as it is, and the log decides.
    record Skipped(long requestId) implements Evaluation {}

    /// A transaction has no effect yet, because another one has locked some of its slots. It waits
    /// at the gate, and then runs again (rule G6).
    record Locked(long requestId, SlotSet slots) implements Evaluation {}

    /// The message cannot run on this leader now, and has no effect.
    record Rejected(long requestId, Outcome.Rejected outcome) implements Evaluation {}

    /// The timers of a batch have run.
    ///
    /// @param needsTick whether the machine has other work for a tick
    record TimersEnded(boolean needsTick) implements Evaluation {}
}
