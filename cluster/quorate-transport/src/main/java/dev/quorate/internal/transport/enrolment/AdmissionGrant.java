package dev.quorate.internal.transport.enrolment;

import dev.quorate.internal.enrolment.InquiryReply;
import dev.quorate.internal.transport.ClusterCa;
import dev.quorate.internal.transport.EnrolmentReply;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// What a node that is admitted by the secret saves.
///
/// @param issued its certificate and its peers
/// @param authority the CA with its key; only for a founder
/// @param ticket the encoded ticket of a founder; empty for a later node
public record AdmissionGrant(
        EnrolmentReply.Issued issued, @Nullable ClusterCa authority, Bytes ticket) {
    private static final int PART_BYTES_MAX = 0xffff;

    /// The reply that carries this grant.
    public InquiryReply.Admitted toReply(ClusterId cluster) {
        Bytes issuer =
                authority == null
                        ? Bytes.EMPTY
                        : Bytes.wrap(EnrolmentCodec.encode(new EnrolmentReply.Issuer(authority)));
        byte[] encoded =
                EnrolmentCodec.bytes(out -> {
                    EnrolmentCodec.blob(Bytes.wrap(EnrolmentCodec.encode(issued)), out);
                    EnrolmentCodec.blob(issuer, out);
                    out.write(ticket.toByteArray());
                });
        return new InquiryReply.Admitted(cluster, Bytes.wrap(encoded));
    }

    /// Reads the result of [#toReply].
    public static AdmissionGrant of(InquiryReply.Admitted reply) throws IOException {
        return EnrolmentCodec.read(
                reply.grant().toByteArray(),
                in -> {
                    Bytes first = EnrolmentCodec.blob(PART_BYTES_MAX, in);
                    Bytes second = EnrolmentCodec.blob(PART_BYTES_MAX, in);
                    ClusterCa authority =
                            second.isEmpty()
                                    ? null
                                    : part(second, reply, EnrolmentReply.Issuer.class).authority();
                    return new AdmissionGrant(
                            part(first, reply, EnrolmentReply.Issued.class),
                            authority,
                            Bytes.wrap(in.readAllBytes()));
                });
    }

    private static <T> T part(Bytes encoded, InquiryReply.Admitted reply, Class<T> type)
            throws IOException {
        EnrolmentReply part = EnrolmentCodec.decodeReply(encoded.toByteArray(), reply.cluster());
        if (!type.isInstance(part)) {
            throw new IOException("the grant has an unexpected part");
        }
        return type.cast(part);
    }
}
