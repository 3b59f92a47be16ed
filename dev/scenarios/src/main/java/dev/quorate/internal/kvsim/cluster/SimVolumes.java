package dev.quorate.internal.kvsim.cluster;

import dev.quorate.api.ReserveUser;
import dev.quorate.internal.kv.state.GrowingWrites;
import dev.quorate.internal.node.runtime.DiskMeter;
import dev.quorate.internal.placement.DiskSpace;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.SimDisk;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// For each node, a small file system with its journal and its store. None may ever run out of
/// space.
public final class SimVolumes {
    public static final int SEGMENT_BYTES = 256 << 10;
    public static final long USUAL_BYTES = 6 << 20;

    private final SimCluster cluster;
    private final Map<NodeId, Long> capacities = new TreeMap<>();

    public SimVolumes(SimCluster cluster) {
        this.cluster = cluster;
    }

    public void resize(NodeId node, long bytes) {
        capacities.put(node, bytes);
    }

    public long freeBytes(NodeId node) {
        return capacity(node)
                - cluster.journalDisk(node).usedBytes()
                - engines(node).stream().mapToLong(SimEngine::storedBytes).sum();
    }

    private long capacity(NodeId node) {
        return capacities.getOrDefault(node, USUAL_BYTES);
    }

    private List<SimEngine> engines(NodeId node) {
        return cluster.machines(node).values().stream()
                .map(machine -> ((StoreMachine) machine).engine())
                .toList();
    }

    /// Measures the file system of a process as long as it runs.
    public void watch(StoreProcess process) {
        ReserveUser store =
                new ReserveUser() {
                    @Override
                    public boolean mayGrow(Bytes command) {
                        return GrowingWrites.includes(command);
                    }

                    @Override
                    public void reclaimSpace(long freeBytes) {
                        // a compaction takes about a second
                        if (cluster.random().chance(0.1)) {
                            engines(process.id).forEach(engine -> engine.reclaimSpace(freeBytes));
                        }
                    }
                };
        measureLater(process, new DiskMeter(store, process::post));
    }

    private void measureLater(StoreProcess process, DiskMeter meter) {
        process.after(
                DiskMeter.INTERVAL.toNanos(),
                () -> {
                    long free = freeBytes(process.id);
                    if (free < 0) {
                        throw cluster.unsafe("the disk of " + process.id + " has run out of space");
                    }
                    SimDisk journal = cluster.journalDisk(process.id);
                    journal.limit(journal.usedBytes() + free);
                    meter.measured(
                            new DiskSpace(
                                    free, DiskSpace.automaticReserve(USUAL_BYTES, SEGMENT_BYTES)));
                    measureLater(process, meter);
                });
    }
}
