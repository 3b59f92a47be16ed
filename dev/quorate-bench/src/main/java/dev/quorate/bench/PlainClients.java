package dev.quorate.bench;

import dev.quorate.bench.RespRequest.ReplyReader;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.Recorder;

/// Clients of the plain Redis port in a closed loop, each with a connection of its own.
final class PlainClients implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 60_000;

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Recorder latency = new Recorder(3);
    private final LongAdder errors = new LongAdder();
    private volatile boolean isClosed;

    /// Starts the clients, spread evenly over the addresses.
    PlainClients(List<String> addresses, PlainLoad load, int count) {
        for (int client = 0; client < count; client++) {
            String address = addresses.get(client % addresses.size());
            threads.execute(() -> run(address, load));
        }
    }

    private void run(String address, PlainLoad load) {
        try (Socket socket = new Socket()) {
            socket.setTcpNoDelay(true);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.connect(RespRequest.address(address), TIMEOUT_MILLIS);
            ReplyReader in = new ReplyReader(socket.getInputStream());
            long sinceNanos = System.nanoTime();
            while (!isClosed) {
                List<String> commands = load.next(ThreadLocalRandom.current());
                socket.getOutputStream()
                        .write(
                                (String.join("\r\n", commands) + "\r\n")
                                        .getBytes(StandardCharsets.US_ASCII));
                // after an error the latency counts from the first attempt
                if (succeed(in, commands.size())) {
                    long nowNanos = System.nanoTime();
                    latency.recordValue(nowNanos - sinceNanos);
                    sinceNanos = nowNanos;
                }
            }
        } catch (IOException _) {
            errors.increment();
        }
    }

    private boolean succeed(ReplyReader in, int replies) throws IOException {
        boolean isOk = true;
        for (int i = 0; i < replies; i++) {
            try {
                in.next();
            } catch (RefusedRequest _) {
                isOk = false;
                errors.increment();
            }
        }
        return isOk;
    }

    /// The requests that have ended since the last call.
    LoadLoop.Result take() {
        Histogram ended = latency.getIntervalHistogram();
        return new LoadLoop.Result(
                ended,
                errors.sumThenReset(),
                (ended.getEndTimeStamp() - ended.getStartTimeStamp()) / 1e3);
    }

    @Override
    public void close() {
        isClosed = true;
        threads.close();
    }
}
