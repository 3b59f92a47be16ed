package dev.quorate.kv;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.kv.command.Expiry;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.KvWrite.Answer;
import dev.quorate.internal.kv.command.KvWrite.Condition;
import dev.quorate.internal.kv.command.WriteCodec;
import dev.quorate.kv.command.KeyChange;
import dev.quorate.node.Quorate;
import dev.quorate.node.Watch;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A program watches keys of the store that its node holds.
class KeyWatchTest {
    private static final byte[] KEY = "k".getBytes(StandardCharsets.UTF_8);

    @TempDir Path directory;

    @Test
    void watchReportsWritesAndContinuesAfterARestart() throws Exception {
        List<String> seen = new CopyOnWriteArrayList<>();
        Watch.Position reached;
        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("kv"));
                Quorate node = Quorate.startSingle(directory, machines)) {
            set(node, "before");
            try (Watch watch = KeyWatch.start(node, KEY, change -> seen.add(text(change)))) {
                set(node, "one");
                set(node, "two");
                await().atMost(Duration.ofMinutes(1)).until(() -> seen.size() == 2);
                reached = watch.position();
            }
            set(node, "while away");
        }

        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("kv"));
                Quorate node = Quorate.startSingle(directory, machines);
                Watch watch =
                        KeyWatch.start(node, KEY, reached, change -> seen.add(text(change)))) {
            set(node, "three");
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> seen.size() == 4 || watch.ended().isDone());
        }

        assertThat(seen).containsExactly("one", "two", "while away", "three");
    }

    @Test
    void watchFollowsItsKeyToAnotherGroupAndBack() throws Exception {
        List<String> seen = new CopyOnWriteArrayList<>();
        CompletableFuture<Void> moved = new CompletableFuture<>();
        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("kv"));
                Quorate node = Quorate.startSingle(directory, machines);
                Watch watch =
                        KeyWatch.start(
                                node,
                                KEY,
                                change -> {
                                    moved.join();
                                    seen.add(text(change));
                                })) {
            VShardId vshard = KeySlot.vshardOf(KEY);
            GroupId owner = node.vshards().groupOf(vshard);
            for (GroupId target : List.of(node.vshards().addGroup(owner), owner)) {
                set(node, "before");
                node.vshards().move(vshard, target);
                set(node, "during");
                assertThat(node.vshards().await(vshard, Duration.ofMinutes(1))).isTrue();
            }
            set(node, "after");
            moved.complete(null);
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> seen.contains("after") || watch.ended().isDone());
        }
        assertThat(seen).containsExactly("before", "during", "before", "during", "after");
    }

    private static void set(Quorate node, String value) throws Exception {
        KvWrite write =
                new KvWrite.Set(
                        Bytes.copyOf(KEY),
                        Bytes.utf8(value),
                        Condition.ALWAYS,
                        Answer.OK,
                        new Expiry.Never());
        node.shards().write(KEY, WriteCodec.encode(write).toByteArray()).get();
    }

    private static String text(KeyChange change) {
        return change.value().toUtf8();
    }
}
