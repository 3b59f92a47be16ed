package dev.quorate.node;

import dev.quorate.api.StateMachineFactory;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.node.address.Addresses;
import dev.quorate.internal.node.call.EntityHost;
import dev.quorate.internal.node.config.SettingKey;
import dev.quorate.internal.node.directory.FoundingTicket;
import dev.quorate.internal.node.directory.KnownPeer;
import dev.quorate.internal.node.directory.MembershipFile;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.internal.placement.ReplicationFactor;
import dev.quorate.internal.transport.Certified;
import dev.quorate.internal.transport.ClusterCa;
import dev.quorate.internal.transport.IssuerStore;
import dev.quorate.internal.transport.NodeIdentity;
import dev.quorate.metadata.CaCertificate;
import dev.quorate.metadata.Founding;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeState;
import dev.quorate.metadata.UnknownFields;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.node.directory.StartRefused;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Prepares the directories of a new cluster's first nodes (founders): certificate authority,
/// identities, configuration and founding tickets. Used by `quorate init` and `quorate dev`.
public final class Founders {
    private static final String AUTHORITY_KEY = "ca.key";

    private Founders() {}

    /// One founder. Node ids follow the order of the list.
    ///
    /// @param directory must not contain a node yet
    /// @param links `host:port` for peers (UDP); empty for a single node that never gets peers
    /// @param redis `host:port` for Redis clients; empty for none
    /// @param admin `host:port` for operators; empty for none
    /// @param settings further settings for its `quorate.toml`, by key
    /// @param request certificate request (PKCS#10, PEM) of a founder that created its own key;
    ///   empty to create the key here
    public record Founder(
            Path directory,
            String links,
            String redis,
            String admin,
            Map<String, String> settings,
            String request) {
        /// A founder whose key is created here.
        public Founder(
                Path directory,
                String links,
                String redis,
                String admin,
                Map<String, String> settings) {
            this(directory, links, redis, admin, settings, "");
        }
    }

    /// A founder's certificate: the hash of its public key, and how to save it.
    private record Papers(Bytes pin, Saving saving) {
        static Papers of(ClusterCa authority, NodeId node, String request) {
            if (request.isEmpty()) {
                NodeIdentity made = authority.newIdentity(node, ClusterCa.LEAF_VALIDITY);
                return new Papers(made.spkiSha256(), made::save);
            }
            Certified certified = authority.certify(node, request, ClusterCa.LEAF_VALIDITY);
            return new Papers(certified.spkiSha256(), certified::save);
        }
    }

    private interface Saving {
        void to(Path directory) throws IOException;
    }

    /// Plan of a new cluster.
    ///
    /// @param groups data groups, 1 to 4,095; the first 1,024 own the vShards
    /// @param replicationFactor replicas of each data group. With fewer founders, the groups grow
    ///   when nodes join
    /// @param authority directory of the certificate authority and its key (`ca.key`, mode 0600,
    ///   and `ca.pem`); created if it does not exist
    public record Plan(List<Founder> founders, int groups, int replicationFactor, Path authority) {
        public Plan {
            founders = List.copyOf(founders);
        }
    }

    /// Prepares all directories of a plan.
    ///
    /// @return the new cluster's id
    /// @throws IllegalArgumentException if the plan is invalid
    /// @throws StartRefused if a directory already contains a node
    /// @throws IOException if a file cannot be written
    public static ClusterId prepare(Plan plan) throws IOException {
        return prepare(plan, /* isCompact= */ false);
    }

    /// Whether a node with this program and configuration founds a compact cluster (rule G8).
    public static boolean prefersCompact(QuorateConfig config, StateMachineFactory machines) {
        return machines instanceof EntityHost.Unopened entities
                && entities.hasOnlyEntities()
                && config.isDefault(SettingKey.CLUSTER_GROUPS);
    }

