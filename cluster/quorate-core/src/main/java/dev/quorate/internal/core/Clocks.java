package dev.quorate.internal.core;

import static dev.quorate.internal.raft.RaftConfig.Timing.CLOCK_SKEW_MICROS_MAX;

import dev.quorate.internal.raft.RaftInput;
import dev.quorate.internal.types.Moment;
import dev.quorate.internal.wire.PeerMessage.ClockReply;
import dev.quorate.internal.wire.PeerMessage.ClockRequest;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Compares this node's wall clock with those of its peers and computes a correction, because log
/// time depends on it (rule R14).
///
/// The reference is the median of this node's clock and its peers' clocks, which are queried
/// regularly. While the local clock agrees with the median it is used as it is; otherwise it is
/// corrected to the median. If the local clock jumps between two steps, time continues from the
/// monotonic clock until the peers have answered again. Of two clocks that differ the earlier one
/// is used: a key that expires too late does less harm than one that expires too early.
final class Clocks {
    /// Heartbeat intervals between two queries.
    private static final int PERIOD_BEATS = 10;

    /// Periods for which an answer is valid.
    private static final int FRESH_PERIODS = 3;

    /// Number of peers that are queried: those that follow this node in the order of ids, so that
    /// every node is queried by some other.
    private static final int PEERS_MAX = 9;

    /// @param offsetMicros the peer's clock minus this node's clock
    private record Sample(long askedNanos, long heardNanos, long offsetMicros) {}

    private final NodeId self;
    private final Turn turn;
    private final long beatNanos;
    private final long periodNanos;
    private final Map<NodeId, Sample> samples = new TreeMap<>();

    private List<NodeId> peers = List.of();
    private Moment last;
    private long askedNanos;
    private long jumpedNanos;
    private long nextNanos;
    private long resendNanos;

    private RaftInput.Clock estimate = RaftInput.Clock.UNKNOWN;
    private long doubtMicros;
    private boolean changed;

    /// The wall clock has jumped ahead, and no peer has answered since. So it does after a suspend.
    private boolean hasJumpedAhead;

    Clocks(NodeId self, long heartbeatNanos, Moment now, Turn turn) {
        this.self = self;
        this.turn = turn;
        this.beatNanos = heartbeatNanos;
        this.periodNanos = PERIOD_BEATS * heartbeatNanos;
        this.last = now;
        this.askedNanos = now.nanos();
        this.jumpedNanos = now.nanos();
        this.nextNanos = now.nanos();
        this.resendNanos = now.nanos();
    }

    /// When [#ask] must be called next.
    long nextDeadlineNanos() {
        return isConfirmed() || nextNanos - resendNanos < 0 ? nextNanos : resendNanos;
    }

    /// The current estimate if it changed since the last call, else null.
    RaftInput.@Nullable Clock takeChange() {
        boolean was = changed;
        changed = false;
        return was ? estimate : null;
    }

    /// The current estimate.
    RaftInput.Clock estimate() {
        return estimate;
    }

    /// Whether peers have confirmed the corrected clock since the start, and since its last jump
    /// ahead. Otherwise log time may be behind.
    boolean isConfirmed() {
        return estimate.known() && !hasJumpedAhead;
    }

    /// The estimate at the last step.
    ClusterClock clusterClock() {
        return new ClusterClock(last, estimate.correctionMicros(), doubtMicros);
    }

    /// Detects jumps of the wall clock; called at every step.
    void detectJump() {
        Moment now = turn.now();
        Moment before = last;
        long outran = ClusterClock.gainMicros(before, now);
        last = now;
        if (differs(outran)) {
            samples.clear();
            hasJumpedAhead |= outran > 0;
            jumpedNanos = now.nanos();
            nextNanos = now.nanos();
            long correction = estimate.correctionMicros() - ClusterClock.jumpMicros(before, now);
            publish(new RaftInput.Clock(correction, estimate.off(), estimate.known()));
        }
    }

    /// Queries the peers if a period has passed, and evaluates the answers to the previous query.
    void ask(MetadataView view, List<GroupReplica> hosted) {
        long now = turn.now().nanos();
        if (now - nextNanos < 0) {
            if (!isConfirmed() && now - resendNanos >= 0) {
                // writes wait, and the first query often precedes the links
                query(now);
            }
            return;
        }
        peers = next(view, hosted);
        evaluate();
        nextNanos = now + (peers.isEmpty() ? beatNanos : periodNanos);
        askedNanos = now;
        query(now);
    }

    private void query(long now) {
        resendNanos = now + beatNanos;
        for (NodeId peer : peers) {
            if (!hasAnswered(peer)) {
                turn.emit(new NodeEffect.Send(peer, new ClockRequest(now)));
            }
        }
    }

    /// Whether a peer has answered a query of the current period.
    private boolean hasAnswered(NodeId peer) {
        Sample sample = samples.get(peer);
        return sample != null && sample.askedNanos() - askedNanos >= 0;
    }

