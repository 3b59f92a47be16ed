package dev.quorate.internal.node.runtime;

import dev.quorate.api.Outcome;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.EmptyStandby;
import dev.quorate.internal.metadata.HandOverState;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.metadata.MetadataFormatException;
import dev.quorate.internal.node.identity.GroupZero;
import dev.quorate.internal.read.ExportRequest;
import dev.quorate.internal.read.GroupQuery;
import dev.quorate.internal.read.RecordedQuery;
import dev.quorate.internal.session.GroupEntry;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import org.jspecify.annotations.Nullable;

/// Refuses a node's requests while a standby may have taken over, and the vShards are still open
/// (rule S14): from a restart until the [StartCheck] ends, and from a seal until the vShards are
/// closed. It also guards the open vShards of an [EmptyStandby] (rule S15). Thread-safe.
public final class SealGate {
    private static final Outcome.Rejected WAITING =
            new Outcome.Rejected(
                    Outcome.Code.CHANGE_UNDER_WAY,
                    Outcome.Retry.LATER,
                    /* leader= */ null,
                    "this node has started, and reads the archive to see whether a standby has"
                            + " taken over: try again soon");

    private final GroupZero zero;
    private volatile boolean isChecking;

    SealGate(GroupZero zero) {
        this.zero = zero;
    }

    /// The check begins. It affects only an open cluster with an archive.
    public void beginCheck() {
        isChecking = true;
    }

    /// The check has ended.
    public void endCheck() {
        isChecking = false;
    }

    private boolean isWaiting() {
        return isChecking
                && zero.closed() == null
                && ClusterVersion.isServed(zero.view().version())
                && ArchiveSettings.isOn(zero.view());
    }

    /// Why the node waits for the check; empty if it does not.
    String whyWaiting() {
        return isWaiting() ? WAITING.sentence() : "";
    }

    /// The refusal of all requests for data; null if there is none.
    Outcome.@Nullable Rejected refusal() {
        // in this order, since the seal ends the wait
        if (isWaiting()) {
            return WAITING;
        }
        return zero.closed() instanceof HandOverState state
                        && state.stage() == HandOverState.Stage.FENCING
                ? state.rejection()
                : null;
    }

    /// The refusal of one request; null if it is admitted.
    Outcome.@Nullable Rejected refusal(NodeInput input, Bytes payload) {
        if (zero.closed() instanceof EmptyStandby empty) {
            return isForData(input, payload) ? empty.rejection() : null;
        }
        Outcome.Rejected refusal = refusal();
        return refusal == null || isOfClosing(input, payload) ? null : refusal;
    }

    /// Whether a request is an application's, and for a data group.
    private static boolean isForData(NodeInput input, Bytes payload) {
        return switch (input) {
            case NodeInput.Read read when !read.group().equals(GroupId.METADATA) ->
                    switch (GroupQuery.decode(payload)) {
                        case GroupQuery.Application(Bytes query) -> !ExportRequest.isOne(query);
                        case GroupQuery.Slots _ -> true;
                        default -> false;
                    };
            case NodeInput.Write write -> !write.group().equals(GroupId.METADATA);
            case NodeInput.SessionWrite _ ->
                    !(GroupEntry.decode(payload) instanceof GroupEntry.Move);
            default -> false;
        };
    }

    /// Whether the check or the closing needs a request. Group 0 has its own rules once it has the
    /// seal.
    private boolean isOfClosing(NodeInput input, Bytes payload) {
        return switch (input) {
            case NodeInput.Read read ->
                    read.group().equals(GroupId.METADATA)
                            || GroupQuery.decode(payload) instanceof RecordedQuery;
            case NodeInput.Write write ->
                    write.group().equals(GroupId.METADATA)
                            && (zero.closed() != null || storesState(payload));
            case NodeInput.SessionWrite _ -> GroupEntry.decode(payload) instanceof GroupEntry.Move;
            default -> true;
        };
    }

    private static boolean storesState(Bytes entry) {
        try {
            return MetadataCodec.decode(entry) instanceof RegistryChange.Put put
                    && put.key().equals(ClosedState.KEY);
        } catch (MetadataFormatException _) {
            return false;
        }
    }
}
