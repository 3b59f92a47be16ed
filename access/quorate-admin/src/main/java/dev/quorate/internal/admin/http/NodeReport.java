package dev.quorate.internal.admin.http;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// State of a node and its view of the cluster at one instant: the document at `/v1/status`.
///
/// @param pid the node's process id
/// @param lifecycle state of the node, in one word
/// @param cause why it is not ready, or is degraded; null if there is no problem
/// @param ready whether it should receive requests; groups may still lack a leader, see
///   [#leaderless]
/// @param redis `host:port` of its Redis protocol server
/// @param admin `http://host:port` of this document
/// @param counters event counts since the start, by name
/// @param refusals latest refused connections and frames, newest last
/// @param links the reporting node's links
public record NodeReport(
        String version,
        String clusterId,
        long nodeId,
        long pid,
        String lifecycle,
        @Nullable String cause,
        boolean ready,
        long uptimeSeconds,
        String redis,
        String admin,
        List<Node> nodes,
        List<Group> groups,
        Map<String, Long> counters,
        List<String> refusals,
        List<Link> links) {
    /// A member of the cluster.
    ///
    /// @param linkUp whether the reporting node has a link to it
    /// @param reach state in the failure detector: `alive`, `suspect`, `dead`, `left` or `unknown`;
    ///   null from a node without one
    public record Node(
            long id,
            String state,
            String links,
            String client,
            boolean linkUp,
            @Nullable String reach) {}

    /// The reporting node's link to another one. Counts are since it started.
    ///
    /// @param reach `reachable`, `relayed`, `unreachable` or `probing`
    /// @param protocol version used on the link; 0 while it is down
    /// @param rttMicros last measured round trip; 0 before the first measurement
    /// @param queuedBytes bytes that wait for the transport
    /// @param laneBytes the same for each lane; lane 0 carries votes and heartbeats
    /// @param framesRefused frames that were not queued
    /// @param dials attempts to connect
    /// @param losses how often the link was lost
    public record Link(
            long peer,
            boolean up,
            String reach,
            int protocol,
            long rttMicros,
            long bytesOut,
            long framesOut,
            long bytesIn,
            long framesIn,
            long queuedBytes,
            List<Long> laneBytes,
            long framesRefused,
            long dials,
            long losses) {}

    /// A group.
    ///
    /// @param leader null if the reporting node knows none
    /// @param replicas ids of the nodes assigned to it
    /// @param voters ids of the nodes that vote in it; empty if the reporting node does not host it
    /// @param learners ids of the nodes that receive its log without a vote
    /// @param changing whether a membership change is in progress
    /// @param firstIndex first entry in the reporting node's log; 0 if it does not host the group
    /// @param lastIndex last entry in the reporting node's log
    /// @param spare whether it stays empty until a compact cluster spreads
    public record Group(
            long id,
            @Nullable Long leader,
            long term,
            List<Long> replicas,
            List<Long> voters,
            List<Long> learners,
            boolean changing,
            long firstIndex,
            long lastIndex,
            boolean spare) {

        /// Creates a group that is in use.
        public Group(
                long id,
                @Nullable Long leader,
                long term,
                List<Long> replicas,
                List<Long> voters,
                List<Long> learners,
                boolean changing,
                long firstIndex,
                long lastIndex) {
            this(
                    id,
                    leader,
                    term,
                    replicas,
                    voters,
                    learners,
                    changing,
                    firstIndex,
                    lastIndex,
                    /* spare= */ false);
        }

        public Group {
            replicas = List.copyOf(replicas);
            voters = List.copyOf(voters);
            learners = List.copyOf(learners);
        }
    }

    public NodeReport {
        nodes = List.copyOf(nodes);
        groups = List.copyOf(groups);
        counters = new TreeMap<>(counters);
        refusals = List.copyOf(refusals);
        links = List.copyOf(links);
    }

    /// Number of groups for which the reporting node knows no leader.
    public long leaderless() {
        return groups.stream().filter(group -> group.leader() == null).count();
    }

    /// Number of groups that a node leads.
    public long ledBy(long node) {
        return groups.stream()
                .filter(group -> group.leader() != null && group.leader() == node)
                .count();
    }
}
