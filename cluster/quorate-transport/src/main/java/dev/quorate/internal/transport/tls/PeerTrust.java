package dev.quorate.internal.transport.tls;

import dev.quorate.internal.transport.LiveIdentity;
import dev.quorate.internal.transport.NodeIdentity;
import dev.quorate.internal.transport.NodeName;
import dev.quorate.internal.transport.Pins;
import dev.quorate.internal.transport.failure.RefusalCode;
import dev.quorate.internal.transport.failure.Refused;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.lang.ref.WeakReference;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/// Verifies certificates of peers: chain, name, cluster and pinned key.
///
/// Used as the trust manager of handshakes. [#peerOf] repeats the check on the established
/// connection, because resumed TLS sessions skip the trust manager. Thread-safe.
public final class PeerTrust extends X509ExtendedTrustManager {
    /// Callback for a refusal. Runs inside the handshake, so it must return quickly.
    @FunctionalInterface
    public interface Verdict {
        void given(Refused refused);
    }

    /// Result of checking the certificate of an open connection again.
    public enum Standing {
        /// The certificate is still accepted.
        GOOD,
        /// The identity is valid, but the certificate has expired or its root is no longer trusted.
        STALE
    }

    private record Roots(List<X509Certificate> certificates, X509TrustManager manager) {}

    // id-kp-serverAuth and id-kp-clientAuth (RFC 5280 §4.2.1.12)
    private static final List<String> BOTH_ROLES =
            List.of("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");
    private static final String VERDICT = "dev.quorate.transport.verdict";
    private static final String ON_VERDICT = "dev.quorate.transport.on-verdict";
    // accepted by the JDK's key usage checks for every key exchange; TLS 1.3 has no names for them
    public static final String ANY_KEY_EXCHANGE = "UNKNOWN";

    private final Supplier<X509TrustManager> chains;
    private final ClusterId cluster;
    private final NodeId self;
    private final Supplier<Pins> pins;
    private final @Nullable NodeId expected;

    private PeerTrust(
            Supplier<X509TrustManager> chains,
            ClusterId cluster,
            NodeId self,
            Supplier<Pins> pins,
            @Nullable NodeId expected) {
        this.chains = chains;
        this.cluster = cluster;
        this.self = self;
        this.pins = pins;
        this.expected = expected;
    }

    /// Trusts all pinned nodes of the cluster whose chain leads to one of the current roots.
    public static PeerTrust of(LiveIdentity identity, Pins pins) {
        AtomicReference<Roots> known = new AtomicReference<>(roots(identity.now().roots()));
        Supplier<X509TrustManager> chains =
                () -> {
                    List<X509Certificate> wanted = identity.now().roots();
                    Roots roots = known.get();
                    if (!roots.certificates().equals(wanted)) {
                        roots = roots(wanted);
                        known.set(roots);
                    }
                    return roots.manager();
                };
        NodeName self = identity.now().name();
        return new PeerTrust(chains, self.cluster(), self.node(), () -> pins, null);
    }

    /// Copy that accepts only one node.
    public PeerTrust expecting(NodeId node) {
        return new PeerTrust(chains, cluster, self, pins, node);
    }

    /// Copy for a native TLS context, which refuses all peers once this one is garbage. Such a
    /// context holds its trust manager until it is collected itself, and the node holds the
    /// context, so a strong reference would keep a closed node on the heap.
    public PeerTrust weakly() {
        WeakReference<PeerTrust> original = new WeakReference<>(this);
        Supplier<PeerTrust> present =
                () -> Objects.requireNonNull(original.get(), "the node is closed");
        return new PeerTrust(
                () -> present.get().chains.get(),
                cluster,
                self,
                () -> present.get().pins.get(),
                expected);
    }

    /// Verifies the peer of an established connection, and returns its id.
    ///
    /// @throws Refused if the peer is not accepted
    public NodeId peerOf(SSLEngine engine) throws Refused {
        return peerOf(engine.getSession(), engine.getUseClientMode());
    }

    /// Verifies the peer of a TLS session, and returns its id.
    ///
    /// @param ofServer whether the peer is the server
    /// @throws Refused if the peer is not accepted
    public NodeId peerOf(SSLSession session, boolean ofServer) throws Refused {
        return verify(shown(session), ofServer);
    }

    /// Checks the peer of an open connection against the current pins and roots.
    ///
    /// @throws Refused if the connection must be closed immediately: the peer was revoked or
    ///   removed, or another key was pinned
    public Standing standing(SSLEngine engine) throws Refused {
        X509Certificate[] chain = shown(engine.getSession());
        name(chain);
        try {
            requireIssued(chain, engine.getUseClientMode());
            return Standing.GOOD;
        } catch (Refused stale) {
            return Standing.STALE;
        }
    }

    /// Reason for which this node refused the handshake on this engine; null if it did not.
    public static @Nullable Refused verdict(@Nullable SSLEngine engine) {
        return engine != null && engine.getSession().getValue(VERDICT) instanceof Refused refused
                ? refused
                : null;
    }

    /// Sets a callback for a refusal of the handshake by this node. Without it the refusal would
    /// show only when the peer's next packet arrives, seconds later or never.
    public static void onVerdict(SSLEngine engine, Verdict callback) {
        engine.getSession().putValue(ON_VERDICT, callback);
    }

