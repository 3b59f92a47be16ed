package dev.quorate.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.quorate.internal.core.LostReplica;
import dev.quorate.internal.lane.LogStore;
import dev.quorate.internal.raft.HardState;
import dev.quorate.internal.storage.journal.Segment;
import dev.quorate.types.GroupId;
import dev.quorate.types.ReplicaId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// Records that become unreadable while the journal is open, which is noticed when their segment is
/// reclaimed: affected replicas are quarantined, and all others continue (rules R5, R7, R9).
@Tag("full")
class DamageWhileRunningTest {
    private static final int SEEDS = 3;
    private static final int BATCHES = 45;
    private static final GroupId LAGGING = new GroupId(1);
    private static final GroupId BUSY = new GroupId(2);

    private final CrashDisk disk = new CrashDisk();

    @Test
    void damageInAReclaimedSegmentQuarantinesOnlyItsReplica() {
        // given a lagging group whose entries must always be copied
        Journal journal = Journal.open(disk, Model.options().withBudgetBytes(4 * 4096));
        journal.create(Model.replica(1));
        journal.create(Model.replica(2));
        journal.append(LAGGING, null, List.of(Model.entry(1, 1, "lagging")));
        journal.commit();
        flip("lagging");

        // when the other replica writes until the first segments are reclaimed
        List<LostReplica> lost = new ArrayList<>();
        for (int i = 1; i <= 200; i++) {
            journal.append(BUSY, null, List.of(Model.entry(1, i, "x".repeat(200))));
            journal.compact(BUSY, i, 1, Model.configuration(1));
            journal.commit();
            lost.addAll(journal.quarantineCorrupt().lost());
            journal.commit();
        }

        // then
        assertThat(lost).extracting(LostReplica::group).containsExactly(LAGGING);
        assertThat(lost.getFirst().cause()).contains(Segment.fileName(1));
        assertThat(journal.hosted(LAGGING)).isNull();
        assertThat(disk.size(Segment.fileName(1)))
                .as("the segment is reclaimed anyway")
                .isNegative();
        assertThat(disk.size(Segment.fileName(1) + ".damaged")).as("evidence").isPositive();
        journal.close();
        Journal again = Journal.open(disk, Model.options());
        assertThat(again.damages()).isEmpty();
        assertThat(again.recovered())
                .extracting(stored -> stored.replica().group())
                .containsExactly(BUSY);
        assertThat(again.gone())
                .extracting(GoneReplica::replica, GoneReplica::end)
                .containsExactly(tuple(Model.replica(1).self(), GoneReplica.End.QUARANTINED));
    }

    @Test
    void damagedTombstonesAndQuarantinesAreWrittenAgain() {
        // given a tombstone and a quarantine, which must never be lost
        Journal journal = Journal.open(disk, Model.options().withBudgetBytes(4 * 4096));
        journal.create(Model.replica(2));
        journal.destroy(LAGGING, new ReplicaId(500));
        journal.quarantine(LAGGING, new ReplicaId(600), "damaged");
        journal.create(Model.replica(1, 700));
        journal.append(LAGGING, new HardState(3, null, 0), List.of());
        journal.commit();
        flipRecords(JournalRecord.ReplicasGone.class);
        flipRecords(JournalRecord.ReplicaQuarantined.class);

        // when their segment is reclaimed
        for (int i = 1; i <= 200; i++) {
            journal.append(BUSY, null, List.of(Model.entry(1, i, "x".repeat(200))));
            journal.compact(BUSY, i, 1, Model.configuration(1));
            journal.commit();
            assertThat(journal.quarantineCorrupt().lost()).isEmpty();
            journal.commit();
        }
        journal.close();

        // then
        Journal again = Journal.open(disk, Model.options());
        assertThat(again.damages()).isEmpty();
        assertThat(again.recovered()).hasSize(2);
        assertThat(again.gone())
                .extracting(GoneReplica::replica)
                .containsExactly(new ReplicaId(500), new ReplicaId(600));
    }

    @TestFactory
    Stream<DynamicTest> damageOfAnyRecordAffectsOnlyItsReplica() {
        return IntStream.rangeClosed(1, SEEDS)
                .mapToObj(seed -> DynamicTest.dynamicTest("seed=" + seed, () -> anyRecord(seed)));
    }

