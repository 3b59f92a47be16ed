package dev.quorate.internal.sim.cluster;

import dev.quorate.internal.wire.FrameType;
import dev.quorate.internal.wire.PeerCodec;
import dev.quorate.internal.wire.PeerMessage;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Counts the frames that each node sends.
public final class TrafficMeter {
    /// The category in which a frame is counted.
    public record Kind(Scope scope, FrameType type) implements Comparable<Kind> {
        private static final Comparator<Kind> ORDER =
                Comparator.comparing(Kind::scope).thenComparing(Kind::type);

        static Kind of(PeerMessage message) {
            Scope scope = Scope.NODE;
            if (message instanceof PeerMessage.Raft raft) {
                scope = raft.group().equals(GroupId.METADATA) ? Scope.METADATA : Scope.DATA;
            }
            return new Kind(scope, FrameType.of(message));
        }

        @Override
        public int compareTo(Kind other) {
            return ORDER.compare(this, other);
        }

        /// The name in tables, such as `heartbeat reply, group 0`.
        public String label() {
            String name = type.name().toLowerCase(Locale.ROOT).replace('_', ' ');
            return scope == Scope.METADATA ? name + ", group 0" : name;
        }
    }

    /// The sender of a frame within its node.
    public enum Scope {
        /// A replica of a data group.
        DATA,
        /// The replica of group 0.
        METADATA,
        /// No replica.
        NODE,
    }

    /// A number of frames.
    ///
    /// @param bytes their size with length prefixes, without the overhead of the link
    public record Amount(long frames, long bytes) {
        private static final Amount NONE = new Amount(0, 0);

        private Amount plus(Amount more) {
            return new Amount(frames + more.frames, bytes + more.bytes);
        }
    }

    /// What one node has sent.
    public static final class Sender {
        private final NodeId id;
        private final Map<Kind, Amount> amounts = new TreeMap<>();
        private final Map<NodeId, Long> lastSentNanos = new HashMap<>();
        private long batches;

        private Sender(NodeId id) {
            this.id = id;
        }

        public NodeId id() {
            return id;
        }

        /// The sum of the chosen kinds.
        public Amount amount(Predicate<Kind> which) {
            return amounts.entrySet().stream()
                    .filter(one -> which.test(one.getKey()))
                    .map(Map.Entry::getValue)
                    .reduce(Amount.NONE, Amount::plus);
        }

        /// The sum of all kinds.
        public Amount total() {
            return amount(_ -> true);
        }

        /// How often it sent anything to a peer. The frames of one turn count once, since they can
        /// share a packet.
        public long batches() {
            return batches;
        }

        /// Number of nodes to which it sent anything.
        public int peers() {
            return lastSentNanos.size();
        }

        /// The kinds that it sent.
        public Set<Kind> kinds() {
            return new TreeSet<>(amounts.keySet());
        }
    }

    private final Map<NodeId, Sender> senders = new TreeMap<>();

    void count(NodeId from, NodeId to, PeerMessage message, long nowNanos) {
        Sender sender = senders.computeIfAbsent(from, Sender::new);
        Amount one = new Amount(1, PeerCodec.encodedBytes(message));
        sender.amounts.merge(Kind.of(message), one, Amount::plus);
        // a turn takes no simulated time
        Long before = sender.lastSentNanos.put(to, nowNanos);
        if (before == null || before != nowNanos) {
            sender.batches++;
        }
    }

    /// Number of frames of the chosen kinds, from all nodes.
    public long frames(Predicate<Kind> which) {
        return senders.values().stream().mapToLong(one -> one.amount(which).frames()).sum();
    }

    /// The node with the median number of frames.
    public Sender median() {
        return byFrames().get((senders.size() - 1) / 2);
    }

    /// The node with the most frames.
    public Sender busiest() {
        return byFrames().getLast();
    }

    private List<Sender> byFrames() {
        return senders.values().stream()
                .sorted(Comparator.comparingLong(one -> one.total().frames()))
                .toList();
    }
}
