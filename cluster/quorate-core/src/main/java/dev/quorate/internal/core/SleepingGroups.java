package dev.quorate.internal.core;

import dev.quorate.internal.raft.RaftConfig;
import dev.quorate.internal.raft.RaftInput;
import dev.quorate.internal.raft.RaftMessage;
import dev.quorate.internal.swim.Incarnation;
import dev.quorate.internal.swim.Members;
import dev.quorate.internal.swim.StoreLiveness;
import dev.quorate.internal.swim.SupportConfig;
import dev.quorate.internal.swim.SupportEffect;
import dev.quorate.internal.swim.SupportInput;
import dev.quorate.internal.swim.SupportMessage;
import dev.quorate.internal.types.Moment;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Lets the idle groups of a node sleep, and wakes them when the node of their leader or of a
/// follower stops responding (rule R13). So idle groups cost a few messages per pair of nodes,
/// however many they are.
///
/// A node that responds may still have stopped to lead one of its groups. Therefore each request
/// for support carries a digest of the sleeping groups that the receiver follows (rule R12). If the
/// receiver's own digest differs by the same amount for some time, it wakes its replicas.
final class SleepingGroups {
    /// Least requests for support in an election timeout. Most requests are sent earlier, together
    /// with the heartbeats of group 0.
    private static final int REQUESTS = 3;

    /// Election timeouts for which digests may differ: long enough for a follower that has woken up
    /// alone to wake its leader.
    private static final int DIFFERENCE_TIMEOUTS = 4;

    private static final Duration SUSPENSION = Duration.ofMillis(500);

    /// Steps a replica.
    interface Stepper {
        void step(GroupReplica group, RaftInput input);
    }

    /// @param amount this node's digest minus the other's
    private record Difference(long amount, long sinceNanos) {}

    private final Turn turn;
    private final ReplicaTable replicas;
    private final SleepDigests digests;
    private final Stepper stepper;
    private final StoreLiveness support;
    private final long electionNanos;
    private final TreeSet<NodeId> supporters = new TreeSet<>();
    private final Map<NodeId, Difference> differences = new TreeMap<>();
    private List<NodeInfo> members = List.of();
    private long membersVersion;

    SleepingGroups(
            NodeId self,
            RaftConfig.Timing timing,
            Moment now,
            Turn turn,
            ReplicaTable replicas,
            Stepper stepper) {
        this.turn = turn;
        this.replicas = replicas;
        this.digests = new SleepDigests(replicas);
        this.stepper = stepper;
        Duration election = timing.election();
        electionNanos = election.toNanos();
        // the start's wall clock time distinguishes the boots of a node
        Incarnation epoch = new Incarnation(Math.max(1, now.wallMicros()), 0);
        SupportConfig config =
                new SupportConfig(election.dividedBy(REQUESTS), election, SUSPENSION);
        support = new StoreLiveness(config, self, epoch, now);
    }

    /// When [#wakeup] must be called next.
    long nextDeadlineNanos() {
        return support.nextDeadlineNanos();
    }

    @SuppressWarnings("ReferenceEquality") // equal lists that are not the same only cost time
    void wakeup(MetadataView view) {
        List<NodeInfo> now = view.topology().nodes();
        if (now != members) {
            members = now;
            List<NodeId> ids = now.stream().map(NodeInfo::id).toList();
            step(new SupportInput.MembersChanged(new Members(++membersVersion, ids)));
        }
        if (turn.now().nanos() - support.nextDeadlineNanos() >= 0) {
            step(new SupportInput.Wakeup());
        }
    }

    /// Called at the end of a turn: what is due soon shares the packets of the turn's messages.
    void flush() {
        if (turn.takeSent() && support.isDueSoon(turn.now())) {
            step(new SupportInput.Sending());
        }
    }

    private void step(SupportInput input) {
        support.step(turn.now(), input, this::execute);
    }

    private void execute(SupportEffect effect) {
        switch (effect) {
            case SupportEffect.Send(NodeId to, SupportMessage message) -> {
                long asleep =
                        message instanceof SupportMessage.Request ? digests.led(to).digest() : 0;
                turn.emit(new NodeEffect.Send(to, new PeerMessage.Support(message, asleep)));
            }
            case SupportEffect.Lost(NodeId by, Incarnation _) ->
                    wake(group -> group.raft().isLeader() && SleepDigests.hasMember(group, by));
            case SupportEffect.Withdrawn(NodeId to, Incarnation _) ->
                    wake(group -> to.equals(group.leader()));
            case SupportEffect.Gained _, SupportEffect.Given _, SupportEffect.RaiseEpoch _ -> {}
        }
    }

    private void wake(Predicate<GroupReplica> which) {
        for (GroupReplica group : replicas.all()) {
            if (group.raft().isAsleep() && which.test(group)) {
                stepper.step(group, new RaftInput.Awake());
            }
        }
    }

    // ---- falling asleep ------------------------------------------------------------------------

    /// Called after a heartbeat of a group that is led here and has the members that group 0
    /// assigns. Group 0 itself never sleeps: its heartbeats show which nodes respond.
    void beat(GroupReplica group) {
        Moment now = turn.now();
        if (group.id().equals(GroupId.METADATA)
                || !group.raft().isIdle(now)
                || (group.locks() != null && !group.locks().isIdle())) {
            return;
        }
        boolean isSupported = true;
        boolean isNew = false;
        for (Member member : group.raft().configuration().everyone()) {
            if (!member.replica().equals(group.record().self())) {
                isNew |= supporters.add(member.node());
                isSupported &= support.isSupportedBy(member.node(), now);
            }
        }
        if (isNew) {
            step(new SupportInput.Wanted(List.copyOf(supporters)));
        }
        if (isSupported) {
            Incarnation epoch = support.epoch();
            stepper.step(group, new RaftInput.Sleep(epoch.boot(), epoch.count()));
        }
    }

    /// Whether a follower may sleep, because this node supports the leader's node.
    boolean admits(NodeId from, RaftMessage.Sleep request) {
        return support.supports(from, new Incarnation(request.boot(), request.count()), turn.now());
    }

    // ---- agreement on who sleeps ---------------------------------------------------------------

    void received(NodeId from, PeerMessage.Support message) {
        step(new SupportInput.Received(from, message.message()));
        if (message.message() instanceof SupportMessage.Request request
                && support.supports(from, request.epoch(), turn.now())) {
            SleepDigests.Shared followed = digests.followed(from);
            // they have now heard of their leader
            followed.groups().forEach(group -> group.raft().leaderSupported(turn.now()));
            compare(from, followed.digest() - message.asleep());
        }
    }

    private void compare(NodeId leader, long amount) {
        long nowNanos = turn.now().nanos();
        Difference before = differences.get(leader);
        if (amount == 0) {
            differences.remove(leader);
        } else if (before == null || before.amount() != amount) {
            differences.put(leader, new Difference(amount, nowNanos));
        } else if (nowNanos - before.sinceNanos() > DIFFERENCE_TIMEOUTS * electionNanos) {
            differences.remove(leader);
            wake(group -> leader.equals(group.leader()));
        }
    }
}
