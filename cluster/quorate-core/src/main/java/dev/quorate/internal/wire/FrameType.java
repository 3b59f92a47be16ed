package dev.quorate.internal.wire;

import dev.quorate.internal.raft.Configuration;
import dev.quorate.internal.raft.RaftMessage;
import dev.quorate.internal.raft.RaftMessage.AppendAccepted;
import dev.quorate.internal.raft.RaftMessage.AppendRejected;
import dev.quorate.internal.raft.RaftMessage.AppendRequest;
import dev.quorate.internal.raft.RaftMessage.AppliedReply;
import dev.quorate.internal.raft.RaftMessage.AppliedRequest;
import dev.quorate.internal.raft.RaftMessage.DataLost;
import dev.quorate.internal.raft.RaftMessage.FollowerStatus;
import dev.quorate.internal.raft.RaftMessage.Heartbeat;
import dev.quorate.internal.raft.RaftMessage.HeartbeatReply;
import dev.quorate.internal.raft.RaftMessage.PreVoteReply;
import dev.quorate.internal.raft.RaftMessage.PreVoteRequest;
import dev.quorate.internal.raft.RaftMessage.ReadIndexReply;
import dev.quorate.internal.raft.RaftMessage.ReadIndexRequest;
import dev.quorate.internal.raft.RaftMessage.Removed;
import dev.quorate.internal.raft.RaftMessage.Sleep;
import dev.quorate.internal.raft.RaftMessage.SleepAgreed;
import dev.quorate.internal.raft.RaftMessage.SnapshotOffer;
import dev.quorate.internal.raft.RaftMessage.TimeoutNow;
import dev.quorate.internal.raft.RaftMessage.VoteReply;
import dev.quorate.internal.raft.RaftMessage.VoteRequest;
import dev.quorate.internal.wire.PeerMessage.Answer;
import dev.quorate.internal.wire.PeerMessage.AnswerPart;
import dev.quorate.internal.wire.PeerMessage.Cancel;
import dev.quorate.internal.wire.PeerMessage.ClockReply;
import dev.quorate.internal.wire.PeerMessage.ClockRequest;
import dev.quorate.internal.wire.PeerMessage.Forward;
import dev.quorate.internal.wire.PeerMessage.Gossip;
import dev.quorate.internal.wire.PeerMessage.Invitation;
import dev.quorate.internal.wire.PeerMessage.Leads;
import dev.quorate.internal.wire.PeerMessage.LoadReport;
import dev.quorate.internal.wire.PeerMessage.OwnAddress;
import dev.quorate.internal.wire.PeerMessage.PeerAddress;
import dev.quorate.internal.wire.PeerMessage.Raft;
import dev.quorate.internal.wire.PeerMessage.Refusal;
import dev.quorate.internal.wire.PeerMessage.SizeReport;
import dev.quorate.internal.wire.PeerMessage.Support;
import org.jspecify.annotations.Nullable;

