package dev.quorate.internal.transaction;

import dev.quorate.api.Outcome;
import dev.quorate.types.Bytes;
import dev.quorate.types.SlotSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What the [TransactionCoordinator] tells the code that runs bodies.
public sealed interface CoordinatorEffect {
    /// All locks are held: run the bodies of these jobs, in order.
    record Run(long run, List<Long> jobs, List<Held> grants) implements CoordinatorEffect {}

    /// The run may continue, with these further grants.
    record Resume(long run, List<Held> grants) implements CoordinatorEffect {}

    /// The run has ended: bodies that still run have no effect.
    record Discard(long run) implements CoordinatorEffect {}

    /// Jobs have ended.
    ///
    /// @param failure null if the results of their last run are valid
    record Done(List<Long> jobs, @Nullable Outcome failure) implements CoordinatorEffect {}

    /// A grant, with the replies to the first of its queries.
    record Held(
            GrantId id,
            LockSet locks,
            long stampMicros,
            List<SlotBytes> queries,
            List<Bytes> values) {
        /// The slots in which it holds something.
        public SlotSet slots() {
            return locks.slots();
        }
    }
}
