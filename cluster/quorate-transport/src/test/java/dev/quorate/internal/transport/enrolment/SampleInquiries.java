package dev.quorate.internal.transport.enrolment;

import dev.quorate.internal.enrolment.Claim;
import dev.quorate.internal.enrolment.Inquiry;
import dev.quorate.internal.enrolment.InquiryReply;
import dev.quorate.internal.transport.CertificateRequest;
import dev.quorate.internal.transport.ClusterCa;
import dev.quorate.internal.transport.EnrolmentReply;
import dev.quorate.internal.transport.NodeIdentity;
import dev.quorate.metadata.VersionRange;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Messages of founding, for the golden files and the fuzzer.
public final class SampleInquiries {
    static final Bytes TICKET = Bytes.utf8("ticket");

    private SampleInquiries() {}

    /// The inquiry of the second of two founders.
    public static Inquiry inquiry(CertificateRequest request, ClusterId cluster) {
        Claim claim =
                new Claim(
                        Bytes.EMPTY,
                        request.spkiSha256(),
                        "b:7400",
                        "b:6379",
                        new TreeMap<>(Map.of("admin", "b:8081")),
                        new TreeMap<>(Map.of("zone", "a")),
                        new VersionRange(1, 2));
        return new Inquiry(claim, request.der(), List.of("a:7400", "b:7400"), cluster);
    }

    /// The reply that admits node 2 as a founder, with new keys.
    public static InquiryReply.Admitted admitted(ClusterId cluster) {
        ClusterCa authority = ClusterCa.create(cluster);
        NodeId id = new NodeId(2);
        NodeIdentity node = authority.newIdentity(id, Duration.ofDays(1));
        EnrolmentReply.Issued issued =
                new EnrolmentReply.Issued(id, node.chain(), node.roots(), List.of());
        return new AdmissionGrant(issued, authority, TICKET).toReply(cluster);
    }
}
