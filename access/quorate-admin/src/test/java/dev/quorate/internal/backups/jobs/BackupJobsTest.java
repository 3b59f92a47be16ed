package dev.quorate.internal.backups.jobs;

import static dev.quorate.internal.backups.jobs.BackupsOnDisk.backupsIn;
import static dev.quorate.internal.backups.jobs.BackupsOnDisk.catalog;
import static dev.quorate.internal.backups.jobs.BackupsOnDisk.report;
import static dev.quorate.internal.backups.jobs.BackupsOnDisk.stored;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.backups.archive.StoredBackup;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.ReplyCodec;
import dev.quorate.internal.kv.command.WriteCodec;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.node.StateRestore;
import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.kv.KvStateMachines;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.QueryCodec;
import dev.quorate.node.Quorate;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Backups of one node: their files, and restores that fail or are interrupted.
@Tag("full")
@Tag("always")
class BackupJobsTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final Bytes LARGE = Bytes.wrap(new byte[300_000]);
    private static final List<Bytes> KEYS =
            IntStream.range(0, 50).mapToObj(i -> Bytes.utf8("{7}key" + i)).toList();

    @TempDir private Path directory;

    @Test
    void aDamagedIncompleteOrForeignBackupIsRefused() throws Exception {
        Path backups = directory.resolve("Sicherung é");
        Path backup;
        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("data"));
                Quorate node = Quorate.startSingle(directory.resolve("node"), machines)) {
            KEYS.forEach(key -> set(node, key));
            BackupJobs jobs = jobs(node);
            jobs.backup(backups);
            assertThat(ended(jobs))
                    .returns("done", BackupProgress::state)
                    .returns(50L, p -> p.keys());
            backup = latest(backups);
            jobs.backup(backup);
            assertThat(ended(jobs).sentence()).contains("is a backup itself: name the directory");
            assertThatThrownBy(() -> jobs.backup(Path.of("relative")))
                    .hasMessageContaining("absolute path");
        }
        StoredBackup files = stored(backup);
        assertThat(files.verified().keys()).isEqualTo(50);
        assertThatThrownBy(() -> files.listed("of a renamed backup"))
                .hasMessageContaining("any more");

        Path properties = backup.resolve("backup.properties");
        String description = Files.readString(properties);
        Files.writeString(properties, "\uFEFF" + description.replace("\n", "\r\n"));
        assertThat(files.verified().keys()).as("saved by an editor").isEqualTo(50);
        Files.writeString(properties, description.replace("format=6", "format=9"));
        assertThatThrownBy(files::verified).hasMessageContaining("this build reads formats 2 to 6");
        Files.writeString(properties, description.replace("micros=1", "micros=3"));
        assertThatThrownBy(files::verified)
                .hasMessageContaining(properties + " is missing or damaged");
        Files.delete(properties);
        assertThatThrownBy(files::verified).hasMessageContaining("contains no complete backup");
        Files.writeString(properties, description);

        Path data = dataFiles(backup).getLast();
        byte[] content = Files.readAllBytes(data);
        content[content.length / 2] ^= 1;
        Files.write(data, content);
        assertThatThrownBy(files::verified).hasMessageContaining(data + " is missing or damaged");
        Files.delete(data);
        assertThatThrownBy(files::verified).hasMessageContaining(data + " is missing or damaged");
        assertThatThrownBy(() -> catalog(directory.resolve("none")).required())
                .hasMessageContaining("contains no complete backup");
    }

    @Test
    void unchangedFilesAreStoredOnce() throws Exception {
        Path backups = directory.resolve("backups");
        Path first;
        Path second;
        Path third;
        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("data"));
                Quorate node = Quorate.startSingle(directory.resolve("node"), machines)) {
            KEYS.forEach(key -> set(node, key));
            set(node, Bytes.utf8("old"));
            BackupJobs jobs = jobs(node);
            first = backup(jobs, backups);
            set(node, Bytes.utf8("new"));
            second = backup(jobs, backups);
            // one value of 300,000 bytes, compressed
            assertThat(ended(jobs).sentence()).containsPattern("has 52 keys, and 1,\\d{3} bytes");
            Files.write(dataFiles(first).getFirst(), new byte[1]);
            third = backup(jobs, backups);
        }
        assertThat(dataFiles(second)).hasSizeGreaterThan(4);
        Set<Object> stored = new HashSet<>();
        for (Path file : dataFiles(first)) {
            stored.add(Files.getAttribute(file, "unix:ino"));
        }
        int links = 0;
        for (Path file : dataFiles(second)) {
            links += stored.contains(Files.getAttribute(file, "unix:ino")) ? 1 : 0;
        }
        assertThat(links).isEqualTo(dataFiles(second).size() - 1);

        // the damaged file belongs to the second backup, too, but not to the third
        assertThatThrownBy(stored(second)::verified).hasMessageContaining("damaged");
        assertThat(stored(third).verified().keys()).isEqualTo(52);

        DurableFiles.deleteTree(first);
        DurableFiles.deleteTree(second);
        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("data2"));
                Quorate node = Quorate.startSingle(directory.resolve("node2"), machines)) {
            BackupJobs jobs = jobs(node);
            jobs.restore(backups);
            assertThat(ended(jobs).sentence()).contains("is restored: 52 keys");
            assertThat(KEYS).allMatch(key -> exists(node, key));
            assertThat(exists(node, Bytes.utf8("new"))).isTrue();
        }
    }

    @Test
    void anInterruptedRestoreContinues() throws Exception {
        Path backup = directory.resolve("backup");
        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("data"));
                Quorate node = Quorate.startSingle(directory.resolve("node"), machines)) {
            KEYS.forEach(key -> set(node, key));
            set(node, Bytes.utf8("other"));
            BackupJobs jobs = jobs(node);
            backup(jobs, backup);
        }
        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("data2"));
                Quorate node = Quorate.startSingle(directory.resolve("node2"), machines)) {
            StoredBackup files = stored(latest(backup));
            StoredBackup.Content content = files.verified();
            long number = StateRestore.of(node).begin(content.id(), _ -> {});
            VShardId loaded = vshard(Bytes.utf8("other"));
            Bytes piece = files.pieces(content, loaded).next();
            StateRestore.of(node).load(number, loaded, List.of(piece), content.stampMicros());
            assertThat(exists(node, Bytes.utf8("other"))).isTrue();
            assertThatThrownBy(() -> StateRestore.of(node).begin("another", _ -> {}))
                    .hasMessageContaining("the restore of backup " + content.id());

            BackupJobs jobs = jobs(node);
            jobs.restore(backup);
            assertThat(ended(jobs))
                    .returns("done", BackupProgress::state)
                    .returns(VShardId.COUNT, BackupProgress::vshards);
            assertThat(KEYS).allMatch(key -> exists(node, key));
            jobs.restore(backup);
            assertThat(ended(jobs).sentence()).contains("this cluster has 51 keys");
        }
    }

    @Test
    void anUnfinishedBackupIsNeverListedAndIsDeletedUnlessItIsBeingWritten() throws Exception {
        Path killed = Files.createDirectory(directory.resolve(".unfinished-1"));
        try (UnfinishedBackup running = UnfinishedBackup.begin(directory)) {
            running.write("backup.properties", Bytes.utf8("format=2\nkeys=0\nlog-time-micros=0\n"));

            assertThat(backupsIn(directory)).isEmpty();
            assertThat(problems(directory))
                    .contains(killed + " is incomplete")
                    .doesNotContain(running.path().getParent() + " ");
            assertThat(killed)
                    .as("a new file would make its writer's clean-up fail")
                    .isEmptyDirectory();
            UnfinishedBackup.deleteAbandoned(directory);
            assertThat(BackupTargets.list(directory)).containsExactly(running.path().getParent());
        }
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void usersAreRestoredAndTheNewClusterNeedsItsOwnDirectory() throws Exception {
        Path backups = directory.resolve("backups");
        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("data"));
                Quorate node = Quorate.startSingle(directory.resolve("node"), machines)) {
            node.settings().set("redis.user.default", "off");
            node.settings().set("admin.user.amy", "admin sha256:old");
            node.settings().set("admin.user.max", "viewer sha256:old");
            set(node, KEYS.getFirst());
            Path damaged = backup(jobs(node), backups);
            Files.delete(damaged.resolve("SHA256SUMS"));
            for (Path file : BackupTargets.list(backup(jobs(node), backups))) {
                assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                        .isEqualTo("rw-------");
            }
            Path partial = Files.createDirectory(backups.resolve("99990101-000000"));
            assertThat(problems(backups))
                    .contains(partial + " is incomplete", damaged + "/SHA256SUMS is missing");
        }
        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("data2"));
                Quorate node = Quorate.startSingle(directory.resolve("node2"), machines)) {
            node.settings().set("redis.user.default", "on nopass ~* +@all");
            node.settings().set("admin.user.amy", "admin sha256:new");
            BackupJobs jobs = jobs(node);
            jobs.restore(backups);
            assertThat(ended(jobs).sentence())
                    .contains(
                            "Users restored: 2",
                            "admin.user.amy",
                            "is incomplete and was not used");
            assertThat(node.settings().all().now())
                    .containsEntry("redis.user.default", "off")
                    .containsEntry("admin.user.amy", "admin sha256:new")
                    .containsEntry("admin.user.max", "viewer sha256:old");

            jobs.backup(backups);
            assertThat(ended(jobs).sentence()).contains("has backups of another cluster");
            assertThatThrownBy(() -> jobs.archive(backups)).hasMessageContaining("another cluster");
            Files.move(backup(jobs, directory.resolve("own")), backups.resolve("moved"));
            jobs.restore(backups);
            assertThat(ended(jobs).sentence()).contains("several clusters");
            assertThat(problems(backups)).contains("several clusters");
        }
    }

    @Test
    void anIncompleteRestoreExcludesBackupsAndMovesUntilItIsCancelled() throws Exception {
        Path backups = directory.resolve("backups");
        Bytes key = KEYS.getFirst();
        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("data"));
                Quorate node = Quorate.startSingle(directory.resolve("node"), machines)) {
            BackupJobs jobs = jobs(node);
            StateRestore.of(node).begin("interrupted", _ -> {});

            jobs.backup(backups);
            assertThat(ended(jobs).sentence())
                    .contains("interrupted is incomplete", "restore --cancel");
            assertThatThrownBy(() -> node.vshards().split(node.vshards().groupOf(vshard(key))))
                    .hasMessageContaining("interrupted is incomplete");

            jobs.cancelRestore();
            set(node, key);
            assertThatThrownBy(jobs::cancelRestore).hasMessage("No restore is incomplete.");

            synchronized (jobs) { // the job needs this lock before it begins
                jobs.backup(backups);
                jobs.cancelBackup();
            }
            assertThat(ended(jobs).sentence()).contains("cancelled");
            assertThat(backups.toFile().list()).containsExactly(".owner-000000");
            backup(jobs, backups);
        }
    }

    @Test
    void aNodeThatStopsLeavesNoUnfinishedBackup() throws Exception {
        Path backups = directory.resolve("backups");
        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("data"));
                Quorate node = Quorate.startSingle(directory.resolve("node"), machines)) {
            BackupJobs jobs = jobs(node);
            synchronized (jobs) { // the job cannot end before the stop
                jobs.backup(backups);
                jobs.close();
            }

            assertThat(ended(jobs).sentence()).contains("cancelled");
            assertThat(backups.toFile().list()).containsExactly(".owner-000000");
        }
    }

    private static String problems(Path backups) throws IOException {
        return report(backups, new RestorePoint.LastBackup()).problems().toString();
    }

    private BackupJobs jobs(Quorate node) throws IOException {
        return new BackupJobs(node, _ -> null, directory);
    }

    private static BackupProgress ended(BackupJobs jobs) {
        await("the job has ended").atMost(LIMIT).until(() -> !jobs.progress().isRunning());
        return jobs.progress();
    }

    /// Takes a backup, and returns its directory.
    private static Path backup(BackupJobs jobs, Path backups) throws IOException {
        int before = backupsIn(backups).size();
        jobs.backup(backups);
        assertThat(ended(jobs).state()).isEqualTo("done");
        assertThat(backupsIn(backups)).hasSize(before + 1);
        return latest(backups);
    }

    private static Path latest(Path backups) throws IOException {
        return backupsIn(backups).getLast();
    }

    private static List<Path> dataFiles(Path backup) throws IOException {
        try (var files = Files.list(backup)) {
            return files.filter(file -> file.getFileName().toString().startsWith("vshard"))
                    .sorted()
                    .toList();
        }
    }

    private static void set(Quorate node, Bytes key) {
        KvWrite write = new KvWrite.SetMany(List.of(key, LARGE), KvWrite.Condition.ALWAYS);
        Outcome outcome =
                node.shards()
                        .submit(vshard(key), WriteCodec.encode(write), LIMIT, Reach.FORWARD)
                        .join();
        assertThat(outcome).isInstanceOf(Outcome.Applied.class);
    }

    private static boolean exists(Quorate node, Bytes key) {
        Bytes query = QueryCodec.encode(new KvQuery.Get(key));
        Outcome outcome =
                node.shards()
                        .ask(vshard(key), query, ReadLevel.LINEARIZABLE, LIMIT, Reach.FORWARD)
                        .join();
        return ReplyCodec.decode(((Outcome.Applied) outcome).result())
                .equals(new Reply.Bulk(LARGE));
    }

    private static VShardId vshard(Bytes key) {
        return KeySlot.vshardOf(key.toByteArray());
    }
}
