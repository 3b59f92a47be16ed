package dev.quorate.internal.node.runtime;

import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.service.WatchCursor;
import dev.quorate.internal.swim.Liveness;
import dev.quorate.internal.swim.Transition;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.internal.types.Hash64;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeState;
import dev.quorate.node.ClusterView;
import dev.quorate.node.ClusterView.Reach;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Builds the [ClusterView] from the reactor's events. Owned by the reactor; other threads read the
/// immutable view, which is replaced at most once per turn.
public final class ViewTracker {
    private static final Leader NO_LEADER = new Leader(0, null);

    private record Leader(long term, @Nullable NodeId node) {}

    /// A group in the last view, and what it was derived from.
    private record Shown(ClusterView.Group group, GroupInfo info, Leader leader, boolean isKnown) {}

    private final ClusterId cluster;
    private final NodeId self;
    private final Map<GroupId, Leader> leaders = new HashMap<>();
    // most groups are the same in the next view
    private List<Shown> shown = List.of();
    private final Map<NodeId, Liveness> liveness = new TreeMap<>();
    private final LaneQueue<Transition> heard = new LaneQueue<>();
    private final TreeSet<NodeId> linked = new TreeSet<>();
    private final TreeMap<GroupId, String> stopped = new TreeMap<>();
    private @Nullable MetadataView metadata;
    private List<GroupId> groupOfVShard = List.of();
    private boolean changed;
    private volatile String firstStopped = "";
    private volatile @Nullable MetadataView published;
    private volatile long epochOffset;
    private volatile ClusterView view;

    public ViewTracker(ClusterId cluster, NodeId self) {
        this.cluster = cluster;
        this.self = self;
        view = new ClusterView(cluster, self, 0, List.of(), List.of(), List.of());
    }

    /// The newest view. Any thread.
    public ClusterView view() {
        return view;
    }

    /// Addresses that nodes have registered for a purpose. Any thread.
    public Map<NodeId, String> addresses(String purpose) {
        Map<NodeId, String> addresses = new TreeMap<>();
        MetadataView known = published;
        if (known != null) {
            for (NodeInfo node : known.topology().nodes()) {
                String address = node.addresses().get(purpose);
                if (address != null) {
                    addresses.put(node.id(), address);
                }
            }
        }
        return addresses;
    }

    /// The epoch since which a vShard belongs to its present group, with the history of the data; 0
    /// before the first view. Any thread.
    public long epochOf(VShardId vshard) {
        MetadataView known = published;
        return known == null ? 0 : epochOffset + known.routing().epochOf(vshard);
    }

    /// The cluster version for new requests. Below the oldest that is served, they are refused
    /// until the cluster has that one. Any thread.
    public int version() {
        MetadataView known = published;
        return Math.max(ClusterVersion.OLDEST_SERVED, known == null ? 0 : known.version());
    }

    public void metadataChanged(MetadataView after) {
        if (metadata != null && after.differsOnlyInLocksFrom(metadata)) {
            metadata = after;
            return;
        }
        for (NodeInfo before :
                metadata == null ? List.<NodeInfo>of() : metadata.topology().nodes()) {
            if (after.topology().node(before.id()) == null) {
                liveness.remove(before.id());
            }
        }
        metadata = after;
        List<GroupId> owners = new ArrayList<>(VShardId.COUNT);
        for (int v = 0; v < VShardId.COUNT; v++) {
            GroupId owner = after.routing().groupOf(new VShardId(v));
            if (owner != null) {
                owners.add(owner);
            }
        }
        // the table is indexed by vShard, so an incomplete one would route wrongly
        groupOfVShard = owners.size() == VShardId.COUNT ? List.copyOf(owners) : List.of();
        changed = true;
    }

    public void leaderChanged(GroupId group, long term, @Nullable NodeId leader) {
        leaders.put(group, new Leader(term, leader));
        changed = true;
    }

    public void linkChanged(NodeId peer, boolean up) {
        changed |= up ? linked.add(peer) : linked.remove(peer);
    }

    /// Queues a state change from the failure detector. Any thread; visible after the next
    /// [#publish].
    public void livenessChanged(Transition transition) {
        heard.put(transition);
    }

    private void takeTransitions() {
        for (Transition next = heard.poll(); next != null; next = heard.poll()) {
            liveness.put(next.member(), next.after());
            changed = true;
        }
    }

    void groupStopped(GroupId group, String cause) {
        stopped.put(group, cause);
        stoppedChanged();
    }

    private void stoppedChanged() {
        changed = true;
        Map.Entry<GroupId, String> first = stopped.firstEntry();
        firstStopped =
                first == null
                        ? ""
                        : "the state machine of "
                                + first.getKey()
                                + " stopped: "
                                + first.getValue();
    }

    /// The first group of this node that has stopped, and why; empty if all work. Any thread.
    public String firstStopped() {
        return firstStopped;
    }

