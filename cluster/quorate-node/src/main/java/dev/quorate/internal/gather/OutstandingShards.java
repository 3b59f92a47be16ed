package dev.quorate.internal.gather;

import dev.quorate.types.VShardSet;

/// The vShards that a request to many groups has not covered yet (rule Q2).
public final class OutstandingShards {
    private VShardSet left;

    /// Begins with these vShards.
    public OutstandingShards(VShardSet wanted) {
        left = wanted;
    }

    /// The outstanding vShards.
    public VShardSet left() {
        return left;
    }

    /// Counts the vShards of an answer, if all are outstanding.
    ///
    /// @return false if the answer must be dropped whole: combined results cannot be subtracted
    public boolean accept(VShardSet answered) {
        if (!left.containsAll(answered)) {
            return false;
        }
        left = left.minus(answered);
        return true;
    }
}
