package dev.quorate.internal.metadata;

import dev.quorate.api.ClusterRole;
import dev.quorate.api.Outcome;
import dev.quorate.internal.types.ClusterFeature;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryTable;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.MalformedBytes;
import org.jspecify.annotations.Nullable;

/// Why a cluster serves no clients: it is a standby, or hands over to one. Group 0 keeps this as
/// one value of its registry, which nodes change by compare-and-set. `docs/formats/metadata.md` has
/// the format.
public sealed interface ClosedState permits EmptyStandby, StandbyState, HandOverState {
    /// The kind of that value, and of those with a standby's copy of its source's metadata.
    String KIND = "cluster-role";

    /// The key of that value.
    RegistryKey KEY = new RegistryKey(KIND, "state", "");

    /// The state of a cluster; null if it serves clients.
    static @Nullable ClosedState in(MetadataView view) {
        return of(view.registry().value(KEY));
    }

    /// The state of a closed cluster that has or loads data; otherwise null. An [EmptyStandby]
    /// still moves vShards and changes its users, which it needs before it can follow.
    static @Nullable ClosedState withData(MetadataView view) {
        ClosedState closed = in(view);
        return closed instanceof EmptyStandby ? null : closed;
    }

    /// The state of a closed cluster whose claims must end (rule S12); otherwise null.
    static @Nullable ClosedState endingClaims(MetadataView view) {
        return ClusterFeature.COMPLETE_CLOSING.isIn(view.version()) ? in(view) : null;
    }

    /// Whether a closed cluster still has claims on locks or elections, so that a process may take
    /// itself for a holder. No other cluster may open meanwhile (rule S12).
    static boolean awaitsClaims(MetadataView view) {
        RegistryTable registry = view.registry();
        return endingClaims(view) != null
                && !(registry.valuesOf(ClientClaim.LOCK).isEmpty()
                        && registry.valuesOf(QueuedClaim.ELECTION).isEmpty()
                        && registry.clients().claims().stream()
                                .noneMatch(claim -> QueuedClaim.isExclusive(claim.kind())));
    }

    /// Decodes the value; null if there is none, or it is something else.
    static @Nullable ClosedState of(@Nullable RegistryValue stored) {
        return stored == null ? null : decode(stored.content(), stored.changedIndex());
    }

    /// Decodes the content of the registry's value.
    ///
    /// @param index of the entry that stores it
    static @Nullable ClosedState decode(Bytes content, long index) {
        try {
            BytesReader in = new BytesReader(content);
            return switch (in.u8()) {
                case StandbyState.TAG -> StandbyState.read(in);
                case HandOverState.TAG -> HandOverState.read(in, index);
                case EmptyStandby.TAG -> new EmptyStandby();
                default -> null;
            };
        } catch (MalformedBytes _) {
            return null;
        }
    }

    /// The role that clients see.
    ClusterRole role();

    /// Why clients and other operations are refused, and what to do.
    String refusal();

    /// The content of the value.
    Bytes encode();

    /// The reply to a call of a client.
    default Outcome.Rejected rejection() {
        return new Outcome.Rejected(
                Outcome.Code.REFUSED,
                Outcome.Retry.LATER,
                /* leader= */ null,
                refusal(),
                role().cause());
    }
}
