package dev.quorate.internal.node.directory;

import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.VersionRange;
import dev.quorate.node.directory.StartRefused;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A node's identity in its cluster, durable. If the file exists, the node has been founded (rule
/// R22): it restarts and never founds again.
///
/// @param bootEpoch raised durably at every start; peers refuse a node whose boot epoch went back
/// @param peers the cluster's nodes as last known, including this one
/// @param founding what the leader of group 0 proposes to found the cluster; empty once this node
///   has seen that applied
/// @param clusterVersion the cluster version as last known, which is also the format version of the
///   file: builds that do not support it refuse the directory before they read anything else
public record MembershipFile(
        ClusterId cluster,
        NodeId self,
        long bootEpoch,
        List<KnownPeer> peers,
        Bytes founding,
        int clusterVersion) {
    /// The cluster versions that this build supports.
    public static final VersionRange SUPPORTED =
            new VersionRange(ClusterVersion.V1, ClusterVersion.LATEST);

    private static final String MAGIC = "QRCATLG1";

    /// Creates the catalog of a node that has seen no upgrade of its cluster.
    public MembershipFile(
            ClusterId cluster, NodeId self, long bootEpoch, List<KnownPeer> peers, Bytes founding) {
        this(cluster, self, bootEpoch, peers, founding, 1);
    }

    /// Why a node must not run with this build; null if it may. After an upgrade of the cluster,
    /// the logs may contain commands that an older build cannot apply.
    public static @Nullable String outdated(int clusterVersion) {
        return clusterVersion <= SUPPORTED.max()
                ? null
                : "this build is too old: it supports cluster versions %s, and the cluster was upgraded to %d. Start this node with the same build as the other nodes"
                        .formatted(SUPPORTED, clusterVersion);
    }

    public MembershipFile {
        peers = List.copyOf(peers);
        if (bootEpoch < 1) {
            throw new IllegalArgumentException("boot epoch must be positive: " + bootEpoch);
        }
    }

    /// The catalog for the next start.
    public MembershipFile nextBoot() {
        return new MembershipFile(cluster, self, bootEpoch + 1, peers, founding, clusterVersion);
    }

    /// The catalog of a founded cluster, with new peers.
    ///
    /// @param version the cluster version
    public MembershipFile founded(List<KnownPeer> now, int version) {
        return new MembershipFile(
                cluster, self, bootEpoch, now, Bytes.EMPTY, Math.max(version, clusterVersion));
    }

    /// Replaces the file durably and atomically.
    public void save(Path file) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        Fields.write(cluster, out);
        out.writeLong(self.value());
        out.writeLong(bootEpoch);
        KnownPeer.write(peers, out);
        Fields.write(founding, out);
        CheckedFile.write(file, MAGIC, clusterVersion, bytes.toByteArray());
    }

    /// Reads the file.
    ///
    /// @throws StartRefused if the file is invalid; the message names it
    public static MembershipFile load(Path file) {
        CheckedFile.Versioned found = CheckedFile.readAny(file, MAGIC);
        String outdated = outdated(found.version());
        if (outdated != null) {
            throw new StartRefused(file + ": " + outdated);
        }
        return CheckedFile.parse(
                file,
                found.content(),
                in ->
                        new MembershipFile(
                                Fields.readCluster(in),
                                new NodeId(in.readLong()),
                                in.readLong(),
                                KnownPeer.read(in),
                                Fields.read(in),
                                found.version()));
    }
}
