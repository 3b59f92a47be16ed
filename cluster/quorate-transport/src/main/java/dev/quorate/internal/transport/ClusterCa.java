package dev.quorate.internal.transport;

import dev.quorate.internal.transport.tls.CertificateBuilder;
import dev.quorate.internal.transport.tls.Certificates;
import dev.quorate.internal.transport.tls.PemFile;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/// Certificate authority of one cluster: issues node certificates with ECDSA on P-256, directly
/// from one root.
///
/// Immutable and thread-safe.
public final class ClusterCa {
    /// Default validity of a node's certificate.
    public static final Duration LEAF_VALIDITY = Duration.ofDays(30);

    private static final Duration ROOT_VALIDITY = Duration.ofDays(3650);

    // start of validity before the time of issue, so that nodes with slow clocks accept a new
    // certificate
    /// For the other packages of this module.
    public static final Duration CLOCK_SKEW = Duration.ofHours(1);

    // position in X509Certificate.getKeyUsage
    private static final int KEY_CERT_SIGN = 5;
    private static final String KEY_FILE = "ca.key";
    private static final String ROOT_FILE = "ca.pem";
    private static final String SCHEME = "spiffe://";
    private static final String NAME = "CN=quorate ";

    private final ClusterId cluster;
    private final PrivateKey key;
    private final X509Certificate root;

    private ClusterCa(ClusterId cluster, PrivateKey key, X509Certificate root) {
        this.cluster = cluster;
        this.key = key;
        this.root = root;
    }

    /// Creates a root for a cluster.
    public static ClusterCa create(ClusterId cluster) {
        KeyPair keys = Certificates.newKeyPair();
        // each root has a different name, because certificate chains refer to roots by name
        X500Principal name =
                new X500Principal(
                        NAME
                                + cluster
                                + ", OU="
                                + Certificates.brief(Certificates.spkiSha256(keys.getPublic())));
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        X509Certificate root =
                CertificateBuilder.root(name, keys, now, ROOT_VALIDITY, SCHEME + cluster);
        return new ClusterCa(cluster, keys.getPrivate(), root);
    }

    /// Loads the files that [#save] wrote.
    ///
    /// @throws IOException if a file is missing, damaged or readable by others, or the key, the
    ///   root and this cluster do not belong together
    public static ClusterCa load(Path directory, ClusterId cluster) throws IOException {
        Path rootFile = directory.resolve(ROOT_FILE);
        PrivateKey key = Certificates.readKey(directory.resolve(KEY_FILE));
        X509Certificate root = Certificates.read(rootFile).getFirst();
        try {
            return of(cluster, key, root);
        } catch (IllegalArgumentException e) {
            throw new IOException("the authority in " + directory + ": " + e.getMessage(), e);
        }
    }

    /// Creates an authority from a key and a root, which may be any root on P-256.
    ///
    /// @throws IllegalArgumentException if the key is not the root's, the root may not sign
    ///   certificates, or it was created for another cluster
    public static ClusterCa of(ClusterId cluster, PrivateKey key, X509Certificate root) {
        if (!Certificates.isP256(root.getPublicKey())) {
            throw new IllegalArgumentException("the key of the root is not on P-256");
        }
        if (!Certificates.match(key, root.getPublicKey())) {
            throw new IllegalArgumentException("the private key is not the root's");
        }
        if (root.getBasicConstraints() < 0) {
            throw new IllegalArgumentException("the root may not sign certificates");
        }
        boolean[] usage = root.getKeyUsage();
        if (usage != null && !usage[KEY_CERT_SIGN]) {
            throw new IllegalArgumentException(
                    "the root may not sign certificates: its key usage lacks keyCertSign");
        }
        String name = root.getSubjectX500Principal().getName(X500Principal.RFC1779);
        if (name.contains(NAME) && !name.contains(NAME + cluster)) {
            throw new IllegalArgumentException("it is not the root of cluster " + cluster);
        }
        return new ClusterCa(cluster, key, root);
    }

    /// Writes `ca.key` (only its owner may read it) and `ca.pem`.
    public void save(Path directory) throws IOException {
        PemFile.writeSecret(directory.resolve(KEY_FILE), Certificates.encode(key));
        PemFile.write(directory.resolve(ROOT_FILE), Certificates.encode(List.of(root)));
    }

