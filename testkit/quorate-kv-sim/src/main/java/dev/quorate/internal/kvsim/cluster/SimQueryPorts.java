package dev.quorate.internal.kvsim.cluster;

import dev.quorate.api.Outcome;
import dev.quorate.internal.gather.QueryLimits;
import dev.quorate.internal.gather.SpillFiles;
import dev.quorate.internal.gather.WorkBudget;
import dev.quorate.internal.node.query.QueryHost;
import dev.quorate.internal.node.query.QueryPorts;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.views.ViewBorrower;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.node.TransactionClient;
import dev.quorate.query.QueryFailure;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The lane, threads, links and spill files of the queries of one simulated process.
public final class SimQueryPorts implements QueryPorts.Peers, SpillFiles, WorkBudget.Timer {
    private static final long MILLISECOND = 1_000_000;

    public final QueryHost host;
    public final Map<Long, ViewBorrower> borrowers = new HashMap<>();

    /// Number of tasks that the query threads have got.
    public int tasks;

    /// How often work is slow to start, and how often it stops at a check of its budget.
    public double stallChance;

    public double yieldChance;

    /// Peers that run a release without queries.
    public Predicate<NodeId> isOld = _ -> false;

    public int openFiles;
    private final SimCluster cluster;
    private final StoreProcess process;
    private final ArrayDeque<Runnable> lane = new ArrayDeque<>();
    private final Set<Thread> threads = new HashSet<>();

    SimQueryPorts(
            SimCluster cluster,
            StoreProcess process,
            QueryLimits limits,
            TransactionClient snapshots) {
        this.cluster = cluster;
        this.process = process;
        host =
                process.node.startQueries(
                        new QueryPorts(
                                limits,
                                this::onLane,
                                (_, task) -> onThread(task),
                                /* threadCount= */ 2,
                                this,
                                this,
                                this,
                                borrowers),
                        snapshots);
    }

    private void onLane(Runnable task) {
        lane.add(task);
        if (lane.size() == 1) {
            process.after(
                    0,
                    () -> {
                        while (!lane.isEmpty()) {
                            lane.getFirst().run();
                            lane.removeFirst();
                        }
                    });
        }
    }

    private void onThread(Runnable task) {
        tasks++;
        Prng random = cluster.random();
        long delayNanos =
                random.nextLong(random.chance(stallChance) ? 300 * MILLISECOND : MILLISECOND / 10);
        process.after(
                delayNanos,
                yieldChance == 0
                        ? task
                        : () ->
                                process.spawn(() -> {
                                    threads.add(Thread.currentThread());
                                    task.run();
                                    threads.remove(Thread.currentThread());
                                }));
    }

    @Override
    public long yieldIfDue() {
        if (threads.contains(Thread.currentThread()) && cluster.random().chance(yieldChance)) {
            process.sleep(cluster.random().nextLong(30 * MILLISECOND));
        }
        return process.nanos();
    }

    void received(NodeId from, PeerMessage.QueryFrame frame) {
        if (isOld.test(process.id)) {
            throw cluster.unsafe(process.id + " has got a frame that its release does not support");
        }
        host.received(from, frame);
    }

    @Override
    public Outcome.@Nullable Rejected refusal(NodeId peer) {
        return isOld.test(peer)
                ? QueryFailure.permanent(Outcome.Code.UNSUPPORTED, peer + " is old").outcome()
                : null;
    }

    @Override
    public void send(NodeId to, PeerMessage.QueryFrame frame) {
        if (process.isUp()) {
            cluster.send(process.id, to, frame);
        }
    }

    @Override
    public Opened create() {
        openFiles++;
        List<Bytes> blocks = new ArrayList<>();
        return new Opened() {
            @Override
            public long append(Bytes block) {
                blocks.add(block);
                return blocks.size() - 1L;
            }

            @Override
            public Bytes read(long position, int length) {
                return blocks.get((int) position);
            }

            @Override
            public void delete() {
                blocks.clear();
                openFiles--;
            }
        };
    }
}
