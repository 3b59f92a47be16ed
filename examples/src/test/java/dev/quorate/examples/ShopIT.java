package dev.quorate.examples;

import static dev.quorate.examples.LedgerDisasterIT.quorate;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The shop on three processes, through `kill -9`, a split, and an outage of the payment server.
///
/// System properties: `shop.orders`, and `shop.outage` in seconds.
@Tag("full")
class ShopIT {
    private static final int ORDERS = Integer.getInteger("shop.orders", 2_000);
    private static final Duration OUTAGE = Duration.ofSeconds(Integer.getInteger("shop.outage", 3));
    private static final int PATIENT_ORDERS = 5;
    private static final Duration PATIENCE = Duration.ofSeconds(40);
    private static final Duration LIMIT = Duration.ofMinutes(15);

    @TempDir Path directory;

    private final List<ExampleProcess> nodes = new ArrayList<>();
    private Map<String, String> admin = Map.of();

    @AfterEach
    void stop() {
        nodes.forEach(ExampleProcess::kill);
    }

    private String command(Object... words) throws Exception {
        return quorate(admin, 0, words);
    }

    /// Places a fifth of the orders.
    private void place(int part, Duration timeout) throws IOException {
        int from = part * ORDERS / 5;
        // on a slow machine, a short timeout may end all orders before their charge and reminder
        nodes.getFirst().execute("place %d %d %s".formatted(from, from + PATIENT_ORDERS, PATIENCE));
        nodes.getFirst()
                .execute(
                        "place %d %d %s"
                                .formatted(from + PATIENT_ORDERS, from + ORDERS / 5, timeout));
    }

    @Test
    void eachOrderIsChargedUnderOneIdOrUndone() throws Exception {
        try (PaymentServer payments = new PaymentServer(0)) {
            Files.writeString(directory.resolve("payments"), Integer.toString(payments.port()));
            nodes.addAll(ExampleProcess.startThree(OperatedShop.class, directory, 17_470));
            admin =
                    Map.of(
                            "QUORATE_ADMIN",
                            nodes.getFirst().execute("admin"),
                            "QUORATE_ADMIN_TOKEN",
                            Files.readString(directory.resolve("node-1/admin.token")).strip());
            // the last orders find the stock sold out
            int supplied = ORDERS * 9 / 10 / OperatedShop.ITEMS;
            for (int item = 0; item < OperatedShop.ITEMS; item++) {
                nodes.getFirst().execute("stock i%d %d 5".formatted(item, supplied));
            }
            disturb(payments);
            await().atMost(LIMIT)
                    .pollInterval(Duration.ofSeconds(2))
                    .until(() -> command("outbox").contains("All outboxes are empty"));
            assertThat(
                            ShopAudit.check(
                                    nodes.getFirst(),
                                    payments,
                                    ORDERS,
                                    (long) supplied * OperatedShop.ITEMS))
                    .containsKeys("declined", "timeout");
            assertThat(payments.events.values()).anyMatch(events -> events.contains("REMINDER"));
        }
    }

    private void disturb(PaymentServer payments) throws Exception {
        place(0, LIMIT);
        nodes.get(1).kill();
        place(1, LIMIT);
        ExampleProcess.startAll(List.of(nodes.get(1)));
        payments.isDown = true;
        place(2, OUTAGE.dividedBy(2));
        long untilNanos = System.nanoTime() + OUTAGE.plus(PATIENCE.dividedBy(2)).toNanos();
        await().atMost(LIMIT)
                .pollInterval(Duration.ofSeconds(2))
                .until(() ->
                        System.nanoTime() - untilNanos > 0
                                && command("outbox", "order", "--failing", "--class", "Charge")
                                        .contains("the task Charge threw"));
        payments.isDown = false;
        command("groups", "split", "1");
        place(3, LIMIT);
        nodes.get(2).kill();
        ExampleProcess.startAll(List.of(nodes.get(2)));
        place(4, LIMIT);
    }
}
