package dev.quorate.internal.core;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.raft.Configuration;
import dev.quorate.internal.raft.RaftConfig;
import dev.quorate.internal.raft.RaftEffect.RoleName;
import dev.quorate.internal.raft.RaftMessage;
import dev.quorate.internal.raft.SnapshotMeta;
import dev.quorate.internal.session.SessionCommand;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.transaction.CoordinatorEffect;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.internal.types.Moment;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.metadata.Founding;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.VersionRange;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// A cluster of whole nodes on ideal lanes and links. Time advances in milliseconds, and the
/// effects of one turn are inputs of the next.
final class ClusterHarness {
    static final VersionRange VERSIONS = new VersionRange(1, ClusterVersion.OLDEST_SERVED);

    private final Map<NodeId, HarnessNode> nodes = new TreeMap<>();
    private final Set<NodeId> cutOff = new TreeSet<>();
    private final Map<Long, Outcome> replies = new HashMap<>();
    private final NodeConfig.NodeLimits limits;
    private final RaftConfig.Limits raftLimits;
    private final MetadataEntry founding;
    private long nowMillis = 1_000;
    private long lastRequest;
    private long boots;
    private @Nullable List<Runnable> held;
    private @Nullable List<Runnable> heldEntries;
    private @Nullable List<Runnable> heldLanes;
    private final List<CoordinatorEffect> transactionSteps = new ArrayList<>();
    private final List<Long> forwardedIds = new ArrayList<>();
    private final List<Trace.InvariantBroken> halts = new ArrayList<>();
    private boolean mayHalt;
    private final List<String> trace = new ArrayList<>();
    private final NodeTrace nodeTrace = new NodeTrace();
    private final Set<NodeId> receivers = new TreeSet<>();
    private final @Nullable CheckedWrites checkedWrites;
    private long packets;

    /// The cluster versions of commands, by the node whose build knows them.
    final Map<NodeId, ToIntFunction<Bytes>> builds = new HashMap<>();

    ClusterHarness(int count, int groups) {
        this(count, groups, NodeConfig.NodeLimits.DEFAULT, RaftConfig.Limits.DEFAULT);
    }

    static ClusterHarness withTinyLimits(int count, int groups) {
        return new ClusterHarness(
                count,
                groups,
                new NodeConfig.NodeLimits(1, 1, 0, 1_000, 100_000, 500_000_000L, 1_000),
                new RaftConfig.Limits(1, 1, 1, 10_000, 0, 1, 1, 1, 10_000));
    }

    ClusterHarness(
            int count, int groups, NodeConfig.NodeLimits limits, RaftConfig.Limits raftLimits) {
        this(count, groups, limits, raftLimits, VERSIONS, null);
    }

    /// Three nodes of an old cluster version, which records no decisions and checks no replicas.
    static ClusterHarness ofVersion(int version, @Nullable CheckedWrites checkedWrites) {
        return new ClusterHarness(
                3,
                1,
                NodeConfig.NodeLimits.DEFAULT,
                RaftConfig.Limits.DEFAULT,
                new VersionRange(1, version),
                checkedWrites);
    }

    private ClusterHarness(
            int count,
            int groups,
            NodeConfig.NodeLimits limits,
            RaftConfig.Limits raftLimits,
            VersionRange versions,
            @Nullable CheckedWrites checkedWrites) {
        this.checkedWrites = checkedWrites;
        this.limits = limits;
        this.raftLimits = raftLimits;
        List<NodeInfo> infos = new ArrayList<>();
        for (long id = 1; id <= count; id++) {
            byte[] pin = new byte[32];
            pin[0] = (byte) id;
            infos.add(
                    NodeInfo.joining(new NodeId(id), "links:" + id, "client:" + id)
                            .withPin(Bytes.wrap(pin))
                            .withWire(versions));
        }
        founding = Founding.batch(new ClusterId(1, 2), infos, groups, 3);
        List<Member> members = Founding.metadataMembers(infos, 3);
        for (NodeInfo info : infos) {
            HarnessNode node = new HarnessNode(info.id());
            for (Member member : members) {
                if (member.node().equals(node.id)) {
                    node.records.put(
                            GroupId.METADATA,
                            new ReplicaRecord(GroupId.METADATA, member.replica(), members));
                }
            }
            nodes.put(node.id, node);
            start(node);
        }
    }

    /// Starts a node without data, which does not belong to the cluster yet.
    NodeId add(long id) {
        HarnessNode node = new HarnessNode(new NodeId(id));
        nodes.put(node.id, node);
        start(node);
        return node.id;
    }

    List<NodeId> nodes() {
        return List.copyOf(nodes.keySet());
    }

    HarnessNode node(NodeId id) {
        return nodes.get(id);
    }

    NodeCore core(NodeId id) {
        return nodes.get(id).core;
    }

