package dev.quorate.internal.sim;

import dev.quorate.internal.enrolment.AdmissionPolicy;
import dev.quorate.internal.enrolment.Formation;
import dev.quorate.internal.enrolment.Inquiry;
import dev.quorate.internal.enrolment.InquiryReply;
import dev.quorate.internal.enrolment.MemberNotice;
import dev.quorate.internal.enrolment.Renaming;
import dev.quorate.internal.metadata.Majorities;
import dev.quorate.internal.sim.FormingMachine.Seat;
import dev.quorate.internal.sim.world.World;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.NodeState;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Founders and later nodes with one configuration start in any order, under crashes, lost volumes,
/// late names, partitions, a wrong list, and a second process with some node's name.
///
/// The founders never hold memberships of two clusters; no identity is used by two disks; no member
/// is replaced while it answers, or at the cost of a majority; observers never vote. After the
/// faults there is one whole cluster, unless lost volumes have made that impossible.
///
/// Rule F1: otherwise the cluster would wait for a voter that cannot enrol. Rule F2: otherwise two
/// clusters could be founded. Rule F4: otherwise a second process would evict a live member. Rule
/// F5: otherwise a start would hang without showing a cause. Rule F6: otherwise an emptied founder
/// would found again beside the later nodes. Rule F7: otherwise a cloned volume would vote.
final class FormationRun {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;
    private static final long CALM_NANOS_MAX = 60 * SECOND;

    final World world;
    final Prng random;
    private final List<String> list = new ArrayList<>();

    /// The founders first. A name leads to the first machine that has it.
    private final List<FormingMachine> machines = new ArrayList<>();

    private final List<Seat> grants = new ArrayList<>();
    private final Set<ClusterMember> used = new HashSet<>();
    private final Map<Hearing, Long> heardNanos = new HashMap<>();
    private final Map<FormingMachine, Set<NodeId>> lastHeard = new HashMap<>();
    private final Set<String> everUp = new HashSet<>();
    private final double slowShare;
    private final double crashShare;
    private final FoundingRaces races = new FoundingRaces(this);

    /// The grants of nodes that are not listed as founders.
    private final Set<InquiryReply> ofWitnesses = new HashSet<>();

    /// The last time at which a message was slow, or the network has changed.
    private long disturbedNanos;

    private @Nullable FormingMachine twin;
    private int wipesLeft;
    private long lastKey;
    private long clusters;
    private boolean isCalm;
    private boolean isRevived;

    private record ClusterMember(ClusterId cluster, NodeId node) {}

    private record Hearing(int listener, ClusterMember speaker) {}

    FormationRun(World world, Prng random) {
        this.world = world;
        this.random = random;
        slowShare = random.pick(List.of(0.0, 0.1, 0.3));
        crashShare = random.pick(List.of(0.0, 0.02, 0.1));
        wipesLeft = random.pick(List.of(0, 1, 1, 2, 3, 6));
        int founders = random.pick(List.of(1, 2, 2, 3, 3, 3, 3, 5));
        for (int i = 1; i <= founders; i++) {
            list.add("host" + i + ":7400");
        }
        int count = founders + random.nextInt(3);
        for (int i = 1; i <= count; i++) {
            add("host" + i + ":7400", i > founders && random.chance(0.4));
        }
        if (random.chance(0.25)) {
            FormingMachine original = random.pick(machines);
            twin = add(original.name, original.isObserver);
        }
        if (random.chance(0.05)) {
            machines.get(random.nextInt(founders)).isObserver = true;
        }
        if (founders > 1 && random.chance(0.25)) {
            List<String> rotated = new ArrayList<>(list);
            Collections.rotate(rotated, 1);
            machines.get(random.nextInt(founders)).founders = rotated;
        }
    }

    private FormingMachine add(String name, boolean isObserver) {
        machines.add(new FormingMachine(this, machines.size() + 1, name, list, isObserver));
        return machines.getLast();
    }

    /// Plays the faults, and then waits for one whole cluster.
    void play() {
        for (FormingMachine machine : machines) {
            machine.isResolvable = random.chance(0.8);
            after(random.nextLong(4 * SECOND), () -> resolve(machine));
            after(random.nextLong(random.pick(List.of(MILLI, 3 * SECOND))), () -> start(machine));
        }
        if (list.size() > 1 && random.chance(0.15)) {
            races.play(machines.subList(0, list.size()));
        } else if (random.chance(0.7)) {
            runFor(Formation.OBJECTION_NANOS);
        }
        for (int faults = random.nextInt(14); faults > 0; faults--) {
            runFor(random.nextLong(random.pick(List.of(SECOND, 5 * SECOND))));
            fault(random.pick(machines));
        }
        runFor(random.nextLong(4 * SECOND));
        heal();
        awaitWhole();
        if (isWhole() && machines.size() > list.size() && random.nextBoolean()) {
            emptyFounders();
            awaitWhole();
        }
    }

