package dev.quorate.internal.sim;

import dev.quorate.internal.enrolment.KeyRotation;
import dev.quorate.internal.sim.cluster.SimNode;
import dev.quorate.metadata.KeyOwner;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeKeyChange;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// Nodes rotate their keys with the production [KeyRotation] and the real group 0, under crashes,
/// partitions and late proposals.
///
/// At every moment, the files of every node must accept the key that each other one presents: all
/// could restart then, without a quorum to learn from. At the end nothing is staged, and each
/// node's key is pinned.
final class KeyRotationRun {
    private static final long TICK_NANOS = 200_000_000;
    private static final long LATE_NANOS = 15_000_000_000L;
    private final Simulation simulation;
    private final Prng random;
    private final NodeClients clients;
    private final Map<NodeId, Member> members = new TreeMap<>();
    private long lastKey;
    private boolean isCalm;
    private int lateProposals;

    /// A node's key and its copy of its peers' keys, which are on disk, and the rotation of its
    /// process.
    private final class Member {
        final SimNode node;
        Bytes used;
        MetadataView saved;
        KeyRotation rotation;
        int boot;
        boolean wantsKey;

        Member(SimNode node) {
            this.node = node;
            saved = simulation.newestView();
            used = pinIn(saved);
            rotation = new KeyRotation(node.id(), node.now().nanos());
            boot = node.incarnation();
        }

        Bytes pinIn(MetadataView view) {
            return Objects.requireNonNull(view.topology().node(node.id())).spkiPin();
        }

        void tick() {
            node.world().events.after(1 + random.nextLong(TICK_NANOS), this::tick);
            MetadataView view = node.isUp() && !node.isPaused() ? node.view() : null;
            if (view == null) {
                return;
            }
            if (boot != node.incarnation()) {
                boot = node.incarnation();
                rotation = new KeyRotation(node.id(), node.now().nanos());
            }
            if (view.index() > saved.index() && random.chance(0.3)) {
                saved = view;
            }
            // as on a node, a view that is still being replayed decides nothing
            if (view.index() >= saved.index()) {
                execute(rotation.step(view, used, node.now().nanos()));
            }
            members.values()
                    .forEach(other -> {
                        requireAccepts(other);
                        other.requireAccepts(this);
                    });
        }

        void execute(KeyRotation.Step step) {
            switch (step) {
                case KeyRotation.Idle _ -> {
                    if (wantsKey || (!isCalm && random.chance(0.05))) {
                        rotation.begin(newKey(), node.now().nanos());
                    }
                }
                case KeyRotation.Propose(NodeKeyChange entry) -> propose(entry);
                case KeyRotation.Ask(List<NodeId> nodes, Bytes key) ->
                        nodes.forEach(id -> ask(Objects.requireNonNull(members.get(id)), key));
                case KeyRotation.Switch(Bytes key) -> {
                    used = key;
                    wantsKey = false;
                }
                case KeyRotation.Wait _, KeyRotation.GiveUp _ -> {}
            }
        }

        void propose(NodeKeyChange entry) {
            simulation.operator.propose(node, entry);
            if (!isCalm && random.chance(0.3)) {
                lateProposals++;
                node.world()
                        .events
                        .after(
                                random.nextLong(LATE_NANOS),
                                () -> {
                                    lateProposals--;
                                    if (node.isUp()) {
                                        simulation.operator.propose(node, entry);
                                    }
                                });
            }
        }

        void ask(Member other, Bytes key) {
            if (other.node.isUp()
                    && !simulation.network.isCut(other.node.id(), node.id())
                    && other.saved.identities().stagedKey(node.id()).equals(key)) {
                node.plan(
                        random.nextLong(!isCalm && random.chance(0.3) ? LATE_NANOS : TICK_NANOS),
                        () -> rotation.stored(other.node.id(), key));
            }
        }

        void requireAccepts(Member other) {
            if (!saved.ownerOf(other.used).equals(new KeyOwner.Member(other.node.id()))) {
                throw node.world()
                        .unsafe(node.id() + " would refuse the key of " + other.node.id());
            }
        }
    }

    KeyRotationRun(Simulation simulation, SimConfig config, Prng random) {
        this.simulation = simulation;
        this.random = random;
        clients = new NodeClients(simulation, config, random);
    }

    Simulation play() {
        List<NodeId> nodes = clients.nodes();
        Scenario.upgraded(simulation.startAll(), nodes.size()).settle();
        nodes.forEach(id -> members.put(id, new Member(simulation.node(id))));
        members.values().forEach(Member::tick);
        for (int round = 0; round < 4; round++) {
            simulation.run(Duration.ofMillis(random.nextInt(6_000)));
            NodeId node = random.pick(nodes);
            switch (random.nextInt(3)) {
                case 0 -> simulation.crash(node);
                case 1 -> nodes.forEach(simulation::crash);
                default -> simulation.network.partition(List.of(node));
            }
            simulation
                    .run(Duration.ofMillis(random.nextInt(random.pick(List.of(1_000, 14_000)))))
                    .heal();
        }
        isCalm = true;
        members.values().forEach(member -> member.wantsKey = true);
        simulation.runUntil(
                "every node to have a new, pinned key",
                () ->
                        lateProposals == 0
                                && members.values().stream().noneMatch(one -> one.wantsKey)
                                && areAllPinned(),
                Duration.ofSeconds(60));
        return simulation.settle();
    }

    private boolean areAllPinned() {
        MetadataView view = simulation.newestView();
        return view.identities().staged().isEmpty()
                && members.values().stream().allMatch(one -> one.pinIn(view).equals(one.used));
    }

    private Bytes newKey() {
        return Bytes.wrap(ByteBuffer.allocate(NodeInfo.PIN_LENGTH).putLong(--lastKey).array());
    }
}
