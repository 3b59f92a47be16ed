package dev.quorate.metadata;

import dev.quorate.internal.metadata.Sha256;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Node keys other than the pinned ones: staged keys, which are to be pinned next, and revoked
/// keys, which are refused for ever with any certificate.
///
/// @param staged at most one for a node, by ascending node
/// @param revoked oldest first
public record Identities(List<StagedKey> staged, List<RevokedKey> revoked) {
    /// No staged and no revoked keys.
    public static final Identities EMPTY = new Identities(List.of(), List.of());

    /// Maximum number of revoked keys.
    public static final int REVOKED_MAX = 65_536;

    /// The reason with which a recovery revokes the keys of the lost nodes.
    public static final String RECOVERY_REASON = "lost for ever; removed by a recovery";

    /// A key that a node is about to switch to.
    public record StagedKey(NodeId node, Bytes spkiSha256) {
        public StagedKey {
            Sha256.require("a key pin", spkiSha256);
        }
    }

    /// A key that is refused for ever.
    ///
    /// @param node the node that had the key; null for none
    /// @param reason for the audit log
    /// @param index entry of group 0's log that revoked it
    public record RevokedKey(Bytes spkiSha256, @Nullable NodeId node, String reason, long index) {
        public RevokedKey {
            Sha256.require("a key pin", spkiSha256);
            GroupInfo.requireNotNegative("index", index);
        }
    }

    /// Whether a peer's refusal of a link names a recovery as its cause.
    public static boolean isOfRecovery(String refusal) {
        return refusal.contains(RECOVERY_REASON);
    }

    public Identities {
        staged = List.copyOf(staged);
        revoked = List.copyOf(revoked);
        for (int i = 1; i < staged.size(); i++) {
            if (staged.get(i - 1).node().compareTo(staged.get(i).node()) >= 0) {
                throw new IllegalArgumentException("nodes with a staged key must ascend");
            }
        }
        Set<Bytes> keys = new HashSet<>();
        for (RevokedKey key : revoked) {
            if (!keys.add(key.spkiSha256())) {
                throw new IllegalArgumentException("a key is revoked twice");
            }
        }
        if (revoked.size() > REVOKED_MAX) {
            throw new IllegalArgumentException("too many revoked keys");
        }
    }

    /// The revocation of the key; null if it is not revoked.
    public @Nullable RevokedKey revocation(Bytes spkiSha256) {
        for (RevokedKey key : revoked) {
            if (key.spkiSha256().equals(spkiSha256)) {
                return key;
            }
        }
        return null;
    }

    /// The staged key of the node; empty for none.
    public Bytes stagedKey(NodeId node) {
        for (StagedKey key : staged) {
            if (key.node().equals(node)) {
                return key.spkiSha256();
            }
        }
        return Bytes.EMPTY;
    }

    /// The node that has staged the key; null for none.
    public @Nullable NodeId stagedBy(Bytes spkiSha256) {
        for (StagedKey key : staged) {
            if (key.spkiSha256().equals(spkiSha256)) {
                return key.node();
            }
        }
        return null;
    }

    public Identities withStaged(NodeId node, Bytes spkiSha256) {
        List<StagedKey> next = new ArrayList<>(withoutStaged(node).staged);
        int at = 0;
        while (at < next.size() && next.get(at).node().compareTo(node) < 0) {
            at++;
        }
        next.add(at, new StagedKey(node, spkiSha256));
        return new Identities(next, revoked);
    }

    public Identities withoutStaged(NodeId node) {
        return new Identities(
                staged.stream().filter(key -> !key.node().equals(node)).toList(), revoked);
    }

    /// A copy with the key revoked; the first revocation of a key is kept.
    public Identities withRevoked(RevokedKey key) {
        if (revocation(key.spkiSha256()) != null) {
            return this;
        }
        List<RevokedKey> next = new ArrayList<>(revoked);
        next.add(key);
        return new Identities(staged, next);
    }
}
