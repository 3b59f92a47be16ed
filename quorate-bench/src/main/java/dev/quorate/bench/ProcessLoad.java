package dev.quorate.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.IntConsumer;

/// Applies loads to running servers of the Redis protocol.
final class ProcessLoad implements LoadTarget {
    /// Values in progress while the keys are filled: large batches, but little memory.
    private static final int FILL_BYTES = 8 << 20;

    private static final int FILL_REQUESTS_MAX = 2048;

    /// A server reads only so many requests of one connection ahead.
    private static final int FILL_CONNECTIONS = 24;

    private final String system;
    private final List<String> addresses;
    private final DataSet data;
    private final boolean waitsForAof;
    private final RedisBenchmark redisBenchmark;

    /// Differs between the runs, so that a run does not read what the last one left in the caches.
    private long seed;

    /// @param addresses `host:port` of every node that takes requests
    /// @param waitsForAof whether a write counts only after `WAITAOF`
    ProcessLoad(String system, List<String> addresses, DataSet data, boolean waitsForAof) {
        this.system = system;
        this.addresses = addresses;
        this.data = data;
        this.waitsForAof = waitsForAof;
        redisBenchmark = new RedisBenchmark(addresses, data);
    }

    @Override
    public String system() {
        return system;
    }

    @Override
    public boolean supports(Load load) {
        return load.isOwnLoop() || !waitsForAof;
    }

    @Override
    public Sample fill(UsageMeter meter, IntConsumer progress) throws IOException {
        try (LoadLoop loop = connect(RequestMix.SET, FILL_CONNECTIONS)) {
            meter.begin();
            LoadLoop.Result result =
                    loop.fill(
                            Math.min(FILL_BYTES / data.valueBytes(), FILL_REQUESTS_MAX), progress);
            meter.end();
            return Sample.of(result, loop.lastError());
        }
    }

    @Override
    public Sample run(Load load, Duration settle, Duration measured, UsageMeter meter)
            throws IOException {
        if (!load.isOwnLoop()) {
            UsageMeter.pause(settle);
            return redisBenchmark.run(load, measured, meter);
        }
        try (LoadLoop loop = connect(RequestMix.named(load.operation()), load.connections())) {
            LoadLoop.Result result =
                    loop.run(load.outstanding(), settle, measured, meter::begin, meter::end);
            return Sample.of(result, loop.lastError());
        }
    }

    /// @param connections 0 for one per node
    LoadLoop connect(RequestMix mix, int connections) throws IOException {
        return new LoadLoop(addresses, connections, waitsForAof, mix, data, seed++);
    }
}
