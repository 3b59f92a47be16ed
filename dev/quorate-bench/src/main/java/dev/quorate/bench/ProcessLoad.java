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
    private final Port port;
    private final RedisBenchmark redisBenchmark;

    /// Differs between the runs, so that a run does not read what the last one left in the caches.
    private long seed;

    /// What the addresses are.
    enum Port {
        /// Each serves some slots.
        CLUSTER,
        /// Each serves all keys. Only [RequestMix#SET_BATCH] uses others than the first.
        PLAIN,
        /// Like [#PLAIN], and a write counts only after `WAITAOF`.
        WAITAOF
    }

    /// @param addresses `host:port` of every node that takes requests
    ProcessLoad(String system, List<String> addresses, DataSet data, Port port) {
        this.system = system;
        this.addresses = addresses;
        this.data = data;
        this.port = port;
        redisBenchmark = new RedisBenchmark(usual(), data);
    }

    @Override
    public String system() {
        return system;
    }

    private List<String> usual() {
        return port == Port.CLUSTER ? addresses : addresses.subList(0, 1);
    }

    @Override
    public boolean supports(Load load) {
        return switch (port) {
            case CLUSTER -> !load.isBatch();
            case PLAIN -> true;
            case WAITAOF -> load.isOwnLoop();
        };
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
        if (load.isBatch()) {
            try (BatchLoop loop =
                    new BatchLoop(addresses, load, port == Port.WAITAOF, data, seed++)) {
                return loop.run(settle, measured, meter);
            }
        }
        try (LoadLoop loop = connect(RequestMix.named(load.operation()), load.connections())) {
            LoadLoop.Result result =
                    loop.run(load.outstanding(), settle, measured, meter::begin, meter::end);
            return Sample.of(result, loop.lastError());
        }
    }

    /// @param connections 0 for one per node
    LoadLoop connect(RequestMix mix, int connections) throws IOException {
        return new LoadLoop(usual(), connections, port == Port.WAITAOF, mix, data, seed++);
    }
}
