package dev.quorate.internal.lane;

import dev.quorate.internal.core.ReplicaRecord;

/// A durable list of the replicas that were created on the node, separate from the journal. It
/// shows whether the journal has lost a replica or never had it (rule R7).
public interface ReplicaList {
    /// Adds a replica, whose creation must be durable in the journal before [#save].
    void created(ReplicaRecord replica);

    /// Saves the list if it has changed.
    ///
    /// @throws NoSpace if the disk is full; retry later
    void save();
}