    /// All founders lose their disks at once, sometimes behind a partition; sometimes the later
    /// nodes follow.
    private void emptyFounders() {
        boolean isCutOff = random.chance(0.25);
        for (FormingMachine founder : machines.subList(0, list.size())) {
            founder.side = isCutOff ? 1 : 0;
            reinstall(founder);
        }
        runFor(random.nextLong(3 * Formation.OBJECTION_NANOS));
        if (random.chance(0.25)) {
            machines.subList(list.size(), machines.size()).forEach(this::reinstall);
        }
        heal();
    }

    private void awaitWhole() {
        long untilNanos = now() + CALM_NANOS_MAX;
        // replies from before the end of the faults may still arrive
        runFor(Math.max(Formation.ROUND_NANOS, disturbedNanos - now()));
        while (!isWhole() && !needsOperator()) {
            if (now() > untilNanos) {
                throw world.stuck("the nodes did not form one whole cluster: " + describe());
            }
            machines.stream().filter(this::isCastOut).forEach(this::reinstall);
            runFor(SECOND);
        }
    }

    private void resolve(FormingMachine machine) {
        machine.isResolvable = true;
        disturb(0);
    }

    private void disturb(long forNanos) {
        disturbedNanos = Math.max(disturbedNanos, now() + forNanos);
    }

    /// Starts a copy of a member's volume under a new name.
    private void rename(FormingMachine machine) {
        Renaming copy = new Renaming(machine.name, "clone:7400", Renaming.Origin.OTHER);
        if (machine.seat != null && copy.verdict(machine.founders, "") != Renaming.Verdict.REFUSE) {
            take(machine.seat);
        }
    }

    private void fault(FormingMachine machine) {
        switch (random.nextInt(8)) {
            case 7 -> rename(machine);
            case 0, 1 -> interrupt(machine, "crashes");
            case 2, 3 -> wipe(machine);
            case 4 -> {
                machines.forEach(one -> one.side = random.nextInt(2));
                event(machine, "partition");
                disturb(0);
            }
            case 5 -> {
                machines.forEach(one -> one.side = 0);
                disturb(0);
            }
            default -> {
                ReducedCluster cluster = cluster();
                if (cluster != null && random.chance(0.3)) {
                    event(machine, "gets cluster.id");
                    machine.expected = cluster.id;
                }
                machine.founders = list;
                interrupt(machine, "is configured again");
            }
        }
    }

    private void wipe(FormingMachine machine) {
        if (wipesLeft > 0 && !isCalm) {
            wipesLeft--;
            machine.wipe();
            interrupt(machine, "is wiped");
        }
    }

    private void interrupt(FormingMachine machine, String what) {
        event(machine, what);
        machine.crash();
        long longest = random.pick(List.of(MILLI, MILLI, SECOND, 8 * SECOND));
        after(random.nextLong(longest), () -> start(machine));
    }

    private void start(FormingMachine machine) {
        if (!machine.isUp && machines.contains(machine)) {
            everUp.add(machine.name);
            machine.start();
        }
    }

    /// Faults right after a step, where they matter most.
    void afterStep(FormingMachine machine) {
        if (isCalm) {
            return;
        }
        if (random.chance(crashShare)) {
            interrupt(machine, "crashes after a step");
        } else if (machine.seat != null && random.chance(2 * crashShare)) {
            wipe(machine);
        }
    }

    private void heal() {
        isCalm = true;
        disturb(0);
        if (twin != null) {
            twin.crash();
            machines.remove(twin);
        }
        for (FormingMachine machine : machines) {
            machine.side = 0;
            machine.isResolvable = true;
            boolean isMiscast =
                    machine.isObserver && machine.number <= list.size() && machine.seat == null;
            if (isMiscast || !machine.founders.equals(list)) {
                machine.isObserver &= !isMiscast;
                machine.founders = list;
                machine.crash();
            }
            start(machine);
        }
    }

    /// Whether the node was replaced, or is left over from a cluster whose founders were all wiped.
    private boolean isCastOut(FormingMachine machine) {
        ReducedCluster cluster = cluster();
        Seat seat = machine.seat;
        return seat != null
                && (isRemoved(seat) || (cluster != null && !seat.cluster().equals(cluster)));
    }

