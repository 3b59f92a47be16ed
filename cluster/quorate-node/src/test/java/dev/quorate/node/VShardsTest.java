package dev.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.node.Stock.Change.Delivered;
import dev.quorate.node.coordination.VShards;
import dev.quorate.service.MovableState;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.Services;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Moves of vShards between the groups of one node.
class VShardsTest {
    private static final VShardId V = new VShardId(3);

    @TempDir Path directory;

    @Test
    void aMachineThatCannotGiveItsShardsAwayKeepsThem() throws Exception {
        try (Quorate node = Quorate.startSingle(directory, group -> new Registers())) {
            VShards vshards = node.vshards();
            GroupId owner = vshards.groupOf(V);
            GroupId other = vshards.addGroup(owner);

            vshards.move(V, other);

            assertThat(vshards.await(V, Duration.ofMinutes(1))).isTrue();
            assertThat(vshards.moves()).isEmpty();
            assertThat(vshards.groupOf(V)).isEqualTo(owner);
            assertThatThrownBy(() -> vshards.split(owner))
                    .hasMessageContaining("does not implement ShardedStateMachine");
            assertThatThrownBy(() -> vshards.merge(owner, other))
                    .hasMessageContaining("cannot be merged");
            vshards.merge(other, owner); // it has no vShards
        }
    }

    @Test
    void keysOfAServiceMoveToAndFroWhileClientsWrite() throws Exception {
        try (Quorate node = Quorate.startSingle(directory, Services.of(Stock.SERVICE));
                ExecutorService clients = Executors.newCachedThreadPool()) {
            ServiceClient<Stock.Change, Integer, Integer> stock = node.service(Stock.SERVICE);
            VShards vshards = node.vshards();
            VShardId pens = KeySlot.vshardOf("pen".getBytes(StandardCharsets.UTF_8));
            GroupId owner = vshards.groupOf(pens);
            GroupId other = vshards.addGroup(owner);
            AtomicBoolean moving = new AtomicBoolean(true);
            Future<Integer> writes =
                    clients.submit(() -> {
                        int count = 0;
                        while (moving.get()) {
                            count++;
                            assertThat(stock.write("pen", new Delivered(1))).isEqualTo(count);
                        }
                        return count;
                    });

            for (GroupId target : List.of(other, owner, other)) {
                vshards.move(pens, target);
                assertThat(vshards.await(pens, Duration.ofMinutes(1))).isTrue();
                assertThat(vshards.groupOf(pens)).isEqualTo(target);
            }

            moving.set(false);
            int count = writes.get();
            assertThat(stock.read("pen", 0)).isEqualTo(count);
        }
    }

    @Test
    void splitsAtTheSameTimeCreateOneGroupEach() throws Exception {
        try (Quorate node = Quorate.startSingle(directory, Services.of(Stock.SERVICE));
                ExecutorService operators = Executors.newCachedThreadPool()) {
            GroupId owner = node.vshards().groupOf(V);
            CyclicBarrier start = new CyclicBarrier(4);
            List<Future<GroupId>> splits = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                splits.add(
                        operators.submit(() -> {
                            start.await();
                            return node.vshards().split(owner);
                        }));
            }

            Set<GroupId> created = new HashSet<>();
            for (Future<GroupId> split : splits) {
                created.add(split.get());
            }

            assertThat(created).hasSize(4);
        }
    }

    @Test
    @Tag("full")
    void aKeyAboveTheLimitsOfEntriesAndOfTheJsonParserMoves() throws Exception {
        Service<Integer, Integer, String> texts = Json.service("texts", Texts::new);
        String key = "k".repeat(50_001);
        try (Quorate node = Quorate.startSingle(directory, Services.of(texts))) {
            VShardId vshard = KeySlot.vshardOf(key.getBytes(StandardCharsets.UTF_8));
            GroupId other = node.vshards().addGroup(node.vshards().groupOf(vshard));
            node.service(texts).write(key, 20_000_001);

            node.vshards().move(vshard, other);

            assertThat(node.vshards().await(vshard, Duration.ofMinutes(1))).isTrue();
            assertThat(node.vshards().groupOf(vshard)).isEqualTo(other);
            assertThat(node.service(texts).read(key, 0).length()).isEqualTo(20_000_001);
        }
    }

    /// A text of any length per key.
    private static final class Texts
            implements MovableState<Integer, Integer, String, Map<String, String>> {
        private final Map<String, String> texts = new TreeMap<>();

        @Override
        public String apply(ServiceCommand<Integer> length) {
            texts.put(length.key(), "x".repeat(length.command()));
            return "";
        }

        @Override
        public String query(String key, Integer unused) {
            return texts.getOrDefault(key, "");
        }

        @Override
        public Map<String, String> save() {
            return texts;
        }

        @Override
        public Map<String, String> save(String key) {
            return Map.of(key, query(key, 0));
        }

        @Override
        public void load(Map<String, String> saved) {
            add(saved);
        }

        @Override
        public Set<String> keys() {
            return texts.keySet();
        }

        @Override
        public void add(Map<String, String> saved) {
            texts.putAll(saved);
        }

        @Override
        public void remove(String key) {
            texts.remove(key);
        }
    }

    @Test
    void concurrentChangesOfTheReplicationFactorAllSucceed() throws Exception {
        int callers = 8;
        try (Quorate node = Quorate.startSingle(directory, group -> new Registers());
                ExecutorService threads = Executors.newCachedThreadPool()) {
            CyclicBarrier together = new CyclicBarrier(callers);
            Callable<Object> change =
                    () -> {
                        together.await();
                        node.vshards().setReplicationFactor(1);
                        return 1;
                    };
            for (int round = 0; round < 5; round++) {
                for (Future<Object> call :
                        threads.invokeAll(Collections.nCopies(callers, change))) {
                    assertThat(call.state()).isEqualTo(Future.State.SUCCESS);
                }
            }
        }
    }

    @Test
    void unknownGroupsAreRefused() {
        try (Quorate node = Quorate.startSingle(directory, group -> new Registers())) {
            assertThatThrownBy(() -> node.vshards().move(V, new GroupId(99)))
                    .isInstanceOf(RejectedException.class)
                    .hasMessageContaining("no group g99");
            assertThatThrownBy(() -> node.vshards().addGroup(GroupId.METADATA))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }
}
