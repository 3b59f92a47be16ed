package dev.quorate.internal.entities;

import dev.quorate.entity.EntityException;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// The handlers of a node that have left their lanes and still run. Java cannot stop a thread, so
/// their number is limited for each class of messages (rule E13). Thread-safe.
final class DetachedCalls {
    /// Each of these takes a CPU until the node restarts.
    private static final int SPINNING_MAX = 8;

    private static final int THREADS_MAX = 256;
    private static final int LISTED_MAX = 8;

    private static final Executor THREADS =
            Executors.newCachedThreadPool(
                    Thread.ofPlatform().name("quorate-handler").daemon().factory());

    /// For so long, a call that has returned shows how long its class takes.
    private static final long RETURNED_NANOS = 5_000_000_000L;

    private final Queue<LaneCall> running = new ConcurrentLinkedQueue<>();

    /// The slowest recent call of each class of messages that has returned in time.
    private final Map<String, Returned> slowest = new ConcurrentHashMap<>();

    private record Returned(long endNanos, long tookNanos) {}

    /// Runs the last step of a detached call; a simulator delays it.
    volatile Executor endings = Runnable::run;

    /// Runs the handlers of scans, deliveries and tasks; a simulator runs them at once.
    volatile Executor threads = THREADS;

    /// Measures the time that handlers take on their lanes; a simulator has its own.
    volatile LongSupplier clock = System::nanoTime;

    void add(LaneCall call) {
        running.add(call);
    }

    void remove(LaneCall call) {
        running.remove(call);
    }

    /// Notes a call that has returned in time.
    void returned(LaneCall.Subject subject, long startNanos, long endNanos) {
        slowest.merge(
                subject.what(),
                new Returned(endNanos, endNanos - startNanos),
                (old, now) ->
                        old.tookNanos() > now.tookNanos()
                                        && endNanos - old.endNanos() < RETURNED_NANOS
                                ? old
                                : now);
    }

    /// Whether a recent call of this class has returned after a longer time than this one. A call
    /// that has waited for others may begin too late, which is no failure of its handler (rule G1).
    boolean needsLonger(LaneCall.Subject subject, long startNanos, long endNanos) {
        Returned known = slowest.get(subject.what());
        return known != null
                && startNanos - known.endNanos() < RETURNED_NANOS
                && known.tookNanos() >= endNanos - startNanos;
    }

    /// Whether a further call of this class may begin, and so may need a thread. Otherwise it must
    /// be tried again later (rule G1).
    boolean hasRoomFor(LaneCall.Subject subject) {
        int threads = 0;
        int spinning = 0;
        for (LaneCall call : running) {
            if (call.isCutShort && call.subject.equals(subject)) {
                return false;
            }
            if (call.subject.what().equals(subject.what())) {
                threads++;
                spinning += call.isCutShort && call.isSpinning() ? 1 : 0;
            }
        }
        return threads < THREADS_MAX && spinning < SPINNING_MAX;
    }

    /// Why calls without room are refused.
    static String whyFull(LaneCall.Subject subject) {
        return "the leader is busy with slow handlers for %s; try again later"
                .formatted(subject.what());
    }

    /// Why a handler fails without starting, because earlier ones hang; null if it may start.
    @Nullable EntityException refusal(LaneCall.Subject subject) {
        int threads = 0;
        int spinning = 0;
        for (LaneCall call : running) {
            boolean hangs = call.isAbandoned() && !call.isCutShort;
            if (hangs && call.subject.equals(subject)) {
                return refusal(subject, "an earlier call for this key");
            }
            if (hangs && call.subject.what().equals(subject.what())) {
                threads++;
                spinning += call.isSpinning() ? 1 : 0;
            }
        }
        return threads >= THREADS_MAX || spinning >= SPINNING_MAX
                ? refusal(subject, "each of " + threads + " calls for other keys")
                : null;
    }

    private static EntityException refusal(LaneCall.Subject subject, String calls) {
        return new EntityException(
                EntityException.Kind.HANDLER_FAILED,
                "the handler for %s is not run, because %s has not returned; see `quorate health`"
                        .formatted(subject.what(), calls));
    }

    /// Whether a call for the same key and class of messages runs.
    boolean has(LaneCall.Subject subject) {
        return !running.isEmpty()
                && running.stream().anyMatch(call -> call.subject.equals(subject));
    }

    /// Some of the calls that have exceeded their time limits.
    List<String> hung() {
        return running.stream()
                .filter(LaneCall::isAbandoned)
                .map(call -> call.subject.what() + ", " + Handlers.keyOf(call.subject.name()))
                .limit(LISTED_MAX)
                .toList();
    }
}
