package dev.quorate.internal.sim.cluster;

/// Crashes a process at a chosen step: before its nth effect, or during its nth force of the
/// journal. Also counts the steps of a process that never gets there.
public final class CrashPoint {
    /// Kind of step that is counted.
    public enum Step {
        /// Before an effect is executed.
        EFFECT,
        /// While a batch is being written to the journal.
        FORCE,
    }

    private final Step step;
    private final long at;
    private long stepCount;

    /// @param at number of the step, from 1
    public CrashPoint(Step step, long at) {
        this.step = step;
        this.at = at;
    }

    /// Counts a step.
    ///
    /// @return whether the process crashes at this step
    boolean isReached(Step what) {
        return what == step && ++stepCount == at;
    }

    /// Number of steps so far.
    public long stepCount() {
        return stepCount;
    }
}
