package dev.quorate.internal.coordination;

import dev.quorate.types.Bytes;
import java.time.Duration;

/// What the shell of a [Coordinator] must do, in the order of emission.
public sealed interface CoordinationEffect {
    /// Sends an entry to group 0 once; the outcome goes to [Coordinator#replied].
    record Propose(long attempt, Bytes entry, Duration limit) implements CoordinationEffect {}

    /// A call has ended.
    record Finished(long call, CallResult result) implements CoordinationEffect {}

    /// A drain waits for a lease.
    record Draining(long holding) implements CoordinationEffect {}

    /// A holding has ended. A later [Propose] may let a successor begin.
    record Lost(long holding) implements CoordinationEffect {}
}
