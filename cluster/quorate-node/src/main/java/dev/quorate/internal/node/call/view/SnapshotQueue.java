package dev.quorate.internal.node.call.view;

import dev.quorate.api.Outcome;
import dev.quorate.internal.node.call.BodyScope;
import dev.quorate.internal.node.call.ClientNode;
import dev.quorate.internal.node.call.InactiveVersion;
import dev.quorate.internal.node.call.body.KeyWorkspace;
import dev.quorate.internal.node.transaction.RunDiscarded;
import dev.quorate.internal.node.transaction.SlotAccess;
import dev.quorate.internal.node.transaction.TransactionJob;
import dev.quorate.node.ClusterSnapshot;
import dev.quorate.node.RejectedException;
import dev.quorate.types.SlotSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Takes the snapshots of a node, one at a time and with pauses. Each serves all callers that wait
/// when it has its locks. A slow body moves to a queue of its own, together with later calls of the
/// same code, so that other callers wait neither for its retries nor for its pause (ADR 45).
/// Thread-safe.
public final class SnapshotQueue {
    /// Further callers wait for the next snapshot: many bodies together would outlast the locks, in
    /// every attempt.
    private static final long SERVING_NANOS_MAX = 50_000_000;

    /// A body that holds the locks for this long is slow.
    private static final long SLOW_NANOS = 200_000_000;

    /// Longest pause for quick bodies: it can only result from faults or from many nodes.
    private static final long SHARED_PAUSE_NANOS_MAX = 5_000_000_000L;

    private static final String PLACE = "a snapshot body";

    private final ClientNode node;

    // how many nodes take snapshots
    private volatile int nodes = 1;

    // guarded by this
    private final List<Caller<?>> waiting = new ArrayList<>();
    private final Schedule shared = new Schedule();
    private final Map<Class<?>, Schedule> slowBodies = new HashMap<>();
    private @Nullable SharedSnapshot recent;
    // the highest age that a caller has accepted
    private long keepNanos;

    /// When the next snapshot for some of the callers may begin.
    private static final class Schedule {
        boolean isBusy;
        long nextNanos;
    }

    /// One snapshot over all its runs. Guarded by the queue.
    private static final class Taking {
        final SnapshotPace pace;
        final SlotSet slots;
        Schedule schedule;
        boolean hasEnded;

        Taking(Schedule schedule, SlotSet slots, long nowNanos) {
            this.slots = slots;
            this.schedule = schedule;
            pace = new SnapshotPace(nowNanos);
        }
    }

    /// The result of a body, or the way to it on the caller's thread.
    ///
    /// @param snapshot the caller releases it
    private record Served<R extends @Nullable Object>(
            SharedSnapshot snapshot, Supplier<R> result) {}

    /// @param deliveries complete the callers, once the run is confirmed
    private record Taken(SharedSnapshot snapshot, Map<Caller<?>, Runnable> deliveries) {}

    /// Creates the queue of a node.
    public SnapshotQueue(ClientNode node) {
        this.node = node;
        shared.nextNanos = node.scheduler().nanos();
    }

    /// See [dev.quorate.node.TransactionClient#snapshot].
    public <R extends @Nullable Object> R run(
            Duration ageMax, Function<ClusterSnapshot, R> body, Duration deadline) {
        return run(SlotSet.ALL, ageMax, body, deadline, /* needsLocks= */ false);
    }

    /// Runs an action, perhaps several times, while whole vShards are locked for reading.
    public <R> R runLocked(SlotSet slots, Supplier<R> action, Duration deadline) {
        return run(slots, Duration.ZERO, _ -> action.get(), deadline, /* needsLocks= */ true);
    }

