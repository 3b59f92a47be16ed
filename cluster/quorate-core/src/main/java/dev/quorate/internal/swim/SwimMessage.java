package dev.quorate.internal.swim;

import dev.quorate.types.NodeId;
import java.util.List;

/// Messages between failure detectors. They may be lost, duplicated and reordered.
public sealed interface SwimMessage {
    /// Probes the receiver. Answered by an [Ack] with the same number.
    ///
    /// @param sequence chosen by the sender, unique within a boot
    record Ping(long sequence) implements SwimMessage {}

    /// Asks the receiver to probe `target` on the sender's behalf. Answered by an [Ack], or by a
    /// [Nack] when the target is silent.
    record PingRequest(long sequence, NodeId target) implements SwimMessage {}

    /// Confirms that the member probed with this number has answered.
    record Ack(long sequence) implements SwimMessage {}

    /// Reports that the target has not answered the helper so far. This proves that the requester's
    /// own network works (Lifeguard, LHA-Probe).
    record Nack(long sequence) implements SwimMessage {}

    /// Carries updates and needs no answer.
    record Gossip() implements SwimMessage {}

    /// Sends the sender's complete view of members with ids in `(above, upTo]` and requests the
    /// updates that are newer at the receiver. Members that are not listed are unknown to the
    /// sender.
    record Sync(long above, long upTo, List<MemberUpdate> known) implements SwimMessage {
        public Sync {
            known = List.copyOf(known);
        }
    }

    /// The updates that were newer at the receiver of a [Sync].
    record SyncReply(List<MemberUpdate> known) implements SwimMessage {
        public SyncReply {
            known = List.copyOf(known);
        }
    }

    /// Encoded length in bytes, without the packet's header and updates.
    default int bytes() {
        return switch (this) {
            case Ping _, Ack _, Nack _ -> 8;
            case PingRequest _ -> 16;
            case Gossip _ -> 0;
            case Sync sync -> 18 + MemberUpdate.BYTES * sync.known().size();
            case SyncReply reply -> 2 + MemberUpdate.BYTES * reply.known().size();
        };
    }
}
