package dev.quorate.internal.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.NotYet;
import dev.quorate.service.Change;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// A client that asks again and again gets every change once, in order, or learns what it has
/// missed.
class ChangeHistoryTest {
    @Test
    void everyClientSeesEveryChangeOnceInOrder() {
        for (int seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            ChangeHistory history = new ChangeHistory(0, 3_000);
            List<Change> all = new ArrayList<>();
            Client everything = new Client(null);
            Client one = new Client(Bytes.utf8("k1"));
            long index = 0;
            for (int step = 0; step < 400; step++) {
                if (random.nextInt(3) > 0) {
                    index += 1 + random.nextInt(2);
                    for (int i = random.nextInt(3); i >= 0; i--) {
                        Bytes key = Bytes.utf8("k" + random.nextInt(8));
                        Change change =
                                new Change(
                                        index,
                                        index,
                                        key,
                                        Bytes.wrap(new byte[random.nextInt(99)]));
                        history.add(change);
                        all.add(change);
                    }
                }
                if (random.nextInt(8) == 0) {
                    everything.ask(history, index);
                }
                if (random.nextInt(8) == 0) {
                    one.ask(history, index);
                }
                if (random.nextInt(50) == 0) {
                    history = saved(history);
                }
            }
            everything.ask(history, index);
            one.ask(history, index);
            everything.check(all, seed);
            one.check(all, seed);
        }
    }

    private static ChangeHistory saved(ChangeHistory history) {
        BytesWriter out = new BytesWriter();
        history.save(out);
        return ChangeHistory.load(new BytesReader(out.finish()), 3_000);
    }

    /// Remembers what it has seen, and which indexes it has missed.
    private static final class Client {
        private final Bytes key;
        private final List<Change> seen = new ArrayList<>();
        private final List<long[]> missed = new ArrayList<>();
        private long after;

        Client(Bytes key) {
            this.key = key;
        }

        void ask(ChangeHistory history, long applied) {
            while (true) {
                ChangeReport report;
                try {
                    report = ChangeReport.decode(history.after(after, key, applied).encode());
                } catch (NotYet _) {
                    return;
                }
                switch (report) {
                    case ChangeReport.Changes(var changes, long upTo) -> {
                        seen.addAll(changes);
                        assertThat(upTo).isGreaterThanOrEqualTo(after);
                        if (upTo == after) {
                            return;
                        }
                        after = upTo;
                    }
                    case ChangeReport.Compacted(long begins) -> {
                        missed.add(new long[] {after, begins});
                        after = begins;
                    }
                }
            }
        }

        void check(List<Change> all, int seed) {
            List<Change> expected =
                    all.stream()
                            .filter(change -> key == null || change.key().equals(key))
                            .filter(change ->
                                    missed.stream()
                                            .noneMatch(gap ->
                                                    gap[0] < change.index()
                                                            && change.index() <= gap[1]))
                            .toList();
            assertThat(seen).as("seed " + seed).isEqualTo(expected);
        }
    }
}
