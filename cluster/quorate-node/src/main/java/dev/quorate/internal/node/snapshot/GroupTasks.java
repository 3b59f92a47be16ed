package dev.quorate.internal.node.snapshot;

import dev.quorate.types.GroupId;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs long tasks for groups on virtual threads: tasks of one group in order, one at a time;
/// different groups in parallel. Thread-safe.
final class GroupTasks implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GroupTasks.class);

    private final ExecutorService threads;

    /// Tasks queued behind the running one, by group; an idle group has no entry.
    private final Map<GroupId, Queue<Runnable>> waiting = new HashMap<>();

    GroupTasks(String name) {
        threads = Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name(name, 0).factory());
    }

    /// Queues a task for a group. Does not block.
    void add(GroupId group, Runnable task) {
        synchronized (waiting) {
            Queue<Runnable> behind = waiting.get(group);
            if (behind != null) {
                behind.add(task);
                return;
            }
            waiting.put(group, new ArrayDeque<>());
        }
        threads.execute(() -> run(group, task));
    }

    private void run(GroupId group, Runnable first) {
        for (Runnable task = first; task != null; task = next(group)) {
            try {
                task.run();
            } catch (RuntimeException failure) {
                LOG.warn("Snapshot task of {} failed", group, failure);
            }
        }
    }

    private @Nullable Runnable next(GroupId group) {
        synchronized (waiting) {
            Queue<Runnable> behind = waiting.get(group);
            Runnable next = behind == null ? null : behind.poll();
            if (next == null) {
                waiting.remove(group);
            }
            return next;
        }
    }

    /// Waits for all tasks; none may be added afterwards.
    @Override
    public void close() {
        threads.close();
    }
}
