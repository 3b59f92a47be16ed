package dev.quorate.internal.listener.remote;

import dev.quorate.internal.listener.remote.RemoteCommand.Effect;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.remote.IdempotencyKey;
import dev.quorate.internal.remote.RemoteData;
import dev.quorate.internal.remote.RemoteError;
import dev.quorate.internal.remote.RemoteMessage;
import dev.quorate.internal.remote.WriteId;
import dev.quorate.node.Watch;
import dev.quorate.types.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Parses one command for entities, services or procedures.
final class EntityCommands {

    private final RemoteData data;
    private final CallerRights caller;
    private final RemoteArguments arguments;
    private @Nullable WriteId id;
    private @Nullable String idempotencyKey;
    private @Nullable Duration kept;
    private Duration limit = RemoteArguments.TIMEOUT;
    private boolean wantsPosition;
    private boolean wantsKey;
    private boolean yields;
    private String trace = "";

    EntityCommands(RemoteData data, CallerRights caller, RemoteArguments arguments) {
        this.data = data;
        this.caller = caller;
        this.arguments = arguments;
    }

    RemoteCommand write() {
        RemoteMessage message = message(/* isWrite= */ true);
        writeOptions();
        return writing(
                () -> data.write(message.traced(trace), id(), once(), limit), Reply.Bulk::new);
    }

    RemoteCommand read() {
        RemoteMessage message = message(/* isWrite= */ false);
        options("TIMEOUT", "WITHPOSITION", "TRACE");
        return new RemoteCommand(
                Effect.READ,
                false,
                caller,
                () ->
                        RemoteReplies.of(
                                data.read(message.traced(trace), caller.connection(), limit),
                                read -> {
                                    Reply result = new Reply.Bulk(read.result());
                                    return wantsPosition
                                            ? Reply.list(
                                                    result, RemoteReplies.position(read.position()))
                                            : result;
                                }));
    }

    RemoteCommand batch() {
        long count = arguments.number("the count", 1, RemoteData.BATCH_MAX);
        List<RemoteMessage> messages = new ArrayList<>();
        while (messages.size() < count) {
            String kind =
                    arguments.choice(
                            "the kind of message " + (messages.size() + 1), "WRITE", "READ");
            messages.add(message(kind.equals("WRITE")));
        }
        options("ID", "SERIES", "ONCE", "KEEP", "TIMEOUT", "YIELD", "TRACE");
        checkIdentity();
        return writing(
                () -> data.batch(messages, id(), once(), yields, trace, limit),
                RemoteReplies::bulks);
    }

    RemoteCommand call() {
        String name = arguments.text("the message's name");
        Bytes json = arguments.content("the JSON");
        options("ID", "SERIES", "ONCE", "KEEP", "TIMEOUT", "WITHKEY", "YIELD", "TRACE");
        checkIdentity();
        return writing(
                () -> data.call(name, json, id(), once(), yields, trace, limit),
                called -> {
                    Reply result = new Reply.Bulk(called.reply());
                    return wantsKey ? Reply.list(result, Reply.text(called.key())) : result;
                });
    }

    RemoteCommand acknowledge() {
        WriteId last =
                WriteId.of(
                        caller.user(),
                        arguments.bytes("the series"),
                        seriesNumber(),
                        /* expiresAtMicros= */ 0,
                        caller.connection());
        arguments.end();
        return writing(() -> data.acknowledge(last), _ -> Reply.OK);
    }

    private long seriesNumber() {
        return arguments.number("the number", 1, WriteId.NUMBER_MAX);
    }

    private void writeOptions() {
        options("ID", "SERIES", "ONCE", "KEEP", "TIMEOUT", "TRACE");
        checkIdentity();
    }

    private @Nullable IdempotencyKey once() {
        return idempotencyKey == null ? null : new IdempotencyKey(idempotencyKey, kept);
    }

    private void checkIdentity() {
        if (kept != null && idempotencyKey == null) {
            throw RemoteError.malformed("KEEP needs ONCE");
        }
        if (idempotencyKey != null && idempotencyKey.isEmpty()) {
            throw RemoteError.malformed("an idempotency key must not be empty");
        }
        if (id != null && id.number() == 0 && idempotencyKey != null) {
            throw RemoteError.malformed("a write has ID or ONCE, not both");
        }
    }

    private WriteId readId(boolean isInSeries) {
        if (id != null) {
            throw RemoteError.malformed("a write has ID or SERIES, not both");
        }
        return WriteId.of(
                caller.user(),
                arguments.bytes(isInSeries ? "the series" : "the id"),
                isInSeries ? seriesNumber() : 0,
                arguments.number("the expiry", 0),
                caller.connection());
    }

    RemoteCommand changes() {
        String type = arguments.text("the type");
        String key = arguments.text("the key");
        Watch.Position after = arguments.position();
        options("TIMEOUT");
        return new RemoteCommand(
                Effect.READ,
                after != null,
                caller,
                () ->
                        RemoteReplies.of(
                                data.changes(type, key, after, limit), RemoteReplies::changes));
    }

    private RemoteMessage message(boolean isWrite) {
        return new RemoteMessage(
                arguments.text("the type"),
                arguments.text("the key"),
                arguments.text("the message's name"),
                arguments.content("the JSON"),
                isWrite,
                /* trace= */ "");
    }

    private void options(String... allowed) {
        while (arguments.hasMore()) {
            switch (arguments.option(allowed)) {
                case "ID" -> id = readId(/* isInSeries= */ false);
                case "SERIES" -> id = readId(/* isInSeries= */ true);
                case "ONCE" -> idempotencyKey = arguments.text("the idempotency key");
                case "KEEP" ->
                        kept = arguments.millis("KEEP", 1_000, IdempotencyKey.KEPT_MAX.toMillis());
                case "TIMEOUT" -> limit = arguments.timeout(1);
                case "WITHKEY" -> wantsKey = true;
                case "YIELD" -> yields = true;
                case "TRACE" -> trace = arguments.text("the trace context");
                default -> wantsPosition = true;
            }
        }
    }

    /// Every write has an id, because it is sent again if its reply finds no memory.
    private WriteId id() {
        if (id == null) {
            id = data.newId(limit, caller.connection());
        }
        return id;
    }

    private <T> RemoteCommand writing(
            Supplier<CompletableFuture<T>> call, Function<T, Reply> encode) {
        return new RemoteCommand(
                Effect.WRITE, false, caller, () -> RemoteReplies.of(call.get(), encode));
    }
}
