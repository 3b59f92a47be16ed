package dev.quorate.internal.metadata.codec;

import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.CaTrustChange;
import dev.quorate.metadata.CatalogEntry;
import dev.quorate.metadata.ClientChange;
import dev.quorate.metadata.Decision;
import dev.quorate.metadata.DescriptorChange;
import dev.quorate.metadata.GroupMerge;
import dev.quorate.metadata.JoinTokenTransition;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MigrationChange;
import dev.quorate.metadata.NodeKeyChange;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RestoreStep;
import dev.quorate.metadata.RoutingChange;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.metadata.VShardMove;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The kinds of entry, one row each: code in stored bytes, first cluster version, record, writer
/// and reader. Codes and the tags of fields are never changed or reused.
///
/// A reader calls [FieldReader#unknown] last, because it returns the fields that were not read.
@SuppressWarnings("ImmutableEnumChecker") // the functions have no state
public enum EntryKind {
    CATALOG_DDL(
            1,
            1,
            MetadataEntry.CatalogDdl.class,
            (to, e) -> to.bytes(1, e.payload()),
            from -> new MetadataEntry.CatalogDdl(from.bytes(1), from.unknown())),
    BATCH(
            2,
            1,
            MetadataEntry.Batch.class,
            (to, e) -> to.entries(1, e.entries()),
            from -> new MetadataEntry.Batch(from.entries(1), from.unknown()),
            MetadataEntry.Batch::entries),
    CLUSTER_VERSION_BUMP(
            3,
            1,
            MetadataEntry.ClusterVersionBump.class,
            (to, e) -> to.number(1, e.from()).number(2, e.to()),
            from ->
                    new MetadataEntry.ClusterVersionBump(
                            from.count(1), from.count(2), from.unknown())),
    SET_PLACEMENT(
            4,
            1,
            MetadataEntry.SetPlacement.class,
            (to, e) ->
                    to.number(1, e.group().value())
                            .members(2, e.members())
                            .members(3, e.listeners()),
            from ->
                    new MetadataEntry.SetPlacement(
                            from.group(1), from.members(2), from.members(3), from.unknown())),
    SET_CLUSTER_SETTING(
            5,
            1,
            MetadataEntry.SetClusterSetting.class,
            (to, e) -> to.text(1, e.key()).text(2, e.value()),
            from ->
                    new MetadataEntry.SetClusterSetting(
                            from.text(1), from.text(2), from.unknown())),
    DROP_UNUSED_SETTINGS(
            150,
            ClusterVersion.V4,
            MetadataEntry.DropUnusedSettings.class,
            (to, _) -> to,
            from -> new MetadataEntry.DropUnusedSettings(from.unknown())),
    PIN_NODE_IDENTITY(
            6,
            1,
            MetadataEntry.PinNodeIdentity.class,
            (to, e) -> to.number(1, e.node().value()).bytes(2, e.spkiSha256()),
            from -> new MetadataEntry.PinNodeIdentity(from.node(1), from.bytes(2), from.unknown())),
    REVOKE_IDENTITY(
            7,
            1,
            MetadataEntry.RevokeIdentity.class,
            (to, e) -> to.optionalNode(1, e.node()).bytes(2, e.spkiSha256()).text(3, e.reason()),
            from ->
                    new MetadataEntry.RevokeIdentity(
                            from.optionalNode(1), from.bytes(2), from.text(3), from.unknown())),
    CATALOG_DDL_AUDITED(
            8,
            1,
            MetadataEntry.CatalogDdlAudited.class,
            CatalogFields::writeAudited,
            CatalogFields::readAudited),
    SURROGATE_ALLOC(
            9,
            1,
            MetadataEntry.SurrogateAlloc.class,
            (to, e) -> to.number(1, e.from()).number(2, e.to()),
            from ->
                    new MetadataEntry.SurrogateAlloc(
                            from.number(1), from.number(2), from.unknown())),
    DENY_NODE(
            10,
            1,
            MetadataEntry.DenyNode.class,
            SecurityFields::writeDenial,
            SecurityFields::readDenial),
    CATALOG_ONCE(
            11,
            2,
            CatalogEntry.Once.class,
            CatalogFields::writeOnce,
            CatalogFields::readOnce,
            e -> List.of(e.entry())),
    CATALOG_CHECKPOINT(
            12,
            2,
            CatalogEntry.Checkpoint.class,
            (to, e) -> to.number(1, e.upTo()).bytes(2, e.catalog()),
            from -> new CatalogEntry.Checkpoint(from.number(1), from.bytes(2), from.unknown())),
    CATALOG_UNCHANGED(
            132,
            ClusterVersion.V4,
            CatalogEntry.Unchanged.class,
            (to, e) -> to.number(1, e.after()),
            from -> new CatalogEntry.Unchanged(from.number(1), from.unknown())),
    JOIN(
            16,
            1,
            TopologyChange.Join.class,
            (to, e) -> to.message(1, NodeFields.write(e.info())),
            from -> new TopologyChange.Join(NodeFields.read(from.message(1)), from.unknown())),
    REJOIN(
            17,
            1,
            TopologyChange.Rejoin.class,
            (to, e) -> to.message(1, NodeFields.write(e.info())),
            from -> new TopologyChange.Rejoin(NodeFields.read(from.message(1)), from.unknown())),
    START_LEARNING(
            18,
            1,
            TopologyChange.StartLearning.class,
            (to, e) -> to.number(1, e.node().value()),
            from -> new TopologyChange.StartLearning(from.node(1), from.unknown())),
    PROMOTE_TO_VOTER(
            19,
            1,
            TopologyChange.PromoteToVoter.class,
            (to, e) -> to.number(1, e.node().value()),
            from -> new TopologyChange.PromoteToVoter(from.node(1), from.unknown())),
    START_DECOMMISSION(
            20,
            1,
            TopologyChange.StartDecommission.class,
            (to, e) -> to.number(1, e.node().value()),
            from -> new TopologyChange.StartDecommission(from.node(1), from.unknown())),
    CANCEL_DECOMMISSION(
            21,
            1,
            TopologyChange.CancelDecommission.class,
            (to, e) -> to.number(1, e.node().value()),
            from -> new TopologyChange.CancelDecommission(from.node(1), from.unknown())),
    FINISH_DECOMMISSION(
            22,
            1,
            TopologyChange.FinishDecommission.class,
            (to, e) -> to.number(1, e.node().value()),
            from -> new TopologyChange.FinishDecommission(from.node(1), from.unknown())),
    LEAVE(
            23,
            1,
            TopologyChange.Leave.class,
            (to, e) -> to.number(1, e.node().value()),
            from -> new TopologyChange.Leave(from.node(1), from.unknown())),
    CHANGE_ADDRESSES(
            24,
            1,
            TopologyChange.ChangeAddresses.class,
            NodeFields::writeAddresses,
            NodeFields::readAddresses),
    CHANGE_LABELS(
            25,
            1,
            TopologyChange.ChangeLabels.class,
            (to, e) -> to.number(1, e.node().value()).texts(2, e.labels()),
            from -> new TopologyChange.ChangeLabels(from.node(1), from.texts(2), from.unknown())),
    REASSIGN_VSHARD(
            32,
            1,
            RoutingChange.ReassignVShard.class,
            RoutingFields::writeReassignment,
            RoutingFields::readReassignment),
    LEADERSHIP_TRANSFER(
            33,
            1,
            RoutingChange.LeadershipTransfer.class,
            (to, e) ->
                    to.number(1, e.group().value())
                            .number(2, e.leader().value())
                            .number(3, e.term()),
            from ->
                    new RoutingChange.LeadershipTransfer(
                            from.group(1), from.node(2), from.number(3), from.unknown())),
    REMOVE_MEMBER(
            34,
            1,
            RoutingChange.RemoveMember.class,
            (to, e) ->
                    to.number(1, e.group().value())
                            .number(2, e.node().value())
                            .number(3, e.configIndex()),
            from ->
                    new RoutingChange.RemoveMember(
                            from.group(1), from.node(2), from.number(3), from.unknown())),
    REPORT_CONFIGURATION(
            35,
            1,
            RoutingChange.ReportConfiguration.class,
            RoutingFields::writeConfiguration,
            RoutingFields::readConfiguration),
    REPORT_QUARANTINE(
            36,
            1,
            RoutingChange.ReportQuarantine.class,
            RoutingFields::writeQuarantine,
            RoutingFields::readQuarantine),
    CA_ESTABLISH(
            48,
            1,
            CaTrustChange.Establish.class,
            SecurityFields::writeEstablish,
            SecurityFields::readEstablish),
    CA_STAGE(
            49,
            1,
            CaTrustChange.Stage.class,
            SecurityFields::writeStage,
            SecurityFields::readStage),
    CA_NODE_REISSUED(
            50,
            1,
            CaTrustChange.NodeReissued.class,
            (to, e) -> to.number(1, e.node().value()).bytes(2, e.caSha256()),
            from -> new CaTrustChange.NodeReissued(from.node(1), from.bytes(2), from.unknown())),
    CA_FINALIZE(
            51,
            1,
            CaTrustChange.Finalize.class,
            (to, e) -> to.bytes(1, e.caSha256()),
            from -> new CaTrustChange.Finalize(from.bytes(1), from.unknown())),
    CA_ABANDON(
            52,
            1,
            CaTrustChange.Abandon.class,
            (to, e) -> to.bytes(1, e.caSha256()),
            from -> new CaTrustChange.Abandon(from.bytes(1), from.unknown())),
    NODE_KEY_STAGE(
            56,
            1,
            NodeKeyChange.Stage.class,
            (to, e) -> to.number(1, e.node().value()).bytes(3, e.current()).bytes(2, e.next()),
            from ->
                    new NodeKeyChange.Stage(
                            from.node(1), from.bytes(3), from.bytes(2), from.unknown())),
    NODE_KEY_CONFIRM(
            57,
            1,
            NodeKeyChange.Confirm.class,
            (to, e) -> to.number(1, e.node().value()).bytes(2, e.next()),
            from -> new NodeKeyChange.Confirm(from.node(1), from.bytes(2), from.unknown())),
    NODE_KEY_ABANDON(
            58,
            1,
            NodeKeyChange.Abandon.class,
            (to, e) -> to.number(1, e.node().value()).bytes(2, e.next()),
            from -> new NodeKeyChange.Abandon(from.node(1), from.bytes(2), from.unknown())),
    TOKEN_REGISTER(
            64,
            1,
            JoinTokenTransition.Register.class,
            (to, e) -> to.bytes(1, e.tokenHash()).number(2, e.expiresAtMicros()),
            from ->
                    new JoinTokenTransition.Register(
                            from.bytes(1), from.number(2), from.unknown())),
    TOKEN_BEGIN_IN_FLIGHT(
            65,
            1,
            JoinTokenTransition.BeginInFlight.class,
            TokenFields::writeInFlight,
            TokenFields::readInFlight),
    TOKEN_MARK_CONSUMED(
            66,
            1,
            JoinTokenTransition.MarkConsumed.class,
            (to, e) ->
                    to.bytes(1, e.tokenHash()).bytes(2, e.spkiSha256()).number(3, e.node().value()),
            from ->
                    new JoinTokenTransition.MarkConsumed(
                            from.bytes(1), from.bytes(2), from.node(3), from.unknown())),
    TOKEN_REVERT_IN_FLIGHT(
            67,
            1,
            JoinTokenTransition.RevertInFlight.class,
            (to, e) -> to.bytes(1, e.tokenHash()).bytes(2, e.spkiSha256()),
            from ->
                    new JoinTokenTransition.RevertInFlight(
                            from.bytes(1), from.bytes(2), from.unknown())),
    TOKEN_MARK_EXPIRED(
            68,
            1,
            JoinTokenTransition.MarkExpired.class,
            (to, e) -> to.bytes(1, e.tokenHash()),
            from -> new JoinTokenTransition.MarkExpired(from.bytes(1), from.unknown())),
    TOKEN_MARK_ABORTED(
            69,
            1,
            JoinTokenTransition.MarkAborted.class,
            (to, e) -> to.bytes(1, e.tokenHash()),
            from -> new JoinTokenTransition.MarkAborted(from.bytes(1), from.unknown())),
    DESCRIPTOR_LEASE_GRANT(
            80,
            1,
            DescriptorChange.LeaseGrant.class,
            DescriptorFields::writeGrant,
            DescriptorFields::readGrant),
    DESCRIPTOR_LEASE_RELEASE(
            81,
            1,
            DescriptorChange.LeaseRelease.class,
            DescriptorFields::writeRelease,
            DescriptorFields::readRelease),
    DESCRIPTOR_DRAIN_START(
            82,
            1,
            DescriptorChange.DrainStart.class,
            DescriptorFields::writeDrainStart,
            DescriptorFields::readDrainStart),
    DESCRIPTOR_DRAIN_END(
            83,
            1,
            DescriptorChange.DrainEnd.class,
            DescriptorFields::writeDrainEnd,
            DescriptorFields::readDrainEnd),
    DESCRIPTOR_DRAIN_ATTEMPT(
            84,
            ClusterVersion.V4,
            DescriptorChange.DrainAttempt.class,
            DescriptorFields::writeDrainAttempt,
            DescriptorFields::readDrainAttempt),
    DESCRIPTOR_DRAIN_WITHDRAWAL(
            85,
            ClusterVersion.V4,
            DescriptorChange.DrainWithdrawal.class,
            DescriptorFields::writeWithdrawal,
            DescriptorFields::readWithdrawal),
    MIGRATION_CHECKPOINT(
            96,
            1,
            MigrationChange.Checkpoint.class,
            MigrationFields::writeCheckpoint,
            MigrationFields::readCheckpoint),
    MIGRATION_ABORT(
            97,
            1,
            MigrationChange.Abort.class,
            MigrationFields::writeAbort,
            MigrationFields::readAbort),
    VSHARD_MOVE_PREPARE(
            112,
            1,
            VShardMove.Prepare.class,
            VShardMoveFields::writePrepare,
            VShardMoveFields::readPrepare),
    VSHARD_MOVE_CANCEL(
            113,
            1,
            VShardMove.Cancel.class,
            (to, e) -> to.number(1, e.vshard().value()).number(2, e.epoch()),
            from -> new VShardMove.Cancel(from.vshard(1), from.number(2), from.unknown())),
    VSHARD_MOVE_CANCELLED(
            114,
            1,
            VShardMove.Cancelled.class,
            (to, e) -> to.number(1, e.vshard().value()).number(2, e.epoch()),
            from -> new VShardMove.Cancelled(from.vshard(1), from.number(2), from.unknown())),
    GROUP_MERGE_BEGIN(
            116,
            3,
            GroupMerge.Begin.class,
            (to, e) -> to.number(1, e.group().value()).number(2, e.into().value()),
            from -> new GroupMerge.Begin(from.group(1), from.group(2), from.unknown())),
    GROUP_MERGE_COMPLETE(
            117,
            3,
            GroupMerge.Complete.class,
            (to, e) -> to.number(1, e.group().value()),
            from -> new GroupMerge.Complete(from.group(1), from.unknown())),
    DECISION(118, Decision.VERSION, Decision.class, DecisionFields::write, DecisionFields::read),
    VSHARD_MOVE_ABANDONED(
            119,
            ClusterVersion.V4,
            VShardMove.Abandoned.class,
            (to, e) -> to.number(1, e.vshard().value()).number(2, e.epoch()),
            from -> new VShardMove.Abandoned(from.vshard(1), from.number(2), from.unknown())),
    RESTORE_STEP(
            120, ClusterVersion.V4, RestoreStep.class, RestoreFields::write, RestoreFields::read),
    REGISTRY_PUT(
            128, 2, RegistryChange.Put.class, RegistryFields::writePut, RegistryFields::readPut),
    REGISTRY_REMOVE(
            129,
            2,
            RegistryChange.Remove.class,
            RegistryFields::writeRemove,
            RegistryFields::readRemove),
    SESSION_KEEP(
            130,
            2,
            RegistryChange.KeepSession.class,
            RegistryFields::writeSessionKeep,
            RegistryFields::readSessionKeep),
    SESSION_END(
            131,
            2,
            RegistryChange.EndSession.class,
            RegistryFields::writeSessionEnd,
            RegistryFields::readSessionEnd),
    CLIENT_OPEN(
            160,
            ClusterVersion.V5,
            ClientChange.Open.class,
            ClientFields::writeOpen,
            ClientFields::readOpen),
    CLIENT_RENEW(
            161,
            ClusterVersion.V5,
            ClientChange.Renew.class,
            ClientFields::writeRenew,
            ClientFields::readRenew),
    CLIENT_CLOSE(
            162,
            ClusterVersion.V5,
            ClientChange.Close.class,
            (to, e) -> to.text(1, e.user()).number(2, e.session()),
            from -> new ClientChange.Close(from.text(1), from.number(2), from.unknown())),
    CLIENT_CLAIM(
            163,
            ClusterVersion.V5,
            ClientChange.Claim.class,
            ClientFields::writeClaim,
            ClientFields::readClaim),
    CLIENT_RELEASE(
            164,
            ClusterVersion.V5,
            ClientChange.Release.class,
            (to, e) -> to.text(1, e.user()).number(2, e.session()).number(3, e.number()),
            from ->
                    new ClientChange.Release(
                            from.text(1), from.number(2), from.number(3), from.unknown())),
    CLIENT_HOLD(
            165,
            ClusterVersion.V5,
            ClientChange.Hold.class,
            ClientFields::writeHold,
            ClientFields::readHold),
    CLIENT_EXPIRE(
            166,
            ClusterVersion.V5,
            ClientChange.Expire.class,
            (to, _) -> to,
            from -> new ClientChange.Expire(from.unknown())),
    CLIENT_END_ALL(
            167,
            ClusterVersion.V5,
            ClientChange.EndAll.class,
            (to, _) -> to,
            from -> new ClientChange.EndAll(from.unknown())),
    CLIENT_REQUIRE_FREE(
            168,
            ClusterVersion.V6,
            ClientChange.RequireFree.class,
            (to, e) -> to.text(1, e.name()).number(2, e.session()).number(3, e.number()),
            from ->
                    new ClientChange.RequireFree(
                            from.text(1), from.number(2), from.number(3), from.unknown())),
    CLIENT_ADOPT(
            169,
            ClusterVersion.V8,
            ClientChange.Adopt.class,
            ClientFields::writeAdopt,
            ClientFields::readAdopt);

