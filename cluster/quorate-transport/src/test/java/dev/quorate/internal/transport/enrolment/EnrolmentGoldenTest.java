package dev.quorate.internal.transport.enrolment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Outcome.Retry;
import dev.quorate.internal.enrolment.Inquiry;
import dev.quorate.internal.enrolment.InquiryReply;
import dev.quorate.internal.transport.CertificateRequest;
import dev.quorate.internal.transport.ClusterCa;
import dev.quorate.internal.transport.EnrolmentReply;
import dev.quorate.internal.transport.EnrolmentReply.Issued;
import dev.quorate.internal.transport.EnrolmentReply.Issuer;
import dev.quorate.internal.transport.EnrolmentReply.Peer;
import dev.quorate.internal.transport.EnrolmentReply.Refusal;
import dev.quorate.internal.transport.EnrolmentRequest;
import dev.quorate.internal.transport.EnrolmentRequest.Announcement;
import dev.quorate.internal.transport.EnrolmentRequest.FetchIssuer;
import dev.quorate.internal.transport.EnrolmentRequest.Present;
import dev.quorate.internal.transport.EnrolmentRequest.Renew;
import dev.quorate.internal.transport.NodeIdentity;
import dev.quorate.internal.transport.NodeName;
import dev.quorate.transport.JoinToken;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// The encoding of enrolment messages and join tokens must not change, because a node may join a
/// cluster of another version. Keys and signatures are different in every run, so a test decodes
/// the golden file, compares the content, and encodes it again.
class EnrolmentGoldenTest {
    private static final Path GOLDEN = Path.of("src/test/resources/golden/enrolment");
    private static final ClusterId CLUSTER =
            new ClusterId(0x1122334455667788L, 0x99aabbccddeeff00L);
    private static final NodeId N4 = new NodeId(4);
    private static final Bytes SECRET = filled(7);
    private static final Announcement ANNOUNCEMENT =
            new Announcement(
                    "10.0.0.4:7400",
                    "10.0.0.4:6379",
                    new TreeMap<>(Map.of("admin", "127.0.0.1:8081")),
                    new TreeMap<>(Map.of("zone", "a")),
                    1,
                    2);
    private static final List<Peer> PEERS =
            List.of(new Peer(new NodeId(1), filled(1), "10.0.0.1:7400", "10.0.0.1:7401"));

    @Test
    void encodingOfRequestsIsStable() throws IOException {
        CertificateRequest request = CertificateRequest.of(NodeIdentity.newKeyPair());

        Present present = request("present", new Present(CLUSTER, SECRET, request, ANNOUNCEMENT));
        assertThat(present)
                .isEqualTo(new Present(CLUSTER, SECRET, present.request(), ANNOUNCEMENT));

        Renew renew = request("renew", new Renew(CLUSTER, N4, request));
        assertThat(renew).isEqualTo(new Renew(CLUSTER, N4, renew.request()));

        FetchIssuer fetch = new FetchIssuer(CLUSTER, filled(9));
        assertThat(request("fetch-issuer", fetch)).isEqualTo(fetch);
    }

    @Test
    void encodingOfRepliesIsStable() throws IOException {
        ClusterCa authority = ClusterCa.create(CLUSTER);
        NodeIdentity node = authority.newIdentity(N4, Duration.ofDays(1));

        Issued issued = reply("issued", new Issued(N4, node.chain(), node.roots(), PEERS));
        assertThat(issued).isEqualTo(new Issued(N4, issued.chain(), issued.roots(), PEERS));
        assertThat(NodeName.of(issued.chain().getFirst())).isEqualTo(new NodeName(CLUSTER, N4));
        assertThat(issued.roots().getFirst().getBasicConstraints()).isNotNegative();

        assertThat(reply("issuer", new Issuer(authority)).authority().cluster()).isEqualTo(CLUSTER);

        Refusal refusal = new Refusal(Retry.REDIRECT, "ask another node");
        assertThat(reply("refusal", refusal)).isEqualTo(refusal);
    }

