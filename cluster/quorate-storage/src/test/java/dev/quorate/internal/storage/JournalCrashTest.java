package dev.quorate.internal.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/// Random journals with crashes at any operation, compared with a model: committed records exist,
/// and of the uncommitted ones a prefix may exist.
///
/// Checks rule R5.
@Tag("full")
@Tag("always")
class JournalCrashTest {
    private static final int RESTARTS = 12;

    private final CrashDisk disk = new CrashDisk();
    private Model committed = Model.empty();
    private final List<Model> possible = new ArrayList<>();

    @TestFactory
    Stream<DynamicTest> committedRecordsSurviveAndOthersFormAPrefix() {
        long first = Long.getLong("storage.seed", 1);
        long count = Long.getLong("storage.seed") != null ? 1 : Long.getLong("storage.seeds", 250);
        return LongStream.range(first, first + count)
                .mapToObj(seed ->
                        DynamicTest.dynamicTest(
                                "storage.seed=" + seed, () -> new JournalCrashTest().run(seed)));
    }

    private void run(long seed) {
        Random random = new Random(seed);
        RandomSteps steps = new RandomSteps(random);
        JournalOptions options =
                Model.options()
                        .withSparesKept(1 + random.nextInt(3))
                        .withBudgetBytes(4096L * (20 + random.nextInt(40)));
        possible.add(committed);
        for (int restart = 0; restart < RESTARTS; restart++) {
            disk.operationsUntilCrash = random.nextInt(restart == 0 ? 300 : 120);
            if (restart > 0 && random.nextInt(5) == 0) {
                disk.fill();
            }
            try (Journal journal = Journal.open(disk, options)) {
                disk.capacityBytes = Long.MAX_VALUE;
                Model found = Model.of(journal);
                assertThat(possible).as("seed %d, restart %d", seed, restart).contains(found);
                committed = found;
                possible.clear();
                possible.add(committed);
                write(journal, random, steps);
            } catch (CrashDisk.Crash _) {
                // the injected crash
            } catch (Disk.DiskFull _) {
                assertThat(disk.hasSegment()).as("seed %d, restart %d", seed, restart).isFalse();
            }
            disk.capacityBytes = Long.MAX_VALUE;
            if (random.nextInt(4) == 0) {
                disk.killProcess();
            } else {
                disk.losePower(random);
            }
        }
        Journal last = Journal.open(disk, options);
        assertThat(possible).as("seed %d, after the last restart", seed).contains(Model.of(last));
    }

    private void write(Journal journal, Random random, RandomSteps steps) {
        for (int batch = 0; batch < 60; batch++) {
            Model next = committed;
            possible.clear();
            possible.add(next);
            for (int i = random.nextInt(12); i >= 0; i--) {
                Model.Step step = steps.next(next);
                step.to(journal);
                next = next.after(step);
                possible.add(next);
            }
            journal.commit();
            committed = next;
            possible.clear();
            possible.add(next);
            if (random.nextInt(4) == 0) {
                journal.idle();
            }
        }
    }
}
