package dev.quorate.changes;

/// The changes after a reader's position are not in the archive: they have left its retention, or
/// were never archived. A retry fails again. The reader must discard its state, and begin at
/// [ChangeFeed#ALL].
public final class ChangesGoneException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /// Creates the error.
    public ChangesGoneException(String sentence) {
        super(sentence);
    }
}
