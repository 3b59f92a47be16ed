package dev.quorate.internal.transport.enrolment;

import dev.quorate.api.Outcome.Retry;
import dev.quorate.internal.transport.CertificateRequest;
import dev.quorate.internal.transport.ClusterCa;
import dev.quorate.internal.transport.EnrolmentRefused;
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
import dev.quorate.internal.transport.LiveIdentity;
import dev.quorate.internal.transport.NodeIdentity;
import dev.quorate.internal.transport.NodeName;
import dev.quorate.internal.transport.Pins;
import dev.quorate.internal.transport.failure.MessageText;
import dev.quorate.internal.transport.tls.PeerTrust;
import dev.quorate.transport.JoinToken;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// Client of the enrolment servers of other nodes. Every method blocks, for up to 30 seconds per
/// server.
public final class Enrolment {
    private static final Duration CONNECT = Duration.ofSeconds(5);
    private static final Duration DEADLINE = Duration.ofSeconds(30);

    private Enrolment() {}

    /// Result of joining.
    ///
    /// @param peers nodes of the cluster, according to the node that answered
    public record Joined(NodeIdentity identity, List<Peer> peers) {}

    /// Joins a cluster with a token: generates a key, obtains a certificate for it, and stores both
    /// in `directory`. The key is stored before it is used, so the call can be repeated after a
    /// crash and gives the same certificate.
    ///
    /// @throws EnrolmentRefused if the cluster refused the request; its retry class shows whether
    ///   to try again
    /// @throws IOException if no server could be reached, or a file cannot be written
    public static Joined join(JoinToken token, Path directory, Announcement announcement)
            throws IOException {
        KeyPair keys = NodeIdentity.loadOrCreateKey(directory);
        Joined joined = join(token, keys, announcement);
        joined.identity().save(directory);
        return joined;
    }

    static Joined join(JoinToken token, KeyPair keys, Announcement announcement)
            throws IOException {
        Present request =
                new Present(
                        token.cluster(), token.secret(), CertificateRequest.of(keys), announcement);
        IOException failure = new IOException("the join token contains no address");
        for (String seed : token.seeds()) {
            try {
                EnrolmentReply reply =
                        ask(address(seed), null, EnrolmentTls.byToken(token), request);
                Issued issued = issued(reply);
                return new Joined(checked(issued, token, keys), issued.peers());
            } catch (EnrolmentRefused refused) {
                if (refused.retry() == Retry.NEVER) {
                    throw refused;
                }
                failure = refused;
            } catch (IOException e) {
                // a node's refusal says more than another one's silence
                if (!(failure instanceof EnrolmentRefused)) {
                    failure = new IOException(seed + ": " + why(e), e);
                }
            }
        }
        throw failure;
    }

    /// Obtains the next certificate of a node for its existing key. The present certificate may
    /// have expired.
    ///
    /// @param from node to ask
    /// @param at `host:port` of its enrolment server
    /// @return the same identity with the new certificate
    /// @throws IOException as [#join]
    public static NodeIdentity renew(NodeIdentity identity, Pins pins, NodeId from, String at)
            throws IOException {
        return renew(identity, identity.keys(), pins, from, at);
    }

    /// Obtains a certificate for keys that the node has staged.
    public static NodeIdentity renew(
            NodeIdentity identity, KeyPair keys, Pins pins, NodeId from, String at)
            throws IOException {
        NodeName name = identity.name();
        Renew request = new Renew(name.cluster(), name.node(), CertificateRequest.of(keys));
        PeerTrust trust = PeerTrust.of(new LiveIdentity(identity), pins).expecting(from);
        Issued issued = issued(ask(address(at), null, trust, request));
        try {
            NodeIdentity next = NodeIdentity.of(keys.getPrivate(), issued.chain(), issued.roots());
            if (next.name().equals(name)) {
                return next;
            }
            throw new IOException(from + " issued a certificate for " + next.name().uri());
        } catch (IllegalArgumentException e) {
            throw new IOException(from + " issued an invalid certificate: " + e.getMessage(), e);
        }
    }

