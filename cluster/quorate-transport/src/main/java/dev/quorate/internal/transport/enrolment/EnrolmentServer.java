package dev.quorate.internal.transport.enrolment;

import dev.quorate.api.Outcome.Retry;
import dev.quorate.internal.transport.EnrolmentReply;
import dev.quorate.internal.transport.EnrolmentReply.Refusal;
import dev.quorate.internal.transport.EnrolmentRequest;
import dev.quorate.internal.transport.LiveIdentity;
import dev.quorate.internal.transport.Pins;
import dev.quorate.internal.transport.failure.BindFailure;
import dev.quorate.internal.transport.failure.MessageText;
import dev.quorate.internal.transport.failure.Refused;
import dev.quorate.internal.transport.tls.PeerTrust;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Enrolment server: issues certificates over TCP with TLS 1.3. Separate from the links, because
/// clients may not have a certificate yet. The server presents its certificate; a client
/// certificate is optional, and must be a peer's. One request and one answer per connection.
public final class EnrolmentServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EnrolmentServer.class);
    private static final Duration DEADLINE = Duration.ofSeconds(20);
    private static final int CALLERS_MAX = 256;
    private static final long ACCEPT_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

    private final ServerSocket listening;
    private final LiveIdentity identity;
    private final PeerTrust trust;
    private final Registrar registrar;
    private final Semaphore slots = new Semaphore(CALLERS_MAX);
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final Thread acceptor;
    private volatile boolean closed;
    private volatile SecretExchange.@Nullable Host secretHost;

    private EnrolmentServer(
            ServerSocket listening, LiveIdentity identity, Pins pins, Registrar registrar) {
        this.listening = listening;
        this.identity = identity;
        this.trust = PeerTrust.of(identity, pins);
        this.registrar = registrar;
        acceptor = Thread.ofVirtual().name("quorate-enrol").start(this::accept);
    }

    /// Starts the server.
    ///
    /// @param bind TCP address to listen on; port 0 takes any free one
    /// @throws java.io.UncheckedIOException if the address cannot be bound
    public static EnrolmentServer start(
            InetSocketAddress bind, LiveIdentity identity, Pins pins, Registrar registrar) {
        BindFailure.requireResolved("TCP", bind);
        try {
            ServerSocket listening = new ServerSocket();
            listening.bind(bind, CALLERS_MAX);
            return new EnrolmentServer(listening, identity, pins, registrar);
        } catch (IOException e) {
            throw BindFailure.of("TCP", bind, e);
        }
    }

    /// Serves nodes that prove the cluster's secret, from now on.
    public void serveBySecret(SecretExchange.Host host) {
        secretHost = host;
    }

    /// The address on which the server listens.
    public InetSocketAddress address() {
        return (InetSocketAddress) listening.getLocalSocketAddress();
    }

    @Override
    public void close() {
        closed = true;
        shut(listening);
        open.forEach(EnrolmentServer::shut);
        try {
            acceptor.join(DEADLINE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void accept() {
        while (!closed) {
            try {
                Socket socket = listening.accept();
                if (slots.tryAcquire()) {
                    open.add(socket);
                    Thread.ofVirtual().name("quorate-enrol-call").start(() -> serve(socket));
                } else {
                    shut(socket);
                }
            } catch (IOException e) {
                if (!closed) {
                    // without free file descriptors, accepting fails again immediately
                    LOG.warn("Enrolment server paused for a second: accept failed", e);
                    LockSupport.parkNanos(this, ACCEPT_PAUSE_NANOS);
                }
            }
        }
    }

    private void serve(Socket socket) {
        try (EnrolmentStream stream = new EnrolmentStream(socket, DEADLINE)) {
            SSLSocket tls = handshake(socket);
            if (EnrolmentTls.BY_SECRET.equals(tls.getApplicationProtocol())) {
                SecretExchange.serve(stream, tls, secretHost);
            } else {
                EnrolmentReply reply = reply(tls, stream.read(tls));
                stream.write(tls, EnrolmentCodec.encode(reply));
            }
            // closing TLS confirms to the client that the answer is complete
            tls.close();
        } catch (IOException | RuntimeException e) {
            LOG.debug("enrolment with {} failed", socket.getRemoteSocketAddress(), e);
        } finally {
            open.remove(socket);
            slots.release();
        }
    }

    private SSLSocket handshake(Socket socket) throws IOException {
        SSLContext context = EnrolmentTls.context(identity.now(), trust);
        SSLSocket tls =
                (SSLSocket)
                        context.getSocketFactory()
                                .createSocket(
                                        socket,
                                        socket.getInetAddress().getHostAddress(),
                                        socket.getPort(),
                                        /* autoClose= */ true);
        tls.setUseClientMode(false);
        SSLParameters parameters = EnrolmentTls.parameters(context);
        parameters.setWantClientAuth(true);
        tls.setSSLParameters(parameters);
        tls.startHandshake();
        return tls;
    }

    private EnrolmentReply reply(SSLSocket tls, byte[] message) throws IOException {
        EnrolmentRequest request;
        NodeId caller;
        try {
            caller = caller(tls.getSession());
            request = EnrolmentCodec.decodeRequest(message);
        } catch (IOException e) {
            return refuse(tls, Retry.NEVER, String.valueOf(e.getMessage()));
        } catch (Refused refused) {
            return refuse(tls, Retry.NEVER, refused.sentence());
        }
        if (!request.cluster().equals(identity.now().name().cluster())) {
            return refuse(tls, Retry.NEVER, "this is another cluster");
        }
        try {
            EnrolmentReply reply = registrar.answer(caller, request);
            if (reply instanceof Refusal(Retry retry, String sentence)) {
                return refuse(tls, retry, sentence);
            }
            LOG.info(
                    "Granted enrolment request of {} at {}: {}",
                    name(caller),
                    remote(tls),
                    request);
            return reply;
        } catch (RuntimeException e) {
            LOG.error("enrolment request failed with an unexpected error", e);
            return refuse(tls, Retry.LATER, "this node failed to answer");
        }
    }

    private static EnrolmentReply refuse(SSLSocket tls, Retry retry, String sentence) {
        LOG.info("Refused to enrol {}: {}", remote(tls), MessageText.printable(sentence));
        return new Refusal(retry, sentence);
    }

    private @Nullable NodeId caller(SSLSession session) throws Refused {
        try {
            var _ = session.getPeerCertificates();
        } catch (SSLPeerUnverifiedException e) {
            return null;
        }
        return trust.peerOf(session, /* ofServer= */ false);
    }

    private static String name(@Nullable NodeId caller) {
        return caller == null ? "a new client" : caller.toString();
    }

    private static Object remote(Socket socket) {
        return socket.getRemoteSocketAddress();
    }

    private static void shut(AutoCloseable socket) {
        try {
            socket.close();
        } catch (Exception e) {
            LOG.debug("closing {} failed", socket, e);
        }
    }
}
