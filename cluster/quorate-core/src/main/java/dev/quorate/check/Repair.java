package dev.quorate.check;

import dev.quorate.types.Member;

/// The last request to rebuild the replicas of a group from one of them, as group 0 records it.
///
/// @param id higher than that of the group's earlier repairs; names the copies of replaced states
/// @param failure why it has failed; otherwise empty
public record Repair(long id, Member source, Phase phase, String failure) {
    /// The steps. The order is part of the format: append only.
    public enum Phase {
        /// The other replicas copy their states to files, and the source becomes the leader.
        COPYING,
        /// The source appends [dev.quorate.internal.check.CheckEntry.Replace].
        REPLACING,
        /// The other replicas install snapshots; then all are compared.
        VERIFYING,
        /// The comparison is recorded.
        DONE,
        /// It was given up.
        FAILED
    }

    /// Whether it has not ended.
    public boolean isRunning() {
        return phase != Phase.DONE && phase != Phase.FAILED;
    }

    /// Whether the source may have the only usable state, so that the group must keep its members.
    public boolean needsSource() {
        return phase == Phase.REPLACING || phase == Phase.VERIFYING;
    }

    public Repair in(Phase next) {
        return new Repair(id, source, next, "");
    }

    public Repair failed(String why) {
        return new Repair(id, source, Phase.FAILED, why);
    }
}
