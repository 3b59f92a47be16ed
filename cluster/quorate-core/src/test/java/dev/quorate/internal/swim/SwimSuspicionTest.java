package dev.quorate.internal.swim;

import static dev.quorate.internal.swim.SwimDriver.N1;
import static dev.quorate.internal.swim.SwimDriver.N2;
import static dev.quorate.internal.swim.SwimDriver.N3;
import static dev.quorate.internal.swim.SwimDriver.N4;
import static dev.quorate.internal.swim.SwimDriver.N5;
import static dev.quorate.internal.swim.SwimDriver.alive;
import static dev.quorate.internal.swim.SwimDriver.incarnation;
import static dev.quorate.internal.swim.SwimDriver.sequence;
import static dev.quorate.internal.swim.SwimDriver.suspect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.swim.SwimConfig.Lifeguard;
import dev.quorate.internal.swim.SwimEffect.RaiseIncarnation;
import dev.quorate.internal.swim.SwimMessage.Gossip;
import dev.quorate.internal.swim.SwimMessage.Nack;
import dev.quorate.internal.swim.SwimMessage.Ping;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Suspicion (SWIM, "Suspicion Mechanism") and its extensions by Lifeguard: local health, shorter
/// timeouts with more confirmations, buddy system.
class SwimSuspicionTest {
    private static final SwimConfig PLAIN =
            new SwimConfig(
                    SwimConfig.DEFAULT.timing(),
                    SwimConfig.DEFAULT.suspicion(),
                    SwimConfig.DEFAULT.limits(),
                    Lifeguard.OFF);

    @Test
    void theTimeoutShrinksWithEveryConfirmation() {
        assertThat(Suspicion.timeoutNanos(0, 3, 1_000, 6_000)).isEqualTo(6_000);
        assertThat(Suspicion.timeoutNanos(1, 3, 1_000, 6_000)).isEqualTo(3_500);
        assertThat(Suspicion.timeoutNanos(2, 3, 1_000, 6_000)).isBetween(2_000L, 2_050L);
        assertThat(Suspicion.timeoutNanos(3, 3, 1_000, 6_000)).isEqualTo(1_000);
        assertThat(Suspicion.timeoutNanos(0, 0, 1_000, 6_000)).isEqualTo(1_000);
    }

    @Test
    void onlyALimitedNumberOfIndependentConfirmationsCount() {
        Suspicion suspicion = new Suspicion(0, N2, 2, 1_000, 6_000);

        assertThat(suspicion.confirm(N2)).isFalse();
        assertThat(suspicion.confirm(N3)).isTrue();
        assertThat(suspicion.confirm(N3)).isFalse();
        assertThat(suspicion.confirm(N4)).isTrue();
        assertThat(suspicion.confirm(N5)).isFalse();
        assertThat(suspicion.deadlineNanos()).isEqualTo(1_000);
    }

