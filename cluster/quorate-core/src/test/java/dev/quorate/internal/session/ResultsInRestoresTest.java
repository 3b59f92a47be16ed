package dev.quorate.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.shard.ShardAnswer;
import dev.quorate.internal.shard.ShardChange;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Rule R20 while a backup is restored into the cluster that has applied the write.
class ResultsInRestoresTest {
    private static final VShardId VSHARD = new VShardId(0);
    private static final long RESTORE = 7;
    private static final Bytes WRITE =
            new SessionCommand(new SessionKey(0, 1, 2, 3, 1_000), Bytes.utf8("0:once")).encode();

    private final SlotLog state = new SlotLog();
    private long index;

    /// Reopens the machine for each entry, so only what it stores counts.
    private EntryResult apply(Bytes payload) {
        index++;
        return new SessionedMachine(state)
                .apply(List.of(new Entry(1, index, index, Entry.Kind.SESSION_COMMAND, payload)))
                .getFirst();
    }

    /// The first step removes the data, and its repetition begins the attempt.
    private void begin(ShardChange attempt) {
        apply(attempt.encode());
        apply(attempt.encode());
    }

    private void restoreWith(ShardChange attempt) {
        apply(new ShardChange.Restore(VSHARD, RESTORE).encode());
        begin(attempt);
        apply(new ShardChange.Activate(VSHARD, RESTORE, 0).encode());
    }

    @Test
    void aWriteThatIsRetriedAfterARestoreIsNotAppliedAgain() {
        apply(WRITE);
        restoreWith(new ShardChange.Reload(VSHARD, RESTORE, 2));

        assertThat(apply(WRITE)).isInstanceOf(EntryResult.Repeated.class);
        assertThat(state.writes).containsExactly("0:once");
    }

    @Test
    void logsOfEarlierVersionsKeepTheirResults() {
        apply(WRITE);
        restoreWith(new ShardChange.Receive(VSHARD, RESTORE, 2));

        assertThat(apply(WRITE)).isInstanceOf(EntryResult.Value.class);
    }

    @Test
    void aCancelledRestoreLeavesNoPartsOfAPiece() {
        apply(WRITE);
        apply(new ShardChange.Restore(VSHARD, RESTORE).encode());
        begin(new ShardChange.Reload(VSHARD, RESTORE, 2));
        Remembered part = LoadParts.split(VSHARD, Bytes.utf8("piece"), List.of(), 8).getFirst();
        apply(new ShardChange.Load(VSHARD, RESTORE, 2, 1, Bytes.EMPTY, List.of(part)).encode());
        assertThat(new SessionedMachine(state).resultsOf(VSHARD)).hasSize(2).contains(part);

        begin(new ShardChange.Reload(VSHARD, RESTORE, 3));

        assertThat(new SessionedMachine(state).resultsOf(VSHARD)).hasSize(1).doesNotContain(part);
    }

    private ShardAnswer answer(ShardChange step) {
        return ShardAnswer.decode(((EntryResult.Value) apply(step.encode())).result());
    }

    /// Rule S3.
    @Test
    void aResumedVShardRefusesEarlierAttempts() {
        assertThat(answer(new ShardChange.Resume(VSHARD, RESTORE, 5)))
                .as("it is open")
                .isEqualTo(ShardAnswer.REFUSED);
        apply(new ShardChange.Restore(VSHARD, RESTORE).encode());
        assertThat(answer(new ShardChange.Resume(VSHARD, RESTORE, 5))).isEqualTo(ShardAnswer.DONE);
        for (ShardChange late :
                List.of(
                        new ShardChange.Resume(VSHARD, RESTORE, 4),
                        new ShardChange.Reload(VSHARD, RESTORE, 4),
                        new ShardChange.Load(VSHARD, RESTORE, 4, 1, Bytes.EMPTY, List.of()))) {
            assertThat(answer(late)).as("%s", late).isEqualTo(ShardAnswer.REFUSED);
        }
    }
}
