package dev.quorate.internal.kvsim.cluster;

import dev.quorate.api.StateMachineFactory;
import dev.quorate.internal.backups.export.ChangesMissed;
import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.node.BackupCut;
import dev.quorate.internal.node.call.RolloutGate;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.SimApplication;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.Violation;
import dev.quorate.internal.views.ViewBorrower;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A program on a simulated cluster, the store or a service: its processes, on which operators run
/// the production steps.
public abstract class SimProgram implements SimApplication {
    private static final long REGISTER_NANOS = 30_000_000;

    public final SimCluster cluster;
    public final Prng random;
    public final LateSteps lateSteps;

    /// How often each kind of operation has succeeded.
    public final Map<String, Integer> counts = new TreeMap<>();

    private final TreeMap<NodeId, StoreProcess> processes = new TreeMap<>();

    /// Null unless clients that are not nodes connect.
    public @Nullable ProcessPorts ports;

    /// Repeated actions end when this changes.
    private int phase;

    /// Number of operations of [#operate] in progress.
    public int operations;

    public SimProgram(SimCluster cluster) {
        this.cluster = cluster;
        random = cluster.random();
        lateSteps = new LateSteps(cluster);
    }

    /// Number of calls of all clients that have no reply yet.
    public abstract int inFlight();

    /// Lets clients continue after a timer, a reply or a crash.
    public abstract void receive();

    /// The vShards that clients use.
    public List<VShardId> vshards() {
        return StoreDraws.VSHARDS;
    }

    /// Starts a blocking operation on any node, unless one runs.
    public void operate(Consumer<StoreProcess> operation) {
        StoreProcess process = anyProcess();
        if (process == null || operations > 0) {
            return;
        }
        operations++;

        process.spawn(() -> {
            try {
                operation.accept(process);
            } catch (BackupCut.Failed | ChangesMissed failed) {
                cluster.event("an operation on " + process.id + " failed: " + failed.getMessage());
            } finally {
                operations--;
            }
        });
    }

    public void count(String what) {
        counts.merge(what, 1, Integer::sum);
    }

    /// Runs an action at random intervals, until [#stop].
    public void repeat(Duration pauseMax, Runnable action) {
        int begun = phase;
        cluster.after(
                1 + random.nextLong(pauseMax.toNanos()),
                () -> {
                    if (phase == begun && cluster.stallNanos() > 0) {
                        cluster.after(
                                cluster.stallNanos(),
                                () -> {
                                    if (phase == begun) {
                                        repeat(pauseMax, action);
                                    }
                                });
                    } else if (phase == begun) {
                        action.run();
                        repeat(pauseMax, action);
                    }
                });
    }

    /// Ends all repeated actions.
    public void stop() {
        phase++;
    }

    /// The running nodes.
    public List<NodeId> nodes() {
        return List.copyOf(processes.keySet());
    }

    /// The process of a running node.
    public StoreProcess process(NodeId node) {
        return Objects.requireNonNull(processes.get(node));
    }

    /// A process that has loaded the routing table; null if there is none.
    public @Nullable StoreProcess anyProcess() {
        List<StoreProcess> ready =
                processes.values().stream()
                        .filter(one -> !one.node.view().groupOfVShard().isEmpty())
                        .toList();
        return ready.isEmpty() ? null : random.pick(ready);
    }

    /// Ends the threads of blocking operations.
    public void close() {
        processes.values().forEach(StoreProcess::crash);
    }

    /// Runs a scenario's steps and closes the program.
    ///
    /// @param subject what has failed if a step throws
    /// @return the counts of the run
    public Map<String, Integer> play(String subject, Runnable steps) {
        try {
            steps.run();
            return counts;
        } catch (Violation violation) {
            throw violation;
        } catch (RuntimeException bug) {
            throw cluster.unsafe(subject + " failed", bug);
        } finally {
            close();
        }
    }

    @Override
    public void started(NodeId node, MetadataView view) {
        StoreProcess process =
                new StoreProcess(
                        cluster,
                        node,
                        () -> {
                            receive();
                            if (ports != null) {
                                ports.pump(node);
                            }
                        });
        processes.put(node, process);
        effect(node, new NodeEffect.MetadataChanged(MetadataView.EMPTY, view));
        prepare(process);
    }

    /// Sets up a process that has just started.
    public void prepare(StoreProcess process) {}

    /// Registers a start after its announcement, as a real node does, and then serves clients.
    public void register(
            StoreProcess process,
            RolloutGate gate,
            long bootEpoch,
            StateMachineFactory machines,
            Runnable whenReady) {
        process.after(
                REGISTER_NANOS,
                () -> {
                    NodeInfo known = process.node.metadata().topology().node(process.id);
                    if (known != null
                            && process.node.version() >= cluster.firstBuild()
                            && gate.isAnnounced()) {
                        if (known.incarnation() == bootEpoch) {
                            whenReady.run();
                            Optional.ofNullable(ports)
                                    .ifPresent(open -> open.listen(process, machines));
                            return;
                        }
                        cluster.propose(
                                process.id,
                                new TopologyChange.Rejoin(
                                        registering(known).withIncarnation(bootEpoch)));
                    }
                    register(process, gate, bootEpoch, machines, whenReady);
                });
    }

    /// What a start registers about its node, beside its boot epoch.
    public NodeInfo registering(NodeInfo known) {
        return known;
    }

    /// The queries of a running process; null if it has none.
    public @Nullable SimQueryPorts queriesOf(NodeId node) {
        StoreProcess process = processes.get(node);
        return process == null ? null : process.queries;
    }

    @Override
    public void received(NodeId node, NodeId from, PeerMessage.QueryFrame frame) {
        SimQueryPorts queries = queriesOf(node);
        if (queries != null) {
            queries.received(from, frame);
        }
    }

    @Override
    public @Nullable ViewBorrower borrower(NodeId node, long ticket) {
        SimQueryPorts queries = queriesOf(node);
        return queries == null ? null : queries.borrowers.get(ticket);
    }

    @Override
    public void effect(NodeId node, NodeEffect effect) {
        StoreProcess process = processes.get(node);
        if (process != null) {
            process.node.accept(effect);
            if (effect instanceof NodeEffect.Reply || effect instanceof NodeEffect.Transact) {
                process.after(0, () -> {});
            } else if (effect instanceof NodeEffect.Apply apply) {
                lateSteps.applying(apply.entries());
            }
        }
    }

    @Override
    public boolean delays(NodeId from, NodeId to, PeerMessage message) {
        return lateSteps.delays(from, to, message);
    }

    @Override
    public void crashed(NodeId node) {
        if (ports != null) {
            ports.crashed(node);
        }
        Objects.requireNonNull(processes.remove(node)).crash();
        receive();
    }
}
