package dev.quorate.internal.backups.jobs;

import static dev.quorate.internal.backups.jobs.BackupsOnDisk.backupsIn;
import static dev.quorate.internal.backups.jobs.BackupsOnDisk.catalog;
import static dev.quorate.internal.backups.jobs.BackupsOnDisk.report;
import static dev.quorate.internal.backups.jobs.BackupsOnDisk.stored;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.backups.export.ArchiveClient;
import dev.quorate.internal.backups.export.ChangesMissed;
import dev.quorate.internal.backups.export.ReplicaFollower;
import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.internal.kv.command.Expiry;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.ReplyCodec;
import dev.quorate.internal.kv.command.WriteCodec;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.metadata.ArchiveHole;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.metadata.BackupVerification;
import dev.quorate.internal.metadata.TaskPause;
import dev.quorate.internal.node.BackupCut;
import dev.quorate.internal.node.health.Problem;
import dev.quorate.kv.KvStateMachines;
import dev.quorate.kv.command.DataCall;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.QueryCodec;
import dev.quorate.node.Quorate;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Moments between backups, on one node.
@Tag("full")
@Tag("always")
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
                await("the hole is a problem")
                        .atMost(LIMIT)
                        .until(() ->
                                node.internal().health().problems().problems().stream()
                                        .anyMatch(one -> one.kind() == Problem.Kind.ARCHIVE_HOLE));
                assertThat(ArchiveHole.in(node.settings().all().now())).hasSize(1);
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
        assertThat(backupsIn(backups)).hasSize(2);
        // a node that was killed has left an incomplete file
        Files.write(backups.resolve("changes/.writing-1"), new byte[] {1, 2, 3});

        restored(backups, first, "first", null);
        restored(backups, second, "second", "value");
        restored(backups, third, "third", "unrecorded");
        List<ArchivedMoments.Span> spans = ArchivedMoments.in(backups);
        assertThat(spans).hasSize(2);
        assertThat(report(backups, new RestorePoint.At(first)).problems()).isEmpty();
        assertThat(report(backups, new RestorePoint.At(gap)).problems()).hasSize(1);
        for (Instant other : List.of(first.minusSeconds(99), gap, third.plusSeconds(99))) {
            assertThatThrownBy(() -> ArchivedMoments.backupFor(catalog(backups), other, List.of()))
                    .hasMessage(
                            "%s cannot be restored: choose a moment from %s, or %s"
                                    .formatted(other, spans.getFirst(), spans.getLast()));
        }
        for (ArchivedMoments.Span span : spans) {
            ArchivedMoments.backupFor(catalog(backups), span.from(), List.of());
            ArchivedMoments.backupFor(catalog(backups), span.to(), List.of());
        }
        // as in the name of the first backup
        Instant named = spans.getFirst().from().truncatedTo(ChronoUnit.SECONDS);
        assertThat(ArchivedMoments.meantBy(catalog(backups), named))
                .isEqualTo(spans.getFirst().from());
        assertThat(report(backups, new RestorePoint.At(named)).problems()).isEmpty();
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

        assertThat(backupsIn(backups)).as("there was no gap").hasSize(1);
        List<RowChange> changes = new ArrayList<>();
        try (LaterChanges in = LaterChanges.required(stored(backupsIn(backups).getFirst()))) {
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

            Path backup = backupsIn(backups).getFirst();
            try (var files = Files.list(backups.resolve("changes"))) {
                for (Path file : files.toList()) {
                    Files.delete(file);
                }
            }
            assertThatThrownBy(() ->
                            ArchivedMoments.backupFor(catalog(backups), Instant.now(), List.of()))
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
                            ArchiveSettings.lineage(BackupCut.of(node).view()),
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
            jobs.schedule(TargetAddress.of(backups), Duration.ofSeconds(1), 2);
            await("the first backup is deleted")
                    .atMost(LIMIT)
                    .until(() -> jobs.progress().sentence().contains("Older backups deleted: 1"));
            jobs.stopArchive(backups);
            assertThat(ended(jobs).state()).isEqualTo("done");
            assertThat(node.settings().get(ArchiveSettings.LAST_BACKUP)).isNotEmpty();
            assertThat(node.settings().get(ArchiveSettings.SCHEDULE)).isEmpty();
        }
        assertThat(backupsIn(backups)).hasSize(2);
        assertThat(report(backups, new RestorePoint.LastBackup()).problems()).isEmpty();
    }

    @Test
    void aRestoreHasAllThatWasArchivedUnlessItNamesAnotherPoint() throws Exception {
        Path backups = directory.resolve("backups");
        long number;
        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("data"));
                Quorate node = Quorate.startSingle(directory.resolve("node"), machines);
                BackupJobs jobs = new BackupJobs(node, _ -> null, directory)) {
            set(node, KEY, "in the backup");
            jobs.archive(backups);
            assertThat(ended(jobs).state()).isEqualTo("done");
            node.settings().set("colour", "red");
            node.settings().set(TaskPause.SETTING + ".Charge", "an operator");
            awaitRestorable(jobs, Instant.now());
            set(node, KEY, "archived");
            jobs.stopArchive(backups);
            number = node.sequences().next("invoice");
        }
        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("data2"));
                Quorate node = Quorate.startSingle(directory.resolve("node2"), machines);
                BackupJobs jobs = new BackupJobs(node, _ -> null, directory.resolve("node2"))) {
            Path single = backupsIn(backups).getFirst();
            jobs.restore(single);
            assertThat(ended(jobs).sentence()).contains("`--at latest`", "`--at backup`");

            jobs.restore(single, new RestorePoint.LastBackup());
            assertThat(ended(jobs).state()).isEqualTo("done");
            assertThat(get(node, KEY)).isEqualTo("in the backup");
            assertThat(node.sequences().next("invoice")).isGreaterThan(number);
            delete(node, KEY);

            jobs.restore(backups);
            assertThat(ended(jobs).state()).isEqualTo("done");
            assertThat(get(node, KEY)).isEqualTo("archived");
            assertThat(node.settings().get("colour")).isEqualTo("red");
            assertThat(TaskPause.classesIn(node.metadata().view())).containsExactly("Charge");
            delete(node, KEY);

            List<Path> segments =
                    BackupTargets.list(backups.resolve("changes")).stream()
                            .filter(file -> file.getFileName().toString().startsWith("0"))
                            .toList();
            Files.writeString(segments.getLast(), "damaged");
            jobs.restore(backups);
            assertThat(ended(jobs).state()).isEqualTo("failed");
            String remedy = jobs.progress().sentence().replaceAll(".*`--at (.*)`", "$1");
            jobs.restore(backups, Instant.parse(remedy));
            assertThat(ended(jobs).state()).isEqualTo("done");
        }
    }

    @Test
    void anEncryptedArchiveIsRestoredAcrossAChangeOfItsKey() throws Exception {
        Path backups = directory.resolve("backups");
        Path keys = Files.writeString(directory.resolve("keys"), "1".repeat(64));
        TargetAddress target = new TargetAddress(backups.toString(), keys.toString());
        Instant moment;
        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("data"));
                Quorate node = Quorate.startSingle(directory.resolve("node"), machines);
                BackupJobs jobs = new BackupJobs(node, _ -> null, directory)) {
            node.settings().set("redis.user.app", "secret hash");
            set(node, OTHER, "secret before");
            jobs.backup(backups);
            assertThat(ended(jobs).state()).isEqualTo("done");
            Path plain = Files.move(backupsIn(backups).getFirst(), directory.resolve("plain"));
            jobs.restore(
                    new TargetAddress(plain.toString(), keys.toString()),
                    new RestorePoint.LastBackup());
            assertThat(ended(jobs).sentence()).contains("is not encrypted");

            jobs.archive(target, 0);
            assertThat(ended(jobs).state()).isEqualTo("done");
            assertThatThrownBy(() -> jobs.backup(backups))
                    .hasMessageContaining("with --key-file " + keys);
            await("the backup is read back")
                    .atMost(LIMIT)
                    .until(() -> BackupVerification.in(node.settings().all().now()).good() != null);
            BackupTargets.write(keys, "2".repeat(64) + "\n" + "1".repeat(64));
            moment = set(node, KEY, "secret after");
            awaitRestorable(jobs, moment);
        }
        try (Stream<Path> files = Files.walk(backups)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                assertThat(new String(Files.readAllBytes(file), UTF_8)).doesNotContain("secret");
            }
        }
        Path onlyNew = Files.writeString(directory.resolve("new"), "2".repeat(64));
        assertThat(report(backups, new RestorePoint.LastBackup()).problems())
                .singleElement()
                .asString()
                .contains("--key-file");
        assertThat(BackupReport.of(target, new RestorePoint.At(moment)).problems()).isEmpty();
        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("data2"));
                Quorate node = Quorate.startSingle(directory.resolve("node2"), machines);
                BackupJobs jobs = new BackupJobs(node, _ -> null, directory.resolve("node2"))) {
            jobs.restore(
                    new TargetAddress(backups.toString(), onlyNew.toString()),
                    new RestorePoint.At(moment));
            assertThat(ended(jobs).sentence())
                    .contains("is encrypted with the key", onlyNew + " has only");
            jobs.restore(target, new RestorePoint.At(moment));
            assertThat(ended(jobs).state()).isEqualTo("done");
            assertThat(get(node, KEY)).isEqualTo("secret after");
            assertThat(get(node, OTHER)).isEqualTo("secret before");
        }
        Path description = backupsIn(backups).getFirst().resolve("backup.properties");
        Files.writeString(
                description,
                Files.readString(description)
                        .replaceAll("(?m)^keys=1\n([^$]*)description.*", "keys=2\n$1"));
        assertThat(BackupReport.of(target, new RestorePoint.LastBackup()).problems().toString())
                .contains("SHA256SUMS is damaged");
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

    /// Rule A6, with the files of others in a directory.
    @Test
    void theRetentionSparesRenamedBackupsAndForeignFiles() throws Exception {
        Path backups = directory.resolve("backups");
        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("data"));
                Quorate node = Quorate.startSingle(directory.resolve("node"), machines);
                BackupJobs jobs = new BackupJobs(node, _ -> null, directory)) {
            List<Path> taken = new ArrayList<>();
            for (String value : List.of("renamed", "annotated", "latest")) {
                set(node, KEY, value);
                jobs.backup(TargetAddress.of(backups), 1);
                assertThat(ended(jobs).state()).isEqualTo("done");
                Path latest = Path.of(catalog(backups).all().getLast().backup().toString());
                taken.add(
                        switch (value) {
                            case "renamed" -> Files.move(latest, backups.resolve("before-upgrade"));
                            case "annotated" -> Files.createFile(latest.resolve("notes.txt"));
                            default -> latest;
                        });
            }
            assertThat(taken).allMatch(Files::exists);
            assertThat(report(backups, new RestorePoint.LastBackup()))
                    .returns(List.of(), BackupReport::problems)
                    .returns(2, report -> report.intact().size());
        }
    }
}
