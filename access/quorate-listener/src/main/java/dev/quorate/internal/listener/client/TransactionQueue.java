package dev.quorate.internal.listener.client;

import dev.quorate.internal.listener.request.RequestSize;
import dev.quorate.types.Bytes;

/// What a connection needs from the commands between `MULTI` and `EXEC`. Only the store has them.
/// Owned by the connection's event loop.
public interface TransactionQueue {
    /// The queue of a listener without `MULTI`.
    TransactionQueue NONE = new TransactionQueue() {};

    /// Whether `MULTI` has begun a transaction.
    default boolean isOpen() {
        return false;
    }

    /// A command with this name was refused.
    default void refused(Bytes name) {}

    /// A command was refused: `EXEC` will execute nothing.
    default void abort() {}

    /// Whether a request with this name is kept until the transaction ends.
    default boolean keeps(Bytes name) {
        return false;
    }

    /// Estimated memory of the queued commands and watched keys, with a further request.
    default long memoryBytes(RequestSize further) {
        return 0;
    }

    /// The size of the commands that the last request has executed, if that was `EXEC`.
    default RequestSize takeExecuted() {
        return RequestSize.NONE;
    }
}
