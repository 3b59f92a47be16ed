package dev.quorate.internal.node.health;

import dev.quorate.internal.core.GroupStatus;
import dev.quorate.internal.core.ReplicaProgress;
import dev.quorate.internal.enrolment.IdentityConflicts;
import dev.quorate.internal.entity.wire.HandlerReport;
import dev.quorate.internal.raft.RaftEffect;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What one node reports about itself, as JSON over the links. Components may be added.
///
/// @param troubles of the node and its subsystems
/// @param refusals vShards whose requests have been failing on this node
/// @param waits transactions in the groups that it leads, which another group keeps from ending
/// @param failures recent ones of the application's code
/// @param handlers null without entities
public record HealthReport(
        long node,
        String state,
        long uptimeSeconds,
        List<String> troubles,
        List<Replica> replicas,
        List<Symptoms.Lasting> symptoms,
        List<Refusal> refusals,
        List<StuckTransactions.Wait> waits,
        HostFacts host,
        List<String> failures,
        List<RelayedPeer> relays,
        List<IdentityConflicts.Conflict> conflicts,
        @Nullable HandlerReport handlers) {
    /// A peer that the node reaches only through another node.
    ///
    /// @param millis for how long
    public record RelayedPeer(long peer, long relay, long millis) {}

    /// A replica on the node.
    ///
    /// @param voters nodes, according to its log
    /// @param trouble why it has stopped; empty if it has not
    /// @param outgoing the previous voters during a change of members
    public record Replica(
            long group,
            boolean leads,
            List<Long> voters,
            long lastIndex,
            long appliedIndex,
            String trouble,
            List<Long> outgoing,
            ReplicaProgress progress) {

        /// The part of a status that matters here.
        public static Replica of(GroupStatus status) {
            return new Replica(
                    status.group().value(),
                    status.role() == RaftEffect.RoleName.LEADER,
                    status.configuration().voters().stream()
                            .map(voter -> voter.node().value())
                            .toList(),
                    status.last().index(),
                    status.appliedIndex(),
                    Objects.requireNonNullElse(status.trouble(), ""),
                    status.configuration().outgoing().stream()
                            .map(voter -> voter.node().value())
                            .toList(),
                    status.progress());
        }
    }

    /// A vShard whose requests have all failed for a time.
    ///
    /// @param cause of the last failure
    public record Refusal(int vshard, long millis, String cause) {}

    NodeId id() {
        return new NodeId(node);
    }

    /// Whether the node's journal has completed no write for seconds.
    boolean diskHangs() {
        return Probes.diskHangs(replicas);
    }

    /// For how many milliseconds the node has seen a symptom; -1 if it does not.
    long millisOf(Symptoms.Kind kind, long subject) {
        return symptoms.stream()
                .filter(one -> one.symptom().kind() == kind && one.symptom().subject() == subject)
                .mapToLong(Symptoms.Lasting::millis)
                .max()
                .orElse(-1);
    }
}
