package dev.quorate.internal.storage.snapshot;

/// A stored snapshot was deleted or is damaged: fetch it again.
public final class SnapshotUnavailable extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /// @param message snapshot and problem
    public SnapshotUnavailable(String message) {
        super(message);
    }
}
