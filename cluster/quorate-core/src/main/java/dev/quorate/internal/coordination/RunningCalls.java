package dev.quorate.internal.coordination;

import dev.quorate.metadata.RegistryKey;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The calls of a [Coordinator] that have steps left. A call that waits in a queue is parked until
/// that queue changes or its limit passes, so that it costs the other calls nothing.
final class RunningCalls {
    private static final Comparator<Running> BY_LIMIT =
            Comparator.<Running>comparingLong(one -> one.call.untilNanos)
                    .thenComparingLong(one -> one.call.id);

    private static final class Running {
        final PendingCall call;
        final PendingCall.Steps steps;

        /// Null unless it is parked.
        @Nullable RegistryKey queue;

        Running(PendingCall call, PendingCall.Steps steps) {
            this.call = call;
            this.steps = steps;
        }
    }

    private final CoordinationContext context;
    private final Map<Long, Running> all = new TreeMap<>();
    private final TreeMap<Long, Running> awake = new TreeMap<>();
    private final NavigableSet<Running> parked = new TreeSet<>(BY_LIMIT);
    private final Map<RegistryKey, Set<Running>> parkedByQueue = new TreeMap<>();

    RunningCalls(CoordinationContext context) {
        this.context = context;
    }

    void add(PendingCall call, PendingCall.Steps steps) {
        Running running = new Running(call, steps);
        all.put(call.id, running);
        awake.put(call.id, running);
    }

    /// Whether a scope has a call beside this one.
    boolean hasOthersLike(PendingCall call) {
        return all.values().stream()
                .anyMatch(other -> other.call.scope == call.scope && other.call.id != call.id);
    }

    /// Fails a call, if it runs. Its steps then clean up.
    void fail(long id, CallResult.Refused cause) {
        Running running = all.get(id);
        if (running != null) {
            running.call.fail(cause);
            resume(running);
            context.wake();
        }
    }

    /// Fails all calls of a scope.
    void fail(CoordinationCall.Scope scope, CallResult.Refused cause) {
        for (Running running : all.values()) {
            if (running.call.scope == scope) {
                running.call.fail(cause);
                resume(running);
            }
        }
    }

    /// Lets the calls that wait in a queue take their next step.
    void queueChanged(RegistryKey queue) {
        Collection<Running> waiting = parkedByQueue.remove(queue);
        if (waiting != null) {
            waiting.forEach(this::resume);
        }
    }

    private void resume(Running running) {
        if (running.queue != null) {
            parkedByQueue.computeIfPresent(
                    running.queue,
                    (_, rest) -> rest.remove(running) && rest.isEmpty() ? null : rest);
            parked.remove(running);
            running.queue = null;
            awake.put(running.call.id, running);
        }
    }

    /// Advances the calls that are not parked, in the order of their start.
    void advance() {
        while (!parked.isEmpty() && context.isDue(parked.first().call.untilNanos)) {
            resume(parked.first());
        }
        // a step may resume other calls
        for (var next = awake.firstEntry(); next != null; next = awake.higherEntry(next.getKey())) {
            Running running = next.getValue();
            if (running.steps.advance()) {
                all.remove(running.call.id);
                awake.remove(running.call.id);
                continue;
            }
            RegistryKey queue = running.steps.awaitedQueue();
            if (queue != null) {
                running.queue = queue;
                awake.remove(running.call.id);
                parked.add(running);
                parkedByQueue.computeIfAbsent(queue, _ -> new TreeSet<>(BY_LIMIT)).add(running);
            }
        }
    }
}
