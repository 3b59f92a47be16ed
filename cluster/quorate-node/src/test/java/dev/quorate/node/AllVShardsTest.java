package dev.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.RequestId;
import dev.quorate.types.VShardId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A command runs only where all its vShards are (rule H1).
class AllVShardsTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    /// Refused requests are retried until their deadline.
    private static final Duration SHORT = Duration.ofMillis(200);

    @TempDir static Path directory;
    private static Quorate node;

    @BeforeAll
    static void start() throws Exception {
        Path data = Files.createDirectory(directory.resolve("data"));
        node = Quorate.startSingle(directory.resolve("node"), new SlotRegisters.Factory(data));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static byte[] utf8(String text) {
        return Bytes.utf8(text).toByteArray();
    }

    private static GroupId groupOf(String key) {
        return node.vshards().groupOf(SlotRegisters.vshardOf(key));
    }

    /// Keys in other vShards.
    private static Stream<String> others(String key) {
        return IntStream.range(0, 100)
                .mapToObj(i -> key + i)
                .filter(other ->
                        !SlotRegisters.vshardOf(other).equals(SlotRegisters.vshardOf(key)));
    }

    private static String read(String key) {
        return Bytes.wrap(node.shards().read(utf8(key), utf8(key), ReadLevel.LINEARIZABLE).join())
                .toUtf8();
    }

    private static void requireRefusedOnEveryPath(String key, String other) {
        String before = read(key);
        VShardId vshard = SlotRegisters.vshardOf(key);
        Bytes both = Bytes.utf8(key + "=3 " + other + "=3");
        Shards shards = node.shards();

        assertThat(shards.session().submit(vshard, both, SHORT).join())
                .isNotInstanceOf(Outcome.Applied.class);
        assertThat(shards.withoutRetries().submit(vshard, both, LIMIT, Reach.FORWARD).join())
                .isInstanceOf(Outcome.Rejected.class);
        assertThat(
                        shards.withoutRetries()
                                .ask(vshard, both, ReadLevel.LINEARIZABLE, LIMIT, Reach.FORWARD)
                                .join())
                .isInstanceOf(Outcome.Rejected.class);
        assertThatThrownBy(() ->
                        node.transact(
                                List.of(key, other),
                                tx -> {
                                    tx.write(key, both.toByteArray());
                                    return 0;
                                }))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("one command for each key");
        assertThatThrownBy(() ->
                        node.transact(List.of(key, other), tx -> tx.query(key, both.toByteArray())))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("one query for each key");
        assertThat(read(key)).isEqualTo(before);
    }

    @Test
    void aVShardThatHasLeftTheGroupIsNeitherWrittenNorReadThere() throws InterruptedException {
        String b =
                others("a")
                        .filter(key -> groupOf(key).equals(groupOf("a")))
                        .findFirst()
                        .orElseThrow();
        assertThat(node.shards().session().write(utf8("a"), utf8("a=1 " + b + "=1")))
                .isInstanceOf(Outcome.Applied.class);

        node.vshards().move(SlotRegisters.vshardOf(b), new GroupId(groupOf("a").value() % 4 + 1));
        node.vshards().await(SlotRegisters.vshardOf(b), LIMIT);

        requireRefusedOnEveryPath("a", b);
        assertThat(read(b)).isEqualTo(b + "=1");
    }

    @Test
    void aVShardThatTheGroupHasNeverHadIsNeitherWrittenNorReadThere() {
        requireRefusedOnEveryPath(
                "c",
                others("c")
                        .filter(key -> !groupOf(key).equals(groupOf("c")))
                        .findFirst()
                        .orElseThrow());
    }

    @Test
    void aTransactionWritesAndReadsEachKeyInItsGroup() {
        List<String> keys = others("t").limit(8).toList();
        int _ =
                node.transact(
                        keys,
                        tx -> {
                            keys.forEach(key -> tx.write(key, utf8(key + "=5")));
                            return tx.query(keys.getLast(), utf8(keys.getLast())).length;
                        });

        assertThat(keys).allMatch(key -> read(key).equals(key + "=5"));
    }

    @Test
    void aRequestIdBelongsToOneCommand() {
        RequestId id = Shards.newRequestId();
        node.shards().writeOnce(id, utf8("r"), utf8("r=1")).join();
        node.shards().writeOnce(id, utf8("r"), utf8("r=1")).join();

        assertThatThrownBy(() -> node.shards().writeOnce(id, utf8("r"), utf8("r=2")).join())
                .hasMessageContaining("used for another request");
        assertThat(read("r")).isEqualTo("r=1");
    }
}
