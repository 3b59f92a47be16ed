package dev.quorate.examples;

import static dev.quorate.examples.EntityOperationsIT.admin;
import static dev.quorate.examples.EntityOperationsIT.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.NodeAdmin;
import dev.quorate.app.cluster.FreePorts;
import dev.quorate.client.QuorateClient;
import dev.quorate.entities.Entities;
import dev.quorate.listener.QuorateListener;
import dev.quorate.node.Quorate;
import dev.quorate.service.Services;
import dev.quorate.sim.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;

/// A program that uses what has files in the library, the client and the test kits.
final class LibraryTour {
    static final String END = "the tour has ended";

    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Entities SHOP = Shop.ENTITIES.with(ShopQueries.ORDERS, ShopQueries.ITEMS);

    /// Small logs and frequent flushes, so that a node that was down needs a snapshot.
    private static final Map<String, String> SETTINGS =
            Map.of(
                    "journal.segment",
                    "8MiB",
                    "raft.keep-entries",
                    "20",
                    "apply.flush-every",
                    "200ms");

    private LibraryTour() {}

    @SuppressWarnings("JUnitMethodInvoked") // the test kits must run in this JVM, too
    public static void main(String[] args) throws Exception {
        Path home = Path.of(args[0]);
        client(home.resolve("single"));
        services(home.resolve("services"));
        cluster(home.resolve("cluster"), home.resolve("backups"));
        restore(home.resolve("restored"), home.resolve("backups"));
        new ShopTest().anOrderThatIsChargedTooLateIsRefunded();
        new ShopTest().eachOrderIsPaidOnceOrUndone();
        IO.println(END);
    }

    private static void client(Path directory) throws Exception {
        for (long start = 1; start <= 2; start++) {
            String address = "127.0.0.1:" + new FreePorts(new Random()).any();
            try (Quorate node =
                            Quorate.builder(directory)
                                    .setting("redis.listen", address)
                                    .machines(Entities.of(Counter.COUNTER))
                                    .start();
                    var _ = QuorateListener.start(node);
                    QuorateClient client = QuorateClient.builder(address).connect();
                    var _ = client.lock("tour")) {
                assertThat(
                                client.entity("counter", "starts")
                                        .withDeadline(LIMIT)
                                        .ask(new Counter.Add(1)))
                        .isEqualTo(start);
            }
        }
    }

    private static void services(Path directory) {
        for (int start = 1; start <= 2; start++) {
            try (Quorate node =
                    Quorate.startSingle(directory, Services.of(ServiceLedger.SERVICE))) {
                var _ =
                        node.service(ServiceLedger.SERVICE)
                                .write("book", new ServiceLedger.Entry.Open("a" + start, 1));
            }
        }
    }

    private static void supply(Quorate node, int from, int to) {
        for (int item = from; item < to; item++) {
            var _ =
                    node.entity(Shop.STOCK, "item" + item)
                            .withDeadline(LIMIT)
                            .ask(new Shop.Supply(1, 5, "ripe n" + item));
        }
    }

    private static void awaitFound(Quorate node, int item) {
        await().atMost(LIMIT)
                .ignoreExceptions()
                .until(() ->
                        ShopQueries.search(node.queries(), "\"n" + item + "\"", "").total() == 1);
    }

    private static void cluster(Path directory, Path backups) throws Exception {
        try (TestCluster cluster = TestCluster.start(directory, 2, SETTINGS, _ -> SHOP);
                NodeAdmin admin = admin(cluster.node(1))) {
            Quorate node = cluster.node(1);
            supply(node, 0, 20);
            command(0, node, admin, "backup", backups);
            cluster.stop(3);
            supply(node, 20, 400);
            cluster.restart(3);
            await().atMost(LIMIT)
                    .until(() ->
                            cluster.node(3).status().events().stream()
                                    .anyMatch(
                                            event -> event.sentence().contains("from a snapshot")));
            awaitFound(cluster.node(3), 399);
            command(0, node, admin, "check");
            command(0, node, admin, "backup", backups, "--continuous", "--keep", 1);
            supply(node, 400, 401);
            command(0, node, admin, "backup", backups, "--stop");
        }
    }

    private static void restore(Path directory, Path backups) throws Exception {
        try (Quorate node = Quorate.startSingle(directory, SHOP);
                NodeAdmin admin = admin(node)) {
            command(0, node, admin, "restore", backups);
            awaitFound(node, 399);
        }
    }
}
