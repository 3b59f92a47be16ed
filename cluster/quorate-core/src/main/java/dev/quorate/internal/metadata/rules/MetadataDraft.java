package dev.quorate.internal.metadata.rules;

import static dev.quorate.metadata.MetadataOutcome.Code.BATCH_TOO_DEEP;
import static dev.quorate.metadata.MetadataOutcome.Code.INVALID;
import static dev.quorate.metadata.MetadataOutcome.Code.STALE;
import static dev.quorate.metadata.MetadataOutcome.Code.VERSION_MISMATCH;

import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.metadata.codec.EntryEnvelope;
import dev.quorate.internal.olddata.PastFeature;
import dev.quorate.metadata.CaTrust;
import dev.quorate.metadata.CaTrustChange;
import dev.quorate.metadata.CatalogEntry;
import dev.quorate.metadata.CatalogHistory;
import dev.quorate.metadata.ClusterTopology;
import dev.quorate.metadata.CommittedEntry;
import dev.quorate.metadata.Decision;
import dev.quorate.metadata.DecisionLog;
import dev.quorate.metadata.DescriptorChange;
import dev.quorate.metadata.DescriptorTable;
import dev.quorate.metadata.GroupMerge;
import dev.quorate.metadata.Identities;
import dev.quorate.metadata.JoinTokenTransition;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataOutcome;
import dev.quorate.metadata.MetadataOutcome.Rejected;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.MigrationChange;
import dev.quorate.metadata.MigrationStateTable;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeKeyChange;
import dev.quorate.metadata.NodeState;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryTable;
import dev.quorate.metadata.RestoreStep;
import dev.quorate.metadata.RoutingChange;
import dev.quorate.metadata.RoutingTable;
import dev.quorate.metadata.TokenStateMirror;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.metadata.VShardMove;
import dev.quorate.metadata.VShardMoves;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.UUID;

/// The tentative state while one entry is applied (rule R24). The children of a batch change it one
/// after another; if one is rejected, the whole draft is discarded.
public final class MetadataDraft {
    static final MetadataOutcome APPLIED = new MetadataOutcome.Applied();

    /// Cluster version from which on group 0 keeps the changes of the catalog.
    private static final int CATALOG_VERSION = 2;

    public final long index;

    /// Log time; never earlier than that of the previous entries.
    final long nowMicros;

    ClusterTopology topology;
    public RoutingTable routing;
    long nextReplicaId;
    public int version;
    CaTrust trust;
    Identities identities;
    TokenStateMirror tokens;
    DescriptorTable descriptors;
    MigrationStateTable migrations;
    VShardMoves vshardMoves;
    CatalogHistory catalog;
    public RegistryTable registry;
    DecisionLog decisions;

    private final MetadataView base;
    private final List<UUID> damagedMigrations = new ArrayList<>();
    private long catalogEntriesApplied;
    private boolean catalogChanged;
    private boolean isRestoring;
    private long surrogateHighWater;
    public SortedMap<String, String> settings;

    public MetadataDraft(MetadataView base, long index, long stampMicros) {
        this.base = base;
        this.index = index;
        nowMicros = Math.max(base.stampMicros(), stampMicros);
        topology = base.topology();
        routing = base.routing();
        nextReplicaId = base.nextReplicaId();
        version = base.version();
        catalogEntriesApplied = base.catalogEntriesApplied();
        settings = base.settings();
        trust = base.trust();
        identities = base.identities();
        tokens = base.tokens();
        descriptors = base.descriptors();
        surrogateHighWater = base.surrogateHighWater();
        migrations = base.migrations();
        vshardMoves = base.vshardMoves();
        catalog = base.catalog();
        registry = base.registry();
        decisions = base.decisions();
    }

    /// The drafted state; its index is still the previous one.
    public MetadataView view() {
        return new MetadataView(
                base.index(),
                base.stampMicros(),
                version,
                catalogEntriesApplied,
                nextReplicaId,
                topology,
                routing,
                settings,
                trust,
                identities,
                tokens,
                descriptors,
                surrogateHighWater,
                migrations,
                vshardMoves,
                catalog,
                registry,
                decisions);
    }

