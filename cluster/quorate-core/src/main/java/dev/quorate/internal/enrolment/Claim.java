package dev.quorate.internal.enrolment;

import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeState;
import dev.quorate.metadata.UnknownFields;
import dev.quorate.metadata.VersionRange;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.util.SortedMap;
import java.util.TreeMap;

/// The data that a new node sends when it presents a join token or the cluster's secret.
///
/// @param tokenHash SHA-256 of the presented token's secret; empty without a token
/// @param spkiSha256 hash of the key whose possession was proved
/// @param links `host:port` for connections from peers
/// @param client `host:port` for clients; may be empty
/// @param addresses further addresses by purpose
/// @param labels labels that placement may use
/// @param wire the cluster versions that its build supports
public record Claim(
        Bytes tokenHash,
        Bytes spkiSha256,
        String links,
        String client,
        SortedMap<String, String> addresses,
        SortedMap<String, String> labels,
        VersionRange wire) {
    /// Whether the node must never vote.
    boolean isObserver() {
        return NodeInfo.NO.equals(labels.get(NodeInfo.VOTER));
    }

    /// This claim with the labels of the member that it replaces, such as its zone. Its role is its
    /// own, and it is not drained.
    Claim succeeding(NodeInfo member) {
        SortedMap<String, String> all = new TreeMap<>(member.labels());
        all.remove(NodeInfo.VOTER);
        all.remove(NodeInfo.LEADER);
        all.putAll(labels);
        return new Claim(tokenHash, spkiSha256, links, client, addresses, all, wire);
    }

    /// The new node's record in group 0.
    NodeInfo node(NodeId id) {
        return new NodeInfo(
                id,
                NodeState.JOINING,
                spkiSha256,
                links,
                client,
                addresses,
                labels,
                wire,
                0,
                UnknownFields.NONE);
    }
}
