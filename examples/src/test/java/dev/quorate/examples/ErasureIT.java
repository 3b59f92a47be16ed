package dev.quorate.examples;

import static dev.quorate.tables.relation.Expr.column;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.NodeAdmin;
import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityEvent;
import dev.quorate.entity.Erased;
import dev.quorate.entity.Sorted;
import dev.quorate.entity.Tasks;
import dev.quorate.indexes.EntityTable;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import dev.quorate.node.EntityRef;
import dev.quorate.node.Quorate;
import dev.quorate.node.Watch;
import dev.quorate.sim.TestCluster;
import dev.quorate.tables.Column;
import dev.quorate.tables.relation.Relation;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An operator erases entities, and purges three nodes while they serve (rules V11 and V12).
@Tag("full")
class ErasureIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final String TEXT = "qzxprivate";
    private static final String TENANT = "aajwvtenant/";
    private static final Sorted<Long, String> NOTES = Sorted.of("notes", Long.class, String.class);

    /// `-Derasure.entities=100000` is the full size.
    private static final int MANY = Integer.getInteger("erasure.entities", 300);

    record Ticket(String subject, String body) {}

    record Open(String subject, String body) implements Write<Ticket> {}

    record Forward(String key, String subject) implements Write<String> {}

    record Get() implements Read<Ticket> {}

    record Remind(String text) {}

    private static final Ticket NONE = new Ticket("", "");
    private static final Entity<Ticket> TICKET =
            Entity.of("ticket", NONE)
                    .with(NOTES)
                    .onWrite(
                            Open.class,
                            (one, open) -> {
                                one.put(NOTES, 1L, open.subject());
                                one.wakeAt(one.time().plus(Duration.ofDays(1)));
                                one.start(
                                        new Remind(open.subject()),
                                        one.time().plus(Duration.ofDays(1)));
                                return one.set(new Ticket(open.subject(), open.body()));
                            })
                    .onWrite(
                            Forward.class,
                            (one, forward) ->
                                    one.send(
                                            "ticket",
                                            forward.key(),
                                            new Open(forward.subject(), ""),
                                            one.time().plus(Duration.ofDays(1))))
                    .onRead(Get.class, (one, _) -> one.get())
                    .onTimer(_ -> {});
    private static final EntityTable<Ticket> TICKETS =
            EntityTable.of(TICKET, Column.string("subject"), Column.foldedText("body"))
                    .indexed("subject")
                    .indexed("body");
    private static final Tasks TASKS = Tasks.of().on(Remind.class, (_, _) -> null);

    @TempDir Path directory;

    private static EntityRef ticket(Quorate node, String key) {
        return node.entity(TICKET, key).withDeadline(Duration.ofSeconds(15));
    }

    private static Ticket openInTransaction(Quorate node) {
        return node.transactionClient()
                .transactOnce(
                        "second",
                        List.of(TENANT + "t"),
                        Ticket.class,
                        tx -> tx.ask(TICKET, TENANT + "t", new Open(TEXT, TEXT)));
    }

    /// The folders of all nodes in which a file has a text.
    private Set<String> foldersWith(String text) throws IOException {
        Set<String> found = new TreeSet<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                    found.add(
                            directory.relativize(file).getName(1)
                                    + (file.toString().endsWith(".blob") ? " blob" : ""));
                }
            }
        }
        return found;
    }

    private TestCluster start() {
        TestCluster cluster = TestCluster.start(directory, Entities.of(TICKET).with(TICKETS));
        IntStream.rangeClosed(1, 3).forEach(number -> cluster.node(number).register(TASKS));
        return cluster;
    }

    private static void fill(Quorate node) {
        ticket(node, TENANT + "once")
                .once("first")
                .ask(new Open(TEXT, TEXT + " word".repeat(2_000)));
        var _ = openInTransaction(node);
        ticket(node, "other/forwards").ask(new Forward(TENANT + "later", TEXT));
        IntStream.range(0, MANY)
                .boxed()
                .gather(Gatherers.windowFixed(100))
                .forEach(some ->
                        some.stream()
                                .flatMap(i ->
                                        Stream.of(
                                                ticket(node, TENANT + i)
                                                        .askAsync(new Open(TEXT, TEXT)),
                                                ticket(node, "other/" + i)
                                                        .askAsync(new Open("printer", "printer"))))
                                .toList()
                                .forEach(CompletableFuture::join));
        await().atMost(LIMIT).until(() -> count(node, TEXT) == MANY + 2);
    }

    private static long count(Quorate node, String subject) {
        return Relation.of(TICKETS.table())
                .where(column("subject").eq(subject))
                .count(node.queries().within(LIMIT));
    }

    @Test
    void afterAnErasureAndAPurgeNoFileHasTheData() throws Exception {
        try (TestCluster cluster = start()) {
            fill(cluster.node(1));
            await().atMost(LIMIT)
                    .ignoreExceptions()
                    .until(() -> foldersWith(TEXT).contains("indexes"));
        }
        assertThat(foldersWith(TEXT)).contains("data", "data blob", "indexes", "journal");

        try (TestCluster cluster = start();
                NodeAdmin first = EntityOperationsIT.admin(cluster.node(1));
                var _ = EntityOperationsIT.admin(cluster.node(2))) {
            Quorate node = cluster.node(1);
            erase(node, first);
            assertThat(EntityOperationsIT.command(1, node, first, "purge"))
                    .contains("Erased data may remain", "n3 was not purged");

            AtomicBoolean isPurged = new AtomicBoolean();
            CompletableFuture<Void> writer =
                    CompletableFuture.runAsync(() -> {
                        while (!isPurged.get()) {
                            ticket(node, "other/0")
                                    .ask(new Open("printer", UUID.randomUUID().toString()));
                            assertThat(count(node, "printer")).isEqualTo(MANY);
                            LockSupport.parkNanos(20_000_000);
                        }
                    });
            try (var _ = EntityOperationsIT.admin(cluster.node(3))) {
                assertThat(EntityOperationsIT.command(0, node, first, "purge"))
                        .contains("Purged nodes: 3");
            } finally {
                isPurged.set(true);
            }
            writer.join();
        }
        assertThat(foldersWith(TEXT)).isEmpty();
        assertThat(foldersWith(TENANT)).isEmpty();

        try (TestCluster cluster = start()) {
            assertThat(count(cluster.node(2), "printer")).isEqualTo(MANY);
            requireErased(cluster.node(2));
            // the last stop has saved the events of a watch, beside the rows of the indexes
            IntStream.rangeClosed(1, 3)
                    .forEach(number ->
                            assertThat(
                                            cluster.node(number)
                                                    .internal()
                                                    .entityClient()
                                                    .localTables()
                                                    .failures())
                                    .isEmpty());
        }
    }

    private static void erase(Quorate node, NodeAdmin admin) throws Exception {
        Watch.Position before = ticket(node, TENANT + "0").askWithPosition(new Get()).position();
        ticket(node, TENANT + "0").ask(new Open(TEXT, ""));
        assertThat(node.erase(TICKET, TENANT + "0")).isEqualTo(new Erased(1, 2, 0));
        List<EntityEvent> events = new CopyOnWriteArrayList<>();
        try (var _ = ticket(node, TENANT + "0").watch(before, events::add)) {
            await().atMost(LIMIT).until(() -> !events.isEmpty());
        }
        assertThat(events).hasOnlyElementsOfType(EntityEvent.TimerFired.class);

        String counts =
                "entities: %d, messages and tasks: %d, kept results: 2"
                        .formatted(MANY + 1, MANY + 2);
        assertThat(EntityOperationsIT.command(1, node, admin, "erase", "--prefix", ""))
                .contains("would erase all");
        assertThat(
                        EntityOperationsIT.command(
                                1, node, admin, "erase", "tikcet", "--prefix", TENANT))
                .contains("hosts no entity tikcet");
        assertThat(
                        EntityOperationsIT.command(
                                0, node, admin, "erase", "--prefix", TENANT, "--dry-run"))
                .contains("Would erase " + counts);
        assertThat(EntityOperationsIT.command(0, node, admin, "erase", "--prefix", TENANT))
                .contains("Erased " + counts);
        assertThat(node.erasePrefix(TENANT)).isEqualTo(Erased.NONE);
        await().atMost(LIMIT)
                .untilAsserted(() ->
                        assertThat(node.config().directory().resolve("events"))
                                .content()
                                .contains("entities-erased"));
        requireErased(node);
    }

    private static void requireErased(Quorate node) {
        assertThatThrownBy(
                        () -> ticket(node, TENANT + "once").once("first").ask(new Open(TEXT, "")))
                .hasMessageContaining("was erased");
        assertThatThrownBy(() -> openInTransaction(node)).hasMessageContaining("was erased");
        assertThat(ticket(node, TENANT + "once").ask(new Get())).isEqualTo(NONE);
        assertThat(count(node, TEXT)).isZero();
    }
}
