package dev.quorate.internal.backups.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.ReplyCodec;
import dev.quorate.internal.kv.command.WriteCodec;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.node.BackupCut;
import dev.quorate.kv.KvStateMachines;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.QueryCodec;
import dev.quorate.node.Quorate;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Writes wait while all groups are read as they are at one moment.
class BackupCutTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    @TempDir private Path directory;

    @Test
    void noGroupAppliesAWriteMeanwhile() {
        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("data"));
                Quorate node = Quorate.startSingle(directory, machines)) {
            // on a busy machine the locks can end before the reads, and that moment proves nothing
            AtomicInteger attempts = new AtomicInteger();
            Observed observed =
                    await().atMost(LIMIT.multipliedBy(4))
                            .ignoreException(BackupCut.Failed.class)
                            .until(
                                    () ->
                                            BackupCut.of(node)
                                                    .atOneMoment(
                                                            LIMIT,
                                                            _ ->
                                                                    writeAndRead(
                                                                            node,
                                                                            attempts
                                                                                    .incrementAndGet())),
                                    _ -> true);

            assertThat(observed.sawWrite()).isFalse();
            assertThat(observed.writes())
                    .allMatch(write -> write.join() instanceof Outcome.Applied);
            assertThat(observed.keys()).allMatch(key -> exists(node, key));
        }
    }

    private record Observed(
            List<Bytes> keys, List<CompletableFuture<Outcome>> writes, boolean sawWrite) {}

    private static Observed writeAndRead(Quorate node, int attempt) {
        List<Bytes> keys =
                IntStream.range(0, 30).mapToObj(i -> Bytes.utf8(attempt + ":key" + i)).toList();
        var writes = keys.stream().map(key -> set(node, key)).toList();
        boolean sawWrite =
                IntStream.range(0, 10)
                        .anyMatch(_ -> keys.stream().anyMatch(key -> exists(node, key)));
        return new Observed(keys, writes, sawWrite);
    }

    @Test
    void aPauseThatEndedByItselfIsAFailure() {
        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("data"));
                Quorate node = Quorate.startSingle(directory, machines)) {
            BackupCut state = BackupCut.of(node);
            assertThatThrownBy(() ->
                            state.atOneMoment(
                                    Duration.ofMillis(300),
                                    _ -> set(node, Bytes.utf8("key")).join()))
                    .isInstanceOf(BackupCut.Failed.class)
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