    /// Clears a group's stopped state: a snapshot has replaced its state machine, or its replica
    /// was removed or replaced.
    void groupRestored(GroupId group) {
        if (stopped.remove(group) != null) {
            stoppedChanged();
        }
    }

    /// Publishes a new view if anything has changed.
    ///
    /// @return whether more than locks and the epoch has changed
    public boolean publish() {
        takeTransitions();
        if (!changed) {
            ClusterView last = view;
            if (metadata != null && metadata.index() != last.epoch()) {
                published = metadata;
                view =
                        new ClusterView(
                                cluster,
                                self,
                                metadata.index(),
                                last.nodes(),
                                last.groups(),
                                groupOfVShard);
            }
            return false;
        }
        changed = false;
        if (metadata != null) {
            epochOffset = epochOffsetOf(metadata);
            // before the view, so that it is never older
            published = metadata;
            view =
                    new ClusterView(
                            cluster,
                            self,
                            metadata.index(),
                            nodes(metadata),
                            groups(metadata),
                            groupOfVShard);
        }
        return true;
    }

    private long epochOffsetOf(MetadataView known) {
        return WatchCursor.epochOffset(
                Hash64.of(Bytes.utf8(cluster + " " + ArchiveSettings.lineage(known))));
    }

    /// Why this node cannot serve all groups that it hosts; empty if it can.
    public String trouble() {
        if (!stopped.isEmpty()) {
            Map.Entry<GroupId, String> first = stopped.entrySet().iterator().next();
            return stopped.size()
                    + " groups have stopped on this node, first "
                    + first.getKey()
                    + ": "
                    + first.getValue();
        }
        if (groupOfVShard.isEmpty()) {
            return "the cluster's metadata is not loaded yet";
        }
        NodeInfo own = metadata == null ? null : metadata.topology().node(self);
        if (own != null && (own.state() == NodeState.JOINING || own.state() == NodeState.LEARNER)) {
            return "this node has not received its replicas yet; its state in the cluster is "
                    + own.state().name().toLowerCase(Locale.ROOT);
        }
        long leaderless =
                view.groups().stream()
                        .filter(group -> group.replicas().contains(self))
                        .filter(group -> group.leader() == null)
                        .count();
        return leaderless == 0 ? "" : leaderless + " groups of this node have no known leader";
    }

    private List<ClusterView.Node> nodes(MetadataView known) {
        List<ClusterView.Node> nodes = new ArrayList<>();
        for (NodeInfo node : known.topology().nodes()) {
            nodes.add(
                    new ClusterView.Node(
                            node.id(),
                            node.state().name().toLowerCase(Locale.ROOT),
                            node.linksAddress(),
                            node.clientAddress(),
                            node.id().equals(self) || linked.contains(node.id()),
                            reach(node.id())));
        }
        return nodes;
    }

    private Reach reach(NodeId node) {
        if (node.equals(self)) {
            return Reach.ALIVE;
        }
        return switch (liveness.get(node)) {
            case null -> linked.contains(node) ? Reach.ALIVE : Reach.UNKNOWN;
            case ALIVE -> Reach.ALIVE;
            case SUSPECT -> Reach.SUSPECT;
            case DEAD -> Reach.DEAD;
            case LEFT -> Reach.LEFT;
        };
    }

    private boolean isPresent(@Nullable NodeId node, MetadataView known) {
        Liveness seen = node == null ? null : liveness.get(node);
        return node != null
                && known.topology().node(node) != null
                && (seen == null || seen.isPresent());
    }

    @SuppressWarnings("ReferenceEquality") // equal ones that are not the same only cost time
    private List<ClusterView.Group> groups(MetadataView known) {
        List<GroupInfo> infos = known.routing().groups();
        List<Shown> next = new ArrayList<>(infos.size());
        List<ClusterView.Group> groups = new ArrayList<>(infos.size());
        for (int i = 0; i < infos.size(); i++) {
            GroupInfo info = infos.get(i);
            Leader leader = leaders.getOrDefault(info.id(), NO_LEADER);
            // a member of a group gets its leader from Raft; for other nodes a leader that seems
            // dead is unknown
            boolean isKnown = info.memberOn(self) != null || isPresent(leader.node(), known);
            Shown before = i < shown.size() ? shown.get(i) : null;
            boolean isSame =
                    before != null
                            && before.info == info
                            && before.leader == leader
                            && before.isKnown == isKnown;
            Shown now =
                    before != null && isSame
                            ? before
                            : new Shown(shown(info, leader, isKnown), info, leader, isKnown);
            next.add(now);
            groups.add(now.group);
        }
        shown = next;
        return groups;
    }

    private static ClusterView.Group shown(GroupInfo info, Leader leader, boolean isKnown) {
        List<NodeId> replicas = info.members().stream().map(Member::node).toList();
        return new ClusterView.Group(
                info.id(), replicas, isKnown ? leader.node() : null, leader.term());
    }
}
