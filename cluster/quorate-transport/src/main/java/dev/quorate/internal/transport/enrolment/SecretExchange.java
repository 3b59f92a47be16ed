package dev.quorate.internal.transport.enrolment;

import dev.quorate.internal.enrolment.Inquiry;
import dev.quorate.internal.enrolment.InquiryReply;
import dev.quorate.internal.enrolment.MemberNotice;
import dev.quorate.internal.transport.ClusterSecret;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One inquiry on the enrolment port, between nodes that share only the cluster's secret (rule F3).
///
/// The client proves the secret first, then the server; the inquiry and its reply follow. A proof
/// is an HMAC of the TLS exporter (RFC 8446, §7.5), so it is valid in no other session, and a relay
/// between two sessions gains nothing.
public final class SecretExchange {
    private static final Logger LOG = LoggerFactory.getLogger(EnrolmentServer.class);
    private static final Duration DEADLINE = Duration.ofSeconds(10);
    private static final String EXPORTER = "EXPORTER-quorate-secret";
    private static final String CLIENT = "client";
    private static final String SERVER = "server";
    private static final int PROOF_BYTES = 32;
    private static final byte PROVED = 0;
    private static final byte WRONG_SECRET = 1;
    private static final byte OTHER_NAME = 2;
    private static final byte SWITCHED_OFF = 3;
    private static final byte UNAVAILABLE = 4;

    private SecretExchange() {}

    /// The name of a cluster, and the file with its secrets, which is read for each exchange.
    public record Credentials(String cluster, Path secretFile) {}

    /// The server's side. Called concurrently; may block.
    public interface Host {
        /// What a client must prove.
        Credentials credentials();

        /// Replies to a client that has proved the secret.
        InquiryReply reply(Inquiry inquiry);

        /// Takes the notice of such a client.
        ///
        /// @return this node's own; null if it belongs to no cluster
        default @Nullable MemberNotice noticed(MemberNotice notice) {
            return null;
        }
    }

    private record Greeting(String cluster, List<Bytes> proofs) {}

    /// Sends an inquiry to a founder. Blocks for up to ten seconds; every failure is a reply.
    ///
    /// @param address `host:port` of its enrolment server
    public static InquiryReply inquire(String address, Credentials credentials, Inquiry inquiry) {
        try {
            return InquiryCodec.decodeReply(
                    exchange(address, credentials, InquiryCodec.encode(inquiry)));
        } catch (IOException e) {
            return new InquiryReply.NotYet(
                    e.getMessage() == null ? "the connection was closed" : Enrolment.why(e));
        }
    }

    /// Sends a notice to a founder. Blocks for up to ten seconds.
    ///
    /// @return the founder's own notice; null if it has no cluster, or the exchange has failed
    public static @Nullable MemberNotice send(
            String address, Credentials credentials, MemberNotice notice) {
        try {
            return InquiryCodec.decodeNotice(
                    exchange(address, credentials, InquiryCodec.encode(notice)));
        } catch (IOException _) {
            return null;
        }
    }

    /// The server's reply, or an encoded [InquiryReply] if the secret was not proved.
    private static byte[] exchange(String address, Credentials credentials, byte[] request)
            throws IOException {
        Socket socket = new Socket();
        try (EnrolmentStream stream = new EnrolmentStream(socket, DEADLINE)) {
            List<ClusterSecret> secrets = ClusterSecret.read(credentials.secretFile());
            if (secrets.isEmpty()) {
                throw new IOException("no secret in " + credentials.secretFile());
            }
            SSLContext context = EnrolmentTls.context(null, EnrolmentTls.untilProof());
            SSLSocket tls =
                    Enrolment.connect(
                            socket, Enrolment.address(address), context, EnrolmentTls.BY_SECRET);
            Bytes session = exported(tls);
            stream.write(tls, greeting(credentials.cluster(), proofs(secrets, CLIENT, session)));
            InquiryReply refusal = refusal(stream.read(tls), proofs(secrets, SERVER, session));
            if (refusal != null) {
                return InquiryCodec.encode(refusal);
            }
            stream.write(tls, request);
            return stream.read(tls);
        }
    }

