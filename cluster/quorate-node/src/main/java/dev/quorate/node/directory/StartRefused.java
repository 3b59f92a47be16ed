package dev.quorate.node.directory;

/// The node must not start with this directory; the message gives the reason and the remedy.
public final class StartRefused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /// A refusal because of the directory's content.
    ///
    /// @param sentence the reason, for the person who starts the node
    public StartRefused(String sentence) {
        super(sentence);
    }

    /// A refusal because of a failure.
    ///
    /// @param sentence the reason, for the person who starts the node
    public StartRefused(String sentence, Throwable cause) {
        super(sentence, cause);
    }
}