    /// The state after a rejected entry: the previous one, except that a migration with a damaged
    /// checkpoint is marked as failed.
    public MetadataView rejectedView() {
        MigrationStateTable table = base.migrations();
        for (UUID id : damagedMigrations) {
            table = table.withFailed(id);
        }
        return base.withMigrations(table);
    }

    /// Adds an event to the decisions, for `quorate why`, unless a repeated report has added it.
    void explain(Decision event) {
        if (version >= MigrationStateTable.VERSION && !decisions.contains(event)) {
            decisions = decisions.with(new DecisionLog.Row(index, nowMicros, event));
        }
    }

    /// Marks a migration as failed if the entry is rejected because of its damaged checkpoint.
    void failMigration(UUID id) {
        damagedMigrations.add(id);
    }

    /// Applies a committed entry to the draft, and keeps it if it changes the catalog.
    public MetadataOutcome apply(MetadataEntry entry) {
        MetadataEntry restored = RestoreRules.loadedBy(entry);
        isRestoring = restored != null;
        MetadataOutcome outcome = apply(entry, 0);
        if (!catalogChanged || outcome instanceof Rejected || version < CATALOG_VERSION) {
            return outcome;
        }
        CatalogHistory next =
                catalog.with(
                        new CommittedEntry(
                                index,
                                nowMicros,
                                MetadataCodec.encode(
                                        restored == null
                                                ? CatalogHistory.withoutConditions(entry)
                                                : restored)));
        if (next == null) {
            return CatalogHistory.full();
        }
        catalog = next;
        return outcome;
    }

    /// Applies an entry to the draft. After a rejection the draft must be discarded.
    ///
    /// @param depth number of batches around the entry
    MetadataOutcome apply(MetadataEntry entry, int depth) {
        Rejected closed = ClosedRules.refusal(this, entry, isRestoring);
        if (closed != null) {
            return closed;
        }
        return switch (entry) {
            case MetadataEntry.Batch batch -> batch(batch, depth + 1);
            case MetadataEntry.CatalogDdl _, MetadataEntry.CatalogDdlAudited _ -> {
                catalogEntriesApplied++;
                catalogChanged = true;
                yield APPLIED;
            }
            case MetadataEntry.ClusterVersionBump bump -> raiseVersion(bump);
            case MetadataEntry.PinNodeIdentity pin -> IdentityRules.pin(this, pin);
            case MetadataEntry.RevokeIdentity revoke -> IdentityRules.revoke(this, revoke);
            case MetadataEntry.DenyNode deny -> IdentityRules.deny(this, deny);
            case MetadataEntry.SetClusterSetting setting -> set(setting.key(), setting.value());
            case MetadataEntry.DropUnusedSettings _ -> {
                settings = SettingRules.dropUnused(this, settings);
                yield APPLIED;
            }
            case MetadataEntry.SetPlacement placement -> RoutingRules.place(this, placement);
            case MetadataEntry.SurrogateAlloc alloc -> allocate(alloc);
            case CatalogEntry.Once once -> once(once, depth);
            case CatalogEntry.Checkpoint checkpoint -> checkpoint(checkpoint);
            case CatalogEntry.Unchanged condition -> unchanged(condition.after());
            case RegistryChange change -> RegistryRules.apply(this, change);
            case DescriptorChange change -> DescriptorRules.apply(this, change);
            case MigrationChange change -> MigrationRules.apply(this, change);
            case VShardMove change -> VShardMoveRules.apply(this, change);
            case Decision decision -> {
                decisions = decisions.with(new DecisionLog.Row(index, nowMicros, decision));
                yield APPLIED;
            }
            case RestoreStep step -> RestoreRules.apply(this, step);
            case GroupMerge change -> GroupMergeRules.apply(this, change);
            case CaTrustChange change -> TrustRules.apply(this, change);
            case NodeKeyChange change -> IdentityRules.apply(this, change);
            case JoinTokenTransition change -> TokenRules.apply(this, change);
            case RoutingChange change -> RoutingRules.apply(this, change);
            case TopologyChange change -> TopologyRules.apply(this, change);
        };
    }