    List<String> applied(NodeId id, GroupId group) {
        return nodes.get(id).machines.getOrDefault(group, List.of());
    }

    List<NodeId> leaders() {
        return nodes.values().iterator().next().core.groups().stream()
                .map(GroupStatus::leader)
                .toList();
    }

    /// The leader of a group as known to a node.
    NodeId leader(NodeId at, GroupId group) {
        return core(at).groups().stream()
                .filter(one -> one.group().equals(group))
                .findFirst()
                .orElseThrow()
                .leader();
    }

    NodeId nodeWithRole(GroupId group, RoleName role) {
        return nodes.values().stream()
                .filter(node -> node.core != null)
                .filter(node ->
                        node.core.groups().stream()
                                .anyMatch(g -> g.group().equals(group) && g.role() == role))
                .findFirst()
                .orElseThrow()
                .id;
    }

    NodeId nodeWithout(GroupId group) {
        return nodes.values().stream()
                .filter(node -> node.core.groups().stream().noneMatch(g -> g.group().equals(group)))
                .findFirst()
                .orElseThrow()
                .id;
    }

    long term(NodeId id, GroupId group) {
        return core(id).groups().stream()
                .filter(one -> one.group().equals(group))
                .findFirst()
                .orElseThrow()
                .term();
    }

    /// Delivers a heartbeat from `from` to `at`.
    ///
    /// @param sender replica id of the sender; `0` for the right one
    /// @param receiver replica id of the receiver; `0` for the right one
    void receiveHeartbeat(
            NodeId at, NodeId from, GroupId group, long term, long sender, long receiver) {
        PeerMessage beat =
                new PeerMessage.Raft(
                        group,
                        sender == 0 ? replica(group, from) : new ReplicaId(sender),
                        receiver == 0 ? replica(group, at) : new ReplicaId(receiver),
                        new RaftMessage.Heartbeat(term, 0, 0, 0, 0));
        nodes.get(at).inputs.add(new NodeInput.Received(from, beat));
    }

    /// The replica of the group on a third node.
    long replicaElsewhere(GroupId group, NodeId one, NodeId another) {
        NodeId third =
                nodes.keySet().stream()
                        .filter(id -> !id.equals(one) && !id.equals(another))
                        .filter(id -> nodes.get(id).records.containsKey(group))
                        .findFirst()
                        .orElseThrow();
        return replica(group, third).value();
    }

    /// Delivers a message.
    void receive(NodeId at, NodeId from, PeerMessage message) {
        nodes.get(at).inputs.add(new NodeInput.Received(from, message));
    }

    private ReplicaId replica(GroupId group, NodeId node) {
        return nodes.get(node).records.get(group).self();
    }

    /// Delivers an input of a lane.
    void deliver(NodeId at, NodeInput input) {
        nodes.get(at).inputs.add(input);
    }

    /// Records halted replicas from now on, instead of failing the test.
    void mayHalt() {
        mayHalt = true;
    }

    List<Trace.InvariantBroken> halts() {
        return halts;
    }

    void linkDown(NodeId at, NodeId peer) {
        nodes.get(at).inputs.add(new NodeInput.LinkChanged(peer, false));
    }

    /// Drops all messages from and to a node, including those that wait for it.
    void cut(NodeId id) {
        cutOff.add(id);
        nodes.get(id).inputs.removeIf(NodeInput.Received.class::isInstance);
    }

    void reconnect(NodeId id) {
        cutOff.remove(id);
    }

    void crash(NodeId id) {
        HarnessNode node = nodes.get(id);
        node.core = null;
        node.inputs.clear();
        node.machines.clear();
    }

    /// Removes the data of a replica on a node that is down. The next start detects the loss.
    LostReplica loseReplica(NodeId id, GroupId group) {
        return nodes.get(id).lose(group);
    }

    /// Removes the data of a replica on a running node, which detects the loss.
    LostReplica corrupt(NodeId id, GroupId group) {
        LostReplica lost = nodes.get(id).lose(group);
        nodes.get(id).inputs.add(new NodeInput.ReplicaLost(lost));
        return lost;
    }

    /// Proposes an entry to group 0.
    Outcome propose(NodeId at, MetadataEntry entry) {
        long id = ++lastRequest;
        Bytes payload = MetadataCodec.encode(entry);
        nodes.get(at)
                .inputs
                .add(new NodeInput.Write(id, GroupId.METADATA, payload, deadline(), Reach.FORWARD));
        return await(id);
    }

    void runUntil(String what, BooleanSupplier condition) {
        for (int i = 0; i < 20_000; i++) {
            if (condition.getAsBoolean()) {
                return;
            }
            runMillis(1);
        }
        throw new AssertionError("timed out waiting for: " + what);
    }

    void restart(NodeId id) {
        start(nodes.get(id));
    }

