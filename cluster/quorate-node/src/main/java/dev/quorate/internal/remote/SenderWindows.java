package dev.quorate.internal.remote;

import dev.quorate.internal.effect.FairQueue;
import dev.quorate.internal.node.Scheduler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// Limits the calls of a procedure that one client runs on this node at a time. Its further ones
/// wait here, where their keys take turns, so that a burst does not queue ahead of other work (rule
/// G1). Thread-safe.
final class SenderWindows {
    /// As many as can share one attempt.
    static final int RUNNING_MAX = 256;

    /// A key with so many calls has a backlog. A client holds back the calls that have yielded to
    /// it, so that one key leaves room in the window.
    static final int BACKLOG_MIN = 64;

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
        final SequencedMap<Call, Long> running = new LinkedHashMap<>();

        final FairQueue<Call> waiting = new FairQueue<>();

        /// The number of calls that have each key, and have not ended.
        final Map<String, Integer> calls = new HashMap<>();

        boolean hasTimer;

        void end(Call call) {
            running.remove(call);
            call.keys.forEach(key ->
                    calls.computeIfPresent(key, (_, count) -> count == 1 ? null : count - 1));
        }
    }

    private static final class Call {
        final List<String> keys;
        final Work work;

        Call(List<String> keys, Work work) {
            this.keys = keys;
            this.work = work;
        }
    }

    /// @param late starts the calls that have waited
    /// @param countedNanos after this time a call is taken to wait, and holds back no other
    SenderWindows(Scheduler scheduler, Executor late, long countedNanos) {
        this.late = late;
        this.countedNanos = countedNanos;
        this.scheduler = scheduler;
    }

    /// Starts a call now, on this thread, or when the busiest of its keys has the turn.
    ///
    /// @param yields whether it is refused if one of its keys has a backlog
    /// @return that key, if it is refused
    Optional<String> submit(String sender, List<String> keys, boolean yields, Work work) {
        List<String> refusing = new ArrayList<>(0);
        Consumer<Window> entry =
                window -> {
                    String busiest = "";
                    int most = 0;
                    for (String key : keys) {
                        int count = window.calls.getOrDefault(key, 0);
                        busiest = count > most || busiest.isEmpty() ? key : busiest;
                        most = Math.max(most, count);
                    }
                    if (yields && most >= BACKLOG_MIN) {
                        refusing.add(busiest);
                    } else {
                        keys.forEach(key -> window.calls.merge(key, 1, Integer::sum));
                        window.waiting.add(
                                new FairQueue.Owner(0, "", busiest), new Call(keys, work));
                    }
                };
        admitAfter(sender, entry).forEach(admitted -> start(sender, admitted));
        return refusing.stream().findFirst();
    }

    private void update(String sender, Consumer<Window> change) {
        admitAfter(sender, change).forEach(call -> late.execute(() -> start(sender, call)));
    }

    private void start(String sender, Call call) {
        var _ =
                call.work
                        .start()
                        .whenComplete((_, _) -> update(sender, window -> window.end(call)));
    }

    private synchronized List<Call> admitAfter(String sender, Consumer<Window> change) {
        Window window = bySender.computeIfAbsent(sender, _ -> new Window());
        change.accept(window);
        long nowNanos = scheduler.nanos();
        List<Call> admitted = new ArrayList<>(1);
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
        if (window.running.isEmpty() && window.calls.isEmpty() && !window.hasTimer) {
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
