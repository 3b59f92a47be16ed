package dev.quorate.admin;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/// Ports for the links of test nodes, which listen on UDP and TCP. They are below those that the
/// kernel gives to outgoing connections, and those of the other modules' tests.
public final class LinkPorts {
    /// Random, because test classes may run in processes side by side.
    private static final AtomicInteger NEXT =
            new AtomicInteger(9_200 + ThreadLocalRandom.current().nextInt(500));

    private static final int END = 10_000;

    private LinkPorts() {}

    /// A port that is free, and that this process has not returned before.
    public static int next() {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        for (int port = NEXT.getAndIncrement(); port < END; port = NEXT.getAndIncrement()) {
            try (var _ = new ServerSocket(port, 1, loopback);
                    var _ = new DatagramSocket(port, loopback)) {
                return port;
            } catch (IOException _) {
                // in use
            }
        }
        throw new IllegalStateException("no free port below " + END);
    }
}
