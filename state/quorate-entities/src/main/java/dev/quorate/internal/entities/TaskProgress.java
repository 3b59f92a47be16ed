package dev.quorate.internal.entities;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.List;

/// What the log has about the attempts of a task, beside their failures (rules M17 and M18).
///
/// @param version grows with each change, for a compare-and-set
/// @param unended the attempts that never ended, or that an earlier leader may have begun
/// @param node on which the logged attempt runs; 0 for none
/// @param process identifies that run of the node
/// @param refusal encoded, in the two phases that have one; otherwise empty
record TaskProgress(int version, int unended, Phase phase, long node, long process, Bytes refusal) {
    static final TaskProgress NONE = new TaskProgress(0, 0, Phase.IDLE, 0, 0, Bytes.EMPTY);

    /// The ordinals are stored: append only.
    enum Phase {
        /// No attempt is logged.
        IDLE,
        /// An attempt has begun.
        BEGUN,
        /// An attempt has begun in isolation, because the one before has ended with its process.
        ISOLATED,
        /// An attempt has failed by its timeout, but still runs.
        HUNG,
        /// An isolated attempt has failed by its timeout, but still runs.
        HUNG_IN_ISOLATION,
        /// It was parked in isolation, and is isolated again after an operator's retry.
        PARKED,
        /// It has ended with a refusal, which remains to be applied.
        REFUSED,
        /// Like [#REFUSED], with the refusal of a call.
        REFUSED_NESTED
    }

    /// Whether an attempt is logged, and its end is not.
    boolean isRunning() {
        return phase == Phase.BEGUN || phase == Phase.HUNG || isIsolated();
    }

    boolean isIsolated() {
        return phase == Phase.ISOLATED || phase == Phase.HUNG_IN_ISOLATION;
    }

    boolean isRefused() {
        return phase == Phase.REFUSED || phase == Phase.REFUSED_NESTED;
    }

    /// The record of a further attempt. That before it counts as unended, unless it has counted as
    /// a failure.
    TaskProgress begun(Phase next, long onNode, long inProcess) {
        boolean hasFailed =
                phase == Phase.PARKED || phase == Phase.HUNG || phase == Phase.HUNG_IN_ISOLATION;
        return new TaskProgress(
                version + 1, unended + (hasFailed ? 0 : 1), next, onNode, inProcess, Bytes.EMPTY);
    }

    /// The record of an attempt that has not returned after its interrupt.
    TaskProgress hung(long onNode, long inProcess) {
        return new TaskProgress(
                version + 1,
                unended,
                isIsolated() ? Phase.HUNG_IN_ISOLATION : Phase.HUNG,
                onNode,
                inProcess,
                Bytes.EMPTY);
    }

    TaskProgress refused(Phase next, Bytes encoded) {
        return new TaskProgress(version + 1, unended, next, 0, 0, encoded);
    }

    /// The record after the end of an attempt. It still names the process, which alone may end its
    /// attempt.
    TaskProgress ended(Phase next) {
        return next == phase
                ? this
                : new TaskProgress(version + 1, unended, next, node, process, Bytes.EMPTY);
    }

    /// The record after a failure that an attempt reports, which may have seen an earlier version.
    TaskProgress failed(TaskProgress reported) {
        if (isRefused()) {
            return this;
        }
        return reported.phase == Phase.IDLE
                ? ended(Phase.IDLE)
                : new TaskProgress(
                        version + 1,
                        unended,
                        reported.phase,
                        reported.node,
                        reported.process,
                        reported.refusal);
    }

    /// Whether it may replace a stored record.
    boolean follows(TaskProgress stored) {
        return version == stored.version + 1
                && (phase != Phase.IDLE || (node == stored.node && process == stored.process));
    }

    BytesWriter write(BytesWriter out) {
        return out.i32(version)
                .i32(unended)
                .choice(List.of(Phase.values()), phase)
                .i64(node)
                .i64(process)
                .bytes(refusal);
    }

    static TaskProgress read(BytesReader in) {
        return new TaskProgress(
                in.i32(),
                in.i32(),
                in.choice(List.of(Phase.values())),
                in.i64(),
                in.i64(),
                in.bytes());
    }
}
