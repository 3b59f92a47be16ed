package dev.quorate.internal.transport;

import dev.quorate.internal.transport.tls.Certificates;
import dev.quorate.internal.transport.tls.PemFile;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.operator.jcajce.JcaContentVerifierProviderBuilder;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequest;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;

/// Certificate request (PKCS#10): a public key, and the proof that the sender holds the private
/// key. All other content is ignored; the issuer decides on the name in the certificate.
///
/// @param key public key on P-256
/// @param der the signed request
public record CertificateRequest(PublicKey key, Bytes der) {
    /// Largest accepted request, in bytes; those of Quorate have about 250.
    public static final int BYTES_MAX = 4096;

    /// Creates a request for a key.
    public static CertificateRequest of(KeyPair keys) {
        try {
            byte[] der =
                    new JcaPKCS10CertificationRequestBuilder(
                                    new X500Principal("CN=quorate"), keys.getPublic())
                            .build(
                                    new JcaContentSignerBuilder(Certificates.SIGNATURE)
                                            .build(keys.getPrivate()))
                            .getEncoded();
            return new CertificateRequest(keys.getPublic(), Bytes.wrap(der));
        } catch (OperatorCreationException | IOException e) {
            throw new IllegalStateException("signing the request failed: " + e.getMessage(), e);
        }
    }

    /// Parses a request. Any input gives a request or an exception with an explanation.
    ///
    /// @throws IllegalArgumentException if it is too long, damaged or not signed with its own key,
    ///   or the key is not on P-256
    public static CertificateRequest parse(Bytes der) {
        if (der.length() > BYTES_MAX) {
            throw new IllegalArgumentException("the certificate request is too long");
        }
        try {
            JcaPKCS10CertificationRequest parsed =
                    new JcaPKCS10CertificationRequest(der.toByteArray());
            PublicKey key = parsed.getPublicKey();
            if (!Certificates.isP256(key)) {
                throw new IllegalArgumentException("only P-256 keys are certified");
            }
            if (!parsed.isSignatureValid(new JcaContentVerifierProviderBuilder().build(key))) {
                throw new IllegalArgumentException("the request is not signed with its own key");
            }
            return new CertificateRequest(key, der);
        } catch (IOException
                | GeneralSecurityException
                | OperatorCreationException
                | PKCSException e) {
            throw unreadable(e);
        } catch (IllegalArgumentException e) {
            throw e;
        } catch (RuntimeException e) {
            // BouncyCastle reports some kinds of damage with other exceptions
            throw unreadable(e);
        }
    }

    /// The pin of the key.
    public Bytes spkiSha256() {
        return Certificates.spkiSha256(key);
    }

    /// The request in PEM.
    public String pem() {
        return PemFile.encode(Certificates.REQUEST, der.toByteArray());
    }

    private static IllegalArgumentException unreadable(Exception e) {
        return new IllegalArgumentException(
                "the certificate request cannot be read: " + e.getMessage(), e);
    }
}
