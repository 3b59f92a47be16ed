package dev.quorate.internal.kv.server;

import dev.quorate.api.NotYet;
import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Code;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.api.StateMachine;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.node.config.AnnouncedAddress;
import dev.quorate.internal.node.transaction.TransactionJob;
import dev.quorate.internal.node.transaction.TransactionRunner;
import dev.quorate.internal.node.transaction.Workspace;
import dev.quorate.internal.session.SessionCommand;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.kv.KvStateMachines;
import dev.quorate.node.ClusterView;
import dev.quorate.node.RejectedException;
import dev.quorate.node.Shards;
import dev.quorate.node.UnknownException;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.LogPosition;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A cluster of three nodes with state machines for this node only, which run on one thread. Tests
/// can delay or replace the outcomes.
public final class FakeCluster extends StubCluster
        implements Shards, TransactionRunner.Source, AutoCloseable {
    private volatile int version = ClusterVersion.LATEST;
    static final NodeId SELF = new NodeId(1);
    public static final NodeId OTHER = new NodeId(2);
    static final NodeId THIRD = new NodeId(3);
    private static final int GROUPS = 4;

    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final KvStateMachines machines = KvStateMachines.memory();
    private final TreeMap<GroupId, StateMachine> open = new TreeMap<>();
    private final List<Runnable> held = new ArrayList<>();

    /// Queries that cannot be answered yet.
    private final List<Runnable> waiting = new ArrayList<>();

    private final TreeMap<GroupId, NodeId> leaders = new TreeMap<>();
    private final AtomicInteger submitted = new AtomicInteger();
    private final AtomicInteger cancelled = new AtomicInteger();
    private final AtomicBoolean failing = new AtomicBoolean();
    private final Queue<FakeRun> runs = new ConcurrentLinkedQueue<>();
    private final Map<ReadLevel, CompletableFuture<Void>> replyDelays = new ConcurrentHashMap<>();
    private volatile boolean failsCommits;
    private boolean holding;
    private long index;
    private GroupId lastGroup = new GroupId(1);
    private long nowMicros = 1_700_000_000_000_000L;
    private volatile long correctionMicros;
    private volatile @Nullable Outcome outcome;
    private volatile String otherClient = "127.0.0.1:7002";
    private volatile @Nullable Reach lastReach;
    private volatile @Nullable ReadLevel lastLevel;
    private volatile Map<NodeId, String> replicas = Map.of();
    private volatile Duration lastReadDeadline = Duration.ZERO;
    private volatile ClusterView view;

    public FakeCluster() {
        for (int i = 1; i <= GROUPS; i++) {
            leaders.put(new GroupId(i), SELF);
        }
        view = build();
    }

    public static GroupId groupOf(int slot) {
        return new GroupId(1 + (slot / 16) % GROUPS);
    }

    /// Sets the outcome of all further requests; null to execute them.
    public void outcome(@Nullable Outcome forced) {
        outcome = forced;
    }

    /// Sets the leader of a group; null for none.
    public synchronized void leader(GroupId group, @Nullable NodeId leader) {
        if (leader == null) {
            leaders.remove(group);
        } else {
            leaders.put(group, leader);
        }
        view = build();
    }

    /// Registers addresses for reads from replicas.
    synchronized void replicas(Map<NodeId, String> addresses) {
        replicas = addresses;
        view = build();
    }

    @Override
    public Map<NodeId, String> addresses(String purpose) {
        return purpose.equals(AnnouncedAddress.REDIS_REPLICA) ? replicas : Map.of();
    }

    public synchronized void otherClient(String address) {
        otherClient = address;
        view = build();
    }

    /// Deadline of the last read.
    Duration lastReadDeadline() {
        return lastReadDeadline;
    }

    public @Nullable Reach lastReach() {
        return lastReach;
    }

    public @Nullable ReadLevel lastLevel() {
        return lastLevel;
    }

    /// Number of writes and reads.
    public int submitted() {
        return submitted.get();
    }

    /// Number of cancelled requests.
    public int cancelled() {
        return cancelled.get();
    }

    public synchronized void hold() {
        holding = true;
    }

    /// Lets the next executed request fail.
    void failNext() {
        failing.set(true);
    }

    /// Executes the delayed requests in reverse order.
    public synchronized void releaseReversed() {
        holding = false;
        held.reversed().forEach(thread::execute);
        held.clear();
    }

    /// Replaces the state machines by new ones with the same keys.
    public void reopen() {
        CompletableFuture.runAsync(
                        () ->
                                open.replaceAll((group, old) -> {
                                    ByteArrayOutputStream saved = new ByteArrayOutputStream();
                                    try (StateMachine.Checkpoint state = old.checkpoint()) {
                                        state.writeTo(saved::write);
                                    }
                                    old.close();
                                    StateMachine next = machines.open(group);
                                    InputStream in = new ByteArrayInputStream(saved.toByteArray());
                                    next.restore(
                                            index,
                                            (bytes, offset, length) -> {
                                                try {
                                                    return in.read(bytes, offset, length);
                                                } catch (IOException e) {
                                                    throw new UncheckedIOException(e);
                                                }
                                            });
                                    return next;
                                }),
                        thread)
                .join();
    }

    public void tickAfter(Duration passed) {
        CompletableFuture.runAsync(
                        () -> {
                            nowMicros += passed.toNanos() / 1000;
                            open.values()
                                    .forEach(machine ->
                                            machine.apply(List.of(command(Bytes.EMPTY))));
                        },
                        thread)
                .join();
    }

    @Override
    public ClusterView view() {
        return view;
    }

    public void version(int clusterVersion) {
        version = clusterVersion;
    }

    @Override
    public int version() {
        return version;
    }

    @Override
    public Shards shards() {
        return this;
    }

    @Override
    public CompletableFuture<Outcome> submit(
            VShardId vshard, Bytes command, Duration deadline, Reach reach) {
        return run(reach, () -> machine(vshard).apply(List.of(command(command))).getFirst());
    }

    @Override
    public CompletableFuture<Outcome> submitOnce(
            VShardId vshard, Bytes payload, Duration deadline, Reach reach) {
        return submit(vshard, SessionCommand.decode(payload).command(), deadline, reach);
    }

    @Override
    public boolean isOpen() {
        return true;
    }

    @Override
    public CompletableFuture<Outcome> ask(
            VShardId vshard, Bytes query, ReadLevel level, Duration deadline, Reach reach) {
        lastLevel = level;
        lastReadDeadline = deadline;
        Outcome late = new Outcome.Rejected(Code.TIMEOUT, Retry.NOW, null, "time is over");
        if (failsAllReads
                || (failsLinearizableReads && level.equals(ReadLevel.LINEARIZABLE))
                || (failsLocalReads && reach == Reach.HERE)) {
            return CompletableFuture.completedFuture(late);
        }
        CompletableFuture<Outcome> read =
                run(reach, () -> query(vshard, query))
                        .completeOnTimeout(late, deadline.toNanos(), TimeUnit.NANOSECONDS);
        CompletableFuture<Void> delay = replyDelays.get(level);
        return delay == null ? read : delay.thenCompose(_ -> read);
    }

    private Bytes query(VShardId vshard, Bytes query) {
        return machine(vshard)
                .query(
                        query,
                        new StateMachine.QueryContext(index, nowMicros, nowMicros, Long.MAX_VALUE));
    }

    /// Executes the reads of a level at once, but replies only when the result is completed.
    public CompletableFuture<Void> delayReplies(ReadLevel level) {
        return replyDelays.computeIfAbsent(level, _ -> new CompletableFuture<>());
    }

    private synchronized CompletableFuture<Outcome> run(Reach reach, Supplier<Bytes> work) {
        submitted.incrementAndGet();
        lastReach = reach;
        Outcome forced = outcome;
        if (forced != null) {
            return CompletableFuture.completedFuture(forced);
        }
        CompletableFuture<Outcome> future = new CompletableFuture<>();
        var _ =
                future.whenComplete((_, _) -> {
                    if (future.isCancelled()) {
                        cancelled.incrementAndGet();
                    }
                });
        Runnable task =
                () -> {
                    try {
                        if (failing.getAndSet(false)) {
                            throw new IllegalStateException("failed on request");
                        }
                        future.complete(applied(work.get()));
                        List<Runnable> repeated = List.copyOf(waiting);
                        waiting.clear();
                        repeated.forEach(Runnable::run);
                    } catch (NotYet _) {
                        waiting.add(() -> repeat(future, work));
                    } catch (RuntimeException e) {
                        future.completeExceptionally(e);
                    }
                };
        if (holding) {
            held.add(task);
        } else {
            thread.execute(task);
        }
        return future;
    }

    /// Runs each job in one step of the cluster's thread.
    @Override
    public TransactionRunner transactions() {
        return this::transact;
    }

    private <W extends Workspace, R> CompletableFuture<R> transact(TransactionJob<W, R> job) {
        List<R> result = new ArrayList<>();
        Supplier<Bytes> work =
                () -> {
                    FakeRun run = new FakeRun(this::machine, this::command);
                    run.clusterVersion = version;
                    runs.add(run);
                    result.addAll(run.run(List.of(job), failsCommits));
                    return Bytes.EMPTY;
                };
        return run(Reach.FORWARD, work)
                .thenApply(ended ->
                        switch (ended) {
                            case Outcome.Applied _ -> result.getFirst();
                            case Outcome.Rejected rejected -> throw new RejectedException(rejected);
                            case Outcome.Unknown(String why) -> throw new UnknownException(why);
                        });
    }

    /// The transactions since the last call.
    public List<FakeRun> takeRuns() {
        List<FakeRun> taken = List.copyOf(runs);
        runs.clear();
        return taken;
    }

    /// Makes transactions that write reach their deadline.
    public void failCommits(boolean fails) {
        failsCommits = fails;
    }

    /// Size of the snapshots of all groups, after their sweeps.
    public int storedBytes() {
        return CompletableFuture.supplyAsync(this::sweepAndMeasure, thread).join();
    }

    private int sweepAndMeasure() {
        ByteArrayOutputStream saved = new ByteArrayOutputStream();
        for (StateMachine machine : open.values()) {
            while (machine.tickAtMicros() == 0) {
                machine.apply(List.of(command(Bytes.EMPTY)));
            }
            try (StateMachine.Checkpoint state = machine.checkpoint()) {
                state.writeTo(saved::write);
            }
        }
        return saved.size();
    }

    private Outcome applied(Bytes result) {
        return new Outcome.Applied(
                lastGroup, new LogPosition(1, index), nowMicros, Outcome.Served.WRITTEN, result);
    }

    private void repeat(CompletableFuture<Outcome> future, Supplier<Bytes> work) {
        try {
            future.complete(applied(work.get()));
        } catch (NotYet _) {
            if (!future.isDone()) {
                waiting.add(() -> repeat(future, work));
            }
        }
    }

    private StateMachine machine(VShardId vshard) {
        lastGroup = groupOf(vshard.value() * KeySlot.PER_VSHARD);
        return open.computeIfAbsent(view.groupOfVShard().get(vshard.value()), machines::open);
    }

    private StateMachine.Command command(Bytes bytes) {
        return new StateMachine.Command(++index, ++nowMicros, bytes);
    }

    private ClusterView build() {
        List<ClusterView.Node> nodes =
                List.of(
                        new ClusterView.Node(
                                SELF,
                                "up",
                                "127.0.0.1:1",
                                "127.0.0.1:7001",
                                true,
                                ClusterView.Reach.ALIVE),
                        new ClusterView.Node(
                                OTHER,
                                "up",
                                "127.0.0.1:2",
                                otherClient,
                                true,
                                ClusterView.Reach.ALIVE),
                        new ClusterView.Node(
                                THIRD,
                                "up",
                                "127.0.0.1:3",
                                "127.0.0.1:7003",
                                false,
                                ClusterView.Reach.DEAD));
        List<ClusterView.Group> groups = new ArrayList<>();
        groups.add(new ClusterView.Group(GroupId.METADATA, List.of(SELF), SELF, 1));
        for (int i = 1; i <= GROUPS; i++) {
            GroupId id = new GroupId(i);
            groups.add(new ClusterView.Group(id, List.of(SELF, OTHER, THIRD), leaders.get(id), 1));
        }
        List<GroupId> owners = new ArrayList<>();
        for (int vshard = 0; vshard < VShardId.COUNT; vshard++) {
            owners.add(new GroupId(1 + vshard % GROUPS));
        }
        return new ClusterView(new ClusterId(0xabcdef, 1), SELF, 42, nodes, groups, owners);
    }

    @Override
    public void close() {
        thread.shutdownNow();
        machines.close();
    }

    /// As on a node that reaches no leader.
    public volatile boolean failsLinearizableReads;

    /// As on a node that reaches no replica.
    public volatile boolean failsAllReads;

    /// As on a node without replicas.
    public volatile boolean failsLocalReads;

    /// Sets [#clusterMicros] ahead of log time, which stands still between ticks.
    public void setClock(Duration ahead) {
        correctionMicros = nowMicros + ahead.toNanos() / 1000 - scheduler().wallMicros();
    }

    /// Lets log time advance until it is at most so far behind [#clusterMicros].
    public void tickUntil(Duration behind) {
        long nanos = (clusterMicros() - nowMicros) * 1000 - behind.toNanos();
        tickAfter(Duration.ofNanos(Math.max(0, nanos)));
    }

    @Override
    public long clusterMicros() {
        return scheduler().wallMicros() + correctionMicros;
    }

    /// What [#whyClientsLeave] returns.
    public volatile String leavingCause = "";

    @Override
    public String whyClientsLeave() {
        return leavingCause;
    }

    /// What [#closed] returns.
    public volatile @Nullable ClosedState closedState;

    @Override
    public @Nullable ClosedState closed() {
        return closedState;
    }

    @Override
    public int clusterVersion() {
        return version();
    }
}
