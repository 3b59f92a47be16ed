package dev.quorate.internal.core;

import dev.quorate.api.Outcome.Code;
import dev.quorate.api.Outcome.Rejected;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.internal.core.Request.Kind;
import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.metadata.MetadataFormatException;
import dev.quorate.internal.metadata.ObserverRights;
import dev.quorate.internal.metadata.Upgrade;
import dev.quorate.internal.read.GroupQuery;
import dev.quorate.internal.session.GroupEntry;
import dev.quorate.internal.types.ClusterFeature;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.CaTrustChange;
import dev.quorate.metadata.CatalogEntry;
import dev.quorate.metadata.Decision;
import dev.quorate.metadata.DescriptorChange;
import dev.quorate.metadata.GroupMerge;
import dev.quorate.metadata.JoinTokenTransition;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.MigrationChange;
import dev.quorate.metadata.NodeKeyChange;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RestoreStep;
import dev.quorate.metadata.RoutingChange;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.metadata.VShardMove;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.function.IntSupplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// Checks that apply to every request, from any sender, before it is queued.
final class RequestCheck {
    private final ToIntFunction<Bytes> versionOf;

    /// Whether data groups serve nothing until the view shows which vShards they had first (rule
    /// H1).
    private final boolean needsRouting;

    /// The highest cluster version before this start. The view is older while group 0 is replayed.
    private final int seenVersion;

    RequestCheck(CoreOptions options) {
        CheckedWrites writes = options.checkedWrites();
        versionOf = options.commandVersions();
        seenVersion = writes == null ? 0 : writes.seenVersion();
        needsRouting =
                writes != null
                        && !writes.hasOwnRouting()
                        && ClusterFeature.ALL_VSHARDS_CHECKED.isIn(seenVersion);
    }

    /// The refusal of a request; null if it is valid, and its sender may make it.
    @Nullable Rejected refusal(Request request, MetadataView view) {
        boolean wasTooOld = seenVersion > 0 && !ClusterVersion.isServed(seenVersion); // O1
        if ((needsRouting || wasTooOld)
                && !view.founded()
                && !request.group().equals(GroupId.METADATA)) {
            return new Rejected(
                    Code.NO_LEADER,
                    Retry.LATER,
                    /* leader= */ null,
                    "this node has not loaded the cluster's groups yet");
        }
        Rejected refusal = refusalBelowOldestVersion(request, view);
        if (refusal == null) {
            refusal = refusal(request, Math.max(seenVersion, view.version()));
        }
        NodeId sender = request.origin();
        if (refusal != null
                || sender == null
                || !request.group().equals(GroupId.METADATA)
                || request.kind() != Kind.WRITE) {
            return refusal;
        }
        Rejected denial = ObserverRights.refusal(view, sender);
        return denial != null
                        && ObserverRights.givesAccess(
                                view, sender, MetadataCodec.decode(request.payload()))
                ? denial
                : null;
    }

    /// Rule O1.
    private @Nullable Rejected refusalBelowOldestVersion(Request request, MetadataView view) {
        if (view.version() == 0
                || ClusterVersion.isServed(Math.max(seenVersion, view.version()))
                || problem(request) != null
                || (request.group().equals(GroupId.METADATA)
                        && (request.kind() != Kind.WRITE
                                || isOfMembership(MetadataCodec.decode(request.payload()))))) {
            return null;
        }
        return Upgrade.rejection(view);
    }

    /// Whether nodes may need an entry to join, return or be removed.
    private static boolean isOfMembership(MetadataEntry entry) {
        return switch (entry) {
            case MetadataEntry.Batch batch ->
                    batch.entries().stream().allMatch(RequestCheck::isOfMembership);
            case CatalogEntry.Once once -> isOfMembership(once.entry());
            case MetadataEntry.SetClusterSetting setting ->
                    !ClusterSettings.isOfApplication(setting.key());
            case MetadataEntry.ClusterVersionBump _,
                    MetadataEntry.DenyNode _,
                    MetadataEntry.PinNodeIdentity _,
                    MetadataEntry.RevokeIdentity _,
                    MetadataEntry.SetPlacement _,
                    CaTrustChange _,
                    Decision _,
                    JoinTokenTransition _,
                    MigrationChange _,
                    NodeKeyChange _,
                    RoutingChange _,
                    TopologyChange _ ->
                    true;
            case MetadataEntry.CatalogDdl _,
                    MetadataEntry.CatalogDdlAudited _,
                    MetadataEntry.DropUnusedSettings _,
                    MetadataEntry.SurrogateAlloc _,
                    CatalogEntry _,
                    DescriptorChange _,
                    GroupMerge _,
                    RegistryChange _,
                    RestoreStep _,
                    VShardMove _ ->
                    false;
        };
    }

