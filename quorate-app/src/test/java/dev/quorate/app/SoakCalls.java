package dev.quorate.app;

import dev.quorate.message.CallFailure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;

/// Repeats the soak's calls as their failures advise, and records their latencies. Thread-safe.
final class SoakCalls {
    final Map<String, Integer> retries = new ConcurrentSkipListMap<>();
    private final BlockingQueue<Long> latencyNanos = new LinkedBlockingQueue<>();

    /// Makes a read, or a write with an idempotency key. No fault may cause a final failure.
    <T> T call(Supplier<T> call) {
        long beganNanos = System.nanoTime();
        while (true) {
            try {
                T reply = call.get();
                latencyNanos.add(System.nanoTime() - beganNanos);
                return reply;
            } catch (RuntimeException failure) {
                tolerate(failure);
                if (System.nanoTime() - beganNanos > SoakRun.LIMIT.toNanos()) {
                    throw new AssertionError("a call has failed for " + SoakRun.LIMIT, failure);
                }
            }
        }
    }

    /// Counts a failure that allows a retry, and throws any other.
    void tolerate(RuntimeException failure) {
        if (!(failure instanceof CallFailure known) || known.retry() == CallFailure.Retry.NEVER) {
            throw failure;
        }
        retries.merge(failure.getClass().getSimpleName(), 1, Integer::sum);
        SoakRun.print("retry after " + failure.getMessage());
    }

    /// The sorted latencies of the calls that have ended since the last time.
    List<Long> takeLatencyNanos() {
        List<Long> taken = new ArrayList<>();
        latencyNanos.drainTo(taken);
        Collections.sort(taken);
        return taken;
    }
}
