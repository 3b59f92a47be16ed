package dev.quorate.internal.swim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.swim.SupportEffect.Gained;
import dev.quorate.internal.swim.SupportEffect.Given;
import dev.quorate.internal.swim.SupportEffect.Lost;
import dev.quorate.internal.swim.SupportEffect.RaiseEpoch;
import dev.quorate.internal.swim.SupportEffect.Send;
import dev.quorate.internal.swim.SupportEffect.Withdrawn;
import dev.quorate.internal.swim.SupportInput.MembersChanged;
import dev.quorate.internal.swim.SupportInput.Received;
import dev.quorate.internal.swim.SupportInput.Sending;
import dev.quorate.internal.swim.SupportInput.Wakeup;
import dev.quorate.internal.swim.SupportInput.Wanted;
import dev.quorate.internal.swim.SupportMessage.Refusal;
import dev.quorate.internal.swim.SupportMessage.Request;
import dev.quorate.internal.swim.SupportMessage.Support;
import dev.quorate.internal.types.Moment;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Both sides of store liveness, one step at a time.
class StoreLivenessTest {
    private static final NodeId LEADER = new NodeId(1);
    private static final NodeId FOLLOWER = new NodeId(2);
    private static final Incarnation FIRST = new Incarnation(1, 0);
    private static final Incarnation SECOND = new Incarnation(2, 0);
    private static final long MICROS = 3_000_000;

    private final List<SupportEffect> effects = new ArrayList<>();
    private long millis = 100;

    private StoreLiveness node(NodeId self) {
        StoreLiveness node = new StoreLiveness(SupportConfig.DEFAULT, self, FIRST, now());
        step(node, new MembersChanged(new Members(1, List.of(LEADER, FOLLOWER))));
        return node;
    }

    private Moment now() {
        return new Moment(Duration.ofMillis(millis).toNanos(), millis * 1_000);
    }

    private void step(StoreLiveness node, SupportInput input) {
        effects.clear();
        node.step(now(), input, effects::add);
    }

    private void receive(StoreLiveness node, NodeId from, SupportMessage message) {
        step(node, new Received(from, message));
    }

    @Test
    void supportIsRequestedFromTheGivenNodes() {
        StoreLiveness leader = node(LEADER);

        step(leader, new Wanted(List.of(FOLLOWER, LEADER, new NodeId(77))));

        assertThat(effects).containsExactly(new Send(FOLLOWER, new Request(FIRST, 1, MICROS)));
    }

    @Test
    void aRequestThatIsDueSoonIsSentWithOtherMessages() {
        StoreLiveness leader = node(LEADER);
        step(leader, new Wanted(List.of(FOLLOWER)));
        long halfMillis = SupportConfig.DEFAULT.interval().toMillis() / 2;

        millis += halfMillis - 1;
        step(leader, new Sending());
        assertThat(effects).isEmpty();
        millis += 1;
        step(leader, new Sending());

        assertThat(effects).containsExactly(new Send(FOLLOWER, new Request(FIRST, 2, MICROS)));
    }

    /// A node that also asks its peer for support, and has just been asked again.
    private StoreLiveness withUnsentRenewal() {
        StoreLiveness node = node(FOLLOWER);
        step(node, new Wanted(List.of(LEADER)));
        receive(node, LEADER, new Request(FIRST, 1, MICROS));
        receive(node, LEADER, new Request(FIRST, 2, MICROS));
        return node;
    }

    @Test
    void aRenewalIsSentWithTheOwnNextRequest() {
        StoreLiveness node = withUnsentRenewal();
        assertThat(effects).isEmpty();

        millis += SupportConfig.DEFAULT.interval().toMillis();
        step(node, new Wakeup());
        assertThat(effects)
                .containsExactly(
                        new Send(LEADER, new Request(FIRST, 2, MICROS)),
                        new Send(LEADER, new Support(FIRST, 2, MICROS, 1)));
    }

    @Test
    void aRenewalDoesNotWaitForARequestThatIsNoLongerNeeded() {
        StoreLiveness node = withUnsentRenewal();

        step(node, new Wanted(List.of()));

        assertThat(effects).containsExactly(new Send(LEADER, new Support(FIRST, 2, MICROS, 1)));
    }

    @Test
    void supportIsGivenAndRenewed() {
        StoreLiveness follower = node(FOLLOWER);

        receive(follower, LEADER, new Request(FIRST, 1, MICROS));
        assertThat(effects)
                .containsExactly(
                        new Given(LEADER, FIRST),
                        new Send(LEADER, new Support(FIRST, 1, MICROS, 1)));
        millis += 2_999;
        receive(follower, LEADER, new Request(FIRST, 2, MICROS));
        assertThat(effects).containsExactly(new Send(LEADER, new Support(FIRST, 2, MICROS, 1)));
        millis += 2_999;
        assertThat(follower.supports(LEADER, FIRST, now())).isTrue();
        assertThat(follower.supports(LEADER, SECOND, now())).isFalse();
    }

    @Test
    void theDurationOfSupportIsLimitedByItsGiver() {
        StoreLiveness follower = node(FOLLOWER);

        receive(follower, LEADER, new Request(FIRST, 1, Long.MAX_VALUE));

        assertThat(effects).contains(new Send(LEADER, new Support(FIRST, 1, MICROS, 1)));
    }

