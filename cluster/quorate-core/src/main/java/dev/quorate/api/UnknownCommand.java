package dev.quorate.api;

/// A state machine received a command that its build does not support, because a newer build has
/// proposed it.
///
/// The group stops applying at this entry, reports it and skips nothing. It continues once the node
/// is started with a build that supports the command. An error result would be wrong: other
/// replicas apply the command, and this one would differ from them permanently.
public final class UnknownCommand extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /// Creates the exception with a sentence that names the unknown command.
    public UnknownCommand(String sentence) {
        super(sentence);
    }
}
