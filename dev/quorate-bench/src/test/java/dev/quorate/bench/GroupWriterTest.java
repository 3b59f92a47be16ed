package dev.quorate.bench;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// A client finds the leader of its key, and knows how long it had none.
class GroupWriterTest {
    private final Semaphore writes = new Semaphore(0);

    private static ServerSocket open() throws IOException {
        return new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
    }

    private static String address(ServerSocket node) {
        return "127.0.0.1:" + node.getLocalPort();
    }

    /// Answers all requests of one client after another, until the node is closed.
    private void serve(ServerSocket node, String answer, CountDownLatch ready) {
        try {
            ready.await();
            while (true) {
                try (Socket client = node.accept()) {
                    var in =
                            new BufferedReader(
                                    new InputStreamReader(
                                            client.getInputStream(), StandardCharsets.US_ASCII));
                    while (in.readLine() != null) {
                        client.getOutputStream().write(answer.getBytes(StandardCharsets.US_ASCII));
                        writes.release(answer.startsWith("+") ? 1 : 0);
                    }
                }
            }
        } catch (IOException | InterruptedException closed) {
            // the test is over
        }
    }

    @Test
    @SuppressWarnings("try") // the threads end only when their sockets are closed
    void followsTheLeaderAndMeasuresTheTimeWithoutOne() throws Exception {
        // given a node that is down, one that is no leader, and a leader that answers late
        ServerSocket down = open();
        CountDownLatch immediately = new CountDownLatch(0);
        CountDownLatch elected = new CountDownLatch(1);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
                ServerSocket follower = open();
                ServerSocket leader = open();
                GroupWriter writer =
                        new GroupWriter(
                                List.of(address(down), address(follower), address(leader)), "a")) {
            down.close();
            String moved = "-MOVED 15495 " + address(leader) + "\r\n";
            threads.execute(() -> serve(follower, moved, immediately));
            threads.execute(() -> serve(leader, "+OK\r\n", elected));
            long startNanos = System.nanoTime();
            threads.execute(writer);

            // when
            assertThat(writes.tryAcquire(300, TimeUnit.MILLISECONDS)).isFalse();
            elected.countDown();

            // then
            assertThat(writes.tryAcquire(2, 30, TimeUnit.SECONDS)).isTrue();
            assertThat(writer.successNanos() - startNanos)
                    .isGreaterThan(TimeUnit.MILLISECONDS.toNanos(300));
            assertThat(writer.longestNanos()).isGreaterThan(TimeUnit.MILLISECONDS.toNanos(300));
            writer.measure();
            writer.close();
            follower.close();
            leader.close();
        }
    }
}