    private <R extends @Nullable Object> R run(
            SlotSet slots,
            Duration ageMax,
            Function<ClusterSnapshot, R> body,
            Duration deadline,
            boolean needsLocks) {
        BodyScope.requireOutside();
        long endNanos = node.scheduler().nanos() + deadline.toNanos();
        SharedSnapshot old = retainRecent(ageMax.toNanos());
        RecordedReads reads = new RecordedReads();
        if (needsLocks) {
            reads.giveUp();
        }
        do {
            Caller<R> caller = new Caller<>(slots, body, endNanos, needsLocks, reads);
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
                // a view was lost, or the snapshot lacks a reply
                if (caller.isPrefetched) {
                    reads.giveUp();
                }
            } catch (Throwable failure) {
                node.bodyFailed(PLACE, failure);
                throw failure;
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
        Schedule schedule = scheduleOf(caller);
        if (!schedule.equals(shared) && schedule.nextNanos - caller.endNanos >= 0) {
            throw BodyScope.rejection(
                    Outcome.Code.TIMEOUT,
                    "no snapshot within the deadline: this body was slow, and pauses for another %d ms; compute outside of it, or raise the deadline"
                            .formatted(node.until(schedule.nextNanos).toMillis()));
        }
        waiting.add(caller);
        if (!schedule.isBusy) {
            planNext(schedule);
        }
    }

    private synchronized Schedule scheduleOf(Caller<?> caller) {
        return slowBodies.getOrDefault(caller.body.getClass(), shared);
    }

    private synchronized boolean serves(Taking taking, Caller<?> caller) {
        return !taking.hasEnded && scheduleOf(caller).equals(taking.schedule);
    }

    private synchronized List<Caller<?>> callers(Schedule schedule) {
        waiting.removeIf(caller -> caller.served.isDone());
        return waiting.stream().filter(caller -> scheduleOf(caller).equals(schedule)).toList();
    }

    private synchronized List<Caller<?>> callers(Taking taking) {
        return callers(taking.schedule).stream()
                .filter(caller -> taking.slots.containsAll(caller.slots))
                .toList();
    }

    /// The schedule of a slow body is busy until it has paused and has no caller.
    private synchronized void planNext(Schedule schedule) {
        schedule.isBusy = !schedule.equals(shared) || !callers(schedule).isEmpty();
        if (schedule.isBusy) {
            node.scheduler()
                    .after(
                            Math.max(0, schedule.nextNanos - node.scheduler().nanos()),
                            () -> begin(schedule));
        }
    }

    private void begin(Schedule schedule) {
        List<Caller<?>> first;
        synchronized (this) {
            first = callers(schedule);
            if (first.isEmpty()) {
                schedule.isBusy = false;
                slowBodies.values().remove(schedule);
                return;
            }
        }
        Duration limit =
                Collections.max(first.stream().map(caller -> node.until(caller.endNanos)).toList());
        SlotSet slots =
                first.stream().map(caller -> caller.slots).reduce(SlotSet.NONE, SlotSet::union);
        Taking taking = new Taking(schedule, slots, node.scheduler().nanos());
        TransactionJob<KeyWorkspace, Taken> job =
                new TransactionJob<>(
                        TransactionJob.Mode.SNAPSHOT,
                        slots.first(),
                        slots,
                        List.of(),
                        KeyWorkspace::new,
                        run -> take(run.access(), taking),
                        limit);
        var _ =
                node.runner()
                        .run(job)
                        .whenComplete((taken, failure) -> {
                            if (failure == null) {
                                deliver(taking, taken);
                            } else {
                                first.stream()
                                        .filter(caller -> serves(taking, caller))
                                        .forEach(caller ->
                                                caller.served.completeExceptionally(failure));
                            }
                            pause(taking);
                        });
    }

    /// Runs under the locks. The views of a run that is discarded expire.
    private Taken take(SlotAccess locked, Taking taking) {
        long sinceNanos = node.scheduler().nanos();
        AtomicReference<@Nullable Caller<?>> running = new AtomicReference<>();
        try {
            SharedSnapshot snapshot = new SharedSnapshot(node, locked, taking.slots);
            snapshot.announce(count -> nodes = count);
            long servingNanos = node.scheduler().nanos();
            node.scheduler().after(SLOW_NANOS, () -> separate(taking, running.get()));
            Map<Caller<?>, Runnable> deliveries = new LinkedHashMap<>();
            for (Caller<?> caller : callers(taking)) {
                if (deliveries.isEmpty()
                        || node.scheduler().nanos() - servingNanos < SERVING_NANOS_MAX) {
                    running.set(caller);
                    deliveries.put(caller, caller.serve(snapshot, locked));
                }
            }
            return new Taken(snapshot, deliveries);
        } finally {
            running.set(null);
            taking.pace.ran(node.scheduler().nanos() - sinceNanos);
        }
    }

    /// Leaves a snapshot to the body that still runs, if there is one. The other callers get a new
    /// snapshot.
    private synchronized void separate(Taking taking, @Nullable Caller<?> slow) {
        if (slow != null && taking.schedule.equals(shared) && serves(taking, slow)) {
            taking.schedule = new Schedule();
            taking.schedule.isBusy = true;
            taking.schedule.nextNanos = node.scheduler().nanos();
            slowBodies.put(slow.body.getClass(), taking.schedule);
            planNext(shared);
        }
    }

    private synchronized void deliver(Taking taking, Taken taken) {
        SharedSnapshot snapshot = taken.snapshot();
        taken.deliveries()
                .forEach((caller, delivery) -> {
                    if (serves(taking, caller)) {
                        delivery.run();
                    }
                });
        if (taking.slots.equals(SlotSet.ALL)) {
            keep(snapshot);
        }
    }

    private synchronized void keep(SharedSnapshot snapshot) {
        snapshot.keepOpen();
        if (recent != null) {
            recent.release();
        }
        recent = snapshot;
        long takenNanos = snapshot.takenNanos();
        node.scheduler().after(keepNanos, () -> forget(takenNanos));
    }

    private synchronized void forget(long takenNanos) {
        if (recent != null && recent.takenNanos() == takenNanos) {
            recent.release();
            recent = null;
        }
    }

    private synchronized void pause(Taking taking) {
        long now = node.scheduler().nanos();
        long pauseNanos = taking.pace.nextNanos(now, nodes) - now;
        Schedule schedule = taking.schedule;
        schedule.nextNanos =
                now
                        + (schedule.equals(shared)
                                ? Math.min(pauseNanos, SHARED_PAUSE_NANOS_MAX)
                                : pauseNanos);
        taking.hasEnded = true;
        planNext(schedule);
    }

    private final class Caller<R extends @Nullable Object> {
        private final SlotSet slots;
        private final Function<ClusterSnapshot, R> body;
        private final long endNanos;
        private final boolean needsLocks;
        private final CompletableFuture<Served<R>> served = new CompletableFuture<>();
        private final RecordedReads reads;
        private volatile boolean isPrefetched;

        Caller(
                SlotSet slots,
                Function<ClusterSnapshot, R> body,
                long endNanos,
                boolean needsLocks,
                RecordedReads reads) {
            this.slots = slots;
            this.reads = reads;
            this.needsLocks = needsLocks;
            this.body = body;
            this.endNanos = endNanos;
        }

        Runnable serve(SharedSnapshot snapshot, SlotAccess locked) {
            isPrefetched = reads.prefetch(snapshot, locked);
            Supplier<R> result =
                    isPrefetched || (snapshot.hasViews() && !needsLocks)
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
                                    (asked, query) -> snapshot.read(asked, query, endNanos),
                                    snapshot::viewsId,
                                    snapshot.owners())
                            .run(body);
        }

        private R runAndRecord(SharedSnapshot snapshot, SlotAccess locked) {
            long sinceNanos = node.scheduler().nanos();
            reads.begin();
            R result =
                    new OpenSnapshot(
                                    node,
                                    (asked, query) -> {
                                        reads.add(asked, query);
                                        return snapshot.readLocked(locked, asked, query);
                                    },
                                    () -> {
                                        reads.giveUp(); // its queries go to the locked groups
                                        return 0;
                                    },
                                    snapshot.owners())
                            .run(body);
            reads.ran(node.scheduler().nanos() - sinceNanos);
            return result;
        }

        private Supplier<R> underLocks(SharedSnapshot snapshot, SlotAccess locked) {
            return node.code()
                    .<Supplier<R>>call(
                            PLACE,
                            () -> {
                                R result = runAndRecord(snapshot, locked);
                                return () -> result;
                            },
                            failure -> {
                                if (failure instanceof RunDiscarded lost) {
                                    throw lost;
                                }
                                return () -> {
                                    throw ClientNode.rethrow(failure);
                                };
                            });
        }
    }
}
