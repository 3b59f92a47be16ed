package dev.quorate.internal.node.supervision;

import dev.quorate.internal.node.runtime.Threads;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The platform threads of one node. If one of them ends with an uncaught error, the node is
/// notified and stops, because it cannot work without it.
///
/// A thread belongs to the group of the thread that creates it, so all threads created during
/// [#start] belong to this group without being registered.
public final class NodeThreads extends ThreadGroup {
    private static final Logger LOG = LoggerFactory.getLogger(NodeThreads.class);

    /// Name prefix of all threads of a node; threads of the user's state machines lack it.
    private static final String PREFIX = "quorate-";

    private @Nullable Consumer<String> listener;
    private @Nullable String lost;

    public NodeThreads() {
        super("quorate");
    }

    /// Runs `start` on a thread of this group and waits for it.
    ///
    /// @return what it returns; what it throws is thrown here
    public <T> T start(Supplier<T> start) {
        AtomicReference<@Nullable T> started = new AtomicReference<>();
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        Thread starter =
                new Thread(
                        this,
                        () -> {
                            try {
                                started.set(start.get());
                            } catch (Throwable e) {
                                failure.set(e);
                            }
                        },
                        PREFIX + "start");
        starter.start();
        Threads.join(starter);
        switch (failure.get()) {
            case RuntimeException e -> throw e;
            case Error e -> throw e;
            case null -> {}
            case Throwable checked ->
                    throw new IllegalStateException("the node did not start: " + checked, checked);
        }
        T result = started.get();
        if (result == null) {
            throw new IllegalStateException("nothing was started");
        }
        return result;
    }

    /// Sets a listener that is called once, with the name and the error of the first thread that
    /// ended unexpectedly.
    public void onLoss(Consumer<String> onLoss) {
        String before;
        synchronized (this) {
            listener = onLoss;
            before = lost;
        }
        if (before != null) {
            onLoss.accept(before);
        }
    }

    @Override
    public void uncaughtException(Thread thread, Throwable failure) {
        if (!thread.getName().startsWith(PREFIX)) {
            super.uncaughtException(thread, failure);
            return;
        }
        LOG.error("Thread {} has failed; this node stops", thread.getName(), failure);
        String loss = "the thread " + thread.getName() + " has ended: " + failure;
        Consumer<String> notified;
        synchronized (this) {
            if (lost != null) {
                return;
            }
            lost = loss;
            notified = listener;
        }
        if (notified != null) {
            notified.accept(loss);
        }
    }
}
