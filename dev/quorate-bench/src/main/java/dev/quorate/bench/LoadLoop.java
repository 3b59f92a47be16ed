package dev.quorate.bench;

import dev.quorate.bench.PipelinedConnection.Request;
import dev.quorate.bench.RequestMix.Access;
import dev.quorate.types.KeySlot;
import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import org.HdrHistogram.Histogram;

/// Requests to a cluster: in a closed loop, in which each client sends its next one when the
/// previous one is answered, or at a fixed rate. Uses one thread, and sends each request to the
/// leader of its slot.
final class LoadLoop implements AutoCloseable {
    private static final int SELECT_MILLIS = 100;
    private static final Duration PROGRESS = Duration.ofSeconds(10);

    /// Reports of progress without a written key after which filling fails.
    private static final int STALLS_MAX = 12;

    /// Longest pause at a fixed rate.
    private static final long TICK_NANOS = TimeUnit.MICROSECONDS.toNanos(100);

    private static final long LATENCY_NANOS_MAX = Duration.ofMinutes(1).toNanos();

    private final Selector selector;
    private final SlotMap slots;
    private final List<PipelinedConnection> connections = new ArrayList<>();

    /// For each node, a connection for each client that has left it. A client that continues on the
    /// same node so keeps its connection.
    private final List<Deque<PipelinedConnection>> vacated = new ArrayList<>();

    private final RequestMix mix;
    private final DataSet data;
    private final int nodes;
    private final int[] turns;
    private final SplittableRandom random;
    private Histogram latency = new Histogram(LATENCY_NANOS_MAX, 3);
    private long errors;
    private String lastError = "";
    private boolean measuring;
    private boolean slotsMoved;

    /// Time between two requests at a fixed rate; 0 in a closed loop.
    private double intervalNanos;

    private double nextNanos;

    /// The next key to write while all are filled; otherwise -1.
    private int fillKey = -1;

    /// The result of a run.
    ///
    /// @param latency in nanoseconds, one value per successful request
    /// @param errors refused requests, including `MOVED`; they were sent again
    record Result(Histogram latency, long errors, double seconds) {
        double opsPerSecond() {
            return latency.getTotalCount() / seconds;
        }
    }

    /// Connects to all nodes.
    ///
    /// @param addresses `host:port` of every node
    /// @param connectionCount 0 for one per node
    /// @param waitsForAof whether a write counts only after `WAITAOF`
    LoadLoop(
            List<String> addresses,
            int connectionCount,
            boolean waitsForAof,
            RequestMix mix,
            DataSet data,
            long seed)
            throws IOException {
        this.mix = mix;
        this.data = data;
        nodes = addresses.size();
        turns = new int[nodes];
        selector = Selector.open();
        slots = SlotMap.ask(addresses);
        random = new SplittableRandom(seed);
        addresses.forEach(_ -> vacated.add(new ArrayDeque<>()));
        for (int i = 0; i < Math.max(nodes, connectionCount); i++) {
            connections.add(
                    new PipelinedConnection(
                            selector, addresses.get(i % nodes), i % nodes, waitsForAof));
        }
    }

    /// Runs the load, first without and then with measurement. Requests that are unanswered at the
    /// end do not count.
    ///
    /// @param begun runs when the measurement begins
    /// @param ended runs when it ends
    Result run(int outstanding, Duration warmUp, Duration measured, Runnable begun, Runnable ended)
            throws IOException {
        for (int client = 0; client < outstanding; client++) {
            next(System.nanoTime());
        }
        loop(System.nanoTime() + warmUp.toNanos());
        return measure(measured, begun, ended);
    }

    /// Sends requests at a fixed rate, whether or not earlier ones are answered. A request counts
    /// from the time at which it was due.
    Result runAt(double perSecond, Duration measured) throws IOException {
        intervalNanos = Duration.ofSeconds(1).toNanos() / perSecond;
        return measure(measured, () -> {}, () -> {});
    }

