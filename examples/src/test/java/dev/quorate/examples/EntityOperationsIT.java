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
import dev.quorate.entity.ServiceAdapter;
import dev.quorate.message.Read;
import dev.quorate.message.Refusal;
import dev.quorate.node.EntityRef;
import dev.quorate.node.Quorate;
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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Entities on real nodes, with the commands of operators.
@Tag("full")
class EntityOperationsIT {
    @TempDir Path directory;

    private static NodeAdmin admin(Quorate node) throws IOException {
        return NodeAdmin.start(
                node,
                node.config().directory(),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    private static String command(int exitCode, Quorate node, NodeAdmin admin, Object... words)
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
                "--lost",
                "2,3");
        try (Quorate node = Quorate.startSingle(survivor, Entities.of(BOOK))) {
            assertThat(node.entity(BOOK, "cash").ask(new Ledger.Total())).isEqualTo(7);
        }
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
                .hasMessageContaining("a command of another program");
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
