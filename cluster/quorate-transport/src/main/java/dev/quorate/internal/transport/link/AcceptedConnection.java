package dev.quorate.internal.transport.link;

import dev.quorate.internal.transport.Links;
import dev.quorate.internal.transport.failure.RefusalCode;
import dev.quorate.internal.transport.failure.Refused;
import dev.quorate.internal.transport.tls.PeerTrust;
import dev.quorate.internal.transport.tls.PeerTrust.Standing;
import dev.quorate.types.NodeId;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.security.cert.X509Certificate;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Connection that a peer dialled: verifies the peer, answers its hello and passes on its frames.
///
/// Owned by the acceptor's event loop.
public final class AcceptedConnection {
    private enum State {
        HANDSHAKE,
        CERTIFIED,
        OPEN,
        CLOSED
    }

    private static final ByteBuffer ECHO = ByteBuffer.allocate(Integer.BYTES).asReadOnlyBuffer();
    private static final Logger LOG = LoggerFactory.getLogger(Links.class);

    private final Acceptor acceptor;
    private final LinkContext context;
    private final AcceptedCarrier carrier;
    private final boolean[] lanes;
    private State state = State.HANDSHAKE;
    private @Nullable NodeId peer;
    private @Nullable Hello greeting;
    private boolean stale;
    private boolean failed;

    /// @param lanes number of lanes that the peer may open
    public AcceptedConnection(
            Acceptor acceptor, LinkContext context, AcceptedCarrier carrier, int lanes) {
        this.acceptor = acceptor;
        this.context = context;
        this.carrier = carrier;
        this.lanes = new boolean[lanes];
    }

    /// The peer, once hello was answered.
    public @Nullable NodeId peer() {
        return state == State.OPEN ? peer : null;
    }

    /// The peer's address.
    SocketAddress remote() {
        return carrier.remote();
    }

    /// The peer's certificate, or null if it presented none.
    @Nullable X509Certificate certificate() {
        try {
            return PeerTrust.shown(carrier.engine().getSession())[0];
        } catch (Refused none) {
            return null;
        }
    }

    /// The nonce of the peer's hello, which identifies its process; valid once hello was answered.
    long boot() {
        return greeting == null ? 0 : greeting.nonce();
    }

    // ---- events of the carrier ---------------------------------------------------------------

    /// Starts the timeout for hello, or refuses the connection if there are too many.
    public void arrived() {
        if (!acceptor.register(this)) {
            refuse(new Refused(RefusalCode.BUSY, "too many connections wait for their hello"));
            return;
        }
        // runs after the certificate was checked and before the carrier continues: the TLS alert is
        // sent only then
        PeerTrust.onVerdict(
                carrier.engine(), refused -> acceptor.loop().execute(() -> refuse(refused)));
        long millis = context.options().timing().handshake().toMillis();
        var _ = acceptor.loop().schedule(this::expire, millis, TimeUnit.MILLISECONDS);
    }

    /// The handshake has finished. Checks the certificate again, because a resumed session skips
    /// that.
    public void connected() {
        if (state != State.HANDSHAKE) {
            return;
        }
        state = State.CERTIFIED;
        try {
            peer = context.trust().peerOf(carrier.engine());
        } catch (Refused refused) {
            refuse(refused);
        }
    }

    /// The connection is closed.
    public void gone() {
        state = State.CLOSED;
        acceptor.remove(this);
    }

    /// The peer refused this node's certificate.
    public void refusedByPeer(String sentence) {
        context.report(carrier.remote(), name(), null, "refused us " + sentence);
    }

    /// The carrier failed.
    public void failed(Throwable cause) {
        Refused verdict = PeerTrust.verdict(carrier.engine());
        if (verdict != null) {
            refuse(verdict);
        } else if (cause instanceof SSLException) {
            refuse(
                    new Refused(
                            RefusalCode.UNTRUSTED,
                            "the TLS handshake failed before it showed a certificate that could be"
                                    + " checked: "
                                    + cause.getMessage()));
        } else {
            LOG.debug("connection from {} failed", carrier.remote(), cause);
            refuse(new Refused(RefusalCode.PROTOCOL_ERROR, "the connection failed: " + cause));
        }
    }

