package dev.quorate.node;

/// A [Watch] cannot continue, because the next changes are not kept any more: the client was away
/// or slow for too long, or a restore or a recovery has replaced the data. Read the state, and
/// watch from there.
public final class CompactedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final long index;

    /// Creates the exception.
    ///
    /// @param index all changes after this one are kept
    public CompactedException(long index) {
        this(
                index,
                "the changes up to index "
                        + index
                        + " are not kept any more: read the state again");
    }

    private CompactedException(long index, String sentence) {
        super(sentence);
        this.index = index;
    }

    static CompactedException moved() {
        return new CompactedException(
                0, "the key has moved to another group, with another log: read the state again");
    }

    static CompactedException otherHistory() {
        return new CompactedException(
                0,
                "this position is of another cluster, or from before a restore or a recovery: read"
                        + " the state again");
    }

    /// All changes after this index are kept.
    public long index() {
        return index;
    }
}
