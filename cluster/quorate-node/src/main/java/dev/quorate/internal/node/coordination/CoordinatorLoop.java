package dev.quorate.internal.node.coordination;

import dev.quorate.api.Outcome;
import dev.quorate.internal.coordination.CallResult;
import dev.quorate.internal.coordination.CoordinationCall;
import dev.quorate.internal.coordination.CoordinationEffect;
import dev.quorate.internal.coordination.Coordinator;
import dev.quorate.internal.metadata.NodeBoot;
import dev.quorate.internal.node.identity.GroupZero;
import dev.quorate.internal.types.Moment;
import dev.quorate.metadata.MetadataView;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs a node's [Coordinator]; not for applications. Callers step it under a lock. A platform
/// thread advances it and sends its proposals; that thread runs no code of the application, and
/// exists only while there is work. Thread-safe.
public final class CoordinatorLoop {
    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorLoop.class);
    private static final long YIELD_NANOS = 100_000;
    private static final long IDLE_NANOS = 5_000_000_000L;

    /// Longest wait during work: timers do not notice a jump of the wall clock.
    private static final long WAIT_NANOS_MAX = 250_000_000;

    /// A [GroupZero] whose clients share one loop.
    public interface Owner {
        /// The loop of this start of the node.
        CoordinatorLoop coordinator(NodeBoot self);
    }

    private record Reply(long attempt, Outcome outcome) {}

    private final GroupZero zero;
    private final Semaphore signal = new Semaphore(0);
    private final Queue<Reply> replies = new ConcurrentLinkedQueue<>();
    private final Queue<HoldingEvent> losses = new ConcurrentLinkedQueue<>();
    private volatile boolean isBusy;
    private volatile boolean wantsLock;
    private volatile String stopped = "";

    // guards the fields below
    private final ReentrantLock lock = new ReentrantLock();
    private final Coordinator coordinator;
    private final Map<Long, CallHandle> handles = new HashMap<>();
    private final List<CoordinationEffect.Propose> proposals = new ArrayList<>();
    private boolean hasThread;
    private long lastId;

    /// Used by [dev.quorate.node.Quorate].
    public CoordinatorLoop(GroupZero zero, NodeBoot self) {
        this.zero = zero;
        coordinator = new Coordinator(self, now(), new SecureRandom(), this::execute);
    }

    /// Reports a new view; does not block.
    public void viewChanged() {
        if (isBusy) {
            signal.release();
        }
    }

    /// Ends all calls and holdings, and refuses later ones.
    public void stop(String why) {
        stopped = why;
        run(machine -> machine.stop(why));
        signal.release();
        deliverLosses();
    }

    /// Why the loop has stopped; empty while it runs.
    public String whyStopped() {
        return stopped;
    }

    public CallHandle start(CoordinationCall call, Duration limit) {
        Objects.requireNonNull(limit, "limit");
        return step(machine -> {
            CallHandle handle = new CallHandle(this, ++lastId, call);
            handles.put(handle.id, handle);
            machine.start(handle.id, call, limit);
            return handle;
        });
    }

    /// Begins a call that creates no holding, without blocking the caller.
    public CompletableFuture<CallResult> submit(CoordinationCall call, Duration limit) {
        return CompletableFuture.supplyAsync(
                () -> start(call, limit).await(), Thread::startVirtualThread);
    }

    void cancel(long id) {
        run(machine -> machine.cancel(id, "the calling thread was interrupted"));
    }

    private void run(Consumer<Coordinator> action) {
        boolean _ =
                step(machine -> {
                    action.accept(machine);
                    return true;
                });
    }

    /// Steps the coordinator in the caller's thread, and wakes the loop if that has moved its
    /// timer.
    public <T> T step(Function<Coordinator, T> action) {
        while (wantsLock) {
            LockSupport.parkNanos(YIELD_NANOS); // busy callers must not keep the loop from renewing
        }
        lock.lock();
        try {
            observe();
            long beforeNanos = coordinator.waitNanos();
            T result = action.apply(coordinator);
            if (coordinator.waitNanos() < beforeNanos && stopped.isEmpty()) {
                signal.release();
                if (!hasThread) {
                    Thread.ofPlatform()
                            .daemon()
                            .name("quorate-coordination")
                            .inheritInheritableThreadLocals(false)
                            .start(this::loop);
                    hasThread = true;
                }
            }
            return result;
        } finally {
            lock.unlock();
        }
    }

    private void observe() {
        // the view first: its log time must not be later than the clocks
        MetadataView view = zero.view();
        coordinator.observe(now(), zero.nowMicros(), zero.latestMicros(), view);
    }

    private static Moment now() {
        return new Moment(System.nanoTime(), System.currentTimeMillis() * 1_000);
    }

    private void execute(CoordinationEffect effect) {
        switch (effect) {
            case CoordinationEffect.Propose propose -> proposals.add(propose);
            case CoordinationEffect.Finished(long id, CallResult result) -> {
                CallHandle handle = Objects.requireNonNull(handles.get(id));
                if (!(handle.createsHolding && result instanceof CallResult.Done)) {
                    handles.remove(id);
                }
                handle.result.complete(result);
            }
            case CoordinationEffect.Draining(long id) ->
                    Objects.requireNonNull(handles.get(id)).draining.fire();
            case CoordinationEffect.Lost(long id) -> {
                HoldingEvent lost = Objects.requireNonNull(handles.remove(id)).lost;
                if (lost.fire()) {
                    losses.add(lost);
                }
            }
        }
    }

    private void loop() {
        try {
            boolean wasSignalled = true;
            for (long nanos = turn(wasSignalled); nanos >= 0; nanos = turn(wasSignalled)) {
                wasSignalled = signal.tryAcquire(nanos, TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException | RuntimeException | Error failure) {
            LOG.error("Coordination failed on this node; its locks and leases are lost", failure);
            stop("coordination has failed on this node (" + failure + "); restart the node");
        }
    }

    /// @return the time until the next turn; negative if the thread ends
    private long turn(boolean wasSignalled) {
        lockBeforeCallers();
        List<CoordinationEffect.Propose> due;
        long nanos;
        try {
            signal.drainPermits();
            isBusy = true;
            observe();
            for (Reply reply = replies.poll(); reply != null; reply = replies.poll()) {
                coordinator.replied(reply.attempt, reply.outcome);
            }
            coordinator.advance();
            due = List.copyOf(proposals);
            proposals.clear();
            isBusy = coordinator.waitNanos() != Long.MAX_VALUE;
            hasThread = isBusy || (wasSignalled && stopped.isEmpty());
            nanos =
                    isBusy
                            ? Math.min(coordinator.waitNanos(), WAIT_NANOS_MAX)
                            : hasThread ? IDLE_NANOS : -1;
        } finally {
            lock.unlock();
        }
        deliverLosses(); // the proposals may let successors begin
        due.forEach(this::send);
        return nanos;
    }

    /// Does not queue for the lock: virtual threads in that queue may be waiting for a CPU.
    private void lockBeforeCallers() {
        wantsLock = true;
        while (!lock.tryLock()) {
            LockSupport.parkNanos(YIELD_NANOS);
        }
        wantsLock = false;
    }

    private void deliverLosses() {
        long untilNanos = System.nanoTime() + HoldingEvent.DELIVERY_NANOS_MAX;
        // at most those that are queued now: callers may add others all the time
        for (HoldingEvent lost : List.copyOf(losses)) {
            lost.awaitDelivery(untilNanos);
            losses.remove(lost);
        }
    }

    private void send(CoordinationEffect.Propose propose) {
        var _ =
                zero.submit(propose.entry(), propose.limit())
                        .exceptionally(
                                failure -> new Outcome.Unknown("group 0 did not reply: " + failure))
                        .thenAccept(outcome -> {
                            replies.add(new Reply(propose.attempt(), outcome));
                            signal.release();
                        });
    }
}
