package dev.quorate.internal.lane;

import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.internal.views.ViewBorrower;
import dev.quorate.types.GroupId;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Creates the workers of a node's state machines, one per group, and holds what they share.
/// Thread-safe.
public final class MachineWorkers {
    final StateMachineFactory factory;
    volatile BiConsumer<GroupId, StateMachine> opened = (_, _) -> {};
    final SnapshotExchange snapshots;
    final StateStore states;
    final CheckResources checks;
    final Completions completions;
    final LaneLog log;
    final ScanPace pace = new ScanPace();
    final WaitingQueries waitingQueries = new WaitingQueries();
    volatile ViewBorrower.Directory borrowers = ViewBorrower.Directory.NONE;
    volatile boolean savesAtStop;
    volatile @Nullable StateGuard guard;
    private final long flushEveryNanos;
    private final long firstFlushNanos;

    /// @param flushEveryNanos interval of the flushes; commands are durable after two, at the
    ///   latest
    /// @param firstFlushNanos monotonic time of one of the flushes
    public MachineWorkers(
            StateMachineFactory factory,
            SnapshotExchange snapshots,
            StateStore states,
            CheckResources checks,
            Completions completions,
            LaneLog log,
            long flushEveryNanos,
            long firstFlushNanos) {
        this.factory = factory;
        this.snapshots = snapshots;
        this.states = states;
        this.checks = checks;
        this.completions = completions;
        this.log = log;
        this.flushEveryNanos = flushEveryNanos;
        this.firstFlushNanos = firstFlushNanos;
    }

    /// Makes the workers save the states on the heap when they close. The next start, which may run
    /// another program, then has no command to apply again.
    public void saveAtStop() {
        savesAtStop = true;
    }

    /// Makes the workers check and store the identity of states (rule H2). Called before the first
    /// machine is opened, if at all.
    public void guardStates(StateGuard states) {
        guard = states;
    }

    /// Lets the queries of this node borrow views.
    public void lendViewsTo(ViewBorrower.Directory directory) {
        borrowers = directory;
    }

    /// Creates the worker of a group. All workers flush at the same times, so that machines with a
    /// common store need one flush of it. They prepare at different times in the half interval
    /// before, so that commands do not wait for many of them.
    public StateMachineWorker create(GroupId group) {
        // bit reversal spreads any number of consecutive groups evenly
        double share = (Long.reverse(group.value()) >>> 48) / 65_536.0;
        long leadNanos = (long) ((double) flushEveryNanos * (0.05 + 0.45 * share));
        return new StateMachineWorker(this, flushEveryNanos, firstFlushNanos, leadNanos);
    }

    /// Sets a listener that gets each new machine on its lane, before a saved state is loaded.
    public void onOpen(BiConsumer<GroupId, StateMachine> listener) {
        opened = listener;
    }
}
