package dev.quorate.internal.sim;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.sim.cluster.SimNode;
import dev.quorate.internal.sim.cluster.SimRoutes;
import dev.quorate.internal.sim.world.RegisterState;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.LongStream;

/// Cuts links in random patterns, and checks for each: if a majority of a group can exchange
/// messages directly or through one other node, the group soon has a leader, and serves every node
/// that reaches this leader in the same way. Routes change only when they must.
final class CutLinksRun {
    /// A link that is silent for five seconds is given up; only then are its requests repeated.
    private static final Duration GIVE_UP = Duration.ofSeconds(7);

    /// Time to notice a cut and to find a relay.
    private static final Duration SWITCH = Duration.ofMillis(3_500);

    private static final int ELECTIONS_MAX = 10;

    /// Registers from here on are not used by the other clients.
    private static final long FIRST_REGISTER = 600;

    private final Simulation simulation;
    private final SimConfig config;
    private final Prng random;
    private final SimRoutes routes;
    private final List<NodeId> nodes;
    private final List<PatientClient> clients = new ArrayList<>();
    private int round;

    /// Writes and reads one group through one node. A read waits for a minute, so it ends in time
    /// only if the node learns when a request or its reply is lost.
    private final class PatientClient {
        final SimNode node;
        final GroupId group;
        final long register;
        int boot;
        boolean isStopped;

        /// The latest round in which it has begun and completed a write and a read.
        int served = -1;

        PatientClient(NodeId id, GroupId group) {
            node = simulation.node(id);
            this.group = group;
            register = FIRST_REGISTER + group.value() - 1;
        }

        void resume() {
            if (node.isUp() && node.incarnation() != boot) {
                boot = node.incarnation();
                write();
            }
        }

        void write() {
            if (isStopped) {
                return;
            }
            int begun = round;
            simulation.requests.sendOnce(
                    node.id(),
                    id ->
                            new NodeInput.Write(
                                    id,
                                    group,
                                    RegisterState.write(register, id),
                                    deadline(1),
                                    Reach.FORWARD),
                    outcome ->
                            node.plan(
                                    1_000_000,
                                    () -> read(outcome instanceof Outcome.Applied ? begun : -1)));
        }

        void read(int written) {
            simulation.requests.sendOnce(
                    node.id(),
                    id ->
                            new NodeInput.Read(
                                    id,
                                    group,
                                    RegisterState.number(register),
                                    ReadLevel.LINEARIZABLE,
                                    deadline(60),
                                    Reach.FORWARD),
                    outcome -> {
                        if (outcome instanceof Outcome.Applied) {
                            served = Math.max(served, written);
                        }
                        node.plan(random.nextLong(500_000_000L), this::write);
                    });
        }

        long deadline(int seconds) {
            return node.now().nanos() + seconds * 1_000_000_000L;
        }
    }

    CutLinksRun(Simulation simulation, SimConfig config, Prng random) {
        this.simulation = simulation;
        this.config = config;
        this.random = random;
        routes = simulation.useRelays();
        nodes = LongStream.rangeClosed(1, config.nodes()).mapToObj(NodeId::new).toList();
    }

    /// Three or five nodes, with few other clients: a run is long.
    static SimConfig config(Prng random) {
        int nodes = random.pick(List.of(3, 5));
        SimConfig usual = SimConfig.ordinary(nodes, 1 + random.nextInt(3));
        return new SimConfig(
                nodes,
                usual.groups(),
                random.pick(List.of(3, nodes)),
                usual.timing(),
                usual.raftLimits(),
                usual.limits(),
                usual.shell(),
                new SimConfig.Load(2, 4, Duration.ofMillis(200)));
    }

    Simulation play() {
        simulation.startAll().startClients();
        heal();
        requireStableRoutes();
        for (int pattern = 0; pattern < 2; pattern++) {
            cut(random.pick(List.of(0.1, 0.3, 0.5)));
            requireService();
            disturb();
            requireService();
            heal();
        }
        clients.forEach(client -> client.isStopped = true);
        requireHeldReplies();
        return simulation.settle();
    }

    /// A leader's connections close while those towards it work. Its peers see no broken link, so
    /// its replies must wait for the new connections.
    private void requireHeldReplies() {
        simulation.run(SWITCH);
        GroupId group = new GroupId(1);
        NodeId leader = simulation.leader(group).orElse(nodes.getFirst());
        NodeId origin = random.pick(nodes.stream().filter(one -> !one.equals(leader)).toList());
        routes.close(leader, origin);
        PatientClient client = new PatientClient(origin, group);
        client.isStopped = true;
        client.read(round);
        simulation.runUntil("a reply that had no route", () -> client.served == round, GIVE_UP);
    }

    /// Cuts each link with some chance, and at least one.
    private void cut(double chance) {
        boolean hasCut = false;
        while (!hasCut && nodes.size() > 1) {
            for (NodeId one : nodes) {
                for (NodeId other : nodes.subList(0, nodes.indexOf(one))) {
                    if (random.chance(chance)) {
                        cut(one, other);
                        hasCut = true;
                    }
                }
            }
        }
    }

    private void cut(NodeId one, NodeId other) {
        switch (random.nextInt(6)) {
            case 0 -> simulation.cut(one, other);
            case 1 -> simulation.cut(other, one);
            case 2 -> routes.block(one, other);
            case 3 -> routes.block(other, one);
            default -> simulation.cut(one, other).cut(other, one);
        }
    }

