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
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// HTTP server of the admin interface: a listener for this machine, one with TLS for other hosts,
/// or both. Thread-safe; each request runs on its own virtual thread.
public final class AdminServer implements AutoCloseable {
    private static final String WITH_TLS = "tls";
    private static final int REQUEST_BYTES_MAX = 16 * 1024;
    private static final int CONNECTIONS_MAX = 256;
    private static final Duration IDLE = Duration.ofSeconds(60);

    private final WebServer server;
    private final String schemeAndHost;

    private AdminServer(WebServer server, String schemeAndHost) {
        this.server = server;
        this.schemeAndHost = schemeAndHost;
    }

    /// A listener with TLS.
    public record TlsListener(InetSocketAddress bind, Tls tls) {}

    /// Starts to listen.
    ///
    /// @param bind listen address without TLS, or null for TLS alone; port 0 takes a free one
    /// @param secure null for none
    /// @param access which requests are allowed
    /// @throws IllegalStateException if an address cannot be bound
    public static AdminServer start(
            @Nullable InetSocketAddress bind,
            @Nullable TlsListener secure,
            HttpService routes,
            AdminAccess access) {
        WebServerConfig.Builder config = WebServer.builder().shutdownHook(false);
        InetSocketAddress first;
        if (bind == null) {
            first = Objects.requireNonNull(secure, "a listener").bind();
            configure(config, first).tls(secure.tls()).routing(routing(routes, access.forOthers()));
        } else {
            first = bind;
            configure(config, bind).routing(routing(routes, access.named(bind.getHostString())));
            if (secure != null) {
                config.putSocket(
                        WITH_TLS,
                        listener ->
                                configure(listener, secure.bind())
                                        .tls(secure.tls())
                                        .routing(routing(routes, access.forOthers())));
            }
        }
        WebServer server = config.build();
        server.start();
        // the library logs a port that is taken since the probe, and does not throw
        if (!server.isRunning() || server.port() <= 0) {
            server.stop();
            throw taken(first, null);
        }
        if (bind != null && secure != null && server.port(WITH_TLS) <= 0) {
            server.stop();
            throw taken(secure.bind(), null);
        }
        boolean anyAddress = first.getAddress().isAnyLocalAddress();
        return new AdminServer(
                server,
                (bind == null ? "https://" : "http://")
                        + (anyAddress ? "127.0.0.1" : first.getHostString()));
    }

    private static <B extends ListenerConfig.BuilderBase<B, ?>> B configure(
            B listener, InetSocketAddress bind) {
        requireFree(bind);
        return listener.address(bind.getAddress())
                .host(bind.getHostString())
                .port(bind.getPort())
                .maxPayloadSize(REQUEST_BYTES_MAX)
                .maxTcpConnections(CONNECTIONS_MAX)
                .idleConnectionTimeout(IDLE);
    }

    private static HttpRouting.Builder routing(HttpService routes, AdminAccess access) {
        return HttpRouting.builder().addFilter(access).register(routes);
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

    /// The server's address, as `http://host:port`; with TLS alone, as `https://host:port`.
    public String url() {
        return schemeAndHost + ":" + server.port();
    }

    /// The port of the listener with TLS beside a plain one; -1 without one.
    int securePort() {
        return server.port(WITH_TLS);
    }

    @Override
    public void close() {
        server.stop();
    }
}
