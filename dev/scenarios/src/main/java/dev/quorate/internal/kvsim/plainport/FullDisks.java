package dev.quorate.internal.kvsim.plainport;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.internal.core.CoreOptions;
import dev.quorate.internal.core.NodeConfig;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.WriteCodec;
import dev.quorate.internal.kv.state.GrowingWrites;
import dev.quorate.internal.kvsim.cluster.ClusterRest;
import dev.quorate.internal.kvsim.cluster.SimVolumes;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.metadata.DiskAlerts;
import dev.quorate.internal.node.health.HealthReport;
import dev.quorate.internal.node.health.HostFacts;
import dev.quorate.internal.node.health.Problem;
import dev.quorate.internal.node.health.ProblemRules;
import dev.quorate.internal.raft.RaftConfig;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.SimConfig;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.VShardMove;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/// Clients fill the disks with their data, and delete it again. No disk may run out of space, each
/// deletion must succeed in time, no acknowledged write may be lost, and data must be able to grow
/// again afterwards.
public final class FullDisks extends PlainPortStore {
    private static final String VALUE = "v".repeat(8 << 10);
    private static final Duration DELETION = Duration.ofSeconds(3);
    private static final Duration RELIEF = Duration.ofSeconds(5);
    private static final long LINK_NANOS = 100_000_000;

    /// Logs are kept for a minute for a follower that lags.
    private static final Duration LATE_RELIEF = Duration.ofSeconds(70);

    private enum Story {
        /// All disks fill together, and a node restarts meanwhile.
        EQUAL,
        /// All disks fill together while a node is down, for which the others keep their logs.
        ONE_DOWN,
        /// One disk is full long before the others, and is enlarged later.
        ONE_SMALL,
        /// Such a node is decommissioned.
        SMALL_LEAVES,
        /// Another node is decommissioned, whose replicas must not go to the full one.
        OTHER_LEAVES
    }

    private final Story story = random.pick(List.of(Story.values()));
    private final SimVolumes volumes = new SimVolumes(cluster);
    private final ArrayDeque<String> stored = new ArrayDeque<>();
    private final List<String> absent = new ArrayList<>();
    private int keys;
    private int refusals;

    public FullDisks(SimCluster cluster) {
        super(cluster);
    }

    public SimConfig config() {
        return new SimConfig(
                story == Story.SMALL_LEAVES || story == Story.OTHER_LEAVES ? 4 : 3,
                2,
                3,
                RaftConfig.Timing.DEFAULT,
                RaftConfig.Limits.DEFAULT,
                // pieces of moves are an eighth of the room for requests
                new NodeConfig.NodeLimits(
                        4096, 4096, 1 << 20, 1_000, 400_000, 500_000_000L, 10_000),
                new SimConfig.Shell(
                        SimVolumes.SEGMENT_BYTES,
                        256,
                        10_000,
                        Duration.ofSeconds(30),
                        Duration.ofMillis(1)),
                new SimConfig.Load(1, 1, Duration.ofMillis(100)));
    }

    @Override
    public CoreOptions configure(CoreOptions usual) {
        return usual.withGrowingCommands(GrowingWrites::includes);
    }

    @Override
    public void prepare(StoreProcess process) {
        super.prepare(process);
        volumes.watch(process);
        followLinks(process);
    }

    private void followLinks(StoreProcess process) {
        process.after(
                LINK_NANOS,
                () -> {
                    for (long number = 1; number <= cluster.config().nodes(); number++) {
                        NodeId peer = new NodeId(number);
                        process.node.linkChanged(
                                peer,
                                !peer.equals(process.id) && cluster.hasLink(process.id, peer));
                    }
                    followLinks(process);
                });
    }

    @Override
    public void run() {
        count(story.name());
        cluster.simulation().run(Duration.ofNanos(2 * LINK_NANOS));
        // of four nodes, one that lacks a group
        NodeId odd =
                random.pick(
                        nodes().stream()
                                .filter(node -> nodes().size() == 3 || groupsOn(node).size() == 1)
                                .toList());
        List<NodeId> others = new ArrayList<>(nodes());
        others.remove(odd);
        PlainClient client = connect(others.getFirst());
        switch (story) {
            case EQUAL -> fillTogether(client, others.getFirst(), odd);
            case ONE_DOWN -> {
                cluster.simulation().crash(odd).run(DELETION);
                fillAndEmpty(client);
                cluster.simulation().restart(odd);
            }
            case ONE_SMALL -> {
                fillOne(client, odd);
                fillAndEmpty(client);
            }
            case SMALL_LEAVES -> {
                fillOne(client, odd);
                leave(odd);
            }
            case OTHER_LEAVES -> replaceAnother(client, odd, others.getLast());
        }
        nodes().forEach(node -> volumes.resize(node, 4 * SimVolumes.USUAL_BYTES));
        new ClusterRest(this).await();
        verify(client);
        await(
                "the alerts to end",
                RELIEF,
                () -> !new DiskAlerts(view()).hasAny() || story == Story.SMALL_LEAVES);
    }