    private static final List<EntryKind> ALL = List.of(values());

    private final int code;
    private final int since;
    private final Class<? extends MetadataEntry> type;
    private final BiFunction<FieldWriter, MetadataEntry, FieldWriter> writer;
    private final Function<FieldReader, ? extends MetadataEntry> reader;
    private final Function<MetadataEntry, List<MetadataEntry>> children;

    <E extends MetadataEntry> EntryKind(
            int code,
            int since,
            Class<E> type,
            BiFunction<FieldWriter, E, FieldWriter> writer,
            Function<FieldReader, E> reader) {
        this(code, since, type, writer, reader, _ -> List.of());
    }

    /// @param children the entries inside an entry of this kind
    <E extends MetadataEntry> EntryKind(
            int code,
            int since,
            Class<E> type,
            BiFunction<FieldWriter, E, FieldWriter> writer,
            Function<FieldReader, E> reader,
            Function<E, List<MetadataEntry>> children) {
        this.code = code;
        this.since = since;
        this.type = type;
        this.writer = (to, entry) -> writer.apply(to, type.cast(entry));
        this.reader = reader;
        this.children = entry -> children.apply(type.cast(entry));
    }

    /// The number of the kind in stored bytes.
    public int code() {
        return code;
    }

    /// The record of the kind.
    public Class<? extends MetadataEntry> type() {
        return type;
    }

    /// The kind of an entry.
    public static EntryKind of(MetadataEntry entry) {
        for (EntryKind kind : ALL) {
            if (kind.type.isInstance(entry)) {
                return kind;
            }
        }
        throw new IllegalStateException("EntryKind has no row for " + entry);
    }

    static @Nullable EntryKind ofCode(int code) {
        for (EntryKind kind : ALL) {
            if (kind.code == code) {
                return kind;
            }
        }
        return null;
    }

    /// The first cluster version that has the kinds of an entry and of all entries inside it.
    public static int versionOf(MetadataEntry entry) {
        EntryKind kind = of(entry);
        int version = kind.since;
        for (MetadataEntry child : kind.children.apply(entry)) {
            version = Math.max(version, versionOf(child));
        }
        return version;
    }

    FieldWriter write(FieldWriter to, MetadataEntry entry) {
        return writer.apply(to, entry).unknown(entry.unknown());
    }

    /// @throws IllegalArgumentException if a value is invalid for the entry
    MetadataEntry read(FieldReader from) {
        return reader.apply(from);
    }
}
