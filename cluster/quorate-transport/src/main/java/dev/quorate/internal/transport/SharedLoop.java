package dev.quorate.internal.transport;

import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;

/// An event loop for sockets that also runs other short tasks, one after each pass over the
/// sockets.
///
/// Ordinary tasks ([#execute]) run until there are none or a second has passed: if each one is
/// followed by the next, the sockets are not read meanwhile.
public final class SharedLoop extends SingleThreadIoEventLoop {
    private final Queue<Runnable> afterReading = new ConcurrentLinkedQueue<>();

    /// For the other packages of this module.
    public SharedLoop(IoEventLoopGroup group, Executor executor, IoHandlerFactory handlers) {
        super(group, executor, handlers);
    }

    /// Runs a task after the next pass over the sockets; has no effect when the loop has ended. The
    /// loop must have been started, by [#execute] or with a socket. Any thread.
    ///
    /// @param task must not throw
    public void runAfterReading(Runnable task) {
        afterReading.add(task);
        wakeup(inEventLoop());
    }

    @Override
    protected int runIo() {
        int handled = super.runIo();
        Runnable task = afterReading.poll();
        if (task != null) {
            task.run();
        }
        return handled;
    }

    /// Whether the next pass over the sockets must not wait for them.
    @Override
    protected boolean hasTasks() {
        return super.hasTasks() || !afterReading.isEmpty();
    }
}
