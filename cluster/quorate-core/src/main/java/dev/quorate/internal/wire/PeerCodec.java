package dev.quorate.internal.wire;

import dev.quorate.api.Outcome;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.check.CheckCodec;
import dev.quorate.internal.check.CheckMessage;
import dev.quorate.internal.placement.NodeLoad;
import dev.quorate.internal.raft.RaftMessage;
import dev.quorate.internal.swim.SupportMessage;
import dev.quorate.internal.transaction.GrantMessage;
import dev.quorate.internal.types.Limits;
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
import dev.quorate.internal.wire.PeerMessage.Pending;
import dev.quorate.internal.wire.PeerMessage.Raft;
import dev.quorate.internal.wire.PeerMessage.Refusal;
import dev.quorate.internal.wire.PeerMessage.RequestKind;
import dev.quorate.internal.wire.PeerMessage.SizeReport;
import dev.quorate.internal.wire.PeerMessage.Support;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.MalformedBytes;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encodes and decodes the messages between nodes; the format is described in
/// `docs/formats/wire.md`.
///
/// A frame is the 32-bit length of the rest, a type, flags, the header fields selected by the
/// flags, and a body of fixed-width little-endian fields. The header can be read even if the type
/// is unknown, so that every request gets an answer. Stateless; callable from any thread.
public final class PeerCodec {
    /// Longest frame, in bytes, its length prefix not counted.
    public static final int FRAME_BYTES_MAX = Limits.FRAME_BYTES_MAX;

    /// Longest command or query, in bytes; always fits a frame with all its headers.
    public static final int PAYLOAD_BYTES_MAX = Limits.COMMAND_BYTES_MAX;

    private static final int PREFIX_BYTES = 4;
    private static final int HEADER_BYTES = 2;
    private static final int REPLICAS_BYTES = 24;
    private static final int FORWARD_BYTES = 12;
    private static final int LEVEL_BYTES = 9;
    private static final int REQUEST_ID = 1;
    private static final int DEADLINE = 2;

    private PeerCodec() {}

    /// Length of the frame that [#encode] writes, in bytes, including the length prefix. The
    /// message cannot be sent if this exceeds `4 + FRAME_BYTES_MAX`.
    public static int encodedBytes(PeerMessage message) {
        int body =
                switch (message) {
                    case Raft raft -> REPLICAS_BYTES + RaftCodec.encodedBytes(raft.message());
                    case Forward forward ->
                            FORWARD_BYTES
                                    + (forward.kind() == RequestKind.READ ? LEVEL_BYTES : 0)
                                    + forward.payload().length();
                    case Answer answer -> OutcomeCodec.encodedBytes(answer.outcome());
                    case AnswerPart part -> 12 + OutcomeCodec.encodedBytes(part.part());
                    case Leads leads -> 4 + 16 * leads.claims().size();
                    case Cancel _, Pending _ -> 0;
                    case Refusal refusal -> 1 + OutcomeCodec.encodedBytes(refusal.why());
                    case PeerMessage.QueryFrame frame -> 4 + frame.content().length();
                    case Gossip gossip -> 4 + gossip.datagram().length();
                    case OwnAddress own -> 12 + Bytes.utf8(own.linksAddress()).length();
                    case PeerAddress peer -> 20 + Bytes.utf8(peer.linksAddress()).length();
                    case Invitation invitation -> 12 + 16 * invitation.founders().size();
                    case PeerMessage.AboutGrant _ -> Integer.BYTES + GrantMessage.BYTES;
                    case PeerMessage.Check check ->
                            12 + CheckCodec.encode(check.message()).length();
                    case ClockRequest _ -> 8;
                    case ClockReply _ -> 16;
                    case LoadReport report -> LoadCodec.encodedBytes(report.load());
                    case SizeReport(var sizes) -> LoadCodec.encodedBytes(sizes);
                    case Support support -> 8 + SupportCodec.encodedBytes(support.message());
                };
        return PREFIX_BYTES + HEADER_BYTES + 8 * Integer.bitCount(flags(message)) + body;
    }

    /// Whether a message is within the maximum size of its frame type.
    public static boolean fits(PeerMessage message) {
        return encodedBytes(message) - PREFIX_BYTES <= FrameType.of(message).bytesMax();
    }

