package dev.quorate.internal.node.query;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.boundary.CallDetached;
import dev.quorate.internal.gather.QueryRequest;
import dev.quorate.internal.machine.DelayedView;
import dev.quorate.internal.machine.GoneBack;
import dev.quorate.internal.query.BoundedOperation;
import dev.quorate.internal.read.ViewRequest;
import dev.quorate.internal.views.GroupState;
import dev.quorate.internal.views.SharedView;
import dev.quorate.internal.views.ViewBorrower;
import dev.quorate.query.Budget;
import dev.quorate.query.QueryFailure;
import dev.quorate.types.VShardSet;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Gets the view of one group at a read level; for a machine without views, the result of the
/// operation. The group's lane calls the methods of [ViewBorrower].
final class GroupRead implements ViewBorrower {
    /// A group without a quorum must not keep the node from answering for the others.
    private static final long WAIT_NANOS_MAX = 2_000_000_000;

    final QueryRequest.GroupPart part;
    private final ViewsTask task;
    private final long snapshot;
    private final @Nullable BoundOperation<?, ?, ?> operation;
    private final Runnable onRevoke;
    private volatile boolean hasRun;
    private long ticket;
    private @Nullable CompletableFuture<Outcome> asked;

    // guarded by this
    private @Nullable SharedView view;
    private VShardSet mask = VShardSet.NONE;
    private @Nullable Runnable laneResult;
    private boolean isClosed;

    GroupRead(
            ViewsTask task,
            QueryRequest.GroupPart part,
            long snapshot,
            @Nullable BoundOperation<?, ?, ?> operation) {
        this.task = task;
        this.part = part;
        this.snapshot = snapshot;
        this.operation = operation;
        onRevoke = () -> task.host.onLane(() -> task.fail(revoked().outcome()));
    }

    /// Reads the group, and passes the outcome to `then` on the lane.
    void start(ReadLevel level, Consumer<Outcome> then) {
        QueryHost host = task.host;
        ticket = host.nextId();
        host.ports.borrowers().put(ticket, this);
        long waitNanos =
                Math.clamp(
                        (task.budget.deadlineNanos() - host.scheduler().nanos()) / 2,
                        1,
                        WAIT_NANOS_MAX);
        asked =
                host.gateway.ask(
                        part.group(),
                        new ViewRequest.Lend(ticket),
                        level,
                        Duration.ofNanos(waitNanos),
                        Reach.HERE);
        var _ = asked.thenAccept(outcome -> host.onLane(() -> answered(level, outcome, then)));
    }

    private void answered(ReadLevel level, Outcome outcome, Consumer<Outcome> then) {
        task.host.ports.borrowers().remove(ticket);
        if (task.hasFailed()) {
            return;
        }
        boolean isTooOld =
                outcome instanceof Outcome.Applied applied
                        && applied.stampMicros() < part.notBeforeMicros();
        if (isTooOld && snapshot == 0 && !level.equals(ReadLevel.LINEARIZABLE)) {
            start(ReadLevel.LINEARIZABLE, then);
        } else {
            then.accept(outcome);
        }
    }

    @Override
    public VShardSet vshards() {
        return part.vshards();
    }

    @Override
    public long snapshot() {
        return snapshot;
    }

    @Override
    public boolean needsMachine() {
        return operation != null && operation.needsMachine();
    }

    @Override
    public synchronized void lend(SharedView lent, VShardSet readable) {
        if (!isClosed) {
            releaseView();
            lent.hold(onRevoke);
            task.host.openViews.incrementAndGet();
            view = lent;
            mask = readable;
        }
    }

    @Override
    public void read(GroupState state, VShardSet readable) {
        if (operation == null) {
            return; // the task reports that the machine has no views
        }
        Runnable result;
        try {
            task.budget.check();
            result =
                    operation.isBounded()
                            ? runBounded(operation, state, readable)
                            : operation.run(
                                    needsMachine() ? state : state.machine(),
                                    readable,
                                    task.budget);
        } catch (CallDetached detached) {
            throw detached;
        } catch (Throwable failure) {
            Outcome.Rejected cause =
                    failure instanceof GoneBack
                            ? revoked().outcome()
                            : task.host.outcomeOf(failure);
            result =
                    () -> {
                        throw new QueryFailure(cause);
                    };
        }
        synchronized (this) {
            laneResult = result;
            mask = readable;
        }
    }

    /// A read is repeated after it was detached, and would be as slow again.
    private Runnable runBounded(
            BoundOperation<?, ?, ?> bounded, GroupState state, VShardSet readable) {
        if (hasRun) {
            throw BoundedOperation.exceeded();
        }
        hasRun = true;
        LaneBudget budget = new LaneBudget(task.budget.bytesMax(), task.budget.traceContext());
        Runnable result = bounded.run(state, readable, budget);
        budget.scans.forEach(task.budget::report);
        return result;
    }

    synchronized VShardSet mask() {
        return mask;
    }

    synchronized @Nullable SharedView view() {
        return view;
    }

    /// The failure of a query whose view was revoked.
    static QueryFailure revoked() {
        return QueryFailure.lost("a replica that the query reads was closed or removed");
    }

    /// Begins to read a view.
    static void enter(SharedView view) {
        if (!view.enter()) {
            throw revoked();
        }
    }

    /// Runs an action on the lane when the view is readable.
    void whenReady(Runnable action) {
        SharedView lent = view();
        if (lent != null && lent.view() instanceof DelayedView delayed) {
            task.host
                    .code()
                    .run(
                            "a view",
                            () -> delayed.whenReady(() -> task.host.onLane(action)),
                            failure -> task.fail(task.host.outcomeOf(failure)));
        } else {
            action.run();
        }
    }

    /// Adds this group to the result of an operation. Called on a query thread.
    void addTo(BoundOperation<?, ?, ?> bound, Budget budget) {
        addTo(bound, mask(), budget);
    }

    /// Adds a part of the mask; only a view can be divided.
    void addTo(BoundOperation<?, ?, ?> bound, VShardSet some, Budget budget) {
        SharedView lent = view();
        if (lent == null) {
            Runnable result;
            synchronized (this) {
                result = Objects.requireNonNull(laneResult);
            }
            result.run();
            return;
        }
        enter(lent);
        try {
            bound.run(lent.view(), some, budget).run();
        } finally {
            lent.exit();
        }
    }

    /// Stops waiting, and returns the view.
    void close() {
        task.host.ports.borrowers().remove(ticket);
        if (asked != null) {
            asked.cancel(false);
        }
        synchronized (this) {
            isClosed = true;
            laneResult = null;
            releaseView();
        }
    }

    private void releaseView() {
        if (view != null) {
            view.release(onRevoke);
            view = null;
            task.host.openViews.decrementAndGet();
        }
    }
}
