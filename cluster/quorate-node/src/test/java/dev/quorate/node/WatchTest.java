package dev.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.internal.service.ChangeReport;
import dev.quorate.node.Watch.Replica;
import dev.quorate.service.Change;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// Which replicas a watch asks, and when it ends.
class WatchTest {
    /// Answers requests in order with prepared reports.
    private static final class Script implements Watch.Source {
        private final Queue<ChangeReport> reports;
        private final List<String> asked = new ArrayList<>();
        private long group = 1;
        private long epoch = 4;

        Script(ChangeReport... reports) {
            this.reports = new ArrayDeque<>(List.of(reports));
        }

        @Override
        public long epoch() {
            return epoch;
        }

        @Override
        public CompletableFuture<Outcome> after(long index, Replica replica) {
            asked.add(index + " " + replica);
            ChangeReport next = reports.remove();
            // an index that goes back belongs to another log
            group = next instanceof ChangeReport.Changes(_, long upTo) && upTo < index ? 2 : 1;
            return CompletableFuture.completedFuture(
                    new Outcome.Applied(
                            new GroupId(group),
                            new LogPosition(1, 9),
                            9,
                            Outcome.Served.BOUNDED,
                            next.encode()));
        }

        @Override
        public boolean isOpen() {
            return true;
        }
    }

    @Test
    void aWatchEndsWhenItsKeyMovesToAnotherGroup() {
        Script script =
                new Script(
                        new ChangeReport.Changes(List.of(), 7),
                        new ChangeReport.Changes(List.of(), 3));

        try (Watch watch = Watch.start(script, 5, _ -> {})) {
            assertThat(watch.ended())
                    .failsWithin(Duration.ofMinutes(1))
                    .withThrowableThat()
                    .withCauseInstanceOf(CompactedException.class);
        }
    }

    @Test
    void aWatchDoesNotMissWhatHappenedBeforeItsKeyCameBack() {
        Change change = new Change(6, 1, Bytes.utf8("k"), Bytes.utf8("v"));
        Script script =
                new Script(
                        new ChangeReport.Changes(List.of(change), 6),
                        new ChangeReport.Changes(List.of(), 9));

        try (Watch watch = Watch.start(script, new Watch.Position(4, 5), _ -> script.epoch = 12)) {
            assertThat(watch.ended())
                    .failsWithin(Duration.ofMinutes(1))
                    .withThrowableThat()
                    .withCauseInstanceOf(CompactedException.class)
                    .withMessageContaining("has moved to another group");
            assertThat(watch.position()).isEqualTo(new Watch.Position(4, 6));
        }
        assertThat(script.asked).containsExactly("5 ANY");
    }

    @Test
    void aStoredPositionIsRefusedAfterTheKeyHasMoved() {
        Script script = new Script();

        try (Watch watch = Watch.start(script, new Watch.Position(3, 5), _ -> {})) {
            assertThat(watch.ended())
                    .failsWithin(Duration.ofMinutes(1))
                    .withThrowableThat()
                    .withMessageContaining("has moved to another group");
        }
        assertThat(script.asked).isEmpty();
    }

    @Test
    void theLeaderIsAskedBeforeAWatchEndsAsCompacted() {
        Change change = new Change(6, 1, Bytes.utf8("k"), Bytes.utf8("v"));
        Script script =
                new Script(
                        new ChangeReport.Compacted(8),
                        new ChangeReport.Changes(List.of(change), 7),
                        new ChangeReport.Compacted(9),
                        new ChangeReport.Compacted(8));
        List<Change> seen = new ArrayList<>();

        try (Watch watch = Watch.start(script, 5, seen::add)) {
            assertThat(watch.ended())
                    .failsWithin(Duration.ofMinutes(1))
                    .withThrowableThat()
                    .withCauseInstanceOf(CompactedException.class);
        }

        assertThat(seen).containsExactly(change);
        assertThat(script.asked).containsExactly("5 ANY", "5 LEADER", "7 ANY", "7 LEADER");
    }
}
