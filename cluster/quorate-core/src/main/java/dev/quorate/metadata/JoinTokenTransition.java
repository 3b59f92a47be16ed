package dev.quorate.metadata;

import dev.quorate.internal.metadata.Sha256;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;

/// A transition of a join token (rule R23). Group 0 stores only the token's hash, never the secret.
///
/// ```
///            Register            BeginInFlight              MarkConsumed
///  (absent) ─────────► Issued ─────────────────► InFlight ───────────────► Consumed
///                        ▲      RevertInFlight,     │ ▲
///                        └──────────────────────────┘ │ BeginInFlight with another key,
///                               once the lease is over└─ once the lease is over
///  Issued, InFlight ── MarkExpired ─► Expired      Issued, InFlight ── MarkAborted ─► Aborted
/// ```
///
/// Whenever a token leaves InFlight other than to Consumed, the same entry revokes the key that it
/// was bound to, because a certificate for it may have been issued.
public sealed interface JoinTokenTransition extends MetadataEntry {
    /// SHA-256 of the token's secret.
    Bytes tokenHash();

    /// Registers the token, which may be presented until it expires.
    ///
    /// @param expiresAtMicros log time, in microseconds since the epoch
    record Register(Bytes tokenHash, long expiresAtMicros, UnknownFields unknown)
            implements JoinTokenTransition {
        public Register {
            Sha256.require("a token hash", tokenHash);
            GroupInfo.requireNotNegative("expiry", expiresAtMicros);
        }

        /// Creates an entry without unknown fields.
        public Register(Bytes tokenHash, long expiresAtMicros) {
            this(tokenHash, expiresAtMicros, UnknownFields.NONE);
        }
    }

    /// Binds the token to the key that presented it and reserves a node id for that key. The
    /// certificate may be issued once this is applied. Presenting the token again with the same key
    /// extends the lease and changes nothing else.
    ///
    /// @param presenter the key to be certified, and its node id: the one already reserved, or else
    ///   the next one ([ClusterTopology#nextNodeId()])
    record BeginInFlight(Bytes tokenHash, JoinTokenState.Presenter presenter, UnknownFields unknown)
            implements JoinTokenTransition {
        public BeginInFlight {
            Sha256.require("a token hash", tokenHash);
        }

        /// Creates an entry without unknown fields.
        public BeginInFlight(Bytes tokenHash, JoinTokenState.Presenter presenter) {
            this(tokenHash, presenter, UnknownFields.NONE);
        }
    }

    /// Marks the token as used: its node has connected with its certificate.
    record MarkConsumed(Bytes tokenHash, Bytes spkiSha256, NodeId node, UnknownFields unknown)
            implements JoinTokenTransition {
        public MarkConsumed {
            Sha256.require("a token hash", tokenHash);
            Sha256.require("a key pin", spkiSha256);
        }

        /// Creates an entry without unknown fields.
        public MarkConsumed(Bytes tokenHash, Bytes spkiSha256, NodeId node) {
            this(tokenHash, spkiSha256, node, UnknownFields.NONE);
        }
    }

    /// Releases the token from a key whose lease has expired before its node arrived: the key is
    /// revoked and the token may be presented again.
    ///
    /// @param spkiSha256 the key that the token is bound to, as the proposer saw it
    record RevertInFlight(Bytes tokenHash, Bytes spkiSha256, UnknownFields unknown)
            implements JoinTokenTransition {
        public RevertInFlight {
            Sha256.require("a token hash", tokenHash);
            Sha256.require("a key pin", spkiSha256);
        }

        /// Creates an entry without unknown fields.
        public RevertInFlight(Bytes tokenHash, Bytes spkiSha256) {
            this(tokenHash, spkiSha256, UnknownFields.NONE);
        }
    }

    /// Marks the token as expired. Rejected before its expiry, by log time.
    record MarkExpired(Bytes tokenHash, UnknownFields unknown) implements JoinTokenTransition {
        public MarkExpired {
            Sha256.require("a token hash", tokenHash);
        }

        /// Creates an entry without unknown fields.
        public MarkExpired(Bytes tokenHash) {
            this(tokenHash, UnknownFields.NONE);
        }
    }

    /// Withdraws the token.
    record MarkAborted(Bytes tokenHash, UnknownFields unknown) implements JoinTokenTransition {
        public MarkAborted {
            Sha256.require("a token hash", tokenHash);
        }

        /// Creates an entry without unknown fields.
        public MarkAborted(Bytes tokenHash) {
            this(tokenHash, UnknownFields.NONE);
        }
    }
}
