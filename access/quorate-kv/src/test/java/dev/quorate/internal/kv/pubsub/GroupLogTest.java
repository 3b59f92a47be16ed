package dev.quorate.internal.kv.pubsub;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.kv.KvServer;
import dev.quorate.internal.kv.server.Client;
import dev.quorate.internal.kv.server.StubCluster;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.kv.KvStateMachines;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.QueryCodec;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Quorate;
import dev.quorate.node.ReplicatedGroup;
import dev.quorate.node.Shards;
import dev.quorate.types.GroupId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GroupLogTest {
    private static final GroupId GROUP = new GroupId(1);

    /// A node in whose view all vShards have moved to other groups.
    private static final class Emptied extends StubCluster {
        private final Quorate node;

        Emptied(Quorate node) {
            this.node = node;
        }

        @Override
        public ClusterView view() {
            ClusterView real = node.view();
            return new ClusterView(
                    real.cluster(),
                    real.self(),
                    real.epoch(),
                    real.nodes(),
                    real.groups(),
                    List.of());
        }

        @Override
        public Shards shards() {
            return node.shards();
        }

        @Override
        public ReplicatedGroup group(GroupId group) {
            return node.group(group);
        }
    }

    @Test
    void aGroupWithoutVShardsIsStillAsked(@TempDir Path directory) {
        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("data"));
                Quorate node = Quorate.startSingle(directory, machines)) {
            Outcome outcome =
                    GroupLog.ask(
                                    new Emptied(node),
                                    GROUP,
                                    QueryCodec.encode(new KvQuery.Size()),
                                    ReadLevel.LINEARIZABLE,
                                    Duration.ofMinutes(1),
                                    Reach.FORWARD)
                            .join();

            assertThat(outcome)
                    .isInstanceOfSatisfying(
                            Outcome.Applied.class,
                            applied -> assertThat(applied.group()).isEqualTo(GROUP));
        }
    }

    @Test
    void aGapInAGroupWithoutVShardsIsReported(@TempDir Path directory) throws Exception {
        try (KvStateMachines machines = KvStateMachines.memory(directory.resolve("data"));
                Quorate node = Quorate.startSingle(directory, machines);
                KvServer server =
                        KvServer.start(node.internal(), ListenerOptions.at("127.0.0.1", 0));
                Client client = new Client(server.address())) {
            // more events than a group keeps while no node follows them
            for (int i = 0; i < 100; i++) {
                assertThat(client.call("SET " + "k".repeat(1_000) + " 1")).isEqualTo("+OK");
            }
            CompletableFuture<Void> lost = new CompletableFuture<>();
            LogFeed feed =
                    new LogFeed(
                            new Emptied(node),
                            after -> new KvQuery.Events(Math.min(after, 0)),
                            (_, _) -> {},
                            () -> lost.complete(null),
                            _ -> {});

            feed.start().join();

            assertThat(lost).succeedsWithin(Duration.ofSeconds(30));
            feed.stop();
        }
    }
}
