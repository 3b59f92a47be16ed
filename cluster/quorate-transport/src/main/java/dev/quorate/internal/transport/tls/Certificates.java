package dev.quorate.internal.transport.tls;

import dev.quorate.internal.types.Checksums;
import dev.quorate.types.Bytes;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/// Encoding and decoding of keys and certificates, for [dev.quorate.internal.transport.ClusterCa]
/// and [dev.quorate.internal.transport.NodeIdentity].
public final class Certificates {
    static final String CERTIFICATE = "CERTIFICATE";
    static final String PRIVATE_KEY = "PRIVATE KEY";
    public static final String REQUEST = "CERTIFICATE REQUEST";
    public static final String SIGNATURE = "SHA256withECDSA";

    private static final int SERIAL_BYTES = 16;

    private Certificates() {}

    /// Generates a P-256 key.
    public static KeyPair newKeyPair() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK cannot generate P-256 keys: " + e, e);
        }
    }

    /// Derives a positive serial number from the certified content.
    static BigInteger serial(Bytes... parts) {
        MessageDigest digest = Checksums.newSha256();
        for (Bytes part : parts) {
            digest.update((byte) part.length());
            digest.update(part.asBuffer());
        }
        byte[] number = Arrays.copyOf(digest.digest(), SERIAL_BYTES);
        return new BigInteger(1, number).setBit(SERIAL_BYTES * 8 - 1);
    }

    /// SHA-256 of a key's SubjectPublicKeyInfo: the pin.
    public static Bytes spkiSha256(PublicKey key) {
        return Bytes.wrap(Checksums.newSha256().digest(key.getEncoded()));
    }

    /// SHA-256 of a certificate: identifies it in group 0 and in join tokens.
    public static Bytes sha256(X509Certificate certificate) {
        try {
            return Bytes.wrap(Checksums.newSha256().digest(certificate.getEncoded()));
        } catch (CertificateException e) {
            throw new IllegalStateException("a certificate cannot be encoded: " + e, e);
        }
    }

    /// The first digits of a hash, for messages and file names.
    public static String brief(Bytes hash) {
        return HexFormat.of().formatHex(hash.toByteArray(), 0, Math.min(8, hash.length()));
    }

    /// Whether the key is on P-256, the only supported curve.
    public static boolean isP256(PublicKey key) {
        return key instanceof ECPublicKey ec && ec.getParams().getOrder().bitLength() == 256;
    }

    /// Whether a private and a public key belong together.
    public static boolean match(PrivateKey secret, PublicKey open) {
        try {
            byte[] probe = {1, 2, 3};
            Signature signer = Signature.getInstance(SIGNATURE);
            signer.initSign(secret);
            signer.update(probe);
            Signature verifier = Signature.getInstance(SIGNATURE);
            verifier.initVerify(open);
            verifier.update(probe);
            return verifier.verify(signer.sign());
        } catch (GeneralSecurityException e) {
            return false;
        }
    }

    /// Decodes a certificate in DER.
    public static X509Certificate decode(byte[] der) throws CertificateException {
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509")
                            .generateCertificate(new ByteArrayInputStream(der));
        } catch (RuntimeException e) {
            // the JDK's parser reports some kinds of damage with other exceptions
            throw new CertificateException("a certificate cannot be read: " + e, e);
        }
    }

    /// Encodes certificates in PEM.
    public static String encode(List<X509Certificate> certificates) {
        StringBuilder text = new StringBuilder();
        for (X509Certificate certificate : certificates) {
            try {
                text.append(PemFile.encode(CERTIFICATE, certificate.getEncoded()));
            } catch (CertificateException e) {
                throw new IllegalStateException("a certificate cannot be encoded: " + e, e);
            }
        }
        return text.toString();
    }

    /// Decodes certificates in PEM; at least one.
    ///
    /// @param where source of the text, for error messages
    /// @throws IOException if there is none, or one is damaged
    static List<X509Certificate> decodeAll(String text, String where) throws IOException {
        List<X509Certificate> certificates = new ArrayList<>();
        try {
            for (byte[] der : PemFile.decode(CERTIFICATE, text)) {
                certificates.add(decode(der));
            }
        } catch (CertificateException | IllegalArgumentException e) {
            throw new IOException(where + " contains a damaged certificate: " + e.getMessage(), e);
        }
        if (certificates.isEmpty()) {
            throw new IOException(where + " contains no certificate in PEM");
        }
        return List.copyOf(certificates);
    }

    /// Reads the certificates in a file; at least one.
    public static List<X509Certificate> read(Path file) throws IOException {
        return decodeAll(PemFile.read(file), file.toString());
    }

    /// Encodes a private key as PKCS#8 in PEM.
    public static String encode(PrivateKey key) {
        return PemFile.encode(PRIVATE_KEY, key.getEncoded());
    }

    /// Decodes a private key in PKCS#8.
    public static PrivateKey decodeKey(byte[] der) throws GeneralSecurityException {
        return KeyFactory.getInstance("EC").generatePrivate(new PKCS8EncodedKeySpec(der));
    }

    /// Reads a private key from a file.
    public static PrivateKey readKey(Path file) throws IOException {
        try {
            List<byte[]> keys = PemFile.decode(PRIVATE_KEY, PemFile.readSecret(file));
            if (keys.size() != 1) {
                throw new IOException(
                        file + " contains " + keys.size() + " PKCS#8 private keys instead of one");
            }
            return decodeKey(keys.getFirst());
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(file + " contains no readable elliptic curve key", e);
        }
    }
}
