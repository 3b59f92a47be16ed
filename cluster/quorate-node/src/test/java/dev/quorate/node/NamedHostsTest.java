package dev.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.transport.LinkStats;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Nodes that know each other by the names of their hosts, and a name service that changes its mind
/// or has none. Elsewhere than on Linux a machine has but one loopback address.
@EnabledOnOs(OS.LINUX)
@Tag("full")
class NamedHostsTest {
    @TempDir Path directory;
    private final Map<String, InetAddress> names = new ConcurrentHashMap<>();
    private final CountDownLatch over = new CountDownLatch(1);
    private volatile boolean outage;
    private List<Integer> ports = List.of();
    private Trio trio;

    @BeforeEach
    void start() throws IOException {
        ports = Ports.free(3);
        List<String> addresses = List.of(named(1), named(2), named(3));
        trio = new Trio(directory, addresses, i -> Map.of("journal.segment", "8MiB"));
        trio.ask(this::lookUp);
        hostsAreAt("127.0.1.");
        trio.startAll();
        awaitAllLinked();
    }

    @AfterEach
    void close() {
        over.countDown();
        trio.close();
    }

    @Test
    void allHostsMoveAtOnceAndKeepTheirNames() {
        try (TrioLoad load = new TrioLoad(trio, "kept")) {
            load.awaitMore(100);

            // when
            for (int i = 1; i <= 3; i++) {
                trio.stop(i);
            }
            hostsAreAt("127.0.2.");
            trio.startAll();

            // then
            awaitAllLinked();
            load.awaitMore(100);
            load.assertNothingIsLost();
        }
    }

    @Test
    void whileNoNameIsKnownLinksStayAndWhoeverComesBackIsFound() throws IOException {
        try (TrioLoad load = new TrioLoad(trio, "kept")) {
            load.awaitMore(100);

            // when nobody can look up anything, and a node restarts: that is news from group 0, and
            // all links are gone through
            outage = true;
            trio.stop(3);
            trio.listen(3, "127.0.1.3:" + ports.get(2));
            trio.start(3);

            // then the others find it where it was, and it finds them where they call from
            awaitAllLinked();
            Trio.patiently()
                    .until(
                            () -> trio.node(1).view().node(new NodeId(3)),
                            node -> node != null && node.links().startsWith("127.0.1.3:"));
            load.awaitMore(100);
            load.assertNothingIsLost();
            assertThat(link(1, 2).losses()).isZero();
            assertThat(link(2, 1).losses()).isZero();
        }
    }

    /// A name service that is out does not say so: it is silent.
    private List<InetAddress> lookUp(String host) {
        if (outage) {
            try {
                over.await();
            } catch (InterruptedException _) {
                Thread.currentThread().interrupt();
            }
            return List.of();
        }
        return List.of(Objects.requireNonNull(names.get(host)));
    }

    private String named(int i) {
        return "node" + i + ".test:" + ports.get(i - 1);
    }

    private void hostsAreAt(String network) {
        for (int i = 1; i <= 3; i++) {
            names.put("node" + i + ".test", InetAddress.ofLiteral(network + i));
        }
    }

    private void awaitAllLinked() {
        for (int i = 1; i <= 3; i++) {
            Quorate node = trio.node(i);
            Trio.patiently()
                    .until(
                            node.internal()::links,
                            links -> links.size() == 2 && links.stream().allMatch(LinkStats::up));
        }
    }

    private LinkStats link(int from, int to) {
        return trio.node(from).internal().links().stream()
                .filter(link -> link.peer().equals(new NodeId(to)))
                .findFirst()
                .orElseThrow();
    }
}
