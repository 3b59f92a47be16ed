package dev.quorate.tables.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.core.NodeEffect;
import dev.quorate.internal.node.SteppedNode;
import dev.quorate.internal.session.SessionCommand;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.sim.SimApplication;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.SimScheduler;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.internal.types.Hash64;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.RejectedException;
import dev.quorate.query.GatherOperation;
import dev.quorate.query.QueryFailure;
import dev.quorate.tables.Table;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.lucene.store.ByteBuffersDirectory;

/// The processes of a simulated cluster with tables, on which clients run the production steps.
final class SimTableNodes implements SimApplication {
    /// The tags of all keys.
    static final List<String> TAGS = List.of("a", "b", "c", "d");

    static final VShardSet VSHARDS = VShardSet.of(TAGS.stream().map(Table::vshardOf).toList());
    private static final Duration LIMIT = Duration.ofMillis(500);

    private final SimCluster cluster;
    private final TreeMap<NodeId, Port> processes = new TreeMap<>();
    private long starts;
    private int running;

    record Port(SimScheduler scheduler, SteppedNode node) implements TablePort {
        @Override
        public VShardSet vshards() {
            return VSHARDS;
        }

        @Override
        public CompletableFuture<Outcome> submit(VShardId vshard, Bytes command) {
            SessionKey key =
                    new SessionKey(
                            vshard.value(),
                            scheduler.randomId(),
                            scheduler.randomId(),
                            1,
                            scheduler.wallMicros() + 2_000_000);
            return node.shards()
                    .submitOnce(
                            vshard,
                            new SessionCommand(key, command).encode(),
                            LIMIT,
                            Reach.FORWARD);
        }

        @Override
        public <Q, P> P gather(
                GatherOperation<TableView, Q, P> operation, Q request, Duration deadline) {
            return VSHARDS.toList().stream()
                    .map(vshard ->
                            node.shards()
                                    .ask(
                                            vshard,
                                            SimTablesMachine.request(vshard, operation, request),
                                            ReadLevel.LINEARIZABLE,
                                            LIMIT,
                                            Reach.FORWARD))
                    .toList()
                    .stream()
                    .map(asked -> operation.results().decode(resultOf(scheduler.join(asked))))
                    .reduce((left, right) -> operation.combine(request, left, right))
                    .orElseThrow();
        }

        private static Bytes resultOf(Outcome outcome) {
            if (outcome instanceof Outcome.Applied applied) {
                return applied.result();
            }
            assertThat(outcome.toString()).doesNotContain("QUERY_FAILED");
            throw new RejectedException(QueryFailure.lost(outcome.toString()).outcome());
        }
    }

    SimTableNodes(SimCluster cluster) {
        this.cluster = cluster;
    }

    /// Runs a client on any node.
    ///
    /// @param onFailure runs after a typed failure or a crash
    void run(Consumer<TablePort> client, Runnable onFailure) {
        if (processes.isEmpty()) {
            cluster.after(30_000_000, onFailure);
            return;
        }
        Port process = processes.get(any());
        running++;
        process.scheduler()
                .spawn(() -> {
                    boolean isDone = false;
                    try {
                        client.accept(process);
                        isDone = true;
                    } catch (WriteFailed | RejectedException failure) {
                        cluster.event("a client has failed: " + failure.getMessage());
                    } finally {
                        running--;
                        if (!isDone) {
                            cluster.after(30_000_000, onFailure);
                        }
                    }
                });
    }

    NodeId any() {
        return cluster.random().pick(List.copyOf(processes.keySet()));
    }

    boolean isIdle() {
        return running == 0;
    }

    void close() {
        processes.values().forEach(process -> process.scheduler().crash());
    }

    @Override
    public void started(NodeId id, MetadataView view) {
        SimScheduler scheduler = new SimScheduler(cluster, id, () -> {});
        SteppedNode node =
                new SteppedNode(
                        cluster.id(),
                        id,
                        scheduler,
                        scheduler::post,
                        ++starts << 32,
                        VSHARDS.toList());
        processes.put(id, new Port(scheduler, node));
        node.accept(new NodeEffect.MetadataChanged(MetadataView.EMPTY, view));
    }

    @Override
    public void effect(NodeId id, NodeEffect effect) {
        if (processes.containsKey(id)) {
            processes.get(id).node().accept(effect);
        }
    }

    @Override
    public void crashed(NodeId id) {
        processes.remove(id).scheduler().crash();
    }

    @Override
    public boolean delays(NodeId from, NodeId to, PeerMessage message) {
        return false;
    }

    @Override
    public StoredMachine create(GroupId group) {
        return new SimTablesMachine(group, new ByteBuffersDirectory());
    }

    @Override
    public long snapshotHash(Bytes snapshot) {
        return Hash64.of(snapshot);
    }

    @Override
    public int versionOf(Bytes command) {
        return TableCommand.versionOf(command);
    }
}
