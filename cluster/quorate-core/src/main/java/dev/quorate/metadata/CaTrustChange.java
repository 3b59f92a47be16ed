package dev.quorate.metadata;

import dev.quorate.internal.metadata.Sha256;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;

/// A change of the trusted authorities. The old and the next authority are trusted at the same
/// time, so that no link is lost: stage the next one, reissue every node's certificate, finalize.
public sealed interface CaTrustChange extends MetadataEntry {
    /// Records the authority that the cluster was founded with; the first authority cannot be set
    /// in any other way.
    record Establish(CaCertificate certificate, UnknownFields unknown) implements CaTrustChange {
        /// Creates an entry without unknown fields.
        public Establish(CaCertificate certificate) {
            this(certificate, UnknownFields.NONE);
        }
    }

    /// Trusts the certificate in addition to the issuer's and uses it to sign new certificates.
    /// Staging the same one again after [Abandon], while nodes are still switching back, resumes
    /// the change.
    record Stage(CaCertificate certificate, UnknownFields unknown) implements CaTrustChange {
        /// Creates an entry without unknown fields.
        public Stage(CaCertificate certificate) {
            this(certificate, UnknownFields.NONE);
        }
    }

    /// Records that the node uses a certificate that this authority signed.
    ///
    /// @param caSha256 hash of the issuer's or the staged certificate
    record NodeReissued(NodeId node, Bytes caSha256, UnknownFields unknown)
            implements CaTrustChange {
        public NodeReissued {
            Sha256.require("the name of a CA certificate", caSha256);
        }

        /// Creates an entry without unknown fields.
        public NodeReissued(NodeId node, Bytes caSha256) {
            this(node, caSha256, UnknownFields.NONE);
        }
    }

    /// Makes the staged authority the issuer; the old one is no longer trusted. Rejected until
    /// every node has a certificate of the staged authority.
    ///
    /// @param caSha256 names the staged authority
    record Finalize(Bytes caSha256, UnknownFields unknown) implements CaTrustChange {
        public Finalize {
            Sha256.require("the name of a CA certificate", caSha256);
        }

        /// Creates an entry without unknown fields.
        public Finalize(Bytes caSha256) {
            this(caSha256, UnknownFields.NONE);
        }
    }

    /// Keeps the issuer. The staged authority is trusted until the last node with a certificate of
    /// it has one of the issuer again.
    ///
    /// @param caSha256 names the staged authority
    record Abandon(Bytes caSha256, UnknownFields unknown) implements CaTrustChange {
        public Abandon {
            Sha256.require("the name of a CA certificate", caSha256);
        }

        /// Creates an entry without unknown fields.
        public Abandon(Bytes caSha256) {
            this(caSha256, UnknownFields.NONE);
        }
    }
}
