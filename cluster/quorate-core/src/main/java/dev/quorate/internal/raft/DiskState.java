package dev.quorate.internal.raft;

/// How the journal's disk of a node keeps up (ADR 74).
public enum DiskState {
    /// Writes complete in time.
    FAST,
    /// A recent write took long: the node should take over no leadership.
    SLOW,
    /// No write completes: its leaders hand over.
    STALLED,
    /// No write has completed for seconds: the node fails its probes.
    HUNG;

    /// Election timeouts for which a slow write is remembered.
    public static final int REMEMBERED_TIMEOUTS = 25;

    /// Whether no write completes at present.
    public boolean isStalled() {
        return this == STALLED || this == HUNG;
    }
}
