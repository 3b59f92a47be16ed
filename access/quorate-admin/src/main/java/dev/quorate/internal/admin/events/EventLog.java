package dev.quorate.internal.admin.events;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The latest events of a node. They are in memory, and a thread of its own saves them, so that no
/// caller waits for the disk. Thread-safe.
final class EventLog implements AutoCloseable {
    static final int EVENTS_MAX = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(EventLog.class);
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(1);

    /// Keeps the events between starts.
    interface Storage {
        List<ClusterEvent> load() throws IOException;

        void save(List<ClusterEvent> events) throws IOException;
    }

    private final Storage storage;
    private final Duration pause;
    private final Deque<ClusterEvent> events = new ArrayDeque<>();
    private final Semaphore changes = new Semaphore(0);
    private final CountDownLatch closed = new CountDownLatch(1);
    private final CountDownLatch ended = new CountDownLatch(1);

    private EventLog(Storage storage, Duration pause) {
        this.storage = storage;
        this.pause = pause;
    }

    /// Loads the events, and starts the thread.
    ///
    /// @param pause between two saves, and before a failed one is repeated
    static EventLog open(Storage storage, Duration pause) {
        EventLog log = new EventLog(storage, pause);
        try {
            log.add(storage.load());
        } catch (IOException failure) {
            LOG.warn(
                    "Earlier events were not read, so the list begins empty: {}",
                    failure.toString());
        }
        // not a virtual thread: an fsync that hangs would hold its carrier
        Thread.ofPlatform().daemon().name("quorate-events-file").start(log::saveChanges);
        return log;
    }

    synchronized void add(List<ClusterEvent> added) {
        if (added.isEmpty()) {
            return;
        }
        events.addAll(added);
        while (events.size() > EVENTS_MAX) {
            events.removeFirst();
        }
        changes.release();
    }

    /// The latest events, oldest first.
    synchronized List<ClusterEvent> latest(int count) {
        return events.stream().skip(Math.max(0, events.size() - count)).toList();
    }

    private void saveChanges() {
        try {
            boolean isSaved = true;
            boolean isLast = false;
            while (!isLast) {
                if (isSaved) {
                    changes.acquire();
                }
                changes.drainPermits();
                isLast = closed.getCount() == 0;
                isSaved = save(isSaved);
                var _ = closed.await(pause.toNanos(), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            ended.countDown();
        }
    }

    private boolean save(boolean logsFailure) {
        try {
            storage.save(latest(EVENTS_MAX));
            return true;
        } catch (IOException failure) {
            if (logsFailure) {
                LOG.warn(
                        "Events were not saved, and stay in memory until the disk takes them: {}",
                        failure.toString());
            }
            return false;
        }
    }

    /// Saves the last events, but waits for that for a second at most.
    @Override
    public void close() {
        closed.countDown();
        changes.release();
        try {
            var _ = ended.await(CLOSE_WAIT.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
