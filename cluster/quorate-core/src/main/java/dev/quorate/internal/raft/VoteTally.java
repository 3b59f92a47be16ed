package dev.quorate.internal.raft;

import dev.quorate.types.ReplicaId;
import java.util.ArrayList;
import java.util.List;

/// Votes granted in one round of an election; each voter counts once.
final class VoteTally {
    private final List<ReplicaId> granted = new ArrayList<>();

    void grant(ReplicaId voter) {
        if (!granted.contains(voter)) {
            granted.add(voter);
        }
    }

    /// Whether a majority of every set of voters has granted its vote (thesis §4.3).
    boolean won(Configuration configuration) {
        return configuration.hasQuorum(granted::contains);
    }

    @Override
    public String toString() {
        return granted.toString();
    }
}
