package dev.quorate.internal.raft;

/// A violation of an invariant of the consensus algorithm. The replica must halt: continuing could
/// spread the damage, and an automatic repair would hide it.
public final class InvariantBroken extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /// @param dump the invariant, and the replica's state
    public InvariantBroken(String dump) {
        super(dump);
    }
}
