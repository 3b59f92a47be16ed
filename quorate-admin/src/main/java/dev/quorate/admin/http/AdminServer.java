package dev.quorate.admin.http;

import io.helidon.common.tls.Tls;
import io.helidon.webserver.ListenerConfig;
import io.helidon.webserver.WebServer;
import io.helidon.webserver.WebServerConfig;
import io.helidon.webserver.http.HttpRouting;
import io.helidon.webserver.http.HttpService;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// HTTP server of the admin interface: one listener for this machine, and perhaps one with TLS for
/// other hosts. Thread-safe; each request runs on its own virtual thread.
public final class AdminServer implements AutoCloseable {
    private static final String WITH_TLS = "tls";
    private static final int REQUEST_BYTES_MAX = 16 * 1024;
    private static final int CONNECTIONS_MAX = 256;
    private static final Duration IDLE = Duration.ofSeconds(60);

    private final WebServer server;
    private final String host;

    private AdminServer(WebServer server, String host) {
        this.server = server;
        this.host = host;
    }

    /// A listener with TLS.
    public record TlsListener(InetSocketAddress bind, Tls tls) {}

    /// Starts to listen.
    ///
    /// @param bind listen address; port 0 takes a free one
    /// @param secure null for none
    /// @param access which requests are allowed
    /// @throws IllegalStateException if an address cannot be bound
    public static AdminServer start(
            InetSocketAddress bind,
            @Nullable TlsListener secure,
            HttpService routes,
            AdminAccess access) {
        requireFree(bind);
        WebServerConfig.Builder config =
                WebServer.builder()
                        .address(bind.getAddress())
                        .host(bind.getHostString())
                        .port(bind.getPort())
                        .maxPayloadSize(REQUEST_BYTES_MAX)
                        .maxTcpConnections(CONNECTIONS_MAX)
                        .idleConnectionTimeout(IDLE)
                        .shutdownHook(false)
                        .routing(
                                HttpRouting.builder()
                                        .addFilter(access.named(bind.getHostString()))
                                        .register(routes));
        if (secure != null) {
            requireFree(secure.bind());
            config.putSocket(WITH_TLS, listener -> configure(listener, secure, routes, access));
        }
        WebServer server = config.build();
        server.start();
        // the library logs a port that is taken since the probe, and does not throw
        if (!server.isRunning() || server.port() <= 0) {
            server.stop();
            throw taken(bind, null);
        }
        if (secure != null && server.port(WITH_TLS) <= 0) {
            server.stop();
            throw taken(secure.bind(), null);
        }
        boolean anyAddress = bind.getAddress().isAnyLocalAddress();
        return new AdminServer(server, anyAddress ? "127.0.0.1" : bind.getHostString());
    }

    private static void configure(
            ListenerConfig.Builder listener,
            TlsListener secure,
            HttpService routes,
            AdminAccess access) {
        InetSocketAddress bind = secure.bind();
        listener.address(bind.getAddress())
                .host(bind.getHostString())
                .port(bind.getPort())
                .maxPayloadSize(REQUEST_BYTES_MAX)
                .maxTcpConnections(CONNECTIONS_MAX)
                .idleConnectionTimeout(IDLE)
                .tls(secure.tls())
                .routing(HttpRouting.builder().addFilter(access.forOthers()).register(routes));
    }

    private static void requireFree(InetSocketAddress bind) {
        try (ServerSocket probe = new ServerSocket()) {
            probe.bind(bind);
        } catch (IOException e) {
            throw taken(bind, e);
        }
    }

    private static IllegalStateException taken(InetSocketAddress bind, @Nullable IOException e) {
        return new IllegalStateException(
                "the admin address %s:%d cannot be bound%s; is another process using the port?"
                        .formatted(
                                bind.getHostString(),
                                bind.getPort(),
                                e == null ? "" : " (" + e.getMessage() + ")"),
                e);
    }

    /// The server's address, as `http://host:port`.
    public String url() {
        return "http://" + host + ":" + server.port();
    }

    /// The port of the listener with TLS; -1 without one.
    int securePort() {
        return server.port(WITH_TLS);
    }

    @Override
    public void close() {
        server.stop();
    }
}
