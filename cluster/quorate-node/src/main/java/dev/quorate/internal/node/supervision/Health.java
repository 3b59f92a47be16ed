package dev.quorate.internal.node.supervision;

import dev.quorate.internal.lock.EventFutures;
import dev.quorate.node.Lifecycle;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/// Derives a node's lifecycle state, and completes the futures for readiness and end. Thread-safe.
public final class Health {
    private final LifecycleTrack lifecycle = new LifecycleTrack();
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private volatile boolean isRegistered;
    private volatile boolean wasReady;
    private final CompletableFuture<Lifecycle> ended = new CompletableFuture<>();
    private final EventFutures<Lifecycle> endedFutures = EventFutures.following(ended);
    private final AtomicReference<Runnable> onFailure = new AtomicReference<>(() -> {});

    public Lifecycle lifecycle() {
        return lifecycle.state();
    }

    public boolean move(Lifecycle next) {
        return lifecycle.move(next);
    }

    /// Completes when the node has been ready, and its start is registered.
    public CompletableFuture<Void> ready() {
        return ready;
    }

    /// Completes when the node has failed or stopped.
    public CompletableFuture<Lifecycle> ended() {
        return ended;
    }

    /// Like [#ended], for an application, which may poll or cancel it.
    public CompletableFuture<Lifecycle> endedForCaller() {
        return endedFutures.next();
    }

    /// Sets the action to run, on its own thread, when the node fails.
    public void onFailure(Runnable action) {
        onFailure.set(action);
    }

    /// Updates the lifecycle. Called by the reactor.
    ///
    /// @param trouble why the node cannot serve all its groups; empty if it can
    /// @param nodes number of nodes in the cluster, as far as this node has replayed group 0
    public void update(String trouble, int nodes) {
        if (trouble.isEmpty()) {
            if (lifecycle.move(new Lifecycle.Ready(nodes))) {
                wasReady = true;
            }
        } else if (lifecycle.state() instanceof Lifecycle.Joining) {
            lifecycle.move(new Lifecycle.Joining(nodes));
        } else if (lifecycle.state().serving()) {
            lifecycle.move(new Lifecycle.Degraded(trouble));
        }
        if (wasReady && isRegistered) {
            ready.complete(null);
        }
    }

    /// Records that this node has applied the entry that registers its start, and so all that group
    /// 0 had committed before the start. Takes effect with the next [#update].
    public void registered() {
        isRegistered = true;
    }

    /// Ends the node after a failure: a partly working node could harm the cluster.
    public void failed(String reason) {
        Lifecycle failed = new Lifecycle.Failed(reason);
        if (lifecycle.move(failed)) {
            ready.completeExceptionally(
                    new IllegalStateException("the node has failed: " + reason));
            Thread.ofPlatform()
                    .name("quorate-failed")
                    .start(() -> {
                        onFailure.get().run();
                        ended.complete(failed);
                    });
        }
    }

    /// Records an orderly stop.
    public void stopped() {
        end(new Lifecycle.Stopped(), "the node has stopped");
    }

    /// Records an orderly stop after the node was removed from its cluster.
    public void removed(String why) {
        end(new Lifecycle.Removed(why), "the node was removed from its cluster: " + why);
    }

    private void end(Lifecycle last, String sentence) {
        lifecycle.move(last);
        ready.completeExceptionally(new IllegalStateException(sentence));
        ended.complete(last);
    }

    /// Why the node refuses requests; empty while it accepts them.
    public String whyClosed() {
        return switch (lifecycle.state()) {
            case Lifecycle.Starting _,
                    Lifecycle.Restarting _,
                    Lifecycle.Bootstrapping _,
                    Lifecycle.Joining _,
                    Lifecycle.Ready _,
                    Lifecycle.Degraded _,
                    Lifecycle.Draining _ ->
                    "";
            case Lifecycle.Stopping _ -> "this node is stopping";
            case Lifecycle.Stopped _ -> "this node has stopped";
            case Lifecycle.Removed(String why) -> "this node was removed from its cluster: " + why;
            case Lifecycle.Failed(String reason) -> "this node has failed: " + reason;
        };
    }
}
