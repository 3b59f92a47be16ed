package dev.quorate.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.backup.RowChange;
import dev.quorate.core.NodeInput.Reach;
import dev.quorate.kv.KvStateMachines;
import dev.quorate.kv.command.DataCall;
import dev.quorate.kv.command.Expiry;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.KvWrite;
import dev.quorate.kv.command.QueryCodec;
import dev.quorate.kv.command.ReplyCodec;
import dev.quorate.kv.command.WriteCodec;
import dev.quorate.listener.resp.Reply;
import dev.quorate.metadata.ArchiveSettings;
import dev.quorate.node.Quorate;
import dev.quorate.node.WholeState;
import dev.quorate.node.backup.ArchiveClient;
import dev.quorate.node.backup.ChangesMissed;
import dev.quorate.node.backup.ReplicaFollower;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Moments between backups, on one node.
@Tag("full")
class ChangeArchiveTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Bytes KEY = Bytes.utf8("key");
    private static final Bytes OTHER = Bytes.utf8("other");

    @TempDir private Path directory;

    @Test
    void anyMomentIsRestoredAlsoAfterARestart() throws Exception {
        Path backups = directory.resolve("backups");
        Path home = Files.createDirectories(directory.resolve("home"));
        Instant first;
        Instant second;
        Instant third;
        Instant gap;
        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("data"));
                Quorate node = Quorate.startSingle(directory.resolve("node"), machines)) {
            set(node, KEY, "before");
            try (BackupJobs jobs = new BackupJobs(node, _ -> null, home)) {
                jobs.archive(backups);
                assertThat(ended(jobs))
                        .returns("done", BackupProgress::state)
                        .returns("", job -> job.archive().problem());
                node.settings().set("redis.user.app", "first");
                set(node, KEY, "earlier");
                first = set(node, KEY, "first");
                node.settings().set("redis.user.app", "second");
                awaitRestorable(jobs, Instant.now());
            }
            // no node writes the archive meanwhile
            set(node, OTHER, "value");
            second = set(node, KEY, "second");
            delete(node, KEY);
            try (BackupJobs jobs = new BackupJobs(node, _ -> null, home)) {
                awaitRestorable(jobs, Instant.now());
            }
            node.settings().set("redis.user.app", "third");
            // as if all replicas had restarted
            new ArchiveClient(node).endRecordings();
            gap = set(node, OTHER, "unrecorded");
            try (BackupJobs jobs = new BackupJobs(node, _ -> null, home)) {
                awaitRestorable(jobs, Instant.now());
                third = set(node, KEY, "third");
                delete(node, OTHER);
                awaitRestorable(jobs, Instant.now());
                jobs.stopArchive(backups);
                assertThat(jobs.progress().archive().isOn()).isFalse();
                assertThatThrownBy(() -> jobs.stopArchive(backups))
                        .hasMessageContaining("does not archive changes");
            }
            try (BackupJobs jobs = new BackupJobs(node, _ -> null, home)) {
                assertThat(jobs.progress().archive().isOn()).as("it was stopped").isFalse();
            }
        }
        assertThat(BackupDirectory.in(backups)).hasSize(2);
        // a node that was killed has left an incomplete frame
        try (var files = Files.list(backups.resolve("changes"))) {
            for (Path file : files.filter(one -> ChangePosition.ofFile(one) != null).toList()) {
                Files.write(file, new byte[] {1, 2, 3}, StandardOpenOption.APPEND);
            }
        }

        restored(backups, first, "first", null);
        restored(backups, second, "second", "value");
        restored(backups, third, "third", "unrecorded");
        List<ArchivedMoments.Span> spans = ArchivedMoments.in(backups);
        assertThat(spans).hasSize(2);
        assertThat(BackupReport.of(backups, new RestorePoint.At(first)).problems()).isEmpty();
        assertThat(BackupReport.of(backups, new RestorePoint.At(gap)).problems()).hasSize(1);
        for (Instant other : List.of(first.minusSeconds(99), gap, third.plusSeconds(99))) {
            assertThatThrownBy(() -> ArchivedMoments.backupFor(backups, other))
                    .hasMessage(
                            "%s cannot be restored: choose a moment from %s, or %s"
                                    .formatted(other, spans.getFirst(), spans.getLast()));
        }
        for (ArchivedMoments.Span span : spans) {
            ArchivedMoments.backupFor(backups, span.from());
            ArchivedMoments.backupFor(backups, span.to());
        }
        // as in the name of the first backup
        Instant named = spans.getFirst().from().truncatedTo(ChronoUnit.SECONDS);
        assertThat(ArchivedMoments.meantBy(backups, named)).isEqualTo(spans.getFirst().from());
        assertThat(BackupReport.of(backups, new RestorePoint.At(named)).problems()).isEmpty();
    }

    @Test
    void aMoveOfAVShardNeitherLosesNorDoublesChanges() throws Exception {
        Path backups = directory.resolve("backups");
        int count = 0;
        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("data"));
                Quorate node = Quorate.startSingle(directory.resolve("node"), machines);
                BackupJobs jobs = new BackupJobs(node, _ -> null, directory)) {
            jobs.archive(backups);
            assertThat(ended(jobs).state()).isEqualTo("done");
            GroupId source = node.vshards().groupOf(vshard(KEY));
            GroupId target = node.vshards().addGroup(source);
            awaitRestorable(jobs, Instant.now());
            for (GroupId next : List.of(target, source, target)) {
                node.vshards().move(vshard(KEY), next);
                int enough = count + 100;
                while (count < enough || !node.vshards().groupOf(vshard(KEY)).equals(next)) {
                    write(node, KEY, new KvWrite.Increment(KEY, 1));
                    count++;
                }
            }
            awaitRestorable(jobs, Instant.now());
        }

        assertThat(BackupDirectory.in(backups)).as("there was no gap").hasSize(1);
        List<RowChange> changes = new ArrayList<>();
        try (ChangeReader in =
                ArchivedMoments.changesAfter(BackupDirectory.in(backups).getFirst())) {
            for (var frame = in.next(); frame != null; frame = in.next()) {
                changes.addAll(frame.changes());
            }
        }
        assertThat(changes).isSortedAccordingTo(Comparator.comparingLong(RowChange::micros));
        assertThat(changes.stream().map(ChangeArchiveTest::number))
                .isEqualTo(IntStream.rangeClosed(1, count).boxed().toList());
    }

    @Test
    void anArchiveThatCannotBeWrittenSaysWhyAndGoesOnLater() throws Exception {
        Path backups = Files.createDirectories(directory.resolve("backups"));
        Path blocked = Files.createFile(backups.resolve("changes"));
        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("data"));
                Quorate node = Quorate.startSingle(directory.resolve("node"), machines);
                BackupJobs jobs =
                        new BackupJobs(node, e -> e.getClass().getSimpleName(), directory)) {
            jobs.archive(backups);
            await("the failure is explained")
                    .atMost(LIMIT)
                    .until(() ->
                            jobs.progress()
                                    .archive()
                                    .problem()
                                    .equals("FileAlreadyExistsException"));
            assertThat(jobs.progress().archive().until()).isEmpty();
            Files.delete(blocked);
            awaitRestorable(jobs, Instant.now());
            assertThat(jobs.progress().archive().problem()).isEmpty();

            Path backup = BackupDirectory.in(backups).getFirst().path();
            try (var files = Files.list(backups.resolve("changes"))) {
                for (Path file : files.toList()) {
                    Files.delete(file);
                }
            }
            assertThatThrownBy(() -> ArchivedMoments.backupFor(backups, Instant.now()))
                    .hasMessageContaining("no archived changes that can be read");
            assertThat(ArchivedMoments.in(backup)).isEmpty();
            Files.move(backups, directory.resolve("unmounted"));
            await("the directory is not created again, since its disk may not be mounted")
                    .atMost(LIMIT)
                    .until(() -> jobs.progress().archive().problem().contains("mount its disk"));
            assertThat(backups.resolve("changes")).doesNotExist();
            await("no job runs").atMost(LIMIT).until(() -> !jobs.progress().isRunning());
            jobs.archive(backups);
            assertThat(ended(jobs).state()).isEqualTo("done");
        }
    }

    @Test
    void aListWhoseExpiryWasPostponedAfterTheBackupIsWhole() throws Exception {
        Path backups = directory.resolve("backups");
        Instant expiry;
        Instant moment;
        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("data"));
                Quorate node = Quorate.startSingle(directory.resolve("node"), machines);
                BackupJobs jobs = new BackupJobs(node, _ -> null, directory)) {
            jobs.archive(backups);
            assertThat(ended(jobs).state()).isEqualTo("done");
            write(node, KEY, new KvWrite.Call(call("rpush key a b c")));
            expiry = Instant.now().plusSeconds(15);
            expire(node, expiry);
            jobs.backup(backups);
            assertThat(ended(jobs).keys()).isEqualTo(1);
            expire(node, expiry.plusSeconds(3600));
            assertThat(list(node)).as("it has not expired").hasSize(3);
            moment = set(node, OTHER, "value");
            awaitRestorable(jobs, moment);
        }
        await("the first expiry has passed")
                .atMost(LIMIT)
                .until(() -> Instant.now().isAfter(expiry));
        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("data2"));
                Quorate node = Quorate.startSingle(directory.resolve("node2"), machines);
                BackupJobs jobs = new BackupJobs(node, _ -> null, directory.resolve("node2"))) {
            jobs.restore(backups, new RestorePoint.Latest());
            assertThat(ended(jobs).state()).isEqualTo("done");
            set(node, OTHER, "changed");
            assertThat(list(node)).hasSize(3);
        }
    }

    private static List<Reply> list(Quorate node) {
        Reply reply = ask(node, KEY, new KvQuery.Call(call("lrange key 0 -1")));
        return ((Reply.Sequence) reply).items();
    }

    private static DataCall call(String line) {
        List<Bytes> words = Stream.of(line.split(" ")).map(Bytes::utf8).toList();
        return new DataCall(KeySlot.of(KEY.toByteArray()), words, 1 << 20);
    }

    private static void expire(Quorate node, Instant at) {
        Expiry expiry = new Expiry.At(ChronoUnit.MICROS.between(Instant.EPOCH, at));
        write(node, KEY, new KvWrite.Expire(KEY, expiry, false, false, KvWrite.Bound.ANY));
    }

    @Test
    void changesThatNoReplicaHasRoomForAreMissed() throws Exception {
        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("data"));
                Quorate node = Quorate.startSingle(directory.resolve("node"), machines)) {
            ReplicaFollower follower =
                    new ReplicaFollower(
                            new ArchiveClient(node),
                            node.view().self(),
                            new ReplicaFollower.Bounds(100_000, Duration.ZERO),
                            ArchiveSettings.lineage(WholeState.of(node).view()),
                            0);
            assertThat(follower.round().changes()).isEmpty();
            set(node, KEY, "x".repeat(40_000));
            assertThat(follower.round().changes()).hasSize(1);
            for (int i = 0; i < 3; i++) {
                set(node, OTHER, "x".repeat(40_000));
            }
            assertThatThrownBy(follower::round).isInstanceOf(ChangesMissed.class);
        }
    }

    @Test
    void aScheduleRepeatsBackupsAndKeepsTheLatest() throws Exception {
        Path backups = directory.resolve("backups");
        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("data"));
                Quorate node = Quorate.startSingle(directory.resolve("node"), machines);
                BackupJobs jobs = new BackupJobs(node, _ -> null, directory)) {
            jobs.schedule(backups, Duration.ofSeconds(1), 2);
            await("the first backup is deleted")
                    .atMost(LIMIT)
                    .until(() -> jobs.progress().sentence().contains("Older backups deleted: 1"));
            jobs.stopArchive(backups);
            assertThat(ended(jobs).state()).isEqualTo("done");
            assertThat(node.settings().get(ArchiveSettings.LAST_BACKUP)).isNotEmpty();
            assertThat(node.settings().get(ArchiveSettings.SCHEDULE)).isEmpty();
        }
        assertThat(BackupDirectory.in(backups)).hasSize(2);
        assertThat(BackupReport.of(backups, new RestorePoint.LastBackup()).problems()).isEmpty();
    }

    @Test
    void theArchiveTakesNoBackupWhileAnotherNodeWritesOne() throws Exception {
        Path backups = directory.resolve("backups");
        AtomicInteger requested = new AtomicInteger();
        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("data"));
                Quorate node = Quorate.startSingle(directory.resolve("node"), machines)) {
            node.settings().set(ArchiveSettings.ARCHIVE, backups + "\nid");
            UnfinishedBackup ofOtherNode = UnfinishedBackup.begin(backups);
            try (ChangeArchive archive =
                    new ChangeArchive(
                            node,
                            backups,
                            "id",
                            /* creates= */ true,
                            requested::incrementAndGet,
                            Exception::toString)) {
                archive.awaitStart();
                ChangePosition first = archive.position();
                await("another round").atMost(LIMIT).until(() -> !first.equals(archive.position()));
                assertThat(requested).hasValue(0);

                ofOtherNode.close();
                await("the failed backup is replaced")
                        .atMost(LIMIT)
                        .until(() -> requested.get() == 1);
            }
        }
    }

    @Test
    void aNodeThatHasNotSeenTheStopDoesNotTakeTheArchiveOver() throws Exception {
        Path backups = directory.resolve("backups");
        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("data"));
                Quorate node = Quorate.startSingle(directory.resolve("node"), machines);
                ChangeArchive archive =
                        new ChangeArchive(
                                node,
                                backups,
                                "stopped",
                                /* creates= */ true,
                                () -> {},
                                Exception::toString)) {
            await("it has decided")
                    .atMost(LIMIT)
                    .until(() -> !archive.progress().isOn() || archive.position() != null);

            assertThat(BackupDirectory.list(ChangePosition.directory(backups)))
                    .allMatch(file -> ChangePosition.ofFile(file) == null);
        }
    }

    /// The value of a string's row, which is a number.
    private static int number(RowChange change) {
        String row = change.value().toUtf8();
        return Integer.parseInt(row.replaceFirst("(?s)^.*[^0-9]", ""));
    }

    private void restored(Path backups, Instant moment, String key, String other)
            throws IOException {
        Path home = Files.createDirectories(directory.resolve("restored " + key));
        try (KvStateMachines machines = KvStateMachines.memory(home.resolve("data"));
                Quorate node = Quorate.startSingle(home.resolve("node"), machines);
                BackupJobs jobs = new BackupJobs(node, _ -> null, home)) {
            jobs.restore(backups, moment);
            assertThat(ended(jobs).sentence()).contains("The state of " + moment + " is restored");
            assertThat(get(node, KEY)).isEqualTo(key);
            assertThat(node.settings().get("redis.user.app")).isEqualTo(key);
            assertThat(get(node, OTHER)).isEqualTo(other);
        }
    }

    private static BackupProgress ended(BackupJobs jobs) {
        await("the job has ended").atMost(LIMIT).until(() -> !jobs.progress().isRunning());
        return jobs.progress();
    }

    private static void awaitRestorable(BackupJobs jobs, Instant moment) {
        await("the changes until then are archived")
                .atMost(LIMIT)
                .until(() -> {
                    String until = jobs.progress().archive().until();
                    return !until.isEmpty() && Instant.parse(until).isAfter(moment);
                });
    }

    /// @return a moment after this write and before the next one
    private static Instant set(Quorate node, Bytes key, String value) {
        write(
                node,
                key,
                new KvWrite.SetMany(List.of(key, Bytes.utf8(value)), KvWrite.Condition.ALWAYS));
        Instant moment = Instant.now();
        await("the clock goes on").until(() -> Instant.now().isAfter(moment.plusMillis(2)));
        return moment;
    }

    private static void delete(Quorate node, Bytes key) {
        write(node, key, new KvWrite.Delete(List.of(key)));
    }

    private static void write(Quorate node, Bytes key, KvWrite write) {
        Outcome outcome =
                node.shards()
                        .submit(vshard(key), WriteCodec.encode(write), LIMIT, Reach.FORWARD)
                        .join();
        assertThat(outcome).isInstanceOf(Outcome.Applied.class);
    }

    private static String get(Quorate node, Bytes key) {
        return ask(node, key, new KvQuery.Get(key)) instanceof Reply.Bulk value
                ? value.value().toUtf8()
                : null;
    }

    private static Reply ask(Quorate node, Bytes key, KvQuery query) {
        Outcome outcome =
                node.shards()
                        .ask(
                                vshard(key),
                                QueryCodec.encode(query),
                                ReadLevel.LINEARIZABLE,
                                LIMIT,
                                Reach.FORWARD)
                        .join();
        return ReplyCodec.decode(((Outcome.Applied) outcome).result());
    }

    private static VShardId vshard(Bytes key) {
        return KeySlot.vshardOf(key.toByteArray());
    }
}
