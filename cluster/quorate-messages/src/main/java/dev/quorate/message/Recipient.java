package dev.quorate.message;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// One entity, as a node or a client reaches it. Immutable.
///
/// A write is applied exactly once. Methods throw, or their futures fail with, a [Refusal] of the
/// handler or another [CallFailure], which says whether the write may be applied.
public interface Recipient {
    /// Sends a message, and waits for its reply.
    <R extends @Nullable Object> R ask(Message<R> message);

    /// Like [#ask], without blocking. Concurrent messages have no order.
    <R extends @Nullable Object> CompletableFuture<R> askAsync(Message<R> message);

    /// The same entity with another deadline for each message.
    Recipient withDeadline(Duration deadline);

    /// Applies a write once for all calls with the caller's own key, for a day.
    Recipient once(String idempotencyKey);
}
