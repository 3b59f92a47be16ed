package dev.quorate.types;

/// What a cluster may use from some [ClusterVersion] on. Code asks for the feature that it needs,
/// so that a reader sees why it asks. The results of Redis commands have their own list, the
/// store's `Semantics`.
///
/// @hidden
public enum ClusterFeature {
    /// Entries of group 0 that are applied at most once.
    REQUEST_IDS_IN_METADATA(ClusterVersion.V2),
    /// Several Redis commands in one entry, as `MULTI` writes it.
    MULTI_EXEC(ClusterVersion.V2),
    /// Transactions and snapshots across groups.
    TRANSACTIONS(ClusterVersion.V4),
    /// Queries over many vShards, and calls of one node to another.
    QUERIES(ClusterVersion.V4),
    /// An archive of changes and a schedule of backups that any node continues.
    CLUSTER_ARCHIVE(ClusterVersion.V4),
    /// Backups of services and state machines, with the catalog.
    APPLICATION_BACKUPS(ClusterVersion.V4),
    /// The step that locates a moving vShard.
    BACKUPS_DURING_MOVES(ClusterVersion.V4),
    /// Restores that group 0 records step by step, and that exclude moves.
    EXCLUSIVE_RESTORES(ClusterVersion.V4),
    /// Pieces of a move that span several entries.
    SPLIT_PIECES(ClusterVersion.V4),
    /// Hand-overs that name the copy on which they rely.
    NAMED_COPIES(ClusterVersion.V4),
    /// Cancelled moves that end without their target.
    ABANDONED_MOVES(ClusterVersion.V4),
    /// Ticks that state whether they advance time or clean up.
    TICK_KINDS(ClusterVersion.V4),
    /// Watches that follow a vShard to its next group.
    MOVING_WATCHES(ClusterVersion.V4),
    /// Versions of services, which nodes announce and commands name.
    SERVICE_VERSIONS(ClusterVersion.V4),
    /// Drains of descriptors that belong to one caller.
    OWNED_DRAINS(ClusterVersion.V4),
    /// Settings and labels with versions for compare-and-set, and the removal of unused ones.
    GUARDED_SETTINGS(ClusterVersion.V4),
    /// Checkpoints of the catalog that lie after its last change.
    CATALOG_GAPS(ClusterVersion.V4),
    /// Redis writes that name the cluster version whose semantics they have.
    VERSIONED_COMMANDS(ClusterVersion.V4),
    /// Pipelined writes in one entry, each with its own limits.
    WRITE_BATCHES(ClusterVersion.V4),
    /// Redis requests and replies that exceed an entry.
    LARGE_REQUESTS(ClusterVersion.V4),
    /// Numbered Redis databases, and counts of keys by vShard.
    DATABASES(ClusterVersion.V4),
    /// `DUMP` and `RESTORE`.
    KEY_DUMPS(ClusterVersion.V4),
    /// `WATCH` on versions of keys, in place of fingerprints.
    KEY_VERSIONS(ClusterVersion.V4),
    /// Scripts that groups keep by digest.
    KEPT_SCRIPTS(ClusterVersion.V4),
    /// Messages whose delivery is awaited, and whose receivers are counted on all nodes.
    CLUSTER_PUB_SUB(ClusterVersion.V4),
    /// Redis's rights for subcommands and for each key, and rules of any bytes.
    FULL_ACL(ClusterVersion.V4),
    /// Stored declarations of tables, and checks of their placement.
    TABLE_DECLARATIONS(ClusterVersion.V5),
    /// Searches whose results exceed one reply.
    PAGED_SEARCHES(ClusterVersion.V5),
    /// Calendar periods in expressions of queries.
    CALENDAR_PERIODS(ClusterVersion.V5),
    /// Views that are validated as one cut, in place of locks.
    VALIDATED_CUTS(ClusterVersion.V5),
    /// Jobs whose first gather travels with the request for their views.
    PREFETCHED_GATHERS(ClusterVersion.V5),
    /// Rows of corrected Redis commands, which backups and archives may contain.
    CORRECTED_ROWS(ClusterVersion.V5),
    /// Reads of many Redis keys on views of the rows.
    READS_ON_VIEWS(ClusterVersion.V5),
    /// Redis writes that name the largest reply for which their client has memory.
    REPLY_LIMITS(ClusterVersion.V5),
    /// Nodes that confirm a changed Redis setting.
    SETTING_BROADCASTS(ClusterVersion.V5),
    /// Data of services that an older program may not read in part.
    STRICT_SERVICE_DATA(ClusterVersion.V5),
    /// Replica checks that tolerate compatible changes of services.
    CONTENT_DIGESTS(ClusterVersion.V5),
    /// Alerts in group 0 about full disks and large services.
    RESOURCE_ALERTS(ClusterVersion.V5),
    /// `MDUMP` and `MRESTORE`.
    KEY_BATCHES(ClusterVersion.V5),

    /// Sequences that can be dropped, and have a quota of their own.
    SEQUENCE_QUOTA(ClusterVersion.V5),
    /// A higher limit on drains of descriptors.
    MORE_DRAINS(ClusterVersion.V5),
    /// Nodes that report how far their appliers are.
    APPLIER_PROBES(ClusterVersion.V5),
    /// Leaders that prefer nodes by label.
    LEADER_PREFERENCE(ClusterVersion.V5),
    /// Nodes that store and accept the staged keys of their peers.
    KEY_ROTATION(ClusterVersion.V5),
    /// The commands `Q.*` of clients that are not nodes.
    CLIENT_COMMANDS(ClusterVersion.V5),
    /// Nodes that never vote and never get the CA's key.
    OBSERVERS(ClusterVersion.V5),
    /// Locks on single keys of a slot.
    KEY_LOCKS(ClusterVersion.V5),
    /// Messages and rows of entities.
    ENTITIES(ClusterVersion.V5),
    /// Sessions and claims of clients, and timed locks.
    CLIENT_SESSIONS(ClusterVersion.V5),
    /// An archive of immutable segments, buckets and encryption for backups, and the change feed.
    ARCHIVE_SEGMENTS(ClusterVersion.V5);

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
