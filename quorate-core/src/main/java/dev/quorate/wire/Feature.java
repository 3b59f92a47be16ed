package dev.quorate.wire;

/// A capability that nodes of older versions may lack: one bit each in the hello message. A frame
/// type that needs a feature is only sent to peers that have it.
///
/// Bits are never reused.
public enum Feature {
    /// Accepts [PeerMessage.Cancel].
    CANCELLATION(0),
    /// Accepts [PeerMessage.Refusal].
    REFUSALS(1),
    /// Accepts [PeerMessage.Gossip].
    GOSSIP(2),
    /// Accepts [PeerMessage.OwnAddress].
    OWN_ADDRESSES(3),
    /// Accepts [PeerMessage.ClockRequest] and [PeerMessage.ClockReply].
    CLOCKS(4),
    /// Accepts [dev.quorate.raft.RaftMessage.FollowerStatus].
    FOLLOWER_STATUS(5),
    /// Accepts [dev.quorate.raft.RaftMessage.DataLost], and the link's own frame that reports up to
    /// which position the sender's journal is forced.
    LOSSES(6),
    /// Accepts [PeerMessage.PeerAddress].
    PEER_ADDRESSES(7),
    /// Accepts [PeerMessage.LoadReport].
    LOADS(8),
    /// Accepts [PeerMessage.Support], [dev.quorate.raft.RaftMessage.Sleep] and its answer.
    SLEEP(9),
    /// Accepts [PeerMessage.SizeReport].
    SIZES(10),
    /// Accepts [PeerMessage.AnswerPart].
    ANSWER_PARTS(11),
    /// Accepts [PeerMessage.QueryFrame].
    QUERIES(12),
    /// Accepts [PeerMessage.Pending].
    PENDING_WRITES(13),
    /// Relays frames between other nodes, and accepts relayed frames.
    RELAYS(14),
    /// Accepts more credit for a bulk transfer than its first window.
    GROWING_WINDOWS(15),
    /// Accepts [dev.quorate.raft.RaftMessage.AppliedRequest] and its answer.
    APPLIED_INDEXES(16);

    private final long bit;

    Feature(int position) {
        this.bit = 1L << position;
    }

    /// The bit, as a mask.
    public long bit() {
        return bit;
    }
}
