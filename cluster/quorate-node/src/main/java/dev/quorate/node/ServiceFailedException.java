package dev.quorate.node;

import dev.quorate.message.FailedWriteException;
import org.jspecify.annotations.Nullable;

/// A command was executed, but has no result: `apply` threw something other than a
/// [dev.quorate.service.CommandRefused], or its answer could not be encoded or decoded. Whatever it
/// had changed until then stays changed, so a retry may apply that twice.
public final class ServiceFailedException extends FailedWriteException {
    private static final long serialVersionUID = 1L;

    ServiceFailedException(String why, @Nullable Throwable cause) {
        super(why, cause);
    }
}