    /// Writes every key once, and returns when all are acknowledged.
    ///
    /// @param progress is given the number of written keys now and then
    Result fill(int outstanding, IntConsumer progress) throws IOException {
        fillKey = 0;
        measuring = true;
        long start = System.nanoTime();
        for (int client = 0; client < outstanding; client++) {
            next(start);
        }
        int stalls = 0;
        while (true) {
            long before = latency.getTotalCount();
            loop(System.nanoTime() + PROGRESS.toNanos());
            if (isFilled()) {
                return new Result(latency, errors, (System.nanoTime() - start) / 1e9);
            }
            stalls = latency.getTotalCount() == before ? stalls + 1 : 0;
            if (stalls == STALLS_MAX) {
                throw new IOException(
                        "no write succeeded for %d s. %s"
                                .formatted(PROGRESS.toSeconds() * STALLS_MAX, lastError));
            }
            progress.accept((int) latency.getTotalCount());
        }
    }

    private boolean isFilled() {
        return fillKey >= 0 && latency.getTotalCount() == data.keys();
    }

    /// The text of the last refusal; empty for none.
    String lastError() {
        return lastError;
    }

    private Result measure(Duration measured, Runnable begun, Runnable ended) throws IOException {
        latency = new Histogram(LATENCY_NANOS_MAX, 3);
        errors = 0;
        measuring = true;
        begun.run();
        long start = System.nanoTime();
        nextNanos = start;
        loop(start + measured.toNanos());
        double seconds = (System.nanoTime() - start) / 1e9;
        ended.run();
        measuring = false;
        return new Result(latency, errors, seconds);
    }

    private void loop(long untilNanos) throws IOException {
        while (System.nanoTime() - untilNanos < 0 && !isFilled()) {
            if (intervalNanos > 0) {
                sendDue();
            }
            for (PipelinedConnection connection : connections) {
                connection.flush();
            }
            if (intervalNanos == 0) {
                selector.select(SELECT_MILLIS);
            } else if (selector.selectNow() == 0) {
                LockSupport.parkNanos(TICK_NANOS);
            }
            for (SelectionKey key : selector.selectedKeys()) {
                if (key.isReadable()
                        && key.attachment() instanceof PipelinedConnection connection) {
                    connection.read(this::answered);
                }
            }
            selector.selectedKeys().clear();
            if (slotsMoved) {
                slotsMoved = false;
                slots.refresh();
            }
        }
    }

    private void sendDue() {
        for (; System.nanoTime() - (long) nextNanos >= 0; nextNanos += intervalNanos) {
            next((long) nextNanos);
        }
    }

    private void answered(PipelinedConnection connection, Request request, String error) {
        vacated.get(connection.node()).push(connection);
        if (!error.isEmpty()) {
            errors++;
            lastError = error;
            if (error.startsWith("MOVED ")) {
                slotsMoved |= slots.moved(error);
            }
            // the client retries; its latency counts from the first attempt
            send(request);
            return;
        }
        if (request.access() == Access.READ_THEN_WRITE) {
            send(new Request(request.startNanos(), request.key(), Access.WRITE));
            return;
        }
        long now = System.nanoTime();
        if (measuring) {
            latency.recordValue(Math.min(now - request.startNanos(), LATENCY_NANOS_MAX));
        }
        if (intervalNanos == 0) {
            next(now);
        }
    }

    private void next(long startNanos) {
        if (fillKey < 0) {
            send(new Request(startNanos, mix.nextKey(data, random), mix.nextAccess(random)));
        } else if (fillKey < data.keys()) {
            send(new Request(startNanos, fillKey++, Access.WRITE));
        }
    }

    private void send(Request request) {
        byte[] name = DataSet.name(request.key());
        PipelinedConnection connection = connectionTo(slots.nodeOf(KeySlot.of(name)));
        if (request.access() == Access.WRITE) {
            connection.set(request, name, data.value(random));
        } else {
            connection.get(request, name);
        }
    }

    private PipelinedConnection connectionTo(int node) {
        PipelinedConnection free = vacated.get(node).poll();
        if (free != null) {
            return free;
        }
        // connection i is one to node i mod nodes; a node's connections take turns
        int ofNode = (connections.size() - node + nodes - 1) / nodes;
        turns[node] = (turns[node] + 1) % ofNode;
        return connections.get(node + turns[node] * nodes);
    }

    @Override
    public void close() throws IOException {
        for (PipelinedConnection connection : connections) {
            connection.close();
        }
        selector.close();
    }
}
