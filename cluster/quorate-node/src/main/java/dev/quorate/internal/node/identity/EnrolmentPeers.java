package dev.quorate.internal.node.identity;

import dev.quorate.internal.enrolment.CertificatePolicy;
import dev.quorate.internal.node.directory.KnownPeer;
import dev.quorate.internal.transport.ClusterCa;
import dev.quorate.internal.transport.NodeIdentity;
import dev.quorate.internal.transport.Pins;
import dev.quorate.internal.transport.enrolment.Enrolment;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.security.KeyPair;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Enrolment client for the other nodes: tries one after the other, first those that hold group 0.
///
/// @param remembered nodes to ask before group 0's state is available
record EnrolmentPeers(NodeId self, Pins pins, List<KnownPeer> remembered) {
    private static final Logger LOG = LoggerFactory.getLogger(CertificateRenewer.class);

    private record EnrolmentAddress(NodeId node, String address) {}

    private interface Question<T> {
        T ask(EnrolmentAddress peer) throws IOException;
    }

    /// Requests a new certificate for this node.
    ///
    /// @throws IOException if no node issued one; the message is the last failure
    NodeIdentity renewal(MetadataView view, NodeIdentity now, KeyPair keys) throws IOException {
        return ask(view, peer -> Enrolment.renew(now, keys, pins, peer.node(), peer.address()));
    }

    /// Fetches an authority with its key; null if no node sent it.
    @Nullable ClusterCa issuer(MetadataView view, NodeIdentity now, Bytes root) {
        try {
            return ask(
                    view,
                    peer -> Enrolment.fetchIssuer(now, pins, peer.node(), peer.address(), root));
        } catch (IOException e) {
            LOG.debug("no node sent the authority's key", e);
            return null;
        }
    }

    private <T> T ask(MetadataView view, Question<T> question) throws IOException {
        IOException failure = new IOException("there is no other node to ask");
        for (EnrolmentAddress peer : addresses(view)) {
            try {
                return question.ask(peer);
            } catch (IOException e) {
                failure = new IOException(peer.node() + " refused or failed: " + e.getMessage(), e);
            }
        }
        throw failure;
    }

    private List<EnrolmentAddress> addresses(MetadataView view) {
        List<EnrolmentAddress> first = new ArrayList<>();
        List<EnrolmentAddress> last = new ArrayList<>();
        for (NodeInfo node : view.topology().nodes()) {
            String address = CertificateIssuer.enrolmentAddress(node);
            if (!node.id().equals(self) && !address.isEmpty() && !view.isRevoked(node.id())) {
                (CertificatePolicy.holdsMetadata(view, node.id()) ? first : last)
                        .add(new EnrolmentAddress(node.id(), address));
            }
        }
        first.addAll(last);
        if (first.isEmpty()) {
            for (KnownPeer peer : remembered) {
                if (!peer.id().equals(self) && !peer.linksAddress().isEmpty()) {
                    first.add(new EnrolmentAddress(peer.id(), peer.linksAddress()));
                }
            }
        }
        return first;
    }
}
