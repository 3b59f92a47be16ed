package dev.quorate.internal.listener.client;

import dev.quorate.internal.transport.PemIdentity;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Certificate and key of the Redis listeners. Changed files are used for new connections, without
/// a restart. Thread-safe.
public final class TlsFiles {
    private static final Logger LOG = LoggerFactory.getLogger(TlsFiles.class);
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

    private final Path certificate;
    private final Path key;
    private final @Nullable Path clientAuthority;
    private List<FileTime> versions;
    private Loaded loaded;
    private String lastFailure = "";
    private long checkedNanos = System.nanoTime();

    private record Loaded(SslContext context, List<X509Certificate> chain) {
        boolean isValidNow() {
            try {
                chain.getFirst().checkValidity();
                return true;
            } catch (CertificateException _) {
                return false;
            }
        }
    }

    private TlsFiles(Path certificate, Path key, @Nullable Path clientAuthority)
            throws IOException {
        this.certificate = certificate;
        this.key = key;
        this.clientAuthority = clientAuthority;
        this.versions = versions();
        this.loaded = load();
    }

    /// Loads the files, which are in PEM format.
    ///
    /// @param certificate of the server, followed by those of its issuers
    /// @param key its private key, in PKCS #8 without a password
    /// @param clientAuthority issuers of the certificates that clients must have; null if they need
    ///   none
    /// @throws IOException if a file cannot be read or is invalid; the message names it
    public static TlsFiles load(Path certificate, Path key, @Nullable Path clientAuthority)
            throws IOException {
        return new TlsFiles(certificate, key, clientAuthority);
    }

    /// Whether clients must have a certificate.
    public boolean needsClientCertificates() {
        return clientAuthority != null;
    }

    private List<FileTime> versions() throws IOException {
        List<FileTime> times = new ArrayList<>();
        times.add(Files.getLastModifiedTime(certificate));
        times.add(Files.getLastModifiedTime(key));
        if (clientAuthority != null) {
            times.add(Files.getLastModifiedTime(clientAuthority));
        }
        return times;
    }

    private Loaded load() throws IOException {
        try {
            PemIdentity identity = PemIdentity.read(certificate, key);
            SslContextBuilder builder =
                    SslContextBuilder.forServer(identity.key(), identity.chain())
                            .sslProvider(SslProvider.JDK);
            if (clientAuthority != null) {
                String trusted = PemIdentity.text(clientAuthority);
                builder.trustManager(
                                new ByteArrayInputStream(trusted.getBytes(StandardCharsets.UTF_8)))
                        .clientAuth(ClientAuth.REQUIRE);
            }
            return new Loaded(builder.build(), identity.chain());
        } catch (IllegalArgumentException | SSLException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new IOException(
                    "The certificate "
                            + certificate
                            + " and the key "
                            + key
                            + " for Redis clients cannot be used: "
                            + cause.getMessage(),
                    e);
        }
    }

    /// The context for a new connection.
    public SslContext context() {
        return current().context();
    }

    /// The certificates that a new connection gets.
    public List<X509Certificate> chain() {
        return current().chain();
    }

    /// Why the present files are not in use; empty if they are.
    public synchronized String failure() {
        var _ = current();
        return lastFailure;
    }

    private synchronized Loaded current() {
        if (System.nanoTime() - checkedNanos > CHECK_INTERVAL.toNanos()) {
            checkedNanos = System.nanoTime();
            reload();
        }
        return loaded;
    }

    /// Loads the files again if they have changed. Invalid ones are not used, but tried again.
    public synchronized void reload() {
        try {
            List<FileTime> present = versions();
            if (!present.equals(versions)) {
                Loaded next = load();
                if (!next.isValidNow() && loaded.isValidNow()) {
                    throw new IOException(certificate + " has expired, or is not valid yet");
                }
                versions = present;
                loaded = next;
                LOG.info("New certificate for Redis clients loaded from {}", certificate);
            }
            lastFailure = "";
        } catch (IOException e) {
            String failure =
                    e instanceof FileSystemException
                            ? e.toString()
                            : String.valueOf(e.getMessage());
            if (!lastFailure.equals(failure)) {
                lastFailure = failure;
                LOG.error("Redis clients still get the earlier certificate: {}", lastFailure);
            }
        }
    }
}