    /// Why the server's first message ends the exchange; null if it proves the secret.
    static @Nullable InquiryReply refusal(byte[] message, List<Bytes> expected) {
        Bytes proof = Bytes.wrap(Arrays.copyOfRange(message, 1, message.length));
        return switch (message[0]) {
            case PROVED ->
                    contains(expected, proof)
                            ? null
                            : new InquiryReply.Denied("it has not proved the secret");
            case WRONG_SECRET ->
                    new InquiryReply.Denied(
                            "wrong secret: cluster.secret-file must be the same on all nodes");
            case OTHER_NAME -> new InquiryReply.Denied("it has another cluster.name");
            case SWITCHED_OFF ->
                    new InquiryReply.Denied("its cluster.secret-file has no usable secret");
            default -> new InquiryReply.NotYet("it is starting, or has no cluster.secret-file");
        };
    }

    /// Serves one client.
    ///
    /// @param host null if this node admits none by a secret
    static void serve(EnrolmentStream stream, SSLSocket tls, @Nullable Host host)
            throws IOException {
        Greeting greeting = greeting(stream.read(tls));
        if (host == null) {
            stream.write(tls, new byte[] {UNAVAILABLE});
            return;
        }
        byte[] verdict = verdict(host.credentials(), greeting, exported(tls));
        stream.write(tls, verdict);
        if (verdict[0] == PROVED) {
            stream.write(tls, reply(host, stream.read(tls)));
        } else {
            LOG.info(
                    "Refused to enrol {}: {}",
                    tls.getRemoteSocketAddress(),
                    switch (verdict[0]) {
                        case WRONG_SECRET -> "wrong secret";
                        case OTHER_NAME -> "it has another cluster.name";
                        default -> "cluster.secret-file has no usable secret";
                    });
        }
    }

    private static byte[] reply(Host host, byte[] request) throws IOException {
        MemberNotice notice = InquiryCodec.decodeNotice(request);
        if (notice == null) {
            return InquiryCodec.encode(host.reply(InquiryCodec.decodeInquiry(request)));
        }
        MemberNotice own = host.noticed(notice);
        return own == null
                ? InquiryCodec.encode(new InquiryReply.NotYet("it has no cluster"))
                : InquiryCodec.encode(own);
    }

    private static byte[] verdict(Credentials credentials, Greeting greeting, Bytes session) {
        List<ClusterSecret> secrets;
        try {
            secrets = ClusterSecret.read(credentials.secretFile());
        } catch (IOException e) {
            LOG.warn("Secret of the cluster not read: {}", e.getMessage());
            secrets = List.of();
        }
        for (ClusterSecret secret : secrets) {
            if (contains(greeting.proofs(), secret.proof(CLIENT, session))) {
                if (!greeting.cluster().equals(credentials.cluster())) {
                    return new byte[] {OTHER_NAME};
                }
                return EnrolmentCodec.bytes(out -> {
                    out.writeByte(PROVED);
                    out.write(secret.proof(SERVER, session).toByteArray());
                });
            }
        }
        return new byte[] {secrets.isEmpty() ? SWITCHED_OFF : WRONG_SECRET};
    }

    /// A key that both ends of this TLS session derive, and no other session has.
    static Bytes exported(SSLSocket tls) throws IOException {
        return Bytes.wrap(
                ((ExtendedSSLSession) tls.getSession())
                        .exportKeyingMaterialData(EXPORTER, new byte[0], PROOF_BYTES));
    }

    private static List<Bytes> proofs(List<ClusterSecret> secrets, String side, Bytes session) {
        return secrets.stream().map(secret -> secret.proof(side, session)).toList();
    }

    /// Compares each proof in constant time.
    private static boolean contains(List<Bytes> proofs, Bytes proof) {
        return proofs.stream()
                .anyMatch(one -> MessageDigest.isEqual(one.toByteArray(), proof.toByteArray()));
    }

    static byte[] greeting(String cluster, List<Bytes> proofs) {
        return EnrolmentCodec.bytes(out -> {
            EnrolmentCodec.text(cluster, out);
            out.writeByte(proofs.size());
            for (Bytes proof : proofs) {
                out.write(proof.toByteArray());
            }
        });
    }

    private static Greeting greeting(byte[] message) throws IOException {
        return EnrolmentCodec.read(
                message,
                in -> {
                    String cluster = EnrolmentCodec.text(in);
                    int count = in.readUnsignedByte();
                    if (count > ClusterSecret.COUNT_MAX) {
                        throw new IOException("too many proofs: " + count);
                    }
                    List<Bytes> proofs = new ArrayList<>();
                    while (proofs.size() < count) {
                        proofs.add(EnrolmentCodec.fixed(PROOF_BYTES, in));
                    }
                    return new Greeting(cluster, proofs);
                });
    }
}
