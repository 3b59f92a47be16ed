package dev.quorate.internal.storage;

/// An entry that is larger than a segment can hold was refused before anything was written.
public final class EntryTooLarge extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /// @param message entry, size and limit
    public EntryTooLarge(String message) {
        super(message);
    }
}
