package dev.quorate.internal.transport;

import dev.quorate.internal.transport.tls.PemFile;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;
import java.util.Map;

/// An operator's certificate chain with its private key. A TLS context accepts any pair, and then
/// fails each handshake, so this class checks it.
public final class PemIdentity {
    /// By the algorithm of a key. Others are not checked.
    private static final Map<String, String> SIGNATURES =
            Map.of(
                    "RSA", "SHA256withRSA",
                    "EC", "SHA256withECDSA",
                    "EdDSA", "EdDSA",
                    "Ed25519", "EdDSA",
                    "Ed448", "EdDSA");

    private final PrivateKey key;
    private final List<X509Certificate> chain;

    private PemIdentity(PrivateKey key, List<X509Certificate> chain) {
        this.key = key;
        this.chain = chain;
    }

    /// Netty offers its readers of PEM only to subclasses.
    private abstract static class Reader extends SslContext {
        static PemIdentity read(Path certificate, Path key)
                throws IOException, GeneralSecurityException {
            return new PemIdentity(
                    toPrivateKey(key.toFile(), /* keyPassword= */ null),
                    List.of(toX509Certificates(certificate.toFile())));
        }
    }

    /// Reads both files.
    ///
    /// @throws IllegalArgumentException if they are not a certificate and its key
    public static PemIdentity read(Path certificate, Path key) {
        try {
            // for the message: Netty finds nothing in a file of another encoding
            var _ = text(certificate);
            var _ = text(key);
            PemIdentity identity = Reader.read(certificate, key);
            if (!identity.matches()) {
                throw new IllegalArgumentException(
                        "the first certificate was issued for another key; replace both files");
            }
            return identity;
        } catch (IOException | GeneralSecurityException invalid) {
            throw new IllegalArgumentException(invalid.getMessage(), invalid);
        }
    }

    /// The text of a PEM file, without the objects that are commented out.
    ///
    /// @throws IOException also if it is not UTF-8
    public static String text(Path file) throws IOException {
        return PemFile.text(file);
    }

    private boolean matches() throws GeneralSecurityException {
        // Netty may return a key of Bouncy Castle, which the JDK does not take as it is
        String kind = key.getAlgorithm().replace("ECDSA", "EC");
        String algorithm = SIGNATURES.get(kind);
        if (algorithm == null) {
            return true;
        }
        byte[] text = chain.getFirst().getEncoded();
        Signature signature = Signature.getInstance(algorithm);
        signature.initSign(
                KeyFactory.getInstance(kind)
                        .generatePrivate(new PKCS8EncodedKeySpec(key.getEncoded())));
        signature.update(text);
        byte[] signed = signature.sign();
        try {
            signature.initVerify(chain.getFirst().getPublicKey());
            signature.update(text);
            return signature.verify(signed);
        } catch (InvalidKeyException | SignatureException _) {
            return false; // of another algorithm or size
        }
    }

    /// The private key.
    public PrivateKey key() {
        return key;
    }

    /// The key's certificate, and then those of its issuers.
    public List<X509Certificate> chain() {
        return chain;
    }
}
