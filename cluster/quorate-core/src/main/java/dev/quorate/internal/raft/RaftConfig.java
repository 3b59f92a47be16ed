package dev.quorate.internal.raft;

import dev.quorate.types.Member;
import dev.quorate.types.ReplicaId;
import java.time.Duration;

/// Fixed parameters of one replica.
///
/// @param self this replica
/// @param initial the group's first configuration, in force at index 0; need not contain `self`
/// @param preferred the preferred leader: after a cold start, the others let it campaign first
/// @param timing heartbeat interval and election timeout
/// @param limits bounds on memory and messages
/// @param givenStamps entries whose log time does not come from a clock
public record RaftConfig(
        Member self,
        Configuration initial,
        ReplicaId preferred,
        Timing timing,
        Limits limits,
        GivenStamps givenStamps) {
    /// Creates a configuration in which every log time comes from a clock.
    public RaftConfig(
            Member self, Configuration initial, ReplicaId preferred, Timing timing, Limits limits) {
        this(self, initial, preferred, timing, limits, _ -> 0);
    }

    /// Knows the entries whose log time follows from their content. Followers accept it whatever
    /// their clocks say (rule R14).
    @FunctionalInterface
    public interface GivenStamps {
        /// The log time that the entry may have in any case; 0 for none.
        long of(Entry entry);
    }

    /// Heartbeat interval and election timeout.
    ///
    /// @param heartbeat interval between a leader's heartbeats; they are sent at its multiples, so
    ///   that all groups of a node send them together
    /// @param election lower bound of the election timeout; each timeout is drawn from `[t, 2t)`
    ///   (§5.2)
    public record Timing(Duration heartbeat, Duration election) {
        /// Heartbeat 100 ms, election timeout 400–800 ms.
        public static final Timing DEFAULT =
                new Timing(Duration.ofMillis(100), Duration.ofMillis(400));

        public Timing {
            if (heartbeat.isNegative() || heartbeat.isZero()) {
                throw new IllegalArgumentException("heartbeat must be positive: " + heartbeat);
            }
            if (heartbeat.multipliedBy(2).compareTo(election) > 0) {
                throw new IllegalArgumentException(
                        "election timeout ("
                                + election
                                + ") must be at least twice the heartbeat ("
                                + heartbeat
                                + ")");
            }
        }

        /// Duration of a leader's lease, counted from the moment when its confirmation was
        /// requested. It is shorter than the time for which a follower does not vote for others.
        /// The difference allows the rates of both clocks to be off by [#CLOCK_DRIFT_PERCENT_MAX]
        /// in opposite directions (thesis §6.4.1, rule R11).
        public Duration lease() {
            // each heartbeat needs it, and the arithmetic of Duration uses BigDecimal
            return Duration.ofNanos(election.toNanos() - Math.ceilDiv(election.toNanos(), 10));
        }

        /// Maximum difference between wall clocks that count as correct, in microseconds. A
        /// follower does not acknowledge entries that are stamped further ahead of its own clock
        /// (rule R14).
        public static final long CLOCK_SKEW_MICROS_MAX = 500_000;

        /// Maximum error of a monotonic clock's rate for which leases are safe, in percent.
        public static final int CLOCK_DRIFT_PERCENT_MAX = 5;
    }

    /// Limits on memory and messages of one replica.
    ///
    /// @param messageBytes entries of one append, in bytes; a single larger entry is still sent
    /// @param inflightMessages unanswered appends to one follower
    /// @param inflightBytes unanswered appends to one follower, in bytes
    /// @param uncommittedBytes accepted but uncommitted proposals, in bytes
    /// @param cacheBytes applied entries kept in memory, in bytes
    /// @param applyBytes entries passed to the state machine in one batch, in bytes
    /// @param persistsInFlight incomplete writes to the journal
    /// @param compactEntries minimum number of entries per compaction
    /// @param retainEntries entries kept for a follower that does not answer; one that needs older
    ///   entries gets a snapshot
    public record Limits(
            int messageBytes,
            int inflightMessages,
            int inflightBytes,
            int uncommittedBytes,
            int cacheBytes,
            int applyBytes,
            int persistsInFlight,
            int compactEntries,
            int retainEntries) {
        /// More bytes in flight would overflow the queue of a link.
        private static final int INFLIGHT_SHARE_MAX = 3;

        /// Suits a node with hundreds of groups.
        public static final Limits DEFAULT =
                new Limits(256 << 10, 64, 4 << 20, 16 << 20, 1 << 20, 1 << 20, 4, 4096, 100_000);

        public Limits {
            if (messageBytes < 1
                    || inflightMessages < 1
                    || inflightBytes < 1
                    || uncommittedBytes < 1
                    || cacheBytes < 0
                    || applyBytes < 1
                    || persistsInFlight < 1
                    || compactEntries < 1
                    || retainEntries < 1) {
                throw new IllegalArgumentException("limits must be positive: " + this);
            }
        }

        /// Applied entries kept in memory although no follower lacks them, in bytes: a new leader
        /// may need them. Few, because it costs the garbage collector most to free objects that
        /// have lived for some seconds.
        int sentBytes() {
            return cacheBytes / 256;
        }

        /// The limits of a group that does the work of several (rule G11).
        Limits times(int share) {
            return new Limits(
                    messageBytes,
                    inflightMessages,
                    times(inflightBytes, Math.min(share, INFLIGHT_SHARE_MAX)),
                    times(uncommittedBytes, share),
                    times(cacheBytes, share),
                    applyBytes,
                    persistsInFlight,
                    compactEntries,
                    times(retainEntries, share));
        }

        private static int times(int limit, int share) {
            return Math.clamp((long) limit * share, 0, Integer.MAX_VALUE);
        }

        /// A copy with other limits on the length of the log.
        public Limits withLog(int nextCompactEntries, int nextRetainEntries) {
            return new Limits(
                    messageBytes,
                    inflightMessages,
                    inflightBytes,
                    uncommittedBytes,
                    cacheBytes,
                    applyBytes,
                    persistsInFlight,
                    nextCompactEntries,
                    nextRetainEntries);
        }
    }
}
