package dev.quorate.internal.sim.scenario;

import static dev.quorate.internal.sim.scenario.ScenarioSetup.G1;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.SECOND;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.busy;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.founded;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.leader;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.leaveBehind;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.nextLeader;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.others;
import static dev.quorate.internal.sim.scenario.ScenarioSetup.progress;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.internal.sim.ClientProfile;
import dev.quorate.internal.sim.FaultKind;
import dev.quorate.internal.sim.Faults;
import dev.quorate.internal.sim.Simulation;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What must be durable, and when (rules R1 to R5, R8, R25). Clients use lists only, because they
/// show every lost or repeated write.
@Tag("full")
class DurabilityScenarioTest {
    private static final ClientProfile APPENDS = ClientProfile.ORDINARY.withListsOnly(0);

    /// R1. Every acknowledgement is checked: the replica must hold the entry with this index and
    /// term durably.
    ///
    /// Rule R1: a new leader may replace entries whose writes are in flight, and their late
    /// completion must not count for the new entries.
    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void aSlowJournalNeverAcknowledgesEntriesThatALaterLeaderReplaced(long seed) {
        Simulation sim = busy(seed, 3).useProfile(APPENDS).run(SECOND);
        for (int round = 0; round < 4; round++) {
            NodeId old = leader(sim);
            // when writes are in flight on a slow disk while other leaders replace them
            sim.slowDisk(old, SECOND.multipliedBy(4)).run(Duration.ofMillis(100));
            sim.partition(old);
            nextLeader(sim, old);
            progress(sim, 5);
            sim.heal().run(SECOND);
        }
        sim.settle();
    }

    /// R2. Every start is checked: the state machine must not be ahead of its log.
    ///
    /// Rule R2: otherwise a crash leaves the state ahead of the log, or a heartbeat that overtakes
    /// a truncating append commits a stale entry.
    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void aCrashBetweenApplyAndForceLeavesNoStateAheadOfItsLog(long seed) {
        Simulation sim = busy(seed, 3).useProfile(APPENDS).run(SECOND);
        for (int round = 0; round < 4; round++) {
            // when a replica crashes whose slow disk lacks entries that the others have committed
            NodeId slow = others(3, leader(sim)).get(round % 2);
            sim.slowDisk(slow, SECOND.multipliedBy(2)).run(Duration.ofMillis(500));
            sim.crash(slow).run(Duration.ofMillis(50)).restart(slow);
            progress(sim, 5);
        }
        sim.settle();
    }

