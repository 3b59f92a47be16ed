package dev.quorate.internal.admin.http;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/// A certificate authority that writes certificates and keys as PEM files.
final class PemAuthority {
    private static final Base64.Encoder LINES = Base64.getMimeEncoder(64, new byte[] {'\n'});
    private static final X500Principal NAME = new X500Principal("CN=Test authority");

    private final Path directory;
    private final KeyPair keys = newKeys();
    private int serial = 1;

    /// Creates the authority; its certificate is the file `ca.pem`.
    PemAuthority(Path directory) throws Exception {
        this.directory = directory;
        write("ca.pem", "CERTIFICATE", certificate(NAME, keys, true));
    }

    /// Writes `NAME.pem` and `NAME.key` for 127.0.0.1.
    void issue(String name) throws Exception {
        KeyPair own = newKeys();
        X500Principal subject = new X500Principal("CN=" + name + ",O=Example");
        write(name + ".pem", "CERTIFICATE", certificate(subject, own, false));
        write(name + ".key", "PRIVATE KEY", own.getPrivate().getEncoded());
    }

    private byte[] certificate(X500Principal subject, KeyPair own, boolean isAuthority)
            throws Exception {
        Instant now = Instant.now();
        GeneralName address = new GeneralName(GeneralName.iPAddress, "127.0.0.1");
        return new JcaX509v3CertificateBuilder(
                        NAME,
                        BigInteger.valueOf(serial++),
                        Date.from(now.minus(Duration.ofHours(1))),
                        Date.from(now.plus(Duration.ofHours(10))),
                        subject,
                        own.getPublic())
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(isAuthority))
                .addExtension(Extension.subjectAlternativeName, false, new GeneralNames(address))
                .build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate()))
                .getEncoded();
    }

    private static KeyPair newKeys() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        return generator.generateKeyPair();
    }

    private void write(String name, String kind, byte[] content) throws IOException {
        Files.writeString(
                directory.resolve(name),
                "-----BEGIN %s-----\n%s\n-----END %s-----\n"
                        .formatted(kind, LINES.encodeToString(content), kind));
    }
}
