package dev.quorate.metadata;

import dev.quorate.internal.metadata.Sha256;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The trusted certificate authorities, and the progress of a change from one to the next.
///
/// @param issuer null until one is established
/// @param staged the next authority, trusted as well; null while no change is in progress
/// @param returning whether the change was abandoned and nodes are switching back to the issuer
/// @param reissued nodes that use a certificate of the staged authority, ascending
/// @param retired authorities that were trusted once, oldest first
public record CaTrust(
        @Nullable CaCertificate issuer,
        @Nullable CaCertificate staged,
        boolean returning,
        List<NodeId> reissued,
        List<Retired> retired) {
    /// No authority is established.
    public static final CaTrust EMPTY = new CaTrust(null, null, false, List.of(), List.of());

    /// Number of retired authorities that are kept; older ones are dropped.
    public static final int RETIRED_MAX = 64;

    /// An authority that is no longer trusted.
    ///
    /// @param index entry of group 0's log that ended the trust
    public record Retired(Bytes sha256, long index) {
        public Retired {
            Sha256.require("the name of a CA certificate", sha256);
            GroupInfo.requireNotNegative("index", index);
        }
    }

    public CaTrust {
        reissued = List.copyOf(reissued);
        retired = List.copyOf(retired);
        if (staged == null && (returning || !reissued.isEmpty())) {
            throw new IllegalArgumentException("a change of trust needs a staged authority");
        }
        if (issuer == null && staged != null) {
            throw new IllegalArgumentException("an authority is staged beside an issuer only");
        }
        if (returning && reissued.isEmpty()) {
            throw new IllegalArgumentException("no node has to switch back to the issuer");
        }
        if (retired.size() > RETIRED_MAX) {
            throw new IllegalArgumentException("too many retired authorities");
        }
        for (int i = 1; i < reissued.size(); i++) {
            if (reissued.get(i - 1).compareTo(reissued.get(i)) >= 0) {
                throw new IllegalArgumentException("reissued nodes must ascend");
            }
        }
    }

    /// The certificates to trust, the issuer's first; empty when none is established.
    public List<CaCertificate> trusted() {
        List<CaCertificate> trusted = new ArrayList<>();
        if (issuer != null) {
            trusted.add(issuer);
        }
        if (staged != null) {
            trusted.add(staged);
        }
        return List.copyOf(trusted);
    }

    /// The authority that signs new certificates; null when none is established.
    public @Nullable CaCertificate signer() {
        return staged != null && !returning ? staged : issuer;
    }

    /// Whether the node must fetch a certificate of [#signer()].
    public boolean needsReissue(NodeId node) {
        return staged != null && hasReissued(node) == returning;
    }

    /// Whether the node uses a certificate of the staged authority.
    public boolean hasReissued(NodeId node) {
        return Collections.binarySearch(reissued, node) >= 0;
    }

    public boolean isRetired(Bytes sha256) {
        return retired.stream().anyMatch(gone -> gone.sha256().equals(sha256));
    }

    public CaTrust established(CaCertificate certificate) {
        return new CaTrust(certificate, staged, returning, reissued, retired);
    }

    public CaTrust advancing(CaCertificate certificate) {
        return new CaTrust(issuer, certificate, false, reissued, retired);
    }

    public CaTrust with(NodeId node) {
        int at = Collections.binarySearch(reissued, node);
        if (at >= 0) {
            return this;
        }
        List<NodeId> next = new ArrayList<>(reissued);
        next.add(-at - 1, node);
        return new CaTrust(issuer, staged, returning, next, retired);
    }

    /// Removes the node; when the last one has switched back, the change ends.
    public CaTrust without(NodeId node, long index) {
        int at = Collections.binarySearch(reissued, node);
        if (at < 0) {
            return this;
        }
        List<NodeId> next = new ArrayList<>(reissued);
        next.remove(at);
        return returning && next.isEmpty()
                ? ended(issuer, staged, index)
                : new CaTrust(issuer, staged, returning, next, retired);
    }

    public CaTrust finalized(long index) {
        return ended(staged, issuer, index);
    }

    public CaTrust abandoned(long index) {
        return reissued.isEmpty()
                ? ended(issuer, staged, index)
                : new CaTrust(issuer, staged, true, reissued, retired);
    }

    private CaTrust ended(
            @Nullable CaCertificate winner, @Nullable CaCertificate loser, long index) {
        List<Retired> next = new ArrayList<>(retired);
        if (loser != null) {
            next.removeIf(gone -> gone.sha256().equals(loser.sha256()));
            next.add(new Retired(loser.sha256(), index));
        }
        if (next.size() > RETIRED_MAX) {
            next.removeFirst();
        }
        return new CaTrust(winner, null, false, List.of(), next);
    }
}
