package dev.quorate.app.cluster;

/// A command has failed; the message explains why to its user.
public final class CommandFailure extends RuntimeException {
    /// Exit code of a failed command; standard error has the reason.
    public static final int FAILED = 1;

    private static final long serialVersionUID = 1L;

    /// @param sentence what is wrong, where, and how to fix it
    public CommandFailure(String sentence) {
        super(sentence);
    }

    /// @param sentence what is wrong, where, and how to fix it
    public CommandFailure(String sentence, Throwable cause) {
        super(sentence, cause);
    }
}