    /// Fetches the key of an authority, for a node that starts to issue certificates.
    ///
    /// @param rootSha256 identifies the authority
    /// @throws IOException as [#join]
    public static ClusterCa fetchIssuer(
            NodeIdentity identity, Pins pins, NodeId from, String at, Bytes rootSha256)
            throws IOException {
        ClusterId cluster = identity.name().cluster();
        PeerTrust trust = PeerTrust.of(new LiveIdentity(identity), pins).expecting(from);
        EnrolmentReply reply =
                ask(address(at), identity, trust, new FetchIssuer(cluster, rootSha256));
        return switch (reply) {
            case Issuer(ClusterCa authority) when authority.rootSha256().equals(rootSha256) ->
                    authority;
            case Refusal refusal -> throw new EnrolmentRefused(refusal);
            case Issuer _, Issued _ -> throw new IOException(from + " sent an unexpected answer");
        };
    }

    /// The node whose certificate the server at an address presents; null if none answers in a few
    /// seconds. The certificate is not verified, so the result must only prevent an action.
    ///
    /// @param at `host:port` of its links
    public static @Nullable NodeName identify(String at) {
        try (Socket socket = new Socket()) {
            socket.setSoTimeout((int) CONNECT.toMillis());
            SSLContext context = EnrolmentTls.context(null, EnrolmentTls.untilProof());
            SSLSocket tls = connect(socket, address(at), context, EnrolmentTls.BY_CERTIFICATE);
            return NodeName.of((X509Certificate) tls.getSession().getPeerCertificates()[0]);
        } catch (IOException | IllegalArgumentException _) {
            return null;
        }
    }

    private static EnrolmentReply ask(
            InetSocketAddress at,
            @Nullable NodeIdentity shown,
            X509ExtendedTrustManager trust,
            EnrolmentRequest request)
            throws IOException {
        Socket socket = new Socket();
        try (EnrolmentStream stream = new EnrolmentStream(socket, DEADLINE)) {
            // the server must be verified before the request is sent
            SSLSocket tls =
                    connect(
                            socket,
                            at,
                            EnrolmentTls.context(shown, trust),
                            EnrolmentTls.BY_CERTIFICATE);
            stream.write(tls, EnrolmentCodec.encode(request));
            return EnrolmentCodec.decodeReply(stream.read(tls), request.cluster());
        }
    }

    /// Connects the socket, and completes the TLS handshake.
    static SSLSocket connect(
            Socket socket, InetSocketAddress at, SSLContext context, String protocol)
            throws IOException {
        if (at.isUnresolved()) {
            throw new IOException("cannot resolve " + at.getHostString());
        }
        socket.connect(at, (int) CONNECT.toMillis());
        SSLSocket tls =
                (SSLSocket)
                        context.getSocketFactory()
                                .createSocket(
                                        socket,
                                        at.getHostString(),
                                        at.getPort(),
                                        /* autoClose= */ true);
        SSLParameters parameters = EnrolmentTls.parameters(context);
        parameters.setApplicationProtocols(new String[] {protocol});
        tls.setSSLParameters(parameters);
        tls.startHandshake();
        return tls;
    }

    private static Issued issued(EnrolmentReply reply) throws IOException {
        return switch (reply) {
            case Issued issued -> issued;
            case Refusal refusal -> throw new EnrolmentRefused(refusal);
            case Issuer _ -> throw new IOException("the answer does not match the request");
        };
    }

    private static NodeIdentity checked(Issued issued, JoinToken token, KeyPair keys)
            throws IOException {
        try {
            NodeIdentity identity =
                    NodeIdentity.of(keys.getPrivate(), issued.chain(), issued.roots());
            NodeName expected = new NodeName(token.cluster(), issued.node());
            if (!identity.name().equals(expected)) {
                throw new IOException(
                        "the certificate is for "
                                + identity.name().uri()
                                + ", not for "
                                + expected.uri());
            }
            return identity;
        } catch (IllegalArgumentException e) {
            throw new IOException("the certificate is invalid: " + e.getMessage(), e);
        }
    }

    static InetSocketAddress address(String text) throws IOException {
        int colon = text.lastIndexOf(':');
        try {
            String host = text.substring(0, colon).replace("[", "").replace("]", "");
            return new InetSocketAddress(host, Integer.parseInt(text.substring(colon + 1)));
        } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
            throw new IOException(MessageText.printable(text) + " is not host:port", e);
        }
    }

    static String why(IOException e) {
        Throwable cause = e instanceof SSLException && e.getCause() != null ? e.getCause() : e;
        return String.valueOf(cause.getMessage());
    }
}
