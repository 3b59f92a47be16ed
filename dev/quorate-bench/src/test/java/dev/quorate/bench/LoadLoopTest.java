package dev.quorate.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.bench.PipelinedConnection.Request;
import dev.quorate.bench.RequestMix.Access;
import dev.quorate.bench.RespRequest.ReplyReader;
import dev.quorate.internal.client.resp.RespValue;
import dev.quorate.types.KeySlot;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.Selector;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/// The load follows the cluster, counts what was acknowledged and nothing else.
class LoadLoopTest {
    private static final Duration SHORT = Duration.ofMillis(200);
    private static final DataSet DATA = new DataSet(500, 16);

    /// Two nodes of which the first moves everything to the second.
    private static final class Nodes implements AutoCloseable {
        private final ServerSocket first = open();
        private final ServerSocket second = open();
        private volatile ServerSocket owner = first;
        private final AtomicInteger written = new AtomicInteger();
        private final Set<String> keys = ConcurrentHashMap.newKeySet();
        private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

        private static ServerSocket open() {
            try {
                return new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        }

        List<String> start() {
            String there = "127.0.0.1:" + second.getLocalPort();
            threads.execute(() -> serve(first, "-MOVED %d " + there + "\r\n", false));
            threads.execute(() -> serve(second, "+OK\r\n", true));
            return List.of("127.0.0.1:" + first.getLocalPort(), there);
        }

        private void serve(ServerSocket node, String answer, boolean counts) {
            try {
                while (true) {
                    Socket client = node.accept();
                    threads.execute(() -> answer(client, answer, counts));
                }
            } catch (IOException e) {
                // closed: the test is over
            }
        }

        private void answer(Socket client, String answer, boolean counts) {
            try (client) {
                var in =
                        new BufferedReader(
                                new InputStreamReader(
                                        client.getInputStream(), StandardCharsets.US_ASCII));
                OutputStream out = client.getOutputStream();
                for (String line = in.readLine(); line != null; line = in.readLine()) {
                    String reply = "";
                    if (line.equals("CLUSTER SLOTS")) {
                        reply = slots();
                    } else if (line.startsWith("key:")) {
                        int slot = KeySlot.of(line.getBytes(StandardCharsets.US_ASCII));
                        written.addAndGet(counts ? 1 : 0);
                        if (counts) {
                            keys.add(line);
                        }
                        reply = answer.formatted(slot);
                        owner = second;
                    }
                    out.write(reply.getBytes(StandardCharsets.US_ASCII));
                }
            } catch (IOException e) {
                // the load hung up
            }
        }

        private String slots() {
            String port = ":" + owner.getLocalPort() + "\r\n";
            return "*1\r\n*3\r\n:0\r\n:16383\r\n*3\r\n$9\r\n127.0.0.1\r\n" + port + "$2\r\nid\r\n";
        }

        @Override
        public void close() throws IOException {
            first.close();
            second.close();
            threads.close();
        }
    }

    @Test
    void movedWritesGoToWhereTheyBelongAndCountOnce() throws IOException {
        try (Nodes nodes = new Nodes();
                LoadLoop loop = new LoadLoop(nodes.start(), 6, false, RequestMix.SET, DATA, 1)) {
            AtomicInteger looks = new AtomicInteger();
            LoadLoop.Result result =
                    loop.run(4, SHORT, SHORT, looks::incrementAndGet, looks::incrementAndGet);

            assertThat(looks).hasValue(2);
            assertThat(result.latency().getTotalCount())
                    .isPositive()
                    .isLessThanOrEqualTo(nodes.written.get());
            assertThat(result.opsPerSecond()).isPositive();
            // the first MOVED told the load to read the map again
            assertThat(result.errors()).isZero();
        }
    }

    @Test
    void aFixedRateIsKept() throws IOException {
        try (Nodes nodes = new Nodes();
                LoadLoop loop = new LoadLoop(nodes.start(), 6, false, RequestMix.SET, DATA, 1)) {
            double seconds = 0;
            long count = 0;
            for (int i = 0; i < 2; i++) {
                LoadLoop.Result result = loop.runAt(1_000, SHORT);
                seconds += result.seconds();
                count += result.latency().getTotalCount();
            }

            assertThat(count).isPositive().isLessThanOrEqualTo(2 + (long) (1_000 * seconds));
        }
    }

