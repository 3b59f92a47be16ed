package dev.quorate.internal.remote;

import dev.quorate.internal.effect.FairQueue;
import dev.quorate.internal.node.Scheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// Limits the calls of a procedure that one client runs on this node at a time. Its further ones
/// wait here, where their first keys take turns, so that a burst does not queue ahead of other work
/// (rule G1). Thread-safe.
final class SenderWindows {
    /// As many as can share one attempt.
    static final int RUNNING_MAX = 256;

    private final Scheduler scheduler;
    private final Executor late;
    private final long countedNanos;
    private final Map<String, Window> bySender = new HashMap<>();

    /// A call.
    interface Work {
        /// Starts it without blocking.
        CompletableFuture<?> start();
    }

    private static final class Window {
        /// When each began, the oldest first.
        final SequencedMap<Work, Long> running = new LinkedHashMap<>();

        final FairQueue<Work> waiting = new FairQueue<>();
        boolean hasTimer;
    }

    /// @param late starts the calls that have waited
    /// @param countedNanos after this time a call is taken to wait, and holds back no other
    SenderWindows(Scheduler scheduler, Executor late, long countedNanos) {
        this.late = late;
        this.countedNanos = countedNanos;
        this.scheduler = scheduler;
    }

    /// Starts a call now, on this thread, or when its key has the turn.
    void submit(String sender, String key, Work work) {
        FairQueue.Owner owner = new FairQueue.Owner(0, "", key);
        admitAfter(sender, window -> window.waiting.add(owner, work))
                .forEach(admitted -> start(sender, admitted));
    }

    private void update(String sender, Consumer<Window> change) {
        admitAfter(sender, change).forEach(work -> late.execute(() -> start(sender, work)));
    }

    private void start(String sender, Work work) {
        var _ =
                work.start()
                        .whenComplete(
                                (_, _) -> update(sender, window -> window.running.remove(work)));
    }

    private synchronized List<Work> admitAfter(String sender, Consumer<Window> change) {
        Window window = bySender.computeIfAbsent(sender, _ -> new Window());
        change.accept(window);
        long nowNanos = scheduler.nanos();
        List<Work> admitted = new ArrayList<>(1);
        while (!window.waiting.isEmpty() && hasRoom(window, nowNanos)) {
            admitted.add(window.waiting.remove());
            window.waiting.endTurn();
            window.running.put(admitted.getLast(), nowNanos);
        }
        if (!window.waiting.isEmpty() && !window.hasTimer) {
            window.hasTimer = true;
            scheduler.after(
                    window.running.firstEntry().getValue() + countedNanos - nowNanos,
                    () -> update(sender, later -> later.hasTimer = false));
        }
        if (window.running.isEmpty() && !window.hasTimer) {
            bySender.remove(sender);
        }
        return admitted;
    }

    private boolean hasRoom(Window window, long nowNanos) {

        while (window.running.size() >= RUNNING_MAX
                && nowNanos - window.running.firstEntry().getValue() >= countedNanos) {
            window.running.pollFirstEntry();
        }
        return window.running.size() < RUNNING_MAX;
    }
}
