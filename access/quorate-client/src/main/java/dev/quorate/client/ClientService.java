package dev.quorate.client;

import dev.quorate.internal.client.core.OnceOption;
import dev.quorate.internal.client.resp.RespValue;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A service whose formats are JSON, from a client. Immutable. Its methods throw as those of a
/// [dev.quorate.message.Recipient]; the reason of a refusal is a [String]. A write whose `apply`
/// has thrown ends with a [FailedWriteException].
///
/// @param <A> the answers to commands and queries
public final class ClientService<A extends @Nullable Object> {
    private final ClientCalls calls;
    private final String name;
    private final Type answers;
    private final @Nullable OnceOption idempotencyKey;

    ClientService(
            ClientCalls calls, String name, Type answers, @Nullable OnceOption idempotencyKey) {
        this.idempotencyKey = idempotencyKey;
        this.calls = calls;
        this.name = name;
        this.answers = answers;
    }

    /// The same service with another deadline for each call.
    public ClientService<A> withDeadline(Duration deadline) {
        return new ClientService<A>(calls.within(deadline), name, answers, idempotencyKey);
    }

    /// Lets [#write] apply a command once for all calls with the same key and this idempotency key,
    /// for half an hour. Later calls get the first answer; with another command they fail with
    /// `KEY_REUSED`.
    public ClientService<A> once(String idempotencyKey) {
        return new ClientService<A>(
                calls, name, answers, OnceOption.of(ClientCalls.requireText(idempotencyKey)));
    }

    /// Applies a command to the state of a key, exactly once.
    public A write(String key, Object command) {
        return answerOf(calls.call(at(key).write(command).once(idempotencyKey)));
    }

    /// Like [#write], without blocking.
    public CompletableFuture<A> writeAsync(String key, Object command) {
        return calls.<A>callAsync(
                () -> at(key).write(command).once(idempotencyKey), this::answerOf);
    }

    /// Queries the state of a key.
    ///
    /// @param query null for a service whose queries are [Void]
    public A read(String key, @Nullable Object query) {
        return answerOf(calls.call(at(key).read(query)));
    }

    /// Like [#read], without blocking.
    public CompletableFuture<A> readAsync(String key, @Nullable Object query) {
        return calls.<A>callAsync(() -> at(key).read(query), this::answerOf);
    }

    /// Like [#read], and also returns the position from which changes can be watched.
    public ClientEntity.Reading<A> readWithPosition(String key, @Nullable Object query) {
        return at(key).<A>readWithPosition(query, answers);
    }

    /// Watches a key after the position of a reading or of an earlier [ClientWatch].
    public ClientWatch watch(String key, String position, Consumer<ClientEvent> consumer) {
        return at(key).watch(position, consumer);
    }

    ClientEntity at(String key) {
        calls.decodable(answers);
        return new ClientEntity(calls.forService(), name, key, null);
    }

    Type answers() {
        return answers;
    }

    private A answerOf(RespValue json) {
        return calls.<A>decode(json, answers);
    }
}
