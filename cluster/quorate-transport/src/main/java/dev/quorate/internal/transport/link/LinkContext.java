package dev.quorate.internal.transport.link;

import dev.quorate.internal.transport.Links;
import dev.quorate.internal.transport.LinksOptions;
import dev.quorate.internal.transport.LiveIdentity;
import dev.quorate.internal.transport.NodeIdentity;
import dev.quorate.internal.transport.failure.RefusalCode;
import dev.quorate.internal.transport.failure.RefusalLog;
import dev.quorate.internal.transport.failure.Refused;
import dev.quorate.internal.transport.tls.OwnKey;
import dev.quorate.internal.transport.tls.PeerTrust;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.internal.types.JournalPosition;
import dev.quorate.types.NodeId;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.codec.quic.SslSessionTicketKey;
import io.netty.handler.ssl.ClientAuth;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Shared state of all connections of a node: options, identity, trusted peers and listener.
/// Thread-safe.
public final class LinkContext {
    private static final Logger LOG = LoggerFactory.getLogger(Links.class);
    private static final String PROTOCOL_NAME = "quorate/1";

    private final SecureRandom random = new SecureRandom();
    private final LinksOptions options;
    private volatile Hello hello;
    private final LiveIdentity identity;
    private final PeerTrust trust;
    private final PeerBoots boots = new PeerBoots();
    private final RefusalLog refusals;
    private final Links.Listener listener;
    private volatile JournalPosition journal = JournalPosition.UNKNOWN;
    private volatile boolean muted;
    private volatile @Nullable ServerTls server;

    private record ServerTls(NodeIdentity of, QuicSslContext context) {}

    public LinkContext(
            LinksOptions options, Hello hello, LiveIdentity identity, Links.Listener listener) {
        this.options = options;
        this.hello = hello;
        this.identity = identity;
        this.trust = PeerTrust.of(identity, options.pins());
        this.listener = listener;
        this.refusals = new RefusalLog(this::refused, System::nanoTime);
    }

    public LinksOptions options() {
        return options;
    }

    Hello hello() {
        return hello;
    }

    /// Sets the port for bulk transfers that all later hellos announce.
    public void announceBulkPort(int port) {
        hello = hello.withBulkPort(port);
    }

    public LiveIdentity identity() {
        return identity;
    }

    public PeerTrust trust() {
        return trust;
    }

    PeerBoots boots() {
        return boots;
    }

    /// Checks and records a peer's hello; throws if it comes from an outdated process.
    void checkBoot(Hello theirs) throws Refused {
        try {
            boots.see(theirs, options.pins().bootEpochOf(theirs.node()));
        } catch (Refused refused) {
            copyRefused(theirs.node(), refused.sentence());
            throw refused;
        }
    }

    /// Refuses a build that does not support the cluster version: it might apply commands that it
    /// cannot read as failed ones, and differ from the other replicas. Builds before 0.4.0 are
    /// always refused (rule O3).
    void checkBuild(Hello theirs) throws Refused {
        int version = options.pins().clusterVersion();
        int limit = theirs.clusterVersionMax();
        if (limit < ClusterVersion.OLDEST_SERVED) {
            throw new Refused(
                    RefusalCode.PROTOCOL,
                    "node %d runs a release before 0.4.0, and node %d links to none of those. Stop all nodes and start them with the new release, or upgrade to 0.4.0 first"
                            .formatted(theirs.node().value(), options.self().value()));
        }
        if (version > limit) {
            throw new Refused(
                    RefusalCode.PROTOCOL,
                    "its build is too old: it supports cluster versions up to %d, and the cluster was upgraded to %d. Start it with the same build as the other nodes"
                            .formatted(limit, version));
        }
    }

    /// Position up to which this node's journal is forced.
    JournalPosition journal() {
        return journal;
    }

    /// See [Links#journalReached].
    public void journalReached(JournalPosition now) {
        journal = now;
    }

    /// TLS context for the next accepted connection, with the current identity. Client certificates
    /// are required. Sessions are never resumed, because the ticket key changes for every
    /// connection: a resumed session would skip the trust manager, and Netty's debug log contains
    /// session data with which a reader of the log could impersonate the peer.
    public QuicSslContext serverTls() {
        NodeIdentity now = identity.now();
        ServerTls known = server;
        if (known == null || known.of() != now) {
            known =
                    new ServerTls(
                            now,
                            QuicSslContextBuilder.forServer(new OwnKey(now), null)
                                    .trustManager(trust.weakly())
                                    .clientAuth(ClientAuth.REQUIRE)
                                    .applicationProtocols(PROTOCOL_NAME)
                                    .earlyData(false)
                                    .build());
            server = known;
        }
        known.context().sessionContext().setTicketKeys(newTicketKey());
        return known.context();
    }

    private SslSessionTicketKey newTicketKey() {
        byte[] name = new byte[SslSessionTicketKey.NAME_SIZE];
        byte[] hmac = new byte[SslSessionTicketKey.HMAC_KEY_SIZE];
        byte[] aes = new byte[SslSessionTicketKey.AES_KEY_SIZE];
        random.nextBytes(name);
        random.nextBytes(hmac);
        random.nextBytes(aes);
        return new SslSessionTicketKey(name, hmac, aes);
    }

    /// TLS context for one dial. Each dial has a new context, so that no session is resumed, which
    /// would skip the trust manager.
    public QuicSslContext clientTls(NodeId peer, NodeIdentity now) {
        return QuicSslContextBuilder.forClient()
                .keyManager(new OwnKey(now), null)
                .trustManager(trust.weakly().expecting(peer))
                .applicationProtocols(PROTOCOL_NAME)
                .earlyData(false)
                .build();
    }

    /// Stops all reports to the listener.
    public void mute() {
        muted = true;
    }

    void linkUp(NodeId peer) {
        notifyListener(() -> listener.linkUp(peer));
    }

    void linkDown(NodeId peer, String cause) {
        notifyListener(() -> listener.linkDown(peer, cause));
    }

    void copyRefused(NodeId copy, String why) {
        notifyListener(() -> listener.copyRefused(copy, why));
    }

    void turnedAway(NodeId by, String why) {
        notifyListener(() -> listener.turnedAway(by, why));
    }

    void received(NodeId from, ByteBuffer frame) {
        if (!muted) {
            listener.received(from, frame);
        }
    }

    /// Reports that this node refused a peer or was refused, unless the same was reported recently.
    void report(SocketAddress address, String name, @Nullable RefusalCode code, String cause) {
        refusals.report(address, name, code, cause);
    }

    private void refused(String who, String cause) {
        notifyListener(() -> listener.refused(who, cause));
    }

    private void notifyListener(Runnable event) {
        if (muted) {
            return;
        }
        try {
            event.run();
        } catch (RuntimeException e) {
            LOG.error("the listener of link events failed", e);
        }
    }
}
