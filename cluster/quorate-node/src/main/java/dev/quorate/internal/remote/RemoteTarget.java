package dev.quorate.internal.remote;

import dev.quorate.api.Outcome;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.node.call.PositionedRead;
import dev.quorate.internal.service.WatchRequest;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.node.Transaction;
import dev.quorate.service.Change;
import dev.quorate.types.Bytes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// An entity type or a service, as clients use it. Thread-safe.
sealed interface RemoteTarget permits RemoteEntity, RemoteService {
    /// Decodes a write, and sends its entry.
    ///
    /// @param send gets the entry, and the time that is left
    /// @return the reply's JSON
    CompletableFuture<Bytes> write(
            RemoteMessage message,
            EntityRequest.Caller caller,
            @Nullable IdempotencyKey idempotencyKey,
            Duration limit,
            BiFunction<Bytes, Duration, CompletableFuture<Outcome>> send);

    /// The key under which the group keeps the result of a write with an idempotency key; null if
    /// the write keeps it itself.
    @Nullable SessionKey keyOf(
            RemoteMessage message, IdempotencyKey idempotencyKey, long nowMicros);

    /// A hash of a message that does not depend on the order or the spacing of its JSON.
    long digestOf(RemoteMessage message);

    /// Decodes a read, and sends it. The result is the reply's JSON.
    CompletableFuture<PositionedRead> read(
            RemoteMessage message, EntityRequest.Caller caller, Duration limit);

    /// Decodes a message. The function executes it, and gives the reply's JSON.
    Function<Transaction, Bytes> inTransaction(RemoteMessage message);

    /// The query for the changes of a key.
    Bytes changesQuery(String key, WatchRequest request);

    /// Decodes a change; null if it does not concern this target.
    @Nullable RemoteEvent eventOf(Change change);
}
