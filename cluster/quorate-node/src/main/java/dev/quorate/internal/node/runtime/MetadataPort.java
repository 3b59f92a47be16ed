package dev.quorate.internal.node.runtime;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.machine.CauseWords;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.DiskAlerts;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.metadata.NodeBoot;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.node.boundary.NodeBoundary;
import dev.quorate.internal.node.coordination.CoordinatorLoop;
import dev.quorate.internal.node.identity.GroupZero;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.ClusterView;
import dev.quorate.node.coordination.Observed;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Access to group 0 for threads other than the reactor's: read the newest view, propose entries,
/// wait for them. Thread-safe.
public final class MetadataPort
        implements GroupZero, NodeBoundary.Owner, Observed.Changes, CoordinatorLoop.Owner {
    private static final Duration PROPOSAL = Duration.ofSeconds(10);

    /// Time to wait for a leader of group 0; as long as operators wait for a command.
    private static final Duration LEADERLESS = Duration.ofSeconds(25);

    private final ViewTracker tracker;
    private final NodeBoundary boundary;
    private final SealGate sealGate = new SealGate(this);
    private final Object changed = new Object();

    /// Notified of every view; [#changed] is not if only locks have changed.
    private final Object advanced = new Object();

    private volatile MetadataView view = MetadataView.EMPTY;
    private volatile @Nullable RequestGateway gateway;
    private volatile String lostQuorum = "";
    private volatile boolean current;

    /// Null while no disk is full.
    private volatile @Nullable DiskAlerts full;

    private volatile @Nullable ClosedState closed;

    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private long changes;
    private volatile boolean isClosed;
    private volatile @Nullable CoordinatorLoop coordinator;

    public MetadataPort(ViewTracker tracker, NodeBoundary boundary) {
        this.boundary = boundary;
        this.tracker = tracker;
    }

    /// Sets the gateway for proposals and confirmations.
    public void open(RequestGateway to) {
        gateway = to;
    }

    @Override
    public CoordinatorLoop coordinator(NodeBoot self) {
        synchronized (changed) {
            CoordinatorLoop loop = coordinator;
            if (loop == null) {
                loop = new CoordinatorLoop(this, self);
                coordinator = loop;
            }
            return loop;
        }
    }

    /// Ends all calls, holdings and subscriptions, because the node stops or has failed.
    public void close(NodeBoot self, String why) {
        coordinator(self).stop(why);
        synchronized (changed) {
            isClosed = true;
            changed.notifyAll();
        }
        synchronized (advanced) {
            advanced.notifyAll();
        }
    }

    /// Replaces the view and wakes waiting threads; does not block.
    public void update(MetadataView next) {
        DiskAlerts alerts = new DiskAlerts(next);
        full = alerts.hasAny() ? alerts : null;
        updateLocks(next);
        viewChanged();
    }

    /// Replaces the view by one in which only locks have changed. It wakes no [Observed].
    public void updateLocks(MetadataView next) {
        closed = ClosedState.in(next);
        synchronized (advanced) {
            view = next;
            advanced.notifyAll();
        }
        CoordinatorLoop loop = coordinator;
        if (loop != null) {
            loop.viewChanged();
        }
        listeners.forEach(Runnable::run);
    }

    /// Runs an action after each [#update]; it must not block.
    public void onUpdate(Runnable listener) {
        listeners.add(listener);
    }

    /// Wakes threads that wait for a change of the node's view of the cluster; does not block.
    public void viewChanged() {
        synchronized (changed) {
            changes++;
            changed.notifyAll();
        }
    }

    @Override
    public long await(long seen) throws InterruptedException {
        synchronized (changed) {
            while (changes <= seen) {
                if (isClosed) {
                    throw new InterruptedException("this node has stopped");
                }
                changed.wait();
            }
            return changes;
        }
    }

    @Override
    public MetadataView view() {
        return view;
    }

    @Override
    public @Nullable MetadataView confirmed(Duration limit) {
        if (read(limit) < 0) {
            return null;
        }
        // the reactor publishes views before it answers requests
        current = true;
        return view;
    }

    @Override
    public boolean confirmOwnReplica(Duration limit) {
        long committed = read(limit);
        return committed >= 0 && view.index() >= committed;
    }

    /// Begins a linearizable read of group 0, whose outcome has the index that was committed.
    public CompletableFuture<Outcome> ask(Duration limit) {
        RequestGateway open = gateway;
        return open == null
                ? CompletableFuture.completedFuture(refuse("this node is starting"))
                : open.ask(
                        GroupId.METADATA, Bytes.EMPTY, ReadLevel.LINEARIZABLE, limit, Reach.HERE);
    }

    /// The index at which group 0 answers a read; -1 if it does not.
    private long read(Duration limit) {
        if (gateway == null) {
            return -1;
        }
        Outcome outcome = await(ask(limit), limit.multipliedBy(2));
        if (outcome instanceof Outcome.Applied) {
            lostQuorum = "";
        } else if (outcome instanceof Outcome.Rejected refused
                && refused.code() == Outcome.Code.NO_LEADER) {
            lostQuorum = CauseWords.lostQuorum(refused);
        }
        return outcome instanceof Outcome.Applied applied ? applied.at().index() : -1;
    }

    @Override
    public @Nullable ClosedState closed() {
        return closed;
    }

    /// The gate that follows this node's view.
    public SealGate sealGate() {
        return sealGate;
    }

    @Override
    public String whyAwaitingArchive() {
        return sealGate.whyWaiting();
    }

    @Override
    public String lostQuorum() {
        return lostQuorum;
    }

    @Override
    public boolean isCurrent() {
        return current;
    }

    @Override
    public long nowMicros() {
        RequestGateway open = gateway;
        return open == null ? scheduler().wallMicros() : open.clusterMicros();
    }

    @Override
    public long latestMicros() {
        RequestGateway open = gateway;
        return open == null ? scheduler().wallMicros() : open.latestMicros();
    }

    @Override
    public boolean leads() {
        ClusterView seen = tracker.view();
        ClusterView.Group metadata = seen.group(GroupId.METADATA);
        return metadata != null && seen.self().equals(metadata.leader());
    }

    @Override
    public boolean linked(NodeId node) {
        ClusterView.Node seen = tracker.view().node(node);
        return seen != null && seen.linkUp();
    }

    @Override
    public Outcome propose(MetadataEntry entry) {
        return untilLed(() -> proposeOnce(entry), LEADERLESS, scheduler());
    }

    /// Repeats a proposal while group 0 has no leader, which had no effect. A single request is
    /// refused after half a second, and an election may take longer.
    static Outcome untilLed(Supplier<Outcome> proposal, Duration limit, Scheduler scheduler) {
        long untilNanos = scheduler.nanos() + limit.toNanos();
        Outcome outcome = proposal.get();
        while (outcome instanceof Outcome.Rejected refused
                && refused.code() == Outcome.Code.NO_LEADER
                && scheduler.nanos() - untilNanos < 0) {
            outcome = proposal.get();
        }
        return outcome;
    }

    private Outcome proposeOnce(MetadataEntry entry) {
        return await(submit(MetadataCodec.encode(entry), PROPOSAL), PROPOSAL.multipliedBy(2));
    }

    @Override
    public CompletableFuture<Outcome> submit(Bytes entry, Duration limit) {
        RequestGateway open = gateway;
        return open == null
                ? CompletableFuture.completedFuture(refuse("this node is starting"))
                : open.submit(GroupId.METADATA, entry, limit, Reach.FORWARD);
    }

    private Scheduler scheduler() {
        RequestGateway open = gateway;
        return open == null ? SystemScheduler.INSTANCE : open.scheduler();
    }

    private Outcome await(CompletableFuture<Outcome> reply, Duration limit) {
        try {
            return scheduler().get(reply, limit);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new Outcome.Unknown("the calling thread was interrupted");
        } catch (ExecutionException | TimeoutException e) {
            return new Outcome.Unknown("group 0 did not answer: " + e);
        }
    }

    @Override
    public MetadataView await(long index, Duration limit) {
        long untilNanos = System.nanoTime() + limit.toNanos();
        synchronized (advanced) {
            while (view.index() < index && !isClosed) {
                long millis = TimeUnit.NANOSECONDS.toMillis(untilNanos - System.nanoTime());
                if (millis <= 0) {
                    break;
                }
                try {
                    advanced.wait(millis);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    break;
                }
            }
            return view;
        }
    }

    private static Outcome refuse(String sentence) {
        return new Outcome.Rejected(
                Outcome.Code.STOPPING, Outcome.Retry.LATER, /* leader= */ null, sentence);
    }

    @Override
    public NodeBoundary boundary() {
        return boundary;
    }

    @Override
    public @Nullable String growthRefusal(VShardId vshard) {
        DiskAlerts alerts = full;
        GroupId group = alerts == null ? null : alerts.view().routing().groupOf(vshard);
        return alerts == null || group == null ? null : alerts.refusal(group, this::linked);
    }
}