/// All frame types between nodes, each with its number on the wire, its lane, whether it may be
/// sent again, and its maximum size. A new type may be sent only from a new cluster version on.
///
/// Numbers are never reused. `0xF0` and above are reserved for the link itself.
public enum FrameType {
    /// [PreVoteRequest].
    PRE_VOTE_REQUEST(1, LaneClass.URGENT, Resend.SAFE, 50),
    /// [PreVoteReply].
    PRE_VOTE_REPLY(2, LaneClass.URGENT, Resend.SAFE, 35),
    /// [VoteRequest].
    VOTE_REQUEST(3, LaneClass.URGENT, Resend.SAFE, 51),
    /// [VoteReply].
    VOTE_REPLY(4, LaneClass.URGENT, Resend.SAFE, 35),
    /// [AppendRequest].
    APPEND_REQUEST(5, LaneClass.BY_GROUP, Resend.SAFE, PeerCodec.FRAME_BYTES_MAX),
    /// [AppendAccepted].
    APPEND_ACCEPTED(6, LaneClass.URGENT, Resend.SAFE, 50),
    /// [AppendRejected].
    APPEND_REJECTED(7, LaneClass.BY_GROUP, Resend.SAFE, 66),
    /// [Heartbeat].
    HEARTBEAT(8, LaneClass.URGENT, Resend.SAFE, 66),
    /// [HeartbeatReply].
    HEARTBEAT_REPLY(9, LaneClass.URGENT, Resend.SAFE, 42),
    /// [TimeoutNow].
    TIMEOUT_NOW(10, LaneClass.URGENT, Resend.ONCE, 34),
    /// [SnapshotOffer].
    SNAPSHOT_OFFER(11, LaneClass.BY_GROUP, Resend.SAFE, 110 + Configuration.ENCODED_BYTES_MAX),
    /// [ReadIndexRequest].
    READ_INDEX_REQUEST(12, LaneClass.URGENT, Resend.SAFE, 43),
    /// [ReadIndexReply].
    READ_INDEX_REPLY(13, LaneClass.URGENT, Resend.SAFE, 50),
    /// [Removed].
    REMOVED(14, LaneClass.URGENT, Resend.SAFE, 42),
    /// [FollowerStatus].
    FOLLOWER_STATUS(15, LaneClass.URGENT, Resend.SAFE, 44),
    /// [Forward] of a write.
    FORWARD_WRITE(16, LaneClass.BY_GROUP, Resend.ONCE, PeerCodec.FRAME_BYTES_MAX),
    /// [Forward] of a read.
    FORWARD_READ(17, LaneClass.URGENT, Resend.SAFE, PeerCodec.FRAME_BYTES_MAX),
    /// [Answer].
    ANSWER(18, LaneClass.BY_REQUEST, Resend.SAFE, PeerCodec.FRAME_BYTES_MAX),
    /// [Leads].
    LEADS(19, LaneClass.URGENT, Resend.SAFE, 6 + 16 * Leads.CLAIMS_MAX),
    /// [Cancel].
    CANCEL(20, LaneClass.URGENT, Resend.SAFE, 10),
    /// [Refusal].
    REFUSAL(21, LaneClass.URGENT, Resend.SAFE, 2 + 1 + OutcomeCodec.BYTES_MAX),
    /// [Forward] of a session write.
    FORWARD_SESSION_WRITE(22, LaneClass.BY_GROUP, Resend.SAFE, PeerCodec.FRAME_BYTES_MAX),
    /// [Invitation].
    INVITATION(23, LaneClass.URGENT, Resend.SAFE, 2 + 8 + 4 + 16 * Invitation.FOUNDERS_MAX),
    /// [Gossip].
    GOSSIP(24, LaneClass.URGENT, Resend.SAFE, 2 + 4 + Gossip.BYTES_MAX),
    /// [OwnAddress].
    OWN_ADDRESS(25, LaneClass.URGENT, Resend.SAFE, 2 + 8 + 4 + 4 * OwnAddress.ADDRESS_LENGTH_MAX),
    /// [ClockRequest].
    CLOCK_REQUEST(26, LaneClass.URGENT, Resend.SAFE, 10),
    /// [ClockReply].
    CLOCK_REPLY(27, LaneClass.URGENT, Resend.SAFE, 18),
    /// [DataLost].
    DATA_LOST(28, LaneClass.URGENT, Resend.SAFE, 42),
    /// [PeerAddress].
    PEER_ADDRESS(29, LaneClass.URGENT, Resend.SAFE, 2 + 16 + 4 + 4 * OwnAddress.ADDRESS_LENGTH_MAX),
    /// [LoadReport].
    LOAD_REPORT(30, LaneClass.URGENT, Resend.SAFE, 2 + LoadCodec.BYTES_MAX),
    /// [Support].
    SUPPORT(31, LaneClass.URGENT, Resend.SAFE, 47),
    /// [Sleep].
    SLEEP(32, LaneClass.URGENT, Resend.SAFE, 62),
    /// [SleepAgreed].
    SLEEP_AGREED(33, LaneClass.URGENT, Resend.SAFE, 42),
    /// [SizeReport].
    SIZE_REPORT(34, LaneClass.URGENT, Resend.SAFE, 2 + LoadCodec.SIZES_BYTES_MAX),
    /// [AnswerPart].
    ANSWER_PART(35, LaneClass.BY_REQUEST, Resend.SAFE, PeerCodec.FRAME_BYTES_MAX),
    /// [PeerMessage.Check].
    CHECK(39, LaneClass.BY_GROUP, Resend.SAFE, PeerCodec.FRAME_BYTES_MAX),
    /// [PeerMessage.AboutGrant].
    ABOUT_GRANT(40, LaneClass.BY_GROUP, Resend.SAFE, 35),
    /// [PeerMessage.QueryFrame].
    QUERY(41, LaneClass.BY_REQUEST, Resend.SAFE, 2 + 4 + PeerMessage.QueryFrame.BYTES_MAX),
    /// [PeerMessage.Pending].
    PENDING(42, LaneClass.URGENT, Resend.SAFE, 10),
    /// [AppliedRequest].
    APPLIED_REQUEST(43, LaneClass.URGENT, Resend.SAFE, 34),
    /// [AppliedReply].
    APPLIED_REPLY(44, LaneClass.URGENT, Resend.SAFE, 42);

    /// Whether a frame that may or may not have arrived may be sent again.
    public enum Resend {
        /// A duplicate does no harm.
        SAFE,
        /// A duplicate may be executed twice.
        ONCE,
    }

    /// How a lane is chosen.
    public enum LaneClass {
        /// Lane 0, so that it never waits behind bulk data.
        URGENT,
        /// Hashed by group over the other lanes, so that a group's frames keep their order.
        BY_GROUP,
        /// Hashed by request over the other lanes: order does not matter.
        BY_REQUEST,
    }

    private static final @Nullable FrameType[] BY_NUMBER = byNumber();

    private final int number;
    private final LaneClass laneClass;
    private final Resend resend;
    private final int bytesMax;

    FrameType(int number, LaneClass laneClass, Resend resend, int bytesMax) {
        this.number = number;
        this.laneClass = laneClass;
        this.resend = resend;
        this.bytesMax = bytesMax;
    }

