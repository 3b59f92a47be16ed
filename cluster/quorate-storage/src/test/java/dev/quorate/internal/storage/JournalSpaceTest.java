package dev.quorate.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.raft.HardState;
import dev.quorate.internal.storage.journal.Segment;
import dev.quorate.types.GroupId;
import dev.quorate.types.ReplicaId;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Reclaiming and reusing segments, and lack of disk space (rules R5 and R8).
class JournalSpaceTest {
    private static final GroupId G1 = new GroupId(1);
    private static final GroupId G2 = new GroupId(2);
    private static final String PAYLOAD = "x".repeat(500);

    private final CrashDisk disk = new CrashDisk();
    private Journal journal = Journal.open(disk, Model.options());

    @Test
    void aCompactedLogNeedsBoundedSpace() {
        journal.create(Model.replica(1));
        for (int i = 1; i <= 1000; i++) {
            journal.append(G1, null, List.of(Model.entry(1, i, PAYLOAD)));
            if (i > 5) {
                journal.compact(G1, i - 5, 1, Model.configuration(1));
            }
            journal.commit();
        }
        assertThat(journal.totalBytes()).isLessThanOrEqualTo(4 * 4096);
        assertThat(disk.list()).hasSizeLessThanOrEqualTo(6);
        crash();
        assertThat(journal.read(G1, 996, 1 << 20)).hasSize(5);
    }

    @Test
    void reclaimedSegmentsAreKeptAsSpares() {
        // given a log of many segments
        journal.create(Model.replica(1));
        for (int i = 1; i <= 70; i++) {
            journal.append(G1, null, List.of(Model.entry(1, i, PAYLOAD)));
            journal.commit();
        }
        assertThat(journal.totalBytes()).isGreaterThan(8 * 4096);

        // when all but the last entry are compacted at once
        journal.compact(G1, 69, 1, Model.configuration(1));
        journal.commit();

        // then spare segments of a sixteenth of the budget are kept, which are filled with zeros
        // already
        assertThat(disk.list().stream().filter(name -> name.endsWith(".spare"))).hasSize(4);
    }

    @Test
    void shrinkingLeavesOneSegmentAndTheSparesThatAreAlwaysKept() {
        // given many spares, and a recent segment that is hardly needed
        journal.create(Model.replica(1));
        for (int i = 1; i <= 78; i++) {
            journal.append(G1, null, List.of(Model.entry(1, i, PAYLOAD)));
            journal.commit();
        }
        journal.compact(G1, 69, 1, Model.configuration(1));
        journal.commit();
        journal.compact(G1, 77, 1, Model.configuration(1));
        journal.commit();
        assertThat(journal.totalBytes()).isGreaterThan(4096);

        // when the disk is short of space
        for (int round = 0; round < 3; round++) {
            journal.shrink();
            journal.idle();
        }

        // then the other files are deleted
        assertThat(journal.totalBytes()).isEqualTo(4096);
        assertThat(disk.list().stream().filter(name -> name.endsWith(".spare")))
                .hasSize(Model.options().sparesKept());
        crash();
        assertThat(journal.read(G1, 78, 1 << 20)).hasSize(1);
    }

    @Test
    void recordsOfALaggingGroupAreCopied() {
        // given a group that was written only at the start
        journal.create(Model.replica(2));
        journal.append(
                G2,
                new HardState(4, new ReplicaId(8), 0),
                List.of(Model.entry(3, 1, "old"), Model.entry(4, 2, "older")));
        journal.compact(G2, 1, 3, Model.configuration(1));
        journal.commit();

        // when another one fills segments
        churn(200);

        // then the first segment is deleted, and its records are kept
        assertThat(disk.list()).doesNotContain(Segment.fileName(1));
        assertThat(journal.read(G2, 2, 1000)).containsExactly(Model.entry(4, 2, "older"));
        crash();
        Model.Replica lagging = Model.of(journal).replica(G2);
        assertThat(lagging.hardState()).isEqualTo(new HardState(4, new ReplicaId(8), 0));
        assertThat(lagging.entries().values()).containsExactly(Model.entry(4, 2, "older"));
    }

    @Test
    void aFullSegmentIsCopiedOnlyOverBudget() {
        // given a first segment that is needed almost entirely
        journal = Journal.open(new CrashDisk(), Model.options().withBudgetBytes(8 * 4096));
        journal.create(Model.replica(2));
        for (int i = 1; i <= 6; i++) {
            journal.append(G2, null, List.of(Model.entry(1, i, PAYLOAD)));
        }
        journal.commit();

        // when all other records are compacted repeatedly
        churn(300);

        // then the budget is still kept
        assertThat(journal.totalBytes()).isLessThanOrEqualTo(10 * 4096);
        assertThat(journal.read(G2, 1, 1 << 20)).hasSize(6);
    }

