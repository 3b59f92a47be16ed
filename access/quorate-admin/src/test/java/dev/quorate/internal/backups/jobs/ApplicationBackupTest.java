package dev.quorate.internal.backups.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.LinkPorts;
import dev.quorate.api.ReadLevel;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.internal.node.StateRestore;
import dev.quorate.node.Founders;
import dev.quorate.node.Json;
import dev.quorate.node.Quorate;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.node.recovery.ClusterRecovery;
import dev.quorate.node.recovery.StoppedMachines;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.ServiceState;
import dev.quorate.service.Services;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Backup, restore and recovery of other machines than the store's.
@Tag("full")
@Tag("always")
class ApplicationBackupTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final Service<String, Void, Integer> TEXTS = Json.service("texts", Texts::new);
    private static final StateMachineFactory WORDS = _ -> new WordSet();

    @TempDir Path directory;

    /// Appends to a text and returns its length. Has no `MovableState`.
    static final class Texts implements ServiceState<String, Void, Integer, Map<String, String>> {
        private final Map<String, String> texts = new TreeMap<>();

        @Override
        public Integer apply(ServiceCommand<String> command) {
            return texts.merge(command.key(), command.command(), String::concat).length();
        }

        @Override
        public Integer query(String key, Void unused) {
            return texts.getOrDefault(key, "").length();
        }

        @Override
        public Map<String, String> save() {
            return texts;
        }

        @Override
        public void load(Map<String, String> saved) {
            texts.putAll(saved);
        }
    }

    @Test
    void aServiceWithoutMovableStateIsRestoredAlthoughItExceedsALogEntry() throws Exception {
        try (Quorate node = single("old", Services.of(TEXTS))) {
            for (int i = 0; i < 5; i++) {
                node.service(TEXTS).write("large", "x".repeat(1_000_000));
                node.service(TEXTS).write("k" + i, "abc");
            }
            node.catalog().propose(new byte[] {1});
            var _ = node.sequences().take("ids", 100);
            assertThat(run(node, BackupJobs::backup)).startsWith("done");
            var _ = node.sequences().take("ids", 5_000);
            assertThat(run(node, BackupJobs::restore))
                    .contains("this cluster has data", "or empty this one");
            assertThatThrownBy(() ->
                            new BackupJobs(node, _ -> null, directory)
                                    .archive(directory.resolve("backups")))
                    .hasMessageContaining("without --continuous");
        }
        try (Quorate node = single("other", Services.of())) {
            assertThat(run(node, BackupJobs::restore)).contains("needs service texts");
        }
        try (Quorate node = single("other", Services.of(TEXTS))) {
            node.catalog().propose(new byte[] {2});
            assertThat(run(node, BackupJobs::restore)).contains("another catalog");
            assertThat(StateRestore.of(node).incomplete()).isNull();
        }
        try (Quorate node = single("new", Services.of(TEXTS))) {
            assertThat(node.sequences().next("ids")).isEqualTo(1);
            assertThat(run(node, BackupJobs::restore)).startsWith("done");
            assertThat(node.sequences().next("ids")).isGreaterThan(5_000);
        }
        try (Quorate node = single("new", Services.of(TEXTS))) {
            assertThat(node.service(TEXTS).read("large")).isEqualTo(5_000_000);
            for (int i = 0; i < 5; i++) {
                assertThat(node.service(TEXTS).write("k" + i, "d")).isEqualTo(4);
            }
        }
    }

    @Test
    void aShardedMachineIsRestoredIntoOtherGroupsAndRecoveredAfterAMove() throws Exception {
        byte[] word = Bytes.utf8("apple").toByteArray();
        VShardId vshard = KeySlot.vshardOf(word);
        List<Path> survivors = List.of(directory.resolve("1"));
        Founders.prepare(
                new Founders.Plan(
                        List.of(founder("1"), founder("2")), 2, 2, directory.resolve("ca")));
        try (Quorate node = start("1");
                Quorate _ = start("2")) {
            assertThat(node.awaitReady(LIMIT)).isTrue();
            await().atMost(LIMIT)
                    .ignoreExceptions()
                    .until(() -> node.shards().write(word, word).get().length == 0);
            node.vshards().move(vshard, new GroupId(3 - node.vshards().groupOf(vshard).value()));
            assertThat(run(node, BackupJobs::backup)).startsWith("done");
            assertThat(node.vshards().await(vshard, LIMIT)).isTrue();
        }

        try (Quorate node = single("new", WORDS)) {
            assertThat(run(node, BackupJobs::restore)).startsWith("done");
            assertThat(node.shards().read(word, word, ReadLevel.LINEARIZABLE).get())
                    .isEqualTo(word);
            assertThat(run(node, BackupJobs::restore)).contains("this cluster has data");
        }

        assertThatThrownBy(() ->
                        ClusterRecovery.readAny(survivors, StoppedMachines.inMemory(Services.of())))
                .hasMessageContainingAll("vShards have moved", "--machines");
        ClusterRecovery.read(survivors, StoppedMachines.inMemory(WORDS)).apply(0);
        try (Quorate node = start("1")) {
            assertThat(node.awaitReady(LIMIT)).isTrue();
            assertThat(node.shards().read(word, word, ReadLevel.LINEARIZABLE).get())
                    .isEqualTo(word);
        }
    }

    private Founders.Founder founder(String name) {
        return new Founders.Founder(
                directory.resolve(name),
                "127.0.0.1:" + LinkPorts.next(),
                "",
                "",
                Map.of("journal.segment", "16MiB", "limits.drain", "100ms"));
    }

    private Quorate start(String name) {
        return Quorate.start(QuorateConfig.load(directory.resolve(name)), WORDS);
    }

    private Quorate single(String name, StateMachineFactory machines) {
        return Quorate.startSingle(directory.resolve(name), machines);
    }

    private String run(Quorate node, BiConsumer<BackupJobs, Path> job) throws IOException {
        try (BackupJobs jobs = new BackupJobs(node, _ -> null, directory)) {
            job.accept(jobs, directory.resolve("backups"));
            BackupProgress end =
                    await().atMost(LIMIT).until(jobs::progress, progress -> !progress.isRunning());
            return end.state() + ": " + end.sentence();
        }
    }
}
