package dev.quorate.internal.transport.link;

import dev.quorate.internal.transport.NodeIdentity;
import dev.quorate.internal.transport.failure.CloseReason;
import dev.quorate.internal.transport.failure.RefusalCode;
import dev.quorate.internal.transport.failure.Refused;
import dev.quorate.internal.transport.tls.PeerTrust;
import dev.quorate.internal.transport.tls.PeerTrust.Standing;
import dev.quorate.internal.types.JournalPosition;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.util.concurrent.ScheduledFuture;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/// Connection to a peer that this node dials: hello, lanes, keepalive.
///
/// It counts as up when hello is answered. A finished handshake proves only that the peer's
/// certificate is valid, not that the peer accepted this node's. Owned by the dialling event loop.
public final class DialedConnection {
    /// Receives the events of the connection, on the event loop.
    public interface Owner {
        /// Frames can be sent.
        void up(DialedConnection connection);

        /// The connection failed or was closed. Called once.
        void ended(DialedConnection connection, CloseReason how, String cause);

        /// A keepalive is sent.
        default void pinged(DialedConnection connection) {}

        /// A keepalive was answered.
        default void echoed(DialedConnection connection) {}

        /// The carrier accepts more data again.
        void writable();

        /// Receives a frame after hello.
        ///
        /// @throws Refused if the peer may not send frames on this connection
        void frame(ByteBuffer content) throws Refused;
    }

    private enum State {
        DIALLING,
        GREETING,
        UP,
        CLOSED
    }

    private final LinkContext context;
    private final Dialler dialler;
    private final NodeId peer;
    private final InetSocketAddress address;
    private final Owner owner;
    private State state = State.DIALLING;
    private @Nullable Carrier carrier;
    private @Nullable SSLEngine engine;
    private @Nullable NodeIdentity shown;
    private @Nullable Hello answer;
    private boolean stale;
    private @Nullable ScheduledFuture<?> keepalive;
    private JournalPosition sentJournal = JournalPosition.UNKNOWN;
    private @Nullable SilenceWatch silence;
    private boolean pinging;
    private long pingedNanos;
    private volatile long rttMicros;

    public DialedConnection(
            LinkContext context,
            Dialler dialler,
            NodeId peer,
            InetSocketAddress address,
            Owner owner) {
        this.context = context;
        this.dialler = dialler;
        this.peer = peer;
        this.address = address;
        this.owner = owner;
    }

    /// Starts to dial.
    public void dial() {
        long millis = context.options().timing().handshake().toMillis();
        var _ = dialler.loop().schedule(this::expire, millis, TimeUnit.MILLISECONDS);
        Carrier dialled = dialler.dial(this);
        if (state == State.CLOSED) {
            dialled.close(RefusalCode.CLOSED, "the attempt is over");
        } else {
            carrier = dialled;
        }
    }

    public LinkContext context() {
        return context;
    }

    public NodeId peer() {
        return peer;
    }

    /// Address that was dialled.
    public InetSocketAddress address() {
        return address;
    }

    /// The peer's hello, or null before it arrives.
    @Nullable Hello answer() {
        return answer;
    }

    /// The carrier, or null before the connection is established.
    public @Nullable Carrier carrier() {
        return carrier;
    }

    public boolean isUp() {
        return state == State.UP;
    }

    public boolean isClosed() {
        return state == State.CLOSED;
    }

    /// Round-trip time of a keepalive in microseconds; 0 before the first measurement. From any
    /// thread.
    long rttMicros() {
        return rttMicros;
    }

    /// Sends bytes on a lane; the future completes when the carrier has taken them.
    ChannelFuture write(int lane, ByteBuf bytes) {
        return up().write(lane, bytes);
    }

    /// Whether the carrier accepts more data now.
    boolean writable() {
        return state == State.UP && up().writable();
    }

