package dev.quorate.internal.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.shard.ShardAnswer;
import dev.quorate.metadata.VShardMoves;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupCutOwnersTest {
    private static final GroupId SOURCE = new GroupId(1);
    private static final GroupId TARGET = new GroupId(2);

    private static VShardMoves.Row move(int vshard) {
        return new VShardMoves.Row(new VShardId(vshard), SOURCE, TARGET, 5, 1_000, false);
    }

    @Test
    void aVShardThatWasHandedOverIsReadFromItsTarget() {
        assertThat(
                        BackupCut.afterHandOvers(
                                List.of(SOURCE, SOURCE, SOURCE),
                                List.of(move(1), move(2)),
                                List.of(ShardAnswer.REFUSED, ShardAnswer.DONE)))
                .containsExactly(SOURCE, TARGET, SOURCE);
    }
}