    /// Signs the root of the next authority, so that nodes that trust only this root also accept
    /// certificates of the next one. A node that was offline when the next authority was staged can
    /// thus return. Equal arguments give an equal certificate.
    public X509Certificate crossSign(X509Certificate next) {
        return CertificateBuilder.cross(root, key, next);
    }

    /// Decodes a root certificate.
    ///
    /// @throws IOException if the bytes are not a certificate
    public static X509Certificate parseRoot(Bytes der) throws IOException {
        try {
            return Certificates.decode(der.toByteArray());
        } catch (CertificateException e) {
            throw new IOException("a root certificate cannot be read: " + e.getMessage(), e);
        }
    }

    /// Encodes a root certificate.
    public static Bytes der(X509Certificate root) {
        try {
            return Bytes.wrap(root.getEncoded());
        } catch (CertificateException e) {
            throw new IllegalStateException("a certificate cannot be encoded: " + e, e);
        }
    }

    /// The cluster of this authority.
    public ClusterId cluster() {
        return cluster;
    }

    /// The root certificate.
    public X509Certificate root() {
        return root;
    }

    /// SHA-256 of the root certificate, as contained in join tokens.
    public Bytes rootSha256() {
        return Certificates.sha256(root);
    }

    /// Generates a key and issues a certificate for it. Used for the first node, which has the
    /// authority's key.
    public NodeIdentity newIdentity(NodeId node, Duration validity) {
        return newIdentity(node, Certificates.newKeyPair(), validity);
    }

    /// Issues a certificate for an existing key of a node.
    public NodeIdentity newIdentity(NodeId node, KeyPair keys, Duration validity) {
        return NodeIdentity.of(
                keys.getPrivate(), List.of(issue(node, keys.getPublic(), validity)), List.of(root));
    }

    /// Issues a certificate for a node that generated its own private key.
    ///
    /// @throws IllegalArgumentException as [#issue(NodeId, String, Duration)]
    public Certified certify(NodeId node, String request, Duration validity) {
        return new Certified(List.of(issue(node, request, validity)), List.of(root));
    }

    /// Issues a certificate for the key in a request, valid from now on. Everything else in the
    /// request is ignored; the name comes from `node`.
    ///
    /// @param request PKCS#10 in PEM
    /// @throws IllegalArgumentException if the request is damaged, not signed with its own key, or
    ///   its key is not on P-256
    public X509Certificate issue(NodeId node, String request, Duration validity) {
        if (request.length() > PemFile.FILE_BYTES_MAX) {
            throw new IllegalArgumentException("the certificate request is too long");
        }
        List<byte[]> requests = PemFile.decode(Certificates.REQUEST, request);
        if (requests.size() != 1) {
            throw new IllegalArgumentException("expected exactly one certificate request");
        }
        Bytes der = Bytes.wrap(requests.getFirst());
        return issue(node, CertificateRequest.parse(der).key(), validity);
    }

    /// Issues a certificate for a key, valid from now on.
    ///
    /// @throws IllegalArgumentException if the key is not on P-256
    public X509Certificate issue(NodeId node, PublicKey open, Duration validity) {
        return issue(new NodeName(cluster, node), open, validity);
    }

    /// Issues a certificate for a key, valid from the given time on. Equal arguments give an equal
    /// certificate, byte for byte.
    ///
    /// @throws IllegalArgumentException if the key is not on P-256
    public X509Certificate issue(NodeId node, PublicKey open, Instant from, Duration validity) {
        return issue(new NodeName(cluster, node), open, from, validity);
    }

    X509Certificate issue(NodeName name, PublicKey open, Duration validity) {
        return issue(name, open, Instant.now(), validity);
    }

    private X509Certificate issue(NodeName name, PublicKey open, Instant from, Duration validity) {
        if (!Certificates.isP256(open)) {
            throw new IllegalArgumentException("only P-256 keys are certified");
        }
        return CertificateBuilder.leaf(this, name, open, from, validity);
    }

    /// The private key: only to be sent to other nodes that issue certificates.
    public PrivateKey key() {
        return key;
    }

    /// Contains the cluster and the root, never the key.
    @Override
    public String toString() {
        return "ClusterCa[" + cluster + ", " + Certificates.brief(rootSha256()) + "]";
    }
}
