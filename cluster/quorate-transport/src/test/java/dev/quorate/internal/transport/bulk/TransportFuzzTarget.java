package dev.quorate.internal.transport.bulk;

import dev.quorate.api.Outcome.Retry;
import dev.quorate.fuzz.FuzzTarget;
import dev.quorate.internal.enrolment.InquiryReply;
import dev.quorate.internal.transport.BulkFailure;
import dev.quorate.internal.transport.CertificateRequest;
import dev.quorate.internal.transport.ClusterCa;
import dev.quorate.internal.transport.EnrolmentReply;
import dev.quorate.internal.transport.EnrolmentRequest;
import dev.quorate.internal.transport.NodeIdentity;
import dev.quorate.internal.transport.NodeName;
import dev.quorate.internal.transport.TestCluster;
import dev.quorate.internal.transport.enrolment.AdmissionGrant;
import dev.quorate.internal.transport.enrolment.EnrolmentCodec;
import dev.quorate.internal.transport.enrolment.InquiryCodec;
import dev.quorate.internal.transport.enrolment.SampleInquiries;
import dev.quorate.internal.transport.failure.MessageText;
import dev.quorate.internal.transport.failure.Refused;
import dev.quorate.internal.transport.link.FrameSplitter;
import dev.quorate.internal.transport.link.Hello;
import dev.quorate.internal.transport.quic.AddressTokens;
import dev.quorate.internal.transport.tcp.TcpFrames;
import dev.quorate.internal.transport.tls.Certificates;
import dev.quorate.internal.transport.tls.PemFile;
import dev.quorate.transport.JoinToken;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/// Decoders of links, transfers and enrolment that read bytes from other machines.
public enum TransportFuzzTarget implements FuzzTarget {
    /// The first frame of a connection: [Hello].
    HELLO(16) {
        @Override
        public String run(byte[] input) throws Refused {
            Hello hello = Hello.decode(ByteBuffer.wrap(input));
            FuzzTarget.require(hello.build().length() <= 255, "the build is too long");
            return hello.bulkPort() == 0 ? "links" : "links and bulk";
        }

        @Override
        public List<byte[]> seeds() {
            Hello plain =
                    new Hello(1, 2, 3, CLUSTER, new NodeId(2), 5, 6, "build 1", 0, List.of(), 0);
            return List.of(
                    remaining(plain.frame().position(Integer.BYTES)),
                    remaining(plain.withBulkPort(4711).frame().position(Integer.BYTES)));
        }
    },

    /// Frames of transfers: [BulkFrames].
    BULK_FRAMES(16) {
        @Override
        public String run(byte[] input) throws Refused {
            BulkFrames.Frame frame = BulkFrames.decode(ByteBuffer.wrap(input));
            ByteBuffer again = BulkFrames.encode(frame).position(Integer.BYTES);
            FuzzTarget.require(frame.equals(BulkFrames.decode(again)), "the value changed");
            return frame.getClass().getSimpleName();
        }

        @Override
        public List<byte[]> seeds() {
            List<BulkFrames.Frame> frames =
                    List.of(
                            new BulkFrames.Request(7, 131_072, Bytes.utf8("what")),
                            new BulkFrames.Credit(32_768),
                            new BulkFrames.Chunk(7, 1, ByteBuffer.wrap(new byte[100])),
                            new BulkFrames.Done(9),
                            new BulkFrames.Failed(
                                    new BulkFailure(BulkFailure.Code.BUSY, Retry.LATER, "no")));
            return frames.stream()
                    .map(frame -> remaining(BulkFrames.encode(frame).position(Integer.BYTES)))
                    .toList();
        }
    },

    /// Bytes of a lane, in pieces whose length is the first byte: [FrameSplitter].
    // the splitter allocates a view of the buffer for each piece
    FRAME_SPLITTER(256) {
        @Override
        public String run(byte[] input) throws Refused {
            int step = input.length == 0 ? 1 : 1 + Byte.toUnsignedInt(input[0]);
            FrameSplitter splitter =
                    new FrameSplitter(UnpooledByteBufAllocator.DEFAULT, 100_000, frame -> {});
            ByteBuf stream = Unpooled.wrappedBuffer(input);
            try {
                while (stream.isReadable()) {
                    splitter.add(stream.readSlice(Math.min(step, stream.readableBytes())));
                }
            } finally {
                splitter.close();
            }
            return step > 9 ? "few" : "many";
        }

        @Override
        public List<byte[]> seeds() {
            return List.of(
                    remaining(TestCluster.frames("", "a", "some frame", "x".repeat(300))),
                    remaining(TestCluster.frames("x".repeat(5_000), "y")));
        }
    },

