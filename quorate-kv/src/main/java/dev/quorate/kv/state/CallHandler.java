package dev.quorate.kv.state;

import dev.quorate.kv.command.Reply;
import dev.quorate.kv.request.RefusedException;

/// Handler of a command that the group parses itself.
///
/// @param <T> class of the command's data type, made from the [Invocation]
@FunctionalInterface
interface CallHandler<T> {
    /// Executes the command, without waiting.
    ///
    /// @throws RefusedWrite for an error of Redis, before any change; or [LimitExceeded]
    Reply run(T receiver) throws RefusedException;
}
