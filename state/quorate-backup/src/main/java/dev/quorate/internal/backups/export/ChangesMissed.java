package dev.quorate.internal.backups.export;

/// Changes were lost before they were archived, so the archive must begin again with a new backup.
public final class ChangesMissed extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /// Creates the failure.
    public ChangesMissed(String sentence) {
        super(sentence);
    }
}
