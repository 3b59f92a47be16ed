package dev.quorate.examples;

import static dev.quorate.tables.relation.Expr.column;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.NodeAdmin;
import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityEvent;
import dev.quorate.indexes.EntityTable;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import dev.quorate.node.EntityRef;
import dev.quorate.node.Quorate;
import dev.quorate.tables.Column;
import dev.quorate.tables.relation.Relation;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An operator lists and patches entities with the command line (rules V9 and V10).
@Tag("full")
class EntityRepairsIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    /// `-Drepairs.entities=100000` is the full size.
    private static final int MANY = Integer.getInteger("repairs.entities", 3_000);

    enum Priority {
        LOW,
        HIGH
    }

    record Owner(String name, List<Visit> visits) {
        Owner(String name) {
            this(name, List.of());
        }
    }

    record Visit(String place, int minutes) {}

    record Ticket(Priority priority, Owner owner, BigDecimal cost, long edits) {}

    record Open(String owner) implements Write<Ticket> {}

    record Edit() implements Write<Ticket> {}

    record Get() implements Read<Ticket> {}

    private static final Ticket NEW =
            new Ticket(Priority.LOW, new Owner(""), new BigDecimal("1.50"), 0);

    private static final Entity<Ticket> TICKET =
            Entity.of("ticket", NEW)
                    .onWrite(
                            Open.class,
                            (one, open) ->
                                    one.set(
                                            new Ticket(
                                                    Priority.LOW,
                                                    new Owner(open.owner()),
                                                    NEW.cost(),
                                                    0)))
                    .onWrite(
                            Edit.class,
                            (one, _) -> {
                                Ticket old = one.get();
                                return one.set(
                                        new Ticket(
                                                old.priority(),
                                                old.owner(),
                                                old.cost(),
                                                old.edits() + 1));
                            })
                    .onRead(Get.class, (one, _) -> one.get());

    private static final EntityTable<Ticket> TICKETS =
            EntityTable.of(TICKET, Column.string("priority")).indexed("priority");

    @TempDir Path directory;

    private Quorate node;
    private NodeAdmin admin;

    @BeforeEach
    void start() throws IOException {
        node = Quorate.startSingle(directory.resolve("node"), Entities.of(TICKET).with(TICKETS));
        admin = EntityOperationsIT.admin(node);
    }

    @AfterEach
    void stop() {
        admin.close();
        node.close();
    }

    private EntityRef ticket(String key) {
        return node.entity(TICKET, key).withDeadline(LIMIT);
    }

    private String entity(int exitCode, Object... words) throws Exception {
        return EntityOperationsIT.command(
                exitCode,
                node,
                admin,
                Stream.concat(Stream.of("entity", "ticket"), Stream.of(words)).toArray());
    }

    private long countHigh() {
        return Relation.of(TICKETS.table())
                .where(column("priority").eq("HIGH"))
                .count(node.queries().within(LIMIT));
    }

    @Test
    void entitiesAreListedAndPatchedBySelectionKeyAndFile() throws Exception {
        ticket("acme/1").ask(new Open("Zoë"));
        ticket("acme/2").ask(new Open("Bob\u001b[2J"));
        ticket("other\n1").ask(new Open("Zoë"));
        List<EntityEvent> events = new CopyOnWriteArrayList<>();

        assertThat(entity(0, "--prefix", "acme/"))
                .containsPattern("acme/1 +1.50 +0 .*LOW")
                .doesNotContain("other", "\u001b");
        assertThat(
                        entity(
                                        0,
                                        "--where",
                                        "owner.name!=Bob\u001b[2J",
                                        "--where",
                                        "cost=1.5",
                                        "-o",
                                        "json")
                                .lines())
                .filteredOn(line -> line.startsWith("{"))
                .hasSize(2)
                .allMatch(line -> line.contains("\"cost\":1.50"));
        assertThat(entity(1, "--where", "owner.nme=x"))
                .contains("no field \"owner.nme\", only [name, visits]");
        assertThat(entity(1, "--patch", "{\"prio\":1}", "--prefix", "none"))
                .contains("no field \"prio\"");
        assertThat(entity(1, "--patch", "{\"priority\":\"High\"}"))
                .contains("invalid", "Nothing was changed");
        ticket("acme/1").ask(new Edit());
        assertThat(entity(1, "acme/1", "--patch", "{\"edits\":null}"))
                .contains("edits cannot be null");
        assertThat(entity(1, "acme/1", "--patch", "{\"owner\":{\"visits\":[{\"place\":\"x\"}]}}"))
                .contains("owner.visits.0.minutes cannot be null or missing");
        entity(0, "acme/1", "--patch", "{\"edits\":0}");
        assertThat(entity(0, "acme/1", "--patch", "{\"priority\":\"HIGH\"}", "--dry-run"))
                .contains("acme/1: priority: \"LOW\" -> \"HIGH\"");
        assertThat(countHigh()).isZero();

        try (var _ = ticket("acme/1").watch(events::add)) {
            assertThat(entity(0, "--prefix", "acme/", "--patch", "{\"priority\":\"HIGH\"}"))
                    .contains("Patched: 2");
            await().until(() -> events.size() == 1);
        }
        assertThat(countHigh()).isEqualTo(2);

        Path file = directory.resolve("patches.jsonl");
        Files.writeString(
                file,
                """
                \uFEFF{"key":"other\\n1","patch":{"cost":0.10}}\r

                {"key":"acme/1","revision":"0","patch":{"cost":9}}
                {"key":"gone","patch":{"cost":9}}
                {"key":"acme/2","revision":"0","patch":{"priority":"HIGH"}}
                """,
                StandardCharsets.UTF_16LE);
        assertThat(entity(1, "--patch-file", file))
                .contains(
                        "Patched: 1; unchanged: 1; skipped: 2",
                        "changed meanwhile",
                        "gone: skipped");
        assertThat(ticket("other\n1").ask(new Get()))
                .isEqualTo(new Ticket(Priority.LOW, new Owner("Zoë"), new BigDecimal("0.10"), 0));
        assertThat(ticket("acme/1").ask(new Get()).cost()).isEqualTo(NEW.cost());
        await().untilAsserted(() ->
                assertThat(Files.readString(directory.resolve("node/events")))
                        .containsOnlyOnce("The user admin.token patched entities of type ticket."));
    }

    @Test
    void aPatchInBulkLosesNoConcurrentWrite() throws Exception {
        IntStream.range(0, MANY)
                .mapToObj(i ->
                        ticket("t" + i).withDeadline(Duration.ofSeconds(20)).askAsync(new Open("")))
                .gather(Gatherers.windowFixed(500))
                .forEach(some -> some.forEach(CompletableFuture::join));
        AtomicBoolean isDone = new AtomicBoolean();
        CompletableFuture<Long> edits =
                CompletableFuture.supplyAsync(() -> {
                    long count = 0;
                    while (!isDone.get()) {
                        ticket("t" + count++ % 20).ask(new Edit());
                    }
                    return count;
                });
        String patch = "{\"priority\":\"HIGH\"}";

        String report;
        try {
            report = entity(1, "--patch", patch).replaceAll("(?m)^.* -> .*\n", "");
        } finally {
            isDone.set(true);
        }
        long written = edits.join();

        assertThat(report).contains("changed meanwhile");
        assertThat(countHigh()).as(report).isBetween(MANY - 20L, MANY - 1L);
        entity(0, "--where", "priority=LOW", "--patch", patch);
        assertThat(countHigh()).isEqualTo(MANY);
        assertThat(
                        IntStream.range(0, 20)
                                .mapToLong(i -> ticket("t" + i).ask(new Get()).edits())
                                .sum())
                .isEqualTo(written);
    }
}
