package dev.quorate.internal.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.raft.Credits;
import dev.quorate.internal.raft.RaftInput.Clock;
import dev.quorate.internal.types.Moment;
import dev.quorate.internal.wire.PeerMessage.ClockReply;
import dev.quorate.internal.wire.PeerMessage.ClockRequest;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// How a node estimates the error of its wall clock and of others' (rule R14).
class ClocksTest {
    private static final NodeId N1 = new NodeId(1);
    private static final NodeId N2 = new NodeId(2);
    private static final NodeId N3 = new NodeId(3);
    private static final long BEAT_NANOS = 100_000_000;
    private static final long HOUR_MICROS = 3_600_000_000L;

    private final Turn turn = new Turn(new Credits(1, 1), null);
    private final List<NodeEffect> effects = new ArrayList<>();
    private long nanos = 5_000_000_000L;
    private long wallMicros = 1_800_000_000_000_000L;
    private final Clocks clocks = new Clocks(N1, BEAT_NANOS, new Moment(nanos, wallMicros), turn);

    private void begin() {
        effects.clear();
        turn.begin(new Moment(nanos, wallMicros), effects::add);
        clocks.detectJump();
    }

    private void pass(long micros) {
        nanos += micros * 1_000;
        wallMicros += micros;
    }

    private static MetadataView cluster(int nodes) {
        MetadataState state = MetadataState.EMPTY;
        for (int id = 1; id <= nodes; id++) {
            NodeInfo node = NodeInfo.joining(new NodeId(id), "links:" + id, "client:" + id);
            MetadataEntry join = new TopologyChange.Join(node);
            state = state.apply(id, id, join).state();
        }
        return state.view();
    }

    /// Sends a request to all peers, which answer after 2 ms. Their clocks are ahead by the given
    /// times; null stands for no answer.
    private Clock ask(int nodes, Long... aheadMicros) {
        begin();
        nanos = Math.max(nanos, clocks.nextDeadlineNanos());
        begin();
        clocks.ask(cluster(nodes), List.of());
        assertThat(effects).filteredOn(NodeEffect.Send.class::isInstance).hasSize(nodes - 1);
        long asked = nanos;
        pass(2_000);
        begin();
        for (int i = 0; i < aheadMicros.length; i++) {
            Long ahead = aheadMicros[i];
            if (ahead != null) {
                clocks.answered(
                        new NodeId(i + 2), new ClockReply(asked, wallMicros - 1_000 + ahead));
            }
        }
        return clocks.estimate();
    }

    @Test
    void beforeAnyAnswerTheClockIsUnknown() {
        assertThat(clocks.estimate().known()).isFalse();
        assertThat(ask(3)).isEqualTo(Clock.UNKNOWN);
        assertThat(ask(3, 0L, 0L)).isEqualTo(Clock.RIGHT);
    }

    /// Writes wait for the confirmation, and no longer than for a leader.
    @Test
    void aLostFirstQueryDelaysTheConfirmationByOneHeartbeat() {
        long began = nanos;
        ask(3);

        assertThat(ask(3, 0L, null)).isEqualTo(Clock.RIGHT);
        assertThat(nanos - began).isLessThan(2 * BEAT_NANOS);
        assertThat(clocks.nextDeadlineNanos()).isEqualTo(began + 10 * BEAT_NANOS);
    }

    @Test
    void onePeerThatDisagreesDoesNotDecideEarly() {
        ask(3);

        assertThat(ask(3, -HOUR_MICROS, null)).isEqualTo(Clock.UNKNOWN);
    }

    @Test
    void aSingleNodeTrustsItsClock() {
        assertThat(ask(1)).isEqualTo(Clock.RIGHT);
    }

    @Test
    void aNodeWithoutAnswersDoesNotTrustItsClock() {
        for (int i = 0; i < 20; i++) {
            pass(1_000_000);
            assertThat(ask(3)).isEqualTo(Clock.UNKNOWN);
        }
    }

    /// A suspend stops the monotonic clock, so the wall clock seems to jump.
    @Test
    void afterAJumpAheadOnePeerConfirmsEitherClock() {
        assertThat(ask(3, 0L, 0L)).isEqualTo(Clock.RIGHT);
        wallMicros += HOUR_MICROS;
        assertThat(ask(3).correctionMicros()).isEqualTo(-HOUR_MICROS);
        assertThat(clocks.isConfirmed()).isFalse();
        assertThat(ask(3, 0L)).isEqualTo(Clock.RIGHT);
        assertThat(clocks.isConfirmed()).isTrue();

        wallMicros += HOUR_MICROS;
        assertThat(ask(3, -HOUR_MICROS).correctionMicros()).isEqualTo(-HOUR_MICROS);
        assertThat(clocks.isConfirmed()).isTrue();
    }

    @Test
    void theMedianClockIsRight() {
        assertThat(ask(3, 0L, HOUR_MICROS)).isEqualTo(new Clock(0, List.of(N3)));
        assertThat(ask(3, -HOUR_MICROS, HOUR_MICROS)).isEqualTo(new Clock(0, List.of(N2, N3)));
        assertThat(ask(3, HOUR_MICROS, HOUR_MICROS + 10))
                .isEqualTo(new Clock(HOUR_MICROS, List.of(N1)));
        assertThat(effects).contains(new NodeEffect.Traced(new Trace.ClockOff(HOUR_MICROS)));
        assertThat(turn.latestMicros()).isEqualTo(wallMicros + HOUR_MICROS);

        // and when it agrees with the others again
        assertThat(ask(3, 0L, HOUR_MICROS)).isEqualTo(new Clock(0, List.of(N3)));
        assertThat(effects).contains(new NodeEffect.Traced(new Trace.ClockOff(0)));
    }