    private List<NodeId> next(MetadataView view, List<GroupReplica> hosted) {
        TreeSet<NodeId> nodes = new TreeSet<>();
        for (NodeInfo node : view.topology().nodes()) {
            // lost nodes remain listed until their replicas are replaced, and may be the majority
            if (!view.isRevoked(node.id())) {
                nodes.add(node.id());
            }
        }
        if (nodes.isEmpty()) {
            // no entry of group 0 is applied yet, and with a wrong clock at its leader none may
            // ever be
            for (GroupReplica group : hosted) {
                for (Member member : group.raft().configuration().everyone()) {
                    nodes.add(member.node());
                }
            }
        }
        List<NodeId> ring = new ArrayList<>(nodes.tailSet(self, false));
        ring.addAll(nodes.headSet(self));
        return List.copyOf(ring.subList(0, Math.min(PEERS_MAX, ring.size())));
    }

    void requested(NodeId from, ClockRequest ask) {
        turn.emit(
                new NodeEffect.Send(
                        from, new ClockReply(ask.askedNanos(), turn.now().wallMicros())));
    }

    /// Handles a peer's answer. It is ignored if it took too long or was requested before the local
    /// clock jumped.
    void answered(NodeId from, ClockReply answered) {
        Moment now = turn.now();
        long tookMicros = (now.nanos() - answered.askedNanos()) / 1_000;
        if (!peers.contains(from)
                || answered.askedNanos() - jumpedNanos < 0
                || tookMicros < 0
                || tookMicros > CLOCK_SKEW_MICROS_MAX) {
            return;
        }
        long offset = answered.wallMicros() + tookMicros / 2 - now.wallMicros();
        samples.put(from, new Sample(answered.askedNanos(), now.nanos(), offset));
        // writes wait meanwhile, and the other peers may be down
        if (hasJumpedAhead && estimate.known()) {
            if (!differs(offset - estimate.correctionMicros())) {
                hasJumpedAhead = false;
            } else if (!differs(offset)) {
                hasJumpedAhead = false;
                publish(RaftInput.Clock.RIGHT);
            }
        }
        if (peers.stream().allMatch(this::hasAnswered) || (!isConfirmed() && mostAgree())) {
            evaluate();
        }
    }

    /// Whether most nodes have this node's time, so that further answers cannot move the median.
    private boolean mostAgree() {
        long agreeing =
                peers.stream()
                        .map(samples::get)
                        .filter(sample -> sample != null && !differs(sample.offsetMicros()))
                        .count();
        return 2 * (agreeing + 1) > peers.size() + 1;
    }

    private void evaluate() {
        long since = turn.now().nanos() - FRESH_PERIODS * periodNanos;
        samples.keySet().retainAll(peers);
        samples.values().removeIf(sample -> sample.heardNanos() - since < 0);
        int known = samples.size() + 1;
        if (2 * known <= peers.size() + 1) {
            // a group may have its majority although most nodes are down; two clocks are rarely
            // equally wrong
            if (!estimate.known()
                    && samples.values().stream().anyMatch(one -> !differs(one.offsetMicros()))) {
                hasJumpedAhead = false;
                publish(RaftInput.Clock.RIGHT);
            }
            return;
        }
        hasJumpedAhead = false;
        long[] offsets = sortedOffsets();
        long middle = offsets[(known - 1) / 2];
        long doubt = offsets[known / 2] - middle;
        doubtMicros = differs(doubt) ? doubt : 0;
        List<NodeId> off = new ArrayList<>();
        if (differs(middle)) {
            off.add(self);
        }
        samples.forEach((peer, sample) -> {
            if (differs(sample.offsetMicros() - middle)) {
                off.add(peer);
            }
        });
        publish(new RaftInput.Clock(differs(middle) ? middle : 0, off));
    }

    private long[] sortedOffsets() {
        long[] offsets = new long[samples.size() + 1];
        int count = 0;
        for (Sample sample : samples.values()) {
            offsets[++count] = sample.offsetMicros();
        }
        Arrays.sort(offsets);
        return offsets;
    }

    private void publish(RaftInput.Clock next) {
        boolean wasOff = estimate.off().contains(self);
        boolean isOff = next.off().contains(self);
        long moved = Math.abs(next.correctionMicros() - estimate.correctionMicros());
        if (next.off().equals(estimate.off()) && isOff && moved < CLOCK_SKEW_MICROS_MAX / 2) {
            return; // measured again, with nearly the same result
        }
        changed |= !next.equals(estimate);
        estimate = next;
        turn.correction(next.correctionMicros());
        if (wasOff != isOff) {
            turn.trace(new Trace.ClockOff(isOff ? next.correctionMicros() : 0));
        }
    }

    static boolean differs(long micros) {
        return micros > CLOCK_SKEW_MICROS_MAX || micros < -CLOCK_SKEW_MICROS_MAX;
    }
}
