package dev.quorate.internal.kv.type;

import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Reply;

/// Handler of a command that the group parses itself.
///
/// @param <T> class of the command's data type, made from the [Invocation]
@FunctionalInterface
public interface CallHandler<T> {
    /// Executes the command, without waiting.
    ///
    /// @throws RefusedWrite for an error of Redis, before any change; or
    ///   [dev.quorate.internal.rows.keyspace.LimitExceeded]
    Reply run(T receiver) throws RefusedException;
}
