package dev.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The examples on three processes: each node is killed once, then all of them.
@Tag("full")
class ExamplesIT {
    private static final AtomicInteger NEXT_PORT = new AtomicInteger(10_000);

    @TempDir Path directory;

    private List<ExampleProcess> nodes = List.of();

    @AfterEach
    void stop() {
        nodes.forEach(ExampleProcess::kill);
    }

    private interface Step {
        void run(ExampleProcess node, int round) throws IOException;
    }

    private void start(Class<?> example) throws Exception {
        nodes = ExampleProcess.startThree(example, directory, freePorts());
    }

    /// Runs a step while each node is down in turn, and after all were killed.
    private void whileNodesAreKilled(Step step) throws IOException {
        for (int i = 0; i < nodes.size(); i++) {
            ExampleProcess victim = nodes.get(i);
            victim.kill();
            step.run(nodes.get((i + 1) % nodes.size()), i);
            victim.start();
            victim.awaitReady();
        }
        nodes.forEach(ExampleProcess::kill);
        ExampleProcess.startAll(nodes);
        step.run(nodes.getFirst(), nodes.size());
    }

    /// Below the ports that `quorate dev` chooses in tests that run at the same time.
    static int freePorts() throws IOException {
        for (int port = NEXT_PORT.getAndAdd(8); port < 12_000; port = NEXT_PORT.getAndAdd(8)) {
            if (isFree(port) && isFree(port + 1) && isFree(port + 2) && isFree(port + 3)) {
                return port;
            }
        }
        throw new IOException("no free ports");
    }

    private static boolean isFree(int port) {
        try (var _ = new DatagramSocket(port, InetAddress.getLoopbackAddress())) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    @Test
    void theLedgerNeitherLosesNorDoublesMoney() throws Exception {
        start(Ledger.class);
        nodes.get(0).execute("open books ada 100");
        nodes.get(1).execute("open books bob 0");
        nodes.get(1).execute("open till cash 50");
        nodes.get(1).execute("open safe cash 0");
        nodes.get(2).execute("transfer till cash safe cash 1");
        whileNodesAreKilled((node, round) -> {
            for (int i = 1; i <= 5; i++) {
                assertThat(node.execute("move books ada bob 1"))
                        .isEqualTo(
                                "{ada=%d, bob=%d}".formatted(100 - 5 * round - i, 5 * round + i));
            }
            node.execute("transfer till cash safe cash 1");
            assertThat(node.execute("total")).isEqualTo("150");
        });
        assertThat(nodes.get(2).executeOnce("move books ada bob 1000"))
                .isEqualTo("failed: ada has only 80");
    }

    @Test
    void everyJobIsDoneByOneWorkerAtATime() throws Exception {
        start(JobQueue.class);
        whileNodesAreKilled((node, round) -> {
            node.execute("add mail job" + round);
            String[] taken = node.execute("take mail 1").split(" ", -1);
            assertThat(taken[2]).isEqualTo("job" + round);
            // the worker is too slow, so another one gets the job
            String[] again = node.execute("take mail 60").split(" ", -1);
            assertThat(again[0]).isEqualTo(taken[0]);
            assertThat(node.executeOnce("done mail " + taken[0] + " " + taken[1]))
                    .contains("another worker has job");
            assertThat(node.execute("done mail " + again[0] + " " + again[1]))
                    .endsWith("job" + round);
        });
    }
}