    public static ClusterId prepare(Plan plan, boolean isCompact) throws IOException {
        requireBlank(plan.founders());
        plan.founders().forEach(Founders::checkSettings);
        ClusterId cluster = newClusterId();
        boolean linked = plan.founders().stream().noneMatch(one -> one.links().isEmpty());
        if (!linked && plan.founders().size() > 1) {
            throw new IllegalArgumentException(
                    "a cluster of several founders needs a links address for each");
        }
        requireUsableAddresses(plan);
        List<NodeInfo> nodes = new ArrayList<>();
        List<Papers> papers = new ArrayList<>();
        ClusterCa authority = linked ? authority(plan.authority(), cluster) : null;
        if (authority != null) {
            for (int i = 0; i < plan.founders().size(); i++) {
                String request = plan.founders().get(i).request();
                papers.add(Papers.of(authority, new NodeId(i + 1L), request));
            }
        }
        for (int i = 0; i < plan.founders().size(); i++) {
            Bytes pin = linked ? papers.get(i).pin() : Bytes.EMPTY;
            nodes.add(info(new NodeId(i + 1L), plan.founders().get(i), pin));
        }
        MetadataEntry.Batch batch = founding(cluster, nodes, plan, authority);
        Bytes founding = MetadataCodec.encode(isCompact ? Founding.compact(batch, nodes) : batch);
        List<Member> members = metadataMembers(nodes, firstReplicas(plan));
        List<Path> made = new ArrayList<>();
        try {
            if (authority != null && !Files.exists(plan.authority().resolve(AUTHORITY_KEY))) {
                made.add(plan.authority().resolve(AUTHORITY_KEY));
                Files.createDirectories(plan.authority());
                authority.save(plan.authority());
            }
            for (int i = 0; i < nodes.size(); i++) {
                Founder founder = plan.founders().get(i);
                new NodeDirectory(founder.directory()).create();
                if (authority != null) {
                    papers.get(i).saving().to(founder.directory());
                    // founders hold group 0, and nodes that hold group 0 issue certificates; a
                    // founder that created its own key gets the authority's key from the first
                    // founder, over their link
                    if (i == 0 || founder.request().isEmpty()) {
                        IssuerStore.open(founder.directory(), cluster).keep(authority);
                    }
                }
                SettingsFile.keepOriginal(founder.directory());
                SettingsFile.write(founder.directory(), settings(founder));
            }
            // last: a directory with a ticket is complete
            for (NodeInfo node : nodes) {
                Founder founder = plan.founders().get((int) node.id().value() - 1);
                Path ticket = new NodeDirectory(founder.directory()).ticket();
                made.add(ticket);
                new FoundingTicket(
                                cluster, node.id(), node.spkiPin(), members, peers(nodes), founding)
                        .save(ticket);
            }
            return cluster;
        } catch (IOException | RuntimeException failure) {
            // the remaining files do not affect the next attempt
            for (Path file : made) {
                Files.deleteIfExists(file);
            }
            throw failure;
        }
    }

    private static void checkSettings(Founder founder) {
        if (SettingsFile.check(founder.directory(), settings(founder)).formation().isObserver()) {
            throw new IllegalArgumentException(
                    "a founder votes, so its cluster.role cannot be observer");
        }
    }

    private static void requireUsableAddresses(Plan plan) {
        Set<String> addresses = new HashSet<>();
        for (Founder founder : plan.founders()) {
            if (!founder.links().isEmpty() && !addresses.add(announced(founder))) {
                throw new IllegalArgumentException(
                        "two founders have the links address " + announced(founder));
            }
            if (plan.founders().size() > 1 && !Addresses.canBeCalled(announced(founder))) {
                throw new IllegalArgumentException(
                        "the links address "
                                + founder.links()
                                + " is not reachable for the other founders: use an address of the"
                                + " node, or set links.announce");
            }
        }
    }

