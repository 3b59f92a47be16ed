package dev.quorate.internal.coordination;

import dev.quorate.api.Outcome;
import dev.quorate.internal.types.Moment;
import dev.quorate.metadata.MetadataView;

/// A state machine that proposes entries to group 0, without threads, clocks or I/O.
///
/// The shell passes the time and the view to [#observe] before any other method. It calls
/// [#advance] after each new view and when [#waitNanos] has passed.
public interface CoordinationMachine {
    /// Sets the time and the view for the following methods.
    ///
    /// @param clusterMicros the wall clock, corrected by those of the other nodes
    /// @param latestMicros the same, but the later clock where the nodes are evenly divided
    /// @param view must also advance with entries that change nothing
    void observe(Moment now, long clusterMicros, long latestMicros, MetadataView view);

    /// Takes the outcome of a [CoordinationEffect.Propose].
    void replied(long attempt, Outcome outcome);

    /// Does everything that is due. Only this method proposes entries.
    void advance();

    /// Time until [#advance] is due; [Long#MAX_VALUE] if nothing is held or in progress.
    long waitNanos();
}
