package dev.quorate.internal.node.formation;

import dev.quorate.internal.enrolment.Formation;
import dev.quorate.internal.enrolment.InquiryReply;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.node.directory.FoundingTicket;
import dev.quorate.internal.node.directory.JoinMark;
import dev.quorate.internal.node.directory.KnownPeer;
import dev.quorate.internal.node.directory.MembershipFile;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.internal.node.directory.OriginMark;
import dev.quorate.internal.transport.ClusterCa;
import dev.quorate.internal.transport.EnrolmentReply;
import dev.quorate.internal.transport.IssuerStore;
import dev.quorate.internal.transport.NodeIdentity;
import dev.quorate.internal.transport.enrolment.AdmissionGrant;
import dev.quorate.metadata.CaCertificate;
import dev.quorate.metadata.Founding;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.node.directory.StartRefused;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.security.KeyPair;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The files that make an empty directory that of a node. A crash before the last one leaves an
/// empty node, which keeps its key:
///
/// ```text
/// founder:     forming → key → certificate → CA → founders → ticket
/// later node:  forming → key → certificate → joining → catalog
/// ```
final class FirstFiles {
    private final NodeDirectory directory;

    FirstFiles(NodeDirectory directory) {
        this.directory = directory;
    }

    /// Whether the directory belongs to no cluster.
    boolean isEmpty() {
        return directory.isBlank()
                || (Files.exists(directory.forming())
                        && Stream.of(directory.ticket(), directory.catalog(), directory.journal())
                                .noneMatch(Files::exists));
    }

    /// The saved key, or a new one that is not saved yet.
    KeyPair begin() throws IOException {
        if (!Files.exists(directory.forming())) {
            if (Files.exists(directory.root().resolve("tls"))) {
                throw new StartRefused(
                        directory.root()
                                + " has the key of a node, but not its data. A node that lost its"
                                + " votes needs a new identity (rule R7): empty the directory");
            }
            directory.create();
            directory.beginForming();
            OriginMark.save(directory.root());
        }
        directory.deleteUnfinishedAdmission();
        return NodeIdentity.hasKey(directory.root())
                ? NodeIdentity.loadOrCreateKey(directory.root())
                : NodeIdentity.newKeyPair();
    }

    /// Creates a cluster with this node as its first founder.
    ClusterId found(Formation.FoundCluster founding, int groups, boolean isCompact, KeyPair keys)
            throws IOException {
        SecureRandom random = new SecureRandom();
        ClusterId cluster = new ClusterId(random.nextLong(), random.nextLong());
        ClusterCa authority = ClusterCa.create(cluster);
        CaCertificate root = CaCertificate.of(ClusterCa.der(authority.root()));
        List<NodeInfo> nodes = founding.nodes();
        NodeInfo self = nodes.getFirst();
        MetadataEntry.Batch entry = founding.entry(cluster, groups, root);
        FoundingTicket ticket =
                new FoundingTicket(
                        cluster,
                        self.id(),
                        self.spkiPin(),
                        Founding.metadataMembers(nodes, 1),
                        nodes.stream()
                                .map(one ->
                                        new KnownPeer(one.id(), one.spkiPin(), one.linksAddress()))
                                .toList(),
                        MetadataCodec.encode(isCompact ? Founding.compact(entry, nodes) : entry));
        save(authority.newIdentity(self.id(), keys, ClusterCa.LEAF_VALIDITY), authority, ticket);
        return cluster;
    }

    /// Saves what a member has sent.
    ///
    /// @param name this node's links address
    NodeId enter(InquiryReply.Admitted admission, KeyPair keys, String name) throws IOException {
        AdmissionGrant grant = AdmissionGrant.of(admission);
        EnrolmentReply.Issued issued = grant.issued();
        NodeIdentity identity = NodeIdentity.of(keys.getPrivate(), issued.chain(), issued.roots());
        if (!grant.ticket().isEmpty()) {
            save(identity, grant.authority(), FoundingTicket.decode(grant.ticket()));
            return issued.node();
        }
        Map<NodeId, KnownPeer> peers = new TreeMap<>();
        for (EnrolmentReply.Peer peer : issued.peers()) {
            peers.put(peer.id(), new KnownPeer(peer.id(), peer.spkiPin(), peer.links()));
        }
        peers.put(issued.node(), new KnownPeer(issued.node(), identity.spkiSha256(), name));
        identity.save(directory.root());
        new JoinMark(admission.cluster(), Bytes.EMPTY).save(directory.joining());
        new MembershipFile(
                        admission.cluster(),
                        issued.node(),
                        1,
                        List.copyOf(peers.values()),
                        Bytes.EMPTY)
                .save(directory.catalog());
        return issued.node();
    }

    private void save(NodeIdentity identity, @Nullable ClusterCa authority, FoundingTicket ticket)
            throws IOException {
        identity.save(directory.root());
        if (authority != null) {
            IssuerStore.open(directory.root(), ticket.cluster()).keep(authority);
        }
        ticket.save(directory.founders());
        ticket.save(directory.ticket());
    }
}
