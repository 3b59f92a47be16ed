package dev.quorate.internal.transport.enrolment;

import dev.quorate.internal.enrolment.Claim;
import dev.quorate.internal.enrolment.Inquiry;
import dev.quorate.internal.enrolment.InquiryReply;
import dev.quorate.internal.enrolment.MemberNotice;
import dev.quorate.internal.transport.CertificateRequest;
import dev.quorate.internal.transport.EnrolmentRequest.Announcement;
import dev.quorate.internal.transport.failure.MessageText;
import dev.quorate.metadata.VersionRange;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encoding of inquiries and their replies, described in `docs/formats/wire.md`. For any input, the
/// decoders return a message or throw an [IOException].
public final class InquiryCodec {
    private static final byte EMPTY = 1;
    private static final byte ADMITTED = 2;
    private static final byte KEY_SPENT = 3;
    private static final byte NOT_YET = 4;
    private static final byte DENIED = 5;

    private InquiryCodec() {}

    /// Encodes an inquiry.
    public static byte[] encode(Inquiry inquiry) {
        return EnrolmentCodec.bytes(out -> inquiry(inquiry, out));
    }

    /// Encodes a reply.
    public static byte[] encode(InquiryReply reply) {
        return EnrolmentCodec.bytes(out -> {
            switch (reply) {
                case InquiryReply.Empty(Inquiry founder) -> {
                    out.writeByte(EMPTY);
                    inquiry(founder, out);
                }
                case InquiryReply.Admitted(ClusterId cluster, Bytes grant) -> {
                    out.writeByte(ADMITTED);
                    cluster(cluster, out);
                    out.write(grant.toByteArray());
                }
                case InquiryReply.KeySpent _ -> out.writeByte(KEY_SPENT);
                case InquiryReply.NotYet(String cause) -> cause(NOT_YET, cause, out);
                case InquiryReply.Denied(String cause) -> cause(DENIED, cause, out);
            }
        });
    }

    /// Encodes a notice. It begins like an inquiry without a certificate request.
    public static byte[] encode(MemberNotice notice) {
        return EnrolmentCodec.bytes(out -> {
            EnrolmentCodec.blob(Bytes.EMPTY, out);
            cluster(notice.cluster(), out);
            EnrolmentCodec.text(notice.name(), out);
            EnrolmentCodec.text(notice.copyOf(), out);
            out.writeBoolean(notice.hasMajority());
        });
    }

    /// Decodes a notice; null if the message is an inquiry or a reply.
    public static @Nullable MemberNotice decodeNotice(byte[] message) throws IOException {
        return message.length < 2 || message[0] != 0 || message[1] != 0
                ? null
                : EnrolmentCodec.read(
                        message,
                        in -> {
                            in.skipNBytes(2);
                            return new MemberNotice(
                                    cluster(in), cause(in), cause(in), in.readBoolean());
                        });
    }

    /// Decodes an inquiry, and checks the signature of its certificate request.
    public static Inquiry decodeInquiry(byte[] message) throws IOException {
        return EnrolmentCodec.read(message, InquiryCodec::inquiry);
    }

    /// Decodes a reply; [AdmissionGrant] decodes its grant.
    public static InquiryReply decodeReply(byte[] message) throws IOException {
        return EnrolmentCodec.read(
                message,
                in ->
                        switch (in.readByte()) {
                            case EMPTY -> new InquiryReply.Empty(inquiry(in));
                            case ADMITTED ->
                                    new InquiryReply.Admitted(
                                            cluster(in), Bytes.wrap(in.readAllBytes()));
                            case KEY_SPENT -> new InquiryReply.KeySpent();
                            case NOT_YET -> new InquiryReply.NotYet(cause(in));
                            case DENIED -> new InquiryReply.Denied(cause(in));
                            default -> throw new IOException("unknown type of reply");
                        });
    }

    private static void inquiry(Inquiry inquiry, DataOutputStream out) throws IOException {
        Claim claim = inquiry.claim();
        EnrolmentCodec.blob(inquiry.request(), out);
        EnrolmentCodec.announcement(
                new Announcement(
                        claim.links(),
                        claim.client(),
                        claim.addresses(),
                        claim.labels(),
                        claim.wire().min(),
                        claim.wire().max()),
                out);
        out.writeByte(inquiry.founders().size());
        for (String founder : inquiry.founders()) {
            EnrolmentCodec.text(founder, out);
        }
        ClusterId cluster = inquiry.cluster();
        out.writeBoolean(cluster != null);
        if (cluster != null) {
            cluster(cluster, out);
        }
    }

    private static Inquiry inquiry(DataInputStream in) throws IOException {
        CertificateRequest request =
                CertificateRequest.parse(EnrolmentCodec.blob(CertificateRequest.BYTES_MAX, in));
        Announcement node = EnrolmentCodec.announcement(in);
        List<String> founders = new ArrayList<>();
        for (int left = in.readUnsignedByte(); left > 0; left--) {
            founders.add(EnrolmentCodec.text(in));
        }
        Claim claim =
                new Claim(
                        Bytes.EMPTY,
                        request.spkiSha256(),
                        node.links(),
                        node.client(),
                        node.addresses(),
                        node.labels(),
                        new VersionRange(node.wireMin(), node.wireMax()));
        return new Inquiry(claim, request.der(), founders, in.readBoolean() ? cluster(in) : null);
    }

    private static void cluster(ClusterId cluster, DataOutputStream out) throws IOException {
        out.writeLong(cluster.high());
        out.writeLong(cluster.low());
    }

    private static ClusterId cluster(DataInputStream in) throws IOException {
        return new ClusterId(in.readLong(), in.readLong());
    }

    private static void cause(byte type, String cause, DataOutputStream out) throws IOException {
        out.writeByte(type);
        EnrolmentCodec.text(MessageText.printable(cause), out);
    }

    private static String cause(DataInputStream in) throws IOException {
        return MessageText.printable(EnrolmentCodec.text(in));
    }
}
