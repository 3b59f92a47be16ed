package dev.quorate.internal.admin.http;

import dev.quorate.internal.transport.PemIdentity;
import dev.quorate.node.config.QuorateConfig.AdminTls;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/// Reads certificates and keys for the admin interface and its clients.
public final class AdminTlsFiles {
    private static final Pattern CERTIFICATE =
            Pattern.compile("-BEGIN [A-Z0-9 ]*CERTIFICATE-+([^-]+)-+END");

    private AdminTlsFiles() {}

    /// Reads the files of a node's listener.
    ///
    /// @throws TlsFilesRefused as [#read]
    public static AdminServer.TlsListener listener(
            InetSocketAddress bind, Path directory, AdminTls files) {
        return new AdminServer.TlsListener(
                bind, read(directory, files), !files.clientAuthority().isEmpty());
    }

    /// Checks that a node could start its listener with the present files, if it has one.
    ///
    /// @throws TlsFilesRefused as [#read]
    public static void check(Path directory, AdminTls files) {
        if (!files.listen().isEmpty()) {
            var _ = read(directory, files);
        }
    }

    /// The first certificate in a file as PEM, without the key that the file may also hold.
    ///
    /// @throws TlsFilesRefused if it has none
    public static String firstCertificate(Path file) {
        try {
            return "-----BEGIN CERTIFICATE-----\n%s\n-----END CERTIFICATE-----\n"
                    .formatted(
                            Base64.getEncoder()
                                    .encodeToString(certificates(file).getFirst().getEncoded()));
        } catch (CertificateException invalid) {
            throw new TlsFilesRefused(file + " has an invalid certificate", invalid);
        }
    }

    /// Reads the files; an empty name means none.
    ///
    /// @param directory other paths are relative to it
    /// @throws TlsFilesRefused if a file cannot be read, or has something else; the message names
    ///   it
    static SSLContext read(Path directory, AdminTls files) {
        // the context of the JDK serves both sides of a connection
        SslContextBuilder tls = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
        if (!files.clientAuthority().isEmpty()) {
            tls.trustManager(certificates(directory.resolve(files.clientAuthority())));
        }
        if (!files.certificate().isEmpty()) {
            Path certificate = readable(directory, files.certificate());
            Path key = readable(directory, files.key());
            try {
                PemIdentity identity = PemIdentity.read(certificate, key);
                tls.keyManager(identity.key(), identity.chain());
            } catch (IllegalArgumentException notPem) {
                throw new TlsFilesRefused(
                        "%s and %s are not a certificate and its key in PEM: %s"
                                .formatted(certificate, key, notPem.getMessage()),
                        notPem);
            }
        }
        try {
            return ((JdkSslContext) tls.build()).context();
        } catch (SSLException unusable) {
            throw new TlsFilesRefused(
                    "%s and %s are not a certificate and its key: %s"
                            .formatted(files.certificate(), files.key(), unusable.getCause()),
                    unusable);
        }
    }

    /// The certificates in a file; at least one.
    static List<X509Certificate> certificates(Path file) {
        Path path = readable(Path.of(""), file.toString());
        List<X509Certificate> found = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            // the file may also hold a key or comments
            Matcher block = CERTIFICATE.matcher(PemIdentity.text(path));
            while (block.find()) {
                byte[] encoded = Base64.getMimeDecoder().decode(block.group(1));
                found.add(
                        (X509Certificate)
                                factory.generateCertificate(new ByteArrayInputStream(encoded)));
            }
        } catch (IOException | CertificateException | IllegalArgumentException notPem) {
            throw new TlsFilesRefused(
                    path + " has no certificate in PEM: " + notPem.getMessage(), notPem);
        }
        if (found.isEmpty()) {
            // an empty list would mean the public CAs that Java trusts
            throw new TlsFilesRefused(path + " has no certificate in PEM");
        }
        return found;
    }

    private static Path readable(Path directory, String file) {
        Path path = directory.resolve(file);
        if (!Files.isReadable(path)) {
            throw new TlsFilesRefused(path + " does not exist, or this user may not read it");
        }
        return path;
    }
}
