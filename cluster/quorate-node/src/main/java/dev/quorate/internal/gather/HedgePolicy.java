package dev.quorate.internal.gather;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/// Decides when a slow request is also sent to other replicas (rule Q8). One thread owns it.
public final class HedgePolicy {
    private static final int SAMPLES = 128;
    private static final int SAMPLES_MIN = 16;
    private static final long DELAY_NANOS_MIN = 2_000_000;

    /// A hedge costs the credit of this many requests.
    private static final int REQUESTS_PER_HEDGE = 20;

    private static final int CREDIT_MAX = 16 * REQUESTS_PER_HEDGE;

    private static final class Latencies {
        final long[] nanos = new long[SAMPLES];
        long count;
        long p95Nanos = Long.MAX_VALUE;
    }

    private final Map<String, Latencies> operations = new HashMap<>();
    private int credit;

    /// Creates a policy without samples or credit.
    public HedgePolicy() {}

    /// After how long a query is hedged; [Long#MAX_VALUE] while too few are known.
    public long delayNanos(String operation) {
        Latencies known = operations.get(operation);
        return known == null ? Long.MAX_VALUE : Math.max(DELAY_NANOS_MIN, known.p95Nanos);
    }

    /// Records the duration of a complete query.
    public void completed(String operation, long nanos) {
        Latencies known = operations.computeIfAbsent(operation, _ -> new Latencies());
        known.nanos[(int) (known.count++ % SAMPLES)] = nanos;
        if (known.count % SAMPLES_MIN == 0) {
            long[] sorted = Arrays.copyOf(known.nanos, (int) Math.min(known.count, SAMPLES));
            Arrays.sort(sorted);
            known.p95Nanos = sorted[sorted.length * 95 / 100];
        }
    }

    void requested() {
        credit = Math.min(CREDIT_MAX, credit + 1);
    }

    boolean takeHedge() {
        if (credit < REQUESTS_PER_HEDGE) {
            return false;
        }
        credit -= REQUESTS_PER_HEDGE;
        return true;
    }
}
