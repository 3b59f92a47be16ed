package dev.quorate.internal.metadata;

/// Thrown when this build cannot decode a committed entry. It must neither skip nor guess it, so
/// the node applies nothing more of group 0 and is not ready, while Raft continues.
public final class MetadataApplyStopped extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final long index;

    MetadataApplyStopped(long index, MetadataFormatException cause) {
        super(
                "metadata entry "
                        + index
                        + " cannot be applied by this build: "
                        + cause.getMessage()
                        + ". Nothing after it is applied here until the node runs a build that"
                        + " understands it",
                cause);
        this.index = index;
    }

    /// Index of the entry that could not be applied; the applied index stays before it.
    public long index() {
        return index;
    }
}
