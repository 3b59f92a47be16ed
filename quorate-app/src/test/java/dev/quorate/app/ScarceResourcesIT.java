package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.FreePorts;
import dev.quorate.app.cluster.JavaCommand;
import dev.quorate.app.cluster.NodeProcess;
import dev.quorate.node.Founders;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/// A node with few file descriptors and little memory serves requests despite many or slow clients.
@EnabledOnOs(OS.LINUX)
@Tag("full")
class ScarceResourcesIT {
    private static final Duration STOPPED = Duration.ofMinutes(1);
    private static final int VALUE_BYTES = 700_000;

    @TempDir private Path directory;
    private final List<Socket> sockets = new ArrayList<>();
    private int port;
    private Process node;

    @BeforeEach
    void prepare() throws IOException {
        port = new FreePorts(new Random()).any();
        Founders.Founder self =
                new Founders.Founder(directory, "", "127.0.0.1:" + port, "", Map.of());
        Founders.prepare(new Founders.Plan(List.of(self), 4, 1, directory));
    }

    @AfterEach
    void stop() throws IOException {
        closeSockets();
        NodeProcess.stop(node.toHandle(), STOPPED);
    }

    @Test
    void clientsCannotUseTheFileDescriptorsOfTheStore() throws IOException {
        // given a node with a limit of 400 open files
        start("ulimit -n 400", "-Xmx256m");

        try (Jedis first = jedis()) {
            first.ping();

            // when 600 more clients connect
            for (int i = 0; i < 600; i++) {
                connect();
            }

            // then the store still writes its files
            write(first, "a");
        }
        closeSockets();
        try (Jedis next = jedis()) {
            write(next, "b");
        }

        // and reads them after a restart
        NodeProcess.stop(node.toHandle(), STOPPED);
        start("ulimit -n 400", "-Xmx256m");
        try (Jedis jedis = jedis()) {
            assertThat(jedis.strlen("a99")).isEqualTo(VALUE_BYTES);
            write(jedis, "c");
        }
    }

    @Test
    void unreadRepliesDoNotExhaustTheMemory() throws IOException {
        start("true", "-Xmx256m");
        try (Jedis jedis = jedis()) {
            write(jedis, "a");
        }
        byte[] pipeline =
                "*2\r\n$3\r\nGET\r\n$2\r\na1\r\n".repeat(500).getBytes(StandardCharsets.US_ASCII);
        for (int i = 0; i < 100; i++) {
            connect().getOutputStream().write(pipeline);
        }
        try (Jedis jedis = jedis()) {
            for (int i = 0; i < 100; i++) {
                assertThat(jedis.get("a" + i)).hasSize(VALUE_BYTES);
            }
        }
        assertThat(node.isAlive()).isTrue();
    }

    private void start(String before, String heap) throws IOException {
        List<String> command = new ArrayList<>(List.of("bash", "-c", before + "; exec \"$@\"", ""));
        command.addAll(JavaCommand.of("start", "--quiet", "--dir", directory.toString()));
        command.replaceAll(option -> option.startsWith("-Xmx") ? heap : option);
        node =
                new ProcessBuilder(command)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(directory.resolve("node.err").toFile())
                        .start();
        await("the node answers")
                .atMost(Clusters.READY)
                .ignoreExceptions()
                .until(() -> {
                    try (Jedis jedis = jedis()) {
                        return jedis.ping().equals("PONG");
                    }
                });
    }

    /// Writes more than RocksDB keeps in memory.
    private static void write(Jedis jedis, String prefix) {
        for (int i = 0; i < 100; i++) {
            assertThat(jedis.set(prefix + i, "x".repeat(VALUE_BYTES))).isEqualTo("OK");
        }
    }

    private Jedis jedis() {
        return new Jedis("127.0.0.1", port, 30_000);
    }

    private Socket connect() throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
        sockets.add(socket);
        return socket;
    }

    private void closeSockets() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        sockets.clear();
    }
}
