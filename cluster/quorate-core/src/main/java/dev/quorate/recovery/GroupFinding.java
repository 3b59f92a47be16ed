package dev.quorate.recovery;

import dev.quorate.internal.raft.Configuration;
import dev.quorate.internal.recovery.SurvivingReplica;
import dev.quorate.internal.recovery.Survivors;
import dev.quorate.types.GroupId;
import dev.quorate.types.ReplicaId;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// What remains of a group.
///
/// @param best the surviving replica with the most advanced log, which has every committed entry
///   that any survivor has (paper §5.4.3); null if no replica can be used
/// @param certainIndex entries up to this one are certainly complete
public record GroupFinding(
        GroupId group, State state, @Nullable SurvivingReplica best, long certainIndex) {
    /// What remains, from best to worst.
    public enum State {
        /// The survivors can elect a leader: nothing is missing, and nothing must be recovered.
        AVAILABLE,
        /// The majority is lost, but every committed entry is there.
        WHOLE,
        /// The latest committed entries may be missing.
        INCOMPLETE,
        /// The only survivors were installing a snapshot, which their next start completes.
        INSTALLING,
        /// No replica survived.
        LOST
    }

    /// Whether every committed entry is there.
    public boolean isComplete() {
        return state == State.AVAILABLE || state == State.WHOLE;
    }

    /// Log time of the last entry that is certainly there; 0 if unknown.
    public long certainMicros(Survivors survivors) {
        return best == null ? 0 : best.stampMicros(survivors, certainIndex);
    }

    /// Examines a group.
    ///
    /// @param survivors all replicas of the group that survived with their data
    public static GroupFinding of(GroupId group, List<SurvivingReplica> survivors) {
        SurvivingReplica best =
                survivors.stream()
                        .filter(replica -> !replica.isInstalling())
                        .max(Comparator.comparing(SurvivingReplica::last))
                        .orElse(null);
        if (best == null) {
            return new GroupFinding(
                    group, survivors.isEmpty() ? State.LOST : State.INSTALLING, null, 0);
        }
        long committed =
                survivors.stream()
                        .filter(replica -> !replica.isInstalling())
                        .mapToLong(SurvivingReplica::committedIndex)
                        .max()
                        .orElse(0);
        long certain = Math.min(committed, best.last().index());
        if (survivors.stream().anyMatch(replica -> isElectable(replica, survivors))) {
            SurvivingReplica leader =
                    survivors.stream()
                            .filter(one -> !one.isInstalling() && isElectable(one, survivors))
                            .max(Comparator.comparing(SurvivingReplica::last))
                            .orElse(best);
            return new GroupFinding(group, State.AVAILABLE, leader, leader.last().index());
        }
        return isWhole(best, certain, survivors)
                ? new GroupFinding(group, State.WHOLE, best, best.last().index())
                : new GroupFinding(group, State.INCOMPLETE, best, certain);
    }

    /// Whether the survivors can elect this replica in the ordinary way: a majority votes for it,
    /// because its log is at least as advanced as theirs.
    public static boolean isElectable(SurvivingReplica one, List<SurvivingReplica> survivors) {
        Predicate<ReplicaId> votes =
                id ->
                        survivors.stream()
                                .anyMatch(voter ->
                                        voter.member().replica().equals(id)
                                                && voter.last().compareTo(one.last()) <= 0);
        return one.configuration().isVoter(one.member().replica())
                && one.configuration().hasQuorum(votes);
    }

    /// Whether the best log certainly has every committed entry.
    ///
    /// Suppose that one is missing, and consider the first. The configuration before it is in this
    /// log, at or after the last entry known to be committed. A majority of its voters has the
    /// missing entry. If each such majority includes a survivor, that one has the entry, and so has
    /// the best log: a contradiction. While joint, a majority of the future voters is always
    /// needed, and may be enough.
    private static boolean isWhole(
            SurvivingReplica best, long committedIndex, List<SurvivingReplica> survivors) {
        Predicate<ReplicaId> isLost =
                id ->
                        survivors.stream()
                                .noneMatch(replica ->
                                        !replica.isInstalling()
                                                && replica.member().replica().equals(id));
        return best.configurationsFrom(committedIndex).stream()
                .map(Configuration::voters)
                .noneMatch(voters -> Configuration.of(voters).hasQuorum(isLost));
    }
}
