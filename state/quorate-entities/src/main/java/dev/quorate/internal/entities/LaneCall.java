package dev.quorate.internal.entities;

import dev.quorate.entity.EntityException;
import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.engine.RowSource;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.types.Bytes;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// One run of a handler on the thread of a lane, and its only way to the rows (rule E13).
///
/// A call that takes long is *detached* between two accesses: another thread takes over the lane,
/// and this one continues on a view. After its time limit the call is *abandoned*: its accesses
/// fail, and its result is ignored. Thread-safe.
final class LaneCall implements RowSource {
    /// The lane's watchdog must find the call running so often. A count, unlike a time, does not
    /// grow while the whole process pauses.
    private static final int POLLS_MAX = 3;

    private static final long INTERRUPT_SECONDS = 10;

    /// What a call is about.
    ///
    /// @param what names its message or timer
    record Subject(EntityName name, String what) {}

    /// Rows that any thread may read until they are released.
    record View(RowSource rows, Runnable release) {}

    private enum State {
        ON_LANE,
        /// It has left the lane, and waits for its view.
        DETACHED,
        ON_VIEW,
        ABANDONED,
        ENDED
    }

    final Subject subject;
    final boolean isRead;
    final long deadlineNanos;

    private final Thread thread = Thread.currentThread();
    private final ReentrantLock lock = new ReentrantLock();
    private final Supplier<View> freezer;
    private @Nullable Condition resumed;
    private State state = State.ON_LANE;
    private RowSource rows;
    private Runnable release = () -> {};
    private int polls;
    private volatile boolean isAbandoned;

    /// Whether it was abandoned after less time than other calls of its class have needed.
    volatile boolean isCutShort;

    /// @param rows those of the lane
    /// @param freezer opens a view of the same rows; called on the lane
    /// @param deadlineNanos after which its caller does not wait
    LaneCall(
            Subject subject,
            boolean isRead,
            RowSource rows,
            Supplier<View> freezer,
            long deadlineNanos) {
        this.subject = subject;
        this.isRead = isRead;
        this.rows = rows;
        this.freezer = freezer;
        this.deadlineNanos = deadlineNanos;
    }

    /// A call that never was on a lane.
    static LaneCall onView(Subject subject, RowSource view) {
        LaneCall call =
                new LaneCall(subject, /* isRead= */ true, view, () -> new View(view, () -> {}), 0);
        call.resumed = call.lock.newCondition();
        call.state = State.ON_VIEW;
        return call;
    }

    @Override
    public @Nullable Bytes get(Bytes key) {
        enter();
        try {
            return rows.get(key);
        } catch (VirtualMachineError failure) {
            throw ofEngine(failure);
        } finally {
            lock.unlock();
        }
    }

    @Override
    public void scan(Bytes from, Bytes to, Engine.Visitor visitor) {
        access(() -> rows.scan(from, to, visitor));
    }

    @Override
    public void scanBack(Bytes from, Bytes to, Engine.Visitor visitor) {
        access(() -> rows.scanBack(from, to, visitor));
    }

    private void access(Runnable scan) {
        enter();
        try {
            scan.run();
        } catch (VirtualMachineError failure) {
            throw ofEngine(failure);
        } finally {
            lock.unlock();
        }
    }

    /// The engine may be half changed, so this must not pass for a failure of the handler.
    private static IllegalStateException ofEngine(Error failure) {
        return new IllegalStateException("the engine has failed within a read", failure);
    }

    /// Returns with the lock held.
    private void enter() {
        lock.lock();
        awaitView();
        if (state == State.ABANDONED) {
            lock.unlock();
            throw new EntityException(
                    EntityException.Kind.HANDLE_CLOSED,
                    subject.what() + " has exceeded its time limit");
        }
    }

    private void awaitView() {
        while (state == State.DETACHED) {
            Objects.requireNonNull(resumed).awaitUninterruptibly();
        }
    }

    /// Uses other state of the lane than its rows.
    ///
    /// @param detached the result if the call has left the lane
    <T> T onLane(Supplier<T> action, T detached) {
        lock.lock();
        try {
            return state == State.ON_LANE ? action.get() : detached;
        } finally {
            lock.unlock();
        }
    }

    /// Counts a visit of the watchdog, and detaches the call at the last one.
    boolean detach() {
        if (++polls < POLLS_MAX || !lock.tryLock()) {
            return false;
        }
        try {
            boolean detaches = state == State.ON_LANE;
            if (detaches) {
                state = State.DETACHED;
                resumed = lock.newCondition();
            }
            return detaches;
        } finally {
            lock.unlock();
        }
    }

    /// Lets a detached call continue on a view.
    ///
    /// @return false if none can be opened: the call is then abandoned
    boolean resume() {
        View view;
        try {
            view = freezer.get();
        } catch (RuntimeException _) {
            // the next write finds the same failure of the engine, and reports it
            abandon();
            return false;
        }
        lock.lock();
        try {
            rows = view.rows();
            release = view.release();
            move(State.ON_VIEW);
            return true;
        } finally {
            lock.unlock();
        }
    }

    /// Takes the rows from a detached call, and interrupts its thread: at once if it waits, and
    /// otherwise only if it still runs after a while. An interrupt during I/O closes the channel,
    /// which other handlers may share.
    void abandon() {
        lock.lock();
        try {
            isAbandoned = true;
            if (state == State.DETACHED || state == State.ON_VIEW) {
                move(State.ABANDONED);
                release.run();
                // a thread that waits for the rows ends without an interrupt
                boolean waits =
                        (thread.getState() == Thread.State.WAITING
                                        || thread.getState() == Thread.State.TIMED_WAITING)
                                && !lock.hasQueuedThread(thread);
                if (waits) {
                    thread.interrupt();
                } else {
                    CompletableFuture.delayedExecutor(
                                    INTERRUPT_SECONDS, TimeUnit.SECONDS, Runnable::run)
                            .execute(this::interruptUnlessEnded);
                }
            }
        } finally {
            lock.unlock();
        }
    }

    private void interruptUnlessEnded() {
        lock.lock();
        try {
            if (state == State.ABANDONED) {
                thread.interrupt();
            }
        } finally {
            lock.unlock();
        }
    }

    private void move(State next) {
        state = next;
        Objects.requireNonNull(resumed).signalAll();
    }

    /// Called by the call's thread when the handler has ended.
    ///
    /// @return whether this thread still owns the lane
    boolean end() {
        lock.lock();
        try {
            awaitView();
            State last = state;
            state = State.ENDED;
            if (last == State.ON_VIEW) {
                release.run();
            } else if (last == State.ABANDONED) {
                var _ = Thread.interrupted();
            }
            return last == State.ON_LANE;
        } finally {
            lock.unlock();
        }
    }

    boolean isAbandoned() {
        return isAbandoned;
    }

    /// Whether the call uses a CPU beyond its time limit.
    boolean isSpinning() {
        return isAbandoned && thread.getState() == Thread.State.RUNNABLE;
    }
}
