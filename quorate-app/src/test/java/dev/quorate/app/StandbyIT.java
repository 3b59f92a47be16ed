package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.NodeAdmin;
import dev.quorate.api.ClusterRole;
import dev.quorate.client.ClientWatch;
import dev.quorate.client.QuorateClient;
import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.Tasks;
import dev.quorate.internal.backups.archive.ArchiveSegment;
import dev.quorate.internal.backups.archive.BackupCatalog;
import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.internal.kv.KvServer;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.metadata.IssuedNumbers;
import dev.quorate.internal.metadata.ServiceVersions;
import dev.quorate.internal.metadata.StandbyState;
import dev.quorate.internal.metadata.TaskPause;
import dev.quorate.internal.node.BackupCut;
import dev.quorate.internal.node.ClosedStates;
import dev.quorate.internal.node.health.Problem.Kind;
import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.lock.FencedLock;
import dev.quorate.lock.TimedLock;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import dev.quorate.metadata.RestoreState;
import dev.quorate.metadata.RestoreStep;
import dev.quorate.node.Quorate;
import dev.quorate.node.RejectedException;
import dev.quorate.node.coordination.Candidate;
import dev.quorate.node.coordination.ClusterLock;
import dev.quorate.node.coordination.Coordination;
import dev.quorate.service.Since;
import dev.quorate.types.GroupId;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The commands of standbys on embedded nodes, also on false premises, and the remedies of their
/// problems. The simulator has the crashes and races.
@Tag("full")
@Tag("needs:QUORATE_TEST_WEED")
class StandbyIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Duration HOUR = Duration.ofHours(1);

    record Add(long amount) implements Write<Long> {}

    record Get() implements Read<Long> {}

    record Charge() {}

    @Since(2)
    record Clear() implements Write<Long> {}

    private static final Entity<Long> COUNT =
            Entity.of("count", 0L)
                    .onWrite(Add.class, (count, add) -> count.set(count.get() + add.amount()))
                    .onRead(Get.class, (count, _) -> count.get());
    private static final Entity<Long> LATER_COUNT =
            COUNT.onWrite(Clear.class, (count, _) -> count.set(0L));

    @TempDir private Path directory;
    private final List<Site> sites = new ArrayList<>();
    private String archive;
    private Site source;
    private Site standby;

    /// A cluster of one node.
    private final class Site {
        final Path home;
        Quorate node;
        NodeAdmin admin;

        final boolean foundsStandby;

        Site(String name) throws IOException {
            this(name, /* foundsStandby= */ false);
        }

        Site(String name, boolean foundsStandby) throws IOException {
            this.foundsStandby = foundsStandby;
            home = directory.resolve(name);
            start(COUNT);
            sites.add(this);
        }

        void start(Entity<Long> type) throws IOException {
            start(Entities.of(type));
        }

        void start(Entities program) throws IOException {
            node =
                    Quorate.builder(home)
                            .setting("journal.segment", "8MiB")
                            .setting("cluster.standby", Boolean.toString(foundsStandby))
                            .machines(program)
                            .start();
            admin =
                    NodeAdmin.start(
                            node, home, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        }

        void stop() {
            admin.close();
            node.close();
        }

        String run(String... words) {
            return Fleet.run(home, words).expect(0);
        }

        String refusal(String... words) {
            Fleet.Ran ran = Fleet.run(home, words);
            ran.expect(1);
            return ran.errors();
        }

        long add(String key, long amount) {
            return node.entity(COUNT, key).ask(new Add(amount));
        }

        /// Waits until this standby has all writes that its source has acknowledged.
        void awaitWrites() {
            long micros = node.internal().clusterMicros();
            await().atMost(LIMIT)
                    .until(() ->
                            node.internal().closed() instanceof StandbyState state
                                    && state.isWhole()
                                    && state.progress().checkpointMicros() > micros);
        }

        long entries() {
            return node.status().groups().stream()
                    .filter(one -> !one.id().equals(GroupId.METADATA))
                    .mapToLong(one -> one.appliedIndex())
                    .sum();
        }
    }

    @BeforeEach
    void start() throws IOException {
        archive = directory.resolve("the archive").toString();
        source = new Site("source");
        standby = new Site("standby");
        source.add("a", 1);
    }

    @AfterEach
    void stop() {
        sites.forEach(Site::stop);
    }

    private void follow() {
        source.run("backup", archive, "--continuous");
        assertThat(standby.run("standby", "follow", archive)).contains("serves no clients");
        standby.awaitWrites();
    }

    private static void requireClosed(Site site, ClusterRole role) {
        assertThat(site.node.role()).isEqualTo(role);
        for (ThrowingCallable call :
                List.<ThrowingCallable>of(
                        () -> site.add("a", 1),
                        () -> site.node.entities(COUNT).askEach(new Get()).toList(),
                        () -> site.node.sequences().next("invoices"),
                        () -> site.node.coordination().lock("job"),
                        () -> site.node.settings().set("color", "red"))) {
            assertThatThrownBy(call)
                    .isInstanceOfSatisfying(
                            RejectedException.class,
                            refused ->
                                    assertThat(refused.role())
                                            .as(refused.getMessage())
                                            .isEqualTo(role));
        }
    }

    @Test
    void aHandOverLosesNothingAndOnlyOneClusterServes() {
        follow();
        source.add("a", 1);
        source.node.settings().set("color", "green");
        source.node.register(Tasks.of().on(Charge.class, (_, _) -> null));
        source.run("outbox", "--pause", "Charge");
        long number = source.node.sequences().next("orders");
        requireClosed(standby, ClusterRole.STANDBY);
        assertThat(standby.refusal("standby", "promote")).contains("has not handed over");
        assertThat(standby.refusal("standby", "hand-over"))
                .contains("run this command on its source");
        assertThat(source.refusal("standby", "promote")).contains("no standby");

        source.run("standby", "hand-over");
        requireClosed(source, ClusterRole.HANDED_OVER);
        assertThat(source.refusal("backup", archive, "--stop", "--force")).contains("handed over");
        assertThat(source.refusal("restore", archive)).contains("handed over");
        Remedy.of(source.home, Kind.HANDED_OVER, "").run("--cancel");
        assertThat(source.add("a", 1)).isEqualTo(3);
        assertThat(standby.refusal("standby", "promote")).contains("has cancelled");

        source.run("standby", "hand-over");
        assertThat(standby.run("standby", "promote", "--dry-run")).contains("no write is lost");
        assertThat(standby.run("standby", "promote")).contains("all writes of its source");
        assertThat(standby.add("a", 1)).isEqualTo(4);
        assertThat(standby.node.settings().get("color")).isEqualTo("green");
        assertThat(TaskPause.classesIn(standby.node.metadata().view())).containsExactly("Charge");
        assertThat(standby.node.sequences().next("orders"))
                .isBetween(number + 1, number + 1_000_000);
        assertThat(source.refusal("standby", "hand-over", "--cancel"))
                .containsAnyOf("has sealed", "not cancelled");
        requireClosed(source, ClusterRole.HANDED_OVER);
        assertThat(standby.refusal("backup", archive, "--continuous")).contains("another cluster");
    }

    /// Rule S15. The source has spread, so the standby must move vShards while it is closed.
    @Test
    void aClusterThatIsFoundedAsAStandbyServesOnlyAfterItsPromotion() throws IOException {
        standby = new Site("founded closed", /* foundsStandby= */ true);
        requireClosed(standby, ClusterRole.STANDBY);
        standby.stop();
        standby.start(COUNT);
        requireClosed(standby, ClusterRole.STANDBY);
        assertThat(standby.run("standby", "status")).contains("follows no archive yet");
        assertThat(standby.refusal("standby", "promote", "--force")).contains("standby follow");
        source.run("rebalance", "spread");
        source.run("backup", archive, "--continuous");
        assertThat(standby.refusal("restore", archive)).contains("standby follow");

        standby.run("standby", "follow", archive);
        standby.awaitWrites();
        source.run("standby", "hand-over");
        standby.run("standby", "promote");
        standby.stop();
        standby.start(COUNT);
        assertThat(standby.add("a", 1)).isEqualTo(2);
    }

    /// Rule S12.
    @Test
    void locksEndWithTheirClusterAndTimedOnesMove() throws InterruptedException {
        Candidate early = standby.node.coordination().campaign("billing", "standby");
        ClusterLock held = source.node.coordination().lock("job");
        TimedLock timed = source.node.coordination().tryLockFor("nightly", HOUR).orElseThrow();

        follow();
        await().atMost(LIMIT).until(early.lost()::isDone);
        source.run("standby", "hand-over");
        assertThat(held.lost()).isDone();
        standby.run("standby", "promote");

        Coordination next = standby.node.coordination();
        assertThat(next.tryLockFor("nightly", HOUR)).isEmpty();
        assertThat(next.tryLock("nightly", Duration.ZERO)).isEmpty();
        try (ClusterLock lock = next.lock("job");
                Candidate leader = next.campaign("billing", "again")) {
            assertThat(leader.awaitElected(LIMIT)).isTrue();
            assertThat(List.of(lock.token(), leader.token()))
                    .allMatch(token -> token > timed.token());
        }
    }

    /// Rule S13.
    @Test
    void aStandbyHasTheUsersOfItsSourceAndNoOthers() {
        source.run("user", "add", "amy", "--role", "admin");
        standby.run("user", "add", "guest", "--role", "admin");
        source.run("backup", archive, "--continuous");

        assertThat(standby.run("standby", "follow", archive))
                .contains("Removed, because the source lacks them: admin.user.guest.");
        assertThat(standby.run("user", "list")).contains("amy").doesNotContain("guest");
        assertThat(standby.refusal("user", "add", "guest", "--role", "admin"))
                .contains("has the users of its source: change them there");

        source.run("user", "remove", "amy");
        await().atMost(LIMIT).until(() -> !standby.run("user", "list").contains("amy"));
        source.run("user", "add", "bob", "--role", "admin");
        source.run("standby", "hand-over");
        assertThat(source.refusal("user", "remove", "bob")).contains("handed over");
        standby.run("standby", "promote");

        assertThat(standby.run("user", "list")).contains("bob");
        standby.run("user", "remove", "bob");
    }

    /// Rule S14.
    @Test
    void aSourceThatWasDownAtThePromotionStartsClosed() throws IOException {
        follow();
        source.stop();
        standby.run("standby", "promote", "--force");

        source.start(COUNT);

        requireClosed(source, ClusterRole.HANDED_OVER);
    }

    /// Rule S5.
    @Test
    void aStandbyChecksItsProgramAtOnceAndNeedsNoRetiredType() throws IOException {
        Entity<Long> coupon = Entity.of("coupon", 0L).onWrite(Add.class, (one, _) -> one.set(1L));
        follow();
        for (Site site : List.of(standby, source)) {
            site.stop();
            site.start(Entities.of(COUNT, coupon));
        }
        source.node.entity(coupon, "c").ask(new Add(1));
        standby.awaitWrites();
        source.stop();
        sites.remove(source);

        standby.stop();
        standby.start(COUNT);
        var _ = Remedy.of(standby.home, Kind.STANDBY_STOPPED, "the source uses entity coupon");
        assertThat(standby.refusal("standby", "promote", "--force")).contains("entity coupon");
        assertThat(BackupCatalog.at(TargetAddress.of(Path.of(archive))).segments().head(0))
                .extracting(ArchiveSegment.Header::ending)
                .isEqualTo(ArchiveSegment.Ending.NONE);

        standby.stop();
        standby.start(Entities.of(COUNT).retire("coupon"));
        await().atMost(LIMIT).until(() -> standby.node.role() == ClusterRole.ACTIVE);
    }

    @Test
    void aBackupWithARetiredTypeIsRestored() throws IOException {
        source.run("backup", archive);
        standby.stop();
        standby.start(Entities.of(Entity.of("other", 0L)).retire("count"));

        assertThat(standby.run("restore", archive)).contains("estored");
    }

    private static String replyOf(KvServer server, String command) throws IOException {
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), server.address().getPort())) {
            socket.getOutputStream().write((command + "\r\n").getBytes(StandardCharsets.UTF_8));
            return new BufferedReader(
                            new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                    .readLine();
        }
    }

    private static int statusOf(Site site, String probe) throws Exception {
        URI uri = URI.create(site.admin.url() + probe);
        try (HttpClient http = HttpClient.newHttpClient()) {
            return http.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.discarding())
                    .statusCode();
        }
    }

    @Test
    void clientsAvoidAClusterThatDoesNotFollowYet() throws Exception {
        try (KvServer west =
                        KvServer.start(source.node.internal(), ListenerOptions.at("127.0.0.1", 0));
                KvServer east =
                        KvServer.start(
                                standby.node.internal(), ListenerOptions.at("127.0.0.1", 0))) {
            for (int count = 2; count < 12; count++) {
                try (QuorateClient client =
                        QuorateClient.builder(
                                        "127.0.0.1:" + east.address().getPort(),
                                        "127.0.0.1:" + west.address().getPort())
                                .connect()) {
                    assertThat(client.entity("count", "a").ask(new Add(1))).isEqualTo(count);
                }
            }
        }
    }

    @Test
    void clientsAndProbesFindTheOpenCluster() throws Exception {
        follow();
        try (KvServer west =
                        KvServer.start(source.node.internal(), ListenerOptions.at("127.0.0.1", 0));
                KvServer east =
                        KvServer.start(
                                standby.node.internal(), ListenerOptions.at("127.0.0.1", 0));
                QuorateClient client =
                        QuorateClient.builder(
                                        "127.0.0.1:" + east.address().getPort(),
                                        "127.0.0.1:" + west.address().getPort())
                                .deadline(LIMIT)
                                .connect();
                ClientWatch watch = client.entity("count", "a").watch(_ -> {})) {
            assertThat(client.entity("count", "a").ask(new Add(1))).isEqualTo(2);
            assertThat(statusOf(source, "/health/active")).isEqualTo(200);
            assertThat(statusOf(standby, "/health/active")).isEqualTo(503);
            assertThat(statusOf(standby, "/health/ready")).isEqualTo(200);
            for (String command :
                    List.of("ACL SETUSER guest on", "Q.SESSION OPEN", "Q.KEEP a b 1 1")) {
                assertThat(replyOf(east, command)).startsWith("-STANDBY");
            }

            FencedLock lock = client.lock("report");
            TimedLock timed = client.tryLockFor("nightly", HOUR).orElseThrow();
            AtomicLong term = new AtomicLong();
            var _ =
                    client.whileLeader(
                            "billing", Duration.ofMillis(50), own -> term.set(own.token()));
            await().atMost(LIMIT).until(() -> term.get() > 0);

            source.run("standby", "hand-over");
            assertThat(lock.lost()).isDone();
            long lastTerm = term.get();
            standby.run("standby", "promote");

            await().atMost(LIMIT).until(() -> term.get() > lastTerm);
            assertThat(client.tryLockFor("nightly", HOUR)).isEmpty();
            assertThat(timed.keepFor(Duration.ZERO)).isTrue();
            assertThat(client.entity("count", "a").ask(new Add(1))).isEqualTo(3);
            assertThat(watch.ended())
                    .failsWithin(LIMIT)
                    .withThrowableThat()
                    .withMessageContaining("COMPACTED");
            assertThat(statusOf(source, "/health/active")).isEqualTo(503);
            assertThat(statusOf(standby, "/health/active")).isEqualTo(200);
        }
    }

    @Test
    void theDryRunOfAHandOverFailsWhereTheHandOverWould() {
        source.run("backup", archive, "--continuous");
        assertThat(source.run("standby", "hand-over", "--dry-run")).contains("After the hand-over");
        RestoreState restore = new RestoreState("b", 0, RestoreState.Stage.CLOSING);
        BackupCut.of(source.node)
                .closedStates()
                .replace(null, null, List.of(new RestoreStep(restore)));
        assertThat(source.refusal("standby", "hand-over", "--dry-run"))
                .contains("restore of backup b is incomplete");
    }

    @Test
    void aForcedPromotionClosesASourceThatStillRuns() {
        follow();
        long number = source.node.sequences().next("orders");
        assertThat(standby.run("standby", "promote", "--force", "--dry-run"))
                .contains("are lost", "Stop the source");
        assertThat(standby.run("standby", "promote", "--force")).contains("the writes up to");
        assertThat(standby.node.sequences().next("orders"))
                .isGreaterThan(number + IssuedNumbers.GAP / 2);
        await().atMost(LIMIT)
                .until(() -> source.run("standby", "status").contains("closed for good"));
        requireClosed(source, ClusterRole.HANDED_OVER);

        source.run("standby", "hand-over", "--cancel", "--force");
        assertThat(source.add("a", 1)).isEqualTo(2);
        assertThat(source.refusal("backup", archive, "--continuous")).contains("has sealed");
    }

    @Test
    void onlyAnEmptyClusterFollowsAndOnlyAnArchive() {
        assertThat(standby.refusal("standby", "follow", archive)).contains("no archive");
        assertThat(source.refusal("standby", "hand-over")).contains("no archive");
        source.run("backup", archive, "--continuous");
        assertThat(source.refusal("standby", "follow", archive)).contains("new cluster");
        standby.add("own", 7);
        assertThat(standby.refusal("standby", "follow", archive)).contains("without data");
        assertThat(standby.add("own", 0)).isEqualTo(7);
    }

    @Test
    void aStandbyWaitsForItsUpgradeAndForAKey() throws IOException {
        Path sourceKeys = Files.writeString(directory.resolve("source.keys"), "1".repeat(64));
        Path standbyKeys =
                Files.writeString(
                        directory.resolve("standby.keys"), "\ufeff" + "1".repeat(64) + "\r\n");
        source.run("backup", archive, "--continuous", "--key-file", sourceKeys.toString());
        assertThat(standby.refusal("standby", "follow", archive)).contains("--key-file");
        standby.run("standby", "follow", archive, "--key-file", standbyKeys.toString());
        standby.awaitWrites();

        source.stop();
        source.start(LATER_COUNT);
        source.node.entity(LATER_COUNT, "a").ask(new Clear());
        var _ = Remedy.of(standby.home, Kind.STANDBY_STOPPED, "entity count in version 2");
        standby.stop();
        standby.start(LATER_COUNT);
        Remedy.awaitEnd(standby.home, Kind.STANDBY_STOPPED, "");

        String rotated = "2".repeat(64) + "\n" + "1".repeat(64);
        Files.writeString(sourceKeys, rotated);
        source.add("a", 5);
        var _ = Remedy.of(standby.home, Kind.STANDBY_STOPPED, "is encrypted with the key");
        Files.writeString(standbyKeys, rotated);
        source.run("standby", "hand-over");
        standby.run("standby", "promote");
        assertThat(standby.add("a", 0)).isEqualTo(5);
        assertThat(new ServiceVersions(standby.node.metadata().view()).active("count"))
                .isEqualTo(2);
    }

    @Test
    void afterAHoleAStandbyKeepsItsDataUntilItBeginsAgainAndNeverOpens() {
        follow();
        source.add("b", 1);
        standby.awaitWrites();
        assertThat(standby.refusal("standby", "follow", archive, "--again"))
                .contains("later writes than the latest backup");
        source.run("backup", archive, "--stop");
        source.add("a", 1);
        source.run("backup", archive, "--continuous");
        Remedy remedy = Remedy.of(standby.home, Kind.STANDBY_STOPPED, "were not archived");
        assertThat(standby.refusal("restore", archive)).contains("is a standby");
        assertThat(standby.refusal("restore", "--cancel")).contains("--again");
        assertThat(remedy.run("--again")).contains("serves no clients");
        requireClosed(standby, ClusterRole.STANDBY);
        standby.awaitWrites();
        assertThat(standby.run("standby", "promote", "--force", "--no-seal", "--dry-run"))
                .contains("Leave out --no-seal");
        standby.run("standby", "promote", "--force", "--no-seal");
        assertThat(standby.add("a", 0)).isEqualTo(2);
        assertThat(source.add("a", 1)).isEqualTo(3);
    }

    @Test
    void aForcedPromotionNamesTheDamageThatItPasses() throws IOException {
        follow();
        standby.stop();
        source.add("a", 1);
        source.run("standby", "hand-over");
        try (Stream<Path> segments = Files.list(Path.of(archive, "changes"))) {
            List<Path> all =
                    segments.filter(one -> one.getFileName().toString().matches("\\d{18}"))
                            .sorted()
                            .toList();
            source.run("standby", "hand-over", "--cancel");
            source.run("standby", "hand-over");
            Files.writeString(all.getLast(), "damaged");
        }
        standby.start(COUNT);
        assertThat(standby.refusal("standby", "promote")).contains("is damaged");
        var _ = Remedy.of(standby.home, Kind.STANDBY_STOPPED, "is damaged");
        assertThat(standby.run("standby", "promote", "--force", "--dry-run"))
                .contains("is damaged")
                .doesNotContain("no write is lost");
        assertThat(standby.run("standby", "promote", "--force"))
                .contains("the later writes in the archive are lost", "is damaged");
    }

    @Test
    void aBucketTakesTheSeal() throws Exception {
        try (LocalS3 _ = new LocalS3(directory.resolve("s3"))) {
            archive = "s3://" + LocalS3.BUCKET + "/prod";
            follow();
            source.add("a", 1);
            source.run("standby", "hand-over");
            assertThat(standby.run("standby", "promote")).contains("all writes of its source");
            assertThat(standby.add("a", 0)).isEqualTo(2);
            assertThat(source.refusal("standby", "hand-over", "--cancel"))
                    .containsAnyOf("has sealed", "not cancelled");
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Path target = to.resolve(from.relativize(file).toString());
                if (!Files.exists(target) && !file.getFileName().toString().startsWith(".")) {
                    Files.copy(file, target);
                }
            }
        }
    }

    @Test
    void aSealInACopyOfTheArchiveOpensNothing() throws IOException {
        source.run("backup", archive, "--continuous");
        source.run("standby", "hand-over");
        Path copied = directory.resolve("copy");
        copy(Path.of(archive), copied);
        source.run("standby", "hand-over", "--cancel");
        standby.run("standby", "follow", copied.toString());
        await().atMost(LIMIT)
                .until(() ->
                        standby.node.internal().closed() instanceof StandbyState state
                                && state.isWhole());
        assertThat(standby.refusal("standby", "promote")).contains("only a copy");
        requireClosed(standby, ClusterRole.STANDBY);
        assertThat(source.add("a", 1)).isEqualTo(2);
    }

    @Test
    void aStandbyWithinABatchNoticesThatTheArchiveLacksItsRows() {
        follow();
        ClosedStates states = BackupCut.of(standby.node).closedStates();
        // as if it had crashed while it loaded a change that a rollback has undone
        await().atMost(LIMIT)
                .ignoreExceptions()
                .until(() -> {
                    StandbyState state = (StandbyState) states.confirmed();
                    long micros = standby.node.internal().clusterMicros() + 1_000_000;
                    states.replace(state, state.with(state.progress().loading(micros, micros)));
                    return true;
                });
        await().atMost(LIMIT)
                .until(() -> {
                    source.add("a", 1);
                    return standby.run("standby", "status")
                            .contains("returned to an earlier state");
                });
    }

    @Test
    void aRecoveryDoesNotOpenAStandby() throws IOException {
        follow();
        standby.stop();
        assertThat(standby.refusal("recover")).contains("this cluster is a standby");
        standby.start(COUNT);
        source.add("a", 1);
        standby.awaitWrites();
    }

    @Test
    void aBatchCostsEntriesForItsRowsAndALostArchiveDoesNotPreventAPromotion() throws IOException {
        follow();
        source.add("a", 1);
        standby.awaitWrites();
        long entries = standby.entries();
        source.add("b", 2);
        standby.awaitWrites();
        await("the status has the batch").atMost(LIMIT).until(() -> standby.entries() > entries);
        assertThat(standby.entries() - entries).isLessThanOrEqualTo(16);
        await().atMost(LIMIT)
                .until(() -> standby.run("standby", "status").contains("its lag is 0.0 s"));
        Remedy.awaitEnd(standby.home, Kind.STANDBY_LAGS, ""); // reports are up to 3 s old
        assertThat(standby.run("health")).doesNotContain("standby-", "restore-");

        source.stop();
        sites.remove(source);
        DurableFiles.deleteTree(Path.of(archive));
        var _ = Remedy.of(standby.home, Kind.STANDBY_STOPPED, "");
        assertThat(standby.refusal("standby", "promote", "--force")).contains("--no-seal");
        standby.run("standby", "promote", "--force", "--no-seal");
        assertThat(standby.add("b", 0)).isEqualTo(2);
    }
}
