package dev.quorate.internal.entities;

import dev.quorate.internal.entities.WaitingTask.Flow;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The waiting tasks of one class on a node, and their shares of its concurrency (rule M16).
///
/// The next task is that of the [Flow] with the fewest running attempts; equal flows take turns
/// (max-min fairness). Flows whose attempts time out share half of the concurrency, so the others
/// find a free thread at once. Not thread-safe.
final class FairTasks {
    /// Attempts that ignore their interrupt keep a thread: so many of one flow, and of the class
    /// beyond its concurrency.
    private static final int HUNG_OF_FLOW_MAX = 32;

    private static final int HUNG_OF_CLASS_MAX = 256;

    /// How long a timeout restricts its flow: longer than the default backoff.
    private static final Duration PENALTY = Duration.ofMinutes(10);

    private static final int PENALTIES_MAX = 10_000;

    /// The flow that has waited longest for its turn comes first.
    private final SequencedMap<Flow, ArrayDeque<WaitingTask>> waiting = new LinkedHashMap<>();

    private final Counts running = new Counts();

    /// Attempts whose time is over. They do not count in the concurrency.
    private final Counts hung = new Counts();

    /// The oldest first.
    private final SequencedMap<Flow, Penalty> penalties = new LinkedHashMap<>();

    /// @param endsWithSuccess whether it follows a failure, and not a timeout
    private record Penalty(long untilNanos, boolean endsWithSuccess) {}

    private static final class Counts {
        final Map<Flow, Integer> byFlow = new HashMap<>();
        int all;

        void add(Flow flow, int count) {
            byFlow.merge(flow, count, Integer::sum);
            byFlow.remove(flow, 0);
            all += count;
        }

        int of(Flow flow) {
            return byFlow.getOrDefault(flow, 0);
        }
    }

    void add(WaitingTask task) {
        tasksOf(task.flow()).addLast(task);
    }

    /// Returns a task that was taken, but could not begin.
    void putBack(WaitingTask task) {
        tasksOf(task.flow()).addFirst(task);
    }

    private ArrayDeque<WaitingTask> tasksOf(Flow flow) {
        return waiting.computeIfAbsent(flow, _ -> new ArrayDeque<>(1));
    }

    /// Why no task starts now; empty if one may.
    String obstacle(int concurrency) {
        if (hung.all - concurrency >= HUNG_OF_CLASS_MAX) {
            return "too many attempts of its class have not returned after their timeout";
        }
        return running.all < concurrency
                ? ""
                : "as many of its class run as their concurrency allows";
    }

    /// Tells why no task of a flow starts now, although others may; empty if one may.
    Function<Flow, String> obstaclesOfFlows(int concurrency) {
        int penalized =
                penalties.isEmpty()
                        ? 0
                        : running.byFlow.keySet().stream()
                                .filter(penalties::containsKey)
                                .mapToInt(running::of)
                                .sum();
        return flow -> {
            if (hung.of(flow) >= HUNG_OF_FLOW_MAX) {
                return "too many attempts of its entity or key have not returned after their"
                        + " timeout";
            }
            return 2 * penalized >= concurrency && penalties.containsKey(flow)
                    ? "entities whose tasks time out, and keys whose tasks fail, share half of the"
                            + " concurrency"
                    : "";
        };
    }

    /// Removes the next task; null if no flow that may start one has any.
    @Nullable WaitingTask poll(int concurrency) {
        Function<Flow, String> obstacles = obstaclesOfFlows(concurrency);
        Flow best = null;
        for (Flow flow : waiting.keySet()) {
            if ((best == null || running.of(flow) < running.of(best))
                    && obstacles.apply(flow).isEmpty()) {
                best = flow;
                if (running.of(flow) == 0) {
                    break;
                }
            }
        }
        if (best == null) {
            return null;
        }
        ArrayDeque<WaitingTask> own = Objects.requireNonNull(waiting.remove(best));
        if (own.size() > 1) {
            waiting.putLast(best, own);
        }
        return own.remove();
    }

    void started(Flow flow) {
        running.add(flow, 1);
    }

    void ended(Flow flow) {
        running.add(flow, -1);
    }

    /// A running attempt has timed out, and keeps its thread until [#hungEnded].
    void timedOut(Flow flow, Duration timeout, long nowNanos) {
        interrupted(flow);
        penalties.putLast(
                flow,
                new Penalty(
                        nowNanos + PENALTY.plus(timeout).toNanos(), /* endsWithSuccess= */ false));
    }

    /// Like [#timedOut], for an attempt that is not to blame.
    void interrupted(Flow flow) {
        ended(flow);
        hung.add(flow, 1);
    }

    void hungEnded(Flow flow) {
        hung.add(flow, -1);
    }

    /// A fairness key usually stands for another system, whose failures are often slow. So they
    /// restrict its flow until its next success.
    void stored(Flow flow, boolean hasFailed, long nowNanos) {
        Penalty old = penalties.get(flow);
        if (flow.hasKey() && (old == null || old.endsWithSuccess())) {
            if (hasFailed) {
                penalties.putLast(
                        flow,
                        new Penalty(nowNanos + PENALTY.toNanos(), /* endsWithSuccess= */ true));
            } else {
                penalties.remove(flow);
            }
        }
    }

    /// Forgets obsolete tickets, and penalties that have ended.
    void sweep(long nowNanos) {
        waiting.values().forEach(own -> own.removeIf(task -> task.ticket().isObsolete()));
        waiting.values().removeIf(ArrayDeque::isEmpty);
        while (penalties.size() > PENALTIES_MAX
                || (!penalties.isEmpty()
                        && penalties.firstEntry().getValue().untilNanos() - nowNanos <= 0)) {
            penalties.pollFirstEntry();
        }
    }

    boolean isIdle() {
        return running.all == 0 && hung.all == 0 && waiting.isEmpty() && penalties.isEmpty();
    }

    /// The first task of each flow.
    Stream<WaitingTask> firstOfEach() {
        return waiting.values().stream().map(ArrayDeque::element);
    }
}
