package dev.quorate.internal.node.memory;

import dev.quorate.api.StateMachine;
import dev.quorate.internal.service.ServiceHeap;
import dev.quorate.node.ServiceSizes;
import dev.quorate.types.GroupId;
import java.nio.file.Path;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/// Measures the services of a node on the lanes of their groups, and derives their budget.
/// Thread-safe.
public final class ServiceMeter {
    /// Heap that a node needs apart from its services, at least.
    private static final long NODE_BYTES = 56 << 20;

    private static final long PAUSE_NANOS_MIN = 100_000_000;

    // pauses, as multiples of the time for measuring all groups
    private static final int GROWING_FACTOR = 3;
    private static final int URGENT_FACTOR = 20;
    private static final int RELAXED_FACTOR = 200;

    /// The nodes of one JVM share its heap.
    private static final Set<ServiceMeter> IN_THIS_JVM = ConcurrentHashMap.newKeySet();

    private final OptionalLong configuredBytes;
    private final Path spills;
    private final Map<GroupId, Replica> replicas = new ConcurrentHashMap<>();
    private volatile long roundNanos;

    // input of one group after which its measurement is urgent
    private volatile long urgentBytes;

    // expected growth of one group that must not go unmeasured
    private volatile long stepBytes;

    private static final class Replica {
        final ServiceHeap machine;
        volatile Map<String, Long> sizes = Map.of();
        volatile long costNanos;
        long lastCostNanos;
        double growthPerByte;
        long measuredNanos = System.nanoTime();

        Replica(ServiceHeap machine) {
            this.machine = machine;
        }

        long totalBytes() {
            return sizes.values().stream().mapToLong(Long::longValue).sum();
        }
    }

    /// @param configuredBytes empty for a budget that follows from the heap
    /// @param spills directory for temporary files
    public ServiceMeter(OptionalLong configuredBytes, Path spills) {
        this.configuredBytes = configuredBytes;
        this.spills = spills;
    }

    /// A lane has opened a machine.
    public void opened(GroupId group, StateMachine machine) {
        if (machine instanceof ServiceHeap heap) {
            heap.spoolTo(() -> new FileSpool(spills));
            replicas.put(group, new Replica(heap));
            IN_THIS_JVM.add(this);
        }
    }

    /// Measures a group if that is due; called by its lane.
    ///
    /// @return nanoseconds until the next call is due
    public long measure(GroupId group) {
        Replica replica = replicas.get(group);
        long input = replica == null ? 0 : replica.machine.unmeasuredBytes();
        if (replica == null || input == 0) {
            return Long.MAX_VALUE;
        }
        long began = System.nanoTime();
        long pause = Math.max(PAUSE_NANOS_MIN, roundNanos * pauseFactor(replica, input));
        long left = replica.measuredNanos + pause - began;
        if (left > 0) {
            return left;
        }
        long before = replica.totalBytes();
        replica.sizes = replica.machine.measure(HeapEstimate::of);
        replica.growthPerByte = (replica.totalBytes() - before) / (double) input;
        replica.measuredNanos = System.nanoTime();
        // a single long measurement was probably held up by the garbage collector
        replica.costNanos = Math.min(replica.lastCostNanos, replica.measuredNanos - began);
        replica.lastCostNanos = replica.measuredNanos - began;
        if (replica.sizes.isEmpty()) {
            replicas.remove(group);
        }
        return Long.MAX_VALUE;
    }

    private int pauseFactor(Replica replica, long input) {
        if (input * replica.growthPerByte > stepBytes) {
            return GROWING_FACTOR;
        }
        return input >= urgentBytes ? URGENT_FACTOR : RELAXED_FACTOR;
    }

    /// The last sizes. Also adapts the pace of measurements to them.
    public ServiceSizes sizes() {
        SortedMap<String, Long> bytes = new TreeMap<>();
        replicas.values()
                .forEach(replica ->
                        replica.sizes.forEach((name, size) -> bytes.merge(name, size, Long::sum)));
        ServiceSizes sizes =
                new ServiceSizes(bytes, configuredBytes.orElseGet(this::automaticBytes));
        roundNanos = replicas.values().stream().mapToLong(replica -> replica.costNanos).sum();
        urgentBytes =
                (sizes.budgetBytes() * 7 / 10 - sizes.totalBytes())
                        / 32
                        / Math.max(1, replicas.size());
        stepBytes =
                Math.max(sizes.budgetBytes() / 50, (sizes.budgetBytes() - sizes.totalBytes()) / 4)
                        / Math.max(1, replicas.size());
        return sizes;
    }

    /// The size at which the states and the copies for their saves fill most of the heap, if all
    /// grow evenly.
    private long automaticBytes() {
        Runtime jvm = Runtime.getRuntime();
        double room = 0.8 * Math.max(jvm.maxMemory() / 4, jvm.maxMemory() - NODE_BYTES);
        long all = 0;
        long copies = 0;
        for (ServiceMeter node : IN_THIS_JVM) {
            all += node.totalBytes();
            copies += node.largestSaveBytes();
        }
        long own = totalBytes();
        // an estimate above the heap in use is too high, as when many keys share one value
        long needed = Math.min(all, jvm.totalMemory() - jvm.freeMemory()) + copies;
        // a small node is not limited for the size of another one
        return (long)
                Math.max(
                        room / 2 / Math.max(4, IN_THIS_JVM.size()),
                        own == 0 || needed == 0 ? room : room * own / needed);
    }

    private long totalBytes() {
        return replicas.values().stream().mapToLong(Replica::totalBytes).sum();
    }

    private long largestSaveBytes() {
        long largest = 0;
        for (Replica replica : replicas.values()) {
            for (long size : replica.sizes.values()) {
                largest = Math.max(largest, size * replica.machine.copiesPerSave());
            }
        }
        return largest;
    }

    /// The node has closed its machines.
    public void close() {
        IN_THIS_JVM.remove(this);
        replicas.clear();
    }
}
