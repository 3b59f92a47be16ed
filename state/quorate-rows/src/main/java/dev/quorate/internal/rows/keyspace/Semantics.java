package dev.quorate.internal.rows.keyspace;

import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.internal.types.Limits;

/// The rules of one cluster version. A log entry names its version, so that every build gives it
/// the same result. Each change of a result is a method here.
public record Semantics(int version) {
    /// For queries, which change nothing.
    public static final Semantics LATEST = new Semantics(ClusterVersion.LATEST);

    /// Most elements that one command moves or stores, besides those in its arguments, before
    /// cluster version 4. From then on, the limits of the entry apply beyond this number.
    public static final int MOVED_MAX = 100_000;

    /// Whether a [LimitExceeded] ends the entry and discards its writes. Before, it was the error
    /// of one command.
    public boolean rollsBackAtLimits() {
        return version >= ClusterVersion.V4;
    }

    /// Whether a command handles as many elements as it is asked to, or fails. Before, counts were
    /// reduced to [#MOVED_MAX].
    public boolean honoursCounts() {
        return version >= ClusterVersion.V4;
    }

    /// Whether `SORT … BY nosort DESC` reverses a list or a sorted set.
    public boolean reversesUnsorted() {
        return version >= ClusterVersion.V4;
    }

    /// Whether large collections get a [RankIndex], and commands use it for ranks, ranges, cursors
    /// and uniform random elements.
    public boolean indexesCollections() {
        return version >= ClusterVersion.V4;
    }

    /// Whether `LREM` moves the shorter side of a list, and `SINTER` reads the smallest set.
    public boolean worksOnSmallerSide() {
        return version >= ClusterVersion.V4;
    }

    /// Whether `XGROUP SETID` accepts `-` and `+`.
    public boolean setsGroupsToEnds() {
        return version >= ClusterVersion.V4;
    }

    /// Whether `ZSCAN` returns scores as strings. Before, they were doubles in RESP3.
    public boolean scansScoresAsText() {
        return version >= ClusterVersion.V4;
    }

    /// Whether entries may name scripts by their digest, and scripts have 64-bit integers in
    /// formats, the types of RESP version 3, a header and a seed. Before, they ran on another
    /// engine.
    public boolean namesScripts() {
        return version >= ClusterVersion.V4;
    }

    /// Whether values and replies may exceed the small [Limits]. An entry whose reply does is
    /// rolled back, and runs again as a transaction.
    public boolean hasLargeValues() {
        return version >= ClusterVersion.V4;
    }

    /// Longest reply, in bytes.
    public long replyBytesMax() {
        return hasLargeValues() ? Limits.ANSWER_BYTES_MAX : Limits.SMALL_ANSWER_BYTES_MAX;
    }

    /// Longest reply of a script, in bytes.
    public long scriptReplyBytesMax() {
        return hasLargeValues() ? Limits.ANSWER_BYTES_MAX : Limits.SMALL_VALUE_BYTES_MAX;
    }

    /// Whether a created key has the keyspace event `new`.
    public boolean reportsNewKeys() {
        return version >= ClusterVersion.V4;
    }

    /// Whether rights and the number of arguments are checked for `TIME`, `PING` and `ECHO` in
    /// scripts.
    public boolean checksStatelessCommands() {
        return version >= ClusterVersion.V5;
    }

    /// Whether errors have the corrected texts, which are those of Redis.
    public boolean hasRedisErrors() {
        return version >= ClusterVersion.V5;
    }

    /// Whether arguments at the edges are treated as in Redis: `XADD 7-*` after the last sequence
    /// number, scores beyond a double, surplus arguments, `MKSTREAM` at the end, and `COPY … DB` in
    /// a script.
    public boolean checksEdgeArguments() {
        return version >= ClusterVersion.V5;
    }

    /// Whether a new hash records the order in which its fields are added.
    public boolean ordersFields() {
        return version >= ClusterVersion.V5;
    }

    /// Whether small sets of integers are returned in numeric order.
    public boolean ordersIntegerSets() {
        return version >= ClusterVersion.V5;
    }

    /// Whether scripts see the version of Redis that `INFO` names. Before, they saw 7.4.0.
    public boolean showsServerVersion() {
        return version >= ClusterVersion.V5;
    }

    /// Whether an entry that has no stamps left for new collections runs again as a transaction.
    /// Before, it failed.
    public boolean createsAnyCollections() {
        return version >= ClusterVersion.V5;
    }

    /// Whether a long string is written as [StringPages]. Entries of every version read and change
    /// one that is.
    public boolean pagesStrings() {
        return version >= ClusterVersion.V5;
    }

    /// Whether `WATCH` notices the same commands as in Redis. Before, it noticed `SETBIT`,
    /// `BITFIELD`, `GETEX PERSIST` and pops that changed nothing, which also had keyspace events,
    /// as well as `XSETID` and changes of consumer groups. It missed an `LTRIM` that kept all
    /// elements.
    public boolean watchesLikeRedis() {
        return version >= ClusterVersion.V6;
    }

    /// The number of elements that a command with a count handles at most.
    public long count(long wanted) {
        return honoursCounts() ? wanted : Math.min(wanted, MOVED_MAX);
    }
}
