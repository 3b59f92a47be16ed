package dev.quorate.internal.rows.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.rows.engine.MemoryEngine;
import dev.quorate.internal.rows.keyspace.KeyChanges;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.shard.ShardRow;
import dev.quorate.internal.shard.ShardRow.State;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OwnershipHistoryTest {
    private final OwnershipHistory history = new OwnershipHistory();

    @Test
    void aCancelledArrivalIsNoOwnership() {
        history.kept(row(State.RECEIVING, 0));
        history.kept(row(State.AWAY, 0));
        history.kept(row(State.RECEIVING, 7));
        assertThat(history.mayHaveOwned()).isFalse();

        history.kept(row(State.OWNED, 7));
        history.kept(row(State.AWAY, 0));
        assertThat(history.mayHaveOwned()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"RECEIVING, 0, false", "RECEIVING, 7, true", "AWAY, 0, true", "OWNED, 0, true"})
    void aStoredRowCountsUnlessItIsAFirstArrival(State state, long earlierEpoch, boolean counts) {
        Keyspace keys =
                new Keyspace(new MemoryEngine(), new Rows(new GroupId(3), 0), new KeyChanges());
        keys.kept().remember(row(state, earlierEpoch), Bytes.EMPTY);
        keys.write();

        history.load(keys);

        assertThat(history.mayHaveOwned()).isEqualTo(counts);
    }

    private static Bytes row(State state, long earlierEpoch) {
        return new ShardRow(new VShardId(1), state, 9, 0, 0, 0, earlierEpoch).name();
    }
}
