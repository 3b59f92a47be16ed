package dev.quorate.app.cluster;

import dev.quorate.internal.node.config.SettingKey;
import dev.quorate.node.config.QuorateConfig;
import java.util.OptionalLong;

/// How a node divides its memory (docs/adr/0059). What heap and store leave is for the JVM itself,
/// thread stacks and network buffers. Pure.
///
/// @param storeBytes for RocksDB; 0 if the data is on the heap
public record MemoryPlan(long totalBytes, long heapBytes, long storeBytes) {
    private static final long MIB = 1 << 20;
    private static final long GIB = 1 << 30;

    /// With less, the JVM's own needs leave no room.
    private static final long TOTAL_MIN = 512 * MIB;

    /// The limits of large requests are made for this heap.
    private static final long HEAP_WANTED = GIB;

    /// Beyond this, memory is of more use in the block cache.
    private static final long HEAP_MAX = 16 * GIB;

    /// Every collector takes a multiple of this as it is.
    private static final long HEAP_STEP = 32 * MIB;

    private static final long STORE_MIN = 64 * MIB;
    private static final long JVM_BYTES = 512 * MIB;
    private static final long DEV_NODE_MAX = 4 * GIB;

    /// What the settings of a node ask for.
    ///
    /// @param totalBytes empty for `auto`
    public record Request(OptionalLong totalBytes, EngineKind engine) {
        public static final Request DEFAULT = new Request(OptionalLong.empty(), EngineKind.ROCKSDB);

        public static Request of(QuorateConfig config) {
            return new Request(
                    config.memoryBytes(),
                    config.doors().engine().equals("memory")
                            ? EngineKind.MEMORY
                            : EngineKind.ROCKSDB);
        }
    }

    /// Checks the setting `memory`.
    ///
    /// @throws CommandFailure if a node cannot run with it on this machine
    public static void check(QuorateConfig config, HostMachine machine) {
        OptionalLong total = config.memoryBytes();
        if (total.isEmpty()) {
            return;
        }
        String refused =
                "memory = \"%s\" cannot be used: ".formatted(config.text(SettingKey.MEMORY));
        if (total.getAsLong() < TOTAL_MIN) {
            throw new CommandFailure(
                    refused
                            + ("that is %dMiB, and a node needs at least 512MiB. Set a size such"
                                            + " as 2GiB, or auto.")
                                    .formatted(total.getAsLong() / MIB));
        }
        if (total.getAsLong() > machine.memoryBytes()) {
            throw new CommandFailure(
                    refused
                            + "this machine or container has only %dMiB. Set less, or auto."
                                    .formatted(machine.memoryBytes() / MIB));
        }
    }

    /// The plan for a JVM that is still to start. A size that [#check] refuses is replaced by the
    /// nearest valid one.
    public static MemoryPlan of(Request request, HostMachine machine) {
        long wanted = request.totalBytes().orElse(automatic(machine));
        long total = Math.max(TOTAL_MIN, Math.min(wanted, machine.memoryBytes()));
        long least = Math.max(total / 2, Math.min(HEAP_WANTED, total - JVM_BYTES));
        long heap =
                request.engine() == EngineKind.MEMORY
                        ? Math.max(least, total - reserve(total))
                        : Math.min(least, HEAP_MAX);
        return around(request, total, heap / HEAP_STEP * HEAP_STEP);
    }

    /// The plan for a JVM that runs with this heap, which the user may have chosen. Then an
    /// automatic total follows the heap, and a fixed one leaves the store what remains.
    public static MemoryPlan withHeap(Request request, HostMachine machine, long heapBytes) {
        MemoryPlan planned = of(request, machine);
        long total = planned.totalBytes();
        if (request.totalBytes().isEmpty() && heapBytes < planned.heapBytes()) {
            total = Math.clamp(2 * heapBytes, TOTAL_MIN, total);
        } else if (request.totalBytes().isEmpty() && heapBytes > planned.heapBytes()) {
            total = Math.max(total, Math.min(heapBytes * 3 / 2, machine.memoryBytes()));
        }
        return around(request, total, heapBytes);
    }

    /// Half of the machine: the page cache, which holds the journal and RocksDB's compressed files,
    /// has the rest. Of a small machine it takes three quarters.
    private static long automatic(HostMachine machine) {
        // the kernel reports a little less than is installed
        long installed = Math.ceilDiv(machine.memoryBytes(), GIB) * GIB;
        long share =
                Math.min(
                        Math.max(installed / 2 / machine.nodes(), 2 * HEAP_WANTED),
                        machine.memoryBytes() * 3 / 4 / machine.nodes());
        return machine.devNodes() > 0 ? Math.min(share, DEV_NODE_MAX) : share;
    }

    private static MemoryPlan around(Request request, long total, long heap) {
        long rest = total - heap;
        long store = Math.max(STORE_MIN, Math.max(rest / 4, rest - reserve(total)));
        return new MemoryPlan(total, heap, request.engine() == EngineKind.MEMORY ? 0 : store);
    }

    private static long reserve(long total) {
        return JVM_BYTES + total / 8;
    }

    /// Whether a heap that the user has chosen leaves too little of the total.
    public boolean isExceeded() {
        return heapBytes + storeBytes > totalBytes;
    }
}
