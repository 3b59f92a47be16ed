package dev.quorate.peers;

import java.io.Closeable;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// What a system needs to start.
///
/// @param directory for its data; empty
/// @param hosts for members that are processes of their own
record Setup(Path directory, int groups, List<Host> hosts) {
    static final int MEMBERS = 3;

    private static final Duration START = Duration.ofMinutes(5);
    private static final Duration POLL = Duration.ofMillis(20);

    /// Where a member runs.
    ///
    /// @param launcher the words that run a command there
    record Host(String address, List<String> launcher) {
        /// Reads the address and these words, separated by spaces.
        static Host parse(String text) {
            List<String> words = List.of(text.strip().split(" ", -1));
            return new Host(words.getFirst(), words.subList(1, words.size()));
        }
    }

    /// With all members on loopback.
    Setup(Path directory, int groups) {
        this(directory, groups, Collections.nCopies(MEMBERS, new Host("127.0.0.1", List.of())));
    }

    /// The directory of a member.
    Path member(int member) {
        return directory.resolve("n" + member);
    }

    /// Ports on loopback that are free for both TCP and UDP.
    static List<Integer> freePorts(int count) throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        List<Closeable> sockets = new ArrayList<>();
        List<Integer> ports = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                ServerSocket tcp = new ServerSocket(0, 1, loopback);
                sockets.add(tcp);
                sockets.add(new DatagramSocket(tcp.getLocalPort(), loopback));
                ports.add(tcp.getLocalPort());
            }
            return ports;
        } finally {
            for (Closeable socket : sockets) {
                socket.close();
            }
        }
    }

    /// Waits for a condition.
    ///
    /// @throws IOException if it does not hold in time
    static void await(String what, BooleanSupplier condition) throws IOException {
        long deadline = System.nanoTime() + START.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                throw new IOException(what + " took longer than " + START.toMinutes() + " minutes");
            }
            pause(POLL);
        }
    }

    /// Ends processes, and waits for them.
    static void stop(List<Process> processes) {
        processes.forEach(Process::destroy);
        processes.forEach(process -> process.onExit().join());
    }

    static void pause(Duration duration) {
        try {
            new CountDownLatch(1).await(duration.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
