package dev.quorate.internal.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.kv.command.Expiry;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.KvWrite.Answer;
import dev.quorate.internal.kv.command.KvWrite.Condition;
import dev.quorate.internal.kv.command.ReplyCodec;
import dev.quorate.internal.kv.command.WriteCodec;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.kv.KvStateMachines;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.QueryCodec;
import dev.quorate.node.Quorate;
import dev.quorate.node.Session;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// VShards of the key–value store move to another group while clients write.
///
/// Rule R18: a resumed copy of commands would apply increments twice.
class ShardMoveTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int KEYS = 3_000;

    @TempDir Path directory;

    @Test
    void everyKeyAndEveryIncrementArrives() throws Exception {
        try (KvStateMachines machines = KvStateMachines.rocks(directory.resolve("kv"));
                Quorate node = Quorate.startSingle(directory, machines)) {
            // given keys of one vShard, one of them a counter that a client increments
            VShardId vshard = KeySlot.vshardOf(key("counter").toByteArray());
            GroupId source = node.vshards().groupOf(vshard);
            List<Bytes> keys = new ArrayList<>();
            for (int i = 0; i < KEYS; i++) {
                keys.add(key("k" + i));
                write(node, set(keys.getLast(), "value " + i));
            }
            write(
                    node,
                    new KvWrite.HashSet(
                            key("hash"),
                            List.of(Bytes.utf8("name"), Bytes.utf8("Ada")),
                            false,
                            Answer.NUMBER));
            List<VShardId> known = List.of(vshard, new VShardId((vshard.value() + 1) % 1024));
            Awaitility.await()
                    .untilAsserted(() ->
                            assertThat(machines.storedBytes(source, known))
                                    .as("size of the keys, and next to nothing")
                                    .satisfiesExactly(
                                            used -> assertThat(used).isGreaterThan(10L * KEYS),
                                            none -> assertThat(none).isLessThan(5L * KEYS)));
            AtomicBoolean isOver = new AtomicBoolean();
            try (ExecutorService client = Executors.newVirtualThreadPerTaskExecutor()) {
                Future<Long> counted = client.submit(() -> count(node, isOver));

                // when it moves to a new group
                GroupId target = node.vshards().addGroup(source);
                node.vshards().move(vshard, target);
                assertThat(node.vshards().await(vshard, LIMIT)).isTrue();
                assertThat(node.vshards().groupOf(vshard)).isEqualTo(target);
                isOver.set(true);

                // then nothing is lost or doubled
                Bytes total = Bytes.utf8(counted.get().toString());
                assertThat(read(node, key("counter"))).isEqualTo(new Reply.Bulk(total));
            }
            for (int i = 0; i < KEYS; i += 7) {
                assertThat(read(node, keys.get(i)))
                        .isEqualTo(new Reply.Bulk(Bytes.utf8("value " + i)));
            }

            // and it can return
            node.vshards().move(vshard, source);
            assertThat(node.vshards().await(vshard, LIMIT)).isTrue();
            assertThat(node.vshards().groupOf(vshard)).isEqualTo(source);
            assertThat(read(node, keys.getLast()))
                    .isEqualTo(new Reply.Bulk(Bytes.utf8("value " + (KEYS - 1))));
            KvQuery.Fields name =
                    new KvQuery.Fields(
                            key("hash"), List.of(Bytes.utf8("name")), KvQuery.FieldForm.VALUE);
            assertThat(read(node, name)).isEqualTo(new Reply.Bulk(Bytes.utf8("Ada")));
        }
    }

    private static long count(Quorate node, AtomicBoolean isOver) {
        Session session = node.shards().session();
        Bytes one = WriteCodec.encode(new KvWrite.Increment(key("counter"), 1));
        long count = 0;
        while (!isOver.get()) {
            Outcome outcome = session.write(key("counter").toByteArray(), one.toByteArray());
            assertThat(outcome).isInstanceOf(Outcome.Applied.class);
            count++;
        }
        return count;
    }

    /// All keys with this hash tag are in one vShard.
    private static Bytes key(String name) {
        return Bytes.utf8("{tag}" + name);
    }

    private static KvWrite set(Bytes key, String value) {
        return new KvWrite.Set(
                key, Bytes.utf8(value), Condition.ALWAYS, Answer.OK, new Expiry.Never());
    }

    private static void write(Quorate node, KvWrite write) {
        node.shards().write(key("").toByteArray(), WriteCodec.encode(write).toByteArray()).join();
    }

    private static Reply read(Quorate node, Bytes key) throws Exception {
        return read(node, new KvQuery.Get(key));
    }

    private static Reply read(Quorate node, KvQuery asked) throws Exception {
        byte[] query = QueryCodec.encode(asked).toByteArray();
        Outcome.Applied answer =
                node.shards()
                        .readFrom(
                                key("").toByteArray(), query, ReadLevel.LINEARIZABLE, Reach.FORWARD)
                        .get();
        return ReplyCodec.decode(answer.result());
    }
}
