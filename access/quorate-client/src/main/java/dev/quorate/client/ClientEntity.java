package dev.quorate.client;

import dev.quorate.internal.client.core.ClientCommand;
import dev.quorate.internal.client.core.OnceOption;
import dev.quorate.internal.client.resp.RespValue;
import dev.quorate.message.Message;
import dev.quorate.message.Read;
import dev.quorate.message.Recipient;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One entity, from a client. Immutable, and cheap to create. See [Recipient] for its exceptions.
public final class ClientEntity implements Recipient {
    private final ClientCalls calls;
    private final String type;
    private final String key;
    private final @Nullable OnceOption idempotencyKey;

    /// A reply, and the state that it was read from.
    ///
    /// @param position includes all changes that the reply includes: a watch continues from here
    public record Reading<R extends @Nullable Object>(R reply, String position) {}

    ClientEntity(ClientCalls calls, String type, String key, @Nullable OnceOption idempotencyKey) {
        this.calls = calls;
        this.type = ClientCalls.requireText(type);
        this.key = ClientCalls.requireText(key);
        this.idempotencyKey = idempotencyKey;
    }

    @Override
    public ClientEntity withDeadline(Duration deadline) {
        return new ClientEntity(calls.within(deadline), type, key, idempotencyKey);
    }

    @Override
    public ClientEntity once(String idempotencyKey) {
        return new ClientEntity(
                calls, type, key, OnceOption.of(ClientCalls.requireText(idempotencyKey)));
    }

    /// Like [#once(String)], for another time than a day.
    ///
    /// @param kept from a second to ten years
    public ClientEntity once(String idempotencyKey, Duration kept) {
        return new ClientEntity(
                calls, type, key, OnceOption.of(ClientCalls.requireText(idempotencyKey), kept));
    }

    @Override
    public <R extends @Nullable Object> R ask(Message<R> message) {
        Type reply = calls.replyTypeOf(message);
        return calls.decode(calls.call(commandOf(message)), reply);
    }

    @Override
    public <R extends @Nullable Object> CompletableFuture<R> askAsync(Message<R> message) {
        Type reply = calls.replyTypeOf(message);
        return calls.<R>callAsync(() -> commandOf(message), json -> calls.<R>decode(json, reply));
    }

    private ClientCommand commandOf(Message<?> message) {
        return message instanceof Read ? read(message) : write(message).once(idempotencyKey);
    }

    ClientCommand write(Object message) {
        return ClientCommand.onKey(
                ClientCommand.Kind.WRITE, "Q.WRITE", type, key, calls.encode(message));
    }

    ClientCommand read(@Nullable Object message) {
        return ClientCommand.onKey(
                ClientCommand.Kind.READ, "Q.READ", type, key, calls.encode(message));
    }

    /// Like [#ask], and also returns the position from which changes can be watched.
    public <R extends @Nullable Object> Reading<R> askWithPosition(Read<R> message) {
        return readWithPosition(message, calls.replyTypeOf(message));
    }

    <R extends @Nullable Object> Reading<R> readWithPosition(@Nullable Object message, Type reply) {
        String[] encoded = calls.encode(message);
        RespValue read =
                calls.call(
                        ClientCommand.onKey(
                                ClientCommand.Kind.READ,
                                "Q.READ",
                                type,
                                key,
                                encoded[0],
                                encoded[1],
                                "WITHPOSITION"));
        return new Reading<R>(calls.<R>decode(read.at(0), reply), read.at(1).text());
    }

    /// Watches the entity from now on.
    ///
    /// @param consumer called for one event at a time
    public ClientWatch watch(Consumer<ClientEvent> consumer) {
        RespValue now =
                calls.call(
                        ClientCommand.onKey(ClientCommand.Kind.READ, "Q.CHANGES", type, key, "$"));
        return watch(now.at(0).text(), consumer);
    }

    /// Watches the entity after the position of a [Reading] or of an earlier [ClientWatch].
    public ClientWatch watch(String position, Consumer<ClientEvent> consumer) {
        return ClientWatch.start(calls, type, key, position, consumer);
    }

    @Override
    public String toString() {
        return "entity " + type + " " + key;
    }
}
