package dev.quorate.admin.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.core.NodeInput.Reach;
import dev.quorate.kv.KvStateMachines;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.KvWrite;
import dev.quorate.kv.command.QueryCodec;
import dev.quorate.kv.command.Reply;
import dev.quorate.kv.command.ReplyCodec;
import dev.quorate.kv.command.WriteCodec;
import dev.quorate.node.Quorate;
import dev.quorate.node.WholeState;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Writes wait while all groups are read as they are at one moment.
class WholeStateTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final List<Bytes> KEYS =
            IntStream.range(0, 30).mapToObj(i -> Bytes.utf8("key" + i)).toList();

    @TempDir private Path directory;

    @Test
    void noGroupAppliesAWriteMeanwhile() {
        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("data"));
                Quorate node = Quorate.startSingle(directory, machines)) {
            List<CompletableFuture<Outcome>> writes =
                    node.wholeState()
                            .atOneMoment(
                                    LIMIT,
                                    _ -> {
                                        var sent =
                                                KEYS.stream().map(key -> set(node, key)).toList();
                                        for (int round = 0; round < 10; round++) {
                                            assertThat(KEYS).noneMatch(key -> exists(node, key));
                                        }
                                        return sent;
                                    });

            assertThat(writes).allMatch(write -> write.join() instanceof Outcome.Applied);
            assertThat(KEYS).allMatch(key -> exists(node, key));
        }
    }

    @Test
    void aPauseThatEndedByItselfIsAFailure() {
        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("data"));
                Quorate node = Quorate.startSingle(directory, machines)) {
            WholeState state = node.wholeState();
            assertThatThrownBy(() ->
                            state.atOneMoment(
                                    Duration.ofMillis(300), _ -> set(node, KEYS.getFirst()).join()))
                    .isInstanceOf(WholeState.Failed.class)
                    .hasMessageContaining("could not all be stopped");
        }
    }

    private static CompletableFuture<Outcome> set(Quorate node, Bytes key) {
        Bytes write =
                WriteCodec.encode(new KvWrite.SetMany(List.of(key, key), KvWrite.Condition.ALWAYS));
        return node.shards().submit(vshard(key), write, LIMIT, Reach.FORWARD);
    }

    private static boolean exists(Quorate node, Bytes key) {
        Outcome outcome =
                node.shards()
                        .ask(
                                vshard(key),
                                QueryCodec.encode(new KvQuery.Get(key)),
                                ReadLevel.LINEARIZABLE,
                                LIMIT,
                                Reach.FORWARD)
                        .join();
        return ReplyCodec.decode(((Outcome.Applied) outcome).result()) instanceof Reply.Bulk;
    }

    private static VShardId vshard(Bytes key) {
        return KeySlot.vshardOf(key.toByteArray());
    }
}
