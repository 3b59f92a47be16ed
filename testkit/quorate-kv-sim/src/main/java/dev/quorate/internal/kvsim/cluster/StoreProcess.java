package dev.quorate.internal.kvsim.cluster;

import dev.quorate.internal.effect.FairQueue;
import dev.quorate.internal.gather.QueryLimits;
import dev.quorate.internal.node.SteppedNode;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.SimScheduler;
import dev.quorate.node.TransactionClient;
import dev.quorate.types.NodeId;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One running process of a node: its Redis listeners, and virtual time for their retries and for
/// blocking operations.
public final class StoreProcess extends SimScheduler {
    public final NodeId id;
    public final SteppedNode node;
    @Nullable SimQueryPorts queries;
    private final SimCluster cluster;

    private final Map<Class<?>, Object> parts = new HashMap<>();

    private final FairQueue<Runnable> bodies = new FairQueue<>();
    private final Map<Thread, Long> callers = new HashMap<>();
    private int cpus = Integer.MAX_VALUE;
    private int runningBodies;

    /// @param afterStep lets connections continue after a timer or a reply
    StoreProcess(SimCluster cluster, NodeId id, Runnable afterStep) {
        super(cluster, id, afterStep);
        this.id = id;
        this.cluster = cluster;

        node = new SteppedNode(cluster.id(), id, this, this::post, 0, StoreDraws.VSHARDS);
    }

    /// Lets only so many bodies run at a time; the callers of the others take turns, as on a real
    /// node.
    public void limitCpus(int count) {
        cpus = count;
        startBodies();
    }

    @Override
    public void spawnPreemptible(Runnable operation) {
        spawnPreemptible(0, operation);
    }

    @Override
    public void spawnPreemptible(long caller, Runnable operation) {
        bodies.add(
                new FairQueue.Owner(caller),
                () -> {
                    callers.put(Thread.currentThread(), caller);
                    try {
                        operation.run();
                    } finally {
                        callers.remove(Thread.currentThread());
                    }
                });
        startBodies();
    }

    @Override
    public long currentCaller() {
        return callers.getOrDefault(Thread.currentThread(), 0L);
    }

    private void startBodies() {
        while (isUp() && runningBodies < cpus && !bodies.isEmpty()) {
            Runnable body = bodies.remove();
            bodies.endTurn();
            runningBodies++;
            spawn(() -> {
                try {
                    body.run();
                } finally {
                    runningBodies--;
                    if (!bodies.isEmpty()) {
                        after(0, this::startBodies);
                    }
                }
            });
        }
    }

    /// Starts the queries of this process.
    public SimQueryPorts startQueries(QueryLimits limits, TransactionClient snapshots) {
        queries = new SimQueryPorts(cluster, this, limits, snapshots);
        return queries;
    }

    /// The one instance of a class that this process has.
    public <T> T part(Class<T> kind, Function<StoreProcess, T> create) {
        return kind.cast(parts.computeIfAbsent(kind, _ -> create.apply(this)));
    }
}
