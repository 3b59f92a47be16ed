package dev.quorate.internal.raft;

import static dev.quorate.internal.raft.RaftDriver.N2;
import static dev.quorate.internal.raft.RaftDriver.N3;
import static dev.quorate.internal.raft.RaftDriver.THREE;
import static dev.quorate.internal.raft.RaftDriver.append;
import static dev.quorate.internal.raft.RaftDriver.beat;
import static dev.quorate.internal.raft.RaftDriver.entry;
import static dev.quorate.internal.raft.RaftDriver.hard;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.raft.RaftEffect.DropFetched;
import dev.quorate.internal.raft.RaftEffect.FetchSnapshot;
import dev.quorate.internal.raft.RaftEffect.Installed;
import dev.quorate.internal.raft.RaftEffect.MarkInstalling;
import dev.quorate.internal.raft.RaftEffect.RestoreSnapshot;
import dev.quorate.internal.raft.RaftEffect.TakeSnapshot;
import dev.quorate.internal.raft.RaftMessage.FollowerStatus;
import dev.quorate.internal.raft.RaftMessage.SnapshotOffer;
import dev.quorate.types.Bytes;
import dev.quorate.types.LogPosition;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Repair by a snapshot: of a state machine that has stopped, or of an installation that has failed
/// (rules R4 and R9).
class RaftRepairTest {
    private static final Bytes DIGEST = Bytes.wrap(new byte[SnapshotMeta.DIGEST_BYTES]);
    private static final SnapshotMeta META = snapshot(10);
    private static final Restored IN_THE_MIDDLE =
            new Restored(hard(1, null), LogPosition.ZERO, List.of(), 0, 0, List.of(), META);

    private static SnapshotMeta snapshot(long index) {
        return new SnapshotMeta(new LogPosition(1, index), 1_000 + index, THREE, 5, DIGEST);
    }

    private static SnapshotOffer offer(SnapshotMeta meta) {
        return new SnapshotOffer(1, meta, 3);
    }

    /// A restarted replica whose journal marks an installation in progress.
    private static RaftDriver restartedInTheMiddle() {
        return new RaftDriver(IN_THE_MIDDLE);
    }

    /// Waits until another snapshot may be tried.
    private static void pause(RaftDriver follower) {
        follower.nowMillis += 1_000;
    }

    @Test
    void aSnapshotThatCannotBeRestoredIsFetchedAgain() {
        // given a replica that crashed during an installation
        RaftDriver follower = restartedInTheMiddle();
        assertThat(follower.effects).contains(new RestoreSnapshot(META));

        // when the fetched snapshot is damaged
        follower.step(new RaftInput.SnapshotNotRestored());

        // then it is deleted, and after a pause the leader is informed of the position that is
        // needed
        assertThat(follower.effects).contains(new DropFetched());
        follower.receive(N2, offer(META));
        assertThat(follower.effects).noneMatch(FetchSnapshot.class::isInstance);
        pause(follower);
        follower.receive(N2, beat(1, 0, 1, 0)).persistAll();
        assertThat(follower.sentTo(N2)).contains(new FollowerStatus(1, 10, false, false));

        // and the same snapshot is fetched and restored; its mark is durable already
        follower.receive(N2, offer(META));
        assertThat(follower.effects).contains(new FetchSnapshot(N2, META));
        follower.step(new RaftInput.SnapshotFetched(META));
        assertThat(follower.effects)
                .contains(new RestoreSnapshot(META))
                .noneMatch(MarkInstalling.class::isInstance);
        follower.step(new RaftInput.SnapshotRestored(10));
        assertThat(follower.effects).anyMatch(Installed.class::isInstance);
    }

    @Test
    void aReplicaDoesNotCampaignWhileItInstallsASnapshot() {
        // given
        RaftDriver follower = restartedInTheMiddle().persistAll();

        // when
        follower.timeout();

        // then
        assertThat(follower.effects).noneMatch(RaftEffect.Send.class::isInstance);
    }

