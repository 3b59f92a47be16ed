package dev.quorate.internal.admin.events;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class EventLogTest {
    private final BlockingQueue<Save> saves = new LinkedBlockingQueue<>();

    @TempDir private Path directory;

    /// A save that ends when the test completes its result: false for a full disk.
    private record Save(List<ClusterEvent> events, CompletableFuture<Boolean> result) {}

    private final class SteppedStorage implements EventLog.Storage {
        @Override
        public List<ClusterEvent> load() {
            return List.of();
        }

        @Override
        public void save(List<ClusterEvent> events) throws IOException {
            Save save = new Save(events, new CompletableFuture<>());
            saves.add(save);
            if (!save.result().join()) {
                throw new IOException("No space left on device");
            }
        }
    }

    private static List<ClusterEvent> events(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(i ->
                        new ClusterEvent(
                                Instant.EPOCH.toString(),
                                "election",
                                "g" + i,
                                "two\nlines, \"é\"",
                                List.of(1L)))
                .toList();
    }

    @Test
    void aDiskThatHangsHoldsUpNeitherEventsNorTheStop() throws InterruptedException {
        EventLog log = EventLog.open(new SteppedStorage(), Duration.ZERO);
        log.add(events(0, 1));
        Save hanging = saves.take();

        log.add(events(1, 1_500));
        assertThat(log.latest(Integer.MAX_VALUE)).isEqualTo(events(500, 1_500));
        log.close();

        hanging.result().complete(true);
        saves.take().result().complete(true);
    }

    @Test
    void aFailedSaveIsRepeated() throws InterruptedException {
        try (EventLog log = EventLog.open(new SteppedStorage(), Duration.ZERO)) {
            log.add(events(0, 2));
            saves.take().result().complete(false);

            Save again = saves.take();
            assertThat(again.events()).isEqualTo(events(0, 2));
            again.result().complete(true);
        }
        saves.take().result().complete(true);
    }

    @Test
    void aStartReadsTheSavedEventsWithoutDamagedLines() throws IOException {
        EventFile file = new EventFile(directory.resolve("events"));
        assertThat(file.load()).isEmpty();
        file.save(events(0, 3));
        Files.writeString(
                file.file(), "{}\nnull\n{\"time\":\"x\n" + Files.readString(file.file()) + "\0\0");

        assertThat(file.load()).isEqualTo(events(0, 3));
        assertThat(directory.resolve("events.new")).doesNotExist();
    }

    @Test
    void aLongTextIsCutBetweenCharacters() {
        assertThat(ClusterEvent.shortened("😀".repeat(300))).isEqualTo("😀".repeat(199) + "…");
    }
}