    /// How a connection over TCP is closed: [TcpFrames].
    TCP_CLOSE(16) {
        @Override
        public String run(byte[] input) {
            TcpFrames.Close close = TcpFrames.close(ByteBuffer.wrap(input));
            FuzzTarget.require(
                    close == null || close.sentence().length() <= MessageText.BYTES_MAX,
                    "the sentence is too long");
            return close == null ? "none" : String.valueOf(close.code());
        }

        @Override
        public List<byte[]> seeds() {
            return List.of(new byte[] {(byte) 0xF1, 1, 1, 'n', 'o'});
        }
    },

    /// Tokens in the first packet of a client: [AddressTokens].
    ADDRESS_TOKEN(64) {
        @Override
        public String run(byte[] input) {
            int offset = TOKENS.validateToken(Unpooled.wrappedBuffer(input), CALLER);
            FuzzTarget.require(
                    offset == -1 || offset <= input.length, "the offset is beyond the end");
            return offset == -1 ? "no" : "yes";
        }

        @Override
        public List<byte[]> seeds() {
            ByteBuf token = Unpooled.buffer();
            TOKENS.writeToken(token, Unpooled.wrappedBuffer(new byte[16]), CALLER);
            byte[] bytes = new byte[token.readableBytes()];
            token.readBytes(bytes);
            return List.of(bytes);
        }
    },

    /// Text with certificates and keys: [PemFile].
    PEM(64) {
        @Override
        public String run(byte[] input) {
            String text = new String(input, StandardCharsets.UTF_8);
            for (byte[] der : PemFile.decode("CERTIFICATE", text)) {
                FuzzTarget.require(
                        der.length <= input.length, "the output is larger than the input");
            }
            return "accepted";
        }

        @Override
        public List<byte[]> seeds() {
            return List.of(
                    PemFile.encode("CERTIFICATE", new byte[200]).getBytes(StandardCharsets.UTF_8),
                    PemFile.encode("EC PRIVATE KEY", new byte[64])
                            .getBytes(StandardCharsets.UTF_8));
        }
    },

    /// The name in a certificate: [NodeName].
    NODE_NAME(64) {
        @Override
        public String run(byte[] input) {
            NodeName name = NodeName.parse(new String(input, StandardCharsets.UTF_8));
            FuzzTarget.require(name.equals(NodeName.parse(name.uri())), "the name changed");
            return "accepted";
        }

        @Override
        public List<byte[]> seeds() {
            return List.of(
                    new NodeName(CLUSTER, new NodeId(77)).uri().getBytes(StandardCharsets.UTF_8));
        }
    },

    /// The parts of a peer's certificate that Quorate parses: [NodeName#of].
    CERTIFICATE(1024) {
        @Override
        public String run(byte[] input) throws Exception {
            X509Certificate certificate = Certificates.decode(input);
            FuzzTarget.require(
                    NodeName.of(certificate).uri().length() < 200, "the name is too long");
            return "accepted";
        }

        @Override
        public List<byte[]> seeds() throws Exception {
            ClusterCa ca = ClusterCa.create(CLUSTER);
            NodeIdentity leaf = ca.newIdentity(new NodeId(2), Duration.ofDays(1));
            return List.of(ca.root().getEncoded(), leaf.chain().getFirst().getEncoded());
        }
    },

    /// The signed request of a node for a certificate: [CertificateRequest].
    CERTIFICATE_REQUEST(1024) {
        @Override
        public String run(byte[] input) {
            CertificateRequest request = CertificateRequest.parse(Bytes.copyOf(input));
            FuzzTarget.require(request.spkiSha256().length() == 32, "the key has no hash");
            return "accepted";
        }

        @Override
        public List<byte[]> seeds() {
            CertificateRequest request = CertificateRequest.of(NodeIdentity.newKeyPair());
            return List.of(request.der().toByteArray());
        }
    },

    /// [JoinToken]. The checksum is added to the input, so that the fuzzer gets past it.
    JOIN_TOKEN(64) {
        @Override
        public String run(byte[] input) {
            CRC32C crc = new CRC32C();
            crc.update(input);
            ByteBuffer bytes = ByteBuffer.allocate(input.length + Integer.BYTES);
            bytes.put(input).putInt((int) crc.getValue());
            String text = TOKEN_PREFIX + Base64.getUrlEncoder().encodeToString(bytes.array());
            JoinToken token = JoinToken.parse(text);
            FuzzTarget.require(token.equals(JoinToken.parse(token.text())), "the value changed");
            return token.seeds().size() + " " + token.authorities().size();
        }

        @Override
        public List<byte[]> seeds() {
            JoinToken token =
                    JoinToken.create(
                            CLUSTER,
                            Instant.ofEpochSecond(2_000_000_000),
                            List.of(Bytes.wrap(new byte[32])),
                            List.of("127.0.0.1:7101", "[::1]:7101"));
            byte[] bytes =
                    Base64.getUrlDecoder().decode(token.text().substring(TOKEN_PREFIX.length()));
            return List.of(Arrays.copyOf(bytes, bytes.length - Integer.BYTES));
        }
    },

