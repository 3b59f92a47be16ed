package dev.quorate.examples;

import static dev.quorate.examples.LedgerDisasterIT.quorate;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The shop moves to a standby by a hand-over, and to another one after `kill -9` of all its nodes.
/// Each cluster has three processes, and orders are open at both moves.
@Tag("full")
class ShopStandbyIT {
    private static final int PART = 100;
    private static final int SUPPLIED = 5;
    private static final Duration LIMIT = Duration.ofMinutes(15);

    @TempDir Path directory;
    private final List<ExampleProcess> processes = new ArrayList<>();

    /// @param admin the environment of commands
    private record Site(List<ExampleProcess> nodes, Map<String, String> admin) {
        String command(Object... words) throws Exception {
            return quorate(admin, 0, words);
        }

        void place(int from, int to) throws IOException {
            nodes.getFirst().execute("place %d %d %s".formatted(from * PART, to * PART, LIMIT));
        }

        void audit(PaymentServer payments, int parts) throws Exception {
            await().atMost(LIMIT)
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> command("outbox").contains("All outboxes are empty"));
            assertThat(
                            ShopAudit.check(
                                    nodes.getFirst(),
                                    payments,
                                    parts * PART,
                                    SUPPLIED * OperatedShop.ITEMS))
                    .containsOnlyKeys("declined");
        }

        /// Waits until this standby has all writes so far.
        void awaitWrites() {
            Instant now = Instant.now();
            await().atMost(LIMIT)
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() ->
                            Pattern.compile("all writes up to (\\S+);")
                                    .matcher(command("standby", "status"))
                                    .results()
                                    .anyMatch(found -> Instant.parse(found.group(1)).isAfter(now)));
        }
    }

    @AfterEach
    void stop() {
        processes.forEach(ExampleProcess::kill);
    }

    private Site start(String name, int port, PaymentServer payments) throws Exception {
        Path home = Files.createDirectory(directory.resolve(name));
        Files.writeString(home.resolve("payments"), Integer.toString(payments.port()));
        List<ExampleProcess> nodes = ExampleProcess.startThree(OperatedShop.class, home, port);
        processes.addAll(nodes);
        nodes.get(1).execute("admin");
        return new Site(
                nodes,
                Map.of(
                        "QUORATE_ADMIN",
                        nodes.getFirst().execute("admin"),
                        "QUORATE_ADMIN_TOKEN",
                        Files.readString(home.resolve("node-1/admin.token")).strip()));
    }

    @Test
    void theShopRunsThroughAHandOverAndAForcedPromotion() throws Exception {
        try (PaymentServer payments = new PaymentServer(0)) {
            Site first = start("first", 17_610, payments);
            for (int item = 0; item < OperatedShop.ITEMS; item++) {
                first.nodes().getFirst().execute("stock i%d %d 5".formatted(item, SUPPLIED));
            }
            first.command("backup", directory.resolve("west"), "--continuous");
            first.place(0, 1);
            Site second = start("second", 17_620, payments);
            second.command("standby", "follow", directory.resolve("west"));
            second.awaitWrites();
            first.place(1, 2);
            first.command("standby", "hand-over");
            second.command("standby", "promote");
            assertThat(quorate(first.admin(), 1, "outbox", "--resume")).contains("handed over");
            first.nodes().forEach(ExampleProcess::kill);
            second.command("outbox", "--resume");
            second.audit(payments, 2);

            second.command("backup", directory.resolve("east"), "--continuous");
            Site third = start("third", 17_630, payments);
            third.command("standby", "follow", directory.resolve("east"));
            // a charge for an order that is then lost could not be undone
            payments.isDown = true;
            second.place(2, 3);
            third.awaitWrites();
            second.place(3, 4);
            second.nodes().forEach(ExampleProcess::kill);
            third.command("standby", "promote", "--force");
            payments.isDown = false;
            third.command("outbox", "--resume");
            third.place(3, 4);
            third.audit(payments, 4);
        }
    }
}