    Outcome write(NodeId at, GroupId group, String command, Reach reach) {
        return await(submit(at, group, command, reach));
    }

    /// Writes with a session key.
    Outcome writeOnce(NodeId at, GroupId group, long sequence) {
        long id = ++lastRequest;
        long notAfterMicros = wallMicros() + 60_000_000;
        SessionKey key = new SessionKey(SessionKey.NO_VSHARD, 1, 1, sequence, notAfterMicros);
        Bytes payload = new SessionCommand(key, Bytes.utf8("once")).encode();
        nodes.get(at)
                .inputs
                .add(new NodeInput.SessionWrite(id, group, payload, deadline(), Reach.FORWARD));
        return await(id);
    }

    /// Sends a write that waits beyond its deadline for a busy state machine.
    long submitAwaitingResult(NodeId at, GroupId group) {
        long id = ++lastRequest;
        deliver(
                at,
                new NodeInput.Write(
                        id,
                        group,
                        Bytes.utf8("a"),
                        deadline(),
                        Reach.FORWARD,
                        /* awaitsResult= */ true));
        return id;
    }

    long submit(NodeId at, GroupId group, String command, Reach reach) {
        long id = ++lastRequest;
        Bytes payload = Bytes.utf8(command);
        nodes.get(at).inputs.add(new NodeInput.Write(id, group, payload, deadline(), reach));
        return id;
    }

    Outcome read(NodeId at, GroupId group) {
        return await(ask(at, group, ReadLevel.LINEARIZABLE));
    }

    long ask(NodeId at, GroupId group, ReadLevel level) {
        long id = ++lastRequest;
        nodes.get(at)
                .inputs
                .add(new NodeInput.Read(id, group, Bytes.EMPTY, level, deadline(), Reach.FORWARD));
        return id;
    }

    /// The outcome of a request; empty if it has none yet.
    Optional<Outcome> outcome(long request) {
        return Optional.ofNullable(replies.get(request));
    }

    /// Delays the queries of all state machines until [#releaseQueries()].
    void holdQueries() {
        held = new ArrayList<>();
    }

    /// Delays the entries of all state machines until [#releaseEntries()].
    void holdEntries() {
        heldEntries = new ArrayList<>();
    }

    /// State machines do nothing, and are not even opened, until [#releaseLanes].
    void holdLanes() {
        heldLanes = new ArrayList<>();
    }

    void releaseLanes() {
        heldLanes.forEach(Runnable::run);
        heldLanes = null;
    }

    void releaseEntries() {
        heldEntries.forEach(Runnable::run);
        heldEntries = null;
    }

    void releaseQueries() {
        held.forEach(Runnable::run);
        held = null;
    }

    long wallMicros() {
        return nowMillis * 1_000;
    }

    /// Delivers a snapshot offer from `from` as the leader in this term.
    void offerSnapshot(NodeId at, NodeId from, GroupId group, long term, long index) {
        SnapshotMeta meta =
                new SnapshotMeta(
                        new LogPosition(term, index),
                        wallMicros(),
                        Configuration.of(nodes.get(at).records.get(group).founders()),
                        1,
                        Bytes.wrap(new byte[SnapshotMeta.DIGEST_BYTES]));
        receive(
                at,
                from,
                new PeerMessage.Raft(
                        group,
                        replica(group, from),
                        replica(group, at),
                        new RaftMessage.SnapshotOffer(term, meta, 0)));
    }

    List<Long> forwardedIds() {
        return List.copyOf(forwardedIds);
    }

    /// Inputs and effects of all nodes since [#startTrace], without heartbeats. What the
    /// coordinators of all nodes have told the code that runs bodies.
    List<CoordinatorEffect> transactionSteps() {
        return transactionSteps;
    }

    List<String> trace() {
        return List.copyOf(trace);
    }

    void startTrace() {
        trace.clear();
    }

    /// Number of packets sent so far, if one turn's messages to a node share one.
    long packets() {
        return packets;
    }

    long unanswered() {
        return lastRequest - replies.size();
    }

    long refused() {
        return replies.values().stream().filter(o -> !(o instanceof Outcome.Applied)).count();
    }

    void runUntilLed() {
        for (int i = 0; i < 10_000; i++) {
            runMillis(1);
            if (nodes.values().stream()
                    .filter(node -> node.core != null)
                    .allMatch(ClusterHarness::knowsLeaders)) {
                return;
            }
        }
        throw new AssertionError("no leaders");
    }

    void runMillis(int millis) {
        for (int i = 0; i < millis; i++) {
            nowMillis++;
            nodes.values().forEach(this::turn);
        }
    }

    /// Lets time pass without a turn of any node.
    void skipMillis(int millis) {
        nowMillis += millis;
    }

