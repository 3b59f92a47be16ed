package dev.quorate.internal.kv.server;

import dev.quorate.internal.kv.handler.CommandDispatcher;
import dev.quorate.internal.kv.pubsub.Backpressure;
import dev.quorate.internal.kv.pubsub.Destination;
import dev.quorate.internal.kv.state.StepKeys;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.types.GroupId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The back-pressure of subscribers on one request. Its messages wait for room before they are
/// sent. Its reply waits until they are delivered, or for a pause if subscribers lag behind the
/// groups that it has written.
final class PublisherThrottle {
    private final CommandDispatcher dispatcher;
    private final Backpressure backpressure;
    private final List<QueuedCommand> commands;
    private final long messageBytes;
    private volatile boolean hasPublished;

    PublisherThrottle(CommandDispatcher dispatcher, List<QueuedCommand> commands) {
        this.dispatcher = dispatcher;
        this.commands = commands;
        backpressure = dispatcher.clients().pubSub().backpressure();
        long bytes = 0;
        for (QueuedCommand command : commands) {
            bytes += command.isWrite() ? Destination.bytesOf(command.plan().step()) : 0;
        }
        messageBytes = bytes;
    }

    /// Calls `send` when there is room for the messages.
    CompletableFuture<Reply> admit(Supplier<CompletableFuture<Reply>> send) {
        return messageBytes == 0
                ? send.get()
                : backpressure.admit(messageBytes).thenCompose(_ -> send.get());
    }

    /// The request has published a message. Any thread.
    void published() {
        hasPublished = true;
    }

    /// The reply has arrived. Calls `then`, on any thread, when the client may have it.
    ///
    /// @param then gets the number of receivers of each channel
    void release(Consumer<Map<Destination, Long>> then) {
        Consumer<Map<Destination, Long>> end =
                receivers -> {
                    backpressure.delivered(messageBytes);
                    then.accept(receivers);
                };
        long pauseNanos = backpressure.pauseNanos(this::writtenGroups);
        if (hasPublished) {
            var _ = delivered().thenAccept(end);
        } else if (pauseNanos > 0) {
            dispatcher.route().scheduler().after(pauseNanos, () -> end.accept(Map.of()));
        } else {
            end.accept(Map.of());
        }
    }

    private Stream<GroupId> writtenGroups() {
        List<GroupId> owners = dispatcher.view().groupOfVShard();
        return commands.stream()
                .filter(QueuedCommand::isWrite)
                .flatMap(command -> command.usedVShards().stream())
                .filter(vshard -> vshard >= 0 && vshard < owners.size())
                .map(owners::get);
    }

    private CompletableFuture<Map<Destination, Long>> delivered() {
        List<Destination> channels =
                commands.stream()
                        .flatMap(command -> StepKeys.commandsOf(command.plan().step()).stream())
                        .map(Destination::of)
                        .filter(Objects::nonNull)
                        .toList();
        return dispatcher
                .clients()
                .pubSub()
                .deliveries()
                .await(
                        commands.getFirst().plan().slot(),
                        channels,
                        dispatcher.route().spansSlots());
    }
}