    @Test
    void expiredSupportIsWithdrawnAndNeverGivenAgain() {
        StoreLiveness follower = node(FOLLOWER);
        receive(follower, LEADER, new Request(FIRST, 1, MICROS));

        millis += 3_000;
        step(follower, new Wakeup());
        assertThat(effects).containsExactly(new Withdrawn(LEADER, FIRST));
        receive(follower, LEADER, new Request(FIRST, 2, MICROS));
        assertThat(effects).containsExactly(new Send(LEADER, new Refusal(FIRST)));
        assertThat(follower.supports(LEADER, FIRST, now())).isFalse();
    }

    @Test
    void aLateRequestDoesNotRenewExpiredSupport() {
        StoreLiveness follower = node(FOLLOWER);
        receive(follower, LEADER, new Request(FIRST, 1, MICROS));

        millis += 3_000;
        receive(follower, LEADER, new Request(FIRST, 2, MICROS));

        assertThat(effects)
                .containsExactly(
                        new Withdrawn(LEADER, FIRST), new Send(LEADER, new Refusal(FIRST)));
    }

    @Test
    void aRestartOfTheRequestingNodeEndsItsOldSupport() {
        StoreLiveness follower = node(FOLLOWER);
        receive(follower, LEADER, new Request(FIRST, 1, MICROS));

        receive(follower, LEADER, new Request(SECOND, 1, MICROS));

        assertThat(effects)
                .containsExactly(
                        new Withdrawn(LEADER, FIRST),
                        new Given(LEADER, SECOND),
                        new Send(LEADER, new Support(SECOND, 1, MICROS, 1)));
        receive(follower, LEADER, new Request(FIRST, 2, MICROS));
        assertThat(effects).isEmpty();
    }

    @Test
    void supportCountsFromTheTimeOfTheRequest() {
        StoreLiveness leader = node(LEADER);
        step(leader, new Wanted(List.of(FOLLOWER)));

        millis += 900;
        receive(leader, FOLLOWER, new Support(FIRST, 1, MICROS, 1));
        assertThat(effects).containsExactly(new Gained(FOLLOWER, FIRST));
        millis += 2_099;
        assertThat(leader.isSupportedBy(FOLLOWER, now())).isTrue();
        millis += 1;
        assertThat(leader.isSupportedBy(FOLLOWER, now())).isFalse();
        step(leader, new Wakeup());
        assertThat(effects).contains(new Lost(FOLLOWER, FIRST));
    }

    @Test
    void supportForOtherEpochsOrUnknownRoundsIsIgnored() {
        StoreLiveness leader = node(LEADER);
        step(leader, new Wanted(List.of(FOLLOWER)));

        receive(leader, FOLLOWER, new Support(SECOND, 1, MICROS, 1));
        receive(leader, FOLLOWER, new Support(FIRST, 2, MICROS, 1));
        receive(leader, FOLLOWER, new Support(FIRST, -20, MICROS, 1));
        receive(leader, new NodeId(77), new Support(FIRST, 1, MICROS, 1));

        assertThat(effects).isEmpty();
        assertThat(leader.isSupportedBy(FOLLOWER, now())).isFalse();
    }

    @Test
    void aRestartOfTheGiverEndsItsSupport() {
        StoreLiveness leader = node(LEADER);
        step(leader, new Wanted(List.of(FOLLOWER)));
        receive(leader, FOLLOWER, new Support(FIRST, 1, MICROS, 1));

        receive(leader, FOLLOWER, new Support(FIRST, 1, MICROS, 2));
        assertThat(effects).containsExactly(new Lost(FOLLOWER, FIRST), new Gained(FOLLOWER, FIRST));
        receive(leader, FOLLOWER, new Support(FIRST, 1, MICROS, 1));
        assertThat(effects).isEmpty();
    }

    @Test
    void aRefusedNodeRequestsSupportAgainWithAHigherEpoch() {
        StoreLiveness leader = node(LEADER);
        step(leader, new Wanted(List.of(FOLLOWER)));
        receive(leader, FOLLOWER, new Support(FIRST, 1, MICROS, 1));

        receive(leader, FOLLOWER, new Refusal(FIRST));

        Incarnation above = new Incarnation(1, 1);
        assertThat(effects)
                .containsExactly(
                        new Lost(FOLLOWER, FIRST),
                        new RaiseEpoch(above),
                        new Send(FOLLOWER, new Request(above, 2, MICROS)));
        receive(leader, FOLLOWER, new Refusal(FIRST));
        assertThat(effects).isEmpty();
    }

    @Test
    void aSuspensionEndsAllSupport() {
        StoreLiveness follower = node(FOLLOWER);
        receive(follower, LEADER, new Request(FIRST, 1, MICROS));
        StoreLiveness leader = node(LEADER);
        step(leader, new Wanted(List.of(FOLLOWER)));
        receive(leader, FOLLOWER, new Support(FIRST, 1, MICROS, 1));
        Moment awake = new Moment(now().nanos() + 1, now().wallMicros() + 600_000);

        effects.clear();
        follower.step(awake, new Wakeup(), effects::add);
        leader.step(awake, new Wakeup(), effects::add);

        assertThat(effects)
                .containsExactly(new Withdrawn(LEADER, FIRST), new Lost(FOLLOWER, FIRST));
    }

    @Test
    void supportForARemovedMemberIsWithdrawn() {
        StoreLiveness follower = node(FOLLOWER);
        receive(follower, LEADER, new Request(FIRST, 1, MICROS));

        step(follower, new MembersChanged(new Members(2, List.of(FOLLOWER))));
        assertThat(effects).containsExactly(new Withdrawn(LEADER, FIRST));
        receive(follower, LEADER, new Request(SECOND, 1, MICROS));
        assertThat(effects).isEmpty();
    }
}
