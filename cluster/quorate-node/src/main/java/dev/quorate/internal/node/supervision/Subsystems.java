package dev.quorate.internal.node.supervision;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Registry of a node's running subsystems. A subsystem is registered after it has started, and
/// only while all its dependencies are running, so the registration order is an order of
/// dependency. Subsystems stop in reverse order, each within its own time limit. One that exceeds
/// its limit is abandoned and logged, because the later ones matter more (the journal is among the
/// last).
///
/// Thread-safe.
public final class Subsystems {
    private static final Logger LOG = LoggerFactory.getLogger(Subsystems.class);

    private final List<Subsystem> running = new ArrayList<>();
    private boolean stopped;

    /// State of one subsystem.
    ///
    /// @param trouble why it does not work; empty if it does
    public record State(String name, String trouble) {}

    /// A subsystem that failed to stop.
    public record Misstop(String name, String cause) {}

    /// Registers a subsystem that has started.
    ///
    /// @throws IllegalStateException if its name is taken, a dependency is not running, or all
    ///   subsystems were stopped; it is then not registered, and the caller must stop it
    public synchronized void started(Subsystem part) {
        if (stopped) {
            throw new IllegalStateException(part.name() + " was started after the node's stop");
        }
        if (find(part.name()) != null) {
            throw new IllegalStateException(part.name() + " is running already");
        }
        for (String need : part.needs()) {
            if (find(need) == null) {
                throw new IllegalStateException(
                        part.name() + " needs " + need + ", which is not running");
            }
        }
        running.add(part);
    }

    /// Replaces a running subsystem's entry, including the action that stops it.
    ///
    /// @throws IllegalStateException if no subsystem of that name is running
    public synchronized void handedOver(Subsystem part) {
        Subsystem before = find(part.name());
        if (before == null) {
            throw new IllegalStateException(part.name() + " is not running");
        }
        running.set(running.indexOf(before), part);
    }

    /// Stops one subsystem out of order; no running subsystem may depend on it.
    ///
    /// @throws IllegalStateException if one does
    public void stop(String name) {
        Subsystem part;
        synchronized (this) {
            part = find(name);
            if (part == null) {
                return;
            }
            for (Subsystem other : running) {
                if (other.needs().contains(name)) {
                    throw new IllegalStateException(other.name() + " needs " + name);
                }
            }
            running.remove(part);
        }
        var _ = stop(part);
    }

    /// Stops all subsystems, the last started first.
    ///
    /// @return those that failed to stop, or exceeded their time limit
    public List<Misstop> stopAll() {
        List<Misstop> bad = new ArrayList<>();
        for (Subsystem part = next(); part != null; part = next()) {
            Misstop misstop = stop(part);
            if (misstop != null) {
                bad.add(misstop);
            }
        }
        return bad;
    }

    private synchronized @Nullable Subsystem next() {
        stopped = true;
        return running.isEmpty() ? null : running.removeLast();
    }

    /// Stops a subsystem on a separate thread, so that a hanging one blocks the others only for its
    /// time limit.
    private static @Nullable Misstop stop(Subsystem part) {
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        Thread stopping =
                Thread.ofPlatform()
                        .name("quorate-stop-" + part.name())
                        .daemon()
                        .start(() -> {
                            try {
                                part.stop().run();
                            } catch (RuntimeException | Error e) {
                                failure.set(e);
                            }
                        });
        boolean ended = joined(stopping, part.stopWithin());
        Throwable failed = failure.get();
        if (!ended) {
            StringBuilder where = new StringBuilder();
            for (StackTraceElement frame : stopping.getStackTrace()) {
                where.append("\n    at ").append(frame);
            }
            LOG.error(
                    "Subsystem {} did not stop within {} and is abandoned{}",
                    part.name(),
                    part.stopWithin(),
                    where);
            return new Misstop(part.name(), "did not stop within " + part.stopWithin());
        }
        if (failed != null) {
            LOG.error("Subsystem {} failed while stopping", part.name(), failed);
            return new Misstop(part.name(), failed.toString());
        }
        return null;
    }

    /// Waits for a thread without being interrupted; restores the interrupt flag of the caller.
    private static boolean joined(Thread thread, Duration limit) {
        long untilNanos = System.nanoTime() + limit.toNanos();
        boolean interrupted = false;
        boolean ended = false;
        while (!ended && untilNanos - System.nanoTime() > 0) {
            try {
                ended = thread.join(Duration.ofNanos(untilNanos - System.nanoTime()));
            } catch (InterruptedException _) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return ended || !thread.isAlive();
    }

    /// The state of every subsystem, in the order in which they started.
    public synchronized List<State> states() {
        return running.stream().map(part -> new State(part.name(), part.trouble().get())).toList();
    }

    /// The problem of the first subsystem that has one; empty if none has.
    public String trouble() {
        for (State state : states()) {
            if (!state.trouble().isEmpty()) {
                return state.name() + ": " + state.trouble();
            }
        }
        return "";
    }

    private @Nullable Subsystem find(String name) {
        for (Subsystem part : running) {
            if (part.name().equals(name)) {
                return part;
            }
        }
        return null;
    }
}
