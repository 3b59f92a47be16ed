package dev.quorate.internal.node.boundary;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The loop of a watch or subscription, which waits for events and passes them to a callback of the
/// application. Stopping interrupts the wait, but not the callback, whose files an interrupt would
/// close. Thread-safe.
public final class CallbackLoop {
    private static final Logger LOG = LoggerFactory.getLogger(CallbackLoop.class);

    /// Waits for events, and handles each with [CallbackLoop#call].
    public interface Body {
        /// Runs until it is interrupted or fails.
        void run() throws InterruptedException;
    }

    private final NodeBoundary boundary;
    private final String place;
    private volatile boolean isStopped;

    // guarded by this
    private @Nullable Thread thread;
    private @Nullable CountDownLatch running;

    // used by the loop only
    private boolean hasCallbackFailed;

    /// @param place names the callback in reports
    public CallbackLoop(NodeBoundary boundary, String place) {
        this.boundary = boundary;
        this.place = place;
    }

    /// Like [#run], on a virtual thread that ends when the node stops.
    public synchronized void start(String name, Body body, Consumer<@Nullable Throwable> ended) {
        thread = Thread.ofVirtual().name(name).unstarted(() -> run(body, ended));
        Thread own = thread;
        boundary.add(this);
        own.start();
    }

    /// Runs the loop on the calling thread.
    ///
    /// @param ended receives the failure; null if the loop was stopped
    public void run(Body body, Consumer<@Nullable Throwable> ended) {
        Throwable failure = null;
        try {
            body.run();
        } catch (Throwable thrown) {
            if (hasCallbackFailed) {
                boundary.code().accept("Stopped " + place + " after an exception", thrown);
            }
            boolean isEnd =
                    isStopped
                            || thrown instanceof InterruptedException
                            || thrown instanceof CancellationException;
            failure = hasCallbackFailed || !isEnd ? thrown : null;
        }
        boundary.remove(this);
        synchronized (this) {
            thread = null;
        }
        var _ = Thread.interrupted();
        ended.accept(failure);
    }

    /// Runs the callback, and passes on its exception. An interrupt that it leaves is a failure,
    /// too.
    ///
    /// @throws InterruptedException if the loop is stopped
    public void call(Runnable callback) throws InterruptedException {
        CountDownLatch returned = new CountDownLatch(1);
        synchronized (this) {
            requireRunning();
            running = returned;
        }
        try {
            hasCallbackFailed = true;
            callback.run();
            requireNoInterrupt();
            hasCallbackFailed = false;
        } finally {
            var _ = Thread.interrupted();
            synchronized (this) {
                running = null;
            }
            returned.countDown();
        }
        requireRunning();
    }

    /// Within [#call]: fails if the callback has interrupted its thread.
    public void requireNoInterrupt() {
        if (Thread.interrupted() && !isStopped) {
            throw new IllegalStateException(place + " has left its thread interrupted");
        }
    }

    private void requireRunning() throws InterruptedException {
        if (isStopped) {
            throw new InterruptedException("the loop is stopped");
        }
    }

    /// Whether no further callback begins.
    public boolean isStopped() {
        return isStopped;
    }

    /// Stops the loop. If it has its own thread, waits for a running callback, and interrupts that
    /// after the limit.
    public void close() {
        stop();
        await(boundary.closeDeadlineNanos());
    }

    /// Stops the loop without waiting.
    public synchronized void stop() {
        isStopped = true;
        if (thread != null && running == null) {
            thread.interrupt();
        }
    }

    void await(long untilNanos) {
        Thread own;
        CountDownLatch returned;
        synchronized (this) {
            own = thread;
            returned = running;
        }
        if (own == null
                || returned == null
                || own.equals(Thread.currentThread())
                || NodeBoundary.await(returned, untilNanos)) {
            return;
        }
        LOG.warn("Interrupted {}: it still runs after close() has waited for it", place);
        own.interrupt();
        returned.countDown(); // a later close() does not wait again
    }
}
