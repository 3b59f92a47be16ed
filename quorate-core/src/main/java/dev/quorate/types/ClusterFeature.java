package dev.quorate.types;

/// What a cluster may use from some [ClusterVersion] on. Code asks for the feature that it needs,
/// so that a reader sees why it asks. The results of Redis commands have their own list, the
/// store's `Semantics`.
///
/// Some limits end with version 5 and have no entry here. A script or transaction in one slot fails
/// if it creates over 1,024 collections. A stopped timer still runs before each command, until its
/// service has had a command of that version in the group. Beside tables, the encoded state of
/// services is one array, and their default budget is lower.
///
/// @hidden
public enum ClusterFeature {
    /// Entries of group 0 that are applied at most once.
    REQUEST_IDS_IN_METADATA(ClusterVersion.V2),
    /// Several Redis commands in one entry, as `MULTI` writes it.
    MULTI_EXEC(ClusterVersion.V2),
    /// Transactions and snapshots across groups. Before, only `MGET`, `MSET`, `DEL`, `UNLINK`,
    /// `EXISTS`, `TOUCH`, `COPY`, `RENAME` and `RENAMENX` accept several slots, and they are not
    /// atomic.
    TRANSACTIONS(ClusterVersion.V4),
    /// Queries over many vShards, and calls of one node to another. Nodes of an earlier release are
    /// not asked. Before, a node lists only the problems that it sees itself.
    QUERIES(ClusterVersion.V4),
    /// An archive of changes and a schedule of backups that any node continues. Before, each
    /// restart of the archiving node, each merge and some splits and leader changes cause a new
    /// backup.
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
    /// Redis writes that name the cluster version whose semantics they have. Before, a limit that
    /// ends a script or transaction leaves its earlier writes, counts end at 100,000, and
    /// collections get no rank index: ranks take a scan, and above 4,096 elements random ones come
    /// from the first 1,000. Each later write indexes 4,096 elements.
    VERSIONED_COMMANDS(ClusterVersion.V4),
    /// Pipelined writes in one entry, each with its own limits. Before, a pipeline keeps its order
    /// only within each vShard, and its scripts, transactions, messages and pops take a round trip
    /// each.
    WRITE_BATCHES(ClusterVersion.V4),
    /// Redis requests and replies that exceed an entry.
    LARGE_REQUESTS(ClusterVersion.V4),
    /// Numbered Redis databases, and counts of keys by vShard.
    DATABASES(ClusterVersion.V4),
    /// `DUMP` and `RESTORE`. Before, `MULTI` refuses `DUMP`.
    KEY_DUMPS(ClusterVersion.V4),
    /// `WATCH` on versions of keys, in place of fingerprints. Those compare contents, of at most
    /// 100,000 elements.
    KEY_VERSIONS(ClusterVersion.V4),
    /// Scripts that groups keep by digest.
    KEPT_SCRIPTS(ClusterVersion.V4),
    /// Messages whose delivery is awaited, and whose receivers are counted on all nodes. Before,
    /// only `PUBLISH` to one channel keeps its order, and a node that has missed messages
    /// disconnects all its subscribers.
    CLUSTER_PUB_SUB(ClusterVersion.V4),
    /// Redis's rights for subcommands and for each key, and rules of any bytes. The invalid UTF-8
    /// bytes of an older password match any others until it is set again.
    FULL_ACL(ClusterVersion.V4),
    /// Stored declarations of tables, and checks of their placement. An older table gets its
    /// declaration at its next write, if its rows fit; with a placement, that write scans it twice.
    /// Until then, reads check the types of the rows, ask all vShards, and do not join in place.
    TABLE_DECLARATIONS(ClusterVersion.V5),
    /// Searches whose results exceed one reply.
    PAGED_SEARCHES(ClusterVersion.V5),
    /// Calendar periods in expressions of queries.
    CALENDAR_PERIODS(ClusterVersion.V5),
    /// Views that are validated as one cut, in place of locks.
    VALIDATED_CUTS(ClusterVersion.V5),
    /// Jobs whose first gather travels with the request for their views.
    PREFETCHED_GATHERS(ClusterVersion.V5),
    /// Rows of corrected Redis commands, which backups and archives may contain. Before, writes
    /// keep the replies of version 4, hashes are ordered by field name, strings have no pages, and
    /// scripts need no right to `TIME`, `PING` and `ECHO`.
    CORRECTED_ROWS(ClusterVersion.V5),
    /// Reads of many Redis keys on views of the rows.
    READS_ON_VIEWS(ClusterVersion.V5),
    /// Redis writes that name the largest reply for which their client has memory. Before, a node
    /// reserves memory for the largest possible replies.
    REPLY_LIMITS(ClusterVersion.V5),
    /// Nodes that confirm a changed Redis setting. Before, ACL changes and `notify-keyspace-events`
    /// reach other nodes shortly after the reply.
    SETTING_BROADCASTS(ClusterVersion.V5),
    /// Data of services that an older program may not read in part. Unknown fields in earlier data
    /// are ignored, with one warning for each class.
    STRICT_SERVICE_DATA(ClusterVersion.V5),
    /// Replica checks that tolerate compatible changes of services. Before, unused fields are
    /// compared, too.
    CONTENT_DIGESTS(ClusterVersion.V5),
    /// Alerts in group 0 about full disks and large services.
    RESOURCE_ALERTS(ClusterVersion.V5),
    /// `MDUMP` and `MRESTORE`.
    KEY_BATCHES(ClusterVersion.V5),