    private static @Nullable FrameType[] byNumber() {
        @Nullable FrameType[] table = new FrameType[256];
        for (FrameType type : values()) {
            table[type.number] = type;
        }
        return table;
    }

    /// The number on the wire.
    public int number() {
        return number;
    }

    /// How its lane is chosen.
    public LaneClass laneClass() {
        return laneClass;
    }

    /// Whether it may be sent again if the first attempt may have arrived.
    public Resend resend() {
        return resend;
    }

    /// The longest frame of this type, in bytes, its length prefix not counted.
    public int bytesMax() {
        return bytesMax;
    }

    /// The type of a message.
    public static FrameType of(PeerMessage message) {
        return switch (message) {
            case Raft raft -> of(raft.message());
            case Forward forward -> of(forward.kind());
            case Answer _ -> ANSWER;
            case AnswerPart _ -> ANSWER_PART;
            case Leads _ -> LEADS;
            case Cancel _ -> CANCEL;
            case PeerMessage.Pending _ -> PENDING;
            case Refusal _ -> REFUSAL;
            case Gossip _ -> GOSSIP;
            case PeerMessage.QueryFrame _ -> QUERY;
            case OwnAddress _ -> OWN_ADDRESS;
            case PeerAddress _ -> PEER_ADDRESS;
            case Invitation _ -> INVITATION;
            case ClockRequest _ -> CLOCK_REQUEST;
            case ClockReply _ -> CLOCK_REPLY;
            case LoadReport _ -> LOAD_REPORT;
            case SizeReport _ -> SIZE_REPORT;
            case Support _ -> SUPPORT;
            case PeerMessage.Check _ -> CHECK;
            case PeerMessage.AboutGrant _ -> ABOUT_GRANT;
        };
    }

    /// The type of a [Forward].
    public static FrameType of(PeerMessage.RequestKind kind) {
        return switch (kind) {
            case READ -> FORWARD_READ;
            case WRITE -> FORWARD_WRITE;
            case SESSION_WRITE -> FORWARD_SESSION_WRITE;
        };
    }

    private static FrameType of(RaftMessage message) {
        return switch (message) {
            case PreVoteRequest _ -> PRE_VOTE_REQUEST;
            case PreVoteReply _ -> PRE_VOTE_REPLY;
            case VoteRequest _ -> VOTE_REQUEST;
            case VoteReply _ -> VOTE_REPLY;
            case AppendRequest _ -> APPEND_REQUEST;
            case AppendAccepted _ -> APPEND_ACCEPTED;
            case AppendRejected _ -> APPEND_REJECTED;
            case Heartbeat _ -> HEARTBEAT;
            case HeartbeatReply _ -> HEARTBEAT_REPLY;
            case TimeoutNow _ -> TIMEOUT_NOW;
            case SnapshotOffer _ -> SNAPSHOT_OFFER;
            case ReadIndexRequest _ -> READ_INDEX_REQUEST;
            case ReadIndexReply _ -> READ_INDEX_REPLY;
            case Removed _ -> REMOVED;
            case FollowerStatus _ -> FOLLOWER_STATUS;
            case DataLost _ -> DATA_LOST;
            case Sleep _ -> SLEEP;
            case SleepAgreed _ -> SLEEP_AGREED;
            case AppliedRequest _ -> APPLIED_REQUEST;
            case AppliedReply _ -> APPLIED_REPLY;
        };
    }

    /// The lane for a message.
    ///
    /// @param lanes number of lanes of the link; at least 2
    public static int lane(PeerMessage message, int lanes) {
        return switch (of(message).laneClass) {
            case URGENT -> 0;
            case BY_GROUP, BY_REQUEST ->
                    switch (message) {
                        case Raft raft -> bulkLane(raft.group().value(), lanes);
                        case Forward forward -> bulkLane(forward.group().value(), lanes);
                        case AnswerPart part -> bulkLane(part.requestId(), lanes);
                        case PeerMessage.AboutGrant about ->
                                bulkLane(about.message().grant().group().value(), lanes);
                        case PeerMessage.Check check -> bulkLane(check.group().value(), lanes);
                        // one lane, so that the frames of a call keep their order
                        case PeerMessage.QueryFrame _ -> lanes - 1;
                        case Answer answer -> bulkLane(answer.requestId(), lanes);
                        case Leads _,
                                Cancel _,
                                PeerMessage.Pending _,
                                Refusal _,
                                Gossip _,
                                OwnAddress _,
                                PeerAddress _,
                                Invitation _,
                                ClockRequest _,
                                ClockReply _,
                                LoadReport _,
                                SizeReport _,
                                Support _ ->
                                0;
                    };
        };
    }

    private static int bulkLane(long key, int lanes) {
        return 1 + (int) Long.remainderUnsigned(key, lanes - 1L);
    }

    /// The type with this number; null if this version does not know it.
    static @Nullable FrameType ofNumber(int number) {
        return number >= 0 && number < BY_NUMBER.length ? BY_NUMBER[number] : null;
    }
}