    /// Appends one frame, length prefix first. Leaves `target` little-endian.
    ///
    /// @throws IllegalArgumentException if the frame would be longer than [#FRAME_BYTES_MAX], or if
    ///   the entries of an append are not consecutive
    /// @throws java.nio.BufferOverflowException if `target` has less than
    ///   [#encodedBytes(PeerMessage)] left
    public static void encode(PeerMessage message, ByteBuffer target) {
        int length = encodedBytes(message) - PREFIX_BYTES;
        FrameType type = FrameType.of(message);
        if (length > type.bytesMax()) {
            throw new IllegalArgumentException(
                    type + " of " + length + " bytes; the maximum is " + type.bytesMax());
        }
        target.order(ByteOrder.LITTLE_ENDIAN);
        target.putInt(length).put((byte) type.number()).put((byte) flags(message));
        putBody(message, target);
    }

    private static void putBody(PeerMessage message, ByteBuffer target) {
        switch (message) {
            case Raft(GroupId group, ReplicaId from, ReplicaId to, RaftMessage content) -> {
                target.putLong(group.value()).putLong(from.value()).putLong(to.value());
                RaftCodec.encode(content, target);
            }
            case Forward forward -> {
                target.putLong(forward.requestId()).putLong(forward.remainingMicros());
                target.putLong(forward.group().value());
                if (forward.kind() == RequestKind.READ) {
                    putLevel(forward.level(), target);
                }
                target.putInt(forward.payload().length());
                forward.payload().writeTo(target);
            }
            case Answer answer -> {
                target.putLong(answer.requestId());
                OutcomeCodec.encode(answer.outcome(), target);
            }
            case AnswerPart part -> {
                target.putLong(part.requestId()).putInt(part.totalBytes());
                target.putInt(part.checksum()).putInt(part.offset());
                OutcomeCodec.encode(part.part(), target);
            }
            case Leads(List<Leads.Claim> claims) -> {
                target.putInt(claims.size());
                for (Leads.Claim claim : claims) {
                    target.putLong(claim.group().value()).putLong(claim.term());
                }
            }
            case Cancel(long requestId) -> target.putLong(requestId);
            case Pending(long requestId) -> target.putLong(requestId);
            case Refusal(int frameType, Outcome.Rejected why) -> {
                target.put((byte) frameType);
                OutcomeCodec.encode(why, target);
            }
            case PeerMessage.QueryFrame(Bytes content) ->
                    content.writeTo(target.putInt(content.length()));
            case Gossip(Bytes datagram) -> datagram.writeTo(target.putInt(datagram.length()));
            case OwnAddress(long bootEpoch, String address) ->
                    putAddress(bootEpoch, address, target);
            case PeerAddress(NodeId node, long bootEpoch, String address) -> {
                target.putLong(node.value());
                putAddress(bootEpoch, address, target);
            }
            case Invitation(ReplicaId replica, List<Member> founders) -> {
                target.putLong(replica.value()).putInt(founders.size());
                for (Member founder : founders) {
                    target.putLong(founder.node().value()).putLong(founder.replica().value());
                }
            }
            case PeerMessage.AboutGrant(GrantMessage content) ->
                    content.encode().writeTo(target.putInt(GrantMessage.BYTES));
            case PeerMessage.Check(GroupId group, CheckMessage content) -> {
                Bytes encoded = CheckCodec.encode(content);
                target.putLong(group.value()).putInt(encoded.length());
                encoded.writeTo(target);
            }
            case ClockRequest(long askedNanos) -> target.putLong(askedNanos);
            case ClockReply(long askedNanos, long wallMicros) ->
                    target.putLong(askedNanos).putLong(wallMicros);
            case LoadReport(NodeLoad load) -> LoadCodec.encode(load, target);
            case SizeReport(var sizes) -> LoadCodec.encode(sizes, target);
            case Support(SupportMessage support, long asleep) -> {
                target.putLong(asleep);
                SupportCodec.encode(support, target);
            }
        }
    }

    private static void putAddress(long bootEpoch, String address, ByteBuffer target) {
        Bytes text = Bytes.utf8(address);
        target.putLong(bootEpoch).putInt(text.length());
        text.writeTo(target);
    }

