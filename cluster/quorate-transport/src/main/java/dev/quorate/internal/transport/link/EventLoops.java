package dev.quorate.internal.transport.link;

import dev.quorate.internal.transport.SharedLoop;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.Future;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/// Event loops whose failure ends the node. Netty only logs an error that terminates a loop; here
/// the loop's thread also throws it.
///
/// They may have several users, each of which calls [#shutdownGracefully] once: the last one ends
/// them.
public final class EventLoops extends MultiThreadIoEventLoopGroup {
    private final AtomicBoolean stopping;
    private final AtomicInteger users = new AtomicInteger(1);

    private EventLoops(
            int count, ThreadFactory threads, IoHandlerFactory handlers, AtomicBoolean stopping) {
        super(count, watched(threads, stopping), handlers);
        this.stopping = stopping;
    }

    /// Starts event loops for sockets, each on a separate thread.
    public static EventLoops start(int count, ThreadFactory threads) {
        return start(
                count,
                threads,
                Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
    }

    /// These loops, for another user.
    public EventLoops share() {
        users.incrementAndGet();
        return this;
    }

    static EventLoops start(int count, ThreadFactory threads, IoHandlerFactory handlers) {
        return new EventLoops(count, threads, handlers, new AtomicBoolean());
    }

    private static ThreadFactory watched(ThreadFactory threads, AtomicBoolean stopping) {
        return loop ->
                threads.newThread(() -> {
                    loop.run();
                    if (!stopping.get()) {
                        throw new IllegalStateException(
                                "the event loop has ended; see the log for the cause");
                    }
                });
    }

    @Override
    protected IoEventLoop newChild(Executor executor, IoHandlerFactory handlers, Object... none) {
        return new SharedLoop(this, executor, handlers);
    }

    /// One of the loops.
    public SharedLoop loop() {
        return (SharedLoop) next();
    }

    @Override
    public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
        if (users.decrementAndGet() > 0) {
            return next().newSucceededFuture(null);
        }
        stopping.set(true);
        return super.shutdownGracefully(quietPeriod, timeout, unit);
    }
}