    /// Closes the connection and sends the reason to the peer.
    public void close(RefusalCode code, String sentence) {
        boolean orderly = code == RefusalCode.CLOSED || code == RefusalCode.REPLACED;
        close(orderly ? CloseReason.CLOSED : CloseReason.REFUSED, code, sentence);
    }

    /// Checks the peer's build against the cluster version, and its certificate against the current
    /// pins and roots, and closes the connection if one is refused.
    ///
    /// @return whether either side's certificate was replaced: the link needs a new connection
    public boolean superseded() {
        SSLEngine tls = engine;
        Hello theirs = answer;
        if (tls == null || theirs == null || state != State.UP) {
            return false;
        }
        try {
            context.checkBuild(theirs);
            Standing standing = context.trust().expecting(peer).standing(tls);
            if (standing == Standing.STALE && !stale) {
                stale = true;
                long millis = context.identity().grace().toMillis();
                var _ = dialler.loop().schedule(this::verifyAgain, millis, TimeUnit.MILLISECONDS);
            }
            return standing == Standing.STALE || shown != context.identity().now();
        } catch (Refused refused) {
            refuse(refused);
            return false;
        }
    }

    /// Whether the peer has staged another key than the one that it has shown here.
    boolean showsOutgoingKey() {
        Bytes staged = context.options().pins().stagedPinOf(peer);
        SSLEngine tls = engine;
        try {
            return staged != null
                    && tls != null
                    && state == State.UP
                    && !staged.equals(
                            NodeIdentity.spkiSha256(PeerTrust.shown(tls.getSession())[0]));
        } catch (Refused noCertificate) {
            return false;
        }
    }

    /// Checks the peer's certificate against the current pins and roots, without a grace period.
    private void verifyAgain() {
        stale = false;
        SSLEngine tls = engine;
        if (tls != null && (state == State.GREETING || state == State.UP)) {
            try {
                context.trust().expecting(peer).peerOf(tls);
            } catch (Refused refused) {
                refuse(refused);
            }
        }
    }

    // ---- events of the carrier ---------------------------------------------------------------

    /// The handshake begins, with this certificate.
    public void showing(NodeIdentity identity) {
        shown = identity;
    }

    /// The handshake has finished.
    public void connected(Carrier connected, SSLEngine tls) {
        if (state != State.DIALLING) {
            connected.close(RefusalCode.CLOSED, "the attempt is over");
            return;
        }
        carrier = connected;
        engine = tls;
        state = State.GREETING;
        verifyAgain();
        if (state == State.GREETING) {
            connected.greet(context.hello().frame());
        }
    }

    /// Handles a frame.
    public void frame(ByteBuffer content) throws Refused {
        switch (state) {
            case DIALLING ->
                    throw new Refused(RefusalCode.PROTOCOL_ERROR, peer + " sent data before hello");
            case GREETING -> greeted(content);
            case UP -> {
                if (content.hasRemaining()) {
                    owner.frame(content);
                } else {
                    echoed();
                }
            }
            case CLOSED -> {}
        }
    }

    /// All lanes are open.
    public void lanesOpen() {
        if (state != State.GREETING) {
            return;
        }
        state = State.UP;
        sendJournalPosition();
        if (up().mayEndUnnoticed()) {
            silence =
                    new SilenceWatch(
                            context.options().timing().idle().toNanos(), System.nanoTime());
        }
        long millis = context.options().timing().keepalive().toMillis();
        keepalive =
                dialler.loop()
                        .scheduleAtFixedRate(
                                this::keepAlive, millis, millis, TimeUnit.MILLISECONDS);
        owner.up(this);
        ping();
    }

    /// The carrier accepts more data again.
    public void carrierWritable() {
        if (state == State.UP) {
            owner.writable();
        }
    }

    /// This node refuses the peer.
    public void refuse(Refused refused) {
        if (state != State.CLOSED) {
            context.report(address, peer.toString(), refused.code(), refused.sentence());
            close(CloseReason.REFUSED, refused.code(), refused.sentence());
        }
    }

