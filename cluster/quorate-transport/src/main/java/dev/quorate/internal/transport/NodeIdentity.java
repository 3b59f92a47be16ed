package dev.quorate.internal.transport;

import dev.quorate.internal.transport.tls.Certificates;
import dev.quorate.internal.transport.tls.PemFile;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// Identity of a node: private key, certificate and trusted roots.
///
/// Immutable. The private key never leaves the node.
public final class NodeIdentity {
    static final String DIRECTORY = "tls";
    private static final double RENEWAL_SPREAD = 0.1;
    private static final String KEY_FILE = "node.key";
    private static final String NEXT_KEY_FILE = "node.key.next";
    static final String CHAIN_FILE = "node.pem";
    private static final String REQUEST_FILE = "node.csr";
    static final String ROOTS_FILE = "ca.pem";

    private final PrivateKey key;
    private final List<X509Certificate> chain;
    private final List<X509Certificate> roots;
    private final X509Certificate issuer;
    private final NodeName name;

    private NodeIdentity(PrivateKey key, List<X509Certificate> chain, List<X509Certificate> roots) {
        this.key = key;
        this.chain = List.copyOf(chain);
        this.roots = List.copyOf(roots);
        this.issuer = issuer(chain, roots);
        this.name = NodeName.of(chain.getFirst());
    }

    /// Generates a P-256 key for a node.
    public static KeyPair newKeyPair() {
        return Certificates.newKeyPair();
    }

    /// Loads the key in a directory, or generates and stores one. A certificate request is stored
    /// next to it, because the public key cannot be derived from the private one.
    public static KeyPair loadOrCreateKey(Path directory) throws IOException {
        Path tls = directory.resolve(DIRECTORY);
        Path file = tls.resolve(KEY_FILE);
        Path open = tls.resolve(REQUEST_FILE);
        if (Files.exists(file) && Files.exists(open)) {
            PrivateKey secret = Certificates.readKey(file);
            List<byte[]> requests = PemFile.decode(Certificates.REQUEST, PemFile.read(open));
            if (requests.size() != 1) {
                throw new IOException(open + " contains no certificate request");
            }
            try {
                CertificateRequest request =
                        CertificateRequest.parse(Bytes.wrap(requests.getFirst()));
                if (Certificates.match(secret, request.key())) {
                    return new KeyPair(request.key(), secret);
                }
                throw new IOException(open + " does not match the key in " + file);
            } catch (IllegalArgumentException e) {
                throw new IOException(open + ": " + e.getMessage(), e);
            }
        }
        if (Files.exists(file) && Files.exists(tls.resolve(CHAIN_FILE))) {
            throw new IOException(tls + " already contains the key of a node");
        }
        KeyPair keys = newKeyPair();
        saveKey(directory, keys);
        return keys;
    }

    /// Whether the directory has a key that [#loadOrCreateKey] would load.
    public static boolean hasKey(Path directory) {
        Path tls = directory.resolve(DIRECTORY);
        return Files.exists(tls.resolve(KEY_FILE)) && Files.exists(tls.resolve(REQUEST_FILE));
    }

    /// Stores a key that has no certificate yet, durably.
    public static void saveKey(Path directory, KeyPair keys) throws IOException {
        Path tls = directory.resolve(DIRECTORY);
        PemFile.writeSecret(tls.resolve(KEY_FILE), Certificates.encode(keys.getPrivate()));
        PemFile.write(tls.resolve(REQUEST_FILE), CertificateRequest.of(keys).pem());
    }

    /// Creates a certificate request (PKCS#10, PEM) for the key in a directory, which is generated
    /// if it does not exist. Used by founders to obtain a certificate when the cluster is created.
    ///
    /// @throws IOException if a file cannot be read or written, or the directory already has a
    ///   certificate
    public static String requestOf(Path directory) throws IOException {
        return newRequest(loadOrCreateKey(directory));
    }

    /// Creates a certificate request (PKCS#10, PEM) for a key.
    public static String newRequest(KeyPair keys) {
        return CertificateRequest.of(keys).pem();
    }

    /// Creates an identity from its parts.
    ///
    /// @param chain the node's certificate first
    /// @throws IllegalArgumentException if the parts do not belong together; the message gives the
    ///   reason
    public static NodeIdentity of(
            PrivateKey key, List<X509Certificate> chain, List<X509Certificate> roots) {
        if (chain.isEmpty() || roots.isEmpty()) {
            throw new IllegalArgumentException("an identity needs a certificate and a root");
        }
        if (!Certificates.match(key, chain.getFirst().getPublicKey())) {
            throw new IllegalArgumentException("the private key is not the certificate's");
        }
        return new NodeIdentity(key, chain, roots);
    }

    /// Loads `tls/node.key`, `tls/node.pem` and `tls/ca.pem`, which [#save] wrote.
    ///
    /// @throws IOException if a file is missing, damaged, readable by others or expired, or does
    ///   not match the others; the message names the file and a remedy
    public static NodeIdentity load(Path directory) throws IOException {
        NodeIdentity identity = loadOfAnyAge(directory);
        if (identity.isExpired(Instant.now())) {
            throw new IOException(
                    directory.resolve(DIRECTORY).resolve(CHAIN_FILE)
                            + " expired on "
                            + identity.notAfter()
                            + ": renew it");
        }
        return identity;
    }

