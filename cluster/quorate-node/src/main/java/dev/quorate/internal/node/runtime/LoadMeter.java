package dev.quorate.internal.node.runtime;

import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.lane.Completions;
import dev.quorate.internal.placement.NodeLoad;
import dev.quorate.node.ClusterView;
import dev.quorate.node.NodeDurations;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Counts the requests of this node's clients by vShard. Any thread counts; one reports.
public final class LoadMeter {
    private static final long EVERY_NANOS = Duration.ofSeconds(5).toNanos();

    /// Number of reports from one measurement of sizes to the next, one minute.
    private static final int SIZES_EVERY = 12;

    // the fields of a vShard, followed by the buckets of its response times
    private static final int WRITES = 0;
    private static final int READS = 1;
    private static final int BUCKETS = 2;
    private static final int DURATIONS = DurationRecorder.BOUNDS_NANOS.length + 1;
    private static final int WIDTH = BUCKETS + DURATIONS;

    private final AtomicIntegerArray counts = new AtomicIntegerArray(VShardId.COUNT * WIDTH);
    private final RefusedShards refused = new RefusedShards();
    private final AtomicLongArray sizes = new AtomicLongArray(VShardId.COUNT);
    private final Totals writes = new Totals();
    private final Totals reads = new Totals();
    private volatile List<NodeLoad.Group> lastGroups = List.of();
    private long sinceNanos;
    private long reports;
    private long metadataTerm;
    private Map<GroupId, Long> workedBefore = Map.of();
    private NodeDurations.Histogram forcesBefore = new NodeDurations.Histogram(List.of(), 0);

    /// Durations since the start.
    private static final class Totals {
        private final List<LongAdder> buckets =
                Stream.generate(LongAdder::new).limit(DURATIONS).toList();
        private final LongAdder sumNanos = new LongAdder();

        void add(int bucket, long nanos) {
            buckets.get(bucket).increment();
            sumNanos.add(nanos);
        }
    }

    public LoadMeter(long nowNanos) {
        sinceNanos = nowNanos;
    }

    /// The vShards whose requests fail.
    public RefusedShards refused() {
        return refused;
    }

    /// The groups of the last report.
    public List<NodeLoad.Group> lastGroups() {
        return lastGroups;
    }

    /// Counts an answered request.
    ///
    /// @param nanos from the call to the answer
    public void answered(VShardId vshard, boolean isWrite, int bytes, long nanos) {
        refused.served(vshard, isWrite);
        int at = vshard.value() * WIDTH;
        int found = Arrays.binarySearch(DurationRecorder.BOUNDS_NANOS, nanos);
        int bucket = found < 0 ? -found - 1 : found;
        counts.getAndIncrement(at + (isWrite ? WRITES : READS));
        counts.getAndIncrement(at + BUCKETS + bucket);
        (isWrite ? writes : reads).add(bucket, nanos);
        sizes.getAndAdd(vshard.value(), bytes);
    }

    /// The durations of all answered writes, or reads, since the start.
    public NodeDurations.Histogram total(boolean isWrite) {
        Totals totals = isWrite ? writes : reads;
        return new NodeDurations.Histogram(
                totals.buckets.stream().map(LongAdder::sum).toList(), totals.sumNanos.sum());
    }

    /// Posts the load since the last report, every few seconds. One thread calls this.
    public void report(
            ClusterView view, ApplyLanes machines, DurationRecorder forces, Completions reactor) {
        NodeLoad measured =
                due(
                        System.nanoTime(),
                        view.groupOfVShard(),
                        machines.workedNanos(),
                        forces.histogram());
        if (measured != null) {
            ClusterView.Group metadata = view.group(GroupId.METADATA);
            if (areSizesDue(metadata == null || metadata.leader() == null ? 0 : metadata.term())) {
                machines.sizes().ask(view);
            }
            reactor.post(
                    new NodeInput.LoadMeasured(
                            new NodeLoad(
                                    measured.vshards(),
                                    measured.groups(),
                                    measured.forceMicros(),
                                    machines.sizes().take())));
        }
    }

    /// Whether to measure the sizes at this report: once a minute, and for a new leader of group 0,
    /// which has none.
    ///
    /// @param term of the leader of group 0; 0 if none is known
    boolean areSizesDue(long term) {
        if (term != metadataTerm) {
            metadataTerm = term;
            reports = 0;
        }
        return reports++ % SIZES_EVERY == 0;
    }

    /// The load since the last report; null if none is due.
    ///
    /// @param owners the group of each vShard; empty while unknown
    /// @param workedNanos how long the state machine of each group has worked since the start
    /// @param forces all forced writes since the start
    @Nullable NodeLoad due(
            long nowNanos,
            List<GroupId> owners,
            Map<GroupId, Long> workedNanos,
            NodeDurations.Histogram forces) {
        long micros = (nowNanos - sinceNanos) / 1_000;
        if (micros * 1_000 < EVERY_NANOS || owners.isEmpty()) {
            return null;
        }
        sinceNanos = nowNanos;
        List<NodeLoad.VShard> vshards = new ArrayList<>();
        Map<GroupId, long[]> durations = new TreeMap<>();
        for (int v = 0; v < VShardId.COUNT; v++) {
            long[] taken = new long[WIDTH];
            for (int i = 0; i < WIDTH; i++) {
                taken[i] = counts.getAndSet(v * WIDTH + i, 0);
            }
            if (taken[WRITES] + taken[READS] > 0) {
                vshards.add(
                        new NodeLoad.VShard(
                                new VShardId(v),
                                perSecond(taken[WRITES], micros),
                                perSecond(taken[READS], micros),
                                perSecond(sizes.getAndSet(v, 0), micros)));
                long[] all = durations.computeIfAbsent(owners.get(v), _ -> new long[DURATIONS]);
                Arrays.setAll(all, i -> all[i] + taken[BUCKETS + i]);
            }
        }
        Map<GroupId, Long> worked = new TreeMap<>(workedNanos);
        durations.keySet().forEach(group -> worked.putIfAbsent(group, 0L));
        List<NodeLoad.Group> groups = new ArrayList<>();
        worked.forEach((group, nanos) -> {
            long more = Math.max(0, nanos - workedBefore.getOrDefault(group, 0L));
            long[] all = durations.get(group);
            groups.add(
                    new NodeLoad.Group(
                            group,
                            perSecond(more / 1_000, micros),
                            all == null ? 0 : p95Micros(all)));
        });
        workedBefore = worked;
        lastGroups = List.copyOf(groups);
        long forceMicros = meanMicros(forcesBefore, forces);
        forcesBefore = forces;
        return new NodeLoad(vshards, groups, forceMicros);
    }

    /// Rounds up: what happened is never reported as nothing.
    private static long perSecond(long count, long micros) {
        return Math.ceilDiv(count * 1_000_000, micros);
    }

    private static long p95Micros(long[] counts) {
        long left = Arrays.stream(counts).sum() * 95 / 100;
        int last = DurationRecorder.BOUNDS_NANOS.length - 1;
        int bucket = 0;
        while (bucket < last && left >= counts[bucket]) {
            left -= counts[bucket++];
        }
        return DurationRecorder.BOUNDS_NANOS[bucket] / 1_000;
    }

    private static long meanMicros(NodeDurations.Histogram before, NodeDurations.Histogram now) {
        long more = count(now) - count(before);
        return more <= 0 ? 0 : (now.sumNanos() - before.sumNanos()) / more / 1_000;
    }

    private static long count(NodeDurations.Histogram histogram) {
        return histogram.counts().stream().mapToLong(Long::longValue).sum();
    }
}
