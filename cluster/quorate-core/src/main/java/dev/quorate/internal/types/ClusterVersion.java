package dev.quorate.internal.types;

/// Versions of what a cluster may write to its logs and send between its nodes.
///
/// The cluster switches to a version when every node supports it. An entry must itself show which
/// version's rules apply to it, by its opcode or a field: replicas apply it at different times, so
/// its result must never depend on the version that a node sees in group 0.
public final class ClusterVersion {
    /// Strings, membership and certificates.
    public static final int V1 = 1;

    /// Collections, scripts, coordination, and moves of vShards.
    public static final int V2 = 2;

    /// Placement by load, and merges of groups.
    public static final int V3 = 3;

    /// Versioned commands, replica checks, and moves and restores that exclude each other.
    public static final int V4 = 4;

    /// Stored declarations of tables, and corrected results of commands.
    public static final int V5 = 5;

    /// The version of release 0.3.0.
    public static final int V6 = 6;

    /// The version of release 0.4.0.
    public static final int V7 = 7;

    /// The version of release 0.5.0. [ClusterFeature] lists what it enables.
    public static final int V8 = 8;

    /// The newest version that this build supports.
    public static final int LATEST = V8;

    /// Below this version, a node only replays its logs, keeps the membership, and raises the
    /// version (rule O1). So code that serves requests or writes data needs no check for it.
    public static final int OLDEST_SERVED = V7;

    private ClusterVersion() {}

    /// Whether a cluster of this version is served. The version 0, of a view without the founding
    /// entry, is not.
    public static boolean isServed(int version) {
        return version >= OLDEST_SERVED;
    }
}
