package dev.quorate.internal.listener.client;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;

/// Statistics per command, for `INFO commandstats`. Thread-safe.
public final class CommandStats {
    private final Map<String, Counts> byName = new ConcurrentSkipListMap<>();

    private static final class Counts {
        private final LongAdder calls = new LongAdder();
        private final LongAdder nanos = new LongAdder();
        private final LongAdder failed = new LongAdder();
    }

    /// Counts a reply.
    ///
    /// @param nanos time from the request to its answer
    public void answered(String command, long nanos, boolean failed) {
        Counts counts = byName.computeIfAbsent(command, _ -> new Counts());
        counts.calls.increment();
        counts.nanos.add(nanos);
        if (failed) {
            counts.failed.increment();
        }
    }

    public void reset() {
        byName.clear();
    }

    /// Adds one fact for each command.
    public void addTo(Map<String, Object> facts) {
        byName.forEach((name, counts) -> {
            long calls = counts.calls.sum();
            long micros = counts.nanos.sum() / 1_000;
            facts.put(
                    "cmdstat_" + name,
                    "calls=%d,usec=%d,usec_per_call=%d.%02d,rejected_calls=0,failed_calls=%d"
                            .formatted(
                                    calls,
                                    micros,
                                    micros / Math.max(1, calls),
                                    100 * micros / Math.max(1, calls) % 100,
                                    counts.failed.sum()));
        });
    }
}