    void reinstall(FormingMachine machine) {
        event(machine, "is emptied by the operator");
        everUp.add(machine.name);
        machine.wipe();
        machine.start();
    }

    void send(FormingMachine from, String name, Inquiry inquiry, Consumer<InquiryReply> receiver) {
        FormingMachine to = named(name);
        races.deliverInquiry(
                from,
                to,
                () -> {
                    if (from.side != to.side) {
                        return;
                    }
                    boolean arrives = to.isUp && to.isResolvable && !races.isMute(from);
                    InquiryReply reply =
                            arrives ? to.reply(inquiry) : new InquiryReply.NotYet("unreachable");
                    requireSaved(to, reply);
                    if (to.number > list.size() && reply instanceof InquiryReply.Admitted) {
                        ofWitnesses.add(reply);
                    }
                    races.deliverReply(reply, () -> receiver.accept(reply));
                    if (arrives && !(reply instanceof InquiryReply.NotYet)) {
                        event(
                                to,
                                "replies "
                                        + reply.getClass().getSimpleName()
                                        + " to n"
                                        + from.number);
                        afterStep(to);
                    }
                });
    }

    void send(FormingMachine from, String name, MemberNotice notice) {
        FormingMachine to = named(name);
        after(
                messageDelay(),
                () -> {
                    if (from.side == to.side && to.isUp && to.isResolvable) {
                        to.noticed(notice);
                    }
                });
    }

    private FormingMachine named(String name) {
        return machines.stream().filter(one -> one.name.equals(name)).findFirst().orElseThrow();
    }

    /// Whether a member has been able to reach the founder ever since that has started.
    private boolean couldObject(FormingMachine member, FormingMachine first) {
        return member.seat != null
                && !isRemoved(member.seat)
                && member.isUp
                && !member.equals(twin)
                && (twin == null || !twin.name.equals(first.name))
                && member.side == first.side
                && member.founders.equals(first.founders)
                && Math.max(disturbedNanos, member.startedNanos) <= first.startedNanos;
    }

    Seat found(FormingMachine first, Formation.FoundCluster founding) {
        event(first, "founds");
        require(ofFounders().isEmpty(), "a second cluster was founded");
        require(
                machines.stream().noneMatch(one -> couldObject(one, first)),
                "a second cluster was founded within reach of a member");
        require(first.expected == null, "a node with cluster.id has founded a cluster");
        List<Bytes> keys = founding.founders().stream().map(Inquiry::key).toList();
        require(keys.contains(first.savedKey), "the founder's own key is not pinned");
        require(
                founding.nodes().stream().noneMatch(NodeInfo::isObserver),
                "an observer is a founder");
        ClusterId id = new ClusterId(0, ++clusters);
        ReducedCluster cluster =
                new ReducedCluster(id, keys, founding.entry(id, 2, FormingMachine.AUTHORITY));
        return take(new Seat(cluster, new NodeId(keys.indexOf(first.savedKey) + 1L), true, true));
    }

    InquiryReply grant(Seat seat) {
        grants.add(seat);
        return new InquiryReply.Admitted(
                seat.cluster().id, Bytes.utf8(Integer.toString(grants.size() - 1)));
    }

    Seat enter(FormingMachine machine, InquiryReply.Admitted admission) {
        Seat seat = grants.get(Integer.parseInt(admission.grant().toUtf8()));
        event(machine, "enters " + seat.cluster().id + " as " + seat.node());
        // a witness may be left from a cluster that was out of reach at a later founding
        isRevived |= ofWitnesses.contains(admission) && seat.cluster().id.low() < clusters;
        require(
                machine.number > list.size()
                        || isRevived
                        || ofFounders().stream().allMatch(seat.cluster()::equals),
                "two founders belong to different clusters");
        require(
                machine.expected == null || machine.expected.equals(admission.cluster()),
                "a node has entered another cluster than that of cluster.id");
        return take(seat);
    }

    private Seat take(Seat seat) {
        require(
                used.add(new ClusterMember(seat.cluster().id, seat.node())),
                "an identity is used twice");
        return seat;
    }

