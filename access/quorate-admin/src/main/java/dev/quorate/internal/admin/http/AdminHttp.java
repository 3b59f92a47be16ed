package dev.quorate.internal.admin.http;

import dev.quorate.node.config.QuorateConfig.AdminTls;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLException;

/// Sends requests to admin interfaces, also with TLS. Thread-safe.
///
/// `QUORATE_CLIENT_CA` names a file with the authorities of the nodes' certificates, for addresses
/// that begin with `https://`; without it, those of Java are used. `QUORATE_CLIENT_CERTIFICATE` and
/// `QUORATE_CLIENT_KEY` name the user's own certificate and key, if the user has one.
final class AdminHttp implements AutoCloseable {
    private final Duration connect;
    private final HttpClient http;
    private final Map<Path, HttpClient> pinned = new ConcurrentHashMap<>();

    /// @param connect time limit for connecting
    /// @throws TlsFilesRefused if a file cannot be used
    AdminHttp(Duration connect, Map<String, String> environment) {
        this.connect = connect;
        HttpClient.Builder builder = builder();
        AdminTls files =
                new AdminTls(
                        "",
                        environment.getOrDefault("QUORATE_CLIENT_CERTIFICATE", ""),
                        environment.getOrDefault("QUORATE_CLIENT_KEY", ""),
                        environment.getOrDefault("QUORATE_CLIENT_CA", ""));
        if (files.certificate().isEmpty() != files.key().isEmpty()) {
            throw new TlsFilesRefused(
                    "QUORATE_CLIENT_CERTIFICATE and QUORATE_CLIENT_KEY must be set together");
        }
        if (!files.certificate().isEmpty() || !files.clientAuthority().isEmpty()) {
            builder.sslContext(AdminTlsFiles.read(Path.of(""), files));
        }
        http = builder.build();
    }

    private HttpClient.Builder builder() {
        return HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(connect);
    }

    /// Sends a request and waits for the answer.
    ///
    /// @throws IOException if the node does not answer; the message gives the reason
    HttpResponse<String> send(AdminClient.AdminEndpoint endpoint, HttpRequest request)
            throws IOException {
        String url = endpoint.url();
        Path certificate = endpoint.certificate();
        HttpClient client =
                certificate == null
                        ? http
                        : pinned.computeIfAbsent(
                                certificate,
                                file ->
                                        builder()
                                                .sslContext(PinnedCertificate.context(file))
                                                .build());
        try {
            return client.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while asking " + url, e);
        } catch (SSLException e) {
            if (certificate != null) {
                throw new IOException(
                        "%s does not present %s (%s): if the file was replaced, restart the node, or use --admin"
                                .formatted(url, certificate, e.getMessage()),
                        e);
            }
            throw new IOException(
                    ("%s has no certificate that is trusted here (%s): set QUORATE_CLIENT_CA to the"
                                    + " file of its authority")
                            .formatted(url, e.getMessage()),
                    e);
        } catch (IOException e) {
            String reason = e.getMessage() == null ? "no connection" : e.getMessage();
            throw new IOException(url + " does not answer: " + reason, e);
        }
    }

    @Override
    public void close() {
        http.shutdownNow();
        http.close();
        pinned.values().forEach(HttpClient::shutdownNow);
        pinned.values().forEach(HttpClient::close);
    }
}