    /// Checks the name and the key against the pins.
    private void admit(NodeId node, Bytes key) throws Refused {
        if (node.equals(self)) {
            throw new Refused(
                    RefusalCode.NAME, "its certificate names " + node + ", which is this node");
        }
        Bytes pin;
        String gone;
        boolean isStaged;
        try {
            // in this order, because a confirmation first pins the key and then unstages it
            isStaged = Objects.equals(key, pins.get().stagedPinOf(node));
            pin = pins.get().pinOf(node);
            gone = pin == null ? pins.get().whyGone(node, key) : null;
        } catch (RuntimeException e) {
            throw new Refused(RefusalCode.INTERNAL, "cannot read the pin of " + node + ": " + e);
        }
        if (gone != null) {
            throw new Refused(
                    RefusalCode.REMOVED, node + " is not a node of this cluster any more: " + gone);
        }
        if (pin == null) {
            throw new Refused(
                    RefusalCode.UNKNOWN_NODE,
                    node + " is not a node of this cluster, or its identity was revoked");
        }
        if (!pin.equals(key) && !isStaged) {
            throw new Refused(
                    RefusalCode.WRONG_KEY,
                    node + " presented another key than the one pinned to it");
        }
    }

    /// The peer's certificate chain.
    ///
    /// @throws Refused if it presented none
    public static X509Certificate[] shown(SSLSession session) throws Refused {
        Certificate[] chain;
        try {
            chain = session.getPeerCertificates();
        } catch (SSLPeerUnverifiedException e) {
            throw new Refused(RefusalCode.UNTRUSTED, "it presented no certificate");
        }
        X509Certificate[] certificates = new X509Certificate[chain.length];
        for (int i = 0; i < chain.length; i++) {
            certificates[i] = (X509Certificate) chain[i];
        }
        return certificates;
    }

    private NodeId verify(X509Certificate[] chain, boolean ofServer) throws Refused {
        requireIssued(chain, ofServer);
        return name(chain);
    }

    private void requireIssued(X509Certificate[] chain, boolean ofServer) throws Refused {
        try {
            if (ofServer) {
                chains.get().checkServerTrusted(chain, ANY_KEY_EXCHANGE);
            } else {
                chains.get().checkClientTrusted(chain, ANY_KEY_EXCHANGE);
            }
        } catch (CertificateException | RuntimeException e) {
            throw new Refused(
                    RefusalCode.UNTRUSTED, "its certificate is not trusted: " + innermost(e));
        }
    }

    /// Links need certificates for both roles, because nodes are servers and clients. A certificate
    /// for one role only was not issued to a node.
    private static void requireBothRoles(X509Certificate certificate) throws Refused {
        List<String> usages;
        try {
            usages = certificate.getExtendedKeyUsage();
        } catch (CertificateParsingException e) {
            throw new Refused(RefusalCode.NAME, "the key usage in its certificate cannot be read");
        }
        if (usages == null || !usages.containsAll(BOTH_ROLES)) {
            throw new Refused(
                    RefusalCode.NAME,
                    "its certificate is not valid for both roles, server and client: it is not"
                            + " a node's");
        }
    }

    private NodeId name(X509Certificate[] chain) throws Refused {
        NodeName name;
        try {
            name = NodeName.of(chain[0]);
        } catch (IllegalArgumentException e) {
            throw new Refused(RefusalCode.NAME, "its certificate names no node: " + e.getMessage());
        }
        if (!name.cluster().equals(cluster)) {
            throw new Refused(
                    RefusalCode.CLUSTER,
                    "it belongs to cluster " + name.cluster() + ", this node to " + cluster);
        }
        requireBothRoles(chain[0]);
        if (expected != null && !expected.equals(name.node())) {
            throw new Refused(
                    RefusalCode.NAME, name.node() + " answered where " + expected + " should be");
        }
        admit(name.node(), NodeIdentity.spkiSha256(chain[0]));
        return name.node();
    }

    private void verify(X509Certificate[] chain, SSLEngine engine) throws Refused {
        try {
            verify(chain, engine.getUseClientMode());
        } catch (Refused refused) {
            if (refused.code() == RefusalCode.REMOVED && !engine.getUseClientMode()) {
                // a TLS alert has no message: the node is refused after the handshake, with the
                // reason
                return;
            }
            // TLS sends only an alert; verdict() returns the full message
            SSLSession session = engine.getSession();
            session.putValue(VERDICT, refused);
            if (session.getValue(ON_VERDICT) instanceof Verdict callback) {
                callback.given(refused);
            }
            throw refused;
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        verify(chain, engine);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
            throws CertificateException {
        verify(chain, engine);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        verify(chain, false);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
            throws CertificateException {
        verify(chain, true);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        verify(chain, false);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type)
            throws CertificateException {
        verify(chain, true);
    }

    /// Sends no list of accepted authorities. A client whose authority is missing in the list would
    /// present no certificate, and the reason of the refusal would be unclear.
    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }

    private static String innermost(Throwable thrown) {
        Throwable cause = thrown;
        for (int depth = 0; cause.getCause() != null && depth < 16; depth++) {
            cause = cause.getCause();
        }
        return String.valueOf(cause.getMessage());
    }

    private static Roots roots(List<X509Certificate> certificates) {
        return new Roots(certificates, pkix(certificates));
    }

    /// Creates a trust manager that verifies certificate chains only, against these roots.
    public static X509TrustManager pkix(List<X509Certificate> roots) {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (int i = 0; i < roots.size(); i++) {
                store.setCertificateEntry("root" + i, roots.get(i));
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(store);
            for (TrustManager manager : factory.getTrustManagers()) {
                if (manager instanceof X509TrustManager x509) {
                    return x509;
                }
            }
            throw new IllegalStateException("this JDK has no X.509 trust manager");
        } catch (GeneralSecurityException | java.io.IOException e) {
            throw new IllegalStateException("the cluster's roots cannot be used: " + e, e);
        }
    }
}