    /// Applies a member's proposal after a delay, if its side still has a majority.
    void propose(FormingMachine proposer, AdmissionPolicy.Register register) {
        ReducedCluster cluster = Objects.requireNonNull(proposer.seat).cluster();
        NodeId old = register.replaced();
        Set<NodeId> heard = lastHeard.getOrDefault(proposer, Set.of());
        if (old != null) {
            Hearing hearing = new Hearing(proposer.number, new ClusterMember(cluster.id, old));
            long sinceNanos = Math.max(proposer.startedNanos, heardNanos.getOrDefault(hearing, 0L));
            require(
                    now() - sinceNanos >= FormingMachine.REPLACE_AFTER_NANOS,
                    old + " is replaced although it was not silent for long enough");
            List<NodeId> silent =
                    cluster.view().topology().nodes().stream()
                            .map(NodeInfo::id)
                            .filter(node -> !heard.contains(node))
                            .toList();
            require(
                    Majorities.strandedWithout(cluster.view(), old, silent).isEmpty(),
                    old + " is replaced at the cost of a majority");
        }
        after(
                delay(),
                () -> {
                    if (cluster.commitsWith(heardIn(cluster, proposer.side)::contains)
                            && cluster.apply(register.entry())) {
                        event(proposer, "has added a node in place of " + old);
                        requireUniqueNames(cluster.view());
                    }
                });
    }

    private void requireUniqueNames(MetadataView view) {
        Set<String> names = new HashSet<>();
        for (NodeInfo node : view.topology().nodes()) {
            require(
                    view.isRevoked(node.id()) || names.add(node.linksAddress()),
                    "two members have one name");
        }
    }

    /// The members that a member reaches, itself included.
    Set<NodeId> heardBy(FormingMachine machine) {
        Seat seat = Objects.requireNonNull(machine.seat);
        return isRemoved(seat) ? Set.of() : heardIn(seat.cluster(), machine.side);
    }

    private Set<NodeId> heardIn(ReducedCluster cluster, int side) {
        return members(cluster, machine -> machine.isUp && machine.side == side);
    }

    private Set<NodeId> members(ReducedCluster cluster, Predicate<FormingMachine> condition) {
        Set<NodeId> nodes = new TreeSet<>();
        for (FormingMachine machine : machines) {
            Seat seat = machine.seat;
            if (seat != null
                    && seat.cluster().equals(cluster)
                    && condition.test(machine)
                    && !isRemoved(seat)) {
                nodes.add(seat.node());
            }
        }
        return nodes;
    }

    private static boolean isRemoved(Seat seat) {
        MetadataView view = seat.cluster().view();
        return view.topology().node(seat.node()) == null || view.isRevoked(seat.node());
    }

    /// Records whom a member has heard. Without a majority, the silence of all is its own.
    void observed(FormingMachine machine, Set<NodeId> heard) {
        ReducedCluster cluster = Objects.requireNonNull(machine.seat).cluster();
        boolean isCutOff = heard.size() == 1 && !cluster.commitsWith(heard::contains);
        lastHeard.put(machine, heard);
        for (NodeInfo node : cluster.view().topology().nodes()) {
            if (isCutOff || heard.contains(node.id())) {
                heardNanos.put(
                        new Hearing(machine.number, new ClusterMember(cluster.id, node.id())),
                        now());
            }
        }
    }

    boolean reachesAuthority(FormingMachine machine) {
        ReducedCluster cluster = Objects.requireNonNull(machine.seat).cluster();
        return !members(cluster, one -> one.isUp && one.side == machine.side && hasAuthority(one))
                .isEmpty();
    }

    private static boolean hasAuthority(FormingMachine machine) {
        return machine.seat != null && machine.seat.hasAuthority();
    }

    void checkObservers(ReducedCluster cluster) {
        for (NodeId observer : members(cluster, machine -> machine.isObserver)) {
            for (GroupInfo group : cluster.view().routing().groups()) {
                require(group.memberOn(observer) == null, "an observer is placed as a voter");
            }
        }
    }

    /// The cluster of which a listed founder has a membership, or else a later node; null if all
    /// are empty.
    private @Nullable ReducedCluster cluster() {
        for (FormingMachine machine : machines) {
            if (machine.seat != null) {
                return machine.seat.cluster();
            }
        }
        return null;
    }

    private List<ReducedCluster> ofFounders() {
        return machines.subList(0, list.size()).stream()
                .flatMap(founder -> Stream.ofNullable(founder.seat))
                .map(Seat::cluster)
                .toList();
    }

    private String describe() {
        ReducedCluster cluster = cluster();
        if (cluster == null) {
            return "all founders are empty";
        }
        StringBuilder text = new StringBuilder();
        for (NodeInfo node : cluster.view().topology().nodes()) {
            text.append(
                    "%s %s %s %s; "
                            .formatted(
                                    node.id(), node.linksAddress(), node.state(), node.labels()));
        }
        for (GroupInfo group : cluster.view().routing().groups()) {
            text.append("%s %s to %s; ".formatted(group.id(), group.voters(), group.members()));
        }
        return text.toString();
    }

