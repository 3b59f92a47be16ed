package dev.quorate.internal.raft;

import static dev.quorate.internal.raft.RaftDriver.N2;
import static dev.quorate.internal.raft.RaftDriver.N3;
import static dev.quorate.internal.raft.RaftDriver.THREE;
import static dev.quorate.internal.raft.RaftDriver.append;
import static dev.quorate.internal.raft.RaftDriver.beat;
import static dev.quorate.internal.raft.RaftDriver.entry;
import static dev.quorate.internal.raft.RaftDriver.hard;
import static dev.quorate.internal.raft.RaftSnapshotTest.DIGEST;
import static dev.quorate.internal.raft.RaftSnapshotTest.compactedLeader;
import static dev.quorate.internal.raft.RaftSnapshotTest.fetchedFollower;
import static dev.quorate.internal.raft.RaftSnapshotTest.ticket;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.raft.RaftEffect.FetchSnapshot;
import dev.quorate.internal.raft.RaftEffect.Installed;
import dev.quorate.internal.raft.RaftEffect.MarkInstalling;
import dev.quorate.internal.raft.RaftMessage.AppendAccepted;
import dev.quorate.internal.raft.RaftMessage.AppendRejected;
import dev.quorate.internal.raft.RaftMessage.SnapshotOffer;
import dev.quorate.types.LogPosition;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Snapshot installations during a change of the term or of the leader (rule R4).
class RaftInstallationTest {
    private static final SnapshotMeta OF_TERM_2 =
            new SnapshotMeta(new LogPosition(2, 10), 1_010, THREE, 5, DIGEST);

    @Test
    void theMarkIsWrittenAfterItsTerm() {
        // given a disk that is still busy with a write of term 1
        RaftConfig.Limits some = RaftConfig.Limits.DEFAULT;
        RaftDriver follower =
                new RaftDriver(
                        Restored.NOTHING,
                        new RaftConfig.Limits(
                                some.messageBytes(),
                                some.inflightMessages(),
                                some.inflightBytes(),
                                some.uncommittedBytes(),
                                some.cacheBytes(),
                                some.applyBytes(),
                                1,
                                some.compactEntries(),
                                some.retainEntries()));
        follower.receive(N3, append(1, LogPosition.ZERO, 0, entry(1, 1, "a")));
        assertThat(follower.persists()).hasSize(1);

        // when a snapshot of the next term's leader is fetched meanwhile
        follower.receive(N2, new SnapshotOffer(2, OF_TERM_2, 3));
        follower.step(new RaftInput.SnapshotFetched(OF_TERM_2));

        // then the mark is written only after the new term
        assertThat(follower.effects).noneMatch(MarkInstalling.class::isInstance);
        follower.persistAll();
        assertThat(follower.effects.stream().filter(RaftInstallationTest::isWrite))
                .satisfiesExactly(
                        first ->
                                assertThat(first)
                                        .isInstanceOfSatisfying(
                                                RaftEffect.Persist.class,
                                                it ->
                                                        assertThat(it.hardState())
                                                                .isEqualTo(hard(2, null))),
                        second -> assertThat(second).isInstanceOf(MarkInstalling.class));
    }

    private static boolean isWrite(RaftEffect effect) {
        return effect instanceof RaftEffect.Persist
                || effect instanceof MarkInstalling
                || effect instanceof Installed;
    }

    @Test
    void aRestartAdoptsTheTermOfAMark() {
        // given a journal in which the mark is durable but not its term
        RaftDriver replica =
                RaftDriver.unopened(
                        new Restored(
                                hard(1, N3),
                                LogPosition.ZERO,
                                List.of(),
                                0,
                                0,
                                List.of(),
                                OF_TERM_2));

        // when the installation is completed
        replica.step(new RaftInput.Opened(10));

        // then the term is written before the boundary: a log never ends in an unknown term
        assertThat(replica.raft.term()).isEqualTo(2);
        assertThat(replica.effects.stream().filter(RaftInstallationTest::isWrite))
                .satisfiesExactly(
                        first ->
                                assertThat(first)
                                        .isInstanceOfSatisfying(
                                                RaftEffect.Persist.class,
                                                it ->
                                                        assertThat(it.hardState())
                                                                .isEqualTo(hard(2, null))),
                        second -> assertThat(second).isInstanceOf(Installed.class));
    }

    // ---- a new leader during an installation ---------------------------------------------------

    @Test
    void aFollowerDoesNotReportItsOldLogDuringAnInstallation() {
        // given
        RaftDriver follower = fetchedFollower();

        // when a new leader probes for the end of its log
        follower.receive(N3, append(2, new LogPosition(2, 14), 13)).persistAll();

        // then the end of the old log is not reported, because the leader would offer another
        // snapshot
        assertThat(follower.sentTo(N3)).noneMatch(AppendRejected.class::isInstance);
    }

    @Test
    void afterAnInstallationTheLogOfANewLeaderIsPreferredToItsSnapshot() {
        // given a follower that has installed the old leader's snapshot under a new leader
        RaftDriver follower = fetchedFollower();
        long marked = ticket(follower);
        follower.receive(N3, beat(2, 12, 1, 0)).persistAll();
        follower.step(new RaftInput.Persisted(marked));
        follower.step(new RaftInput.SnapshotRestored(10));
        follower.step(new RaftInput.Persisted(ticket(follower)));
        assertThat(follower.sentTo(N3)).contains(new AppendAccepted(2, 10, 0));

        // when the new leader, which does not know that, offers its own snapshot
        SnapshotMeta later = new SnapshotMeta(new LogPosition(1, 12), 1_012, THREE, 5, DIGEST);
        follower.receive(N3, new SnapshotOffer(2, later, 2));

        // then the follower reports the end of its log instead of fetching it
        assertThat(follower.effects).noneMatch(FetchSnapshot.class::isInstance);
        assertThat(follower.sentTo(N3)).containsExactly(new AppendAccepted(2, 10, 2));

        // unless no entries arrive
        follower.nowMillis += 400;
        follower.receive(N3, new SnapshotOffer(2, later, 6));
        assertThat(follower.effects).contains(new FetchSnapshot(N3, later));
    }

    @Test
    void aLeaderSendsItsLogWhenItReachesBackFarEnough() {
        // given a leader whose log begins after 10, and a follower that was offered a snapshot up
        // to 12
        RaftDriver leader = compactedLeader();
        leader.receive(N3, new AppendRejected(2, 12, 1, 5, 0));
        leader.step(new RaftInput.LogRead(N3.replica(), List.of(entry(1, 11, "a"))));
        leader.receive(N3, new AppendRejected(2, 10, 1, 5, 0));
        leader.step(new RaftInput.SnapshotTaken(new LogPosition(1, 12), 12, 99, DIGEST));
        assertThat(leader.sentTo(N3)).hasAtLeastOneElementOfType(SnapshotOffer.class);

        // when the follower turns out to have everything up to 9, and then up to 10
        leader.receive(N3, new AppendAccepted(2, 9, 0));
        assertThat(leader.effects).noneMatch(RaftEffect.ReadLog.class::isInstance);
        leader.receive(N3, new AppendAccepted(2, 10, 0));

        // then it gets the remaining log and no more offers
        assertThat(leader.effects)
                .anyMatch(effect ->
                        effect instanceof RaftEffect.ReadLog read && read.fromIndex() == 11);
        leader.timeout();
        assertThat(leader.sentTo(N3)).noneMatch(SnapshotOffer.class::isInstance);
    }
}
