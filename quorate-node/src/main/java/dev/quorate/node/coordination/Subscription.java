package dev.quorate.node.coordination;

import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A listener that is called on a virtual thread of its own until the subscription is closed.
public final class Subscription implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Subscription.class);

    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private final Thread thread;

    /// What a subscription does until it is interrupted.
    interface Loop {
        void run() throws InterruptedException;
    }

    private Subscription(String name, Loop loop) {
        thread =
                Thread.ofVirtual()
                        .name(name)
                        .unstarted(() -> {
                            try {
                                loop.run();
                                ended.complete(null);
                            } catch (InterruptedException _) {
                                ended.complete(null);
                            } catch (RuntimeException | Error failure) {
                                LOG.error(
                                        "Subscription {} ended: its listener has failed",
                                        name,
                                        failure);
                                ended.completeExceptionally(failure);
                            }
                        });
    }

    static Subscription start(String name, Loop loop) {
        Subscription subscription = new Subscription(name, loop);
        subscription.thread.start();
        return subscription;
    }

    /// Runs an action when the subscription is closed, before its thread is interrupted.
    void onClose(Runnable action) {
        var _ = closed.thenRun(action);
    }

    /// Completes when the subscription was closed, and fails with what the listener has thrown.
    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    /// Ends the subscription. A call of the listener that is running is interrupted.
    @Override
    public void close() {
        closed.complete(null);
        thread.interrupt();
    }
}
