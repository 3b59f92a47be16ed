package dev.quorate.internal.node.call;

import dev.quorate.internal.observation.ObservedCall;
import dev.quorate.internal.observation.ObservedCall.Work;
import dev.quorate.internal.observation.TraceText;
import dev.quorate.internal.types.ClusterFeature;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Reports the work of an application on one node: to its Micrometer registry, and to the slow log.
/// Thread-safe.
public final class CallObserver {
    /// For code outside a node.
    public static final CallObserver NONE = new CallObserver(Duration.ofDays(1), 0, () -> 0);

    /// In the place of a time that a run has waited.
    public static final long UNKNOWN = -1;

    private final long slowNanos;
    private final int slowMax;
    private final IntSupplier clusterVersion;
    private final ArrayDeque<SlowRun> slow = new ArrayDeque<>();
    private volatile ObservationRegistry registry = ObservationRegistry.NOOP;

    /// What the application's code runs for.
    ///
    /// @param type of the entity; empty for none
    /// @param key of the entity, or the first one of a transaction; only the slow log has it
    /// @param trace the [TraceText] that has arrived with it
    public record Subject(
            Work work, String type, String message, Supplier<String> key, String trace) {}

    /// An entry of the slow log.
    ///
    /// @param kind the label of a [Work]
    /// @param waitedNanos before it began, or [#UNKNOWN]
    public record SlowRun(
            Instant began,
            long nanos,
            long waitedNanos,
            String kind,
            String type,
            String message,
            String key,
            String traceId) {}

    /// @param threshold a run that takes so long enters the slow log
    /// @param slowMax the length of that log
    public CallObserver(Duration threshold, int slowMax, IntSupplier clusterVersion) {
        slowNanos = threshold.toNanos();
        this.slowMax = slowMax;
        this.clusterVersion = clusterVersion;
    }

    /// Uses a registry from now on.
    public void reportTo(ObservationRegistry next) {
        registry = next;
    }

    /// Starts an observation within that of the calling thread.
    public ObservedCall begin(Work work, String type, String message) {
        return ObservedCall.begin(registry, work, type, message, "");
    }

    /// Starts an observation within the subject's trace.
    public ObservedCall begin(Subject subject) {
        return ObservedCall.begin(
                registry, subject.work(), subject.type(), subject.message(), subject.trace());
    }

    /// What a request or a stored item may carry of a context: nothing, while a node might not read
    /// it.
    public String carried(String trace) {
        return trace.isEmpty() || ClusterFeature.TRACES.isIn(clusterVersion.getAsInt())
                ? trace
                : "";
    }

    /// Observes that a handler sends a message or starts a task.
    ///
    /// @param received the handler's own context, which a node without a tracer passes on
    /// @return the context for the item
    public String sent(String type, String message, String received) {
        ObservedCall send = begin(Work.SEND, type, message);
        send.end(null);
        return carried(send.trace().isEmpty() ? received : send.trace());
    }

    /// Runs the application's code once, within its observation.
    public <T extends @Nullable Object> T run(
            Subject subject, ObservedCall call, long waitedNanos, Supplier<T> code) {
        long beganNanos = System.nanoTime();
        try {
            return call.inScope(code);
        } finally {
            long nanos = System.nanoTime() - beganNanos;
            if (nanos >= slowNanos) {
                addSlow(subject, nanos, waitedNanos);
            }
        }
    }

    /// The same code, each of whose runs has waited since now.
    public <A, R extends @Nullable Object> Function<A, R> around(
            Subject subject, ObservedCall call, Function<A, R> code) {
        long sinceNanos = System.nanoTime();
        return argument ->
                run(subject, call, System.nanoTime() - sinceNanos, () -> code.apply(argument));
    }

    private synchronized void addSlow(Subject subject, long nanos, long waitedNanos) {
        slow.addFirst(
                new SlowRun(
                        Instant.now().minusNanos(nanos),
                        nanos,
                        waitedNanos,
                        subject.work().label(),
                        subject.type(),
                        subject.message(),
                        subject.key().get(),
                        TraceText.idOf(subject.trace())));
        if (slow.size() > slowMax) {
            slow.removeLast();
        }
    }

    /// The slow log, latest first.
    public synchronized List<SlowRun> slowRuns() {
        return List.copyOf(slow);
    }

    /// Removes the entries of the slow log, which have keys.
    public synchronized void clearSlowRuns() {
        slow.clear();
    }
}