    private void fillTogether(PlainClient client, NodeId entry, NodeId restarted) {
        fill(client, () -> refusals >= 20);
        awaitSmallJournals(RELIEF);
        cluster.simulation().run(RELIEF);
        // other files take what was reclaimed meanwhile
        nodes().forEach(node ->
                volumes.resize(node, SimVolumes.USUAL_BYTES - volumes.freeBytes(node) + (2 << 20)));
        cluster.simulation().run(Duration.ofSeconds(1));
        requireProblem(entry);
        requireRefusedByLeader(entry);
        VShardId moved = KeySlot.vshardOf(Bytes.utf8(stored.getLast()).toByteArray());
        GroupId source = Objects.requireNonNull(view().routing().groupOf(moved));
        cluster.propose(
                entry,
                new VShardMove.Prepare(
                        moved, source, new GroupId(3 - source.value()), VShardMove.PAUSE_MICROS));
        cluster.simulation().crash(restarted).run(DELETION);
        if (!source.equals(view().routing().groupOf(moved))) {
            throw cluster.unsafe(moved + " was copied to full disks");
        }
        for (int i = 0; i < 3; i++) {
            mixed(client);
        }
        cluster.simulation().run(DELETION).restart(restarted);
        empty(client);
        if (cluster.simulation().snapshotsInstalled() > 0) {
            throw cluster.unsafe(
                    "a short restart has cost a snapshot, for which there may be no room");
        }
    }

    private void fillAndEmpty(PlainClient client) {
        fill(client, () -> refusals >= 20);
        awaitSmallJournals(LATE_RELIEF);
        verify(client);
        empty(client);
    }

    /// A disk must not stay full of logs.
    private void awaitSmallJournals(Duration limit) {
        await(
                "the journals of full nodes to shrink",
                limit,
                () ->
                        nodes().stream()
                                .allMatch(node ->
                                        new DiskAlerts(view()).of(node) == null
                                                || cluster.journalDisk(node).usedBytes()
                                                        < 5L * SimVolumes.SEGMENT_BYTES));
    }

    /// The other nodes must accept all writes meanwhile.
    private void fillOne(PlainClient client, NodeId small) {
        volumes.resize(small, SimVolumes.USUAL_BYTES - volumes.freeBytes(small) + (5 << 18));
        nodes().stream()
                .filter(node -> !node.equals(small))
                .forEach(node -> volumes.resize(node, SimVolumes.USUAL_BYTES + (3 << 20)));
        fill(client, () -> keys >= 200);
        if (refusals > 0) {
            throw cluster.unsafe("writes are refused, although only " + small + " is full");
        }
        requireProblem(small);
    }

    private void replaceAnother(PlainClient client, NodeId small, NodeId leaving) {
        fillOne(client, small);
        List<GroupId> before = groupsOn(small);
        cluster.simulation().leave(leaving).run(RELIEF);
        if (!before.containsAll(groupsOn(small))) {
            throw cluster.unsafe(small + " is full, but has got a replica");
        }
        volumes.resize(small, 4 * SimVolumes.USUAL_BYTES);
        await(
                "the replicas to leave " + leaving,
                ClusterRest.LIMIT,
                () -> groupsOn(leaving).isEmpty());
    }

    private void leave(NodeId full) {
        cluster.simulation().leave(full);
        await(
                full + " to give up its replicas and their space",
                ClusterRest.LIMIT,
                () -> groupsOn(full).isEmpty() && cluster.machines(full).isEmpty());
    }

