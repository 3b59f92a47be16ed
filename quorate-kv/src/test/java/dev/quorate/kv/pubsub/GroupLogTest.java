package dev.quorate.kv.pubsub;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.core.NodeInput.Reach;
import dev.quorate.kv.KvStateMachines;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.QueryCodec;
import dev.quorate.node.Cluster;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Quorate;
import dev.quorate.node.ReplicatedGroup;
import dev.quorate.node.Shards;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GroupLogTest {
    private static final GroupId GROUP = new GroupId(1);

    /// A node in whose view all vShards have moved to another group.
    private record Emptied(Quorate node) implements Cluster {
        @Override
        public ClusterView view() {
            ClusterView real = node.view();
            return new ClusterView(
                    real.cluster(),
                    real.self(),
                    real.epoch(),
                    real.nodes(),
                    real.groups(),
                    Collections.nCopies(VShardId.COUNT, new GroupId(2)));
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
}
