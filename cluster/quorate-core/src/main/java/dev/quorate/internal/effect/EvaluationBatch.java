package dev.quorate.internal.effect;

import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The work that a leader passes to its [EffectEvaluator] at the end of a turn.
///
/// @param logMicros the log time that the leader would give to its next entry (rule E8)
/// @param discarded effects that were not appended, or not applied
/// @param firesTimers whether the timers that are due must run; [Evaluation.TimersEnded] follows
/// @param growthRefusal why the group's data must not grow (rule E12); null if it may
/// @param mayJoin whether an effect may name a slot of this vShard beside its first one: the group
///   owns it (rule G4), and the cluster version has such effects
public record EvaluationBatch(
        long term,
        long logMicros,
        List<Revision> discarded,
        List<Input> inputs,
        boolean firesTimers,
        @Nullable String growthRefusal,
        Predicate<VShardId> mayJoin) {

    /// A client's message.
    ///
    /// @param session the encoded key of a session write; otherwise empty
    public record Input(long requestId, Bytes session, Bytes command, long deadlineNanos) {}
}
