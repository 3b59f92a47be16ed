package dev.quorate.query;

import dev.quorate.api.Outcome;
import dev.quorate.types.VShardSet;
import java.util.Map;
import java.util.Optional;

/// The result of a query that may lack vShards.
///
/// @param <P> the results of the operation
public sealed interface Gathered<P> {
    /// What was read.
    Receipt receipt();

    /// Every requested vShard counts exactly once.
    record Complete<P>(P value, Receipt receipt) implements Gathered<P> {}

    /// Some vShards are missing, and each of the others counts exactly once.
    ///
    /// @param soFar empty if all are missing
    /// @param missing the vShards by the last cause
    record Partial<P>(Optional<P> soFar, Map<Outcome.Rejected, VShardSet> missing, Receipt receipt)
            implements Gathered<P> {}
}
