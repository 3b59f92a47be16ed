package dev.quorate.bench;

import dev.quorate.bench.PipelinedConnection.Request;
import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.HdrHistogram.Histogram;

/// The load [RequestMix#SET_BATCH]: each client sends a pipeline of `SET`s, and the next one when
/// all are answered. No two clients use the same key. Uses one thread.
final class BatchLoop implements AutoCloseable {
    private static final int SELECT_MILLIS = 100;
    private static final long LATENCY_NANOS_MAX = Duration.ofMinutes(1).toNanos();

    private final Selector selector = Selector.open();
    private final List<PipelinedConnection> connections = new ArrayList<>();
    private final int[] unanswered;
    private final int depth;
    private final DataSet data;
    private final SplittableRandom random;
    private final Histogram latency = new Histogram(LATENCY_NANOS_MAX, 3);
    private long errors;
    private String lastError = "";

    /// Connects the clients to the addresses in turn. Each address must serve all keys.
    ///
    /// @param waitsForAof whether a write counts only after `WAITAOF`
    BatchLoop(List<String> addresses, Load load, boolean waitsForAof, DataSet data, long seed)
            throws IOException {
        this.data = data;
        unanswered = new int[load.connections()];
        depth = load.pipeline();
        random = new SplittableRandom(seed);
        for (int client = 0; client < unanswered.length; client++) {
            int node = client % addresses.size();
            connections.add(
                    new PipelinedConnection(selector, addresses.get(node), node, waitsForAof));
        }
    }

    /// Runs the load, first without and then with measurement. A refused write is not repeated.
    Sample run(Duration settle, Duration measured, UsageMeter meter) throws IOException {
        loop(settle);
        latency.reset();
        errors = 0;
        meter.begin();
        long startNanos = System.nanoTime();
        loop(measured);
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        meter.end();
        Sample sample = Sample.of(new LoadLoop.Result(latency, errors, seconds), lastError);
        drain();
        return sample;
    }

    private void loop(Duration time) throws IOException {
        long endNanos = System.nanoTime() + time.toNanos();
        while (System.nanoTime() - endNanos < 0) {
            for (int client = 0; client < unanswered.length; client++) {
                if (unanswered[client] == 0) {
                    queueBatch(client);
                }
            }
            exchange();
        }
    }

    /// Waits for the last pipelines, which would otherwise delay the next measurement.
    private void drain() throws IOException {
        long endNanos = System.nanoTime() + LATENCY_NANOS_MAX;
        while (Arrays.stream(unanswered).sum() > 0 && System.nanoTime() - endNanos < 0) {
            exchange();
        }
    }

    private void exchange() throws IOException {
        for (PipelinedConnection connection : connections) {
            connection.flush();
        }
        selector.select(SELECT_MILLIS);
        for (SelectionKey key : selector.selectedKeys()) {
            if (key.isReadable() && key.attachment() instanceof PipelinedConnection connection) {
                connection.read((_, request, error) -> answered(request, error));
            }
        }
        selector.selectedKeys().clear();
    }

    /// A key belongs to the client whose number is its remainder.
    private void queueBatch(int client) {
        int clients = unanswered.length;
        long nowNanos = System.nanoTime();
        unanswered[client] = depth;
        for (int i = 0; i < depth; i++) {
            int key = client + clients * random.nextInt(Math.max(1, data.keys() / clients));
            connections
                    .get(client)
                    .set(
                            new Request(nowNanos, key, RequestMix.Access.WRITE),
                            DataSet.name(key),
                            data.value(random));
        }
    }

    private void answered(Request request, String error) {
        unanswered[request.key() % unanswered.length]--;
        if (error.isEmpty()) {
            latency.recordValue(
                    Math.min(System.nanoTime() - request.startNanos(), LATENCY_NANOS_MAX));
        } else {
            errors++;
            lastError = error;
        }
    }

    @Override
    public void close() throws IOException {
        for (PipelinedConnection connection : connections) {
            connection.close();
        }
        selector.close();
    }
}
