package dev.quorate.api;

/// The required freshness of a read, and what it may rely on. Every answer states which guarantee
/// it fulfils ([Outcome.Served]).
public sealed interface ReadLevel {
    /// Sees every write acknowledged before the read began, whatever clocks do (thesis §6.4,
    /// ReadIndex).
    ReadLevel LINEARIZABLE = new Linearizable();

    /// Linearizable as long as the clocks run at nearly the same rate: see [Lease].
    ReadLevel LEASE = new Lease();

    /// The state that the answering replica has applied.
    ReadLevel LOCAL = new Local();

    /// Sees every write acknowledged before the read began, whatever clocks do: a quorum confirms
    /// the leader first.
    record Linearizable() implements ReadLevel {}

    /// Like [Linearizable], but the leader may rely on its lease instead of asking a quorum. This
    /// costs no message, and the answer may be stale if the rates of the nodes' monotonic clocks
    /// differ by more than the stated bound
    /// ([dev.quorate.internal.raft.RaftConfig.Timing#CLOCK_DRIFT_PERCENT_MAX]).
    record Lease() implements ReadLevel {}

    /// Any replica may answer that has applied everything older than `maxMicros`, within the
    /// difference of the nodes' wall clocks; one that has not asks the leader.
    ///
    /// @param maxMicros how old the answer may be, in microseconds
    record Bounded(long maxMicros) implements ReadLevel {
        public Bounded {
            if (maxMicros < 0) {
                throw new IllegalArgumentException("a staleness of " + maxMicros + " µs");
            }
        }
    }

    /// The state that the answering replica has applied, which may be arbitrarily old.
    record Local() implements ReadLevel {}
}
