package dev.quorate.entities;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.entity.Entity;
import dev.quorate.entity.Tasks;
import dev.quorate.internal.entity.wire.OutboxReport;
import dev.quorate.internal.node.EntityClient;
import dev.quorate.internal.node.call.ProgramSchemas;
import dev.quorate.message.Write;
import dev.quorate.node.Quorate;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What waits in outboxes keeps its schema on a real node, and goes with its type.
@Tag("full")
@Tag("always")
class WaitingSchemasTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @TempDir Path directory;

    record Order() implements Write<Long> {}

    interface Before {
        record Charge(long price) {}

        record Book(long price) implements Write<Long> {}
    }

    interface After {
        record Bill(long price) {}

        record Book(int price) implements Write<Long> {
            public Book {
                price = Math.min(price, 1_000);
            }
        }
    }

    private static final Entity<Long> ORDER =
            Entity.of("order", 0L)
                    .onWrite(
                            Order.class,
                            (order, _) -> {
                                order.start(new Before.Charge(1999));
                                order.send("ledger", "main", new Before.Book(1999));
                                order.send("ledger", "main", new Before.Book(1999));
                                return order.set(order.get() + 1);
                            });
    private static final Entity<Long> LEDGER =
            Entity.of("ledger", 0L)
                    .onWrite(
                            Before.Book.class,
                            (_, _) -> {
                                throw new IllegalStateException("the ledger is closed");
                            });
    private static final Tasks FAILING =
            Tasks.of()
                    .on(
                            Before.Charge.class,
                            (_, _) -> {
                                throw new IllegalStateException("the gateway is down");
                            });

    private Quorate start(Entities program) {
        return Quorate.startSingle(directory, program);
    }

    private static long order(Quorate node) {
        node.register(FAILING);
        return node.entity(ORDER, "a").withDeadline(LIMIT).once("import").ask(new Order());
    }

    @BeforeEach
    void leaveATaskAndTwoMessages() {
        try (Quorate node = start(Entities.of(ORDER, LEDGER))) {
            assertThat(order(node)).isOne();
            assertThat(ProgramSchemas.stored(node.metadata().view(), "order")).isNotNull();
        }
    }

    @Test
    void aRenamedTaskNeedsAnAliasAndAWaitingMessageMustReadBack() {
        CompletableFuture<Long> billed = new CompletableFuture<>();
        Tasks renamed =
                Tasks.of()
                        .on(
                                After.Bill.class,
                                (_, bill) -> {
                                    billed.complete(bill.price());
                                    return null;
                                });
        try (Quorate node = start(Entities.of(ORDER, LEDGER))) {
            assertThatThrownBy(() -> node.register(renamed))
                    .hasMessageContaining("task Charge is missing");
            await().atMost(LIMIT).until(() -> node.ended().isDone());
        }
        try (Quorate node = start(Entities.of(ORDER, LEDGER))) {
            node.register(renamed.alias(After.Bill.class, "Charge"));
            assertThat(billed).succeedsWithin(LIMIT).isEqualTo(1999L);
        }
        Entity<Long> changed = Entity.of("ledger", 0L).onWrite(After.Book.class, (_, _) -> 0L);
        assertThatThrownBy(() -> start(Entities.of(ORDER, changed)).close())
                .hasMessageContaining("entity order, key ‹a")
                .hasMessageContaining("message Book.price");
    }

    @Test
    void aDeletedTypeLeavesNoMessagesToItAndNoTasksOrIdempotencyKeys() {
        try (Quorate node =
                start(Entities.of(Entity.of("other", 0L)).retire("order").retire("ledger"))) {
            deleteAll(node, "ledger");
            assertThat(kindsIn(node)).containsExactly("task.Charge");
            deleteAll(node, "order");
            assertThat(node.internal().entityClient().sizes().values())
                    .allMatch(size -> size.count() == 0);
        }
        try (Quorate node = start(Entities.of(ORDER, LEDGER, Entity.of("other", 0L)))) {
            assertThat(order(node)).isOne();
            assertThat(kindsIn(node)).contains("task.Charge");
        }
    }

    @Test
    void theMessagesOfADeletedTypeStillReachAnother() {
        Entity<Long> open =
                Entity.of("ledger", 0L)
                        .onWrite(
                                Before.Book.class,
                                (own, book) -> own.set(own.get() + book.price()));
        try (Quorate node = start(Entities.of(LEDGER).retire("order"))) {
            deleteAll(node, "order");
            assertThat(kindsIn(node)).containsExactly("message.ledger");
        }
        try (Quorate node = start(Entities.of(open))) {
            await().atMost(LIMIT).until(() -> kindsIn(node).isEmpty());
            assertThat(node.entity(open, "main").ask(new Before.Book(0))).isEqualTo(2 * 1999);
        }
    }

    private static List<String> kindsIn(Quorate node) {
        return node.internal().entityClient().outbox().orElseThrow().backlog().stream()
                .map(OutboxReport.Backlog::kind)
                .toList();
    }

    private static void deleteAll(Quorate node, String type) {
        await().atMost(LIMIT)
                .until(() ->
                        node.internal()
                                .entityClient()
                                .deletePartOf(type)
                                .equals(new EntityClient.Deleted(0, 0)));
    }
}
