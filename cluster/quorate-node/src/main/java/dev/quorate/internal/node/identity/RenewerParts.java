package dev.quorate.internal.node.identity;

import dev.quorate.internal.enrolment.CertificatePolicy;
import dev.quorate.internal.enrolment.EnrolmentDecision;
import dev.quorate.internal.transport.CertificateRequest;
import dev.quorate.internal.transport.ClusterCa;
import dev.quorate.internal.transport.IssuerStore;
import dev.quorate.internal.transport.LiveIdentity;
import dev.quorate.internal.transport.NodeIdentity;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Collaborators of [CertificateRenewer].
///
/// @param directory the node's directory
/// @param validity validity of the certificates that this node issues
record RenewerParts(
        Path directory,
        LiveIdentity identity,
        IssuerStore issuers,
        GroupZero groupZero,
        EnrolmentPeers peers,
        CertificateIssuer issuer,
        Duration validity) {
    NodeId self() {
        return identity.now().name().node();
    }

    /// The identity with a new certificate of the same authority, if this node has its key;
    /// otherwise null.
    @Nullable NodeIdentity renewedAlone(NodeIdentity now) {
        return renewedAlone(now, issuers, SecurityView.instant(groupZero.nowMicros()), validity);
    }

    static @Nullable NodeIdentity renewedAlone(
            NodeIdentity now, IssuerStore issuers, Instant from, Duration validity) {
        ClusterCa authority = issuers.find(now.issuerSha256());
        return authority == null
                ? null
                : now.with(
                        List.of(
                                authority.issue(
                                        now.name().node(), now.request().key(), from, validity)),
                        now.roots());
    }

    /// An identity with a new certificate for this node's pinned or staged keys: from its own
    /// authority if it has that key, otherwise from another node.
    NodeIdentity certified(MetadataView view, KeyPair keys) throws IOException {
        CertificateRequest request = CertificateRequest.of(keys);
        return switch (CertificatePolicy.renew(
                view, groupZero.nowMicros(), self(), request.spkiSha256())) {
            case EnrolmentDecision.Refuse(_, String sentence) -> throw new IOException(sentence);
            case EnrolmentDecision.Propose _ ->
                    throw new IllegalStateException("a renewal needs no proposal");
            case EnrolmentDecision.Issue issue -> {
                List<X509Certificate> chain = issuer.certify(view, issue, request);
                yield chain == null
                        ? peers.renewal(view, identity.now(), keys)
                        : NodeIdentity.of(keys.getPrivate(), chain, CertificateIssuer.roots(view));
            }
        };
    }
}
