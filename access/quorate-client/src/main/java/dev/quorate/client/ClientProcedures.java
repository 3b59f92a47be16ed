package dev.quorate.client;

import dev.quorate.internal.client.core.ClientCommand;
import dev.quorate.internal.client.core.OnceOption;
import dev.quorate.message.Message;
import java.lang.reflect.Type;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Calls the procedures of the nodes with an idempotency key; see [QuorateClient#once]. Immutable.
public final class ClientProcedures {
    private final ClientCalls calls;
    private final @Nullable OnceOption idempotencyKey;

    ClientProcedures(ClientCalls calls, @Nullable OnceOption idempotencyKey) {
        this.calls = calls;
        this.idempotencyKey = idempotencyKey;
    }

    /// Runs the transaction or query that the nodes have registered for this message.
    public <R extends @Nullable Object> R call(Message<R> message) {
        Type reply = calls.replyTypeOf(message);
        return calls.decode(calls.call(commandOf(message)), reply);
    }

    /// Like [#call], without blocking.
    public <R extends @Nullable Object> CompletableFuture<R> callAsync(Message<R> message) {
        Type reply = calls.replyTypeOf(message);
        return calls.<R>callAsync(() -> commandOf(message), json -> calls.<R>decode(json, reply));
    }

    private ClientCommand commandOf(Message<?> message) {
        String[] encoded = calls.encode(message);
        // the node decides what the procedure is, so a message that says Read gets an id, too
        return ClientCommand.of(ClientCommand.Kind.WRITE, "Q.CALL", encoded[0], encoded[1])
                .once(idempotencyKey);
    }
}