    @Test
    void crossedBoundsAreRejected() {
        assertThatThrownBy(() -> new Suspicion(0, N2, 1, 2, 1))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void aReceivedSuspicionStartsATimer() {
        SwimDriver driver = SwimDriver.settled(5, PLAIN);

        driver.receive(N2, new Gossip(), suspect(N3, 0, N2));
        assertThat(driver.swim.livenessOf(N3)).isEqualTo(Liveness.SUSPECT);
        driver.run(Duration.ofSeconds(1));

        assertThat(driver.swim.livenessOf(N3)).isEqualTo(Liveness.DEAD);
    }

    @Test
    void aRefutationCancelsTheTimer() {
        SwimDriver driver = SwimDriver.settled(5, PLAIN);
        driver.receive(N2, new Gossip(), suspect(N3, 0, N2));

        driver.answerFor(Duration.ofMillis(900));
        driver.receive(N2, new Gossip(), alive(N3, 1));
        driver.answerFor(Duration.ofSeconds(5));

        assertThat(driver.transitions())
                .extracting(Transition::after)
                .containsExactly(Liveness.SUSPECT, Liveness.ALIVE);
    }

    @Test
    void aRefutationNeedsAHigherIncarnation() {
        SwimDriver driver = SwimDriver.settled(5, PLAIN);
        driver.receive(N2, new Gossip(), suspect(N3, 0, N2));

        driver.receive(N2, new Gossip(), alive(N3, 0));

        assertThat(driver.swim.livenessOf(N3)).isEqualTo(Liveness.SUSPECT);
    }

    @Test
    void aNewerSuspicionRestartsTheTimer() {
        SwimDriver driver = SwimDriver.settled(5, PLAIN);
        driver.receive(N2, new Gossip(), suspect(N3, 0, N2));
        driver.run(Duration.ofMillis(900));

        driver.receive(N2, new Gossip(), suspect(N3, 1, N2));
        driver.run(Duration.ofMillis(900));

        assertThat(driver.swim.livenessOf(N3)).isEqualTo(Liveness.SUSPECT);
    }

    @Test
    void aSuspectedNodeRefutesWithAHigherIncarnation() {
        SwimDriver driver = SwimDriver.settled(3, SwimConfig.DEFAULT);

        driver.receive(N2, new Ping(9), suspect(N1, 0, N3));

        assertThat(driver.effects).contains(new RaiseIncarnation(incarnation(1)));
        SwimPacket answer = driver.sentTo(N2).getFirst();
        assertThat(answer.incarnation()).isEqualTo(incarnation(1));
        assertThat(answer.updates()).contains(alive(N1, 1));
    }

    @Test
    void aSuspicionIsRefutedOnce() {
        SwimDriver driver = SwimDriver.settled(3, SwimConfig.DEFAULT);

        driver.receive(N2, new Gossip(), suspect(N1, 0, N3));
        driver.receive(N3, new Gossip(), suspect(N1, 0, N2));

        assertThat(driver.swim.incarnation()).isEqualTo(incarnation(1));
    }

    @Test
    void aSuspicionWithALaterBootEpochIsRefutedToo() {
        SwimDriver driver = SwimDriver.settled(3, SwimConfig.DEFAULT);

        driver.receive(
                N2, new Gossip(), new MemberUpdate(N1, Liveness.DEAD, new Incarnation(7, 3), N2));

        assertThat(driver.swim.incarnation()).isEqualTo(new Incarnation(7, 4));
    }

    @Test
    void aSuspectIsInformedWithEveryAnswer() {
        SwimDriver driver = SwimDriver.settled(5, SwimConfig.DEFAULT);
        driver.receive(N2, new Gossip(), suspect(N3, 0, N2));

        // long after the update itself was sent often enough
        driver.answerFor(Duration.ofSeconds(3));
        driver.effects.clear();

        driver.receive(N3, new Ping(4));

        assertThat(driver.sentTo(N3).getLast().updates().getFirst()).isEqualTo(suspect(N3, 0, N2));
    }

    @Test
    void aDeadNodeIsInformedEvenInPlainSwim() {
        SwimDriver driver = SwimDriver.settled(5, PLAIN);
        driver.receive(N2, new Gossip(), new MemberUpdate(N3, Liveness.DEAD, incarnation(0), N2));

        driver.receive(N3, new Ping(4));

        assertThat(driver.sentTo(N3).getLast().updates())
                .contains(new MemberUpdate(N3, Liveness.DEAD, incarnation(0), N2));
    }

    @Test
    void aDeadMemberIsProbedOccasionally() {
        SwimDriver driver = SwimDriver.settled(3, SwimConfig.DEFAULT);
        driver.receive(N2, new Gossip(), new MemberUpdate(N3, Liveness.DEAD, incarnation(0), N2));
        driver.effects.clear();

        driver.answerFor(Duration.ofSeconds(11));

        assertThat(driver.sentTo(N3).stream().filter(p -> p.message() instanceof Ping))
                .isNotEmpty();
    }

    @Test
    void onlyMissingNacksReduceLocalHealth() {
        SwimDriver silent = SwimDriver.settled(3, SwimConfig.DEFAULT);
        silent.nextPing();
        silent.run(Duration.ofMillis(500));
        assertThat(silent.swim.view().localHealth()).isEqualTo(1);

        SwimDriver helped = SwimDriver.settled(3, SwimConfig.DEFAULT);
        SwimPacket ping = helped.nextPing();
        NodeId helper = ping.to().equals(N2) ? N3 : N2;
        helped.run(Duration.ofMillis(400));
        helped.receive(helper, new Nack(sequence(ping)));
        helped.run(Duration.ofMillis(100));
        assertThat(helped.swim.view().counters().probesFailed()).isEqualTo(1);
        assertThat(helped.swim.view().localHealth()).isZero();
    }

    @Test
    void localHealthRecoversAfterSuccessfulProbes() {
        SwimDriver driver = SwimDriver.settled(3, SwimConfig.DEFAULT);
        driver.receive(N2, new Gossip(), suspect(N1, 0, N3));
        assertThat(driver.swim.view().localHealth()).isEqualTo(1);

        driver.answerFor(Duration.ofSeconds(3));

        assertThat(driver.swim.view().localHealth()).isZero();
    }

    @Test
    void localHealthIsBounded() {
        LocalHealth health = new LocalHealth(8);
        health.worsen(100);
        assertThat(health.score()).isEqualTo(8);
        assertThat(health.stretch(10)).isEqualTo(90);
        for (int i = 0; i < 20; i++) {
            health.improve();
        }
        assertThat(health.stretch(10)).isEqualTo(10);
    }

    @Test
    void aPauseOfTheProcessDoesNotExpireSuspicions() {
        SwimDriver driver = SwimDriver.settled(5, SwimConfig.DEFAULT);
        driver.receive(N2, new Gossip(), suspect(N3, 0, N2));

        driver.sleep(Duration.ofSeconds(60));
        driver.step(new SwimInput.Wakeup());

        assertThat(driver.swim.livenessOf(N3)).isEqualTo(Liveness.SUSPECT);
        assertThat(driver.swim.view().counters().stalls()).isEqualTo(1);
        driver.receive(N3, incarnation(1), new Gossip());
        assertThat(driver.swim.livenessOf(N3)).isEqualTo(Liveness.ALIVE);
    }

    @Test
    void plainSwimDeclaresNodesDeadAfterAPause() {
        SwimDriver driver = SwimDriver.settled(5, PLAIN);
        driver.receive(N2, new Gossip(), suspect(N3, 0, N2));

        driver.sleep(Duration.ofSeconds(60));
        driver.step(new SwimInput.Wakeup());

        assertThat(driver.swim.livenessOf(N3)).isEqualTo(Liveness.DEAD);
    }

    @Test
    void anIsolatedNodeSuspectsOthersLate() {
        SwimDriver driver = SwimDriver.settled(5, SwimConfig.DEFAULT);

        driver.run(Duration.ofSeconds(14));
        assertThat(driver.transitions()).isEmpty();

        driver.run(Duration.ofMinutes(5));
        assertThat(driver.swim.view().members())
                .allMatch(status -> status.state() == Liveness.DEAD);
    }

    @Test
    void anIsolatedNodeDoesNotSpreadItsSuspicionsAndRevertsThem() {
        SwimDriver driver = SwimDriver.settled(5, SwimConfig.DEFAULT);
        driver.run(Duration.ofMinutes(5));
        assertThat(driver.sent())
                .allMatch(packet ->
                        packet.updates().stream()
                                .allMatch(update -> update.about().equals(packet.to())));

        driver.receive(N2, new Gossip());

        assertThat(driver.swim.view().members())
                .allMatch(status -> status.state() == Liveness.ALIVE);
    }

    @Test
    void statesReceivedBeforeTheIsolationAreNotReverted() {
        SwimDriver driver = SwimDriver.settled(5, SwimConfig.DEFAULT);
        driver.receive(N2, new Gossip(), new MemberUpdate(N3, Liveness.DEAD, incarnation(0), N2));
        driver.run(Duration.ofMinutes(5));

        driver.receive(N2, new Gossip());

        assertThat(driver.swim.livenessOf(N3)).isEqualTo(Liveness.DEAD);
        assertThat(driver.swim.livenessOf(N4)).isEqualTo(Liveness.ALIVE);
    }

    @Test
    void confirmationsOfASuspicionAreForwarded() {
        SwimDriver driver = SwimDriver.settled(5, SwimConfig.DEFAULT);
        driver.receive(N2, new Gossip(), suspect(N3, 0, N2));
        driver.answerFor(Duration.ofSeconds(2));
        driver.effects.clear();

        driver.receive(N4, new Gossip(), suspect(N3, 0, N4));
        driver.answerFor(Duration.ofMillis(300));

        List<MemberUpdate> sent =
                driver.sent().stream().flatMap(packet -> packet.updates().stream()).toList();
        assertThat(sent).contains(suspect(N3, 0, N4));
    }
}
