package dev.quorate.examples;

import static dev.quorate.examples.Ledger.BOOK;
import static dev.quorate.examples.LedgerDisasterIT.quorate;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.NodeAdmin;
import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityEvent;
import dev.quorate.entity.EntityException;
import dev.quorate.entity.ServiceAdapter;
import dev.quorate.internal.node.call.ProgramSchemas;
import dev.quorate.message.Read;
import dev.quorate.message.Refusal;
import dev.quorate.message.Write;
import dev.quorate.node.EntityRef;
import dev.quorate.node.EntitySet;
import dev.quorate.node.Quorate;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.node.directory.StartRefused;
import dev.quorate.service.Services;
import dev.quorate.service.Since;
import dev.quorate.sim.TestCluster;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Entities on real nodes, with the commands of operators.
@Tag("full")
class EntityOperationsIT {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @TempDir Path directory;

    static NodeAdmin admin(Quorate node) throws IOException {
        return NodeAdmin.start(
                node,
                node.config().directory(),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    static String command(int exitCode, Quorate node, NodeAdmin admin, Object... words)
            throws Exception {
        String token = Files.readString(node.config().directory().resolve("admin.token")).strip();
        return quorate(
                Map.of("QUORATE_ADMIN", admin.url(), "QUORATE_ADMIN_TOKEN", token),
                exitCode,
                words);
    }

    @Test
    void entitiesAreWatchedShownCheckedAndRecovered() throws Exception {
        Path survivor;
        try (TestCluster cluster = TestCluster.start(directory, Entities.of(BOOK));
                NodeAdmin admin = admin(cluster.node(1))) {
            Quorate node = cluster.node(1);
            survivor = cluster.directory(1);
            List<Object> replies = new CopyOnWriteArrayList<>();
            try (var _ =
                    node.entity(BOOK, "cash")
                            .watch(event -> replies.add(((EntityEvent.Written) event).reply()))) {
                cluster.node(2).entity(BOOK, "cash").ask(new Ledger.Open("ada", 10));
                cluster.node(2).entity(BOOK, "cash").once("pay").ask(new Ledger.Withdraw("ada", 3));
                cluster.restart(2);
                assertThat(
                                cluster.node(2)
                                        .entity(BOOK, "cash")
                                        .once("pay")
                                        .ask(new Ledger.Withdraw("ada", 3)))
                        .isEqualTo(7);
                await().until(() -> replies.equals(List.of(10L, 7L)));
            }
            assertThat(command(0, node, admin, "entity", "book", "cash"))
                    .containsIgnoringWhitespaces("{\"key\":\"ada\",\"value\":7}");
            assertThat(command(0, node, admin, "entity")).contains("book: 1 stored, 11 bytes");
            assertThat(command(1, node, admin, "entity", "boot", "cash")).contains("only [book]");
            try (InputStream metrics = URI.create(admin.url() + "/metrics").toURL().openStream()) {
                assertThat(Bytes.wrap(metrics.readAllBytes()).toUtf8())
                        .contains("quorate_entities{type=\"book\"} 1");
            }
            command(0, node, admin, "check");
        }
        // a node that a builder has configured has no such file
        Path settings = survivor.resolve(QuorateConfig.FILE);
        Path aside = Files.move(settings, directory.resolve("aside.toml"));
        quorate(
                0,
                "recover",
                "--dir",
                survivor,
                "--machines",
                Ledger.class.getName() + "#BOOK",
                "--class-path",
                Path.of(Ledger.class.getProtectionDomain().getCodeSource().getLocation().toURI()),
                "--apply",
                "--revoke-users",
                "none",
                "--lost",
                "2,3");
        Files.move(aside, settings);
        try (Quorate node = Quorate.startSingle(survivor, Entities.of(BOOK))) {
            assertThat(node.entity(BOOK, "cash").ask(new Ledger.Total())).isEqualTo(7);
        }
    }

    /// Checks rule G10.
    @Test
    void theLayoutChangesWhileACallerWrites() throws Exception {
        try (Quorate node = Quorate.startSingle(directory, Entities.of(BOOK));
                NodeAdmin admin = admin(node)) {
            AtomicBoolean isDone = new AtomicBoolean();
            CompletableFuture<Integer> written =
                    CompletableFuture.supplyAsync(
                            () -> {
                                int count = 0;
                                while (!isDone.get()) {
                                    node.entity(BOOK, "b" + count++)
                                            .withDeadline(LIMIT)
                                            .ask(new Ledger.Open("ada", 1));
                                }
                                return count;
                            },
                            Thread::startVirtualThread);
            try {
                assertThat(command(0, node, admin, "groups")).contains("compact");
                assertThat(command(0, node, admin, "rebalance", "spread")).contains("are moving");
                assertThat(command(0, node, admin, "rebalance", "spread", "--wait"))
                        .contains("are spread over");
                assertThat(command(0, node, admin, "groups")).doesNotContain("compact");
                assertThat(command(0, node, admin, "rebalance", "compact", "--wait"))
                        .contains("One group has all vShards");
                assertThat(command(0, node, admin, "groups", "split", "1", "--wait"))
                        .contains("has half of the vShards of group 1");
            } finally {
                isDone.set(true);
            }
            int count = written.join();
            for (int i = 0; i < count; i++) {
                assertThat(node.entity(BOOK, "b" + i).ask(new Ledger.Total())).isEqualTo(1);
            }
        }
    }

    record Hang() implements Write<Long> {}

    record Nest() implements Write<Long> {}

    record Arm() implements Write<Long> {}

    record Now() implements Read<Instant> {}

    static void awaitProblem(Quorate node, NodeAdmin admin, String... parts) throws IOException {
        String token = Files.readString(node.config().directory().resolve("admin.token")).strip();
        await().atMost(LIMIT)
                .untilAsserted(() -> {
                    URLConnection request =
                            URI.create(admin.url() + "/v1/problems").toURL().openConnection();
                    request.setRequestProperty("Authorization", "Bearer " + token);
                    try (InputStream problems = request.getInputStream()) {
                        assertThat(Bytes.wrap(problems.readAllBytes()).toUtf8()).contains(parts);
                    }
                });
    }

    /// Rules E9 and E13, with the remedies that `health` names.
    @Test
    void aFailureBelongsToOneCall() throws Exception {
        CompletableFuture<Long> release = new CompletableFuture<>();
        AtomicReference<Runnable> nested = new AtomicReference<>();
        Entity<Long> type =
                Entity.of("job", 0L)
                        .onWrite(Hang.class, (job, _) -> job.set(release.join()))
                        .onWrite(
                                Nest.class,
                                (_, _) -> {
                                    nested.get().run();
                                    return 0L;
                                })
                        .onWrite(
                                Arm.class,
                                (job, _) -> {
                                    job.wakeAt(job.time());
                                    return job.get();
                                })
                        .onRead(Now.class, (job, _) -> job.time())
                        .onTimer(_ -> {
                            throw new IllegalStateException("no mail server");
                        });
        try (Quorate node = Quorate.startSingle(directory, Entities.of(type));
                NodeAdmin admin = admin(node)) {
            EntityRef ada = node.entity(type, "ada").withDeadline(LIMIT);
            EntityRef bob = node.entity(type, "bob").withDeadline(LIMIT);
            nested.set(() -> bob.ask(new Now()));
            assertThatThrownBy(() -> ada.ask(new Nest()))
                    .isInstanceOf(EntityException.class)
                    .hasMessageContaining("transaction");
            Instant idle = bob.ask(new Now());
            await().atMost(LIMIT).until(() -> bob.ask(new Now()).isAfter(idle.plusMillis(100)));

            assertThatThrownBy(() -> ada.withDeadline(Duration.ofSeconds(4)).ask(new Hang()))
                    .isInstanceOf(RuntimeException.class);
            awaitProblem(node, admin, "handler-hung", "Hang of entity job, key ada");
            assertThatThrownBy(() -> ada.ask(new Hang())).hasMessageContaining("has not returned");
            release.complete(7L);
            assertThat(ada.ask(new Arm())).isZero();

            awaitProblem(node, admin, "timers-failing", "key ada", "no mail server");
            assertThat(command(0, node, admin, "entity", "job", "--failed-timers"))
                    .contains("ada: due", "no mail server");
            assertThat(command(0, node, admin, "entity", "job", "ada", "--delete"))
                    .contains("Deleted");
            assertThat(command(0, node, admin, "entity", "job", "--failed-timers"))
                    .contains("No timer");
        } finally {
            release.complete(0L);
        }
    }

    record Note(String text) {}

    record Memo(String words) {}

    @Test
    void aBackupIsRestoredOnlyIntoAProgramThatCanReadIt() throws Exception {
        Path backups = directory.resolve("backups");
        Entity<Note> before =
                Entity.of("note", new Note(""))
                        .onWrite(
                                Arm.class,
                                (note, _) -> (long) note.set(new Note("a")).text().length());
        try (Quorate node = Quorate.startSingle(directory.resolve("old"), Entities.of(before));
                NodeAdmin admin = admin(node)) {
            node.entity(before, "ada").withDeadline(LIMIT).ask(new Arm());
            await().atMost(LIMIT)
                    .until(() -> ProgramSchemas.isStored(node.metadata().view(), "note"));
            command(0, node, admin, "backup", backups);
        }
        Entity<Memo> after = Entity.of("note", new Memo("")).onWrite(Arm.class, (_, _) -> 0L);
        try (Quorate node = Quorate.startSingle(directory.resolve("new"), Entities.of(after));
                NodeAdmin admin = admin(node)) {
            assertThat(command(1, node, admin, "restore", backups))
                    .contains("would misread what the backup has", "value.text is missing");
        }
    }

    record Wait() implements Read<Long> {}

    @Test
    void aHandlerThatHangsInAskEachEndsOnlyItsQuery() throws Exception {
        CompletableFuture<Long> release = new CompletableFuture<>();
        Entity<Long> type =
                Entity.of("job", 0L)
                        .onWrite(Arm.class, (job, _) -> job.set(1L))
                        .onRead(Wait.class, (_, _) -> release.join())
                        .onRead(Now.class, (job, _) -> job.time());
        try (Quorate node = Quorate.startSingle(directory, Entities.of(type));
                NodeAdmin admin = admin(node)) {
            node.entity(type, "ada").withDeadline(LIMIT).ask(new Arm());
            EntitySet all = node.entities(type).with(node.queries().within(Duration.ofSeconds(2)));
            assertThatThrownBy(() -> count(all, new Wait())).hasMessageContaining("deadline");
            awaitProblem(node, admin, "handler-hung", "Wait of entity job, key ada");
            assertThatThrownBy(() -> count(all, new Wait()))
                    .hasMessageContaining("has not returned");
            assertThat(count(node.entities(type), new Now())).isOne();
        } finally {
            release.complete(0L);
        }
    }

    private static <R> long count(EntitySet entities, Read<R> message) {
        try (Stream<Map.Entry<String, R>> replies = entities.askEach(message)) {
            return replies.toList().size();
        }
    }

    @Test
    void aMissingTypeRefusesTheStartUntilItIsRetired() throws Exception {
        try (Quorate node = Quorate.startSingle(directory, Entities.of(BOOK))) {
            node.entity(BOOK, "cash").withDeadline(LIMIT).ask(new Ledger.Open("ada", 10));
            await().atMost(LIMIT)
                    .until(() -> ProgramSchemas.isStored(node.metadata().view(), "book"));
        }
        Entities without = Entities.of(Counter.COUNTER);
        assertThatThrownBy(() -> Quorate.startSingle(directory, without).close())
                .hasMessageContainingAll("entity book is missing", "retire(\"book\")");

        try (Quorate node = Quorate.startSingle(directory, without.retire("book"));
                NodeAdmin admin = admin(node)) {
            assertThat(command(1, node, admin, "entity", "counter", "--delete-all"))
                    .contains("host");
            assertThat(command(0, node, admin, "entity", "book", "--delete-all"))
                    .contains("Deleted entities: 1");
        }
        Quorate.startSingle(directory, without).close();
    }

    @Since(2)
    record Audit() implements Read<Long> {}

    @Test
    void aRollbackAfterTheFirstUseNamesItsCause() {
        Entity<Long> newer = BOOK.onRead(Audit.class, (book, _) -> book.get());
        try (TestCluster cluster = TestCluster.start(directory, Entities.of(newer))) {
            cluster.node(3)
                    .entity(newer, "cash")
                    .withDeadline(Duration.ofMinutes(1))
                    .ask(new Audit());
            assertThatThrownBy(() -> cluster.restart(3, Entities.of(BOOK)))
                    .hasMessageContaining("uses version 2 of entity book");
        }
    }

    @Test
    void aServiceMovesToDiskWithItsData() throws Exception {
        Path backups = directory.resolve("backups");
        try (Quorate node =
                        Quorate.startSingle(
                                directory.resolve("heap"), Services.of(ServiceLedger.SERVICE));
                NodeAdmin admin = admin(node)) {
            IntStream.range(0, 20)
                    .forEach(book ->
                            node.service(ServiceLedger.SERVICE)
                                    .write("b" + book, new ServiceLedger.Entry.Open("ada", book)));
            command(0, node, admin, "backup", backups);
        }
        var books = ServiceAdapter.of(ServiceLedger.SERVICE);

        assertThatThrownBy(() ->
                        Quorate.startSingle(directory.resolve("heap"), Entities.of(books.entity()))
                                .close())
                .isInstanceOf(StartRefused.class)
                .hasMessageContaining("has the states of services");
        try (Quorate node =
                        Quorate.startSingle(
                                directory.resolve("disk"), Entities.of(books.entity()));
                NodeAdmin admin = admin(node)) {
            command(0, node, admin, "restore", backups);
            EntityRef book = node.entity(books.entity(), "b7");
            assertThatThrownBy(() ->
                            book.ask(books.command(new ServiceLedger.Entry.Withdraw("ada", 8))))
                    .isInstanceOf(Refusal.class)
                    .hasMessage("ada has only 7");
            assertThat(book.ask(books.command(new ServiceLedger.Entry.Withdraw("ada", 5))))
                    .isEqualTo(Map.of("ada", 2L));
            try (var all = node.entities(books.entity()).askEach(books.query(null))) {
                assertThat(all.mapToLong(one -> one.getValue().get("ada")).sum()).isEqualTo(185);
            }
        }
    }
}
