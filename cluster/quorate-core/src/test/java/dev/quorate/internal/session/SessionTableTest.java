package dev.quorate.internal.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Which results of session writes a group keeps, and for how long (rule R20).
class SessionTableTest {
    private static final SessionKey KEY = new SessionKey(7, 1, 2, 3, 100);

    private final SessionTable table = new SessionTable(List.of());

    private void apply(SessionKey key) {
        table.begin(key);
        table.finish(key, Bytes.utf8("result of " + key.sequence()));
    }

    @Test
    void aResultIsKeptUntilLogTimePassesItsLimit() {
        // given
        apply(KEY);

        // when log time reaches the limit, a retry is still possible
        assertThat(table.expire(100)).isEmpty();
        assertThat(table.contains(KEY)).isTrue();
        assertThat(table.result(KEY)).isEqualTo(Bytes.utf8("result of 3"));

        // and when log time has passed it, no longer
        assertThat(table.expire(101)).containsExactly(KEY.encode());
        assertThat(table.contains(KEY)).isFalse();
        assertThat(table.size()).isZero();
    }

    @Test
    void aRetryWithAnotherTimeLimitIsTheSameWrite() {
        // given
        apply(KEY);

        // then
        assertThat(table.contains(new SessionKey(7, 1, 2, 3, 999))).isTrue();
        assertThat(table.contains(new SessionKey(7, 1, 2, 4, 100))).isFalse();
        assertThat(table.contains(new SessionKey(8, 1, 2, 3, 100))).isFalse();
    }

    @Test
    void resultsKeptByTheStateMachineAreRestored() {
        // given a result from a snapshot
        SessionTable restored =
                new SessionTable(List.of(new Remembered(KEY.encode(), Bytes.utf8("first"))));

        // then it expires like any other
        assertThat(restored.result(KEY)).isEqualTo(Bytes.utf8("first"));
        assertThat(restored.expire(101)).containsExactly(KEY.encode());
        assertThat(restored.size()).isZero();
    }

    private static SessionKey inSeries(int vshard, long number, long notAfterMicros) {
        return SessionKey.inSeries(new VShardId(vshard), 1, 2, number, notAfterMicros);
    }

    /// Rule C7: otherwise a late copy would be applied again.
    @Test
    void anAcknowledgementLeavesOneFenceThatMovesWithEveryVShardAndOutlastsTheResults() {
        apply(inSeries(7, 1, 900));
        apply(inSeries(8, 2, 100));
        apply(inSeries(8, 3, 100));
        List<Bytes> forget = new ArrayList<>();

        SessionKey fence = table.acknowledge(new Acknowledgement(1, 2, 2), forget);
        apply(fence);

        assertThat(forget)
                .containsExactly(inSeries(7, 1, 900).encode(), inSeries(8, 2, 100).encode());
        assertThat(table.size()).isEqualTo(2);
        assertThat(table.isAcknowledged(inSeries(8, 2, 100))).isTrue();
        assertThat(table.isAcknowledged(inSeries(8, 4, 100))).isFalse();
        assertThat(table.acknowledge(new Acknowledgement(1, 2, 2), forget))
                .as("a repetition")
                .isNull();

        SessionTable receiver = new SessionTable(table.resultsOf(new VShardId(7)));
        assertThat(receiver.expire(900)).isEmpty();
        assertThat(receiver.isAcknowledged(inSeries(7, 1, 900))).isTrue();
        assertThat(receiver.expire(901)).hasSize(1);
        assertThat(receiver.size()).isZero();

        assertThat(table.acknowledge(new Acknowledgement(1, 2, 3), forget).notAfterMicros())
                .isEqualTo(900);
        assertThat(table.size()).isZero();
    }

    @Test
    void aStaleEffectLeavesTheResultOfALaterCommitInItsBatch() {
        table.begin(KEY);
        table.add(List.of(new Remembered(KEY.encode(), Bytes.utf8("under locks"))));
        table.cancel(KEY);
        assertThat(table.result(KEY)).isEqualTo(Bytes.utf8("under locks"));
    }
}
