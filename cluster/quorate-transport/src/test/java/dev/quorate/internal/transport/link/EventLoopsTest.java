package dev.quorate.internal.transport.link;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.transport.SharedLoop;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.ThreadAwareExecutor;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// An event loop that ends unexpectedly reports an uncaught exception of its thread.
class EventLoopsTest {
    private final CompletableFuture<Throwable> uncaught = new CompletableFuture<>();
    private final ThreadFactory threads =
            Thread.ofPlatform()
                    .name("loop")
                    .uncaughtExceptionHandler((_, failure) -> uncaught.complete(failure))
                    .factory();

    @Test
    void endOfALoopWithAnErrorIsReported() throws Exception {
        EventLoops loops = EventLoops.start(1, threads, failing());
        loops.next().execute(() -> {});
        assertThat(uncaught.get(60, TimeUnit.SECONDS)).hasMessageContaining("has ended");
        var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    @Test
    void shutdownOfALoopIsNotReported() {
        EventLoops loops = EventLoops.start(1, threads);
        loops.next().submit(() -> {}).syncUninterruptibly();
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
        assertThat(uncaught).isNotDone();
    }

    @Test
    void socketsAreReadBetweenTasksThatFollowEachOther() throws Exception {
        AtomicInteger passes = new AtomicInteger();
        EventLoops loops = EventLoops.start(1, threads, before(passes::incrementAndGet));
        SharedLoop loop = loops.loop();
        List<Integer> passesBefore = new ArrayList<>();
        CompletableFuture<Void> done = new CompletableFuture<>();
        loop.execute(
                new Runnable() {
                    @Override
                    public void run() {
                        passesBefore.add(passes.get());
                        if (passesBefore.size() < 1000) {
                            loop.runAfterReading(this);
                        } else {
                            done.complete(null);
                        }
                    }
                });
        done.get(60, TimeUnit.SECONDS);
        assertThat(passesBefore).doesNotHaveDuplicates();
        var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    /// An event loop whose first run throws an OutOfMemoryError.
    private static IoHandlerFactory failing() {
        return before(() -> {
            throw new OutOfMemoryError("thrown by the test");
        });
    }

    /// An event loop with an action before each pass over its sockets.
    private static IoHandlerFactory before(Runnable action) {
        IoHandlerFactory real = NioIoHandler.newFactory();
        return (ThreadAwareExecutor executor) -> {
            IoHandler handler = real.newHandler(executor);
            return (IoHandler)
                    Proxy.newProxyInstance(
                            IoHandler.class.getClassLoader(),
                            new Class<?>[] {IoHandler.class},
                            (_, method, arguments) -> {
                                if (method.getName().equals("run")) {
                                    assertThat(arguments[0]).isInstanceOf(IoHandlerContext.class);
                                    action.run();
                                }
                                return method.invoke(handler, arguments);
                            });
        };
    }
}
