package dev.quorate.client;

import dev.quorate.internal.client.core.ClientCommand;
import dev.quorate.internal.client.core.OnceOption;
import dev.quorate.internal.client.resp.RespValue;
import dev.quorate.message.Message;
import dev.quorate.message.Read;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Messages that are executed in their order, in one transaction: all of them once, or none. One
/// refusal undoes all. Not thread-safe.
public final class ClientBatch {
    private final ClientCalls calls;
    private final List<String> words = new ArrayList<>();
    private final List<Type> replies = new ArrayList<>();
    private @Nullable OnceOption idempotencyKey;

    ClientBatch(ClientCalls calls) {
        this.calls = calls;
    }

    /// Applies the batch once for all batches with the caller's own key; see [QuorateClient#once].
    public ClientBatch once(String idempotencyKey) {
        this.idempotencyKey = OnceOption.of(ClientCalls.requireText(idempotencyKey));
        return this;
    }

    /// Like [#once(String)], for another time than a day.
    ///
    /// @param kept from a second to ten years. With services, a call is refused if that is more
    ///   than half an hour
    public ClientBatch once(String idempotencyKey, Duration kept) {
        this.idempotencyKey = OnceOption.of(ClientCalls.requireText(idempotencyKey), kept);
        return this;
    }

    /// Adds a message to an entity.
    public ClientBatch ask(String type, String key, Message<?> message) {
        ClientEntity entity = new ClientEntity(calls, type, key, null);
        return add(
                message instanceof Read ? entity.read(message) : entity.write(message),
                calls.replyTypeOf(message));
    }

    /// Adds a command to a service whose state is transactional.
    public ClientBatch write(ClientService<?> service, String key, Object command) {
        return add(service.at(key).write(command), service.answers());
    }

    /// Adds a query of such a service.
    public ClientBatch read(ClientService<?> service, String key, @Nullable Object query) {
        return add(service.at(key).read(query), service.answers());
    }

    private ClientBatch add(ClientCommand single, Type reply) {
        words.add(single.kind() == ClientCommand.Kind.READ ? "READ" : "WRITE");
        words.addAll(single.words().subList(1, single.words().size()));
        replies.add(reply);
        return this;
    }

    /// Executes the messages, and returns their replies. It throws as a
    /// [dev.quorate.message.Recipient] does.
    public List<@Nullable Object> commit() {
        return decoder().apply(calls.call(command()));
    }

    /// Like [#commit], without blocking.
    public CompletableFuture<List<@Nullable Object>> commitAsync() {
        return calls.callAsync(this::command, decoder());
    }

    private ClientCommand command() {
        if (replies.isEmpty()) {
            throw new IllegalArgumentException("a batch needs at least one message");
        }
        List<String> all = new ArrayList<>(List.of("Q.BATCH", Integer.toString(replies.size())));
        all.addAll(words);
        return new ClientCommand(ClientCommand.Kind.WRITE, words.get(2), all).once(idempotencyKey);
    }

    private Function<RespValue, List<@Nullable Object>> decoder() {
        List<Type> types = List.copyOf(replies);
        return reply -> {
            List<@Nullable Object> decoded = new ArrayList<>();
            for (int i = 0; i < types.size(); i++) {
                decoded.add(calls.decode(reply.at(i), types.get(i)));
            }
            return decoded;
        };
    }
}