    private static boolean knowsLeaders(HarnessNode node) {
        long hosted =
                node.core.view().routing().groups().stream()
                        .filter(group -> group.involves(node.id))
                        .count();
        return node.core.view().founded()
                && node.core.groups().size() == hosted
                && node.core.groups().stream()
                        .allMatch(group -> group.leader() != null && group.commitIndex() > 0);
    }

    private Outcome await(long request) {
        for (int i = 0; i < 5_000; i++) {
            Outcome outcome = replies.get(request);
            if (outcome != null) {
                return outcome;
            }
            runMillis(1);
        }
        throw new AssertionError("no answer to request " + request);
    }

    private long deadline() {
        return (nowMillis + 2_000) * 1_000_000;
    }

    Moment now() {
        return new Moment(nowMillis * 1_000_000, nowMillis * 1_000);
    }

    private void start(HarnessNode node) {
        List<StoredReplica> stored = new ArrayList<>();
        for (ReplicaRecord replica : node.records.values()) {
            stored.add(new StoredReplica(replica, node.restored(replica.group())));
        }
        NodeConfig config =
                new NodeConfig(node.id, RaftConfig.Timing.DEFAULT, raftLimits, limits, founding);
        node.start(
                new NodeCore(
                        config,
                        CoreOptions.DEFAULT.withCommands(
                                command -> builds.getOrDefault(node.id, _ -> 1).applyAsInt(command),
                                checkedWrites),
                        new Random(++boots),
                        now(),
                        stored,
                        List.copyOf(node.gone),
                        List.copyOf(node.lost),
                        node.kept));
        for (HarnessNode peer : nodes.values()) {
            if (peer != node && peer.core != null) {
                node.inputs.add(new NodeInput.LinkChanged(peer.id, true));
                peer.inputs.add(new NodeInput.LinkChanged(node.id, true));
            }
        }
    }

    private void turn(HarnessNode node) {
        NodeCore core = node.core;
        if (core == null) {
            return;
        }
        for (int count = node.inputs.size(); count > 0; count--) {
            NodeInput input = node.inputs.removeFirst();
            nodeTrace.of(input).ifPresent(text -> trace.add(node.id + " <- " + text));
            core.step(now(), input, effect -> execute(node, effect));
        }
        if (now().nanos() - core.nextDeadlineNanos() >= 0) {
            core.step(now(), new NodeInput.Wakeup(), effect -> execute(node, effect));
        }
        core.flush(now(), effect -> execute(node, effect));
        packets += receivers.size();
        receivers.clear();
    }

    private void execute(HarnessNode node, NodeEffect effect) {
        nodeTrace.of(effect).ifPresent(text -> trace.add(node.id + " -> " + text));
        switch (effect) {
            case NodeEffect.ForJournal write -> node.execute(now(), write);
            case NodeEffect.Query query when held != null ->
                    held.add(() -> node.execute(now(), query));
            case NodeEffect.Apply apply when heldEntries != null ->
                    heldEntries.add(() -> node.execute(now(), apply));
            case NodeEffect.ForStateMachine work when heldLanes != null ->
                    heldLanes.add(() -> node.execute(now(), work));
            case NodeEffect.ForStateMachine work -> node.execute(now(), work);
            case NodeEffect.ForMetadata work -> node.execute(now(), work);
            case NodeEffect.Send(NodeId to, PeerMessage message) -> {
                receivers.add(to);
                if (message instanceof PeerMessage.Forward forward) {
                    forwardedIds.add(forward.requestId());
                }
                boolean isCut = cutOff.contains(to) || cutOff.contains(node.id);
                if (nodes.get(to).core != null && !isCut) {
                    nodes.get(to).inputs.add(new NodeInput.Received(node.id, message));
                }
            }
            case NodeEffect.Reply(long requestId, Outcome outcome) -> {
                if (replies.put(requestId, outcome) != null) {
                    throw new AssertionError("request " + requestId + " was answered twice");
                }
            }
            case NodeEffect.Transact(CoordinatorEffect step) -> transactionSteps.add(step);
            case NodeEffect.Traced(Trace trace) -> {
                if (trace instanceof Trace.InvariantBroken halt) {
                    if (!mayHalt) {
                        throw new AssertionError(trace.toString());
                    }
                    halts.add(halt);
                }
            }
            case NodeEffect.MetadataChanged _,
                    NodeEffect.MetadataApplied _,
                    NodeEffect.LeaderChanged _,
                    NodeEffect.Dismissed _,
                    NodeEffect.ConfigurationChanged _,
                    NodeEffect.ReleaseSnapshot _,
                    NodeEffect.DropFetched _ -> {}
            case NodeEffect.FetchSnapshot(GroupId group, NodeId _, SnapshotMeta meta) ->
                    node.inputs.add(new NodeInput.SnapshotFetched(group, meta));
        }
    }
}
