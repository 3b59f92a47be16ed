package dev.quorate.admin.http;

import dev.quorate.node.config.QuorateConfig.AdminTls;
import io.helidon.common.configurable.Resource;
import io.helidon.common.pki.Keys;
import io.helidon.common.pki.PemKeys;
import io.helidon.common.tls.Tls;
import io.helidon.common.tls.TlsClientAuth;
import io.helidon.common.tls.TlsConfig;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.Consumer;

/// Reads certificates and keys for the admin interface and its clients.
public final class AdminTlsFiles {
    private AdminTlsFiles() {}

    /// Reads the files of a node's listener.
    ///
    /// @throws TlsFilesRefused as [#read]
    public static AdminServer.TlsListener listener(
            InetSocketAddress bind, Path directory, AdminTls files) {
        return new AdminServer.TlsListener(bind, read(directory, files));
    }

    /// Reads the files; an empty name means none.
    ///
    /// @param directory other paths are relative to it
    /// @throws TlsFilesRefused if a file cannot be read, or has something else; the message names
    ///   it
    static Tls read(Path directory, AdminTls files) {
        TlsConfig.Builder tls = Tls.builder();
        if (!files.certificate().isEmpty()) {
            Path certificate = readable(directory, files.certificate());
            Path key = readable(directory, files.key());
            Keys own =
                    keys(
                            certificate + " and " + key + " are not a certificate and its key",
                            pem -> pem.key(content(key)).certChain(content(certificate)));
            tls.privateKey(own).privateKeyCertChain(own);
        }
        if (!files.clientAuthority().isEmpty()) {
            tls.clientAuth(TlsClientAuth.OPTIONAL)
                    .trust(certificates(directory.resolve(files.clientAuthority())));
        }
        return tls.build();
    }

    /// The certificates in a file; at least one.
    static List<X509Certificate> certificates(Path file) {
        Path path = readable(Path.of(""), file.toString());
        Keys found = keys(path + " has no certificate", pem -> pem.certificates(content(path)));
        if (found.certs().isEmpty()) {
            // an empty list would mean the public CAs that Java trusts
            throw new TlsFilesRefused(path + " has no certificate in PEM");
        }
        return found.certs();
    }

    private static Keys keys(String problem, Consumer<PemKeys.Builder> files) {
        try {
            return Keys.builder().pem(files).build();
        } catch (RuntimeException notPem) {
            throw new TlsFilesRefused(problem + " in PEM: " + notPem.getMessage(), notPem);
        }
    }

    private static Resource content(Path file) {
        return Resource.create(file);
    }

    private static Path readable(Path directory, String file) {
        Path path = directory.resolve(file);
        if (!Files.isReadable(path)) {
            throw new TlsFilesRefused(path + " does not exist, or this user may not read it");
        }
        return path;
    }
}