    @Test
    void encodingOfInquiriesIsStable() throws IOException {
        Inquiry sample =
                SampleInquiries.inquiry(CertificateRequest.of(NodeIdentity.newKeyPair()), CLUSTER);
        byte[] golden = golden("inquiry", InquiryCodec.encode(sample));

        Inquiry read = InquiryCodec.decodeInquiry(golden);

        CertificateRequest request = CertificateRequest.parse(read.request());
        assertThat(read).isEqualTo(SampleInquiries.inquiry(request, CLUSTER));
        assertThat(InquiryCodec.encode(read)).isEqualTo(golden);
        InquiryReply empty = new InquiryReply.Empty(read);
        assertThat(reply("inquiry-empty", empty)).isEqualTo(empty);
    }

    @Test
    void encodingOfRepliesToInquiriesIsStable() throws IOException {
        AdmissionGrant grant =
                AdmissionGrant.of(
                        (InquiryReply.Admitted)
                                reply("inquiry-admitted", SampleInquiries.admitted(CLUSTER)));
        assertThat(NodeName.of(grant.issued().chain().getFirst()))
                .isEqualTo(new NodeName(CLUSTER, new NodeId(2)));
        assertThat(grant.authority()).isNotNull();
        assertThat(grant.ticket()).isEqualTo(SampleInquiries.TICKET);

        for (var sample :
                Map.<String, InquiryReply>of(
                                "inquiry-key-spent", new InquiryReply.KeySpent(),
                                "inquiry-not-yet", new InquiryReply.NotYet("no leader"),
                                "inquiry-denied", new InquiryReply.Denied("another cluster"))
                        .entrySet()) {
            assertThat(reply(sample.getKey(), sample.getValue())).isEqualTo(sample.getValue());
        }
    }

    @Test
    void encodingOfJoinTokensIsStable() {
        JoinToken token =
                new JoinToken(
                        CLUSTER,
                        Instant.parse("2026-01-02T03:04:05Z"),
                        List.of(filled(1), filled(2)),
                        List.of("10.0.0.1:7400", "[::1]:7401"),
                        SECRET);
        String text =
                "qjt1_AREiM0RVZneImaq7zN3u_wAABkde9kzzQAIBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQE"
                    + "BAQEBAQICAgICAgICAgICAgICAgICAgICAgICAgICAgICAgICAg0xMC4wLjAuMTo3NDAwCls6OjF"
                    + "dOjc0MDEHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHBwcHB-GP3HY";

        assertThat(token.text()).isEqualTo(text);
        assertThat(JoinToken.parse(text)).isEqualTo(token);
    }

    @SuppressWarnings("unchecked") // the type is checked by the assertion
    private static <T extends EnrolmentRequest> T request(String name, T sample)
            throws IOException {
        byte[] golden = golden(name, EnrolmentCodec.encode(sample));
        EnrolmentRequest read = EnrolmentCodec.decodeRequest(golden);
        assertThat(read).isInstanceOf(sample.getClass());
        assertThat(EnrolmentCodec.encode(read)).isEqualTo(golden);
        return (T) read;
    }

    @SuppressWarnings("unchecked") // as above
    private static <T extends EnrolmentReply> T reply(String name, T sample) throws IOException {
        byte[] golden = golden(name, EnrolmentCodec.encode(sample));
        EnrolmentReply read = EnrolmentCodec.decodeReply(golden, CLUSTER);
        assertThat(read).isInstanceOf(sample.getClass());
        assertThat(EnrolmentCodec.encode(read)).isEqualTo(golden);
        return (T) read;
    }

    private static InquiryReply reply(String name, InquiryReply sample) throws IOException {
        byte[] golden = golden(name, InquiryCodec.encode(sample));
        InquiryReply read = InquiryCodec.decodeReply(golden);
        assertThat(InquiryCodec.encode(read)).isEqualTo(golden);
        return read;
    }

    private static byte[] golden(String name, byte[] encoded) throws IOException {
        Path file = GOLDEN.resolve(name + ".hex");
        if (Boolean.getBoolean("golden.rewrite")) {
            Files.createDirectories(GOLDEN);
            Files.writeString(file, HexFormat.of().formatHex(encoded) + "\n");
        }
        return HexFormat.of().parseHex(Files.readString(file).strip());
    }

    private static Bytes filled(int value) {
        byte[] bytes = new byte[32];
        Arrays.fill(bytes, (byte) value);
        return Bytes.wrap(bytes);
    }
}
