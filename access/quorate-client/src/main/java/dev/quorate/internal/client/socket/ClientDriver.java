package dev.quorate.internal.client.socket;

import dev.quorate.internal.client.core.ClientCore;
import dev.quorate.internal.client.core.ClientNetwork;
import dev.quorate.internal.client.core.ClientObserver;
import dev.quorate.internal.client.core.ClientSettings;
import dev.quorate.internal.client.core.ClientTime;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/// Steps a [ClientCore] under one lock: on the threads of callers, of sockets, and of a timer.
/// Thread-safe.
public final class ClientDriver {
    private static final long BACKLOG_PAUSE_NANOS = 200_000;
    private static final String CALLBACK_THREAD = "quorate-client-callback";

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition earlier = lock.newCondition();
    private final Map<Long, SocketConnection> sockets = new HashMap<>();
    private final @Nullable Supplier<SSLContext> tls;
    private final ClientCore core;
    private final ExecutorService callbacks =
            Executors.newCachedThreadPool(task -> daemon(CALLBACK_THREAD, task));
    private long wakeNanos;
    private boolean isStopped;

    private ClientDriver(
            ClientSettings settings, @Nullable Supplier<SSLContext> tls, ClientObserver observer) {
        this.tls = tls;
        core = new ClientCore(settings, new Sockets(), new SecureRandom(), now(), observer);
    }

    /// Starts the timer.
    ///
    /// @param tls null for plain connections

    public static ClientDriver start(
            ClientSettings settings, @Nullable Supplier<SSLContext> tls, ClientObserver observer) {
        ClientDriver driver = new ClientDriver(settings, tls, observer);
        daemon("quorate-client-timer", driver::runTimer).start();
        return driver;
    }

    /// The host and the port of `host:port` or `[v6]:port`, unresolved.
    ///
    /// @throws IllegalArgumentException if it is neither
    public static InetSocketAddress parse(String address) {
        int colon = address.lastIndexOf(':');
        if (colon < 1 || !address.matches("[^\\s/,@]+:[0-9]{1,5}")) {
            throw new IllegalArgumentException(
                    "an address is host:port, not \""
                            + address.replaceFirst("(?s).*@", "...@")
                            + "\"");
        }
        return InetSocketAddress.createUnresolved(
                address.substring(0, colon).replaceAll("^\\[|]$", ""),
                Integer.parseInt(address.substring(colon + 1)));
    }

    /// A thread that does not keep the JVM running.
    public static Thread daemon(String name, Runnable task) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    private static ClientTime now() {
        return new ClientTime(System.nanoTime(), System.currentTimeMillis());
    }

    /// Runs an input of the core, and returns its result.
    public <T> T get(Function<ClientCore, T> input) {
        List<T> result = new ArrayList<>(1);
        run(core -> result.add(input.apply(core)));
        return result.get(0);
    }

    /// Runs an input of the core.
    public void run(Consumer<ClientCore> input) {
        lock.lock();
        try {
            ClientTime now = now();
            long dueNanos = now.nanos() + core.step(now, () -> input.accept(core));
            if (dueNanos - wakeNanos < 0) {
                wakeNanos = dueNanos;
                earlier.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    /// For the application's code, which may block. Its threads end when they are idle.
    public Executor callbacks() {
        return callbacks;
    }

    /// Whether this thread is one of the [#callbacks].
    public static boolean isInCallback() {
        return Thread.currentThread().getName().equals(CALLBACK_THREAD);
    }

    private void runTimer() {
        lock.lock();
        try {
            while (!isStopped) {
                ClientTime now = now();
                long pauseNanos = core.step(now, () -> {});
                // a backlog of deadlines must not keep the lock from the other threads
                wakeNanos =
                        pauseNanos > 0
                                ? now.nanos() + pauseNanos
                                : System.nanoTime() + BACKLOG_PAUSE_NANOS;
                while (!isStopped && wakeNanos - System.nanoTime() > 0) {
                    var _ = earlier.awaitNanos(wakeNanos - System.nanoTime());
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            lock.unlock();
        }
    }

    /// Closes the core; the future completes when its session and its sockets are closed.
    ///
    /// @param releases see [ClientCore#close]
    public CompletableFuture<Void> close(boolean releases) {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        run(core ->
                core.close(
                        releases,
                        () -> {
                            isStopped = true;
                            earlier.signal();
                            closed.complete(null);
                        }));
        return closed;
    }

    private final class Sockets implements ClientNetwork {
        @Override
        public void connect(long id, String address) {
            SocketConnection socket =
                    new SocketConnection(
                            address,
                            tls,
                            (bytes, length) -> run(core -> core.received(id, bytes, length)),
                            (cause, isFinal) -> run(core -> core.disconnected(id, cause, isFinal)));
            sockets.put(id, socket);
            socket.start();
        }

        @Override
        public void send(long id, byte[] bytes) {
            Objects.requireNonNull(sockets.get(id)).send(bytes);
        }

        @Override
        public void close(long id) {
            SocketConnection socket = sockets.remove(id);
            if (socket != null) {
                socket.close();
            }
        }
    }
}
