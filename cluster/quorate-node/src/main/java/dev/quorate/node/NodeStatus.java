package dev.quorate.node;

import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A node's status at one instant, for operators. Immutable.
///
/// @param groups the groups that this node hosts, at most a second old
/// @param links the other nodes, by id
/// @param events the latest notable events, oldest first
/// @param refusals the latest refused connections and frames, oldest first
/// @param parts the node's subsystems, in the order of their start
public record NodeStatus(
        ClusterId cluster,
        NodeId self,
        long bootEpoch,
        Lifecycle lifecycle,
        Duration uptime,
        List<Group> groups,
        List<Link> links,
        Counts counts,
        List<Noted> events,
        List<Noted> refusals,
        List<Part> parts) {
    /// A group that this node hosts.
    ///
    /// @param role `leader`, `follower`, `candidate` or `pre-candidate`
    /// @param leader null while no leader is known
    /// @param voters the nodes that vote in it, according to this replica's log; during a
    ///   membership change, the future voters
    /// @param outgoing the previous voters, which still vote during a membership change; otherwise
    ///   empty
    /// @param learners the nodes that receive its log without a vote
    /// @param firstIndex the first entry in this replica's log
    /// @param lastIndex the last entry in this replica's log
    /// @param trouble why this replica makes no progress, or how the group's replicas differ;
    ///   otherwise empty
    public record Group(
            GroupId id,
            String role,
            long term,
            @Nullable NodeId leader,
            List<NodeId> voters,
            List<NodeId> outgoing,
            List<NodeId> learners,
            long firstIndex,
            long lastIndex,
            long commitIndex,
            long appliedIndex,
            String trouble) {
        public Group {
            voters = List.copyOf(voters);
            outgoing = List.copyOf(outgoing);
            learners = List.copyOf(learners);
        }
    }

    /// The link to another node.
    public record Link(NodeId peer, String address, boolean up) {}

    /// A subsystem of the node.
    ///
    /// @param trouble why it does not work; empty if it does
    public record Part(String name, String trouble) {}

    /// One sentence with its time.
    ///
    /// @param atMillis since the Unix epoch
    public record Noted(long atMillis, String sentence) {}

    /// Counts since the node started, at most a second old.
    ///
    /// @param turns of the reactor
    /// @param inputs taken from the reactor's mailbox
    /// @param applied requests answered with success
    /// @param rejected requests refused
    /// @param unknown requests whose outcome is unknown
    /// @param pending requests in progress
    /// @param commits times the journal was forced for new data
    /// @param sent messages handed to the links
    /// @param unsent messages that the links did not accept
    /// @param received frames received
    /// @param dropped frames dropped because the reactor's mailbox was full
    /// @param malformed frames that could not be decoded
    public record Counts(
            long turns,
            long inputs,
            long applied,
            long rejected,
            long unknown,
            int pending,
            long commits,
            long sent,
            long unsent,
            long received,
            long dropped,
            long malformed) {}

    public NodeStatus {
        groups = List.copyOf(groups);
        links = List.copyOf(links);
        events = List.copyOf(events);
        refusals = List.copyOf(refusals);
        parts = List.copyOf(parts);
    }
}
