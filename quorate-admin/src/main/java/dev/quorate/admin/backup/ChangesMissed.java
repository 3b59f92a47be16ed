package dev.quorate.admin.backup;

/// Changes were lost before they were archived, so the archive must begin again with a new backup.
final class ChangesMissed extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ChangesMissed(String sentence) {
        super(sentence);
    }
}
