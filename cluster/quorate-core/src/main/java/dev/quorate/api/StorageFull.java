package dev.quorate.api;

import org.jspecify.annotations.Nullable;

/// The disk has no room for the state of a state machine.
///
/// Nothing is lost, and the failed call has had no effect: the same call is repeated from time to
/// time until there is room (rule R8). Meanwhile the machine still answers queries.
public final class StorageFull extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /// Creates the exception with a sentence that names the full disk.
    public StorageFull(String sentence, @Nullable Throwable cause) {
        super(sentence, cause);
    }
}