    @Test
    void ofTwoClocksTheEarlierIsRight() {
        assertThat(ask(2, HOUR_MICROS)).isEqualTo(new Clock(0, List.of(N2)));
        assertThat(ask(2, -HOUR_MICROS)).isEqualTo(new Clock(-HOUR_MICROS, List.of(N1)));
        assertThat(turn.latestMicros()).isEqualTo(wallMicros);
    }

    @Test
    void theLaterOfTwoClocksMayBeRightUntilAThirdNodeReplies() {
        ask(3, HOUR_MICROS, null);
        pass(1_000_000);
        ask(3, HOUR_MICROS, null);
        assertThat(clocks.estimate().correctionMicros()).isZero();
        assertThat(clocks.clusterClock().latestMicros(turn.now()))
                .isEqualTo(wallMicros + HOUR_MICROS);

        pass(1_000_000);
        ask(3, HOUR_MICROS, 0L);
        assertThat(clocks.clusterClock().latestMicros(turn.now())).isEqualTo(wallMicros);
    }

    @Test
    void aJumpAfterTheLastStepDoesNotMoveTheTimeOfOtherThreads() {
        ask(3, 0L, 0L);
        ClusterClock published = clocks.clusterClock();
        long laterNanos = turn.now().nanos() + 7_000;

        for (long jump : List.of(0L, HOUR_MICROS, -HOUR_MICROS)) {
            assertThat(published.micros(new Moment(laterNanos, wallMicros + 7 + jump)))
                    .isEqualTo(wallMicros + 7);
        }
    }

    @Test
    void clocksThatDifferALittleAgree() {
        assertThat(ask(3, 499_000L, -499_000L)).isEqualTo(Clock.RIGHT);
    }

    @Test
    void tooFewAnswersDecideNothing() {
        ask(4, HOUR_MICROS, null, null);
        pass(1_000_000);
        assertThat(ask(4, HOUR_MICROS, null, null)).isEqualTo(Clock.UNKNOWN);
    }

    @Test
    void aSlowAnswerIsIgnored() {
        begin();
        clocks.ask(cluster(2), List.of());
        long asked = nanos;
        pass(600_000);
        begin();
        clocks.answered(N2, new ClockReply(asked, wallMicros + HOUR_MICROS));
        assertThat(clocks.estimate()).isEqualTo(Clock.UNKNOWN);
    }

    @Test
    void anAnswerOfAnUnknownNodeIsIgnored() {
        ask(2, 0L);
        clocks.answered(N3, new ClockReply(nanos, wallMicros + HOUR_MICROS));
        assertThat(ask(2, 0L)).isEqualTo(Clock.RIGHT);
    }

    @Test
    void aClockThatJumpsIsNotTrustedUntilOthersConfirmIt() {
        // given
        ask(3, 0L, 0L);
        begin();
        clocks.ask(cluster(3), List.of());
        long askedBefore = nanos;

        // when
        pass(1_000);
        wallMicros += HOUR_MICROS;
        begin();

        // then log time continues from its earlier value, and the peers are asked at once
        assertThat(clocks.estimate()).isEqualTo(new Clock(-HOUR_MICROS, List.of()));
        assertThat(clocks.takeChange()).isEqualTo(clocks.estimate());
        assertThat(clocks.nextDeadlineNanos()).isEqualTo(nanos);

        // and answers to earlier requests are ignored
        clocks.answered(N2, new ClockReply(askedBefore, wallMicros));
        clocks.answered(N3, new ClockReply(askedBefore, wallMicros));
        assertThat(clocks.estimate()).isEqualTo(new Clock(-HOUR_MICROS, List.of()));

        // until all peers confirm the new time: the whole cluster was suspended
        assertThat(ask(3, 0L, 0L)).isEqualTo(Clock.RIGHT);
    }

    @Test
    void driftDuringALongPauseDoesNotAdvanceLogTime() {
        ask(3, 0L, 0L);

        pass(HOUR_MICROS);
        nanos += 60_000_000_000L;
        begin();

        assertThat(clocks.estimate()).isEqualTo(Clock.RIGHT);

        // more than drift explains
        pass(HOUR_MICROS);
        wallMicros -= HOUR_MICROS;
        begin();

        assertThat(clocks.estimate().correctionMicros()).isEqualTo(HOUR_MICROS);
    }

    @Test
    void aRequestIsAnsweredWithTheUncorrectedClock() {
        ask(3, HOUR_MICROS, HOUR_MICROS);
        begin();
        clocks.requested(N2, new ClockRequest(77));
        assertThat(effects)
                .containsExactly(new NodeEffect.Send(N2, new ClockReply(77, wallMicros)));
        assertThat(takeChange()).isEqualTo(new Clock(HOUR_MICROS, List.of(N1)));
        assertThat(takeChange()).isNull();
    }

    private @Nullable Clock takeChange() {
        return clocks.takeChange();
    }
}
