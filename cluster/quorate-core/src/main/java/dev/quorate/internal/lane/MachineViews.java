package dev.quorate.internal.lane;

import dev.quorate.api.MaskedReader;
import dev.quorate.api.StateMachine;
import dev.quorate.api.Viewable;
import dev.quorate.internal.read.HeldViews;
import dev.quorate.internal.read.ViewRequest;
import dev.quorate.internal.views.GroupState;
import dev.quorate.internal.views.SharedView;
import dev.quorate.internal.views.ViewBorrower;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardSet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Answers each [ViewRequest] for one machine. One lane owns it.
final class MachineViews {
    /// A snapshot renews its views every three seconds.
    static final HeldViews.Kind<View> KIND = new HeldViews.Kind<>(View.class, 256, 10_000_000_000L);

    /// How long a node counts as one that takes snapshots.
    private static final long TAKER_MICROS = 30_000_000;

    /// The holder of the views that the lane itself uses.
    private static final Runnable LANE = MachineViews::ignoreRevocation;

    private final StateMachine machine;
    private final HeldViews views;
    // when each node last took a snapshot
    private final Map<NodeId, Long> takers = new TreeMap<>();
    // all views that are open, for snapshots or queries
    private final List<SharedView> shared = new ArrayList<>();
    private volatile @Nullable Throwable closeFailure;

    record View(SharedView resource, MaskedReader reader) implements HeldViews.View {
        @Override
        public void close() {
            resource.release(LANE);
        }
    }

    MachineViews(StateMachine machine, HeldViews views) {
        this.machine = machine;
        this.views = views;
    }

    Bytes answer(ViewRequest request, StateMachine.QueryContext context) {
        long nowMicros = context.nowMicros();
        return switch (request) {
            case ViewRequest.Open(long snapshot) ->
                    new BytesWriter()
                            .u8(views.use(KIND, snapshot) != null || open(snapshot) ? 1 : 0)
                            .finish();
            case ViewRequest.OpenRows(long snapshot) ->
                    new BytesWriter().u8(openRows(snapshot) ? 1 : 0).finish();
            case ViewRequest.Announce(NodeId by) -> {
                takers.values().removeIf(micros -> Math.abs(nowMicros - micros) > TAKER_MICROS);
                takers.put(by, nowMicros);
                yield new BytesWriter().i32(takers.size()).finish();
            }
            case ViewRequest.Lend _, ViewRequest.LastChange _ ->
                    throw new IllegalArgumentException("not a request of a snapshot");
            case ViewRequest.ReadLocked read -> readLocked(read, context);
            case ViewRequest.Read read -> {
                View view = views.use(KIND, read.snapshot());
                yield found(
                        view == null
                                ? List.of()
                                : List.of(view.reader().read(read.query(), read.mask())));
            }
            case ViewRequest.Renew(long snapshot) -> {
                var _ = views.use(KIND, snapshot);
                yield Bytes.EMPTY;
            }
            case ViewRequest.Close(long snapshot) -> {
                views.release(KIND, snapshot);
                yield Bytes.EMPTY;
            }
        };
    }

    /// The answer to a [ViewRequest.Read].
    ///
    /// @param reply empty if the view is not open
    static Bytes found(List<Bytes> reply) {
        return new BytesWriter().list(reply).finish();
    }

    private boolean open(long snapshot) {
        if (!(machine instanceof Viewable<?> viewable)) {
            return false;
        }
        SharedView view = share(viewable);
        if (!(view.view() instanceof MaskedReader reader)) {
            view.release(LANE);
            return false;
        }
        var _ = views.open(KIND, snapshot, () -> new View(view, reader));
        return true;
    }

    private boolean openRows(long snapshot) {
        Viewable<?> rows = views.rows();
        if (rows == null) {
            return false;
        }
        MaskedReader none =
                (_, _) -> {
                    throw new IllegalArgumentException("a view of rows is only lent to queries");
                };
        var _ = views.open(KIND, snapshot, () -> new View(share(rows), none));
        return true;
    }

    private Bytes readLocked(ViewRequest.ReadLocked read, StateMachine.QueryContext context) {
        if (machine instanceof MaskedReader reader) {
            return reader.read(read.query(), read.mask());
        }
        if (read.mask().size() == 1) {
            return machine.query(read.query(), context);
        }
        throw new UnsupportedOperationException(
                "queryEach needs a MaskedReader: implement it in the state machine or in its"
                        + " views");
    }

    private static void ignoreRevocation() {
        // the lane itself revokes, and does not read meanwhile
    }

    SharedView share(Viewable<?> viewable) {
        SharedView view = new SharedView(viewable.view(), failure -> closeFailure = failure);
        view.hold(LANE);
        shared.removeIf(SharedView::isClosed);
        shared.add(view);
        return view;
    }

    /// Serves a query of this node with a view, or with the machine itself.
    ///
    /// @return false if this replica does not have the view of the query's snapshot
    boolean lend(ViewBorrower borrower, VShardSet mask, GroupState state) {
        if (borrower.snapshot() != 0) {
            View view = views.use(KIND, borrower.snapshot());
            if (view != null) {
                borrower.lend(view.resource(), mask);
            }
            return view != null;
        }
        if (machine instanceof Viewable<?> viewable && !borrower.needsMachine()) {
            SharedView view = share(viewable);
            borrower.lend(view, mask);
            view.release(LANE);
        } else {
            borrower.read(state, mask);
        }
        return true;
    }

    /// Closes the machine's views of all kinds whose leases have ended.
    ///
    /// @throws IllegalStateException if a view has not closed cleanly since the last call
    void expire() {
        views.expire();
        shared.removeIf(SharedView::isClosed);
        if (closeFailure != null) {
            Throwable failure = closeFailure;
            closeFailure = null;
            throw new IllegalStateException("close() of a view has failed", failure);
        }
    }

    /// Closes all views, before their machine; those that queries read, when these have stopped.
    ///
    /// @return whether all are closed
    boolean revoke() {
        views.release(KIND);
        shared.forEach(SharedView::revoke);
        shared.removeIf(SharedView::isClosed);
        return shared.isEmpty();
    }
}
