package dev.quorate.internal.transport;

import static dev.quorate.internal.transport.TestCluster.DAY;
import static dev.quorate.internal.transport.TestCluster.N2;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.transport.tls.Certificates;
import dev.quorate.internal.transport.tls.LeafSigner;
import dev.quorate.internal.transport.tls.PeerTrust;
import dev.quorate.types.ClusterId;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.Date;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.junit.jupiter.api.Test;

/// Roots made by other tools: their key identifiers are not necessarily SHA-1 of the key, and their
/// key usage may exclude signing.
class BroughtRootTest {
    private static final ClusterId CLUSTER = new ClusterId(3, 4);
    private static final int SIGNS = KeyUsage.keyCertSign | KeyUsage.cRLSign;

    @Test
    void leavesAreTrustedUnderARootWhoseKeyIdentifierIsNotSha1OfItsKey() {
        ClusterCa ca = authority("a", SIGNS);
        X509Certificate[] chain = {ca.newIdentity(N2, DAY).chain().getFirst()};
        assertThatCode(() ->
                        PeerTrust.pkix(List.of(ca.root())).checkServerTrusted(chain, "UNKNOWN"))
                .doesNotThrowAnyException();
    }

    @Test
    void crossSignedAuthorityKeepsItsOwnKeyIdentifier() {
        ClusterCa first = authority("a", SIGNS);
        ClusterCa next = authority("b", SIGNS);
        X509Certificate leaf = next.newIdentity(N2, DAY).chain().getFirst();
        X509Certificate[] chain = {leaf, first.crossSign(next.root())};
        for (ClusterCa trusted : List.of(first, next)) {
            assertThatCode(() ->
                            PeerTrust.pkix(List.of(trusted.root()))
                                    .checkClientTrusted(chain, "UNKNOWN"))
                    .doesNotThrowAnyException();
        }
    }

    @Test
    void rootWhoseKeyUsageExcludesSigningCertificatesIsRefused() {
        assertThatThrownBy(() -> authority("a", KeyUsage.digitalSignature))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("keyCertSign");
    }

    /// A root like those of Go since 1.25: its key identifier is the beginning of a SHA-256 hash.
    private static ClusterCa authority(String name, int usage) {
        KeyPair keys = Certificates.newKeyPair();
        X500Principal subject = new X500Principal("CN=company " + name);
        Instant now = Instant.now();
        try {
            JcaX509v3CertificateBuilder builder =
                    new JcaX509v3CertificateBuilder(
                            subject,
                            BigInteger.TEN,
                            Date.from(now.minus(DAY)),
                            Date.from(now.plus(DAY.multipliedBy(90))),
                            subject,
                            keys.getPublic());
            byte[] digest = Certificates.spkiSha256(keys.getPublic()).toByteArray();
            builder.addExtension(
                    Extension.subjectKeyIdentifier,
                    false,
                    new SubjectKeyIdentifier(Arrays.copyOf(digest, 20)));
            builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(1));
            builder.addExtension(Extension.keyUsage, true, new KeyUsage(usage));
            X509Certificate root =
                    Certificates.decode(
                            builder.build(LeafSigner.of(keys.getPrivate())).getEncoded());
            return ClusterCa.of(CLUSTER, keys.getPrivate(), root);
        } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
            throw new IllegalStateException(e);
        }
    }
}
