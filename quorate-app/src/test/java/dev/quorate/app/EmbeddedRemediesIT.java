package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.NodeAdmin;
import dev.quorate.api.Reach;
import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.Tasks;
import dev.quorate.internal.backups.archive.BackupCatalog;
import dev.quorate.internal.backups.archive.BackupDescription;
import dev.quorate.internal.backups.archive.SegmentReader;
import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.internal.metadata.ArchiveHole;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.metadata.BackupVerification;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.metadata.TaskPause;
import dev.quorate.internal.node.StateRestore;
import dev.quorate.internal.node.health.HealthReport;
import dev.quorate.internal.node.health.Problem.Kind;
import dev.quorate.internal.node.health.ProblemRules;
import dev.quorate.internal.node.health.Symptoms;
import dev.quorate.message.Write;
import dev.quorate.node.Quorate;
import dev.quorate.types.GroupId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Causes the problems of one embedded node, runs the commands that they print, and sees the causes
/// gone. All commands find the node by its directory. [ClusterRemediesIT] has those of several
/// nodes.
@Tag("full")
class EmbeddedRemediesIT {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    record Add(long amount) implements Write<Long> {}

    record Wake() implements Write<Long> {}

    record Order() implements Write<String> {}

    record Mail() {}

    private static final Entity<Long> COUNT =
            Entity.of("count", 0L)
                    .onWrite(Add.class, (count, add) -> count.set(count.get() + add.amount()))
                    .onWrite(Order.class, (count, _) -> count.start(new Mail()))
                    .onWrite(
                            Wake.class,
                            (count, _) -> {
                                count.wakeAt(count.time());
                                return count.set(1L);
                            })
                    .onTimer(_ -> {
                        throw new IllegalStateException("a bug");
                    });

    /// Its timers are due at once, and take 15 ms.
    private static final Entity<Long> SLOW =
            Entity.of("slow", 0L)
                    .onWrite(
                            Wake.class,
                            (slow, _) -> {
                                slow.wakeAt(slow.time());
                                return slow.set(1L);
                            })
                    .onTimer(_ -> LockSupport.parkNanos(15_000_000));

    private final AtomicBoolean hasMailServer = new AtomicBoolean();
    private final AtomicInteger mails = new AtomicInteger();

    @TempDir private Path directory;
    private Path home;
    private Path backups;
    private Quorate node;
    private NodeAdmin admin;