    @Test
    void aFailedInstallationBlocksCampaignsEntriesAndOlderSnapshots() {
        // given
        RaftDriver follower = restartedInTheMiddle().step(new RaftInput.SnapshotNotRestored());
        pause(follower);

        // when
        follower.receive(N2, append(1, LogPosition.ZERO, 0, entry(1, 1, "a")));
        follower.receive(N2, offer(snapshot(9)));

        // then
        assertThat(follower.effects).noneMatch(FetchSnapshot.class::isInstance);
        assertThat(follower.raft.lastPosition()).isEqualTo(LogPosition.ZERO);
        follower.timeout().timeout();
        assertThat(follower.raft.role()).isEqualTo(RaftEffect.RoleName.FOLLOWER);

        // but a newer one is installed, with its own mark
        SnapshotMeta newer = snapshot(12);
        follower.receive(N2, offer(newer)).step(new RaftInput.SnapshotFetched(newer));
        assertThat(follower.effects)
                .anyMatch(it -> it instanceof MarkInstalling mark && mark.meta().equals(newer));
    }

    @Test
    void aReplicaWithoutStateCampaignsOnlyIfNoOtherIsElected() {
        // given
        RaftDriver follower = RaftDriver.fresh().step(new RaftInput.ApplyStopped());

        // when other replicas have had time for an election
        for (int timeout = 1; timeout < 10; timeout++) {
            follower.timeout();
            assertThat(follower.raft.role()).isEqualTo(RaftEffect.RoleName.FOLLOWER);
        }

        // then it may be the only one with the end of the log
        follower.timeout();
        assertThat(follower.sentTo(N2)).anyMatch(RaftMessage.PreVoteRequest.class::isInstance);

        // and a new leader ends that
        follower.receive(N2, beat(5, 0, 1, 0)).timeout();
        assertThat(follower.raft.role()).isEqualTo(RaftEffect.RoleName.FOLLOWER);
    }

    @Test
    void aLeaderLearnsFromAFailedInstallationWhatIsCommitted() {
        // given a new leader whose only other working follower cannot restore a snapshot
        RaftDriver leader = RaftDriver.fresh().timeout();
        leader.receive(N2, new RaftMessage.PreVoteReply(1, true)).persistAll();
        leader.receive(N2, new RaftMessage.VoteReply(1, true)).persistAll();
        assertThat(leader.raft.commitIndex()).isZero();

        // when
        leader.receive(N3, new FollowerStatus(1, 1, false, false));

        // then the snapshot's entries are committed, and can be applied for another snapshot
        assertThat(leader.raft.commitIndex()).isEqualTo(1);
    }

    @Test
    void everyFailedRestoreDoublesThePause() {
        // given
        RaftDriver follower = restartedInTheMiddle();
        long waitMillis = 400;
        for (int round = 0; round < 4; round++) {
            // when the restore fails again
            follower.step(new RaftInput.SnapshotNotRestored());

            // then
            follower.nowMillis += waitMillis - 1;
            follower.receive(N2, offer(META));
            assertThat(follower.effects).noneMatch(FetchSnapshot.class::isInstance);
            follower.nowMillis += 1;
            follower.receive(N2, offer(META));
            assertThat(follower.effects).contains(new FetchSnapshot(N2, META));
            follower.step(new RaftInput.SnapshotFetched(META));
            waitMillis *= 2;
        }
    }

    @Test
    void aStateMachineThatCannotBeOpenedDuringAnInstallationIsRestored() {
        // given
        RaftDriver follower = RaftDriver.unopened(IN_THE_MIDDLE);

        // when
        follower.step(new RaftInput.ApplyStopped());

        // then
        assertThat(follower.effects).contains(new RestoreSnapshot(META));
    }