    @Test
    void aJournalWithoutFreeableSpaceIsNotCopiedRepeatedly() {
        journal = Journal.open(disk, Model.options().withBudgetBytes(8 * 4096));
        journal.create(Model.replica(1));
        for (int i = 1; i <= 60; i++) {
            journal.append(G1, null, List.of(Model.entry(1, i, PAYLOAD)));
            journal.commit();
        }
        long totalBytes = journal.totalBytes();
        int writes = disk.writes;
        for (int i = 0; i < 10; i++) {
            journal.idle();
        }
        assertThat(disk.writes - writes).isLessThanOrEqualTo(2);
        assertThat(journal.totalBytes()).isEqualTo(totalBytes);
    }

    @Test
    void repeatedOpeningNeedsNoSpace() {
        journal.create(Model.replica(1));
        journal.commit();
        for (int i = 0; i < 50; i++) {
            journal.close();
            journal = Journal.open(disk, Model.options());
        }
        assertThat(disk.list()).hasSizeLessThanOrEqualTo(5);
        for (int i = 1; i <= 50; i++) {
            journal.append(G1, null, List.of(Model.entry(1, i, "a")));
            journal.commit();
            crash();
        }
        assertThat(disk.list()).hasSizeLessThanOrEqualTo(8);
        assertThat(journal.read(G1, 1, 1 << 20)).hasSize(50);
    }

    @Test
    void aReusedSegmentNeverShowsOldRecords() {
        // given segments that were reused many times, and a crash that leaves their old bytes
        for (int seed = 1; seed <= 30; seed++) {
            churn(40 + seed);
            Model before = Model.of(reopened());
            journal.append(G1, new HardState(2, null, 0), List.of());
            disk.losePower(new Random(seed));
            assertThat(Model.of(reopened())).as("seed %d", seed).isEqualTo(before);
        }
    }

    @Test
    void aGroupOverItsQuotaIsReported() {
        // given a budget of sixteen segments, and a group that fills half of it
        journal = Journal.open(disk, Model.options().withBudgetBytes(16 * 4096));
        journal.create(Model.replica(1));
        journal.create(Model.replica(2));
        int last = 0;
        while (journal.takeShareChanges().isEmpty()) {
            journal.append(G1, null, List.of(Model.entry(1, ++last, PAYLOAD)));
            journal.commit();
        }
        assertThat(journal.totalBytes()).isBetween(8L * 4096, 11L * 4096);
        assertThat(journal.isShort()).isFalse();

        // then the other groups still have space
        for (int i = 1; i <= 500; i++) {
            journal.append(G2, null, List.of(Model.entry(1, i, PAYLOAD)));
            if (i > 5) {
                journal.compact(G2, i - 5, 1, Model.configuration(2));
            }
            journal.commit();
        }
        assertThat(journal.isShort()).isFalse();
        assertThat(journal.takeShareChanges()).isEmpty();

        // and after a restart it is reported again, but not after it has compacted its log
        disk.losePower(new Random(7));
        journal = Journal.open(disk, Model.options().withBudgetBytes(16 * 4096));
        assertThat(journal.takeShareChanges())
                .containsExactly(new NodeInput.JournalShare(G1, true));
        journal.compact(G1, last - 1, 1, Model.configuration(1));
        journal.commit();
        assertThat(journal.takeShareChanges())
                .containsExactly(new NodeInput.JournalShare(G1, false));
    }

    @Test
    void spaceIsFreedWhileIdle() {
        // given a journal well over its budget
        journal = Journal.open(disk, Model.options().withBudgetBytes(8 * 4096));
        journal.create(Model.replica(1));
        int last = 0;
        while (!journal.isShort()) {
            journal.append(G1, null, List.of(Model.entry(1, ++last, PAYLOAD)));
            journal.commit();
        }

        // when the whole log is compacted
        journal.compact(G1, last - 1, 1, Model.configuration(1));
        journal.commit();
        while (journal.idle()) {
            // works in small steps
        }

        // then the space is freed without another write
        assertThat(journal.isShort()).isFalse();
        assertThat(journal.isPressed()).isFalse();
        assertThat(journal.read(G1, last, 1 << 20)).hasSize(1);
    }

    @Test
    void aFullDiskRejectsEntriesAndLosesNothing() {
        // given a disk for five segments, filled
        disk.capacityBytes = 5 * 4096 + 1024;
        journal.create(Model.replica(1));
        journal.commit();
        int last = fill();

        // when the commit is retried, it fails again
        assertThatThrownBy(() -> journal.commit()).isInstanceOf(Disk.DiskFull.class);
        assertThat(journal.read(G1, 1, 1 << 20)).hasSize(last);

        assertThat(journal.hasHeadroom()).isFalse();

        // then the waiting batch is written as soon as there is space
        disk.capacityBytes = 7 * 4096 + 1024;
        journal.commit();
        assertThat(journal.hasHeadroom()).isTrue();
        crash();
        assertThat(journal.read(G1, 1, 1 << 20)).hasSize(last + 1);
    }

