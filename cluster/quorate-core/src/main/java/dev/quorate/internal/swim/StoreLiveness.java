package dev.quorate.internal.swim;

import dev.quorate.internal.swim.SupportInput.MembersChanged;
import dev.quorate.internal.swim.SupportInput.Received;
import dev.quorate.internal.swim.SupportInput.Sending;
import dev.quorate.internal.swim.SupportInput.Wakeup;
import dev.quorate.internal.swim.SupportInput.Wanted;
import dev.quorate.internal.swim.SupportMessage.Refusal;
import dev.quorate.internal.swim.SupportMessage.Request;
import dev.quorate.internal.swim.SupportMessage.Support;
import dev.quorate.internal.types.Moment;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Support between pairs of nodes, as a deterministic state machine: a promise "F supports L at
/// epoch e until t", renewed while both are running. One such promise replaces the heartbeats of
/// all quiescent groups between the two nodes (rules R12, R13).
///
/// Guarantees: while L relies on F's support at e, F has not withdrawn it, unless F restarted or
/// detected that its machine had been suspended. Support that F has withdrawn is never given again
/// at the same epoch until F restarts. A promise proves only that F received messages of L's
/// *process*: no group's lease follows from it. Clocks of different nodes are never compared: L
/// counts from the time of its request, F from its arrival.
///
/// After CockroachDB's store liveness. Not thread-safe: one reactor owns it.
public final class StoreLiveness {
    private static final long IDLE_NANOS = Duration.ofHours(1).toNanos();

    private final SupportConfig config;
    private final NodeId self;
    private final SupportGiven given;
    private final SupportHeld held;
    // promises to nodes that this node sends requests to; both leave together
    private final Map<NodeId, Support> unsent = new TreeMap<>();
    private List<NodeId> members = List.of();
    private long membersVersion = -1;
    private Moment last;
    private long deadlineNanos;

    /// Creates a node that neither gives nor has support.
    ///
    /// @param epoch the boot epoch, durably increased at this start, and count 0; or the last epoch
    ///   of [SupportEffect.RaiseEpoch], if that is greater
    public StoreLiveness(SupportConfig config, NodeId self, Incarnation epoch, Moment start) {
        this.config = config;
        this.self = self;
        given = new SupportGiven(config, epoch.boot());
        held = new SupportHeld(config, epoch, start);
        last = start;
        deadlineNanos = start.nanos() + IDLE_NANOS;
    }

    /// Advances the machine by one input.
    public void step(Moment now, SupportInput input, SupportEffects out) {
        watchForSuspension(now, out);
        long rounds = held.rounds();
        // expired promises are removed before anything else
        given.expire(now, out);
        held.wakeup(now, out);
        switch (input) {
            case MembersChanged(Members changed) -> membersChanged(now, changed, out);
            case Wanted(List<NodeId> givers) -> wanted(now, givers, out);
            case Received(NodeId from, SupportMessage message) -> {
                if (isPeer(from)) {
                    received(now, from, message, out);
                }
            }
            case Sending _ -> held.askEarly(now, out);
            case Wakeup _ -> {}
        }
        if (held.rounds() != rounds) {
            sendPromises(now, out);
        }
        long earliest = held.deadlineNanos(given.deadlineNanos(now.nanos() + IDLE_NANOS));
        deadlineNanos = earliest - now.nanos() < 0 ? now.nanos() : earliest;
    }

    /// Whether [Sending] would have an effect.
    public boolean isDueSoon(Moment now) {
        return held.isDueSoon(now);
    }

    /// When [Wakeup] is due next, on the clock of [Moment#nanos()]: subtract before comparing.
    public long nextDeadlineNanos() {
        return deadlineNanos;
    }

    private void received(Moment now, NodeId from, SupportMessage message, SupportEffects out) {
        switch (message) {
            case Request request -> requested(now, from, request, out);
            case Support support -> held.supported(now, from, support, out);
            case Refusal refusal -> held.refused(now, from, refusal, out);
        }
    }

    /// Renews a promise. The answer waits for this node's own next request to the peer, so that two
    /// messages per interval are enough for both directions; a new promise is sent at once.
    private void requested(Moment now, NodeId from, Request request, SupportEffects out) {
        boolean isKnown = given.supports(from, request.epoch(), now);
        Support promise = given.requested(now, from, request, out);
        if (promise != null && isKnown && held.asks(from)) {
            unsent.put(from, promise);
        } else if (promise != null) {
            unsent.remove(from);
            out.emit(new SupportEffect.Send(from, promise));
        }
    }

    private void sendPromises(Moment now, SupportEffects out) {
        unsent.forEach((peer, promise) -> {
            if (given.supports(peer, promise.epoch(), now)) {
                out.emit(new SupportEffect.Send(peer, promise));
            }
        });
        unsent.clear();
    }

    /// Detects that the machine was suspended: its monotonic clock stood still, so the promises
    /// that this node relies on may have expired long ago (rule R11).
    private void watchForSuspension(Moment now, SupportEffects out) {
        long wallNanos = (now.wallMicros() - last.wallMicros()) * 1_000;
        long aheadNanos = wallNanos - (now.nanos() - last.nanos());
        last = now;
        if (aheadNanos > config.driftMax().toNanos()) {
            given.withdrawAll(out);
            held.loseAll(out);
        }
    }

    private void membersChanged(Moment now, Members changed, SupportEffects out) {
        if (changed.version() <= membersVersion) {
            return;
        }
        membersVersion = changed.version();
        List<NodeId> before = members;
        members = changed.nodes();
        for (NodeId member : before) {
            if (!isPeer(member)) {
                given.forget(member, out);
            }
        }
        wanted(now, held.givers(), out);
    }

    private void wanted(Moment now, List<NodeId> givers, SupportEffects out) {
        List<NodeId> peers = new ArrayList<>();
        for (NodeId giver : givers) {
            if (isPeer(giver)) {
                peers.add(giver);
            }
        }
        held.changeGivers(now, peers, out);
        sendPromises(now, out); // some may wait for a request that is not sent any more
    }

    private boolean isPeer(NodeId node) {
        return !node.equals(self) && Collections.binarySearch(members, node) >= 0;
    }

    /// Whether this node supports the peer at this epoch. This replaces a heartbeat from the leader
    /// of any group between the two, if it led at that epoch.
    public boolean supports(NodeId peer, Incarnation epoch, Moment now) {
        return given.supports(peer, epoch, now);
    }

    /// Whether this node may rely on the peer's support at its own current epoch.
    public boolean isSupportedBy(NodeId peer, Moment now) {
        return held.isHeldFrom(peer, now);
    }

    /// The epoch for which this node requests support.
    public Incarnation epoch() {
        return held.epoch();
    }
}
