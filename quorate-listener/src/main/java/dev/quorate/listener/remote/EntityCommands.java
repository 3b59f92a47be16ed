package dev.quorate.listener.remote;

import dev.quorate.listener.remote.RemoteCommand.Effect;
import dev.quorate.listener.resp.Reply;
import dev.quorate.node.Watch;
import dev.quorate.node.remote.RemoteData;
import dev.quorate.node.remote.RemoteError;
import dev.quorate.node.remote.RemoteMessage;
import dev.quorate.node.remote.WriteId;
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
    private Duration limit = RemoteArguments.TIMEOUT;
    private boolean wantsPosition;

    EntityCommands(RemoteData data, CallerRights caller, RemoteArguments arguments) {
        this.data = data;
        this.caller = caller;
        this.arguments = arguments;
    }

    RemoteCommand write() {
        RemoteMessage message = message(/* isWrite= */ true);
        options("ID", "ONCE", "TIMEOUT");
        if (id != null && idempotencyKey != null) {
            throw RemoteError.malformed("a write has ID or ONCE, not both");
        }
        return writing(() -> data.write(message, id(), idempotencyKey, limit), Reply.Bulk::new);
    }

    RemoteCommand read() {
        RemoteMessage message = message(/* isWrite= */ false);
        options("TIMEOUT", "WITHPOSITION");
        return new RemoteCommand(
                Effect.READ,
                false,
                caller,
                () ->
                        RemoteReplies.of(
                                data.read(message, limit),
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
        options("ID", "TIMEOUT");
        return writing(() -> data.batch(messages, id(), limit), RemoteReplies::bulks);
    }

    RemoteCommand call() {
        String name = arguments.text("the message's name");
        Bytes json = arguments.content("the JSON");
        options("ID", "TIMEOUT");
        return writing(() -> data.call(name, json, id(), limit), Reply.Bulk::new);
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
                isWrite);
    }

    private void options(String... allowed) {
        while (arguments.hasMore()) {
            switch (arguments.option(allowed)) {
                case "ID" ->
                        id =
                                WriteId.of(
                                        caller.user(),
                                        arguments.bytes("the id"),
                                        arguments.number("the expiry", 0));
                case "ONCE" -> idempotencyKey = arguments.text("the idempotency key");
                case "TIMEOUT" -> limit = arguments.timeout(1);
                default -> wantsPosition = true;
            }
        }
    }

    /// Every write has an id, because it is sent again if its reply finds no memory.
    private WriteId id() {
        if (id == null) {
            id = data.newId(limit);
        }
        return id;
    }

    private <T> RemoteCommand writing(
            Supplier<CompletableFuture<T>> call, Function<T, Reply> encode) {
        return new RemoteCommand(
                Effect.WRITE, false, caller, () -> RemoteReplies.of(call.get(), encode));
    }
}