    @Test
    void compactionFreesAFullDisk() {
        // given
        disk.capacityBytes = 5 * 4096 + 1024;
        journal.create(Model.replica(1));
        journal.commit();
        int last = fill();

        // when
        journal.compact(G1, last - 1, 1, Model.configuration(1));
        journal.commit();

        // then
        journal.append(G1, null, List.of(Model.entry(1, last + 2, PAYLOAD)));
        journal.commit();
        crash();
        assertThat(journal.read(G1, last, 1 << 20)).extracting(Entry::index).hasSize(3);
    }

    @Test
    void votesStillFitAFullDisk() {
        // given a disk with room for entries up to the last one that fits
        int last = entriesThatFit();
        startOnFullDisk();
        for (int i = 1; i <= last; i++) {
            journal.append(G1, null, List.of(Model.entry(1, i, PAYLOAD)));
            journal.commit();
        }

        // when only votes follow
        for (int term = 1; term <= 40; term++) {
            journal.append(G2, new HardState(term, null, 0), List.of());
            journal.commit();
        }

        // then they use the reserve, which is not available to entries
        journal.append(G1, null, List.of(Model.entry(1, last + 1, PAYLOAD)));
        assertThatThrownBy(journal::commit).isInstanceOf(Disk.DiskFull.class);
        crash();
        assertThat(Model.of(journal).replica(G2).hardState().term()).isEqualTo(40);
    }

    @Test
    void aDiskFailureIsPermanentAndNothingIsRetried() {
        for (int operations = 0; operations < 12; operations++) {
            // given a disk that fails at some operation
            CrashDisk failing = new CrashDisk();
            Journal victim = Journal.open(failing, Model.options());
            victim.create(Model.replica(1));
            victim.commit();
            failing.operationsUntilFailure = operations;

            // when it fails
            long index = 1;
            while (failing.operationsAfterFailure == 0) {
                victim.append(G1, null, List.of(Model.entry(1, index++, PAYLOAD)));
                commitOrFail(victim);
            }

            // then every later call fails, without using the disk
            assertThatThrownBy(victim::commit).isInstanceOf(Disk.StorageFailure.class);
            assertThatThrownBy(victim::idle).isInstanceOf(Disk.StorageFailure.class);
            assertThatThrownBy(() -> victim.read(G1, 1, 10))
                    .isInstanceOf(Disk.StorageFailure.class);
            assertThatThrownBy(() -> victim.append(G1, null, List.of()))
                    .isInstanceOf(Disk.StorageFailure.class)
                    .hasMessageContaining("the disk failed");
            victim.close();
            assertThat(failing.operationsAfterFailure).isEqualTo(1);
        }
    }

    private static void commitOrFail(Journal victim) {
        try {
            victim.commit();
        } catch (Disk.StorageFailure _) {
            // the caller checks the counters of the disk
        }
    }

    private static int entriesThatFit() {
        JournalSpaceTest trial = new JournalSpaceTest();
        trial.startOnFullDisk();
        return trial.fill();
    }

    private void startOnFullDisk() {
        disk.capacityBytes = 5 * 4096 + 1024;
        journal.create(Model.replica(1));
        journal.create(Model.replica(2));
        journal.commit();
    }

    /// Appends one entry per commit until the disk is full; the last one waits.
    private int fill() {
        for (int i = 1; i < 100; i++) {
            journal.append(G1, null, List.of(Model.entry(1, i, PAYLOAD)));
            try {
                journal.commit();
            } catch (Disk.DiskFull _) {
                return i - 1;
            }
        }
        throw new AssertionError("the disk is not full");
    }

    /// Writes and compacts entries, so that segments are reclaimed.
    private void churn(int entries) {
        Model.Replica old = Model.of(reopenedCopy()).replicas().get(G1);
        long first = 1;
        if (old == null) {
            journal.create(Model.replica(1));
        } else {
            first = old.lastIndex() + 1;
        }
        for (long i = first; i < first + entries; i++) {
            journal.append(G1, new HardState(1, null, 0), List.of(Model.entry(1, i, PAYLOAD)));
            journal.compact(G1, i, 1, Model.configuration(1));
            journal.commit();
        }
    }

    private Journal reopened() {
        journal = Journal.open(disk, Model.options());
        return journal;
    }

    private Journal reopenedCopy() {
        CrashDisk copy = disk.copy();
        return Journal.open(copy, Model.options());
    }

    private void crash() {
        disk.losePower(new Random(7));
        reopened();
    }
}
