package dev.quorate.internal.types;

/// What a cluster may use only after its upgrade from the oldest [ClusterVersion] that is served.
/// Code asks for the feature that it needs, so that a reader sees why it asks.
public enum ClusterFeature {
    /// Writes that are checked against all vShards of their command. Before, a session write is
    /// checked only against that of its key, and any write only against vShards that have moved.
    ALL_VSHARDS_CHECKED(ClusterVersion.V8),

    /// Identities in the stored states of all replicas. Before, a replica of 0.4.0 may have applied
    /// the tick that stores them.
    STATE_OWNERS(ClusterVersion.V8),

    /// Idempotency keys of services that belong to one request. Before, another request gets the
    /// first one's reply.
    BOUND_IDEMPOTENCY_KEYS(ClusterVersion.V8),

    /// One queue for the timed and the other locks of a name. Before, each kind has its own holder.
    ONE_LOCK_PER_NAME(ClusterVersion.V8),

    /// Closed clusters that end their claims and refuse changes of users, and manifests with timed
    /// locks. Before, claims outlast the closing.
    COMPLETE_CLOSING(ClusterVersion.V8),

    /// Backfills, and the check of all stored values in the background.
    BACKFILLS(ClusterVersion.V8),
    /// Requests for bounded queries on other nodes, for the validation of a query's rows, and for
    /// gathers that divide their views.
    SMALL_QUERIES(ClusterVersion.V8),
    /// Writes that wait for the appliers of the catalog.
    CATALOG_WRITES(ClusterVersion.V8),

    /// Listings and patches of entities by an operator.
    ENTITY_REPAIRS(ClusterVersion.V8),

    /// Requests, messages and tasks that carry the context of a trace.
    TRACES(ClusterVersion.V8),

    /// The erasure of entities, kept results of transactions that name their entities, and purges.
    ERASURE(ClusterVersion.V8);

    private final int since;

    ClusterFeature(int since) {
        this.since = since;
    }

    /// The first cluster version that has it.
    public int since() {
        return since;
    }

    /// Whether a cluster version has it.
    public boolean isIn(int clusterVersion) {
        return clusterVersion >= since;
    }
}
