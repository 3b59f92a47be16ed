package dev.quorate.internal.admin.http;

import dev.quorate.internal.admin.http.AdminRoute.Trait;
import dev.quorate.internal.types.RedactableText;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.Principal;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides which requests are allowed, and logs all changes with their users.
///
/// Health checks and metrics need no credential. Requests from this machine may read, and transfer
/// leadership, without one. All others need the node's [AdminToken] or a user with the [AdminRole]
/// for it. Below the role operator, replies lack the parts that [RedactableText] has marked.
public final class AdminAccess {
    /// Name of the log of changes.
    public static final String AUDIT = "quorate.audit";

    /// The query parameter that hides users' data from any role.
    public static final String REDACT = "redact";

    private static final Logger LOG = LoggerFactory.getLogger(AUDIT);

    /// Hosts that no other site can point at this machine: addresses, and `localhost`.
    private static final Pattern OWN_HOST =
            Pattern.compile("(?i)|[0-9.]+|\\[[0-9a-f:.]+(%.+)?]|(.+\\.)?localhost\\.?");

    /// Headers that proxies add.
    private static final Pattern PROXY_HEADER =
            Pattern.compile(
                    "(?i)via|.*forwarded.*|.*(real|client|connecting|originating)-?ip|x-(original|envoy)-.*");

    private final AuditLog audit;
    private final String listenHost;
    private final AdminToken token;
    private final AdminUsers users;
    private final BiPredicate<SocketAddress, SocketAddress> isLocal;

    /// @param token the node's own, which allows everything
    public AdminAccess(AdminToken token, AdminUsers users) {
        this(token, users, AdminAccess::isLocal);
    }

    /// @param isLocal whether a connection between two addresses is from this machine
    AdminAccess(
            AdminToken token, AdminUsers users, BiPredicate<SocketAddress, SocketAddress> isLocal) {
        this(token, users, isLocal, "", new AuditLog(LOG::info, System::nanoTime));
    }

    /// @param listenHost the host in the listener's configured address
    AdminAccess(
            AdminToken token,
            AdminUsers users,
            BiPredicate<SocketAddress, SocketAddress> isLocal,
            String listenHost,
            AuditLog audit) {
        this.audit = audit;
        this.listenHost = listenHost;
        this.token = token;
        this.users = users;
        this.isLocal = isLocal;
    }

    /// These rules without exceptions for this machine: a proxy on it may pass on requests of
    /// others.
    public AdminAccess forOthers() {
        return new AdminAccess(token, users, (_, _) -> false, "", audit);
    }

    /// These rules for a listener whose configured address has this host.
    AdminAccess named(String host) {
        return new AdminAccess(token, users, isLocal, host, audit);
    }

    /// The client of a connection.
    ///
    /// @param subject of its verified certificate; null without one
    record HttpPeer(SocketAddress remote, SocketAddress local, @Nullable Principal subject) {}

    /// Runs the route of a request if that is allowed. The request is complete, so a client cannot
    /// keep a revoked right by delaying the body.
    void handle(HttpRules rules, HttpPeer peer, ServerRequest request, ServerResponse response) {
        AdminRoute<?, ?> route =
                AdminApi.find(isGet(request) ? "GET" : request.method(), request.path());
        runIfAllowed(rules, route, peer, request, response);
        // other routes need an operator, and may return stored values, which must stay as they are
        if (route != null && (route.role() == AdminRole.VIEWER || route.has(Trait.OPEN_LOCALLY))) {
            String body = new String(response.body(), StandardCharsets.UTF_8);
            if (RedactableText.isMarked(body)) {
                response.send(
                        showsData(peer, request)
                                ? RedactableText.showIn(body)
                                : RedactableText.hideIn(body));
            }
        }
    }

    /// An operator reads keys and error texts in the logs, too.
    private boolean showsData(HttpPeer peer, ServerRequest request) {
        String shown = AdminToken.in(request.headers().get("Authorization", ""));
        boolean hasCredential = !shown.isEmpty() || peer.subject() != null;
        AdminUsers.User user =
                token.isSecret(shown) || (hasCredential && users.confirm())
                        ? user(peer.subject(), shown)
                        : null;
        return user != null
                && user.role().includes(AdminRole.OPERATOR)
                && request.parameter(REDACT).isEmpty();
    }

    private static boolean isGet(ServerRequest request) {
        return request.method().equals("GET") || request.method().equals("HEAD");
    }

    private static AdminRole neededRole(@Nullable AdminRoute<?, ?> route, ServerRequest request) {
        if (route == null) {
            // a file of the console, or status 404
            return isGet(request) ? AdminRole.VIEWER : AdminRole.ADMIN;
        }
        // the reply would confirm a guessed name
        boolean asksForName =
                route.equals(AdminApi.LOCKS) && !request.parameter("name").orElse("").isEmpty();
        return asksForName ? AdminRole.OPERATOR : route.role();
    }

