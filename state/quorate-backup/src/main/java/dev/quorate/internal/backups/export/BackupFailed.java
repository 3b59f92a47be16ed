package dev.quorate.internal.backups.export;

/// A backup cannot be taken, read or restored; the message names cause and remedy.
public class BackupFailed extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /// Creates the failure.
    public BackupFailed(String sentence) {
        super(sentence);
    }

    /// Creates the failure.
    public BackupFailed(String sentence, Throwable cause) {
        super(sentence, cause);
    }

    /// An operator has ended the job.
    public static final class Cancelled extends BackupFailed {
        private static final long serialVersionUID = 1L;

        /// Creates the failure.
        public Cancelled() {
            super("it was cancelled by an operator");
        }
    }
}
