package dev.quorate.internal.kv.server;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;

/// A Redis server of one node in cluster mode, which refuses commands on several slots as this
/// store does.
public final class RedisServer implements AutoCloseable {
    private final Process process;
    private final InetSocketAddress address;

    private RedisServer(Process process, InetSocketAddress address) {
        this.process = process;
        this.address = address;
    }

    /// Starts a server on a free port and waits until it serves all slots.
    ///
    /// @param directory for its files
    public static RedisServer start(Path directory) throws IOException {
        return start(directory, /* isCluster= */ true);
    }

    /// Starts a server in cluster mode, or standalone, like the plain port.
    static RedisServer start(Path directory, boolean isCluster) throws IOException {
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        int busPort = port > 40_000 ? port - 10_000 : port + 10_000;
        String settings =
                "--bind 127.0.0.1 --save --hz 500 --cluster-enabled %s --port %d --cluster-port %d --dir %s"
                        .formatted(isCluster ? "yes" : "no", port, busPort, directory);
        RedisServer server =
                new RedisServer(
                        run("redis-server " + settings, directory.resolve("log")),
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        server.awaitSlots(isCluster);
        return server;
    }

    private static Process run(String command, Path log) {
        try {
            return new ProcessBuilder(command.split(" ", -1))
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
        } catch (IOException e) {
            throw new AssertionError("This test needs Redis: install the package redis-server", e);
        }
    }

    private void awaitSlots(boolean isCluster) throws IOException {
        boolean isReady = false;
        while (!isReady) {
            try (Client client = new Client(address)) {
                client.call("CLUSTER ADDSLOTSRANGE 0 16383");
                while (!isReady) {
                    isReady =
                            !isCluster || client.call("CLUSTER INFO").contains("cluster_state:ok");
                }
            } catch (ConnectException e) {
                if (!process.isAlive()) {
                    throw new AssertionError("redis-server has ended: see its log", e);
                }
            }
        }
    }

    public InetSocketAddress address() {
        return address;
    }

    @Override
    public void close() {
        process.destroy();
    }
}