    /// Writes single commands, pipelines and transactions.
    private void fill(PlainClient client, BooleanSupplier isDone) {
        repeat(
                Duration.ofMillis(100),
                () -> {
                    if (client.isIdle()) {
                        for (int left = 1 + random.nextInt(4); left > 0; left--) {
                            set(client);
                        }
                        client.send();
                    }
                });
        await("the disks to fill", Duration.ofMinutes(2), isDone);
        stop();
        await("the last writes", DELETION, client::isIdle);
    }

    private void set(PlainClient client) {
        String key = "{" + (keys + random.nextInt(2)) / 4 + "}" + keys++;
        String command = "set " + key + " " + VALUE;
        client.call(
                random.chance(0.2) ? command + ";exists other" : command,
                reply -> {
                    if (reply.startsWith("-OOM")) {
                        refusals++;
                        absent.add(key);
                    } else if (reply.contains("+OK")) {
                        stored.add(key);
                    } else {
                        throw cluster.unsafe("a write replies " + reply);
                    }
                });
    }

    /// A deletion must not fail with the writes around it.
    private void mixed(PlainClient client) {
        set(client);
        remove(client);
        set(client);
        client.send();
        await("a deletion between writes", DELETION, client::isIdle);
    }

    private void remove(PlainClient client) {
        String key = stored.remove();
        // an expiry rewrites the value, and a log entry holds only a few
        String command =
                stored.size() % 8 == 0
                        ? "pexpire " + key + " 1"
                        : random.pick(List.of("del ", "unlink ")) + key;
        expect(client, command, ":1");
        absent.add(key);
    }

    private void empty(PlainClient client) {
        int kept = random.nextInt(10);
        while (stored.size() > kept) {
            for (int left = 1 + random.nextInt(24); left > 0 && stored.size() > kept; left--) {
                remove(client);
            }
            client.send();
            await("deletions", DELETION, client::isIdle);
            if (random.chance(0.05)) {
                expect(client, "flushall", "+OK").send();
                await("FLUSHALL", DELETION, client::isIdle);
                absent.addAll(stored);
                stored.clear();
                count("flushes");
            }
        }
        int before = stored.size();
        repeat(
                Duration.ofSeconds(1),
                () -> {
                    set(client);
                    client.send();
                });
        await(
                "data to grow again",
                story == Story.EQUAL ? RELIEF : LATE_RELIEF,
                () -> stored.size() > before);
        stop();
        await("the last writes", DELETION, client::isIdle);
    }

    private void verify(PlainClient client) {
        stored.forEach(key -> expect(client, "strlen " + key, ":" + VALUE.length()));
        absent.forEach(key -> expect(client, "exists " + key, ":0"));
        client.send();
        await("the reads", ClusterRest.LIMIT, client::isIdle);
    }

    /// A program that does not use the Redis port is refused, too.
    private void requireRefusedByLeader(NodeId entry) {
        Bytes key = Bytes.utf8("direct");
        Bytes write = WriteCodec.encode(new KvWrite.Increment(key, 1));
        var outcome =
                process(entry)
                        .node
                        .shards()
                        .withoutRetries()
                        .submit(
                                KeySlot.vshardOf(key.toByteArray()),
                                write,
                                DELETION,
                                Reach.FORWARD,
                                _ -> {});
        await("a direct write", RELIEF, outcome::isDone);
        if (!(outcome.join() instanceof Outcome.Rejected refusal
                && refusal.sentence().contains("disk.reserve"))) {
            throw cluster.unsafe("a direct write to full disks ends as " + outcome.join());
        }
    }

    private void requireProblem(NodeId node) {
        HealthReport report =
                new HealthReport(
                        node.value(),
                        "ready",
                        0,
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        List.of(),
                        HostFacts.NONE,
                        List.of(),
                        List.of(),
                        List.of(),
                        /* handlers= */ null);
        if (ProblemRules.of(view(), List.of(report), Instant.EPOCH).stream()
                .noneMatch(problem -> problem.kind() == Problem.Kind.DISK_FULL)) {
            throw cluster.unsafe("no problem names the full disk of " + node);
        }
    }

    private List<GroupId> groupsOn(NodeId node) {
        return view().routing().groups().stream()
                .skip(1)
                .filter(group -> group.involves(node))
                .map(GroupInfo::id)
                .toList();
    }

    private MetadataView view() {
        return Objects.requireNonNull(cluster.view());
    }

    private void await(String what, Duration limit, BooleanSupplier condition) {
        cluster.await(what, limit, () -> condition.getAsBoolean() ? "" : "in the story " + story);
    }
}