    private static int flags(PeerMessage message) {
        return switch (message) {
            case Forward _ -> REQUEST_ID | DEADLINE;
            case Answer _, AnswerPart _, Cancel _, Pending _ -> REQUEST_ID;
            case Raft _,
                    Leads _,
                    Refusal _,
                    Gossip _,
                    PeerMessage.QueryFrame _,
                    OwnAddress _,
                    PeerAddress _,
                    Invitation _,
                    ClockRequest _,
                    ClockReply _,
                    LoadReport _,
                    SizeReport _,
                    PeerMessage.Check _,
                    PeerMessage.AboutGrant _,
                    Support _ ->
                    0;
        };
    }

    /// Decodes one frame, without its length prefix. The buffer's position does not change.
    ///
    /// Total: for any bytes the result is a message or [MalformedFrame], and nothing is allocated
    /// beyond a small multiple of what was received.
    ///
    /// @throws MalformedFrame if the bytes are not a valid message
    public static PeerMessage decode(ByteBuffer frame) {
        FrameReader in = new FrameReader(frame);
        int number = in.u8("type");
        Header header = header(in);
        FrameType type = FrameType.ofNumber(number);
        if (type == null) {
            throw new MalformedFrame("unknown frame type " + number);
        }
        if (frame.remaining() > type.bytesMax()) {
            throw new MalformedFrame(type + " of " + frame.remaining() + " bytes");
        }
        if (header.flags != expected(type)) {
            throw new MalformedFrame(type + " with flags " + header.flags);
        }
        PeerMessage message = body(type, header, in);
        in.end();
        return message;
    }

    /// The answer to a frame that [#decode] has rejected; null if its header is unreadable too, or
    /// if it is itself an answer.
    public static @Nullable PeerMessage refusal(ByteBuffer frame, MalformedFrame why) {
        FrameReader in = new FrameReader(frame);
        try {
            int number = in.u8("type");
            Header header = header(in);
            FrameType type = FrameType.ofNumber(number);
            if (type == FrameType.ANSWER
                    || type == FrameType.ANSWER_PART
                    || type == FrameType.REFUSAL
                    || type == FrameType.CANCEL
                    || type == FrameType.PENDING) {
                return null;
            }
            Outcome.Rejected rejected =
                    new Outcome.Rejected(
                            Outcome.Code.INVALID,
                            Outcome.Retry.NEVER,
                            null,
                            "the frame was rejected: " + why.getMessage());
            return (header.flags & REQUEST_ID) != 0
                    ? new Answer(header.requestId, rejected)
                    : new Refusal(number, rejected);
        } catch (MalformedFrame unreadable) {
            return null;
        }
    }

    /// The fields between type and body; absent ones are 0.
    private record Header(int flags, long requestId, long remainingMicros) {}

    private static Header header(FrameReader in) {
        int flags = in.u8("flags");
        if ((flags & ~(REQUEST_ID | DEADLINE)) != 0) {
            throw new MalformedFrame("unknown flags " + flags);
        }
        return new Header(
                flags,
                (flags & REQUEST_ID) == 0 ? 0 : in.i64("request id"),
                (flags & DEADLINE) == 0 ? 0 : in.i64("remaining time"));
    }

    private static int expected(FrameType type) {
        return switch (type) {
            case FORWARD_WRITE, FORWARD_READ, FORWARD_SESSION_WRITE -> REQUEST_ID | DEADLINE;
            case ANSWER, ANSWER_PART, CANCEL, PENDING -> REQUEST_ID;
            default -> 0;
        };
    }

