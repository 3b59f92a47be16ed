package dev.quorate.bench;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.HdrHistogram.Histogram;

/// The least that a replicated write takes on this machine: its nodes force it to disk at the same
/// time, and the leader and a follower exchange messages.
///
/// @param forceUs median time to force a small write, while two others are forced
/// @param roundTripUs median round trip of a small message over a TCP connection on loopback
public record WriteFloor(double forceUs, double roundTripUs) {
    private static final int NODES = 3;
    private static final Duration MEASURED = Duration.ofSeconds(2);
    private static final int FILE_BYTES = 16 << 20;
    private static final int WRITE_BYTES = 512;
    private static final int MESSAGE_BYTES = 128;

    /// Measures both, one after the other.
    ///
    /// @param directory where the files are written
    static WriteFloor measure(Path directory) throws IOException {
        Histogram forces = new Histogram(3);
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            List<Future<Histogram>> all = new ArrayList<>();
            for (int node = 0; node < NODES; node++) {
                all.add(threads.submit(() -> forces(directory)));
            }
            for (Future<Histogram> one : all) {
                forces.add(result(one));
            }
            return new WriteFloor(median(forces), median(roundTrips(threads)));
        }
    }

    /// The sum of both.
    double us() {
        return forceUs + roundTripUs;
    }

    private static double median(Histogram nanos) {
        return nanos.getValueAtPercentile(50) / 1e3;
    }

    private static <T> T result(Future<T> done) throws IOException {
        try {
            return done.get();
        } catch (ExecutionException failure) {
            throw new IOException(failure.getCause());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    /// Like a journal: the file has its size already, so that a force writes data only.
    private static Histogram forces(Path directory) throws IOException {
        Path path = Files.createTempFile(directory, "force", ".tmp");
        Histogram nanos = new Histogram(3);
        try (FileChannel file = FileChannel.open(path, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.allocate(FILE_BYTES), 0);
            file.force(true);
            long end = System.nanoTime() + MEASURED.toNanos();
            for (int at = 0; System.nanoTime() - end < 0; at += WRITE_BYTES) {
                long start = System.nanoTime();
                file.write(ByteBuffer.allocate(WRITE_BYTES), at % FILE_BYTES);
                file.force(false);
                nanos.recordValue(System.nanoTime() - start);
            }
        } finally {
            Files.delete(path);
        }
        return nanos;
    }

    private static Histogram roundTrips(ExecutorService threads) throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Socket client = new Socket(server.getInetAddress(), server.getLocalPort());
                Socket accepted = server.accept()) {
            Callable<Histogram> measure = () -> roundTrips(client);
            Future<Histogram> measured = threads.submit(measure);
            echo(accepted);
            return result(measured);
        }
    }

    private static Histogram roundTrips(Socket socket) throws IOException {
        socket.setTcpNoDelay(true);
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] message = new byte[MESSAGE_BYTES];
        Histogram nanos = new Histogram(3);
        long end = System.nanoTime() + MEASURED.toNanos();
        while (System.nanoTime() - end < 0) {
            long start = System.nanoTime();
            socket.getOutputStream().write(message);
            in.readFully(message);
            nanos.recordValue(System.nanoTime() - start);
        }
        socket.shutdownOutput();
        return nanos;
    }

    private static void echo(Socket socket) throws IOException {
        socket.setTcpNoDelay(true);
        byte[] message = new byte[MESSAGE_BYTES];
        int length = socket.getInputStream().read(message);
        while (length >= 0) {
            socket.getOutputStream().write(message, 0, length);
            length = socket.getInputStream().read(message);
        }
    }
}