    /// The peer refuses this node.
    ///
    /// @param code null for a bare TLS alert or an unknown number
    public void refusedByPeer(@Nullable RefusalCode code, String sentence) {
        if (state == State.CLOSED) {
            return;
        }
        if (code == RefusalCode.CLOSED || code == RefusalCode.REPLACED) {
            end(CloseReason.CLOSED, peer + " closed the connection: " + sentence);
        } else {
            String refusal = (code == null ? "refused us " : "refused us: ") + sentence;
            context.report(address, peer.toString(), code, refusal);
            // before this node has verified the peer's certificate, the refusal may come from
            // anyone
            if (code != null && code.isForEver() && state != State.DIALLING) {
                context.turnedAway(peer, sentence);
            } else if (code == RefusalCode.ROLLBACK && state != State.DIALLING) {
                context.copyRefused(context.hello().node(), sentence);
            }
            end(CloseReason.REFUSED, peer + " " + refusal);
        }
    }

    /// The connection failed or could not be established.
    public void failed(String cause) {
        end(CloseReason.FAULT, cause);
    }

    /// The peer violated the carrier's protocol, or the carrier failed.
    public void broken(String sentence) {
        close(CloseReason.FAULT, RefusalCode.PROTOCOL_ERROR, sentence);
    }

    // ---- steps -------------------------------------------------------------------------------

    private void greeted(ByteBuffer content) throws Refused {
        if (answer != null) {
            throw new Refused(RefusalCode.PROTOCOL_ERROR, peer + " sent a second hello");
        }
        Hello theirs = Hello.decode(content);
        context.hello().accept(theirs, peer);
        context.checkBuild(theirs);
        context.checkBoot(theirs);
        answer = theirs;
        up().openLanes();
    }

    private void keepAlive() {
        String cause = silence == null ? "" : silence.check(System.nanoTime());
        if (cause.isEmpty()) {
            ping();
        } else {
            close(CloseReason.CLOSED, RefusalCode.TIMEOUT, cause);
        }
    }

    /// Sends an empty frame, which the peer echoes. The keepalives of QUIC and TCP do not measure
    /// what is needed here.
    private void ping() {
        if (state == State.UP && !pinging) {
            sendJournalPosition();
            pinging = true;
            pingedNanos = System.nanoTime();
            owner.pinged(this);
            var _ =
                    write(0, Unpooled.wrappedBuffer(new byte[Integer.BYTES]))
                            .addListener(done -> pinging = false);
        }
    }

    /// Sends the position up to which this node's journal is forced, if it has advanced. The peer
    /// refuses this node if it restarts with a shorter journal (rule R7).
    private void sendJournalPosition() {
        JournalPosition now = context.journal();
        if (answer != null && now.compareTo(sentJournal) > 0) {
            sentJournal = now;
            var _ = write(0, Unpooled.wrappedBuffer(JournalFrame.of(now)));
        }
    }

    private void echoed() {
        rttMicros = Math.max(1, (System.nanoTime() - pingedNanos) / 1_000);
        if (silence != null) {
            silence.echoed(System.nanoTime());
        }
        owner.echoed(this);
    }

    private void expire() {
        if (state == State.DIALLING || state == State.GREETING) {
            close(
                    CloseReason.FAULT,
                    RefusalCode.TIMEOUT,
                    peer
                            + " at "
                            + address
                            + " did not answer hello within "
                            + context.options().timing().handshake());
        }
    }

    private void close(CloseReason how, RefusalCode code, String sentence) {
        Carrier open = carrier;
        if (open != null && state != State.CLOSED) {
            open.close(code, sentence);
        }
        end(how, sentence);
    }

    private void end(CloseReason how, String cause) {
        if (state == State.CLOSED) {
            return;
        }
        state = State.CLOSED;
        if (keepalive != null) {
            keepalive.cancel(false);
        }
        owner.ended(this, how, cause);
    }

    private Carrier up() {
        Carrier open = carrier;
        if (open == null) {
            throw new IllegalStateException("no connection to " + peer);
        }
        return open;
    }
}
