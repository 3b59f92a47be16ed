package dev.quorate.internal.node.identity;

import dev.quorate.types.NodeId;
import java.time.Instant;
import java.util.List;

/// The certificate of a node, and the security state of group 0.
///
/// @param trouble why the certificates are not as required; empty if they are
public record SecurityReport(
        Certificate certificate, Trust trust, List<Revoked> revoked, String trouble) {
    public SecurityReport {
        revoked = List.copyOf(revoked);
    }

    /// The certificate in use.
    ///
    /// @param uri the node's name in the certificate
    /// @param serial in hexadecimal
    /// @param spkiSha256 hash of the public key, in hexadecimal
    /// @param issuerSha256 hash of the authority's certificate, in hexadecimal
    public record Certificate(
            String uri,
            String serial,
            String spkiSha256,
            String issuerSha256,
            Instant notBefore,
            Instant notAfter,
            Instant renewAt) {}

    /// The authorities that the cluster trusts. Hashes are in hexadecimal.
    ///
    /// @param issuer the current authority; empty before the first is established
    /// @param staged the next authority; empty unless a change is in progress
    /// @param phase `steady`, `reissuing`, `ready-to-finalize` or `returning`
    /// @param reissued nodes that use a certificate of the staged authority
    /// @param waitingFor nodes that do not use one yet
    /// @param keysHere authorities whose keys this node has
    public record Trust(
            String issuer,
            String staged,
            String phase,
            List<NodeId> reissued,
            List<NodeId> waitingFor,
            List<String> keysHere) {
        public Trust {
            reissued = List.copyOf(reissued);
            waitingFor = List.copyOf(waitingFor);
            keysHere = List.copyOf(keysHere);
        }
    }

    /// A revoked key.
    ///
    /// @param node the key's owner; 0 if it had none
    public record Revoked(String spkiSha256, long node, String reason) {}

    /// A join token, without its secret.
    ///
    /// @param id the hash of its secret, in hexadecimal
    /// @param state `issued`, `in-flight`, `consumed`, `expired` or `aborted`
    /// @param node the node that presented it; 0 if there is none
    public record Token(String id, String state, Instant expiry, long node, List<Step> history) {
        public Token {
            history = List.copyOf(history);
        }
    }

    /// A state change of a token.
    ///
    /// @param index index of the entry in group 0's log
    public record Step(Instant at, long index, String state, long node) {}
}
