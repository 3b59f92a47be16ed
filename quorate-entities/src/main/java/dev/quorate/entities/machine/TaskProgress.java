package dev.quorate.entities.machine;

import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.List;

/// What the log has about the attempts of a task, beside their failures (rule M18).
///
/// @param version grows with each logged attempt, for a compare-and-set
/// @param unended the attempts that never ended, or that an earlier leader may have begun
/// @param node on which the logged attempt runs; 0 for none
/// @param process identifies that run of the node
record TaskProgress(int version, int unended, Phase phase, long node, long process) {
    static final TaskProgress NONE = new TaskProgress(0, 0, Phase.IDLE, 0, 0);

    /// The ordinals are stored: append only.
    enum Phase {
        /// No attempt is logged.
        IDLE,
        /// An attempt has begun.
        BEGUN,
        /// An attempt has begun in isolation, because the one before has ended with its process.
        ISOLATED,
        /// It was parked in isolation, and is isolated again after an operator's retry.
        PARKED,
        /// It has no attempts left, and only its refusal remains to be applied.
        EXHAUSTED
    }

    /// Whether an attempt is logged, and its end is not.
    boolean isRunning() {
        return phase == Phase.BEGUN || phase == Phase.ISOLATED;
    }

    /// The record of a further attempt. That before it counts as unended, unless it was parked,
    /// which counts as a failure.
    TaskProgress begun(Phase next, long onNode, long inProcess) {
        return new TaskProgress(
                version + 1, unended + (phase == Phase.PARKED ? 0 : 1), next, onNode, inProcess);
    }

    /// The record after the end of an attempt.
    TaskProgress ended(Phase next) {
        return next == phase ? this : new TaskProgress(version + 1, unended, next, 0, 0);
    }

    BytesWriter write(BytesWriter out) {
        return out.i32(version)
                .i32(unended)
                .choice(List.of(Phase.values()), phase)
                .i64(node)
                .i64(process);
    }

    static TaskProgress read(BytesReader in) {
        return new TaskProgress(
                in.i32(), in.i32(), in.choice(List.of(Phase.values())), in.i64(), in.i64());
    }
}