    private static PeerMessage body(FrameType type, Header header, FrameReader in) {
        return switch (type) {
            case FORWARD_WRITE -> forward(RequestKind.WRITE, header, in);
            case FORWARD_READ -> forward(RequestKind.READ, header, in);
            case FORWARD_SESSION_WRITE -> forward(RequestKind.SESSION_WRITE, header, in);
            case ANSWER -> new Answer(header.requestId, OutcomeCodec.decode(in));
            case ANSWER_PART -> answerPart(header, in);
            case LEADS -> leads(in);
            case CANCEL -> new Cancel(header.requestId);
            case PENDING -> new Pending(header.requestId);
            case REFUSAL -> refused(in);
            case QUERY -> new PeerMessage.QueryFrame(in.bytes("content"));
            case GOSSIP -> new Gossip(in.bytes("datagram"));
            case OWN_ADDRESS -> ownAddress(in);
            case PEER_ADDRESS -> peerAddress(in);
            case CHECK -> check(in);
            case ABOUT_GRANT -> aboutGrant(in);
            case INVITATION -> invitation(in);
            case CLOCK_REQUEST -> new ClockRequest(in.i64("asked at"));
            case CLOCK_REPLY -> new ClockReply(in.i64("asked at"), in.i64("wall clock"));
            case LOAD_REPORT -> new LoadReport(LoadCodec.decode(in));
            case SIZE_REPORT -> new SizeReport(LoadCodec.decodeSizes(in));
            case SUPPORT -> {
                long asleep = in.i64("digest of sleeping groups");
                yield new Support(SupportCodec.read(in), asleep);
            }
            case PRE_VOTE_REQUEST,
                    PRE_VOTE_REPLY,
                    VOTE_REQUEST,
                    VOTE_REPLY,
                    APPEND_REQUEST,
                    APPEND_ACCEPTED,
                    APPEND_REJECTED,
                    HEARTBEAT,
                    HEARTBEAT_REPLY,
                    TIMEOUT_NOW,
                    SNAPSHOT_OFFER,
                    READ_INDEX_REQUEST,
                    READ_INDEX_REPLY,
                    REMOVED,
                    FOLLOWER_STATUS,
                    DATA_LOST,
                    SLEEP,
                    SLEEP_AGREED,
                    APPLIED_REQUEST,
                    APPLIED_REPLY ->
                    new Raft(
                            new GroupId(in.u63("group")),
                            new ReplicaId(in.positive("sending replica")),
                            new ReplicaId(in.positive("receiving replica")),
                            raftMessage(type, in));
        };
    }

    private static AnswerPart answerPart(Header header, FrameReader in) {
        int totalBytes = in.i32("size of the result");
        int checksum = in.i32("checksum");
        int offset = in.i32("offset");
        if (OutcomeCodec.decode(in) instanceof Outcome.Applied part
                && offset >= 0
                && (long) offset + part.result().length() <= totalBytes) {
            return new AnswerPart(header.requestId, totalBytes, checksum, offset, part);
        }
        throw new MalformedFrame("a part that is not within a result");
    }

    private static PeerMessage.Check check(FrameReader in) {
        GroupId group = new GroupId(in.u63("group"));
        try {
            return new PeerMessage.Check(group, CheckCodec.message(in.bytes("message")));
        } catch (MalformedBytes malformed) {
            throw new MalformedFrame("a message of a check: " + malformed.getMessage());
        }
    }

    private static PeerMessage.AboutGrant aboutGrant(FrameReader in) {
        Bytes message = in.bytes("message");
        try {
            return new PeerMessage.AboutGrant(GrantMessage.decode(message));
        } catch (IllegalArgumentException malformed) {
            throw new MalformedFrame("a message about a grant: " + malformed.getMessage());
        }
    }

    private static Refusal refused(FrameReader in) {
        int frameType = in.u8("frame type");
        if (OutcomeCodec.decode(in) instanceof Outcome.Rejected why) {
            return new Refusal(frameType, why);
        }
        throw new MalformedFrame("a refusal without a rejected outcome");
    }

    private static OwnAddress ownAddress(FrameReader in) {
        long bootEpoch = in.positive("boot epoch");
        String address = in.bytes("address").toUtf8();
        if (address.length() > OwnAddress.ADDRESS_LENGTH_MAX) {
            throw new MalformedFrame("an address of " + address.length() + " characters");
        }
        return new OwnAddress(bootEpoch, address);
    }

    private static PeerAddress peerAddress(FrameReader in) {
        NodeId node = new NodeId(in.positive("node"));
        OwnAddress own = ownAddress(in);
        return new PeerAddress(node, own.bootEpoch(), own.linksAddress());
    }

