package dev.quorate.internal.olddata;

import dev.quorate.internal.types.ClusterVersion;

/// What every served cluster has, but an old log entry may lack. Only code that applies or decodes
/// entries asks for these, with the version of the entry.
public enum PastFeature {
    /// Fencing tokens that add the floor of a recovery or restore.
    TOKEN_FLOORS(ClusterVersion.V4),
    /// Restores that exclude moves.
    EXCLUSIVE_RESTORES(ClusterVersion.V4),
    /// Checkpoints of the catalog that lie after its last change.
    CATALOG_GAPS(ClusterVersion.V4),
    /// Redis writes that name the cluster version whose semantics they have.
    VERSIONED_COMMANDS(ClusterVersion.V4),
    /// Replies that show whether their command has published a message.
    CLUSTER_PUB_SUB(ClusterVersion.V4),
    /// Redis's rights for subcommands and for each key, which a script checks as it runs.
    FULL_ACL(ClusterVersion.V4),
    /// Rows that are checked against the stored declaration of their table.
    TABLE_DECLARATIONS(ClusterVersion.V5),
    /// Redis writes that name the largest reply for which their client has memory.
    REPLY_LIMITS(ClusterVersion.V5),
    /// Sequences with a quota of their own. Before, they share that of locks.
    SEQUENCE_QUOTA(ClusterVersion.V5),
    /// A limit of 16,384 drains of descriptors. Before, it is 4,096.
    MORE_DRAINS(ClusterVersion.V5),
    /// Timed locks that can be abandoned, and whose records give way once they have ended.
    ABANDONED_LOCKS(ClusterVersion.V6),
    /// Tasks, which a restore or recovery pauses.
    OUTBOX(ClusterVersion.V6),
    /// A first layout that cannot be changed after the founding.
    COMPACT_LAYOUT(ClusterVersion.V7),
    /// JSON that keeps fields such as `eTag`, and keys of maps that have their own `toString`.
    EXACT_JSON(ClusterVersion.V7),
    /// The rules of standbys and hand-overs.
    STANDBYS(ClusterVersion.V7);

    private final int since;

    PastFeature(int since) {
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
