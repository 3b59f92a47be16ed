package dev.quorate.metadata;

import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.metadata.rules.TopologyRules;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/// Creates the founding entry of a cluster: its nodes, and the placement of its groups (rule R22).
///
/// Equal founders give equal entries, whatever their order.
public final class Founding {

    private static final GroupId FIRST_GROUP = new GroupId(1);

    /// Maximum number of voters of group 0; all other nodes are learners of it.
    public static final int METADATA_MEMBERS_MAX = 5;

    private Founding() {}

    /// The founding batch, which is applied completely or not at all. A second founding batch is
    /// rejected, even an equal one.
    ///
    /// @param nodes the founders; each becomes active, whatever its given state
    /// @param groups number of data groups, 1..[ClusterSettings#GROUPS_MAX]
    /// @param replicationFactor replicas of each data group, at most one on a node
    /// @throws IllegalArgumentException if no cluster can be founded with these parameters
    public static MetadataEntry.Batch batch(
            ClusterId cluster, List<NodeInfo> nodes, int groups, int replicationFactor) {
        List<NodeInfo> founders = founders(nodes, replicationFactor);
        if (groups < 1 || groups > ClusterSettings.GROUPS_MAX) {
            throw new IllegalArgumentException(
                    "a cluster is founded with 1.."
                            + ClusterSettings.GROUPS_MAX
                            + " groups, not "
                            + groups);
        }
        List<MetadataEntry> entries = new ArrayList<>();
        // first, so that a second founding is rejected by it
        entries.add(setting(ClusterSettings.CLUSTER_ID, cluster.toString()));
        entries.add(setting(ClusterSettings.GROUPS, Integer.toString(groups)));
        entries.add(
                setting(ClusterSettings.REPLICATION_FACTOR, Integer.toString(replicationFactor)));
        for (NodeInfo founder : founders) {
            addNode(founder, entries);
        }
        addVersion(founders, entries);
        List<List<Member>> placements = placements(founders, groups, replicationFactor);
        for (int g = 0; g < placements.size(); g++) {
            List<Member> listeners = g == 0 ? metadataListeners(founders) : List.of();
            entries.add(
                    new MetadataEntry.SetPlacement(new GroupId(g), placements.get(g), listeners));
        }
        for (int v = 0; v < VShardId.COUNT; v++) {
            int g = (int) groupOf(new VShardId(v), groups).value();
            NodeId leader = placements.get(g).getFirst().node();
            entries.add(
                    new RoutingChange.ReassignVShard(new VShardId(v), new GroupId(g), leader, 0));
        }
        return new MetadataEntry.Batch(entries);
    }

    /// A founding batch whose groups grow to a higher replication factor when nodes join.
    ///
    /// @throws IllegalArgumentException if no group can have that many replicas
    public static MetadataEntry.Batch growingTo(int replicationFactor, MetadataEntry.Batch batch) {
        requirePossible(replicationFactor);
        List<MetadataEntry> entries = new ArrayList<>(batch.entries());
        entries.add(
                setting(ClusterSettings.REPLICATION_FACTOR, Integer.toString(replicationFactor)));
        return new MetadataEntry.Batch(entries);
    }

    /// A founding batch that also sets [ClusterSettings#FIRST_VERSION].
    public static MetadataEntry.Batch withFirstVersion(
            MetadataEntry.Batch batch, List<NodeInfo> nodes) {
        List<MetadataEntry> entries = new ArrayList<>(batch.entries());
        entries.add(setting(ClusterSettings.FIRST_VERSION, Integer.toString(newestVersion(nodes))));
        return new MetadataEntry.Batch(entries);
    }

    /// A founding batch whose first data group has all vShards (rule G8). It stays as it is if the
    /// founders are more than the replicas: some of them would store nothing.
    public static MetadataEntry.Batch compact(MetadataEntry.Batch batch, List<NodeInfo> nodes) {
        List<Member> first =
                batch.entries().stream()
                        .flatMap(entry ->
                                entry instanceof MetadataEntry.SetPlacement placement
                                                && placement.group().equals(FIRST_GROUP)
                                        ? placement.members().stream()
                                        : Stream.empty())
                        .toList();
        if (first.size() < nodes.size()) {
            return batch;
        }
        List<MetadataEntry> entries = new ArrayList<>(batch.entries());
        entries.replaceAll(entry ->
                entry instanceof RoutingChange.ReassignVShard owner
                        ? new RoutingChange.ReassignVShard(
                                owner.vshard(), FIRST_GROUP, first.getFirst().node(), 0)
                        : entry);
        entries.add(setting(ClusterSettings.FIRST_LAYOUT, ClusterSettings.COMPACT));
        entries.add(setting(ClusterSettings.LAYOUT, ClusterSettings.COMPACT));
        return new MetadataEntry.Batch(entries);
    }

    /// The founding batch of a cluster with certificates; also records the authority that signs
    /// them.
    ///
    /// @throws IllegalArgumentException if no cluster can be founded with these parameters
    public static MetadataEntry.Batch batch(
            ClusterId cluster,
            List<NodeInfo> nodes,
            int groups,
            int replicationFactor,
            CaCertificate authority) {
        List<MetadataEntry> entries =
                new ArrayList<>(batch(cluster, nodes, groups, replicationFactor).entries());
        entries.add(new CaTrustChange.Establish(authority));
        return new MetadataEntry.Batch(entries);
    }

