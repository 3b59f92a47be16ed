package dev.quorate.internal.node.directory;

import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The one-time permission to found one cluster as one of its founders (rule R22). The first start
/// replaces it by the [MembershipFile].
///
/// @param spkiPin SHA-256 of the key that may use the ticket; empty for a cluster without links
/// @param metadataMembers the replicas of group 0
/// @param peers all founders
/// @param founding what the leader of group 0 proposes, encoded
public record FoundingTicket(
        ClusterId cluster,
        NodeId self,
        Bytes spkiPin,
        List<Member> metadataMembers,
        List<KnownPeer> peers,
        Bytes founding) {
    private static final String MAGIC = "QRTICKT1";
    private static final int MEMBERS_MAX = 64;

    public FoundingTicket {
        metadataMembers = List.copyOf(metadataMembers);
        peers = List.copyOf(peers);
    }

    /// The ticket of another founder.
    ///
    /// @throws IllegalArgumentException if the node is no founder
    public FoundingTicket of(NodeId founder) {
        for (KnownPeer peer : peers) {
            if (peer.id().equals(founder)) {
                return new FoundingTicket(
                        cluster, founder, peer.spkiPin(), metadataMembers, peers, founding);
            }
        }
        throw new IllegalArgumentException(founder + " is no founder of cluster " + cluster);
    }

    /// Replaces the file durably and atomically.
    public void save(Path file) throws IOException {
        CheckedFile.write(file, MAGIC, encode().toByteArray());
    }

    /// The content of the file.
    public Bytes encode() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        Fields.write(cluster, out);
        out.writeLong(self.value());
        Fields.write(spkiPin, out);
        out.writeInt(metadataMembers.size());
        for (Member member : metadataMembers) {
            out.writeLong(member.node().value());
            out.writeLong(member.replica().value());
        }
        KnownPeer.write(peers, out);
        Fields.write(founding, out);
        return Bytes.wrap(bytes.toByteArray());
    }

    /// Reads the file.
    ///
    /// @throws StartRefused if the file is invalid; the message names it
    public static FoundingTicket load(Path file) {
        return CheckedFile.parse(file, CheckedFile.read(file, MAGIC), FoundingTicket::read);
    }

    /// Reads the result of [#encode].
    public static FoundingTicket decode(Bytes encoded) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(encoded.toByteArray()));
        FoundingTicket ticket = read(in);
        Fields.end(in);
        return ticket;
    }

    private static FoundingTicket read(DataInputStream in) throws IOException {
        return new FoundingTicket(
                Fields.readCluster(in),
                new NodeId(in.readLong()),
                Fields.read(in),
                members(in),
                KnownPeer.read(in),
                Fields.read(in));
    }

    private static List<Member> members(DataInputStream in) throws IOException {
        int count = in.readInt();
        if (count < 1 || count > MEMBERS_MAX) {
            throw new IOException(count + " members of group 0 are not allowed");
        }
        List<Member> members = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            members.add(new Member(new NodeId(in.readLong()), new ReplicaId(in.readLong())));
        }
        return members;
    }
}