    /// R3. The state machine keeps a prefix that contains at least its last flush; later entries
    /// are applied again.
    ///
    /// Rule R3: otherwise a restart skips writes, or applies them twice.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void stateAndAppliedIndexAreRestoredTogether(long seed) {
        Simulation sim = busy(seed, 3).useProfile(APPENDS).run(SECOND);
        for (int round = 0; round < 4; round++) {
            sim.crash(new NodeId(1)).crash(new NodeId(2)).crash(new NodeId(3));
            sim.run(Duration.ofMillis(20L * round));
            sim.restart(new NodeId(1)).restart(new NodeId(2)).restart(new NodeId(3));
            progress(sim, 30);
        }
        // checks for equal states on all replicas, and that every list has its acknowledged appends
        sim.settle();
    }

    /// R4. Every restored state is compared with all other states of the same index.
    ///
    /// Rule R4: a crash between the steps must not mix two states.
    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void aCrashDuringAnInstallationMixesNoStates(long seed) {
        Simulation sim =
                founded(seed, ScenarioSetup.withShortLogs(3))
                        .useProfile(APPENDS)
                        .startClients()
                        .run(SECOND);
        for (int round = 0; round < 4; round++) {
            NodeId behind = others(3, leader(sim)).get(round % 2);
            leaveBehind(sim, behind);
            sim.heal();
            // fetching takes up to 300 ms, and each step of the installation some milliseconds
            sim.run(Duration.ofMillis(30 + seed * 20 + round * 40L));
            sim.crash(behind).run(Duration.ofMillis(5)).restart(behind);
            sim.run(SECOND.multipliedBy(2));
        }
        sim.settle();
        assertThat(sim.snapshotsInstalled()).isPositive();
    }

    /// R4. A snapshot that is unreadable at its installation is fetched again, by the same process
    /// or after a restart.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void aDamagedSnapshotIsFetchedAgain(long seed) {
        Simulation sim =
                founded(seed, ScenarioSetup.withShortLogs(3))
                        .useProfile(APPENDS)
                        .startClients()
                        .run(SECOND);
        NodeId behind = others(3, leader(sim)).getFirst();
        leaveBehind(sim, behind);
        long before = sim.snapshotsInstalled();

        // when every snapshot is damaged for a while
        sim.heal()
                .storm(
                        Faults.NONE.with(FaultKind.DAMAGED_SNAPSHOT, 1),
                        SECOND.multipliedBy(3 + seed));
        assertThat(sim.snapshotsInstalled()).isEqualTo(before);
        if (seed % 2 == 0) {
            sim.crash(behind).restart(behind);
        }

        // then it still catches up
        sim.settle();
        assertThat(sim.snapshotsInstalled()).isGreaterThan(before);
    }

    /// R5. Damage before the position that was recorded as forced is reported, and the replica goes
    /// into quarantine (R7). It is never treated as a torn tail and cut off.
    ///
    /// Rule R5: a recycled segment must not revive old entries, and corruption must not pass for a
    /// torn write.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void aFlippedBitIsNeverTreatedAsATornTail(long seed) {
        Simulation sim = busy(seed, 3).useProfile(APPENDS).run(SECOND).stopClients();
        NodeId damaged = others(3, leader(sim)).getFirst();
        sim.run(SECOND).flipBit(damaged).crash(damaged).restart(damaged);
        sim.startClients();
        progress(sim, 30);
        // entries that were committed with its vote are still on the other replicas
        sim.crash(leader(sim));
        sim.run(SECOND.multipliedBy(2)).settle();
        assertThat(sim.canServe(G1)).isTrue();
    }

    /// R5, R7. An unreadable sector loses exactly the data in it.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void aBadSectorIsNeverTreatedAsATornTail(long seed) {
        Simulation sim = busy(seed, 3).useProfile(APPENDS).run(SECOND);
        NodeId damaged = others(3, leader(sim)).getFirst();
        sim.damageSector(damaged).crash(damaged).restart(damaged);
        progress(sim, 30);
        // entries that were committed with its vote are still on the other replicas
        sim.crash(leader(sim));
        sim.run(SECOND.multipliedBy(2)).settle();
        assertThat(sim.canServe(G1)).isTrue();
    }

    /// R8. A node without disk space rejects writes and transfers leadership to one with space. If
    /// no node has space, reads are still answered.
    ///
    /// Rule R8: freeing space needs space, and after a failed fsync the kernel may have dropped the
    /// data.
    @ParameterizedTest
    @CsvSource({"1, 1", "2, 2", "3, 4"}) // with three, the leader's must be full first
    void nodesWithFullDisksRejectWritesUntilThereIsSpace(int full, long seed) {
        Simulation sim =
                founded(
                                seed,
                                ScenarioSetup.withEndlessLogs(3)
                                        .withClients(40, Duration.ofMillis(1)))
                        // refused clients repeat their writes and do not read any more
                        .useProfile(APPENDS.withReads(0.7, 0.2))
                        .startClients()
                        .run(SECOND);
        NodeId first = leader(sim);
        List<NodeId> order = new ArrayList<>(others(3, first));
        order.addFirst(first);
        // there is a spare segment, which must be used up first
        Duration span = SECOND.multipliedBy(60);
        for (NodeId node : order.subList(0, full)) {
            if (full < 3) { // a leader that makes room by compacting its log need not hand over
                sim.fillDiskCompletely(node, span);
            } else { // reads need a state that can be brought up to date
                sim.fillJournal(node, span);
            }
        }
        sim.runUntil("a write to be refused", () -> sim.refused(Outcome.Code.OVERLOADED) > 0, span);
        if (full < 3) {
            nextLeader(sim, first);
        } else {
            long reads = sim.served(Outcome.Served.LINEARIZABLE);
            sim.runUntil(
                    "reads to be served",
                    () -> sim.served(Outcome.Served.LINEARIZABLE) > reads + 10,
                    SECOND.multipliedBy(20));
        }
        if (full == 1) {
            answers(sim);
        }
        sim.stopClients().run(span).startClients();

        answers(sim);
        sim.settle();
    }

    /// Waits until 30 more writes are answered.
    private static void answers(Simulation sim) {
        long before = sim.served(Outcome.Served.WRITTEN);
        sim.runUntil(
                "writes to be answered",
                () -> sim.served(Outcome.Served.WRITTEN) > before + 30,
                SECOND.multipliedBy(20));
    }

    /// R25. The leader remembers what a follower has acknowledged, even if the follower's disk lost
    /// it: the replica is told and replaced.
    ///
    /// Rule R25: Raft does not tolerate the loss of fsynced data, so it must be detected.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void theLeaderDetectsWhatAFollowersDiskLost(long seed) {
        Simulation sim = busy(seed, 3).useProfile(APPENDS).run(SECOND);
        NodeId follower = others(3, leader(sim)).getFirst();
        sim.ignoreForces(follower, Duration.ofMillis(200 * seed)).run(SECOND.multipliedBy(10));

        assertThat(sim.countsReplicaWithLoss(G1, follower)).isFalse();
        progress(sim, 30);
        sim.settle();
        assertThat(sim.canServe(G1)).isTrue();
    }

    /// R25. The same for a leader. Entries that only its disk held were never acknowledged.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void entriesLostByALeadersDiskAreOnOtherReplicas(long seed) {
        Simulation sim = busy(seed, 3).useProfile(APPENDS).run(SECOND);
        sim.ignoreForces(leader(sim), Duration.ofMillis(300 * seed)).run(SECOND.multipliedBy(5));

        progress(sim, 30);
        sim.settle();
        assertThat(sim.canServe(G1)).isTrue();
    }

    /// R3, R25. All faults that lose no durable data, at once.
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void crashesAtEveryKindOfMomentLoseNothing(long seed) {
        Simulation sim =
                founded(seed, ScenarioSetup.withShortLogs(3)).useProfile(APPENDS).startClients();
        sim.storm(
                Faults.NONE
                        .with(FaultKind.CRASH, 1)
                        .with(FaultKind.CRASH_IN_TURN, 0.002)
                        .with(FaultKind.TORN_WRITE, 0.01),
                SECOND.multipliedBy(10));
        sim.settle();
    }
}
