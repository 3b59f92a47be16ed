package dev.quorate.internal.sim;

import dev.quorate.internal.core.NodeConfig.NodeLimits;
import dev.quorate.internal.raft.RaftConfig.Limits;
import dev.quorate.internal.raft.RaftConfig.Timing;
import java.time.Duration;
import java.util.List;

/// Configuration of a simulated cluster. Drawn from the seed like the faults, because many bugs
/// show only with unusual limits.
///
/// @param nodes number of founding nodes
/// @param groups number of data groups
/// @param replicas number of replicas per group
/// @param shell settings of each process outside the node core
/// @param load the clients
public record SimConfig(
        int nodes,
        int groups,
        int replicas,
        Timing timing,
        Limits raftLimits,
        NodeLimits limits,
        Shell shell,
        Load load) {
    /// Settings of a process outside the node core.
    ///
    /// @param segmentBytes size of a journal segment
    /// @param turnInputsMax maximum number of inputs per turn
    /// @param mailboxMax maximum number of waiting messages from peers; further ones are dropped
    /// @param flushEvery interval at which state machines are made durable
    /// @param applyCost longest duration of applying one batch
    public record Shell(
            int segmentBytes,
            int turnInputsMax,
            int mailboxMax,
            Duration flushEvery,
            Duration applyCost) {
        private static final Shell ORDINARY =
                new Shell(256 << 10, 256, 10_000, Duration.ofSeconds(1), Duration.ofMillis(1));

        private Shell withEveryBoundAtOne() {
            return new Shell(segmentBytes, 1, 1, flushEvery, Duration.ofMillis(1));
        }
    }

    /// The clients.
    ///
    /// @param clients number of concurrent clients
    /// @param keys number of registers and of lists
    /// @param thinkMax longest pause between two operations of a client
    public record Load(int clients, int keys, Duration thinkMax) {
        private static final Load ORDINARY = new Load(4, 8, Duration.ofMillis(20));
    }

    /// A cluster with ordinary settings.
    public static SimConfig ordinary(int nodes, int groups) {
        return new SimConfig(
                nodes,
                groups,
                nodes,
                Timing.DEFAULT,
                Limits.DEFAULT,
                NodeLimits.DEFAULT,
                Shell.ORDINARY,
                Load.ORDINARY);
    }

    /// A random configuration within the allowed ranges.
    public static SimConfig drawn(Prng random) {
        int nodes = random.pick(List.of(3, 3, 5));
        int groups = random.chance(0.6) ? 1 + random.nextInt(3) : 1 + random.nextInt(20);
        boolean tiny = random.chance(0.15);
        return new SimConfig(
                nodes,
                groups,
                nodes == 5 && random.chance(0.5) ? 5 : 3,
                timing(random),
                tiny ? tinyLimits() : limits(random),
                tiny ? new NodeLimits(1, 1, 0, 4, 50, 500_000_000L, 1_000) : nodeLimits(random),
                new Shell(
                        random.pick(List.of(128 << 10, 160 << 10, 256 << 10)),
                        tiny ? 1 : random.pick(List.of(1, 8, 256)),
                        random.pick(List.of(64, 10_000)),
                        Duration.ofMillis(random.pick(List.of(50, 500, 3000))),
                        Duration.ofMillis(random.pick(List.of(1, 1, 10)))),
                new Load(
                        1 + random.nextInt(6),
                        1 + random.nextInt(8),
                        Duration.ofMillis(random.pick(List.of(5, 50, 300)))));
    }

    /// A random configuration with every limit at 1 (rule R10).
    public static SimConfig tiny(Prng random) {
        SimConfig some = drawn(random);
        return new SimConfig(
                some.nodes,
                1 + random.nextInt(3),
                some.replicas,
                some.timing,
                tinyLimits(),
                new NodeLimits(1, 1, 0, 1 + random.nextInt(3), 1, 500_000_000L, 1_000),
                some.shell.withEveryBoundAtOne(),
                new Load(6, some.load.keys, Duration.ofMillis(5)));
    }

    /// This configuration with other numbers of nodes and groups.
    public SimConfig resized(int newNodes, int newGroups) {
        int most = Math.min(replicas, newNodes);
        return new SimConfig(newNodes, newGroups, most, timing, raftLimits, limits, shell, load);
    }

    /// This configuration with another number of replicas per group.
    public SimConfig withReplicas(int newReplicas) {
        return new SimConfig(nodes, groups, newReplicas, timing, raftLimits, limits, shell, load);
    }

    /// This configuration with other heartbeat and election timeouts.
    public SimConfig withTiming(Timing newTiming) {
        return new SimConfig(nodes, groups, replicas, newTiming, raftLimits, limits, shell, load);
    }

    /// This configuration with other Raft limits.
    public SimConfig withRaftLimits(Limits newLimits) {
        return new SimConfig(nodes, groups, replicas, timing, newLimits, limits, shell, load);
    }

    /// This configuration with logs that are compacted after this number of entries.
    SimConfig withCompactionAfter(int entries) {
        return withRaftLimits(raftLimits.withLog(entries, raftLimits.retainEntries()));
    }

    /// This configuration with very short logs, so that lagging replicas need snapshots, and this
    /// number of concurrent journal writes per replica.
    SimConfig withFrequentSnapshots(int writes) {
        return withRaftLimits(
                new Limits(
                        raftLimits.messageBytes(),
                        raftLimits.inflightMessages(),
                        raftLimits.inflightBytes(),
                        raftLimits.uncommittedBytes(),
                        raftLimits.cacheBytes(),
                        raftLimits.applyBytes(),
                        writes,
                        10,
                        10));
    }

    /// This configuration without small limits on requests: clients of services send many session
    /// writes, and a request to every group at once, beside watches that always wait.
    public SimConfig withRoomForServices() {
        NodeLimits many =
                new NodeLimits(
                        limits.journalCredits(),
                        limits.applyCredits(),
                        limits.logMemoryBytes(),
                        Math.max(100, limits.requestsMax()),
                        Math.max(1 << 20, limits.requestBytesMax()),
                        limits.leaderWaitNanos(),
                        NodeLimits.DEFAULT.rememberedMax());
        return new SimConfig(nodes, groups, replicas, timing, raftLimits, many, shell, load);
    }

    /// This configuration with room in the journal for the moves of a long run, which carry many
    /// kept results.
    public SimConfig withLargeSegments() {
        Shell large =
                new Shell(
                        1 << 20,
                        shell.turnInputsMax(),
                        shell.mailboxMax(),
                        shell.flushEvery(),
                        shell.applyCost());
        return new SimConfig(nodes, groups, replicas, timing, raftLimits, limits, large, load);
    }

    /// This configuration with other clients.
    public SimConfig withClients(int newClients, Duration newThinkMax) {
        Load other = new Load(newClients, load.keys, newThinkMax);
        return new SimConfig(nodes, groups, replicas, timing, raftLimits, limits, shell, other);
    }

    /// Whether some limit is so small that lagging replicas need a round trip per entry.
    public boolean hasTinyLimits() {
        return raftLimits.messageBytes() < 1024
                || raftLimits.inflightBytes() < 1024
                || raftLimits.uncommittedBytes() < 1024
                || limits.journalCredits() < 4
                || limits.applyCredits() < 4
                || shell.turnInputsMax < 8
                || shell.mailboxMax < 64;
    }

    private static Limits tinyLimits() {
        return new Limits(1, 1, 1, 1, 0, 1, 1, 1, 100);
    }

    private static Limits limits(Prng random) {
        return new Limits(
                random.pick(List.of(1, 300, 4096, 256 << 10)),
                random.pick(List.of(1, 2, 64)),
                random.pick(List.of(1, 4096, 4 << 20)),
                random.pick(List.of(200, 4096, 16 << 20)),
                random.pick(List.of(0, 300, 1 << 20)),
                random.pick(List.of(1, 300, 1 << 20)),
                random.pick(List.of(1, 2, 4)),
                random.pick(List.of(1, 20, 4096)),
                random.pick(List.of(10, 100, 100_000)));
    }

    private static NodeLimits nodeLimits(Prng random) {
        return new NodeLimits(
                random.pick(List.of(1, 3, 4096)),
                random.pick(List.of(1, 3, 4096)),
                2_000,
                random.pick(List.of(2, 100, 100_000)),
                200,
                random.pick(List.of(0L, 50_000_000L, 500_000_000L)),
                random.pick(List.of(2, 1_000)));
    }

    private static Timing timing(Prng random) {
        int heartbeat = random.pick(List.of(20, 50, 100));
        int times = random.pick(List.of(2, 3, 5, 10));
        return new Timing(
                Duration.ofMillis(heartbeat), Duration.ofMillis((long) heartbeat * times));
    }

    /// Upper bound of the number of events in a span of simulated time; more indicate an endless
    /// loop.
    public long eventsIn(Duration span) {
        double beats = 1e9 / timing.heartbeat().toNanos();
        double perSecond = 100_000 + beats * groups * replicas * 40;
        return 200_000 + (long) (perSecond * span.toNanos() / 1e9);
    }
}
