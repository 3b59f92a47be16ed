package dev.quorate.internal.node.runtime;

import dev.quorate.api.Outcome;
import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.types.GroupTable;
import dev.quorate.internal.types.Moment;
import dev.quorate.node.WriteTimes;
import dev.quorate.types.GroupId;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Measures the stages of writes for [WriteTimes]. Owned by the reactor.
///
/// The leader's part begins with the log time of the entry, so it is as exact as the clocks of the
/// nodes agree.
final class WriteTimer {
    /// When each outstanding batch of a group was passed to its state machine, oldest first.
    private final GroupTable<ArrayDeque<Long>> applying = new GroupTable<>();

    /// The start time for the batch whose results are being processed; 0 for none.
    private long appliedSinceNanos;

    /// An effect is passed to a state machine's lane.
    void submitted(NodeEffect.ForStateMachine effect, long nowNanos) {
        switch (effect) {
            case NodeEffect.Apply(GroupId group, _, _) ->
                    applying.computeIfAbsent(group, _ -> new ArrayDeque<>(2)).add(nowNanos);
            // earlier batches may stay without a result
            case NodeEffect.Open _, NodeEffect.Restore _, NodeEffect.Drop _ ->
                    applying.set(effect.group(), null);
            case NodeEffect.ForStateMachine _ -> {}
        }
    }

    /// The core processes the result of a lane; [#processed] follows.
    void processing(NodeInput input) {
        if (input instanceof NodeInput.Applied applied) {
            ArrayDeque<Long> batches = applying.get(applied.group());
            Long sinceNanos = batches == null ? null : batches.poll();
            appliedSinceNanos = sinceNanos == null ? 0 : sinceNanos;
        }
    }

    void processed() {
        appliedSinceNanos = 0;
    }

    /// Reports the times of a request that was answered.
    ///
    /// @param correctionMicros from this node's wall clock to the cluster's time
    void answered(ClientRequest request, Outcome outcome, long correctionMicros) {
        @Nullable Consumer<WriteTimes> times = request.times();
        if (times == null || !(outcome instanceof Outcome.Applied applied)) {
            return;
        }
        Moment now = Reactor.now();
        long totalNanos = now.nanos() - request.sinceNanos();
        long applyNanos = appliedSinceNanos == 0 ? 0 : now.nanos() - appliedSinceNanos;
        long inLogMicros = now.wallMicros() + correctionMicros - applied.stampMicros();
        long restNanos = Math.max(0, totalNanos - applyNanos);
        times.accept(
                new WriteTimes(
                        Math.clamp(inLogMicros * 1_000 - applyNanos, 0, restNanos), applyNanos));
    }
}