    /// The refusal of a request; null if it is valid.
    ///
    /// @param clusterVersion the cluster version, as far as this node has applied it
    @Nullable Rejected refusal(Request request, int clusterVersion) {
        String problem = problem(request);
        if (problem != null) {
            return new Rejected(Code.INVALID, Retry.NEVER, /* leader= */ null, problem);
        }
        return refusalOfVersion(
                () -> versionNeeded(request),
                clusterVersion,
                request.origin() != null && !request.group().equals(GroupId.METADATA));
    }

    /// The refusal of a command that a transaction writes; null if it may be in a log.
    @Nullable Rejected refusalOfCommand(Bytes command, int clusterVersion) {
        return refusalOfVersion(
                () -> versionOf.applyAsInt(command), clusterVersion, /* isForwarded= */ false);
    }

    private static @Nullable Rejected refusalOfVersion(
            IntSupplier version, int clusterVersion, boolean isForwarded) {
        int needed;
        try {
            needed = version.getAsInt();
        } catch (Throwable failure) {
            // thrown by the application's code, which must not stop the node
            return new Rejected(
                    Code.INVALID,
                    Retry.NEVER,
                    /* leader= */ null,
                    "the state machine's factory refuses the command: " + failure);
        }
        // the version only rises, and the other node may have seen that earlier than this one
        boolean isChecked = isForwarded && needed != StateMachineFactory.UNKNOWN_VERSION;
        if (isChecked || needed <= Math.max(1, clusterVersion)) {
            return null;
        }
        return new Rejected(
                Code.UNSUPPORTED,
                Retry.LATER,
                /* leader= */ null,
                needed == StateMachineFactory.UNKNOWN_VERSION
                        ? "this node's build does not support the command; a newer build may be"
                                + " needed"
                        : ("the command may be used from cluster version %d on, and the cluster is"
                                        + " at %d: not every node could apply it before the"
                                        + " upgrade is finalized")
                                .formatted(needed, clusterVersion));
    }

    private int versionNeeded(Request request) {
        if (!request.kind().isWrite()) {
            return 1;
        }
        if (request.group().equals(GroupId.METADATA)) {
            return MetadataCodec.versionOf(MetadataCodec.decode(request.payload()));
        }
        return switch (request.entry()) {
            case null -> versionOf.applyAsInt(request.payload());
            case GroupEntry.SessionWrite write ->
                    Math.max(versionOfForm(write), versionOf.applyAsInt(write.command()));
            case GroupEntry.Move _,
                    GroupEntry.Transaction _,
                    GroupEntry.Acknowledge _,
                    GroupEntry.Check _ ->
                    ClusterVersion.OLDEST_SERVED;
            case GroupEntry.Malformed _ -> StateMachineFactory.UNKNOWN_VERSION;
        };
    }

    private static int versionOfForm(GroupEntry.SessionWrite write) {
        if (write.catalogIndex() > 0) {
            return ClusterFeature.CATALOG_WRITES.since();
        }
        return write.key().isBound() ? ClusterFeature.BOUND_IDEMPOTENCY_KEYS.since() : 1;
    }

    /// Why a payload fits no log entry or frame; null if it does.
    static @Nullable String sizeProblem(Bytes payload) {
        return payload.length() > NodeCore.COMMAND_BYTES_MAX
                ? "a request of "
                        + payload.length()
                        + " bytes is larger than "
                        + NodeCore.COMMAND_BYTES_MAX
                : null;
    }

    private static @Nullable String problem(Request request) {
        Bytes payload = request.payload();
        String tooLarge = sizeProblem(payload);
        if (tooLarge != null) {
            return tooLarge;
        }
        if (!request.group().equals(GroupId.METADATA)) {
            return switch (request.entry()) {
                case null ->
                        request.query() instanceof GroupQuery.Malformed query
                                ? query.cause()
                                : null;
                case GroupEntry.SessionWrite write when write.share() != null ->
                        "not a session write: only a group's leader marks a write as checked";
                case GroupEntry.SessionWrite _,
                        GroupEntry.Acknowledge _,
                        GroupEntry.Move _,
                        GroupEntry.Transaction _ ->
                        null;
                case GroupEntry.Check _ ->
                        "not a session write: only a group's leader begins a check";
                case GroupEntry.Malformed entry -> entry.cause();
            };
        }
        if (request.kind() == Kind.SESSION_WRITE) {
            return "group 0 does not support session writes: its entries may be applied more than"
                    + " once";
        }
        if (request.kind() != Kind.WRITE) {
            return payload.isEmpty()
                    ? null
                    : "group 0 answers no queries; read the cluster's view instead";
        }
        try {
            MetadataCodec.decode(payload);
            return null;
        } catch (MetadataFormatException malformed) {
            return "not an entry for group 0: " + malformed.getMessage();
        }
    }
}
