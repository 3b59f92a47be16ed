package dev.quorate.node.call;

import dev.quorate.api.Outcome;
import dev.quorate.node.ClusterSnapshot;
import dev.quorate.node.RejectedException;
import dev.quorate.node.transaction.RunDiscarded;
import dev.quorate.node.transaction.SlotAccess;
import dev.quorate.node.transaction.TransactionJob;
import dev.quorate.types.SlotSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Takes the snapshots of a node, one at a time and with pauses. Each serves all callers that wait
/// when it has its locks. Thread-safe.
public final class SnapshotQueue {
    /// Further callers wait for the next snapshot: many bodies together would outlast the locks, in
    /// every attempt.
    private static final long SERVING_NANOS_MAX = 50_000_000;

    private final ClientNode node;

    // how many nodes take snapshots
    private volatile int nodes = 1;

    // guarded by this
    private final List<Caller<?>> waiting = new ArrayList<>();
    private boolean isBusy;
    private long nextNanos;
    private @Nullable SharedSnapshot recent;
    // the highest age that a caller has accepted
    private long keepNanos;

    /// The result of a body, or the way to it on the caller's thread.
    ///
    /// @param snapshot the caller releases it
    private record Served<R extends @Nullable Object>(
            SharedSnapshot snapshot, Supplier<R> result) {}

    /// @param deliveries complete the callers, once the run is confirmed
    private record Taken(SharedSnapshot snapshot, List<Runnable> deliveries) {}

    /// Creates the queue of a node.
    public SnapshotQueue(ClientNode node) {
        this.node = node;
        nextNanos = node.scheduler().nanos();
    }

    /// See [dev.quorate.node.TransactionClient#snapshot].
    public <R extends @Nullable Object> R run(
            Duration ageMax, Function<ClusterSnapshot, R> body, Duration deadline) {
        return run(ageMax, body, deadline, /* needsLocks= */ false);
    }

    /// Runs an action, perhaps several times, while all slots are locked for reading.
    public <R> R runLocked(Supplier<R> action, Duration deadline) {
        return run(Duration.ZERO, _ -> action.get(), deadline, /* needsLocks= */ true);
    }

    private <R extends @Nullable Object> R run(
            Duration ageMax,
            Function<ClusterSnapshot, R> body,
            Duration deadline,
            boolean needsLocks) {
        BodyScope.requireOutside();
        long endNanos = node.scheduler().nanos() + deadline.toNanos();
        SharedSnapshot old = retainRecent(ageMax.toNanos());
        do {
            Caller<R> caller = new Caller<>(body, endNanos, needsLocks);
            if (old == null) {
                enqueue(caller);
            } else {
                caller.served.complete(new Served<R>(old, caller.afterLocks(old)));
            }
            old = null;
            try {
                return node.await(caller.served, node.until(endNanos), SnapshotQueue::timeout)
                        .result()
                        .get();
            } catch (InactiveVersion version) {
                version.await(node, endNanos);
            } catch (RunDiscarded _) {
                // a view was lost, or the recent snapshot lacks a reply
            } finally {
                var _ = caller.served.thenAccept(served -> served.snapshot().release());
            }
        } while (node.scheduler().nanos() - endNanos < 0);
        throw timeout();
    }

    private static RejectedException timeout() {
        return BodyScope.rejection(
                Outcome.Code.TIMEOUT,
                "no snapshot within the deadline: it needs every group, and snapshots get a tenth"
                        + " of the time; accept a recent one, or raise the deadline");
    }

    private synchronized @Nullable SharedSnapshot retainRecent(long ageNanosMax) {
        keepNanos = Math.max(keepNanos, ageNanosMax);
        return recent != null && node.scheduler().nanos() - recent.takenNanos() < ageNanosMax
                ? recent.retain()
                : null;
    }

    private synchronized void enqueue(Caller<?> caller) {
        waiting.add(caller);
        if (!isBusy) {
            planNext();
        }
    }

    private synchronized List<Caller<?>> callers() {
        waiting.removeIf(caller -> caller.served.isDone());
        return List.copyOf(waiting);
    }

    private synchronized void planNext() {
        isBusy = !callers().isEmpty();
        if (isBusy) {
            node.scheduler().after(Math.max(0, nextNanos - node.scheduler().nanos()), this::begin);
        }
    }

