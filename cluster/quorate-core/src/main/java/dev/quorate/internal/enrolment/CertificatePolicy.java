package dev.quorate.internal.enrolment;

import dev.quorate.api.Outcome.Retry;
import dev.quorate.internal.enrolment.EnrolmentDecision.Issue;
import dev.quorate.internal.enrolment.EnrolmentDecision.Refuse;
import dev.quorate.metadata.CaCertificate;
import dev.quorate.metadata.CaTrust;
import dev.quorate.metadata.CaTrustChange;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.KeyOwner;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeState;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import org.jspecify.annotations.Nullable;

/// Decides which members of the cluster get new certificates and authority keys. Pure.
public final class CertificatePolicy {
    private CertificatePolicy() {}

    /// The decision for a node that requests its next certificate.
    ///
    /// @param nowMicros the wall clock, in microseconds since the epoch
    /// @param node the id that the node claims
    /// @param spkiSha256 hash of the key whose possession it has proved
    public static EnrolmentDecision renew(
            MetadataView view, long nowMicros, NodeId node, Bytes spkiSha256) {
        CaCertificate signer = view.trust().signer();
        if (signer == null) {
            return new Refuse(Retry.NEVER, "this cluster has no certificate authority");
        }
        return switch (view.ownerOf(spkiSha256)) {
            case KeyOwner.Member(NodeId owner) when owner.equals(node) ->
                    new Issue(node, nowMicros, signer);
            case KeyOwner.Revoked(String reason) ->
                    new Refuse(Retry.NEVER, "the key of " + node + " was revoked: " + reason);
            case KeyOwner.Member _, KeyOwner.Arriving _, KeyOwner.Unknown _ ->
                    new Refuse(Retry.NEVER, "that is not the key of " + node);
        };
    }

    /// The reason why a node may not receive an authority's key; empty if it may. Only nodes that
    /// host group 0 issue certificates.
    ///
    /// @param caller the authenticated node
    public static String issuerRefusal(MetadataView view, NodeId caller, Bytes rootSha256) {
        NodeInfo info = view.topology().node(caller);
        if (info == null || view.isRevoked(caller)) {
            return caller + " is not a node of this cluster, or its key was revoked";
        }
        if (info.isObserver()) {
            return caller + " is an observer, and never gets the key of an authority";
        }
        if (!holdsMetadata(view, caller) || info.state() != NodeState.ACTIVE) {
            return caller + " holds no replica of group 0, and only such nodes issue certificates";
        }
        return view.trust().trusted().stream().anyMatch(one -> one.sha256().equals(rootSha256))
                ? ""
                : "that authority is not trusted";
    }

    /// Whether the node holds a replica of group 0.
    public static boolean holdsMetadata(MetadataView view, NodeId node) {
        GroupInfo metadata = view.routing().group(GroupId.METADATA);
        return metadata != null && metadata.involves(node);
    }

    /// The entry by which a node reports the certificate that it uses; null if group 0 has recorded
    /// it.
    ///
    /// @param issuerSha256 the authority that issued the certificate in use
    public static @Nullable MetadataEntry report(
            MetadataView view, NodeId node, Bytes issuerSha256) {
        CaTrust trust = view.trust();
        CaCertificate signer = trust.signer();
        return signer != null
                        && signer.sha256().equals(issuerSha256)
                        && trust.needsReissue(node)
                        && view.topology().node(node) != null
                ? new CaTrustChange.NodeReissued(node, issuerSha256)
                : null;
    }
}
