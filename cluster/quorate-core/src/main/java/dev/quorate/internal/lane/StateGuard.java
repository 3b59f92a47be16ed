package dev.quorate.internal.lane;

import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.core.ReplicaRecord;
import dev.quorate.internal.core.StoredReplica;
import dev.quorate.internal.raft.Restored;
import dev.quorate.internal.session.StateOwner;
import dev.quorate.types.ClusterId;
import dev.quorate.types.GroupId;
import dev.quorate.types.ReplicaId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Keeps a node from using or destroying stored state that is not its own (rule H2). The start
/// checks all states that it can find, and a lane checks any other one when it first opens it.
/// Thread-safe.
public final class StateGuard {
    /// How many groups a new node opens if its factory does not list them.
    private static final int PROBED_GROUPS = 16;

    private final ClusterId cluster;
    private final Map<GroupId, StoredReplica> hosted = new TreeMap<>();
    private final Set<GroupId> ended = new TreeSet<>();
    private final Map<GroupId, ReplicaId> replicas = Collections.synchronizedMap(new TreeMap<>());
    private final Set<GroupId> accepted = Collections.synchronizedSet(new TreeSet<>());

    /// A state that belongs to another node. The message has the cause and the remedy.
    public static final class ForeignState extends RuntimeException {
        private static final long serialVersionUID = 1;

        ForeignState(GroupId group, String cause) {
            super(
                    "the stored state of %s %s. Nothing was changed: start with the node directory and the state machine's files that belong together, and check that their disks are mounted. If those files are obsolete, delete them"
                            .formatted(group, cause));
        }
    }

    /// @param stored the replicas in the node's journal
    /// @param endedGroups those of which the node has had another replica
    public StateGuard(
            ClusterId cluster, List<StoredReplica> stored, Collection<GroupId> endedGroups) {
        this.cluster = cluster;
        for (StoredReplica one : stored) {
            hosted.put(one.replica().group(), one);
            replicas.put(one.replica().group(), one.replica().self());
        }
        ended.addAll(endedGroups);
        hosted.remove(GroupId.METADATA);
        ended.remove(GroupId.METADATA);
    }

    /// The same list, through which the guard gets each new replica before its machine is opened.
    public ReplicaList following(ReplicaList list) {
        return new ReplicaList() {
            @Override
            public void created(ReplicaRecord replica) {
                replicas.put(replica.group(), replica.self());
                list.created(replica);
            }

            @Override
            public void save() {
                list.save();
            }
        };
    }

    /// Checks the stored states before the node uses any. One that cannot be opened is left to its
    /// lane, unless the node has never had its group.
    ///
    /// @throws ForeignState if one is not this node's
    public void checkAll(StateMachineFactory factory, UserCode code) {
        Optional<List<GroupId>> listed = factory.storedGroups();
        for (GroupId group : listed.orElseGet(this::likelyGroups)) {
            List<Throwable> failures = new ArrayList<>();
            code.run(
                    OpenMachine.PLACE,
                    () -> probe(factory, group, listed.isPresent()),
                    failures::add);
            if (!failures.isEmpty() && failures.getFirst() instanceof ForeignState foreign) {
                throw foreign;
            }
            if (!failures.isEmpty() && listed.isPresent() && !wasHere(group)) {
                throw neverHosted(group, "cannot be opened");
            }
        }
    }

    private List<GroupId> likelyGroups() {
        Set<GroupId> known = new TreeSet<>(ended);
        known.addAll(hosted.keySet());
        return known.isEmpty()
                ? LongStream.rangeClosed(1, PROBED_GROUPS).mapToObj(GroupId::new).toList()
                : List.copyOf(known);
    }

    private void probe(StateMachineFactory factory, GroupId group, boolean isListed) {
        try (StateMachine machine = factory.openForCheck(group)) {
            check(group, machine);
            if (!isListed && !hosted.containsKey(group) && machine.durableApplied() == 0) {
                machine.destroy(); // opening it may have created files
            }
        }
    }

    /// Whether [StateMachineFactory#keepOnly] may have to delete something of this node. Otherwise
    /// it could only delete states that [#checkAll] has not found.
    public boolean mayCleanUp(StateMachineFactory factory) {
        return factory.storedGroups().isPresent() || !hosted.keySet().containsAll(ended);
    }

    /// Checks a machine that was just opened.
    ///
    /// @throws ForeignState if its state is not this node's
    void check(GroupId group, StateMachine machine) {
        if (!accepted.contains(group) && machine.durableApplied() > 0) {
            StateOwner.marksIn(machine.remembered()).forEach(mark -> requireOwn(group, mark));
            if (!wasHere(group)) {
                throw neverHosted(group, "has entries up to " + machine.durableApplied());
            }
        }
        accepted.add(group);
    }

    private void requireOwn(GroupId group, StateOwner.Mark mark) {
        StateOwner owner = mark.owner();
        if (!owner.cluster().equals(cluster)) {
            throw new ForeignState(
                    group,
                    "belongs to cluster %s, but this node's directory %s"
                            .formatted(
                                    owner.cluster(),
                                    hosted.isEmpty() ? "is new" : "to cluster " + cluster));
        }
        if (!owner.group().equals(group) || isOfOtherReplica(mark)) {
            throw new ForeignState(
                    group,
                    "was written by replica %s of %s, which is not this one"
                            .formatted(owner.replica(), owner.group()));
        }
    }

    /// A snapshot has the identity of its sender until the next tick, and a crash may leave the
    /// state of an earlier replica.
    private boolean isOfOtherReplica(StateOwner.Mark mark) {
        GroupId group = mark.owner().group();
        StoredReplica own = hosted.get(group);
        if (own == null || ended.contains(group)) {
            return false;
        }
        Restored log = own.log();
        boolean mayBeSnapshot = log.installing() != null || mark.index() <= log.compacted().index();
        return !mayBeSnapshot && !mark.owner().replica().equals(own.replica().self());
    }

    /// Whether the node had a replica of the group before this start.
    private boolean wasHere(GroupId group) {
        return hosted.containsKey(group) || ended.contains(group);
    }

    private static ForeignState neverHosted(GroupId group, String finding) {
        return new ForeignState(
                group, finding + ", but this node's directory has never had that group");
    }

    /// The identity that the group's state gets; null if it has no replica here.
    @Nullable StateOwner ownerOf(GroupId group) {
        ReplicaId replica = replicas.get(group);
        return replica == null ? null : new StateOwner(cluster, group, replica);
    }
}
