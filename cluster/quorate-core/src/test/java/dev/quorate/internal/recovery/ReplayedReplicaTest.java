package dev.quorate.internal.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.session.SlotLog;
import dev.quorate.internal.shard.ShardChange;
import dev.quorate.types.VShardId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplayedReplicaTest {
    private static final VShardId VSHARD = new VShardId(7);

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStepOfADeposedLeaderGivesAGroupNoData(boolean hadTheVShard) {
        try (ReplayedReplica replica = new ReplayedReplica(new SlotLog(), _ -> hadTheVShard)) {
            ShardChange step = new ShardChange.Unfreeze(VSHARD, 50, 1);
            replica.replayStep(
                    new Entry(1, 1, 1, Entry.Kind.SESSION_COMMAND, step.encode()), (_, _) -> {});

            assertThat(replica.owns(VSHARD)).isTrue();
            assertThat(replica.hasData(VSHARD)).isEqualTo(hadTheVShard);
        }
    }
}