    private static void anyRecord(int seed) {
        int lost = 0;
        for (int moment = 5; moment < BATCHES; moment += 4) {
            int records = new JournalRun(seed).until(moment).records().size();
            for (int record = 0; record < records; record++) {
                lost += rot(seed, moment, record);
            }
        }
        assertThat(lost).as("replicas lost while segments were reclaimed").isGreaterThan(10);
    }

    /// @return number of replicas lost while segments were reclaimed
    private static int rot(int seed, int moment, int record) {
        JournalRun run = new JournalRun(seed).until(moment);
        JournalReport.Line victim = run.records().get(record);
        String what = "seed %d, after batch %d, %s".formatted(seed, moment, victim);
        Model whole = run.model;
        run.disk.flip(victim.segment(), (int) victim.offset() + 5);
        run.until(BATCHES);

        for (LostReplica replica : run.lost) {
            assertThat(replica.group()).as(what).isEqualTo(victim.record().group());
            Model.Replica then = whole.replicas().get(replica.group());
            assertThat(then).as(what).isNotNull();
        }
        boolean wasMet = run.met && run.disk.size(victim.segment()) < 0;
        run.journal.close();
        Journal again = Journal.open(run.disk, Model.options());
        Model found = Model.of(again);
        if (wasMet) {
            assertThat(again.damages()).as(what).isEmpty();
            assertThat(found.replicas()).as(what).isEqualTo(run.model.replicas());
            assertThat(ids(found)).as(what).isEqualTo(ids(run.model));
        } else {
            run.model
                    .replicas()
                    .forEach((group, replica) -> {
                        Model.Replica now = found.replicas().get(group);
                        assertThat(now == null || now.equals(replica)).as(what).isTrue();
                    });
        }
        return run.lost.size();
    }

    /// The removed replicas without the causes of quarantines.
    private static List<String> ids(Model model) {
        return model.gone().stream()
                .map(gone -> gone.group() + " " + gone.replica() + " " + gone.end())
                .toList();
    }

    private void flip(String text) {
        for (String file : disk.list()) {
            String bytes = new String(disk.bytes(file), StandardCharsets.ISO_8859_1);
            int at = bytes.indexOf(text);
            if (at >= 0) {
                disk.flip(file, at);
            }
        }
    }

    private void flipRecords(Class<? extends JournalRecord> type) {
        JournalReport.dump(
                disk,
                line -> {
                    if (type.isInstance(line.record())) {
                        disk.flip(line.segment(), (int) line.offset() + 20);
                    }
                });
    }

    /// A journal with a small budget and random steps.
    private static final class JournalRun {
        final CrashDisk disk = new CrashDisk();
        final Journal journal = Journal.open(disk, Model.options().withBudgetBytes(4 * 4096));
        final List<LostReplica> lost = new ArrayList<>();
        final Random random;
        final RandomSteps steps;
        Model model = Model.empty();
        int batches;
        boolean met;

        JournalRun(int seed) {
            random = new Random(seed);
            steps = new RandomSteps(random);
        }

        JournalRun until(int batch) {
            for (; batches < batch; batches++) {
                for (int i = random.nextInt(10); i >= 0; i--) {
                    Model.Step step = steps.next(model);
                    step.to(journal);
                    model = model.after(step);
                }
                journal.commit();
                quarantine();
                if (random.nextInt(4) == 0) {
                    journal.idle();
                    quarantine();
                }
            }
            return this;
        }

        private void quarantine() {
            LogStore.Corruption rot = journal.quarantineCorrupt();
            met |= !rot.damages().isEmpty();
            for (LostReplica replica : rot.lost()) {
                model =
                        model.after(
                                new Model.Step.Quarantine(
                                        replica.group(), replica.replica(), replica.cause()));
            }
            lost.addAll(rot.lost());
            journal.commit();
        }

        /// Records in segments that are not the newest one.
        List<JournalReport.Line> records() {
            TreeSet<String> segments = new TreeSet<>();
            List<JournalReport.Line> lines = new ArrayList<>();
            JournalReport.dump(
                    disk,
                    line -> {
                        segments.add(line.segment());
                        lines.add(line);
                    });
            lines.removeIf(line -> line.segment().equals(segments.last()));
            return lines;
        }
    }
}
