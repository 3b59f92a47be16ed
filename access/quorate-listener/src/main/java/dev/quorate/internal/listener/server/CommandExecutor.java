package dev.quorate.internal.listener.server;

import dev.quorate.internal.listener.client.ClientMemory;
import dev.quorate.internal.listener.client.ConnectionContext;
import dev.quorate.internal.listener.client.LargeReservation;
import dev.quorate.internal.listener.client.PendingAnswer;
import dev.quorate.internal.listener.client.Plan;
import dev.quorate.internal.listener.resp.Reply;
import io.netty.channel.ChannelHandlerContext;
import java.util.concurrent.Executor;
import java.util.function.Function;

/// Executes the commands of one connection that only the store has, and sends its messages. Owned
/// by the connection's event loop.
public interface CommandExecutor {
    /// For a listener without the store, whose table has no such commands.
    Factory NONE =
            (_, _, _) ->
                    (plan, _) -> {
                        throw new IllegalStateException("only the store can execute " + plan);
                    };

    /// Creates the executor of each connection.
    @FunctionalInterface
    interface Factory {
        /// Creates the executor of a session.
        ///
        /// @param loop runs a task on the event loop, and lets the connection advance after it
        /// @param reservations creates a reservation that belongs to the event loop
        CommandExecutor open(
                ConnectionContext session,
                Executor loop,
                Function<ClientMemory, LargeReservation> reservations);
    }

    /// Queues a request, and gives it its answer later.
    void add(Plan.Delegated plan, PendingAnswer request);

    /// Sends the queued commands that need not wait.
    default void start() {}

    /// Whether a [Plan.Exclusive] with this reply is tried again.
    ///
    /// @param refusedNanos the time since its first reply
    /// @param again runs later on the event loop, if the result is true
    default boolean retries(Reply reply, long refusedNanos, Runnable again) {
        return false;
    }

    /// Sends the messages of subscriptions.
    default void writeMessages(ChannelHandlerContext ctx) {}

    /// The connection has ended.
    default void end() {}
}
