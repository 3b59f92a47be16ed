package dev.quorate.app.systemd;

import dev.quorate.node.Lifecycle;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports a node's state to systemd: READY once it is ready, STATUS whenever the state changes,
/// WATCHDOG while the node works, STOPPING when it ends. A failed message is logged once and does
/// not affect the node.
public final class SystemdNotifier implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SystemdNotifier.class);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    // the node completes at least one turn a second, and publishes the count once a second
    private static final long STILL_NANOS_MAX = Duration.ofSeconds(5).toNanos();

    private final NotifySocket socket;
    private final Watch watch;
    private final long watchdogNanos;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final Thread thread;
    private String sentStatus = "";
    private boolean ready;
    private boolean stopping;
    private boolean failureLogged;
    private long turns = -1;
    private long turnedNanos = System.nanoTime();
    private long pingedNanos;

    /// The observed state.
    ///
    /// @param turns count that grows while the node works
    public record Watch(Supplier<Lifecycle> lifecycle, LongSupplier turns) {}

    private SystemdNotifier(NotifySocket socket, Duration watchdog, Watch watch) {
        this.socket = socket;
        this.watch = watch;
        // twice per period, as recommended by sd_watchdog_enabled(3)
        watchdogNanos = watchdog.toNanos() / 2;
        pingedNanos = System.nanoTime() - watchdogNanos;
        thread = Thread.ofPlatform().daemon().name("quorate-systemd").unstarted(this::run);
    }

    /// Starts a notifier if systemd has set NOTIFY_SOCKET; otherwise returns null.
    public static @Nullable SystemdNotifier start(Map<String, String> environment, Watch watch) {
        String address = socketIn(environment);
        if (address.isEmpty()) {
            return null;
        }
        try {
            SystemdNotifier notifier =
                    new SystemdNotifier(new NotifySocket(address), watchdog(environment), watch);
            notifier.thread.start();
            return notifier;
        } catch (IOException e) {
            LOG.warn("Notifications to systemd are disabled: {}", e.getMessage());
            return null;
        }
    }

    private static String socketIn(Map<String, String> environment) {
        return System.getProperty("os.name", "").equals("Linux")
                ? environment.getOrDefault("NOTIFY_SOCKET", "")
                : "";
    }

    /// Reports the state of a node that does not run yet, if systemd has set NOTIFY_SOCKET.
    public static void status(Map<String, String> environment, String status) {
        String address = socketIn(environment);
        if (!address.isEmpty()) {
            try {
                new NotifySocket(address).send("STATUS=" + status.replace('\n', ' ') + "\n");
            } catch (IOException e) {
                LOG.debug("Notification to systemd failed: {}", e.getMessage());
            }
        }
    }

    /// The watchdog period; zero if there is none for this process.
    private static Duration watchdog(Map<String, String> environment) {
        String process = environment.getOrDefault("WATCHDOG_PID", "");
        if (!process.isEmpty() && !process.equals(Long.toString(ProcessHandle.current().pid()))) {
            return Duration.ZERO;
        }
        try {
            long micros = Long.parseLong(environment.getOrDefault("WATCHDOG_USEC", "0"));
            return Duration.of(Math.max(0, micros), ChronoUnit.MICROS);
        } catch (ArithmeticException | NumberFormatException e) {
            LOG.warn("WATCHDOG_USEC is not a number: {}", e.getMessage());
            return Duration.ZERO;
        }
    }

    private void run() {
        try {
            do {
                report();
            } while (!closing.await(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS));
            report();
        } catch (InterruptedException e) {
            LOG.info("Notifications to systemd stopped: interrupted");
        }
    }

    private void report() {
        Lifecycle now = watch.lifecycle().get();
        StringBuilder message = new StringBuilder();
        if (!ready && (now instanceof Lifecycle.Ready)) {
            ready = true;
            message.append("READY=1\n");
        }
        boolean ends =
                now instanceof Lifecycle.Draining
                        || now instanceof Lifecycle.Stopping
                        || now instanceof Lifecycle.Stopped
                        || now instanceof Lifecycle.Removed
                        || now instanceof Lifecycle.Failed;
        if (!stopping && ends) {
            stopping = true;
            message.append("STOPPING=1\n");
        }
        String status = now.describe().replace('\n', ' ');
        if (!status.equals(sentStatus)) {
            sentStatus = status;
            message.append("STATUS=").append(status).append('\n');
        }
        if (watchdogIsDue()) {
            message.append("WATCHDOG=1\n");
        }
        if (!message.isEmpty()) {
            send(message.toString());
        }
    }

    private boolean watchdogIsDue() {
        long nowNanos = System.nanoTime();
        long counted = watch.turns().getAsLong();
        if (counted != turns) {
            turns = counted;
            turnedNanos = nowNanos;
        }
        boolean due = watchdogNanos > 0 && nowNanos - pingedNanos >= watchdogNanos;
        if (due && nowNanos - turnedNanos <= STILL_NANOS_MAX) {
            pingedNanos = nowNanos;
            return true;
        }
        return false;
    }

    private void send(String message) {
        try {
            socket.send(message);
        } catch (IOException e) {
            if (!failureLogged) {
                failureLogged = true;
                LOG.warn("Notification to systemd failed: {}", e.getMessage());
            }
        }
    }

    /// Sends the last state and stops.
    @Override
    public void close() {
        closing.countDown();
        try {
            thread.join(Duration.ofSeconds(5));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