    private void begin() {
        List<Caller<?>> first = callers();
        if (first.isEmpty()) {
            planNext();
            return;
        }
        Duration limit =
                Collections.max(first.stream().map(caller -> node.until(caller.endNanos)).toList());
        SnapshotPace pace = new SnapshotPace(node.scheduler().nanos());
        TransactionJob<KeyWorkspace, Taken> job =
                new TransactionJob<>(
                        TransactionJob.Mode.SNAPSHOT,
                        0,
                        SlotSet.ALL,
                        List.of(),
                        KeyWorkspace::new,
                        run -> take(run.access(), pace),
                        limit);
        var _ =
                node.runner()
                        .run(job)
                        .whenComplete((taken, failure) -> {
                            if (failure == null) {
                                deliver(taken);
                            } else {
                                first.forEach(
                                        caller -> caller.served.completeExceptionally(failure));
                            }
                            pause(pace);
                        });
    }

    /// Runs under the locks. The views of a run that is discarded expire.
    private Taken take(SlotAccess locked, SnapshotPace pace) {
        long sinceNanos = node.scheduler().nanos();
        try {
            SharedSnapshot snapshot = new SharedSnapshot(node, locked);
            snapshot.announce(count -> nodes = count);
            long servingNanos = node.scheduler().nanos();
            List<Runnable> deliveries = new ArrayList<>();
            for (Caller<?> caller : callers()) {
                if (deliveries.isEmpty()
                        || node.scheduler().nanos() - servingNanos < SERVING_NANOS_MAX) {
                    deliveries.add(caller.serve(snapshot, locked));
                }
            }
            return new Taken(snapshot, deliveries);
        } finally {
            pace.ran(node.scheduler().nanos() - sinceNanos);
        }
    }

    private synchronized void deliver(Taken taken) {
        SharedSnapshot snapshot = taken.snapshot();
        snapshot.keepOpen();
        if (recent != null) {
            recent.release();
        }
        recent = snapshot;
        taken.deliveries().forEach(Runnable::run);
        long takenNanos = snapshot.takenNanos();
        node.scheduler().after(keepNanos, () -> forget(takenNanos));
    }

    private synchronized void forget(long takenNanos) {
        if (recent != null && recent.takenNanos() == takenNanos) {
            recent.release();
            recent = null;
        }
    }

    private synchronized void pause(SnapshotPace pace) {
        nextNanos = pace.nextNanos(node.scheduler().nanos(), nodes);
        planNext();
    }

    private final class Caller<R extends @Nullable Object> {
        private final Function<ClusterSnapshot, R> body;
        private final long endNanos;
        private final boolean needsLocks;
        private final CompletableFuture<Served<R>> served = new CompletableFuture<>();

        Caller(Function<ClusterSnapshot, R> body, long endNanos, boolean needsLocks) {
            this.needsLocks = needsLocks;
            this.body = body;
            this.endNanos = endNanos;
        }

        Runnable serve(SharedSnapshot snapshot, SlotAccess locked) {
            Supplier<R> result =
                    snapshot.hasViews() && !needsLocks
                            ? afterLocks(snapshot)
                            : underLocks(snapshot, locked);
            return () -> {
                if (!served.complete(new Served<R>(snapshot.retain(), result))) {
                    snapshot.release();
                }
            };
        }

        Supplier<R> afterLocks(SharedSnapshot snapshot) {
            return () ->
                    new OpenSnapshot(
                                    node,
                                    (slots, query) -> snapshot.read(slots, query, endNanos),
                                    snapshot::viewsId,
                                    snapshot.owners())
                            .run(body);
        }

        private Supplier<R> underLocks(SharedSnapshot snapshot, SlotAccess locked) {
            try {
                R result =
                        new OpenSnapshot(
                                        node,
                                        (slots, query) -> snapshot.readLocked(locked, slots, query),
                                        () -> 0,
                                        snapshot.owners())
                                .run(body);
                return () -> result;
            } catch (RunDiscarded lost) {
                throw lost;
            } catch (RuntimeException | Error failure) {
                return () -> {
                    throw failure;
                };
            }
        }
    }
}
