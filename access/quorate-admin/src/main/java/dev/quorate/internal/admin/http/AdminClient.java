package dev.quorate.internal.admin.http;

import dev.quorate.internal.admin.http.AdminRequests.NoFields;
import dev.quorate.internal.admin.http.SecurityDocument.Problem;
import dev.quorate.internal.node.directory.NodeDirectory;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Client for the admin interfaces of nodes. Thread-safe.
public final class AdminClient implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int OK = 200;
    private static final int GATEWAY_TIMEOUT = 504;

    private final AdminHttp http;
    private final Duration timeout;

    /// The directories whose own nodes have answered.
    private final Set<Path> verified = ConcurrentHashMap.newKeySet();

    /// Opens a client that waits for changes to be finished.
    public AdminClient() {
        this(TIMEOUT);
    }

    /// @param timeout time limit for each answer
    public AdminClient(Duration timeout) {
        this.timeout = timeout;
        http = new AdminHttp(Duration.ofSeconds(3), System.getenv());
    }

    /// A node's admin interface.
    ///
    /// @param url `http://host:port`
    /// @param token null if none is available: then only reading works
    /// @param certificate the file of the certificate that the node must present; null to verify it
    ///   by its CA
    /// @param node the node that is to answer, over its link; null for the one at `url`
    /// @param directory of the node at `url`, so that no other one gets a request; null if unknown
    public record AdminEndpoint(
            String url,
            @Nullable AdminToken token,
            @Nullable Path certificate,
            @Nullable Long node,
            @Nullable Path directory) {
        /// An interface of whichever node has this address.
        public AdminEndpoint(
                String url,
                @Nullable AdminToken token,
                @Nullable Path certificate,
                @Nullable Long node) {
            this(url, token, certificate, node, null);
        }

        /// An interface without TLS, or with a certificate of a trusted CA.
        public AdminEndpoint(String url, @Nullable AdminToken token) {
            this(url, token, null);
        }

        /// The node at `url` itself.
        public AdminEndpoint(String url, @Nullable AdminToken token, @Nullable Path certificate) {
            this(url, token, certificate, null);
        }

        /// Another node of the cluster, reached through this address.
        public AdminEndpoint to(long other) {
            return new AdminEndpoint(url, token, certificate, other, directory);
        }

        private URI uri(String path) {
            String parameter = (path.contains("?") ? "&" : "?") + ForwardingService.PARAMETER;
            return URI.create(url + path + (node == null ? "" : parameter + "=" + node));
        }
    }

    /// The node refused the request; the message is its explanation.
    public static final class Refused extends IOException {
        private static final long serialVersionUID = 1;

        Refused(String sentence) {
            super(sentence);
        }
    }

    /// Sends a request that needs no body, and returns the reply.
    ///
    /// @param route one of [AdminApi], with values for its variables ([AdminRoute#at])
    /// @throws IOException if the node refuses or does not reply; the message gives the reason
    public <R> R call(AdminEndpoint endpoint, AdminRoute<NoFields, R> route) throws IOException {
        return call(endpoint, route, new NoFields());
    }

    /// Sends a request, and returns the reply.
    ///
    /// @throws IOException if the node refuses or does not reply; the message gives the reason
    public <Q, R> R call(AdminEndpoint endpoint, AdminRoute<Q, R> route, Q body)
            throws IOException {
        String reply = answer(request(endpoint, route, body).build(), endpoint);
        return route.reply() == String.class
                ? route.reply().cast(reply)
                : ReportJson.read(reply, route.reply());
    }

    /// Returns a reply as it was sent, also with the fields of a newer node.
    ///
    /// @throws IOException if the node refuses or does not reply; the message gives the reason
    public String text(AdminEndpoint endpoint, AdminRoute<NoFields, ?> route) throws IOException {
        return answer(request(endpoint, route, new NoFields()).build(), endpoint);
    }

    /// Asks whether a node can stop now.
    ///
    /// @throws IOException if the node refuses or does not reply; the message gives the reason
    public AdminRoutes.SafeToStop safeToStop(AdminEndpoint endpoint) throws IOException {
        var route = AdminApi.SAFE_TO_STOP;
        HttpResponse<String> response =
                http.send(endpoint, request(endpoint, route, new NoFields()).build());
        if (!ReportJson.MAPPER.readTree(response.body()).has("safe")) {
            throw refused(response);
        }
        return ReportJson.read(response.body(), route.reply());
    }

    /// Requests the transfer of a group's leadership.
    ///
    /// @param endpoint any node
    /// @param target the new leader; null for the most suitable follower
    /// @throws IOException if the node does not reply, or needs a credential
    public ActionResult transfer(AdminEndpoint endpoint, long group, @Nullable Long target)
            throws IOException {
        var route = AdminApi.GROUP_TRANSFER.at(group);
        HttpRequest request =
                request(
                                endpoint,
                                target == null ? route : route.query("to=" + target),
                                new NoFields())
                        .header(AdminRoutes.ACTION_HEADER, "transfer")
                        .build();
        HttpResponse<String> response = http.send(endpoint, request);
        if (response.statusCode() == GATEWAY_TIMEOUT) {
            return ActionResult.unknown(String.valueOf(refused(response).getMessage()));
        }
        if (!ReportJson.MAPPER.readTree(response.body()).has("outcome")) {
            throw refused(response);
        }
        return ReportJson.read(response.body(), route.reply());
    }

    @Override
    public void close() {
        http.close();
    }

    private <Q> HttpRequest.Builder request(AdminEndpoint endpoint, AdminRoute<Q, ?> route, Q body)
            throws IOException {
        requireOwnNode(endpoint, route);
        HttpRequest.Builder request =
                HttpRequest.newBuilder(endpoint.uri(route.path())).timeout(timeout);
        if (route.method().equals("POST")) {
            request.POST(
                    body instanceof NoFields
                            ? HttpRequest.BodyPublishers.noBody()
                            : HttpRequest.BodyPublishers.ofString(ReportJson.writeRequest(body)));
        }
        AdminToken token = endpoint.token();
        return token == null ? request : request.header("Authorization", token.header());
    }

    /// Another node may have the port of one that is stopped.
    private void requireOwnNode(AdminEndpoint endpoint, AdminRoute<?, ?> route) throws IOException {
        Path directory = endpoint.directory();
        if (directory == null || verified.contains(directory)) {
            return;
        }
        NodeReport found;
        try {
            found =
                    call(
                            new AdminEndpoint(
                                    endpoint.url(), endpoint.token(), endpoint.certificate()),
                            AdminApi.STATUS);
        } catch (Refused withoutCredential) {
            if (route.has(AdminRoute.Trait.OPEN)) {
                return;
            }
            throw withoutCredential;
        }
        String why = new NodeDirectory(directory).whyOther(found.clusterId(), found.nodeId());
        if (!why.isEmpty()) {
            throw new IOException(
                    "%s is node %d of cluster %s, but %s: start that node, or correct its admin address"
                            .formatted(endpoint.url(), found.nodeId(), found.clusterId(), why));
        }
        verified.add(directory);
    }

    private String answer(HttpRequest request, AdminEndpoint endpoint) throws IOException {
        HttpResponse<String> response = http.send(endpoint, request);
        if (response.statusCode() != OK) {
            throw refused(response);
        }
        return response.body();
    }

    private static Refused refused(HttpResponse<String> response) throws IOException {
        return new Refused(ReportJson.read(response.body(), Problem.class).error());
    }
}