    private MetadataOutcome batch(MetadataEntry.Batch batch, int depth) {
        if (depth > EntryEnvelope.BATCH_DEPTH_MAX) {
            return new Rejected(
                    BATCH_TOO_DEEP,
                    "batches may be nested " + EntryEnvelope.BATCH_DEPTH_MAX + " deep, not more");
        }
        for (int i = 0; i < batch.entries().size(); i++) {
            MetadataOutcome outcome = apply(batch.entries().get(i), depth);
            if (outcome instanceof Rejected(MetadataOutcome.Code code, String sentence)) {
                return new Rejected(code, "entry " + (i + 1) + " of the batch: " + sentence);
            }
        }
        return APPLIED;
    }

    private MetadataOutcome once(CatalogEntry.Once once, int depth) {
        if (depth > 0) {
            return new Rejected(INVALID, "a batch cannot contain an entry that is applied once");
        }
        if (catalog.hasApplied(once.id())) {
            return APPLIED;
        }
        catalog = catalog.withoutExpired(nowMicros);
        Rejected refusal = CatalogHistory.refusal(catalog, once.id(), nowMicros);
        if (refusal != null) {
            return refusal;
        }
        MetadataOutcome outcome = apply(once.entry(), depth + 1);
        catalog = catalog.withApplied(once.id());
        return outcome;
    }

    private MetadataOutcome checkpoint(CatalogEntry.Checkpoint checkpoint) {

        // a restored checkpoint is new to every applier, also to one that is at the previous index
        CatalogHistory.Checked next =
                isRestoring
                        ? CatalogHistory.checked(
                                catalog,
                                new CatalogEntry.Checkpoint(index, checkpoint.catalog()),
                                index)
                        : CatalogHistory.checked(catalog, checkpoint, index - 1);

        if (next.refusal() != null) {
            return next.refusal();
        }
        // states below cluster version 4 have no gap; a restored checkpoint is a change
        long gap =
                isRestoring || !PastFeature.CATALOG_GAPS.isIn(version)
                        ? 0
                        : checkpoint.upTo() - catalog.lastChangeUpTo(checkpoint.upTo());
        catalog = next.history().withGap(gap);
        return APPLIED;
    }

    private MetadataOutcome unchanged(long after) {
        if (after >= index) {
            return new Rejected(INVALID, "group 0 has no entry " + after + " yet");
        }
        return catalog.hasChangedAfter(after)
                ? new Rejected(STALE, "the catalog has changed after entry " + after)
                : APPLIED;
    }

    private MetadataOutcome allocate(MetadataEntry.SurrogateAlloc alloc) {
        if (alloc.from() != surrogateHighWater) {
            return new Rejected(
                    STALE,
                    "numbers are allocated up to "
                            + surrogateHighWater
                            + ", not to "
                            + alloc.from());
        }
        surrogateHighWater = alloc.to();
        return APPLIED;
    }

    private MetadataOutcome raiseVersion(MetadataEntry.ClusterVersionBump bump) {
        if (bump.from() != version) {
            return new Rejected(
                    VERSION_MISMATCH,
                    "the cluster is at version " + version + ", no longer at " + bump.from());
        }
        for (NodeInfo node : topology.nodes()) {
            if (node.state() != NodeState.DECOMMISSIONED && !node.wire().contains(bump.to())) {
                return new Rejected(
                        VERSION_MISMATCH,
                        node.id() + " supports versions " + node.wire() + ", not " + bump.to());
            }
        }
        if (version < CATALOG_VERSION && catalogEntriesApplied > 0) {
            // earlier versions have kept no changes
            catalog = catalog.beginningAt(index);
        }
        version = bump.to();
        return APPLIED;
    }

    private MetadataOutcome set(String key, String value) {
        Rejected refusal = ClusterSettings.refusal(settings, key, value);
        if (refusal != null) {
            return refusal;
        }
        settings = ClusterSettings.with(settings, key, value);
        return APPLIED;
    }
}
