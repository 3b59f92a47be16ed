package dev.quorate.internal.kvsim.listengine;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.api.Outcome;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.node.Quorate;
import dev.quorate.sim.TestCluster;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An engine whose `execute` does not return, on one of three real nodes.
@Tag("full")
class HangingEngineTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final VShardId FIRST = new VShardId(0);

    @TempDir Path directory;

    private final CompletableFuture<Boolean> release = new CompletableFuture<>();
    private final List<List<Long>> executed =
            Stream.<List<Long>>generate(CopyOnWriteArrayList::new).limit(3).toList();
    private volatile int hanging;

    private StateMachineFactory enginesOf(int node) {
        ListEngine.Witness witness =
                (number, _, _) -> {
                    var _ = node != hanging || release.join();
                    executed.get(node - 1).add(number);
                };
        return ListEngine.engines(files -> new ListEngine(files, witness))
                .in(directory.resolve("node-" + node));
    }

    private static Outcome add(Quorate node, long number) {
        return node.shards()
                .session()
                .submit(FIRST, Bytes.wrap(ListEngine.command(number, 0, List.of(FIRST))), LIMIT)
                .join();
    }

    private static int leaderSeenBy(Quorate node) {
        return (int) requireNonNull(requireNonNull(node.view().groupOf(FIRST)).leader()).value();
    }

    @Test
    void anotherReplicaLeadsAndTheHungOneLosesNothing() {
        try (TestCluster cluster = TestCluster.start(directory, 1, Map.of(), this::enginesOf)) {
            try {
                assertThat(add(cluster.node(1), 7)).isInstanceOf(Outcome.Applied.class);
                await().atMost(LIMIT).until(() -> executed.stream().noneMatch(List::isEmpty));
                hanging = leaderSeenBy(cluster.node(1));
                Quorate other = cluster.node(hanging % 3 + 1);

                assertThat(add(other, 8)).isInstanceOf(Outcome.Applied.class);

                assertThat(leaderSeenBy(other)).isNotEqualTo(hanging);
                assertThat(executed.get(hanging - 1)).containsExactly(7L);
            } finally {
                release.complete(true);
            }
            await().atMost(LIMIT).until(() -> executed.stream().allMatch(List.of(7L, 8L)::equals));
        }
    }
}
