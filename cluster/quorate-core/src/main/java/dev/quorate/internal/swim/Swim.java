package dev.quorate.internal.swim;

import dev.quorate.internal.swim.MemberStates.Effect;
import dev.quorate.internal.swim.SwimEffect.LeaveCompleted;
import dev.quorate.internal.swim.SwimInput.Leave;
import dev.quorate.internal.swim.SwimInput.LinkDown;
import dev.quorate.internal.swim.SwimInput.LinkUp;
import dev.quorate.internal.swim.SwimInput.MembersChanged;
import dev.quorate.internal.swim.SwimInput.Received;
import dev.quorate.internal.swim.SwimInput.RttSample;
import dev.quorate.internal.swim.SwimInput.Wakeup;
import dev.quorate.internal.swim.SwimMessage.Ack;
import dev.quorate.internal.swim.SwimMessage.Gossip;
import dev.quorate.internal.swim.SwimMessage.Nack;
import dev.quorate.internal.swim.SwimMessage.Ping;
import dev.quorate.internal.swim.SwimMessage.PingRequest;
import dev.quorate.internal.swim.SwimMessage.Sync;
import dev.quorate.internal.swim.SwimMessage.SyncReply;
import dev.quorate.internal.types.Moment;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The failure detector of a node, as a deterministic state machine: SWIM (Das, Gupta and Motivala,
/// DSN 2002) with the extensions of Lifeguard (arXiv 1707.00788).
///
/// It performs no I/O and never reads a clock: [#step] takes the time and one [SwimInput], and
/// emits [SwimEffect]s. Equal inputs, times and random seed give equal effects. It never changes
/// the set of members; its assumptions about them are not stored and are lost when the process
/// ends.
///
/// Not thread-safe: one reactor owns it.
public final class Swim {
    private static final long IDLE_NANOS = Duration.ofHours(1).toNanos();

    private final SwimConfig config;
    private final LocalMember self;
    private final MemberTable table;
    private final MemberUpdates updates = new MemberUpdates();
    private final LocalHealth health;
    private final MemberStates states;
    private final Outbox outbox;
    private final ProbeScheduler probes;
    private final Dissemination dissemination;
    private final IsolationDetector isolation;
    private long membersVersion = -1;
    private long deadlineNanos;
    private long leaveNanos;
    private boolean left;
    private long received;
    private long refused;
    private long stalls;

    /// Creates a failure detector without members.
    ///
    /// @param cluster included in every packet
    /// @param self the id of this node
    /// @param incarnation its boot epoch, durably increased at this start, and count 0; or the last
    ///   incarnation of [SwimEffect.RaiseIncarnation], if that is greater
    /// @param random determines order and phases only
    /// @param start the time of construction
    public Swim(
            SwimConfig config,
            ClusterId cluster,
            NodeId self,
            Incarnation incarnation,
            RandomGenerator random,
            Moment start) {
        this.config = config;
        this.self = new LocalMember(cluster, self, incarnation);
        table = new MemberTable(random);
        health = new LocalHealth(config.isLifeguard() ? config.limits().localHealthMax() : 0);
        isolation = new IsolationDetector(config, table, start);
        states = new MemberStates(config, this.self, table, updates, health, isolation);
        outbox = new Outbox(config, this.self, table, updates);
        probes =
                new ProbeScheduler(
                        config, this.self, table, states, health, isolation, outbox, random, start);
        dissemination =
                new Dissemination(
                        config, this.self, table, updates, outbox, isolation, random, start);
        updates.add(this.self.asUpdate());
        rearm(start);
    }

    /// Advances the detector by one input.
    public void step(Moment now, SwimInput input, SwimEffects out) {
        if (left) {
            deadlineNanos = now.nanos() + IDLE_NANOS;
            return;
        }
        watchForStalls(now);
        switch (input) {
            case MembersChanged(Members members) -> membersChanged(now, members);
            case Received(SwimPacket packet) -> received(now, packet, out);
            case LinkUp(NodeId peer) -> linkUp(now, peer, out);
            case LinkDown(NodeId peer) -> linkDown(now, peer, out);
            case RttSample(NodeId peer, long rttNanos) -> answered(now, peer, rttNanos, out);
            case Leave _ -> leave(now, out);
            case Wakeup _ -> wakeup(now, out);
        }
        rearm(now);
    }

    /// When [Wakeup] is due next, on the clock of [Moment#nanos()]: subtract before comparing.
    public long nextDeadlineNanos() {
        return deadlineNanos;
    }

    private void rearm(Moment now) {
        long earliest = now.nanos() + IDLE_NANOS;
        earliest = dissemination.deadlineNanos(earliest);
        earliest = suspicionDeadlineNanos(now, earliest);
        if (!self.isLeaving()) {
            earliest = probes.deadlineNanos(earliest);
        } else if (leaveNanos - earliest < 0) {
            earliest = leaveNanos;
        }
        // an overdue deadline becomes `now`, so that it is not mistaken for a pause of this node
        deadlineNanos = earliest - now.nanos() < 0 ? now.nanos() : earliest;
    }

    private long suspicionDeadlineNanos(Moment now, long otherwise) {
        long graceNanos = isolation.graceEndNanos();
        if (!isolation.isIsolated(now)) {
            return states.deadlineNanos(otherwise);
        }
        return graceNanos - otherwise < 0 ? graceNanos : otherwise;
    }

    /// Detects that this process was paused: its deadline passed long ago, and answers and
    /// refutations are still waiting to be read. That time counts against this node only, not
    /// against others, which is the idea of Lifeguard measured directly.
    private void watchForStalls(Moment now) {
        long lateNanos = now.nanos() - deadlineNanos;
        if (config.isLifeguard() && lateNanos > config.timing().probeInterval().toNanos()) {
            stalls++;
            health.worsen(1);
            Duration late = Duration.ofNanos(lateNanos);
            isolation.postpone(late);
            states.postpone(late);
            probes.postpone(now, late);
        }
    }

    private void wakeup(Moment now, SwimEffects out) {
        if (!isolation.isIsolated(now)) {
            states.expire(now, out);
        }
        if (!self.isLeaving()) {
            probes.wakeup(now, out);
        }
        dissemination.wakeup(now, out);
        if (self.isLeaving()) {
            completeLeave(now, out);
        }
    }

    /// Applies a new list of members from group 0: new members count as alive, and everything about
    /// former ones is dropped.
    private void membersChanged(Moment now, Members members) {
        if (members.version() <= membersVersion) {
            return;
        }
        membersVersion = members.version();
        List<NodeId> gone = new ArrayList<>();
        for (MemberRecord entry : table.all()) {
            if (Collections.binarySearch(members.nodes(), entry.id()) < 0) {
                gone.add(entry.id());
            }
        }
        for (NodeId member : gone) {
            states.forget(member);
            probes.forget(member);
        }
        boolean grew = false;
        for (NodeId member : members.nodes()) {
            if (!member.equals(self.id()) && table.get(member) == null) {
                long pauseNanos = config.timing().probeInterval().toNanos();
                table.add(new MemberRecord(member, now.nanos(), pauseNanos));
                probes.add(member);
                grew = true;
            }
        }
        if (grew) {
            dissemination.syncSoon(now);
        }
    }

    private void received(Moment now, SwimPacket packet, SwimEffects out) {
        NodeId from = packet.from();
        if (!packet.cluster().equals(self.cluster())
                || !packet.to().equals(self.id())
                || from.equals(self.id())) {
            refused++;
            return;
        }
        received++;
        MemberRecord sender = table.get(from);
        if (sender == null) {
            nonMember(packet, out);
            return;
        }
        recordContact(now, out);
        MemberUpdate alive = new MemberUpdate(from, Liveness.ALIVE, packet.incarnation(), from);
        if (apply(now, alive, out) == Effect.RETURNED) {
            dissemination.syncWith(from, out);
        }
        for (MemberUpdate update : packet.updates()) {
            apply(now, update, out);
        }
        answer(now, from, packet.message(), out);
    }

    private void recordContact(Moment now, SwimEffects out) {
        Duration silent = isolation.contact(now);
        if (!silent.isZero()) {
            states.postpone(silent);
            states.reviveAfterSilence(now, silent, out);
            dissemination.syncSoon(now);
        }
    }

    /// Handles a packet of a node that is not a member here yet. A ping is answered, so that the
    /// node does not suspect this one; its statements about others are ignored.
    private void nonMember(SwimPacket packet, SwimEffects out) {
        if (packet.message() instanceof Ping(long sequence)) {
            outbox.sendBare(packet.from(), new Ack(sequence), out);
        }
    }

    private void answer(Moment now, NodeId from, SwimMessage message, SwimEffects out) {
        switch (message) {
            case Ping(long sequence) -> probes.pinged(from, sequence, out);
            case PingRequest(long sequence, NodeId target) ->
                    probes.pingRequested(now, from, sequence, target, out);
            case Ack(long sequence) -> {
                probes.acknowledged(now, from, sequence, out);
                notifySuspect(now, from, out);
            }
            case Nack(long sequence) -> probes.nacked(from, sequence);
            case Gossip _ -> notifySuspect(now, from, out);
            case Sync sync -> {
                applyAll(now, sync.known(), out);
                dissemination.answer(from, sync, out);
                notifySuspect(now, from, out);
            }
            case SyncReply(List<MemberUpdate> known) -> applyAll(now, known, out);
        }
    }

    /// Notifies a sender that is recorded as suspect or dead, so that it can refute this; at most
    /// once per probe interval.
    private void notifySuspect(Moment now, NodeId from, SwimEffects out) {
        MemberRecord entry = table.get(from);
        long pauseNanos = config.timing().probeInterval().toNanos();
        if (entry != null
                && (entry.state() == Liveness.DEAD || entry.state() == Liveness.SUSPECT)
                && entry.mayNotify(now.nanos(), pauseNanos)) {
            outbox.send(from, new Gossip(), out);
        }
    }

    private void applyAll(Moment now, List<MemberUpdate> known, SwimEffects out) {
        for (MemberUpdate update : known) {
            apply(now, update, out);
        }
    }

    private Effect apply(Moment now, MemberUpdate update, SwimEffects out) {
        Effect effect = states.receive(now, update, out);
        switch (effect) {
            case ACCUSED -> probes.verify(now, update.about(), out);
            case RETURNED -> dissemination.syncSoon(now);
            case NOTHING, OTHER -> {}
        }
        return effect;
    }

    private void linkUp(Moment now, NodeId peer, SwimEffects out) {
        MemberRecord entry = table.get(peer);
        if (entry == null) {
            return;
        }
        recordContact(now, out);
        if (entry.state() == Liveness.ALIVE) {
            probes.confirmAlive(peer);
        } else {
            probes.probe(now, peer, out);
        }
    }

    private void linkDown(Moment now, NodeId peer, SwimEffects out) {
        MemberRecord entry = table.get(peer);
        if (entry != null && entry.state().isPresent()) {
            probes.probe(now, peer, out);
        }
    }

    private void answered(Moment now, NodeId peer, long rttNanos, SwimEffects out) {
        if (table.get(peer) != null) {
            recordContact(now, out);
            probes.measured(peer, rttNanos);
            probes.confirmAlive(peer);
            notifySuspect(now, peer, out);
        }
    }

    private void leave(Moment now, SwimEffects out) {
        if (!self.isLeaving()) {
            self.leave();
            leaveNanos = now.nanos() + config.timing().leaveTimeout().toNanos();
            updates.add(self.asUpdate());
            dissemination.wakeup(now, out);
            completeLeave(now, out);
        }
    }

    /// Completes the departure when it was announced often enough, when there is no other member,
    /// or at the timeout.
    private void completeLeave(Moment now, SwimEffects out) {
        boolean done = !updates.contains(self.id()) || table.size() == 1;
        if (done || now.nanos() - leaveNanos >= 0) {
            left = true;
            out.emit(new LeaveCompleted());
        }
    }

    /// The assumed state of a member; null for other nodes and for this node itself.
    public @Nullable Liveness livenessOf(NodeId member) {
        MemberRecord entry = table.get(member);
        return entry == null ? null : entry.state();
    }

    /// This node's own incarnation.
    public Incarnation incarnation() {
        return self.incarnation();
    }

    /// A snapshot for display; takes time linear in the number of members.
    public SwimView view() {
        List<MemberStatus> members = new ArrayList<>();
        for (MemberRecord entry : table.all()) {
            members.add(entry.status());
        }
        return new SwimView(
                self.incarnation(),
                health.score(),
                members,
                new SwimView.Counters(
                        outbox.sent(),
                        received,
                        refused,
                        probes.failed(),
                        states.refutations(),
                        stalls));
    }
}
