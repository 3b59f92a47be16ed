package dev.quorate.internal.enrolment;

import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The request of a node without a cluster to a founder: who it is, and how it is configured.
///
/// @param claim its key and addresses; without a token
/// @param request its certificate request (PKCS#10), which the core only passes on
/// @param founders names of the founders, in the order of its configuration
/// @param cluster the only cluster that it may enter; null if a new one may be founded
public record Inquiry(
        Claim claim, Bytes request, List<String> founders, @Nullable ClusterId cluster) {
    public Inquiry {
        founders = List.copyOf(founders);
        if (founders.isEmpty()) {
            throw new IllegalArgumentException("the list of founders is empty");
        }
    }

    /// The node's name, which is its announced address.
    public String name() {
        return claim.links();
    }

    /// The hash of the node's key.
    public Bytes key() {
        return claim.spkiSha256();
    }

    /// Whether the node is the first founder of its list.
    boolean isFromFirstFounder() {
        return name().equals(founders.getFirst());
    }
}