    /// Sequences that can be dropped, and have a quota of their own. Before, they share that of
    /// locks.
    SEQUENCE_QUOTA(ClusterVersion.V5),
    /// A higher limit on drains of descriptors. It is 16,384 instead of 4,096.
    MORE_DRAINS(ClusterVersion.V5),
    /// Nodes that report how far their appliers are. A node of an earlier release counts as behind.
    APPLIER_PROBES(ClusterVersion.V5),
    /// Leaders that prefer nodes by label.
    LEADER_PREFERENCE(ClusterVersion.V5),
    /// Nodes that store and accept the staged keys of their peers.
    KEY_ROTATION(ClusterVersion.V5),
    /// The commands `Q.*` of clients that are not nodes. Before, they get `TRYAGAIN`.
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
    /// Before, unarchived changes may take an eighth of the heap. The upgrade from version 4 makes
    /// no hole.
    ARCHIVE_SEGMENTS(ClusterVersion.V5),
    /// A lower bound for each column of a table. Before, a table keeps only its highest bound.
    COLUMN_BOUNDS(ClusterVersion.V6),
    /// States of services whose maps have keys with half of a surrogate pair. Before, they cannot
    /// be saved.
    ANY_TEXT_IN_STATES(ClusterVersion.V6),
    /// Handlers of entities that run only on the leader, timers that are retried, and stored shapes
    /// of programs. Before, every replica runs the handlers, which must be deterministic and never
    /// change.
    ENTITY_EFFECTS(ClusterVersion.V6),
    /// Segments and backups that name their history, are compressed, and divide large transactions;
    /// an archive that rests while nothing changes. The upgrade makes no hole.
    ARCHIVE_HISTORIES(ClusterVersion.V6),

    /// Protocol 2 of clients: acknowledged results, idempotency keys for all writes, and locks that
    /// are tried at apply. Before, results stay until their deadline, and ended timed locks count
    /// against the quota for a minute.
    CLIENT_PROTOCOL_2(ClusterVersion.V6),
    /// Messages and tasks of entities. Before, a handler that sends or starts one fails.
    OUTBOX(ClusterVersion.V6),
    /// Restores that keep the results of session writes. Before, a write that is retried after a
    /// restore into its own cluster is applied again.
    RESULTS_ACROSS_RESTORES(ClusterVersion.V6),
    /// Effects over several slots of a group. Before, such transactions and all deliveries of
    /// messages take locks.
    GROUP_EFFECTS(ClusterVersion.V7),
    /// Messages to entities that name their caller. Before, all callers share one turn on a lane.
    NAMED_CALLERS(ClusterVersion.V7),

    /// Clusters that keep all vShards in one group until it is too large. An earlier release would
    /// not spread them, nor recover one that was founded so.
    COMPACT_LAYOUT(ClusterVersion.V7),
    /// JSON that keeps fields such as `eTag`, and keys of maps that have their own `toString`, in
    /// the commands and states of services. Before, these return changed.
    EXACT_JSON(ClusterVersion.V7),
    /// The removal of a deleted type's idempotency keys. Before, they stay until they expire.
    DELETED_RESULTS(ClusterVersion.V7),
    /// Delays, queues, fairness keys, backoffs and pauses of tasks, and logged attempts after a
    /// failover. Before, a write that delays or enqueues waits, and the others have no effect.
    TASK_SCHEDULING(ClusterVersion.V7),

    /// Search boxes, and queries that name a list or a folded text, or that compare with a time.
    SEARCH_BOXES(ClusterVersion.V7),

    /// Jobs and streams that open their views on replicas which have their columns. Before, they
    /// may fail during a rollout that changes a column.
    VIEW_PRECONDITIONS(ClusterVersion.V7),

    /// Standby clusters, hand-overs, and segments that carry the metadata which a standby needs.
    STANDBYS(ClusterVersion.V7),

    /// Writes that are checked against all vShards of their command. Before, a session write is
    /// checked only against that of its key, and any write only against vShards that have moved.
    ALL_VSHARDS_CHECKED(ClusterVersion.V8),

    /// Identities in the stored states of all replicas. Before, a replica of an earlier release may
    /// have applied the tick that stores them.
    STATE_OWNERS(ClusterVersion.V8),

    /// Idempotency keys of services that belong to one request. Before, another request gets the
    /// first one's reply.
    BOUND_IDEMPOTENCY_KEYS(ClusterVersion.V8),

    /// One queue for the timed and the other locks of a name. Before, each kind has its own holder.
    ONE_LOCK_PER_NAME(ClusterVersion.V8),

    /// Closed clusters that end their claims and refuse changes of users, and manifests with timed
    /// locks. Before, claims outlast the closing.
    COMPLETE_CLOSING(ClusterVersion.V8);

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
