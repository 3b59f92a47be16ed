package dev.quorate.node;

import org.jspecify.annotations.Nullable;

/// A command was executed, but has no result: `apply` threw something other than a
/// [dev.quorate.service.CommandRefused], or its answer could not be encoded or decoded. Whatever it
/// had changed until then stays changed, so a retry may apply that twice.
public final class ServiceFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ServiceFailedException(String why, @Nullable Throwable cause) {
        super(
                why
                        + "; the command may be applied, wholly or in part: read the state before a"
                        + " retry",
                cause);
    }
}