    /// The first message of a joining node: [EnrolmentCodec].
    ENROLMENT_REQUEST(1024) {
        @Override
        public String run(byte[] input) throws Exception {
            EnrolmentRequest request = EnrolmentCodec.decodeRequest(input);
            FuzzTarget.require(
                    EnrolmentCodec.encode(request).length <= input.length + 64,
                    "the encoding is larger than the input");
            return request.getClass().getSimpleName();
        }

        @Override
        public List<byte[]> seeds() {
            CertificateRequest request = CertificateRequest.of(NodeIdentity.newKeyPair());
            EnrolmentRequest.Announcement here =
                    new EnrolmentRequest.Announcement(
                            "127.0.0.1:7001",
                            "127.0.0.1:6379",
                            new TreeMap<>(Map.of("admin", "127.0.0.1:1", "enrol", "[::1]:2")),
                            new TreeMap<>(Map.of("zone", "a")),
                            1,
                            2);
            return List.of(
                    EnrolmentCodec.encode(
                            new EnrolmentRequest.Present(
                                    CLUSTER, Bytes.wrap(new byte[32]), request, here)),
                    EnrolmentCodec.encode(
                            new EnrolmentRequest.Renew(CLUSTER, new NodeId(4), request)),
                    EnrolmentCodec.encode(
                            new EnrolmentRequest.FetchIssuer(CLUSTER, Bytes.wrap(new byte[32]))));
        }
    },

    /// The reply to a joining node: [EnrolmentCodec].
    ENROLMENT_REPLY(1024) {
        @Override
        public String run(byte[] input) throws Exception {
            EnrolmentReply reply = EnrolmentCodec.decodeReply(input, CLUSTER);
            FuzzTarget.require(
                    EnrolmentCodec.encode(reply).length <= input.length + 64,
                    "the encoding is larger than the input");
            return reply.getClass().getSimpleName();
        }

        @Override
        public List<byte[]> seeds() {
            ClusterCa ca = ClusterCa.create(CLUSTER);
            NodeIdentity leaf = ca.newIdentity(new NodeId(2), Duration.ofDays(1));
            EnrolmentReply.Peer peer =
                    new EnrolmentReply.Peer(
                            new NodeId(1), leaf.spkiSha256(), "127.0.0.1:7001", "127.0.0.1:7002");
            return List.of(
                    EnrolmentCodec.encode(
                            new EnrolmentReply.Issued(
                                    new NodeId(2), leaf.chain(), leaf.roots(), List.of())),
                    EnrolmentCodec.encode(
                            new EnrolmentReply.Issued(
                                    new NodeId(2), leaf.chain(), leaf.roots(), List.of(peer))),
                    EnrolmentCodec.encode(new EnrolmentReply.Issuer(ca)),
                    EnrolmentCodec.encode(new EnrolmentReply.Refusal(Retry.LATER, "not yet")));
        }
    },

    /// The reply of a founder, which may contain an inquiry or a grant: [InquiryCodec].
    INQUIRY_REPLY(1024) {
        @Override
        public String run(byte[] input) throws Exception {
            InquiryReply reply = InquiryCodec.decodeReply(input);
            if (reply instanceof InquiryReply.Admitted admitted) {
                var _ = AdmissionGrant.of(admitted);
            }
            FuzzTarget.require(
                    InquiryCodec.encode(reply).length <= input.length + 64,
                    "the encoding is larger than the input");
            return reply.getClass().getSimpleName();
        }

        @Override
        public List<byte[]> seeds() {
            CertificateRequest request = CertificateRequest.of(NodeIdentity.newKeyPair());
            return List.of(
                    InquiryCodec.encode(
                            new InquiryReply.Empty(SampleInquiries.inquiry(request, CLUSTER))),
                    InquiryCodec.encode(SampleInquiries.admitted(CLUSTER)),
                    InquiryCodec.encode(new InquiryReply.KeySpent()),
                    InquiryCodec.encode(new InquiryReply.NotYet("no leader")));
        }
    };

    static final ClusterId CLUSTER = new ClusterId(0x1122334455667788L, 0x99aabbccddeeff00L);

    private static final String TOKEN_PREFIX = "qjt1_";
    private static final AddressTokens TOKENS = new AddressTokens();
    private static final InetSocketAddress CALLER =
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 4711);

    private final int bytesPerByte;

    TransportFuzzTarget(int bytesPerByte) {
        this.bytesPerByte = bytesPerByte;
    }

    @Override
    public boolean refuses(Throwable thrown) {
        return thrown instanceof CertificateException
                || thrown instanceof IOException
                || thrown instanceof IllegalArgumentException;
    }

    @Override
    public long allocationMax(int inputBytes) {
        return (64L << 10) + (long) bytesPerByte * inputBytes;
    }

    private static byte[] remaining(ByteBuffer buffer) {
        return Bytes.read(buffer.duplicate(), buffer.remaining()).toByteArray();
    }
}
