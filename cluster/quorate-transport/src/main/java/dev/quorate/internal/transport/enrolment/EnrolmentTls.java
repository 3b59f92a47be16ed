package dev.quorate.internal.transport.enrolment;

import dev.quorate.internal.transport.NodeIdentity;
import dev.quorate.internal.transport.NodeName;
import dev.quorate.internal.transport.failure.RefusalCode;
import dev.quorate.internal.transport.failure.Refused;
import dev.quorate.internal.transport.tls.Certificates;
import dev.quorate.internal.transport.tls.PeerTrust;
import dev.quorate.transport.JoinToken;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/// TLS 1.3 for enrolment connections. Each connection has a new context, so that no session is
/// resumed and every certificate is verified.
final class EnrolmentTls {
    /// The protocol (ALPN) in which the client verifies the server's certificate.
    static final String BY_CERTIFICATE = "quorate-enrol/1";

    /// The protocol of [SecretExchange].
    static final String BY_SECRET = "quorate-secret/1";

    private EnrolmentTls() {}

    /// Creates a context for one connection.
    ///
    /// @param shown this node's certificate; null to present none
    static SSLContext context(@Nullable NodeIdentity shown, X509ExtendedTrustManager trust) {
        try {
            SSLContext context = SSLContext.getInstance("TLSv1.3");
            KeyManager[] keys =
                    shown == null ? new KeyManager[0] : new KeyManager[] {new OneKey(shown)};
            context.init(keys, new TrustManager[] {trust}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK has no TLS 1.3: " + e.getMessage(), e);
        }
    }

    static SSLParameters parameters(SSLContext context) {
        SSLParameters parameters = context.getDefaultSSLParameters();
        parameters.setProtocols(new String[] {"TLSv1.3"});
        parameters.setApplicationProtocols(new String[] {BY_CERTIFICATE, BY_SECRET});
        return parameters;
    }

    /// Trusts servers by the hashes of their roots in a join token, which is all that a new node
    /// has.
    static X509ExtendedTrustManager byToken(JoinToken token) {
        return new ServerTrust(chain -> verify(token, chain));
    }

    /// Accepts every certificate of a server, which must then prove the secret for this session.
    static X509ExtendedTrustManager untilProof() {
        return new ServerTrust(_ -> {});
    }

    private interface ChainCheck {
        void verify(X509Certificate[] chain) throws CertificateException;
    }

    /// Presents this node's certificate together with the trusted roots, of which a new node knows
    /// the hash of one.
    private static final class OneKey extends X509ExtendedKeyManager {
        private static final String ALIAS = "node";

        private final NodeIdentity identity;

        OneKey(NodeIdentity identity) {
            this.identity = identity;
        }

        @Override
        public @Nullable String chooseServerAlias(
                String type, Principal @Nullable [] issuers, Socket socket) {
            return type.startsWith("EC") ? ALIAS : null;
        }

        @Override
        public @Nullable String chooseEngineServerAlias(
                String type, Principal @Nullable [] issuers, SSLEngine engine) {
            return type.startsWith("EC") ? ALIAS : null;
        }

        @Override
        public @Nullable String chooseClientAlias(
                String[] types, Principal @Nullable [] issuers, Socket socket) {
            return Arrays.stream(types).anyMatch(type -> type.startsWith("EC")) ? ALIAS : null;
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            List<X509Certificate> chain = new ArrayList<>(identity.chain());
            chain.addAll(identity.roots());
            return chain.toArray(new X509Certificate[0]);
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return identity.key();
        }

        @Override
        public String[] getServerAliases(String type, Principal @Nullable [] issuers) {
            return new String[] {ALIAS};
        }

        @Override
        public String[] getClientAliases(String type, Principal @Nullable [] issuers) {
            return new String[] {ALIAS};
        }
    }

    private static final class ServerTrust extends X509ExtendedTrustManager {
        private final ChainCheck check;

        ServerTrust(ChainCheck check) {
            this.check = check;
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            check.verify(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            check.verify(chain);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type)
                throws CertificateException {
            check.verify(chain);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            throw new CertificateException("a joining node accepts no clients");
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            throw new CertificateException("a joining node accepts no clients");
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type)
                throws CertificateException {
            throw new CertificateException("a joining node accepts no clients");
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }

    private static void verify(JoinToken token, X509Certificate[] chain)
            throws CertificateException {
        List<X509Certificate> shown = new ArrayList<>();
        List<X509Certificate> roots = new ArrayList<>();
        for (X509Certificate certificate : chain) {
            boolean named = token.authorities().contains(Certificates.sha256(certificate));
            (named ? roots : shown).add(certificate);
        }
        if (roots.isEmpty() || shown.isEmpty()) {
            throw new Refused(
                    RefusalCode.UNTRUSTED,
                    "its authority does not match the join token: it belongs to another"
                            + " cluster, or the authority has changed since the token was"
                            + " created");
        }
        PeerTrust.pkix(roots)
                .checkServerTrusted(
                        shown.toArray(new X509Certificate[0]), PeerTrust.ANY_KEY_EXCHANGE);
        try {
            NodeName name = NodeName.of(chain[0]);
            if (!name.cluster().equals(token.cluster())) {
                throw new Refused(
                        RefusalCode.CLUSTER,
                        "it belongs to cluster " + name.cluster() + ", not to the token's");
            }
        } catch (IllegalArgumentException e) {
            throw new Refused(RefusalCode.NAME, "its certificate names no node: " + e.getMessage());
        }
    }
}
