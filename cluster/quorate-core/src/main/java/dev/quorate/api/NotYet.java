package dev.quorate.api;

/// A state machine cannot answer a query before it has applied more commands.
///
/// The query waits on the replica and is repeated whenever the group has applied commands, until
/// its deadline. So clients can wait for a change without asking again and again.
public final class NotYet extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /// Creates the exception. It carries no message and no stack trace, because it is thrown often.
    public NotYet() {
        super(null, null, false, false);
    }
}