    @Test
    void aStoppedStateMachineIsRestoredAlthoughItsLogIsComplete() {
        // given a follower with three committed entries, whose state machine stopped after the
        // first
        RaftDriver follower = RaftDriver.fresh();
        follower.receive(
                        N2,
                        append(
                                1,
                                LogPosition.ZERO,
                                3,
                                entry(1, 1, "a"),
                                entry(1, 2, "b"),
                                entry(1, 3, "c")))
                .persistAll();
        follower.step(new RaftInput.ApplyStopped());
        pause(follower);

        // when
        follower.receive(N2, beat(1, 3, 1, 0)).persistAll();

        // then it asks for a snapshot, and accepts one that ends before its commit index
        assertThat(follower.sentTo(N2)).contains(new FollowerStatus(1, 1, true, false));
        SnapshotMeta second = snapshot(2);
        follower.receive(N2, offer(second));
        assertThat(follower.effects).contains(new FetchSnapshot(N2, second));
        follower.step(new RaftInput.SnapshotFetched(second));
        follower.step(new RaftInput.Persisted(100));
        follower.step(new RaftInput.SnapshotRestored(2));
        assertThat(follower.effects)
                .anyMatch(effect -> effect instanceof Installed it && it.keepsSuffix());

        // and continues with the log after it
        follower.step(new RaftInput.Persisted(101));
        assertThat(follower.effects).contains(new RaftEffect.Apply(List.of(entry(1, 3, "c"))));
    }

    @Test
    void aStoppedReplicaExceedsItsLimitOnlyUntilANewLeaderHasCommitted() {
        RaftDriver follower = RaftDriver.fresh().step(new RaftInput.ApplyStopped());
        int full = FollowerProtocol.STOPPED_FACTOR * RaftConfig.Limits.DEFAULT.retainEntries() + 1;
        Entry[] many =
                IntStream.rangeClosed(1, full).mapToObj(i -> entry(1, i, "")).toArray(Entry[]::new);
        follower.receive(N2, append(1, LogPosition.ZERO, full, many)).persistAll();
        LogPosition end = new LogPosition(1, full);

        follower.receive(N2, append(1, end, full, entry(1, full + 1L, "refused"))).persistAll();
        assertThat(follower.raft.lastPosition()).isEqualTo(end);

        follower.receive(N2, append(2, end, 0, entry(2, full + 1L, "needed"))).persistAll();
        assertThat(follower.raft.lastPosition()).isEqualTo(new LogPosition(2, full + 1L));
    }

    @Test
    void aStoppedStateMachineGetsNoEntries() {
        // given
        RaftDriver follower = RaftDriver.fresh().step(new RaftInput.ApplyStopped());

        // when
        follower.receive(N2, append(1, LogPosition.ZERO, 1, entry(1, 1, "a"))).persistAll();

        // then
        assertThat(follower.raft.commitIndex()).isEqualTo(1);
        assertThat(follower.effects).noneMatch(RaftEffect.Apply.class::isInstance);
    }

    @Test
    void aLeaderTakesASnapshotForAStoppedStateMachineAndStillSendsEntries() {
        // given
        RaftDriver leader = RaftDriver.fresh().elect();
        leader.step(new RaftInput.Applied(1));
        leader.receive(N3, new RaftMessage.AppendAccepted(1, 1, 0));

        // when
        leader.receive(N3, new FollowerStatus(1, 1, true, false));

        // then
        assertThat(leader.effects).contains(new TakeSnapshot());
        leader.step(new RaftInput.SnapshotTaken(new LogPosition(1, 1), 1, 99, DIGEST));
        assertThat(leader.sentTo(N3)).anyMatch(SnapshotOffer.class::isInstance);
        leader.propose("more");
        assertThat(leader.sentTo(N3)).anyMatch(RaftMessage.AppendRequest.class::isInstance);

        // and releases it when no follower asks for it any more
        boolean released = false;
        for (int beats = 0; beats < 10; beats++) {
            leader.timeout();
            released |= leader.effects.contains(new RaftEffect.ReleaseSnapshot());
            leader.receive(N2, new RaftMessage.HeartbeatReply(1, 0));
        }
        assertThat(released).isTrue();
    }

    @Test
    void anIdleLeaderAppendsAnEntryIfANewerSnapshotNeedsIt() {
        // given a leader with one entry
        RaftDriver leader = RaftDriver.fresh().elect();
        leader.step(new RaftInput.Applied(1));

        // when a follower whose log begins after that entry needs a newer snapshot
        leader.receive(N3, new FollowerStatus(1, 2, true, false));
        leader.receive(N3, new FollowerStatus(1, 2, true, false));

        // then
        assertThat(leader.raft.lastPosition()).isEqualTo(new LogPosition(1, 2));
    }
}
