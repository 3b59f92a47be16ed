package dev.quorate.internal.wire;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.check.CheckMessage;
import dev.quorate.internal.placement.NodeLoad;
import dev.quorate.internal.raft.RaftMessage;
import dev.quorate.internal.swim.SupportMessage;
import dev.quorate.internal.transaction.GrantMessage;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.util.List;

/// All messages between two nodes on an established link. The sender's identity comes from the
/// link, never from the message.
public sealed interface PeerMessage {
    /// A message between two replicas.
    ///
    /// @param from the sending replica
    /// @param to the receiving replica: another one on the same node must ignore the message (rule
    ///   R6)
    record Raft(GroupId group, ReplicaId from, ReplicaId to, RaftMessage message)
            implements PeerMessage {}

    /// A client's request, forwarded by a node that does not lead the group. It is never forwarded
    /// again.
    ///
    /// @param requestId chosen by the sender, repeated in the answer
    /// @param level how fresh a read must be; [ReadLevel#LINEARIZABLE] for writes
    /// @param remainingMicros remaining time of the client's deadline, in microseconds
    record Forward(
            long requestId,
            GroupId group,
            RequestKind kind,
            ReadLevel level,
            long remainingMicros,
            Bytes payload)
            implements PeerMessage {
        /// The answer of a node whose receive queue is full.
        public Answer overloaded() {
            return new Answer(
                    requestId,
                    new Outcome.Rejected(
                            Outcome.Code.OVERLOADED,
                            Outcome.Retry.LATER,
                            /* leader= */ null,
                            "the leader's node of " + group + " is overloaded; try again later"));
        }
    }

    /// Answers a [Forward].
    record Answer(long requestId, Outcome outcome) implements PeerMessage {}

    /// A part of an [Answer] whose result does not fit a frame; see [AnswerParts].
    ///
    /// @param totalBytes size of the whole result
    /// @param checksum CRC-32C of the whole result
    /// @param offset of this part in the result
    /// @param part the outcome, with this part as its result
    record AnswerPart(
            long requestId, int totalBytes, int checksum, int offset, Outcome.Applied part)
            implements PeerMessage {}

    /// The groups that the sender leads and of which the receiver has no replica: replicas learn
    /// their leader from Raft messages.
    record Leads(List<Claim> claims) implements PeerMessage {
        /// Maximum number of claims in one message.
        public static final int CLAIMS_MAX = 4096;

        /// One group led by the sender.
        ///
        /// @param term the term of its leadership
        public record Claim(GroupId group, long term) {}

        public Leads {
            claims = List.copyOf(claims);
            if (claims.size() > CLAIMS_MAX) {
                throw new IllegalArgumentException(claims.size() + " claims to lead");
            }
        }
    }

    /// Cancels a [Forward], whose client does not wait any more. A write may be applied all the
    /// same.
    ///
    /// @param requestId of the forward, as chosen by its sender
    record Cancel(long requestId) implements PeerMessage {}

    /// The entry of a forwarded write is committed, and waits for the state machine. The receiver
    /// may extend the write's deadline, as the sender has done.
    record Pending(long requestId) implements PeerMessage {}

    /// Invites the receiving node to create its replica of group 0, which group 0 has placed there.
    /// Sent by a node that has applied this placement; the receiver may have no other way to learn
    /// it (rule R6).
    ///
    /// @param replica the id of the receiver's replica
    /// @param founders group 0's first voters
    record Invitation(ReplicaId replica, List<Member> founders) implements PeerMessage {
        /// Maximum number of founders of a group.
        public static final int FOUNDERS_MAX = 15;

        public Invitation {
            founders = List.copyOf(founders);
            if (founders.isEmpty() || founders.size() > FOUNDERS_MAX) {
                throw new IllegalArgumentException(
                        "invalid number of founders of group 0: " + founders.size());
            }
        }
    }

    /// Reports a rejected frame: this version does not know its type or could not read it. Only for
    /// frames without a request id; a request is refused with an [Answer].
    ///
    /// @param frameType number of the type, 0 to 255
    /// @param why code, retry class and sentence
    record Refusal(int frameType, Outcome.Rejected why) implements PeerMessage {}

    /// A datagram of the failure detector in the format of [SwimCodec]. May be dropped.
    record Gossip(Bytes datagram) implements PeerMessage {
        /// Longest datagram, in bytes.
        public static final int BYTES_MAX = 65_000;
    }

    /// A frame of a query over many vShards, in the format of
    /// [dev.quorate.internal.gather.CallFrame]. May be dropped.
    record QueryFrame(Bytes content) implements PeerMessage {
        /// Longest content, in bytes: a page with its header.
        public static final int BYTES_MAX = 65 << 10;
    }

    /// The sender's current address. Sent on each new link, so that a node whose address has
    /// changed is found before group 0 can be updated.
    ///
    /// @param bootEpoch of the sender; overrides addresses of earlier boots
    /// @param linksAddress `host:port`
    record OwnAddress(long bootEpoch, String linksAddress) implements PeerMessage {
        /// Maximum number of characters of an address.
        public static final int ADDRESS_LENGTH_MAX = 256;

        public OwnAddress {
            check(bootEpoch, linksAddress);
        }

        private static void check(long bootEpoch, String linksAddress) {
            if (bootEpoch < 1 || linksAddress.length() > ADDRESS_LENGTH_MAX) {
                throw new IllegalArgumentException(
                        "boot epoch " + bootEpoch + ", address of " + linksAddress.length());
            }
        }
    }

    /// The address of another node, as known to the sender. Sent while group 0 is not available, so
    /// that nodes that are connected to the same seed find each other. The node at that address
    /// must still prove its identity.
    ///
    /// @param bootEpoch of that node; the address of the latest boot is used
    /// @param linksAddress `host:port`
    record PeerAddress(NodeId node, long bootEpoch, String linksAddress) implements PeerMessage {
        public PeerAddress {
            OwnAddress.check(bootEpoch, linksAddress);
        }
    }

    /// Requests the receiver's wall clock.
    ///
    /// @param askedNanos the sender's monotonic time, repeated in the answer to measure the delay
    record ClockRequest(long askedNanos) implements PeerMessage {}

    /// Answers a [ClockRequest].
    ///
    /// @param wallMicros the uncorrected wall clock, in microseconds since the epoch
    record ClockReply(long askedNanos, long wallMicros) implements PeerMessage {}

    /// What the sender measured, for the leader of group 0.
    record LoadReport(NodeLoad load) implements PeerMessage {}

    /// Sizes of the vShards that the sender stores, for the leader of group 0.
    record SizeReport(List<NodeLoad.Stored> sizes) implements PeerMessage {
        public SizeReport {
            sizes = List.copyOf(sizes);
        }
    }

    /// A message by which nodes watch each other instead of their sleeping groups (rule R13).
    ///
    /// @param asleep digest of the sleeping groups that the sender leads and the receiver follows;
    ///   0 unless the message is a request
    record Support(SupportMessage message, long asleep) implements PeerMessage {}

    /// The kind of a request. The numbers are on the wire: append only.
    enum RequestKind {
        /// Replicate a command.
        WRITE,
        /// Answer a query.
        READ,
        /// Replicate a command once, however often it is sent.
        SESSION_WRITE,
    }

    /// A step in the comparison or repair of a group's replicas.
    record Check(GroupId group, CheckMessage message) implements PeerMessage {}

    /// A message between a leader and the coordinator of a transaction.
    record AboutGrant(GrantMessage message) implements PeerMessage {}
}
