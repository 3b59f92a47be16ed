package dev.quorate.internal.sim.operator;

import dev.quorate.api.Reach;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.placement.ReplicaMoves;
import dev.quorate.internal.raft.RaftEffect.RoleName;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.cluster.Invariants;
import dev.quorate.internal.sim.cluster.SimNode;
import dev.quorate.internal.sim.invariant.GroupFacts;
import dev.quorate.internal.sim.invariant.MigrationCheck;
import dev.quorate.internal.sim.world.World;
import dev.quorate.metadata.GroupInfo;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataEntry.SetPlacement;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.MigrationStateTable;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Simulated operator who moves replicas between nodes and leaders between replicas at random,
/// while clients work. Also sends the requests of other simulated operators.
public final class Operator {

    private static final long PATIENCE_NANOS = 2_000_000_000L;

    private final World world;
    private final List<SimNode> nodes;
    private final Prng random;
    private final TreeSet<Long> openRequests = new TreeSet<>();
    private boolean running;
    private boolean moved;
    private long lastRequest;

    public Operator(World world, List<SimNode> nodes) {
        this.world = world;
        this.nodes = nodes;
        random = world.random.fork();
    }

    /// Starts to move replicas and leaders.
    public void start(long everyNanosMax) {
        running = true;
        plan(everyNanosMax);
    }

    /// Cancels some of the replica moves that are in progress from now on, in any phase.
    public void cancelMoves(int count) {
        if (count == 0) {
            return;
        }
        world.events.after(
                1 + random.nextLong(800_000_000L),
                () -> {
                    SimNode through = random.pick(nodes);
                    MetadataView view = through.view();
                    List<MigrationStateTable.Row> moves =
                            view == null ? List.of() : view.migrations().rows();
                    if (!moves.isEmpty()) {
                        propose(
                                through,
                                ReplicaMoves.abort(random.pick(moves), MigrationCheck.CANCELLED));
                    }
                    cancelMoves(moves.isEmpty() ? count : count - 1);
                });
    }

    public void stop() {
        running = false;
    }

    /// Records the answer to one of the operator's requests. There must be only one.
    public void replied(long requestId) {
        if (!openRequests.remove(requestId)) {
            throw world.unsafe("the operator's request " + requestId + " was answered again");
        }
    }

    private void plan(long everyNanosMax) {
        world.events.after(
                1 + random.nextLong(everyNanosMax),
                () -> {
                    if (running) {
                        act();
                        plan(everyNanosMax);
                    }
                });
    }

    private void act() {
        MetadataView view = newestView();
        SimNode through = random.pick(nodes);
        if (view == null || !view.founded() || !through.isUp()) {
            return;
        }
        GroupInfo group = random.pick(view.routing().groups());
        if (random.chance(0.3) || group.id().equals(GroupId.METADATA)) {
            transfer(group.id());
        } else {
            move(through, view, group);
        }
    }

    private void transfer(GroupId group) {
        transfer(group, random.chance(0.3) ? null : random.pick(nodes).id());
    }

    /// Asks the leader of the group to transfer its leadership.
    ///
    /// @param target the next leader; null if the group may choose
    public void transfer(GroupId group, @Nullable NodeId target) {
        for (SimNode node : nodes) {
            if (leads(node, group)) {
                long id = nextRequest();
                node.post(
                        new NodeInput.Transfer(
                                id, group, target, node.now().nanos() + PATIENCE_NANOS));
            }
        }
    }

    private void move(SimNode through, MetadataView view, GroupInfo group) {
        int size = random.pick(List.of(1, 2, 3, 3, 3, nodes.size()));
        List<NodeId> goal = new ArrayList<>();
        for (SimNode node : nodes) {
            goal.add(random.nextInt(goal.size() + 1), node.id());
        }
        place(through, view, group, goal.subList(0, Math.min(size, goal.size())));
    }

    /// Requests a placement of the group on these nodes.
    public void place(GroupId id, List<NodeId> goal) {
        MetadataView view = newestView();
        GroupInfo group = view == null ? null : view.routing().group(id);
        if (view == null || group == null) {
            throw world.stuck("no running node knows " + id);
        }
        for (SimNode node : nodes) {
            if (node.isUp()) {
                place(node, view, group, goal);
                return;
            }
        }
        throw world.stuck("all nodes are down");
    }

    /// Whether group 0 has recorded the placement of the group on these nodes.
    public boolean hasPlacement(GroupId id, List<NodeId> goal) {
        MetadataView view = newestView();
        GroupInfo group = view == null ? null : view.routing().group(id);
        return group != null && group.members().stream().map(Member::node).toList().equals(goal);
    }

    private void place(SimNode through, MetadataView view, GroupInfo group, List<NodeId> goal) {
        long nextReplica = view.nextReplicaId();
        List<Member> members = new ArrayList<>();
        for (NodeId node : goal) {
            Member known = replicaOn(group, node);
            members.add(known != null ? known : new Member(node, new ReplicaId(nextReplica++)));
        }
        moved = true;
        propose(through, new SetPlacement(group.id(), members));
    }

    /// Proposes an entry to group 0 through a node.
    public void propose(SimNode through, MetadataEntry entry) {
        through.post(
                new NodeInput.Write(
                        nextRequest(),
                        GroupId.METADATA,
                        MetadataCodec.encode(entry),
                        through.now().nanos() + PATIENCE_NANOS,
                        Reach.FORWARD));
    }

    /// Groups that are not at their requested placement, for failure messages.
    public String unfinished(Invariants invariants) {
        StringBuilder text = new StringBuilder();
        MetadataView view = newestView();
        if (view == null) {
            return "all nodes are down";
        }
        for (GroupInfo group : view.routing().groups()) {
            GroupFacts facts = invariants.groups().get(group.id());
            text.append(group.id())
                    .append(" should be on ")
                    .append(group.members())
                    .append(", is on ")
                    .append(facts == null ? "no node" : facts.configuration())
                    .append("; ");
        }
        return text.toString();
    }

    private static @Nullable Member replicaOn(GroupInfo group, NodeId node) {
        for (Member member : group.configuration().all()) {
            if (member.node().equals(node)) {
                return member;
            }
        }
        return group.memberOn(node);
    }

    private long nextRequest() {
        long id = --lastRequest;
        openRequests.add(id);
        return id;
    }

    /// Whether the voters and learners of every group are at the requested placement.
    public boolean isCompleted(Invariants invariants) {
        MetadataView view = newestView();
        if (!moved || view == null) {
            return true;
        }
        for (GroupInfo group : view.routing().groups()) {
            GroupFacts facts = invariants.groups().get(group.id());
            if (facts == null
                    || !new HashSet<>(facts.configuration().voters())
                            .equals(new HashSet<>(group.members()))
                    || !new HashSet<>(facts.configuration().learners())
                            .equals(new HashSet<>(group.listeners()))) {
                return false;
            }
        }
        return true;
    }

    /// The latest state of group 0 on any running node; null if all nodes are down.
    public @Nullable MetadataView newestView() {
        MetadataView newest = null;
        for (SimNode node : nodes) {
            MetadataView view = node.view();
            if (view != null && (newest == null || view.index() > newest.index())) {
                newest = view;
            }
        }
        return newest;
    }

    private static boolean leads(SimNode node, GroupId group) {
        return node.status(group).filter(status -> status.role() == RoleName.LEADER).isPresent();
    }
}
