package dev.quorate.internal.core;

import dev.quorate.internal.raft.Credits;
import dev.quorate.internal.types.Moment;
import org.jspecify.annotations.Nullable;

/// Shared context of a step: the time, the output for effects and the lanes' credits. One object,
/// refilled at each step.
final class Turn {
    private static final NodeEffects NOWHERE =
            effect -> {
                throw new IllegalStateException("effect outside a turn: " + effect);
            };

    private final Credits credits;
    private final Admission admission = new Admission();
    private final LoadReports loads = new LoadReports();
    private Moment now = new Moment(0, 0);
    private long correctionMicros;
    private boolean isClockConfirmed;
    private long catalogIndex;
    private NodeEffects out = NOWHERE;
    private boolean emitting;
    private boolean sent;
    private final @Nullable CheckedWrites checkedWrites;

    Turn(Credits credits, @Nullable CheckedWrites checkedWrites) {
        this.checkedWrites = checkedWrites;
        this.credits = credits;
    }

    void begin(Moment moment, NodeEffects effects) {
        now = moment;
        out = effects;
    }

    void end() {
        out = NOWHERE;
    }

    Moment now() {
        return now;
    }

    /// Sets the correction of the wall clock (rule R14).
    void correction(long micros) {
        correctionMicros = micros;
    }

    void clockConfirmed(boolean isConfirmed) {
        isClockConfirmed = isConfirmed;
    }

    /// See [Clocks#isConfirmed].
    boolean isClockConfirmed() {
        return isClockConfirmed;
    }

    /// The later of the wall clock and the corrected time, so that no data seems fresher than it
    /// is.
    long latestMicros() {
        return now.wallMicros() + Math.max(0, correctionMicros);
    }

    /// The cluster's time, as far as this node knows it.
    long correctedMicros() {
        return now.wallMicros() + correctionMicros;
    }

    /// See [NodeInput.CatalogApplied].
    long catalogIndex() {
        return catalogIndex;
    }

    void catalogApplied(long index) {
        catalogIndex = Math.max(catalogIndex, index);
    }

    /// Null if writes are appended as they are.
    @Nullable CheckedWrites checkedWrites() {
        return checkedWrites;
    }

    Admission admission() {
        return admission;
    }

    LoadReports loads() {
        return loads;
    }

    Credits credits() {
        return credits;
    }

    void emit(NodeEffect effect) {
        emitting = true;
        sent |= effect instanceof NodeEffect.Send;
        out.emit(effect);
        emitting = false;
    }

    /// Whether messages were sent since the last call.
    boolean takeSent() {
        boolean taken = sent;
        sent = false;
        return taken;
    }

    void trace(Trace trace) {
        emit(new NodeEffect.Traced(trace));
    }

    /// Whether an exception came from the shell while it executed an effect, and not from a
    /// replica.
    boolean hasShellFailed() {
        return emitting;
    }
}
