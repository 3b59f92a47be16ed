package dev.quorate.internal.core;

import dev.quorate.internal.raft.RaftMessage;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.internal.wire.PeerMessage.Leads;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Leaders of groups without a working replica on this node, as announced by the leaders
/// themselves: once a second and after each election. A wrong hint only costs a redirect.
final class LeaderHints {
    private static final long PERIOD_NANOS = 1_000_000_000;

    /// @param term the latest in which a node claimed to lead; never decreases
    /// @param leader null if the link to it has broken since
    private record Hint(long term, @Nullable NodeId leader) {}

    private final NodeId self;
    private final Turn turn;
    private final Map<GroupId, Hint> hints = new TreeMap<>();
    private long nextNanos;

    LeaderHints(NodeId self, Turn turn) {
        this.self = self;
        this.turn = turn;
    }

    /// The leader of a group that is not hosted here; null if unknown.
    @Nullable NodeId leaderOf(GroupId group) {
        Hint hint = hints.get(group);
        return hint == null ? null : hint.leader();
    }

    /// A member of a group that is not hosted here, to be asked for the leader; null for none.
    @Nullable NodeId memberOf(GroupInfo group) {
        for (Member member : group.members()) {
            if (!member.node().equals(self) && !group.isQuarantined(member.replica())) {
                return member.node();
            }
        }
        return null;
    }

    /// When [#announce] must be called next.
    long nextDeadlineNanos() {
        return nextNanos;
    }

    /// Makes the next announcement due at once, because a replica here was elected.
    void announceSoon() {
        nextNanos = turn.now().nanos();
    }

    /// If it is time, announces to every node the groups that this node leads and that the other
    /// node does not host.
    void announce(MetadataView view, List<GroupReplica> hosted) {
        if (turn.now().nanos() - nextNanos < 0) {
            return;
        }
        nextNanos = turn.now().nanos() + PERIOD_NANOS;
        hosted.forEach(this::keepTerm);
        for (NodeInfo node : view.topology().nodes()) {
            List<Leads.Claim> claims = new ArrayList<>();
            for (GroupReplica group : hosted) {
                if (group.raft().isLeader() && !hearsLeader(node.id(), group, view)) {
                    claims.add(new Leads.Claim(group.id(), group.raft().term()));
                }
            }
            if (!claims.isEmpty() && !node.id().equals(self)) {
                turn.emit(new NodeEffect.Send(node.id(), new Leads(claims)));
            }
        }
    }

    /// Stores the terms of hosted replicas, so that claims of earlier terms stay refuted after a
    /// replica has left or halted.
    private void keepTerm(GroupReplica group) {
        Hint before = hints.get(group.id());
        long term = group.raft().term();
        if (term > (before == null ? 0 : before.term())) {
            hints.put(group.id(), new Hint(term, /* leader= */ null));
        }
    }

    /// Whether the node has a working replica of the group, which learns the leader from Raft
    /// messages.
    private static boolean hearsLeader(NodeId node, GroupReplica group, MetadataView view) {
        for (Member member : group.raft().configuration().everyone()) {
            if (member.node().equals(node)) {
                GroupInfo info = view.routing().group(group.id());
                if (info == null || !info.isQuarantined(member.replica())) {
                    return true;
                }
            }
        }
        return false;
    }

    /// Forgets the leader of a group whose replica here has ended, so that the leader's next claim
    /// is news, also if it came earlier in the same term.
    void ended(GroupId group, long term) {
        Hint before = hints.get(group);
        long latest = before == null ? term : Math.max(term, before.term());
        hints.put(group, new Hint(latest, /* leader= */ null));
        turn.emit(new NodeEffect.LeaderChanged(group, latest, /* leader= */ null));
    }

    /// Records the claims of a node about groups that group 0 has placed there.
    ///
    /// @return the groups whose leader changed
    List<GroupId> learn(NodeId from, Leads leads, MetadataView view) {
        List<GroupId> changed = new ArrayList<>();
        for (Leads.Claim claim : leads.claims()) {
            GroupInfo group = view.routing().group(claim.group());
            if (group != null
                    && group.involves(from)
                    && accept(claim.group(), claim.term(), from)) {
                changed.add(claim.group());
            }
        }
        return changed;
    }

    /// Derives a hint from a Raft message to a replica that does not work here: its sender may be
    /// the leader.
    ///
    /// @return whether the known leader changed
    boolean derive(NodeId from, PeerMessage.Raft envelope) {
        boolean isLeader =
                envelope.message() instanceof RaftMessage.Heartbeat
                        || envelope.message() instanceof RaftMessage.AppendRequest
                        || envelope.message() instanceof RaftMessage.SnapshotOffer;
        return isLeader && accept(envelope.group(), envelope.message().term(), from);
    }

    private boolean accept(GroupId group, long term, NodeId leader) {
        Hint before = hints.get(group);
        boolean isNewer =
                before == null
                        || term > before.term()
                        || (term == before.term() && before.leader() == null);
        if (isNewer) {
            hints.put(group, new Hint(term, leader));
            turn.emit(new NodeEffect.LeaderChanged(group, term, leader));
        }
        return isNewer;
    }

    /// Removes a node as leader after the link to it broke: another node may have taken over. The
    /// terms stay, so that later claims of an earlier leader are rejected.
    void forget(NodeId node) {
        for (Map.Entry<GroupId, Hint> one : hints.entrySet()) {
            Hint hint = one.getValue();
            if (node.equals(hint.leader())) {
                one.setValue(new Hint(hint.term(), /* leader= */ null));
                turn.emit(
                        new NodeEffect.LeaderChanged(
                                one.getKey(), hint.term(), /* leader= */ null));
            }
        }
    }
}
