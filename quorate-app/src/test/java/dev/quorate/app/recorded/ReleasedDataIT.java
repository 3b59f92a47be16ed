package dev.quorate.app.recorded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.recorded.UnpackedRecording.Recording;
import dev.quorate.entities.Entities;
import dev.quorate.node.Quorate;
import dev.quorate.node.config.QuorateConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import redis.clients.jedis.Jedis;

/// The current build continues the nodes of every release, which were killed during their work.
@Tag("full")
@Tag("always")
class ReleasedDataIT {
    @TempDir private Path directory;

    static Stream<Arguments> programs() {
        return Stream.of(Recording.values())
                .flatMap(release -> release.programs().map(name -> Arguments.of(release, name)));
    }

    @ParameterizedTest
    @EnumSource
    void aStoreHasAllKeysAndEndsItsMoves(Recording release) throws Exception {
        try (var data = new UnpackedRecording(directory, release.archive, "store")) {
            data.startStore("store", 3);

            assertThat(data.isManual()).isEqualTo(List.of(3, 5, 7).contains(release.version));
            if (release != Recording.FIRST) {
                data.awaitMoves();
            }
            data.assertReplies(Files.readAllLines(directory.resolve("store/contents.txt")));
            try (StoreSession store = data.connect()) {
                assertThat(store.call("set written now")).isEqualTo("+OK");
            }
        }
    }

    /// Rule O2. In the manual mode, a leader that runs 0.4.0 would never raise the version.
    @Test
    void aNodeBesideAnUnfinalizedPredecessorRaisesTheVersionAndServes() throws Exception {
        try (var data = new UnpackedRecording(directory, Recording.V0_2.archive, "store")) {
            data.startBesideLatestRelease("store", 3, Recording.V0_2.version);

            data.assertReplies(Files.readAllLines(directory.resolve("store/contents.txt")));
            assertThat(data.admin().field("/v1/upgrade", "version")).isEqualTo("7");
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "FIRST")
    void anInterruptedRestoreCanBeFinished(Recording release) throws Exception {
        try (var data = new UnpackedRecording(directory, release.archive, "store", "restore")) {
            data.startStore("restore", 1);
            assertThatThrownBy(() ->
                            data.admin().post("/v1/groups/2/take", Map.of("first", 0, "last", 0)))
                    .hasMessageContaining("restore");
            Map<String, Object> source = ReleaseRecorder.backups(directory.resolve("store"));
            source.put("at", Files.readString(directory.resolve("store/moment.txt")));

            data.admin().post("/v1/backups/restore", source);
            data.admin().awaitJob();

            data.assertRestored(release, "store/archive.txt");
        }
    }

    @ParameterizedTest
    @MethodSource("programs")
    void anApplicationHasAllDataAndEndsItsWork(Recording release, String name) throws Exception {
        RecordedProgram program = RecordedProgram.named(name);
        try (var data = new UnpackedRecording(directory, release.archive, name)) {
            Quorate node = data.startProgram(program, directory.resolve(name).resolve("node-1"));

            if (release.version >= 4 && program.hasTwoGroups()) {
                data.awaitMoves();
            }
            await().atMost(Duration.ofMinutes(4))
                    .untilAsserted(() -> assertThat(program.unfinished(node)).isEmpty());
            assertThat(program.read(node))
                    .containsExactlyElementsOf(
                            Files.readAllLines(directory.resolve(name).resolve("contents.txt")));
            program.write(node, 0);
        }
    }

    /// Rule K8. The log of 0.2.0 has messages, and their handlers could not send.
    @Test
    void aHandlerThatSendsWhileItIsReplayedKeepsItsNodeUnreadyAndLosesNothing() throws Exception {
        try (var data = new UnpackedRecording(directory, "9b7c3332.tar.xz", "Entities")) {
            Path home = directory.resolve("Entities/node-1");
            Entities changed =
                    Entities.of(
                            RecordedEntities.account(account ->
                                    account.send("account", "other", new RecordedEntities.Wake())));
            try (Quorate node = Quorate.start(QuorateConfig.load(home), changed)) {
                await().atMost(Duration.ofMinutes(1))
                        .until(() ->
                                node.internal()
                                        .health()
                                        .whyNotReady()
                                        .contains("before cluster version 6"));
            }

            RecordedProgram former = new RecordedEntities();
            assertThat(former.read(data.startProgram(former, home)))
                    .containsExactlyElementsOf(
                            Files.readAllLines(home.resolveSibling("contents.txt")));
        }
    }

    /// One node had fetched snapshots, one had a replica replaced after damage, and one was killed.
    @Test
    void aRepairedStoreOfTheFirstReleaseHasAllKeys() throws Exception {
        try (var data = new UnpackedRecording(directory, "2184bf9-repaired.tar.gz")) {
            data.startStore("dev", 3);
            data.awaitStore();

            try (Jedis jedis = new Jedis("127.0.0.1", data.plainPort(), 120_000)) {
                for (int i = 0; i < 300; i++) {
                    assertThat(jedis.get("plain:" + i)).isEqualTo(i == 5 ? null : "value " + i);
                }
                for (int i = 0; i < 600; i++) {
                    assertThat(jedis.get("late:" + i)).isEqualTo("v" + i);
                }
                for (int i = 0; i < 50; i++) {
                    assertThat(jedis.get("counter:" + i)).isEqualTo(Integer.toString(i % 7 + 1));
                    assertThat(jedis.expireTime("expiring:" + i)).isEqualTo(4_102_444_800L);
                }
                for (int i = 0; i < 20; i++) {
                    assertThat(jedis.exists("gone:" + i)).isFalse();
                }
                assertThat(jedis.mget("{t}a", "{t}b")).containsExactly("123", "2");
                assertThat(jedis.get("ünï")).isEqualTo("größe, 日本");
                assertThat(jedis.get("rot:1")).isEqualTo("thisbitwillturnoverinthejournal");
                assertThat(jedis.set("written", "now")).isEqualTo("OK");
            }
        }
    }
}
