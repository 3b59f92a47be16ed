package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.NodeAdmin;
import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.Tasks;
import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.node.health.HealthReport;
import dev.quorate.internal.node.health.Problem.Kind;
import dev.quorate.internal.node.health.ProblemRules;
import dev.quorate.internal.node.health.Symptoms;
import dev.quorate.internal.placement.Placement;
import dev.quorate.message.Write;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Founders;
import dev.quorate.node.Quorate;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Causes work that does not end on three embedded nodes with one replica for each group, and
/// follows the printed remedies.
@Tag("full")
class StuckRemediesIT {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    record Put(String text) implements Write<String> {}

    record Order() implements Write<String> {}

    record Mail() {}

    private static final Entity<String> NOTE =
            Entity.of("note", "")
                    .onWrite(Put.class, (note, put) -> note.set(put.text()).substring(0, 1))
                    .onWrite(Order.class, (note, _) -> note.start(new Mail()));

    @TempDir private Path directory;
    private final Map<Integer, Quorate> nodes = new TreeMap<>();
    private Path home;
    private Quorate first;
    private NodeAdmin admin;

    @BeforeEach
    void found() throws IOException {
        List<Founders.Founder> founders = new ArrayList<>();
        for (int i = 1; i <= 3; i++) {
            try (DatagramSocket free = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
                founders.add(
                        new Founders.Founder(
                                directory.resolve("node-" + i),
                                "127.0.0.1:" + free.getLocalPort(),
                                "",
                                "",
                                Map.of(
                                        "journal.segment",
                                        "8MiB",
                                        "snapshots.budget",
                                        "64KiB",
                                        "raft.keep-entries",
                                        "2",
                                        "apply.flush-every",
                                        "100ms")));
            }
        }
        Founders.prepare(new Founders.Plan(founders, 3, 1, directory.resolve("ca")));
        first = start(1);
        start(2);
        start(3);
        nodes.values().forEach(node -> assertThat(node.awaitReady(LIMIT)).isTrue());
        home = directory.resolve("node-1");
        admin =
                NodeAdmin.start(
                        first, home, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    private Quorate start(int number) {
        Quorate node =
                Quorate.start(
                        QuorateConfig.load(directory.resolve("node-" + number)), Entities.of(NOTE));
        nodes.put(number, node);
        return node;
    }

    private void stop(int number) {
        Objects.requireNonNull(nodes.remove(number)).close();
    }

    @AfterEach
    void stop() {
        admin.close();
        nodes.values().forEach(Quorate::close);
    }

    private ClusterView.Group groupOf(String key) {
        return Objects.requireNonNull(
                first.view().groupOf(KeySlot.vshardOf(Bytes.utf8(key).toByteArray())));
    }

    private String keyOn(int number) {
        return IntStream.range(0, 1_000)
                .mapToObj(i -> "k" + i)
                .filter(key -> groupOf(key).replicas().contains(new NodeId(number)))
                .findFirst()
                .orElseThrow();
    }

    /// The remedies for moves that the present symptoms give after an hour.
    private List<Remedy> remediesOfMoves() {
        List<HealthReport> aged =
                first.internal().health().problems(Duration.ZERO).reports().stream()
                        .map(now ->
                                new HealthReport(
                                        now.node(),
                                        now.state(),
                                        now.uptimeSeconds(),
                                        now.troubles(),
                                        now.replicas(),
                                        now.symptoms().stream()
                                                .map(one ->
                                                        new Symptoms.Lasting(
                                                                one.symptom(), 3_600_000))
                                                .toList(),
                                        now.refusals(),
                                        now.waits(),
                                        now.host(),
                                        now.failures(),
                                        now.relays(),
                                        now.conflicts(),
                                        now.handlers()))
                        .toList();
        return ProblemRules.of(first.metadata().view(), aged, Instant.now()).stream()
                .filter(problem -> problem.kind() == Kind.MOVE_STUCK)
                .map(problem -> new Remedy(home, problem.remedy()))
                .toList();
    }

    private Remedy awaitStuckMove() {
        return await().atMost(LIMIT).until(this::remediesOfMoves, all -> !all.isEmpty()).getFirst();
    }

    @Test
    void theMoveOfAReplicaIsAborted() {
        // its snapshot exceeds the budget
        byte[] noise = new byte[100_000];
        new Random(1).nextBytes(noise);
        String key = keyOn(3);
        for (int i = 0; i < 20; i++) {
            first.entity(NOTE, "{" + key + "}" + i)
                    .withDeadline(LIMIT)
                    .ask(new Put(HexFormat.of().formatHex(noise)));
        }
        Fleet.run(home, "groups", "constrain", "" + groupOf(key).id().value(), "node!=3").expect(0);
        String own = "abort " + groupOf(key).id().value();
        await().atMost(LIMIT)
                .during(Duration.ofSeconds(2))
                .until(() -> remediesOfMoves().stream().anyMatch(one -> one.text().contains(own)));
        // or it would be planned again
        first.settings().set(ClusterSettings.PLACEMENT, Placement.PAUSED);
        remediesOfMoves().stream()
                .filter(one -> one.text().contains(own))
                .findFirst()
                .orElseThrow()
                .run(own);
        await().atMost(LIMIT)
                .until(() -> remediesOfMoves().stream().noneMatch(one -> one.text().contains(own)));
        assertThat(groupOf(key).replicas()).containsExactly(new NodeId(3));
    }

    @Test
    void theMoveOfAVShardEndsWhenItsTargetIsBack() {
        String key = keyOn(1);
        GroupId target = groupOf(keyOn(3)).id();
        stop(3);
        Fleet.run(
                        home,
                        "groups",
                        "move",
                        "" + KeySlot.vshardOf(Bytes.utf8(key).toByteArray()).value(),
                        "--to",
                        "" + target.value())
                .expect(0);
        Remedy remedy = awaitStuckMove();
        assertThat(remedy.attempt("groups").out()).contains("ARRIVING");
        start(3);
        await().atMost(LIMIT).until(() -> remediesOfMoves().isEmpty());
        assertThat(groupOf(key).id()).isEqualTo(target);
    }

    @Test
    void aTransactionInDoubtEndsWhenItsGroupIsBack() {
        List<String> keys = List.of(keyOn(2), keyOn(3));
        Semaphore hasWritten = new Semaphore(0);
        CompletableFuture<Boolean> isDown = new CompletableFuture<>();
        CompletableFuture<Boolean> transaction =
                CompletableFuture.supplyAsync(
                        () ->
                                first.transactionClient()
                                        .withDeadline(LIMIT)
                                        .transact(
                                                keys,
                                                all -> {
                                                    keys.forEach(key ->
                                                            all.ask(NOTE, key, new Put("text")));
                                                    hasWritten.release();
                                                    return isDown.join();
                                                }),
                        Thread::startVirtualThread);
        hasWritten.acquireUninterruptibly();
        stop(3);
        isDown.complete(true);
        assertThat(Remedy.of(home, Kind.TRANSACTIONS_IN_DOUBT, "").text())
                .contains("Start or repair the nodes");
        start(3);
        Remedy.awaitEnd(home, Kind.TRANSACTIONS_IN_DOUBT, "");
        assertThat(transaction).succeedsWithin(LIMIT);
    }

    @Test
    void delayedTasksRunOnceTheOneBeforeThemEnds() {
        CompletableFuture<Boolean> hasMailServer = new CompletableFuture<>();
        AtomicInteger mails = new AtomicInteger();
        Tasks tasks =
                Tasks.of()
                        .on(
                                Mail.class,
                                1,
                                LIMIT.multipliedBy(2),
                                (_, _) -> {
                                    hasMailServer.join();
                                    mails.incrementAndGet();
                                    return null;
                                });
        nodes.values().forEach(node -> node.register(tasks));
        IntStream.range(0, 2)
                .forEach(_ -> first.entity(NOTE, keyOn(1)).withDeadline(LIMIT).ask(new Order()));
        assertThat(Remedy.of(home, Kind.OUTBOX_DELAYED, "").run("outbox")).contains("Mail");
        hasMailServer.complete(true);
        Remedy.awaitEnd(home, Kind.OUTBOX_DELAYED, "");
        await().atMost(LIMIT).until(() -> mails.get() == 2);
    }
}