    @BeforeEach
    void start() throws IOException {
        home = directory.resolve("node");
        backups = directory.resolve("my backups");
        node =
                Quorate.builder(home)
                        .setting("journal.segment", "8MiB")
                        .machines(Entities.of(COUNT, SLOW))
                        .start();
        node.register(
                Tasks.of()
                        .on(
                                Mail.class,
                                (_, _) -> {
                                    if (!hasMailServer.get()) {
                                        throw new IllegalStateException("no mail server");
                                    }
                                    mails.incrementAndGet();
                                    return null;
                                }));
        admin =
                NodeAdmin.start(
                        node, home, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    @AfterEach
    void stop() {
        admin.close();
        node.close();
    }

    private String run(String... arguments) {
        return Fleet.run(home, arguments).expect(0);
    }

    private List<Path> backups() throws IOException {
        try (Stream<Path> files = Files.list(backups)) {
            return files.filter(one -> one.getFileName().toString().matches("\\d.*"))
                    .sorted()
                    .toList();
        }
    }

    /// The remedy that the problems have when time has passed, or a symptom has lasted.
    private Remedy later(Kind kind, Duration time, List<Symptoms.Lasting> symptoms) {
        HealthReport now = node.internal().health().problems(Duration.ZERO).reports().getFirst();
        HealthReport aged =
                new HealthReport(
                        now.node(),
                        now.state(),
                        now.uptimeSeconds(),
                        now.troubles(),
                        now.replicas(),
                        symptoms,
                        now.refusals(),
                        now.waits(),
                        now.host(),
                        now.failures(),
                        now.relays(),
                        now.conflicts(),
                        now.handlers());
        return ProblemRules.of(node.metadata().view(), List.of(aged), Instant.now().plus(time))
                .stream()
                .filter(problem -> problem.kind() == kind)
                .map(problem -> new Remedy(home, problem.remedy()))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void timersFailing() {
        node.entity(COUNT, "k").ask(new Wake());
        Remedy remedy = Remedy.of(home, Kind.TIMERS_FAILING, "");

        assertThat(remedy.run("--failed-timers")).contains("a bug");
        remedy.run("--delete", "KEY", "k");

        Remedy.awaitEnd(home, Kind.TIMERS_FAILING, "");
    }

    @Test
    void timersLate() {
        IntStream.range(0, 1_200)
                .mapToObj(key -> node.entity(SLOW, "k" + key).askAsync(new Wake()))
                .toList()
                .forEach(CompletableFuture::join);

        var _ = Remedy.of(home, Kind.TIMERS_LATE, "slow");

        Remedy.awaitEnd(home, Kind.TIMERS_LATE, "slow");
    }

    @Test
    void outboxFailingAndTasksPaused() {
        node.entity(COUNT, "k").ask(new Order());
        Remedy remedy = Remedy.of(home, Kind.OUTBOX_FAILING, "");
        assertThat(remedy.run("--failing")).contains("no mail server");
        remedy.run("--drop", "KEY", "k", "ID", failingId());
        Remedy.awaitEnd(home, Kind.OUTBOX_FAILING, "");

        node.entity(COUNT, "k").ask(new Order());
        remedy = Remedy.of(home, Kind.OUTBOX_FAILING, "");
        remedy.run("--retry", "KEY", "k", "ID", failingId());
        var _ =
                node.group(GroupId.METADATA)
                        .submit(
                                MetadataCodec.encode(TaskPause.after("a restore")),
                                LIMIT,
                                Reach.FORWARD)
                        .join();
        remedy = Remedy.of(home, Kind.TASKS_PAUSED, "");
        hasMailServer.set(true);
        remedy.run("--resume");

        await().atMost(LIMIT).until(() -> mails.get() > 0);
        Remedy.awaitEnd(home, Kind.TASKS_PAUSED, "");
        Remedy.awaitEnd(home, Kind.OUTBOX_FAILING, "");
    }

    private String failingId() {
        return run("outbox", "count", "--failing", "-o", "json")
                .replaceFirst("(?s).*?\"id\" *: *\"([^\"]+)\".*", "$1");
    }

    @Test
    void groupSaturated() {
        var busy =
                new Symptoms.Lasting(new Symptoms.Symptom(Symptoms.Kind.LANE_BUSY, 1, 0), 600_000);

        later(Kind.GROUP_SATURATED, Duration.ZERO, List.of(busy)).run("spread");

        await().atMost(LIMIT).until(() -> Set.copyOf(node.view().groupOfVShard()).size() > 1);
    }

    @Test
    void restoreIncomplete() {
        long _ = StateRestore.of(node).begin("interrupted", _ -> {});

        Remedy.of(home, Kind.RESTORE_INCOMPLETE, "").run("--cancel");

        Remedy.awaitEnd(home, Kind.RESTORE_INCOMPLETE, "");
        assertThat(node.entity(COUNT, "k").ask(new Add(1))).isOne();
    }

    @Test
    void backupOverdue() throws IOException {
        run("backup", backups.toString(), "--every", "1h");
        assertThat(Fleet.run(home, "backup", backups.toString(), "--every", "2s").errors())
                .contains("replaces", "--every 1h");
        later(Kind.BACKUP_OVERDUE, Duration.ofHours(1), List.of()).attempt("backup");
        Files.move(backups, directory.resolve("broken disk"));
        Files.createDirectory(backups);
        Remedy remedy = Remedy.of(home, Kind.BACKUP_OVERDUE, "no running node has");

        await().atMost(LIMIT)
                .untilAsserted(() ->
                        assertThat(run("backup", backups.toString()))
                                .contains("does not use this one"));
        assertThat(Remedy.listed(home, Kind.BACKUP_OVERDUE, "no running node has")).hasSize(1);
        remedy.run("--every");

        int taken = backups().size();
        await().atMost(LIMIT).until(() -> backups().size() > taken);
        Remedy.awaitEnd(home, Kind.BACKUP_OVERDUE, "");
    }

    @Test
    void backupUnverified() throws IOException {
        node.entity(COUNT, "k").ask(new Add(1));
        run("backup", backups.toString(), "--every", "1h");
        await().atMost(LIMIT)
                .until(() -> BackupVerification.in(node.settings().all().now()).good() != null);
        try (Stream<Path> files = Files.walk(backups().getLast())) {
            Path largest =
                    files.filter(Files::isRegularFile)
                            .filter(one -> !one.toString().endsWith(".properties"))
                            .max(Comparator.comparingLong(one -> one.toFile().length()))
                            .orElseThrow();
            Files.delete(largest);
        }
        // the next verification is due after a day
        node.settings().set(ArchiveSettings.VERIFICATION, "");
        node.settings().set(ArchiveSettings.LAST_BACKUP, Instant.now().toString());

        Remedy remedy = Remedy.of(home, Kind.BACKUP_UNVERIFIED, "");
        await().atMost(LIMIT).untilAsserted(() -> remedy.run("backup"));

        Remedy.awaitEnd(home, Kind.BACKUP_UNVERIFIED, "");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--continuous", "--stop"})
    void archiveStopped(String command) throws IOException {
        run("backup", backups.toString(), "--continuous");
        admin.close();
        Files.move(backups, directory.resolve("broken disk"));
        admin =
                NodeAdmin.start(
                        node, home, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));

        Remedy.of(home, Kind.ARCHIVE_STOPPED, "").run(command);

        Remedy.awaitEnd(home, Kind.ARCHIVE_STOPPED, "");
        assertThat(ArchiveSettings.isOn(node.metadata().view()))
                .isEqualTo(command.equals("--continuous"));
    }

    @Test
    void aBackupRightAfterARestoreClosesTheHole() throws IOException {
        run("backup", backups.toString(), "--continuous");
        run("restore", backups.toString());
        String hole = "1 open " + ArchiveHole.REPLACED;

        await().atMost(LIMIT)
                .untilAsserted(() -> {
                    node.settings().set(ArchiveSettings.HOLES, hole);
                    later(Kind.ARCHIVE_HOLE, Duration.ZERO, List.of()).run("backup");
                });
        node.entity(COUNT, "k").ask(new Add(1));

        BackupDescription description =
                BackupCatalog.at(TargetAddress.of(backups)).all().getLast().description();
        SegmentReader changes =
                SegmentReader.after(
                        description, BackupCatalog.at(TargetAddress.of(backups)).segments());
        await().atMost(LIMIT).until(changes::confirm);
        Remedy.awaitEnd(home, Kind.ARCHIVE_HOLE, "");
    }
}
