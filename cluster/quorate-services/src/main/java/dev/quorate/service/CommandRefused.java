package dev.quorate.service;

/// Thrown by a [ServiceState] to refuse a command or a query, such as a transfer without enough
/// money. The client gets the sentence; the state must be unchanged.
public final class CommandRefused extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /// Creates the exception. It has no stack trace: a refusal is an answer.
    ///
    /// @param sentence the reason, for the client
    public CommandRefused(String sentence) {
        super(sentence, null, false, false);
    }
}
