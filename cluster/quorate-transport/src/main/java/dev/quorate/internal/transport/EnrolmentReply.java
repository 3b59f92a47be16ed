package dev.quorate.internal.transport;

import dev.quorate.api.Outcome.Retry;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.security.cert.X509Certificate;
import java.util.List;

/// Answer of an enrolment server.
public sealed interface EnrolmentReply {
    /// A certificate was issued.
    ///
    /// @param node node named in the certificate
    /// @param chain the certificate, then those that lead to a root
    /// @param roots roots to trust from now on
    /// @param peers nodes of the cluster; empty for renewals
    record Issued(
            NodeId node, List<X509Certificate> chain, List<X509Certificate> roots, List<Peer> peers)
            implements EnrolmentReply {
        public Issued {
            chain = List.copyOf(chain);
            roots = List.copyOf(roots);
            peers = List.copyOf(peers);
        }
    }

    /// A node of the cluster.
    ///
    /// @param spkiPin SHA-256 of its key; empty if none is pinned
    /// @param links `host:port` for links
    /// @param enrol `host:port` of its enrolment server; empty if it has none
    record Peer(NodeId id, Bytes spkiPin, String links, String enrol) {}

    /// An authority with its private key, for a node that issues certificates.
    record Issuer(ClusterCa authority) implements EnrolmentReply {}

    /// The request was refused.
    ///
    /// @param sentence reason, and advice
    record Refusal(Retry retry, String sentence) implements EnrolmentReply {}
}
