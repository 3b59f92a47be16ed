package dev.quorate.internal.sim.cluster;

import dev.quorate.internal.core.ReplicaRecord;
import dev.quorate.internal.metadata.EmptyStandby;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimConfig;
import dev.quorate.internal.sim.world.World;
import dev.quorate.metadata.Founding;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.VersionRange;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/// The ticket on every founder's disk, which allows it to found the cluster once (rule R22).
///
/// @param batch entry that founds the cluster
/// @param batchBytes size of that entry
/// @param metadataMembers members of group 0
/// @param founders number of founders, with ids from 1
public record SimTicket(
        ClusterId cluster,
        MetadataEntry batch,
        int batchBytes,
        List<Member> metadataMembers,
        int founders) {
    /// Creates the ticket that all founders of a simulated cluster share.
    public static SimTicket of(World world) {
        SimConfig config = world.config;
        Prng random = world.random;
        VersionRange versions = new VersionRange(World.OLD_BUILD, world.firstBuild);
        ClusterId cluster = new ClusterId(random.nextLong(), random.nextLong());
        List<NodeInfo> nodes =
                LongStream.rangeClosed(1, config.nodes())
                        .mapToObj(id ->
                                record(
                                                new NodeId(id),
                                                world.application == null ? "" : "node:" + id)
                                        .withWire(versions))
                        .toList();
        MetadataEntry.Batch spread =
                Founding.batch(cluster, nodes, config.groups(), config.replicas());
        MetadataEntry.Batch open = world.prefersCompact ? Founding.compact(spread, nodes) : spread;
        MetadataEntry batch = world.foundsStandby ? EmptyStandby.founding(open) : open;
        return new SimTicket(
                cluster,
                batch,
                MetadataCodec.encode(batch).length(),
                Founding.metadataMembers(nodes, config.replicas()),
                config.nodes());
    }

    /// The record of a joining node, with its own key.
    public static NodeInfo record(NodeId node) {
        return record(node, "");
    }

    private static NodeInfo record(NodeId node, String clientAddress) {
        ByteBuffer key = ByteBuffer.allocate(NodeInfo.PIN_LENGTH).putLong(node.value());
        return NodeInfo.joining(node, "", clientAddress).withPin(Bytes.wrap(key.array()));
    }

    /// Whether the node is a founder; other nodes join later.
    boolean isFounder(NodeId node) {
        return node.value() <= founders;
    }

    /// The replica of group 0 on a founder; empty if it has none.
    Optional<ReplicaRecord> metadataReplica(NodeId node) {
        return metadataMembers.stream()
                .filter(member -> member.node().equals(node))
                .findFirst()
                .map(self -> new ReplicaRecord(GroupId.METADATA, self.replica(), metadataMembers));
    }
}