    /// Like [#load], but accepts an expired certificate, because the key is still sufficient to
    /// renew it.
    ///
    /// @throws IOException as [#load]
    public static NodeIdentity loadOfAnyAge(Path directory) throws IOException {
        Path tls = directory.resolve(DIRECTORY);
        PrivateKey key = Certificates.readKey(tls.resolve(KEY_FILE));
        List<X509Certificate> chain = Certificates.read(tls.resolve(CHAIN_FILE));
        List<X509Certificate> roots = Certificates.read(tls.resolve(ROOTS_FILE));
        Path next = tls.resolve(NEXT_KEY_FILE);
        if (Files.exists(next)
                && !chain.isEmpty()
                && !Certificates.match(key, chain.getFirst().getPublicKey())) {
            key = Certificates.readKey(next); // a crash has interrupted replaceIn
        }
        try {
            return of(key, chain, roots);
        } catch (IllegalArgumentException e) {
            throw new IOException("the identity in " + tls + " is unusable: " + e.getMessage(), e);
        }
    }

    /// Writes `tls/node.key` (only its owner may read it), `tls/node.pem` and `tls/ca.pem`.
    public void save(Path directory) throws IOException {
        Path tls = directory.resolve(DIRECTORY);
        PemFile.writeSecret(tls.resolve(KEY_FILE), Certificates.encode(key));
        new Certified(chain, roots).save(directory);
    }

    /// Saves this identity in place of one with another key. After a crash, [#load] finds one of
    /// the two whole: the certificate decides which.
    public void replaceIn(Path directory) throws IOException {
        Path tls = directory.resolve(DIRECTORY);
        // the present key may be only in the file that is overwritten next
        loadOfAnyAge(directory).save(directory);
        PemFile.writeSecret(tls.resolve(NEXT_KEY_FILE), Certificates.encode(key));
        new Certified(chain, roots).save(directory);
        save(directory);
        Files.delete(tls.resolve(NEXT_KEY_FILE));
        Files.deleteIfExists(tls.resolve(REQUEST_FILE));
    }

    /// The node's keys.
    public KeyPair keys() {
        return new KeyPair(chain.getFirst().getPublicKey(), key);
    }

    /// Copy with the same key, another certificate and other roots.
    ///
    /// @throws IllegalArgumentException if they do not belong together
    public NodeIdentity with(List<X509Certificate> nextChain, List<X509Certificate> nextRoots) {
        return of(key, nextChain, nextRoots);
    }

    /// Creates a request for another certificate for the same key.
    public CertificateRequest request() {
        return CertificateRequest.of(keys());
    }

    /// The cluster and the id of the node.
    public NodeName name() {
        return name;
    }

    /// The pin of the node: SHA-256 of the public key's SubjectPublicKeyInfo.
    public Bytes spkiSha256() {
        return spkiSha256(chain.getFirst());
    }

    /// End of the certificate's validity.
    public Instant notAfter() {
        return chain.getFirst().getNotAfter().toInstant();
    }

    /// Start of the certificate's validity.
    public Instant notBefore() {
        return chain.getFirst().getNotBefore().toInstant();
    }

    /// Time at which the certificate should be renewed: after about two thirds of its validity.
    ///
    /// @param jitter 0 to 1; different on each node, so that they do not renew at the same time
    public Instant renewAt(double jitter) {
        // the validity starts before the time of issue, to tolerate slow clocks
        Instant issued = notBefore().plus(ClusterCa.CLOCK_SKEW);
        Instant from = issued.isBefore(notAfter()) ? issued : notBefore();
        double share = 2.0 / 3 - RENEWAL_SPREAD * jitter;
        return from.plusMillis((long) (Duration.between(from, notAfter()).toMillis() * share));
    }

    /// Whether the certificate is valid at `now`.
    public boolean isValidAt(Instant now) {
        return !now.isBefore(notBefore()) && !isExpired(now);
    }

    /// Whether the certificate has expired.
    public boolean isExpired(Instant now) {
        return notAfter().isBefore(now);
    }

    /// SHA-256 of the root that issued the certificate.
    public Bytes issuerSha256() {
        return Certificates.sha256(issuer);
    }

    /// The root that issued the certificate.
    public X509Certificate issuer() {
        return issuer;
    }

    /// The node's certificate, then those that lead to a root.
    public List<X509Certificate> chain() {
        return chain;
    }

    /// The root certificates that this node trusts.
    public List<X509Certificate> roots() {
        return roots;
    }

    /// For the other packages of this module.
    public PrivateKey key() {
        return key;
    }

    /// For the other packages of this module.
    public static Bytes spkiSha256(X509Certificate certificate) {
        return Certificates.spkiSha256(certificate.getPublicKey());
    }

    /// Contains the name and the expiry, never the key.
    @Override
    public String toString() {
        return "NodeIdentity[" + name.uri() + ", until " + notAfter() + "]";
    }

    private static X509Certificate issuer(
            List<X509Certificate> chain, List<X509Certificate> roots) {
        // the chain may contain intermediate certificates after the node's, so check the node's
        // first
        for (X509Certificate issued : chain) {
            for (X509Certificate root : roots) {
                try {
                    issued.verify(root.getPublicKey());
                    return root;
                } catch (GeneralSecurityException e) {
                    // not this root: the next one may have signed it
                }
            }
        }
        throw new IllegalArgumentException("none of the roots issued the certificate");
    }
}