    private void runIfAllowed(
            HttpRules rules,
            @Nullable AdminRoute<?, ?> route,
            HttpPeer peer,
            ServerRequest request,
            ServerResponse response) {
        AdminRole needed = neededRole(route, request);
        List<Trait> traits = route == null ? List.of() : route.traits();
        boolean isReading = needed == AdminRole.VIEWER;
        // without a credential, other hosts must not cause traffic on the links
        boolean isForwarded = request.parameter(ForwardingService.PARAMETER).isPresent();
        if (isReading
                && ((traits.contains(Trait.OPEN) && !isForwarded) || isLocal(peer, request))) {
            rules.handle(request, response);
            return;
        }
        String shown = AdminToken.in(request.headers().get("Authorization", ""));
        boolean hasCredential = !shown.isEmpty() || peer.subject() != null;
        // the node's own token works without group 0, so that operators can diagnose its loss
        boolean isUnconfirmed = hasCredential && !token.isSecret(shown) && !users.confirm();
        AdminUsers.User user = isUnconfirmed ? null : user(peer.subject(), shown);
        boolean isAllowed =
                (user != null && user.role().includes(needed))
                        || (isLocal(peer, request) && traits.contains(Trait.OPEN_LOCALLY));
        if (!isAllowed && isUnconfirmed) {
            response.problem(
                    HttpResponseStatus.SERVICE_UNAVAILABLE,
                    "This node cannot confirm its users, because group 0 does not reply. Ask"
                            + " another node, or use this node's own token (file admin.token).");
        } else if (!isAllowed) {
            refuse(request, response, user, needed);
        } else if (isReading) {
            rules.handle(request, response);
            return;
        } else if (isFromOtherPage(request)) {
            response.problem(
                    HttpResponseStatus.FORBIDDEN, "A page of another site has sent this request.");
        } else {
            rules.handle(request.sentBy(user == null ? "local user" : user.name()), response);
        }
        String what =
                hostAddress(peer.remote()) + ": " + request.method() + " " + shownPath(request);
        if (user != null || isAllowed) {
            String body = isGet(request) || traits.contains(Trait.HAS_DATA) ? "" : request.body();
            audit.known(
                    user == null ? "local user" : user.name(),
                    what,
                    response.status().code(),
                    body);
        } else if (hasCredential || !isReading) {
            audit.unknown(what, response.status().code());
        }
    }

    /// The path for the audit log, with the node that was to answer.
    private static String shownPath(ServerRequest request) {
        String node = request.parameter(ForwardingService.PARAMETER).orElse("");
        return request.rawPath() + (node.matches("[nN]?\\d{1,18}") ? "?node=" + node : "");
    }

    /// The user whose credential the request has; null without one.
    private AdminUsers.@Nullable User user(@Nullable Principal subject, String shown) {
        if (token.isSecret(shown)) {
            return new AdminUsers.User("admin.token", AdminRole.ADMIN, "token");
        }
        AdminUsers.User withToken = shown.isEmpty() ? null : users.withToken(shown);
        return withToken == null && subject != null ? users.withCertificate(subject) : withToken;
    }

    /// Browsers add passwords and certificates to requests of other sites' pages, too.
    private static boolean isFromOtherPage(ServerRequest request) {
        String origin = request.headers().get("Origin", "");
        String host = request.headers().get("Host", "");
        return !origin.isEmpty() && !origin.endsWith("://" + host);
    }

    /// A browser on this machine also sends the requests of a site whose name resolves to this
    /// machine (DNS rebinding). Their `Host` header has that name. A proxy on this machine sends
    /// the requests of other hosts.
    private boolean isLocal(HttpPeer peer, ServerRequest request) {
        String host = request.headers().get("Host", "").replaceFirst(":\\d*$", "");
        return (OWN_HOST.matcher(host).matches() || host.equalsIgnoreCase(listenHost))
                && request.headers().names().stream().noneMatch(PROXY_HEADER.asMatchPredicate())
                && isLocal.test(peer.remote(), peer.local());
    }

    private static void refuse(
            ServerRequest request,
            ServerResponse response,
            AdminUsers.@Nullable User user,
            AdminRole needed) {
        if (user != null) {
            response.problem(
                    HttpResponseStatus.FORBIDDEN,
                    "The user %s is %s; this request needs the role %s."
                            .formatted(user.name(), user.role().text(), needed.text()));
            return;
        }
        // the console asks for a token itself; Basic would open the browser's dialog
        boolean isScript = request.headers().contains("X-Requested-With");
        // one header for each scheme, because Chromium ignores a header with two
        response.header(
                "WWW-Authenticate",
                isScript
                        ? new String[] {"Bearer"}
                        : new String[] {"Basic realm=\"Quorate\"", "Bearer"});
        response.problem(
                HttpResponseStatus.UNAUTHORIZED,
                "This request needs the node's admin token (file admin.token), or that of a user"
                        + " with the role "
                        + needed.text()
                        + ". Commands take it from QUORATE_ADMIN_TOKEN.");
    }

    /// Whether both ends of a connection are on this machine.
    static boolean isLocal(SocketAddress remote, SocketAddress local) {
        InetAddress from = address(remote);
        return from != null && (from.isLoopbackAddress() || from.equals(address(local)));
    }

    /// Without a look-up of the host's name.
    private static String hostAddress(SocketAddress socket) {
        InetAddress address = address(socket);
        return address == null ? socket.toString() : address.getHostAddress();
    }

    private static @Nullable InetAddress address(SocketAddress socket) {
        return socket instanceof InetSocketAddress internet ? internet.getAddress() : null;
    }
}