    /// The existing authority in the directory, or a new one.
    private static ClusterCa authority(Path directory, ClusterId cluster) throws IOException {
        return Files.exists(directory.resolve(AUTHORITY_KEY))
                ? ClusterCa.load(directory, cluster)
                : ClusterCa.create(cluster);
    }

    private static MetadataEntry.Batch founding(
            ClusterId cluster, List<NodeInfo> nodes, Plan plan, @Nullable ClusterCa authority) {
        int replicas = firstReplicas(plan);
        MetadataEntry.Batch batch =
                authority == null
                        ? Founding.batch(cluster, nodes, plan.groups(), replicas)
                        : Founding.batch(
                                cluster,
                                nodes,
                                plan.groups(),
                                replicas,
                                CaCertificate.of(ClusterCa.der(authority.root())));
        if (replicas < ReplicationFactor.FAULT_TOLERANT
                && nodes.size() >= ReplicationFactor.FAULT_TOLERANT) {
            List<MetadataEntry> entries = new ArrayList<>(batch.entries());
            entries.add(ReplicationFactor.choice(replicas));
            batch = new MetadataEntry.Batch(entries);
        }
        return Founding.withFirstVersion(
                replicas == plan.replicationFactor()
                        ? batch
                        : Founding.growingTo(plan.replicationFactor(), batch),
                nodes);
    }

    private static int firstReplicas(Plan plan) {
        return Math.min(plan.replicationFactor(), Math.max(1, plan.founders().size()));
    }

    private static void requireBlank(List<Founder> founders) {
        for (Founder founder : founders) {
            if (!new NodeDirectory(founder.directory()).isBlank()) {
                throw new StartRefused(
                        founder.directory() + " already contains a node; nothing was changed");
            }
        }
    }

    private static ClusterId newClusterId() {
        SecureRandom random = new SecureRandom();
        return new ClusterId(random.nextLong(), random.nextLong());
    }

    private static NodeInfo info(NodeId id, Founder founder, Bytes pin) {
        SortedMap<String, String> addresses = new TreeMap<>();
        if (!founder.admin().isEmpty()) {
            addresses.put("admin", founder.admin());
        }
        String enrol = founder.settings().getOrDefault("enrol.listen", "");
        if (!enrol.isEmpty()) {
            addresses.put("enrol", enrol);
        }
        return new NodeInfo(
                id,
                NodeState.ACTIVE,
                pin,
                announced(founder),
                founder.redis(),
                addresses,
                new TreeMap<>(),
                MembershipFile.SUPPORTED,
                0,
                UnknownFields.NONE);
    }

    private static List<Member> metadataMembers(List<NodeInfo> nodes, int replicationFactor) {
        List<Member> members = Founding.metadataMembers(nodes, replicationFactor);
        if (members.size() < nodes.size()) {
            throw new IllegalArgumentException(
                    nodes.size()
                            + " nodes cannot found a cluster, because all founders vote in group 0,"
                            + " which has 1, 2, 3 or 5 voters: found it with "
                            + members.size()
                            + " nodes, and join the others");
        }
        return members;
    }

    private static List<KnownPeer> peers(List<NodeInfo> nodes) {
        List<KnownPeer> peers = new ArrayList<>();
        for (NodeInfo node : nodes) {
            peers.add(new KnownPeer(node.id(), node.spkiPin(), node.linksAddress()));
        }
        return peers;
    }

    /// The links address for the other founders.
    private static String announced(Founder founder) {
        return founder.settings().getOrDefault("links.announce", founder.links());
    }

    private static SortedMap<String, String> settings(Founder founder) {
        SortedMap<String, String> settings = new TreeMap<>(founder.settings());
        SettingsFile.putUnlessEmpty(settings, "links.listen", founder.links());
        SettingsFile.putUnlessEmpty(settings, "redis.listen", founder.redis());
        SettingsFile.putUnlessEmpty(settings, "admin.listen", founder.admin());
        return settings;
    }
}
