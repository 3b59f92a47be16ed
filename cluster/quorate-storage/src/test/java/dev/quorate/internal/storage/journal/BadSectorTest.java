package dev.quorate.internal.storage.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.core.LostReplica;
import dev.quorate.internal.storage.CrashDisk;
import dev.quorate.internal.storage.Journal;
import dev.quorate.internal.storage.JournalDamaged;
import dev.quorate.internal.storage.JournalRecord;
import dev.quorate.internal.storage.JournalReport;
import dev.quorate.internal.storage.Model;
import dev.quorate.types.GroupId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A bad sector quarantines the replicas with records there, and the journal stays usable (rules
/// R5, R7).
class BadSectorTest {
    private static final GroupId G1 = new GroupId(1);
    private static final GroupId G2 = new GroupId(2);
    private static final GroupId G3 = new GroupId(3);

    private final CrashDisk disk = new CrashDisk();

    @Test
    void aBadSectorInAClosedSegmentQuarantinesOnlyItsReplicas() {
        // given several segments, in the first of which a sector holds entries of one group alone
        try (Journal journal = open()) {
            for (int i = 1; i <= 12; i++) {
                journal.append(G1, null, List.of(Model.entry(1, i, "x".repeat(700))));
                journal.commit();
            }
            for (GroupId group : List.of(G2, G3)) {
                journal.append(group, null, List.of(Model.entry(1, 1, "later")));
            }
            journal.commit();
        }
        JournalReport.Line entry = entryOf(G1, 2);
        assertThat(entry.segment()).isEqualTo(Segment.fileName(1));

        // when
        disk.markDefective(entry.segment(), entry.offset() + 100);
        Journal journal = Journal.open(disk, Model.options());

        // then
        assertThat(journal.damages()).hasSize(1);
        assertThat(journal.damages().getFirst().groups()).containsExactly(G1);
        assertThat(groupsOf(journal)).containsExactly(G2, G3);
        assertUsable(journal);
    }

    @Test
    void aBadSectorInTheLastBatchIsNotTreatedAsATornTail() {
        // given a last batch that was acknowledged, but that no later record states to be forced
        Journal journal = open();
        journal.append(G1, null, List.of(Model.entry(1, 1, "x".repeat(700))));
        journal.commit();
        JournalReport.Line entry = entryOf(G1, 1);

        // when a part of it cannot be read at the next start
        disk.markDefective(entry.segment(), entry.offset() + 600);
        Journal again = Journal.open(disk, Model.options());

        // then it is unknown which groups had records there
        assertThat(again.damages()).isNotEmpty();
        assertThat(again.recovered()).isEmpty();
        assertThat(again.gone()).hasSize(3);
        assertUsable(again);
    }

    @Test
    void aBadSectorInUnusedSpaceIsIgnored() {
        open().close();
        JournalReport.SegmentReport newest = JournalReport.of(disk).segments().getLast();

        disk.markDefective(newest.file(), newest.endBytes() + 2 * CrashDisk.SECTOR_BYTES);
        Journal journal = Journal.open(disk, Model.options());

        assertThat(journal.damages()).isEmpty();
        assertThat(groupsOf(journal)).containsExactly(G1, G2, G3);
        assertUsable(journal);
    }

    @Test
    void aBadSectorInAHeaderIsReportedAsDamage() {
        // given a segment that begins with records of one group
        try (Journal journal = open()) {
            for (int i = 1; i <= 12; i++) {
                journal.append(G1, null, List.of(Model.entry(1, i, "x".repeat(700))));
                journal.commit();
            }
            for (GroupId group : List.of(G2, G3)) {
                journal.append(group, null, List.of(Model.entry(1, 1, "later")));
            }
            journal.commit();
        }

        // when
        disk.markDefective(Segment.fileName(2), 0);
        Journal journal = Journal.open(disk, Model.options());

        // then
        assertThat(journal.damages())
                .anyMatch(damage -> damage.cause().equals("the header is damaged"));
        assertThat(groupsOf(journal)).containsExactly(G2, G3);
        assertUsable(journal);
    }

    @Test
    void aBadSectorFoundByAReadAffectsOnlyItsReplica() {
        // given
        Journal journal = open();
        journal.append(G1, null, List.of(Model.entry(1, 1, "x".repeat(700))));
        journal.append(G2, null, List.of(Model.entry(1, 1, "y".repeat(700))));
        journal.commit();
        JournalReport.Line entry = entryOf(G1, 1);

        // when
        disk.markDefective(entry.segment(), entry.offset() + 100);

        // then
        assertThatThrownBy(() -> journal.read(G1, 1, 1_000))
                .isInstanceOf(JournalDamaged.class)
                .hasMessageContaining("g1: entry 1");
        assertThat(journal.read(G2, 1, 1_000)).hasSize(1);
        journal.append(G2, null, List.of(Model.entry(1, 2, "more")));
        journal.commit();
    }

    @Test
    void aBadSectorInAReclaimedSegmentQuarantinesOnlyItsReplica() {
        // given a lagging group whose entries must always be copied
        Journal journal = open();
        journal.append(G1, null, List.of(Model.entry(1, 1, "x".repeat(700))));
        journal.commit();
        JournalReport.Line entry = entryOf(G1, 1);
        disk.markDefective(entry.segment(), entry.offset() + 300);

        // when the other replica writes until the first segments are reclaimed
        List<LostReplica> lost = new ArrayList<>();
        for (int i = 1; i <= 200; i++) {
            journal.append(G2, null, List.of(Model.entry(1, i, "x".repeat(200))));
            journal.compact(G2, i, 1, Model.configuration(1));
            journal.commit();
            lost.addAll(journal.quarantineCorrupt().lost());
            journal.commit();
        }

        // then
        assertThat(lost).extracting(LostReplica::group).containsExactly(G1);
        assertThat(disk.size(entry.segment())).as("the segment is reclaimed anyway").isNegative();
        assertThat(disk.hasBadSector()).as("a file that will be written to again").isFalse();
        assertThat(groupsOf(Journal.open(disk, Model.options()))).containsExactly(G2, G3);
    }

    @Test
    void aBadSectorInASpareFileIsRepaired() {
        open().close();
        disk.list().stream()
                .filter(file -> file.endsWith(SegmentTable.SPARE_SUFFIX))
                .forEach(file -> disk.markDefective(file, 0));
        disk.markDefective(TailMarker.FILE, 0);
        assertThat(disk.hasBadSector()).isTrue();

        Journal journal = Journal.open(disk, Model.options());

        assertThat(journal.damages()).isEmpty();
        assertThat(disk.hasBadSector()).isFalse();
        assertUsable(journal);
    }

    /// A journal with three replicas.
    private Journal open() {
        Journal journal = Journal.open(disk, Model.options().withBudgetBytes(4 * 4096));
        for (int group = 1; group <= 3; group++) {
            journal.create(Model.replica(group));
        }
        journal.commit();
        journal.idle();
        return journal;
    }

    /// The remaining replicas write several segments and are recovered afterwards, without further
    /// reports of damage.
    private void assertUsable(Journal journal) {
        GroupId fourth = new GroupId(4);
        journal.create(Model.replica(4));
        for (int i = 1; i <= 30; i++) {
            journal.append(fourth, null, List.of(Model.entry(1, i, "z".repeat(700))));
            journal.compact(fourth, i, 1, Model.configuration(1));
            journal.commit();
            journal.quarantineCorrupt();
            journal.commit();
            journal.idle();
        }
        List<GroupId> hosted = groupsOf(Journal.open(disk.copy(), Model.options()));
        journal.close();
        Journal again = Journal.open(disk, Model.options());
        assertThat(groupsOf(again)).isEqualTo(hosted).contains(fourth);
    }

    private static List<GroupId> groupsOf(Journal journal) {
        return journal.recovered().stream().map(stored -> stored.replica().group()).toList();
    }

    private JournalReport.Line entryOf(GroupId group, long index) {
        List<JournalReport.Line> found = new ArrayList<>();
        JournalReport.dump(
                disk,
                line -> {
                    if (line.record() instanceof JournalRecord.EntryAppended(var of, var entry)
                            && of.equals(group)
                            && entry.index() == index) {
                        found.add(line);
                    }
                });
        return found.getFirst();
    }
}
