package dev.quorate.internal.swim;

import static dev.quorate.internal.swim.SwimDriver.N1;
import static dev.quorate.internal.swim.SwimDriver.N2;
import static dev.quorate.internal.swim.SwimDriver.N3;
import static dev.quorate.internal.swim.SwimDriver.alive;
import static dev.quorate.internal.swim.SwimDriver.incarnation;
import static dev.quorate.internal.swim.SwimDriver.members;
import static dev.quorate.internal.swim.SwimDriver.suspect;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.swim.SwimEffect.LeaveCompleted;
import dev.quorate.internal.swim.SwimInput.Leave;
import dev.quorate.internal.swim.SwimInput.MembersChanged;
import dev.quorate.internal.swim.SwimMessage.Gossip;
import dev.quorate.internal.swim.SwimMessage.Ping;
import dev.quorate.internal.swim.SwimMessage.Sync;
import dev.quorate.internal.swim.SwimMessage.SyncReply;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Dissemination of updates (SWIM, "Infection-Style Dissemination Component"), comparison of views,
/// and leaving.
class SwimDisseminationTest {
    @Test
    void anUpdateIsSentLambdaLogNTimes() {
        SwimDriver driver = SwimDriver.settled(7, SwimConfig.DEFAULT);

        driver.receive(N2, new Gossip(), alive(N3, 1));
        driver.answerFor(Duration.ofSeconds(30));

        // λ = 3, log2(7 + 1) = 3
        assertThat(timesSent(driver, alive(N3, 1))).isEqualTo(9);
    }

    private static long timesSent(SwimDriver driver, MemberUpdate update) {
        return driver.sent().stream().filter(packet -> packet.updates().contains(update)).count();
    }

    @Test
    void leastSentUpdatesComeFirstThenTheNewest() {
        MemberUpdates updates = new MemberUpdates();
        updates.add(alive(N1, 1));
        updates.add(alive(N2, 1));
        updates.add(alive(N3, 1));

        assertThat(updates.take(2, 9, null)).containsExactly(alive(N3, 1), alive(N2, 1));
        assertThat(updates.take(2, 9, null)).containsExactly(alive(N1, 1), alive(N3, 1));
    }

    @Test
    void aNewUpdateReplacesTheOldOneOfTheSameMember() {
        MemberUpdates updates = new MemberUpdates();
        updates.add(suspect(N2, 0, N1));
        updates.add(alive(N2, 1));

        assertThat(updates.take(9, 1, null)).containsExactly(alive(N2, 1));
        assertThat(updates.isEmpty()).isTrue();
    }

    @Test
    void packetsNeverExceedTheirLength() {
        SwimDriver driver = SwimDriver.settled(300, SwimConfig.DEFAULT);
        for (long node = 2; node <= 300; node++) {
            driver.receive(N2, new Gossip(), alive(new NodeId(node), 1));
        }
        driver.receive(N2, new Sync(0, Long.MAX_VALUE, List.of()));
        driver.answerFor(Duration.ofSeconds(40));

        int limit = SwimConfig.DEFAULT.limits().packetBytes();
        assertThat(driver.sent()).allMatch(packet -> packet.bytes() <= limit);
        assertThat(driver.sent()).anyMatch(packet -> packet.bytes() > limit - MemberUpdate.BYTES);
    }

    @Test
    void aComparisonIsAnsweredWithNewerStatesOnly() {
        SwimDriver driver = SwimDriver.settled(4, SwimConfig.DEFAULT);
        driver.receive(N2, new Gossip(), alive(N3, 4));

        driver.receive(N2, new Sync(0, 3, List.of(alive(N1, 0), alive(N2, 0), suspect(N3, 0, N2))));

        List<SwimPacket> replies =
                driver.sentTo(N2).stream()
                        .filter(packet -> packet.message() instanceof SyncReply)
                        .toList();
        assertThat(replies)
                .extracting(SwimPacket::message)
                .containsExactly(new SyncReply(List.of(alive(N3, 4))));
    }

    @Test
    void statesInAComparisonAreApplied() {
        SwimDriver driver = SwimDriver.settled(4, SwimConfig.DEFAULT);

        driver.receive(N2, new Sync(0, Long.MAX_VALUE, List.of(alive(N3, 6))));
        driver.receive(N2, new SyncReply(List.of(suspect(N3, 6, N2))));

        assertThat(driver.swim.livenessOf(N3)).isEqualTo(Liveness.SUSPECT);
    }

    @Test
    void aLargeViewIsComparedInSeveralPackets() {
        SwimDriver driver = SwimDriver.settled(200, SwimConfig.DEFAULT);

        driver.answerFor(Duration.ofSeconds(60));

        List<Sync> parts = new ArrayList<>();
        for (SwimPacket packet : driver.sent()) {
            if (packet.message() instanceof Sync sync) {
                parts.add(sync);
            }
        }
        List<Long> ids =
                parts.stream()
                        .flatMap(part -> part.known().stream())
                        .map(update -> update.about().value())
                        .distinct()
                        .sorted()
                        .toList();
        assertThat(ids).isEqualTo(LongStream.rangeClosed(1, 200).boxed().toList());
    }

    @Test
    void aLeavingNodeAnnouncesItAndThenIsSilent() {
        SwimDriver driver = SwimDriver.settled(3, SwimConfig.DEFAULT);

        driver.step(new Leave());
        driver.run(Duration.ofSeconds(4));

        MemberUpdate goodbye = new MemberUpdate(N1, Liveness.LEFT, incarnation(0), N1);
        assertThat(timesSent(driver, goodbye)).isEqualTo(6);
        assertThat(driver.effects.getLast()).isEqualTo(new LeaveCompleted());
        driver.effects.clear();
        driver.receive(N2, new Ping(1));
        driver.run(Duration.ofHours(1));
        assertThat(driver.effects).isEmpty();
    }

    @Test
    void aSingleNodeLeavesAtOnce() {
        SwimDriver driver = SwimDriver.settled(1, SwimConfig.DEFAULT);

        driver.step(new Leave());

        assertThat(driver.effects).containsExactly(new LeaveCompleted());
    }

    @Test
    void aNodeThatLeftIsNeitherSuspectedNorProbed() {
        SwimDriver driver = SwimDriver.settled(3, SwimConfig.DEFAULT);
        driver.receive(N2, new Gossip(), new MemberUpdate(N3, Liveness.LEFT, incarnation(0), N3));
        driver.effects.clear();

        driver.answerFor(Duration.ofMinutes(5));

        assertThat(driver.sentTo(N3)).isEmpty();
        driver.receive(N2, new Gossip(), suspect(N3, 0, N2));
        assertThat(driver.swim.livenessOf(N3)).isEqualTo(Liveness.LEFT);
    }

    @Test
    void updatesDoNotChangeTheListOfMembers() {
        SwimDriver driver = SwimDriver.settled(3, SwimConfig.DEFAULT);

        driver.receive(N2, new Gossip(), alive(new NodeId(99), 1));
        driver.step(new MembersChanged(members(2, 2)));
        driver.receive(N2, new Gossip(), suspect(N3, 0, N2));

        assertThat(driver.swim.view().members()).extracting(MemberStatus::id).containsExactly(N2);
    }
}
