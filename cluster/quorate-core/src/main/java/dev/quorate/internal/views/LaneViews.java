package dev.quorate.internal.views;

import java.util.Optional;
import java.util.function.Function;

/// A machine whose present state a short query can read on the lane. That saves the view, and the
/// thread that would read it (rule P3).
public interface LaneViews {
    /// Lends the state, in the form of the machine's views, until the reader returns. The reader
    /// may run the application's code.
    ///
    /// @return empty if the machine cannot lend it now
    /// @throws dev.quorate.internal.boundary.CallDetached if the reader was slow
    <T> Optional<T> readOnLane(Function<Object, T> reader);
}