    /// A stream has announced its lane.
    public void claim(int lane) throws Refused {
        if (lane < 0 || lane >= lanes.length) {
            throw new Refused(RefusalCode.PROTOCOL_ERROR, "unknown lane " + lane);
        }
        if (lanes[lane]) {
            throw new Refused(RefusalCode.PROTOCOL_ERROR, "lane " + lane + " was opened twice");
        }
        if (state != State.OPEN && lane != 0) {
            throw new Refused(RefusalCode.PROTOCOL_ERROR, "lane " + lane + " before hello");
        }
        lanes[lane] = true;
    }

    /// Wraps the receiver of one stream's frames, so that it gets a relayed frame together with its
    /// envelope.
    public static FrameSplitter.Sink joiningEnvelopes(FrameSplitter.Sink receiver) {
        return new RelayFrames.EnvelopeJoiner(receiver);
    }

    /// Handles a frame: the first must be hello, later ones go to the listener.
    public void frame(ByteBuffer content) throws Refused {
        switch (state) {
            case HANDSHAKE ->
                    throw new Refused(RefusalCode.PROTOCOL_ERROR, "data during the handshake");
            case CERTIFIED -> greet(content);
            case OPEN -> {
                if (!content.hasRemaining()) {
                    // keepalive: the peer measures the round trip by the echo
                    carrier.reply(ECHO.duplicate());
                } else if (peer != null && JournalFrame.is(content)) {
                    context.boots().reached(peer, boot(), JournalFrame.decode(content));
                } else if (peer != null) {
                    handOn(peer, content);
                }
            }
            case CLOSED -> {}
        }
    }

    /// Passes a frame to the listener. If the listener fails, only this frame is lost: the link is
    /// not at fault.
    private void handOn(NodeId from, ByteBuffer content) throws Refused {
        try {
            carrier.received(from, content);
        } catch (RuntimeException e) {
            if (!failed) {
                failed = true;
                LOG.error("handling a frame from {} failed; later failures are counted", from, e);
            }
            context.report(
                    carrier.remote(),
                    name(),
                    RefusalCode.INTERNAL,
                    "this node failed on a frame: " + e);
        }
    }

    // ---- steps -------------------------------------------------------------------------------

    /// Refuses the peer, reports the reason to both sides, and closes the connection.
    public void refuse(Refused refused) {
        if (state == State.CLOSED) {
            return;
        }
        context.report(carrier.remote(), name(), refused.code(), refused.sentence());
        close(refused.code(), refused.sentence());
    }

    /// Closes the connection and sends the reason to the peer.
    public void close(RefusalCode code, String sentence) {
        boolean certified = state != State.HANDSHAKE;
        state = State.CLOSED;
        carrier.close(certified, code, sentence);
        acceptor.remove(this);
    }

    /// Checks the build against the cluster version, and the certificate against the current pins
    /// and roots. A peer whose certificate was merely superseded has a grace period to reconnect
    /// with a new one.
    void verifyAgain() {
        Hello theirs = greeting;
        if (state != State.OPEN || theirs == null) {
            return;
        }
        try {
            context.checkBuild(theirs);
            if (context.trust().standing(carrier.engine()) == Standing.STALE && !stale) {
                stale = true;
                long millis = context.identity().grace().toMillis();
                var _ =
                        acceptor.loop()
                                .schedule(this::verifyStrictly, millis, TimeUnit.MILLISECONDS);
            }
        } catch (Refused refused) {
            refuse(refused);
        }
    }

    private void verifyStrictly() {
        stale = false;
        if (state == State.OPEN) {
            try {
                context.trust().peerOf(carrier.engine());
            } catch (Refused refused) {
                refuse(refused);
            }
        }
    }

    private void greet(ByteBuffer content) throws Refused {
        Hello theirs = Hello.decode(content);
        NodeId certified = context.trust().peerOf(carrier.engine());
        context.hello().accept(theirs, certified);
        context.checkBuild(theirs);
        context.checkBoot(theirs);
        greeting = theirs;
        state = State.OPEN;
        carrier.reply(context.hello().frame());
        acceptor.opened(this, theirs);
    }

    private void expire() {
        if (state == State.HANDSHAKE || state == State.CERTIFIED) {
            refuse(new Refused(RefusalCode.TIMEOUT, "no hello arrived in time"));
        }
    }

    private String name() {
        return peer == null ? "" : peer.toString();
    }
}