    /// Adds a fault while relays are in use.
    private void disturb() {
        NodeId node = random.pick(nodes);
        switch (random.nextInt(5)) {
            case 0 -> cut(0.1);
            case 1 -> simulation.crash(node);
            case 2 ->
                    simulation
                            .crash(node)
                            .run(Duration.ofMillis(random.nextInt(500)))
                            .restart(node);
            case 3 ->
                    nodes.forEach(relay -> routes.congest(relay, random.nextLong(1_000_000_000L)));
            default -> {
                simulation.run(GIVE_UP);
                requireStableRoutes();
            }
        }
    }

    private void requireService() {
        clients.forEach(PatientClient::resume);
        simulation.run(SWITCH);
        // after a restart, links are dialled first
        requireRoutes(
                "a route between nodes that share a neighbour",
                Duration.ofSeconds(1),
                (from, to) -> !exchange(from, to) || works(from, to));
        round++;
        Duration limit = config.timing().election().multipliedBy(ELECTIONS_MAX);
        boolean isMeshed = pairs(nodes, this::exchange);
        simulation.loop.await(
                "every client that reaches a leader to be served",
                () -> unserved().isEmpty(),
                isMeshed ? limit : limit.plus(GIVE_UP.minus(SWITCH)),
                () -> String.join(", ", unserved()));
    }

    private List<String> unserved() {
        List<String> missing = new ArrayList<>();
        for (GroupInfo group : simulation.newestView().routing().groups()) {
            List<NodeId> voters = group.voters().stream().map(Member::node).toList();
            if (!hasMajority(voters)) {
                continue;
            }
            NodeId leader = simulation.leader(group.id()).orElse(null);
            if (leader == null
                    || 2 * voters.stream().filter(one -> exchange(leader, one)).count()
                            <= voters.size()) {
                missing.add(group.id() + " has no leader");
                continue;
            }
            for (PatientClient client : clients) {
                if (client.group.equals(group.id())
                        && client.served < round
                        && hasMetadata(client.node)
                        && exchange(client.node.id(), leader)) {
                    missing.add(group.id() + " of " + leader + " through " + client.node.id());
                }
            }
        }
        return missing;
    }

    /// A restarted node that has not reached the leader of group 0 knows no groups, and is not
    /// ready.
    private static boolean hasMetadata(SimNode node) {
        MetadataView view = node.view();
        return view != null && view.founded();
    }

    /// Whether all nodes of some majority can exchange messages.
    private boolean hasMajority(List<NodeId> voters) {
        for (int subset = 0; subset < 1 << voters.size(); subset++) {
            int bits = subset;
            if (Integer.bitCount(bits) == voters.size() / 2 + 1
                    && pairs(
                            voters.stream()
                                    .filter(one -> (bits >> voters.indexOf(one) & 1) == 1)
                                    .toList(),
                            this::exchange)) {
                return true;
            }
        }
        return false;
    }

    /// A node that is paused or slow must not look like a cut link.
    private void requireStableRoutes() {
        long before = routes.losses();
        Duration pause = Duration.ofMillis(random.nextInt(2_500));
        boolean hasRelays = !pairs(nodes, this::isDirect);
        // a paused relay may be replaced
        if (!hasRelays) {
            simulation.pause(random.pick(nodes), pause);
        }
        simulation.run(pause.plusSeconds(2));
        simulation.runUntil(
                "routes to stay as they are", () -> routes.losses() == before, Duration.ZERO);
    }

    private void heal() {
        simulation.heal();
        requireRoutes("all routes to be direct", GIVE_UP.plus(SWITCH), this::isDirect);
        // a link that was silent is given up, unless a keepalive is answered first
        simulation.run(Duration.ofSeconds(2));
        requireRoutes("all routes to stay direct", GIVE_UP, this::isDirect);
        // a reply that had no route at all is not reported: its request waits for the deadline
        clients.forEach(client -> client.isStopped = true);
        clients.clear();
        for (NodeId node : nodes) {
            for (int group = 1; group <= config.groups(); group++) {
                clients.add(new PatientClient(node, new GroupId(group)));
            }
        }
        clients.forEach(PatientClient::resume);
    }

    private void requireRoutes(String what, Duration limit, BiPredicate<NodeId, NodeId> isRight) {
        simulation.loop.await(what, () -> pairs(nodes, isRight), limit, () -> "see the trace");
    }

    private static boolean pairs(List<NodeId> all, BiPredicate<NodeId, NodeId> holds) {
        return all.stream().allMatch(one -> all.stream().allMatch(other -> holds.test(one, other)));
    }

    private boolean isDirect(NodeId from, NodeId to) {
        return from.equals(to) || to.equals(routes.hop(from, to));
    }

    /// Whether the frames from one node to another arrive on their current route.
    private boolean works(NodeId from, NodeId to) {
        NodeId hop = from.equals(to) ? to : routes.hop(from, to);
        return hop != null && connects(from, hop) && connects(hop, to);
    }

    private boolean exchange(NodeId one, NodeId other) {
        return nodes.stream().anyMatch(relay -> isLinked(one, relay) && isLinked(relay, other));
    }

    private boolean isLinked(NodeId one, NodeId other) {
        return connects(one, other) && connects(other, one);
    }

    private boolean connects(NodeId from, NodeId to) {
        return simulation.node(from).isUp()
                && simulation.node(to).isUp()
                && routes.connects(from, to);
    }
}