    private static Invitation invitation(FrameReader in) {
        ReplicaId replica = new ReplicaId(in.positive("replica"));
        int count = in.count("number of founders", 16);
        if (count < 1 || count > Invitation.FOUNDERS_MAX) {
            throw new MalformedFrame("group 0 with " + count + " founders");
        }
        List<Member> founders = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            founders.add(
                    new Member(
                            new NodeId(in.positive("founder")),
                            new ReplicaId(in.positive("founding replica"))));
        }
        return new Invitation(replica, founders);
    }

    private static Forward forward(RequestKind kind, Header header, FrameReader in) {
        return new Forward(
                header.requestId,
                new GroupId(in.u63("group")),
                kind,
                kind == RequestKind.READ ? level(in) : ReadLevel.LINEARIZABLE,
                header.remainingMicros,
                in.bytes("payload"));
    }

    private static void putLevel(ReadLevel level, ByteBuffer target) {
        switch (level) {
            case ReadLevel.Linearizable() -> target.put((byte) 1).putLong(0);
            case ReadLevel.Lease() -> target.put((byte) 2).putLong(0);
            case ReadLevel.Bounded(long maxMicros) -> target.put((byte) 3).putLong(maxMicros);
            case ReadLevel.Local() -> target.put((byte) 4).putLong(0);
        }
    }

    private static ReadLevel level(FrameReader in) {
        int number = in.u8("read level");
        long micros = in.u63("microseconds");
        return switch (number) {
            case 1 -> ReadLevel.LINEARIZABLE;
            case 2 -> ReadLevel.LEASE;
            case 3 -> new ReadLevel.Bounded(micros);
            case 4 -> ReadLevel.LOCAL;
            default -> throw new MalformedFrame("unknown read level " + number);
        };
    }

    private static Leads leads(FrameReader in) {
        int count = in.count("number of groups", 16);
        if (count > Leads.CLAIMS_MAX) {
            throw new MalformedFrame(count + " claims to lead");
        }
        List<Leads.Claim> claims = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            claims.add(new Leads.Claim(new GroupId(in.u63("group")), in.u63("term")));
        }
        return new Leads(claims);
    }

    private static RaftMessage raftMessage(FrameType type, FrameReader in) {
        return switch (type) {
            case PRE_VOTE_REQUEST -> RaftCodec.preVoteRequest(in);
            case PRE_VOTE_REPLY -> RaftCodec.preVoteReply(in);
            case VOTE_REQUEST -> RaftCodec.voteRequest(in);
            case VOTE_REPLY -> RaftCodec.voteReply(in);
            case APPEND_REQUEST -> RaftCodec.appendRequest(in);
            case APPEND_ACCEPTED -> RaftCodec.appendAccepted(in);
            case APPEND_REJECTED -> RaftCodec.appendRejected(in);
            case HEARTBEAT -> RaftCodec.heartbeat(in);
            case HEARTBEAT_REPLY -> RaftCodec.heartbeatReply(in);
            case TIMEOUT_NOW -> RaftCodec.timeoutNow(in);
            case SNAPSHOT_OFFER -> RaftCodec.snapshotOffer(in);
            case READ_INDEX_REQUEST -> RaftCodec.readIndexRequest(in);
            case READ_INDEX_REPLY -> RaftCodec.readIndexReply(in);
            case REMOVED -> RaftCodec.removed(in);
            case FOLLOWER_STATUS -> RaftCodec.followerStatus(in);
            case DATA_LOST -> RaftCodec.dataLost(in);
            case SLEEP -> RaftCodec.sleep(in);
            case SLEEP_AGREED -> RaftCodec.sleepAgreed(in);
            case APPLIED_REQUEST -> RaftCodec.appliedRequest(in);
            case APPLIED_REPLY -> RaftCodec.appliedReply(in);
            case FORWARD_WRITE,
                    FORWARD_READ,
                    FORWARD_SESSION_WRITE,
                    ANSWER,
                    ANSWER_PART,
                    LEADS,
                    CANCEL,
                    PENDING,
                    REFUSAL,
                    GOSSIP,
                    QUERY,
                    OWN_ADDRESS,
                    PEER_ADDRESS,
                    INVITATION,
                    CLOCK_REQUEST,
                    CLOCK_REPLY,
                    LOAD_REPORT,
                    SIZE_REPORT,
                    ABOUT_GRANT,
                    CHECK,
                    SUPPORT ->
                    throw new IllegalStateException(type + " is not a message between replicas");
        };
    }
}
