package dev.quorate.node.coordination;

import dev.quorate.internal.lock.EventFutures;
import dev.quorate.internal.node.boundary.CallbackLoop;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A listener that is called on a virtual thread of its own until the subscription is closed.
public final class Subscription implements AutoCloseable {

    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final EventFutures<Void> endedFutures = EventFutures.following(ended);
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final CallbackLoop loop;

    private Subscription(CallbackLoop loop) {
        this.loop = loop;
    }

    public static Subscription start(String name, CallbackLoop loop, CallbackLoop.Body body) {
        Subscription subscription = new Subscription(loop);
        loop.start(name, body, subscription::end);
        return subscription;
    }

    private void end(@Nullable Throwable failure) {
        if (failure == null || loop.isStopped()) {
            ended.complete(null);
        } else {
            ended.completeExceptionally(failure);
        }
    }

    /// Runs an action when the subscription is closed, before its loop stops.
    public void onClose(Runnable action) {
        var _ = closed.thenRun(action);
    }

    /// Completes when the subscription was closed, and fails with what the listener has thrown.
    public CompletableFuture<Void> ended() {
        return endedFutures.next();
    }

    /// Ends the subscription. Waits up to 10 seconds for a running call of the listener, and then
    /// interrupts it. The listener itself may call this method, which then does not wait.
    @Override
    public void close() {
        closed.complete(null);
        loop.close();
    }
}
