package dev.quorate.internal.transport.enrolment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.Outcome;
import dev.quorate.internal.enrolment.Claim;
import dev.quorate.internal.enrolment.Inquiry;
import dev.quorate.internal.enrolment.InquiryReply;
import dev.quorate.internal.enrolment.MemberNotice;
import dev.quorate.internal.transport.CertificateRequest;
import dev.quorate.internal.transport.ClusterCa;
import dev.quorate.internal.transport.ClusterSecret;
import dev.quorate.internal.transport.EnrolmentReply;
import dev.quorate.internal.transport.LiveIdentity;
import dev.quorate.internal.transport.NodeIdentity;
import dev.quorate.metadata.VersionRange;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Rule F3, with a server on loopback that returns each inquiry.
///
/// Rule F3: otherwise a relay could enrol, or imitate a cluster.
class SecretExchangeTest {
    private static final String OLD = ClusterSecret.generate();
    private static final String NEW = ClusterSecret.generate();
    private static final ClusterId CLUSTER = new ClusterId(1, 2);
    private static final Inquiry INQUIRY = inquiry();
    private static final InquiryReply ECHO = new InquiryReply.Empty(INQUIRY);

    @TempDir private Path directory;
    private final EnrolmentServer server =
            EnrolmentServer.start(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                    new LiveIdentity(
                            ClusterCa.create(CLUSTER)
                                    .newIdentity(new NodeId(1), ClusterCa.LEAF_VALIDITY)),
                    _ -> null,
                    (_, _) -> new EnrolmentReply.Refusal(Outcome.Retry.NEVER, "no tokens"));

    @BeforeEach
    void serve() throws IOException {
        Files.writeString(served(), OLD);
        server.serveBySecret(
                new SecretExchange.Host() {
                    @Override
                    public SecretExchange.Credentials credentials() {
                        return new SecretExchange.Credentials("orders", served());
                    }

                    @Override
                    public InquiryReply reply(Inquiry inquiry) {
                        return new InquiryReply.Empty(inquiry);
                    }
                });
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void aSecretIsUtf8WithAnyLineEnds() throws IOException {
        assertThat(inquire("orders", OLD + "\n")).isEqualTo(ECHO);
        assertThat(inquire("orders", "\uFEFF" + OLD + "\r\n\r\n")).isEqualTo(ECHO);
        Files.writeString(served(), OLD + "\r\n", StandardCharsets.UTF_16);
        assertThatThrownBy(() -> ClusterSecret.read(served()))
                .hasMessageContainingAll(served().toString(), "save the file as UTF-8");
    }

    @Test
    void wrongSecretAndOtherNameAreNamed() throws IOException {
        assertThat(denial(inquire("orders", NEW))).startsWith("wrong secret");
        assertThat(denial(inquire("stock", OLD))).contains("another cluster.name");
    }

    @Test
    void secretIsChangedAndSwitchedOffWhileTheServerRuns() throws IOException {
        assertThat(inquire("orders", NEW + "\n" + OLD)).isEqualTo(ECHO);
        Files.writeString(served(), OLD + "\n" + NEW);
        assertThat(inquire("orders", NEW)).isEqualTo(ECHO);
        Files.writeString(served(), NEW);
        assertThat(denial(inquire("orders", OLD))).startsWith("wrong secret");
        Files.writeString(served(), "");
        assertThat(denial(inquire("orders", NEW))).contains("no usable secret");
    }

    @Test
    void shortSecretIsRefusedWithoutBeingShown() throws IOException {
        String tooShort = OLD.substring(0, 31);
        Files.writeString(served(), tooShort);

        assertThatThrownBy(() -> ClusterSecret.read(served()))
                .hasMessageContaining("quorate secret")
                .hasMessageNotContaining(tooShort);
    }

    @Test
    void proofsAreValidOnlyForTheirSessionAndSide() throws IOException {
        ClusterSecret secret = ClusterSecret.read(served()).getFirst();
        Socket first = new Socket();
        Socket second = new Socket();
        try (EnrolmentStream one = new EnrolmentStream(first, Duration.ofMinutes(1));
                EnrolmentStream other = new EnrolmentStream(second, Duration.ofMinutes(1))) {
            SSLSocket own = connect(first);
            SSLSocket foreign = connect(second);
            Bytes session = SecretExchange.exported(own);
            Bytes proof = secret.proof("client", session);
            one.write(own, SecretExchange.greeting("orders", List.of(proof)));
            other.write(foreign, SecretExchange.greeting("orders", List.of(proof)));
            byte[] accepted = one.read(own);

            assertThat(SecretExchange.refusal(accepted, List.of(secret.proof("server", session))))
                    .isNull();
            assertThat(SecretExchange.refusal(accepted, List.of(proof)))
                    .isEqualTo(new InquiryReply.Denied("it has not proved the secret"));
            assertThat(String.valueOf(SecretExchange.refusal(other.read(foreign), List.of())))
                    .contains("wrong secret");
        }
    }

    @Test
    void truncatedInquiryIsRefused() {
        MemberNotice notice = new MemberNotice(new ClusterId(1, 2), "b:1", "a:1", true);
        byte[] encoded = InquiryCodec.encode(notice);
        for (int length = 2; length < encoded.length; length++) {
            byte[] part = Arrays.copyOf(encoded, length);
            assertThatThrownBy(() -> InquiryCodec.decodeNotice(part))
                    .isInstanceOf(IOException.class);
        }
        byte[] whole = InquiryCodec.encode(INQUIRY);
        for (int length = 0; length < whole.length; length += 7) {
            byte[] part = Arrays.copyOf(whole, length);
            assertThatThrownBy(() -> InquiryCodec.decodeInquiry(part))
                    .isInstanceOf(IOException.class);
        }
    }

    private SSLSocket connect(Socket socket) throws IOException {
        return Enrolment.connect(
                socket,
                server.address(),
                EnrolmentTls.context(null, EnrolmentTls.untilProof()),
                EnrolmentTls.BY_SECRET);
    }

    private InquiryReply inquire(String cluster, String secrets) throws IOException {
        Path file = Files.writeString(directory.resolve("client"), secrets);
        return SecretExchange.inquire(
                server.address().getHostString() + ":" + server.address().getPort(),
                new SecretExchange.Credentials(cluster, file),
                INQUIRY);
    }

    private static String denial(InquiryReply reply) {
        return ((InquiryReply.Denied) reply).cause();
    }

    private Path served() {
        return directory.resolve("server");
    }

    private static Inquiry inquiry() {
        CertificateRequest request = CertificateRequest.of(NodeIdentity.newKeyPair());
        Claim claim =
                new Claim(
                        Bytes.EMPTY,
                        request.spkiSha256(),
                        "a:7400",
                        "",
                        new TreeMap<>(Map.of("enrol", "a:7401")),
                        new TreeMap<>(Map.of("voter", "no")),
                        new VersionRange(1, 5));
        return new Inquiry(claim, request.der(), List.of("a:7400", "b:7400"), CLUSTER);
    }

    @Test
    void aSharedCommentAdmitsNoNode() throws IOException {
        String comment = "# This file is generated: do not edit it by hand\n";
        Files.writeString(served(), comment + OLD);

        assertThat(denial(inquire("orders", comment + NEW))).startsWith("wrong secret");
        assertThat(inquire("orders", OLD)).isEqualTo(ECHO);
    }
}
