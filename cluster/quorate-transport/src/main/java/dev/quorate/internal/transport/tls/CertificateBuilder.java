package dev.quorate.internal.transport.tls;

import dev.quorate.internal.transport.ClusterCa;
import dev.quorate.internal.transport.NodeName;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Date;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;

/// Creates and signs certificates.
///
/// Contains everything in [ClusterCa] that needs BouncyCastle, so that a node that signs nothing
/// does not load it: verifying its signed jars would take most of the time of a start.
public final class CertificateBuilder {
    private static final KeyUsage AUTHORITY = new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign);
    private static final ExtendedKeyUsage BOTH_ROLES =
            new ExtendedKeyUsage(
                    new KeyPurposeId[] {
                        KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth
                    });

    private CertificateBuilder() {}

    /// Creates a root, signed with its own key.
    public static X509Certificate root(
            X500Principal name, KeyPair keys, Instant from, Duration validity, String uri) {
        try {
            JcaX509v3CertificateBuilder builder =
                    builder(name, name, keys.getPublic(), from, validity, uri, Bytes.EMPTY);
            // a path length of one allows the cross-signed next authority, see cross
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(1));
            builder.addExtension(Extension.keyUsage, true, AUTHORITY);
            return sign(builder, keys.getPrivate());
        } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
            throw new IllegalStateException("creating the root failed: " + e.getMessage(), e);
        }
    }

    /// Creates a certificate for the next root, signed by this one: see [ClusterCa#crossSign].
    public static X509Certificate cross(
            X509Certificate root, PrivateKey key, X509Certificate next) {
        PublicKey open = next.getPublicKey();
        try {
            JcaX509v3CertificateBuilder builder =
                    new JcaX509v3CertificateBuilder(
                            root.getSubjectX500Principal(),
                            Certificates.serial(
                                    Certificates.sha256(root), Certificates.sha256(next)),
                            next.getNotBefore(),
                            next.getNotAfter(),
                            next.getSubjectX500Principal(),
                            open);
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
            builder.addExtension(Extension.keyUsage, true, AUTHORITY);
            // certificates of the next authority refer to this identifier
            builder.addExtension(Extension.subjectKeyIdentifier, false, keyIdentifier(next));
            builder.addExtension(Extension.authorityKeyIdentifier, false, issuerIdentifier(root));
            return sign(builder, key);
        } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
            throw new IllegalStateException(
                    "cross-signing the next authority failed: " + e.getMessage(), e);
        }
    }

    /// Creates a node's certificate, valid for servers and clients.
    public static X509Certificate leaf(
            ClusterCa issuer, NodeName name, PublicKey open, Instant from, Duration validity) {
        return leaf(issuer, name, open, from, validity, BOTH_ROLES);
    }

    /// Creates a certificate with the given extended key usage.
    public static X509Certificate leaf(
            ClusterCa issuer,
            NodeName name,
            PublicKey open,
            Instant from,
            Duration validity,
            ExtendedKeyUsage usage) {
        X509Certificate root = issuer.root();
        try {
            JcaX509v3CertificateBuilder builder =
                    builder(
                            root.getSubjectX500Principal(),
                            new X500Principal("CN=" + name.node()),
                            open,
                            from.truncatedTo(ChronoUnit.SECONDS),
                            validity,
                            name.uri(),
                            issuer.rootSha256());
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
            builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
            builder.addExtension(Extension.extendedKeyUsage, false, usage);
            builder.addExtension(Extension.authorityKeyIdentifier, false, issuerIdentifier(root));
            return sign(builder, issuer.key());
        } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
            throw new IllegalStateException(
                    "creating the certificate failed for " + name.uri() + ": " + e.getMessage(), e);
        }
    }

    /// The authority key identifier: a copy of the issuer's own identifier, whichever method
    /// created that (RFC 5280, 4.2.1.1).
    private static AuthorityKeyIdentifier issuerIdentifier(X509Certificate issuer)
            throws IOException, GeneralSecurityException {
        return new AuthorityKeyIdentifier(keyIdentifier(issuer).getKeyIdentifier());
    }

    /// The key identifier in a certificate, or the SHA-1 of its key if it has none.
    private static SubjectKeyIdentifier keyIdentifier(X509Certificate certificate)
            throws IOException, GeneralSecurityException {
        byte[] extension = certificate.getExtensionValue(Extension.subjectKeyIdentifier.getId());
        return extension == null
                ? new JcaX509ExtensionUtils().createSubjectKeyIdentifier(certificate.getPublicKey())
                : SubjectKeyIdentifier.getInstance(
                        JcaX509ExtensionUtils.parseExtensionValue(extension));
    }

    /// @param issuerSha256 hash of the signing root; empty for the root itself
    private static JcaX509v3CertificateBuilder builder(
            X500Principal issuer,
            X500Principal subject,
            PublicKey open,
            Instant from,
            Duration validity,
            String uri,
            Bytes issuerSha256)
            throws IOException, GeneralSecurityException {
        Instant until = from.plus(validity);
        // derived from the whole content: only equal certificates have equal serial numbers
        BigInteger serial =
                Certificates.serial(
                        issuerSha256,
                        Bytes.utf8(uri + " " + from + " " + until),
                        Certificates.spkiSha256(open));
        JcaX509v3CertificateBuilder builder =
                new JcaX509v3CertificateBuilder(
                        issuer,
                        serial,
                        Date.from(from.minus(ClusterCa.CLOCK_SKEW)),
                        Date.from(until),
                        subject,
                        open);
        builder.addExtension(
                Extension.subjectKeyIdentifier,
                false,
                new JcaX509ExtensionUtils().createSubjectKeyIdentifier(open));
        builder.addExtension(
                Extension.subjectAlternativeName,
                false,
                new GeneralNames(new GeneralName(GeneralName.uniformResourceIdentifier, uri)));
        return builder;
    }

    private static X509Certificate sign(JcaX509v3CertificateBuilder builder, PrivateKey key)
            throws IOException, GeneralSecurityException, OperatorCreationException {
        return Certificates.decode(builder.build(LeafSigner.of(key)).getEncoded());
    }
}