    @Test
    void fillingWritesEveryKeyOnceAlthoughSomeAreRefused() throws IOException {
        try (Nodes nodes = new Nodes();
                LoadLoop loop = new LoadLoop(nodes.start(), 6, false, RequestMix.SET, DATA, 1)) {
            LoadLoop.Result result = loop.fill(8, _ -> {});

            assertThat(result.errors()).isPositive();
            assertThat(loop.lastError()).startsWith("MOVED");
            assertThat(nodes.written).hasValue(DATA.keys());
            assertThat(nodes.keys).hasSize(DATA.keys());
        }
    }

    @Test
    void writesThatAreSentTogetherCountOnlyAfterOneWaitaof() throws IOException {
        try (ServerSocket server = Nodes.open();
                Selector selector = Selector.open();
                PipelinedConnection connection =
                        new PipelinedConnection(
                                selector, "127.0.0.1:" + server.getLocalPort(), 0, true);
                Socket client = server.accept()) {
            for (int key = 0; key < 2; key++) {
                connection.set(
                        new Request(0, key, Access.WRITE),
                        DataSet.name(key),
                        ByteBuffer.allocate(1));
            }
            connection.get(new Request(0, 2, Access.READ), DataSet.name(2));
            connection.flush();
            ReplyReader commands = new ReplyReader(client.getInputStream());
            for (int command = 0; command < 3; command++) {
                commands.next();
            }
            assertThat(commands.next().items())
                    .map(RespValue::text)
                    .isEqualTo(List.of("WAITAOF", "1", "1", "0"));

            List<Integer> answered = new ArrayList<>();
            String large = "$20000\r\n" + "v".repeat(20_000) + "\r\n";
            for (String replies : List.of("+OK\r\n+OK\r\n" + large + "*2\r\n:1\r\n", ":1\r\n")) {
                int before = answered.size();
                client.getOutputStream().write(replies.getBytes(StandardCharsets.US_ASCII));
                while (answered.size() == before) {
                    selector.select();
                    selector.selectedKeys().clear();
                    connection.read((_, request, _) -> answered.add(request.key()));
                }
                assertThat(answered).isEqualTo(before == 0 ? List.of(2) : List.of(2, 0, 1));
            }
        }
    }

    @Test
    void batchesAreWholePipelinesOfKeysThatNoOtherClientUses() throws Exception {
        Load load = Load.parse(Load.LOOP, "set-batch:2x5", List.of(), 0).getFirst();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                ServerSocket first = Nodes.open();
                ServerSocket second = Nodes.open()) {
            List<ServerSocket> servers = List.of(first, second);
            List<Future<List<Object>>> keys =
                    servers.stream()
                            .map(server -> threads.submit(() -> answerBatches(server, 5)))
                            .toList();
            List<String> addresses =
                    servers.stream().map(server -> "127.0.0.1:" + server.getLocalPort()).toList();
            Sample sample;
            try (BatchLoop loop = new BatchLoop(addresses, load, false, DATA, 1)) {
                do {
                    sample = loop.run(Duration.ZERO, SHORT, new UsageMeter(List.of()));
                } while (sample.requests() < 100);
            }

            assertThat(sample.errors()).isZero();
            assertThat(keys.getFirst().get())
                    .isNotEmpty()
                    .doesNotContainAnyElementsOf(keys.getLast().get());
        }
    }

    /// Answers only whole pipelines; returns their keys when the client has left.
    private static List<Object> answerBatches(ServerSocket server, int depth) {
        List<Object> keys = new ArrayList<>();
        try (Socket client = server.accept()) {
            ReplyReader in = new ReplyReader(client.getInputStream());
            while (true) {
                for (int i = 0; i < depth; i++) {
                    keys.add(in.next().at(1).text());
                }
                assertThat(in.hasMore()).isFalse();
                client.getOutputStream()
                        .write("+OK\r\n".repeat(depth).getBytes(StandardCharsets.US_ASCII));
            }
        } catch (IOException left) {
            return keys;
        }
    }

    @Test
    void usageOfThisProcessIsRead() throws IOException {
        ProcessUsage usage = ProcessUsage.of(List.of(ProcessHandle.current().pid()));
        assertThat(usage.cpuMicros()).isPositive();
        assertThat(usage.rssBytes()).isGreaterThan(1 << 20);
        assertThat(usage.threads()).isPositive();
    }
}
