package dev.quorate.internal.machine;

/// A state machine has lost state that it had applied but not made durable, while the process keeps
/// running.
///
/// The machine is closed and reopened, and the lost entries are applied again from the log, as
/// after a crash. No answer was based on the state that it has now.
public final class GoneBack extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /// Creates the exception with a description of what happened.
    public GoneBack(String sentence) {
        super(sentence);
    }
}