    /// The members of group 0 in the founding [#batch]. A founder needs them to start group 0 for
    /// the first time, before there is a log.
    ///
    /// @throws IllegalArgumentException if the founders make no cluster
    public static List<Member> metadataMembers(List<NodeInfo> nodes, int replicationFactor) {
        List<NodeInfo> founders = founders(nodes, replicationFactor);
        int count = metadataMembers(founders.size(), METADATA_MEMBERS_MAX);
        List<Member> members = new ArrayList<>();
        for (NodeInfo founder : founders.subList(0, count)) {
            members.add(new Member(founder.id(), new ReplicaId(members.size() + 1)));
        }
        return List.copyOf(members);
    }

    /// Number of voters of group 0 for a number of nodes. It is odd, because one more voter would
    /// not tolerate more failures; the exception is two nodes, which are better than one.
    ///
    /// @param most upper limit, at least 1
    public static int metadataMembers(int nodes, int most) {
        int count = Math.min(nodes, most);
        return count <= 2 ? count : count - 1 + count % 2;
    }

    /// The founders that are learners of group 0, so that every node has the metadata.
    private static List<Member> metadataListeners(List<NodeInfo> founders) {
        int members = metadataMembers(founders.size(), METADATA_MEMBERS_MAX);
        int most = Math.min(founders.size(), members + GroupInfo.LISTENERS_MAX);
        List<Member> listeners = new ArrayList<>();
        for (int at = members; at < most; at++) {
            listeners.add(new Member(founders.get(at).id(), new ReplicaId(at + 1L)));
        }
        return listeners;
    }

    private static void requirePossible(int replicationFactor) {
        if (replicationFactor < 1 || replicationFactor > GroupInfo.MEMBERS_MAX) {
            throw new IllegalArgumentException(
                    "a replication factor is 1.."
                            + GroupInfo.MEMBERS_MAX
                            + ", not "
                            + replicationFactor);
        }
    }

    private static List<NodeInfo> founders(List<NodeInfo> nodes, int replicationFactor) {
        requirePossible(replicationFactor);
        if (nodes.size() < replicationFactor || nodes.size() > ClusterTopology.NODES_MAX) {
            throw new IllegalArgumentException(
                    nodes.size()
                            + " nodes cannot hold "
                            + replicationFactor
                            + " replicas of a group on one node each (and at most "
                            + ClusterTopology.NODES_MAX
                            + " nodes make a cluster)");
        }
        List<NodeInfo> sorted = nodes.stream().sorted(Comparator.comparing(NodeInfo::id)).toList();
        requireFitTogether(sorted);
        return sorted;
    }

    /// Checks early what applying the batch would reject.
    private static void requireFitTogether(List<NodeInfo> founders) {
        Set<NodeId> ids = new HashSet<>();
        Set<Bytes> pins = new HashSet<>();
        for (NodeInfo founder : founders) {
            if (!ids.add(founder.id())) {
                throw new IllegalArgumentException(founder.id() + " is named twice");
            }
            if (!founder.spkiPin().isEmpty() && !pins.add(founder.spkiPin())) {
                throw new IllegalArgumentException(
                        founder.id() + " has the same key as another founder");
            }
            String refusal = TopologyRules.addressRefusal(founder);
            if (refusal != null) {
                throw new IllegalArgumentException(founder.id() + ": " + refusal);
            }
        }
    }

    private static void addNode(NodeInfo founder, List<MetadataEntry> entries) {
        NodeInfo learner = founder.withState(NodeState.LEARNER);
        entries.add(new TopologyChange.Join(learner.withPin(Bytes.EMPTY)));
        if (!founder.spkiPin().isEmpty()) {
            entries.add(new MetadataEntry.PinNodeIdentity(founder.id(), founder.spkiPin()));
        }
        entries.add(new TopologyChange.PromoteToVoter(founder.id()));
    }

    private static int newestVersion(List<NodeInfo> founders) {
        return founders.stream().mapToInt(node -> node.wire().max()).min().orElse(0);
    }

    private static void addVersion(List<NodeInfo> founders, List<MetadataEntry> entries) {
        int newest = newestVersion(founders);
        for (NodeInfo founder : founders) {
            if (!founder.wire().contains(newest)) {
                throw new IllegalArgumentException(
                        "the founders have no common version: "
                                + founder.id()
                                + " supports "
                                + founder.wire()
                                + ", another at most "
                                + newest);
            }
        }
        if (newest > 0) {
            entries.add(new MetadataEntry.ClusterVersionBump(0, newest));
        }
    }

    private static List<List<Member>> placements(
            List<NodeInfo> founders, int groups, int replicationFactor) {
        List<List<Member>> placements = new ArrayList<>();
        placements.add(metadataMembers(founders, replicationFactor));
        long replica = placements.getFirst().size();
        replica += metadataListeners(founders).size();
        for (int[] places :
                new FoundingSpread(founders.size(), groups, replicationFactor).places()) {
            List<Member> members = new ArrayList<>();
            for (int place : places) {
                replica++;
                members.add(new Member(founders.get(place).id(), new ReplicaId(replica)));
            }
            placements.add(members);
        }
        return placements;
    }

    private static MetadataEntry setting(String key, String value) {
        return new MetadataEntry.SetClusterSetting(key, value);
    }

    /// The first owner of a vShard in a cluster with these settings.
    public static GroupId firstOwner(VShardId vshard, Map<String, String> settings) {
        return groupOf(vshard, firstGroups(settings));
    }

    /// How many data groups a cluster with these settings was founded with.
    public static int firstGroups(Map<String, String> settings) {
        return ClusterSettings.COMPACT.equals(settings.get(ClusterSettings.FIRST_LAYOUT))
                ? 1
                : Integer.parseInt(settings.getOrDefault(ClusterSettings.GROUPS, "1"));
    }

    /// The first owner of a vShard in a cluster that is founded with this many data groups, and not
    /// compact.
    public static GroupId groupOf(VShardId vshard, int groups) {
        return new GroupId(1L + vshard.value() % groups);
    }
}