    private boolean isWhole() {
        ReducedCluster cluster = cluster();
        if (cluster == null) {
            return false;
        }
        MetadataView view = cluster.view();
        Set<NodeId> nodes = members(cluster, _ -> true);
        long voters = machines.stream().filter(machine -> !machine.isObserver).count();
        return nodes.size() == machines.size()
                && nodes.stream().allMatch(id -> view.topology().stateOf(id) == NodeState.ACTIVE)
                && view.routing().groups().stream()
                        .allMatch(group -> isWhole(group, nodes, voters));
    }

    private static boolean isWhole(GroupInfo group, Set<NodeId> nodes, long voters) {
        return group.isSettled()
                && group.voters().size() >= Math.min(3, voters)
                && group.voters().stream().allMatch(voter -> nodes.contains(voter.node()));
    }

    /// Whether so much is lost that no rule could lead to a whole cluster. It depends on the disks
    /// only, so that a missing rule cannot excuse itself.
    private boolean needsOperator() {
        ReducedCluster cluster = cluster();
        if (machines.stream()
                .anyMatch(one ->
                        one.expected != null
                                && (cluster == null || !one.expected.equals(cluster.id)))) {
            return true;
        }
        if (cluster == null) {
            return false;
        }
        if (ofFounders().isEmpty()) {
            // only the first founder asks the later nodes
            return members(cluster, FormationRun::hasAuthority).isEmpty()
                    || lacksMajority(cluster, members(cluster, _ -> true));
        }
        boolean hasTicket = false;
        boolean hasAuthority = false;
        boolean awaitsTicket = false;
        Set<NodeId> surviving = members(cluster, _ -> true);
        for (FormingMachine founder : machines.subList(0, list.size())) {
            Seat seat = founder.seat;
            int place = cluster.founderKeys.indexOf(founder.savedKey);
            if (seat != null && !isRemoved(seat)) {
                hasTicket |= seat.hasTicket();
                hasAuthority = true;
            } else if (seat == null && place >= 0) {
                awaitsTicket = true;
                surviving.add(new NodeId(place + 1L));
            }
        }
        hasAuthority &= hasTicket || !members(cluster, FormationRun::hasAuthority).isEmpty();
        return !hasAuthority || (awaitsTicket && !hasTicket) || lacksMajority(cluster, surviving);
    }

    private static boolean lacksMajority(ReducedCluster cluster, Set<NodeId> surviving) {
        return cluster.view().routing().groups().stream()
                .anyMatch(group ->
                        !ReducedCluster.isMajority(group.voters(), surviving::contains)
                                || !ReducedCluster.isMajority(
                                        group.members(), surviving::contains));
    }

    /// Checks that a founder's key is on its disk before other nodes learn of it.
    private void requireSaved(FormingMachine machine, InquiryReply reply) {
        require(
                !(reply instanceof InquiryReply.Empty(Inquiry own))
                        || own.key().equals(machine.savedKey),
                "a founder has replied with a key that a crash would lose");
    }

    boolean isNeverUp(String name) {
        return !everUp.contains(name);
    }

    Bytes newKey() {
        return Bytes.wrap(ByteBuffer.allocate(NodeInfo.PIN_LENGTH).putLong(++lastKey).array());
    }

    /// The time of a write.
    long delay() {
        return 1 + random.nextLong(!isCalm && random.chance(slowShare) ? 3 * SECOND : 20 * MILLI);
    }

    /// The time of a message, which may exceed a round.
    long messageDelay() {
        long nanos =
                !isCalm && random.chance(slowShare / 10)
                        ? random.nextLong(3 * Formation.ROUND_NANOS)
                        : delay();
        if (nanos > 20 * MILLI) {
            disturb(nanos);
        }
        return nanos;
    }

    long now() {
        return world.nowNanos();
    }

    void after(long delayNanos, Runnable action) {
        world.events.after(delayNanos, action);
    }

    void require(boolean condition, String otherwise) {
        if (!condition) {
            throw world.unsafe(otherwise);
        }
    }

    private void event(FormingMachine machine, String what) {
        world.event(machine.number, what);
    }

    void runFor(long nanos) {
        long endNanos = now() + nanos;
        boolean hasRun = true;
        while (hasRun) {
            hasRun = world.events.next(endNanos);
        }
    }
}
