package dev.quorate.admin.http;

import dev.quorate.admin.http.AdminRoute.Trait;
import dev.quorate.admin.http.SecurityDocument.Problem;
import io.helidon.common.socket.PeerInfo;
import io.helidon.http.HeaderNames;
import io.helidon.http.Method;
import io.helidon.http.Status;
import io.helidon.webserver.http.Filter;
import io.helidon.webserver.http.FilterChain;
import io.helidon.webserver.http.RoutingRequest;
import io.helidon.webserver.http.RoutingResponse;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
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
/// for it.
public final class AdminAccess implements Filter {
    /// Name of the log of changes.
    public static final String AUDIT = "quorate.audit";

    private static final Logger LOG = LoggerFactory.getLogger(AUDIT);

    /// Hosts that no other site can point at this machine: addresses, and `localhost`.
    private static final Pattern OWN_HOST =
            Pattern.compile("(?i)|[0-9.]+|\\[[0-9a-f:.]+(%.+)?]|(.+\\.)?localhost\\.?");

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

    /// The same, without exceptions for this machine: a proxy on it may pass on requests of others.
    AdminAccess forOthers() {
        return new AdminAccess(token, users, (_, _) -> false, "", audit);
    }

    /// The same for a listener whose configured address has this host.
    AdminAccess named(String host) {
        return new AdminAccess(token, users, isLocal, host, audit);
    }

    @Override
    public void filter(FilterChain chain, RoutingRequest request, RoutingResponse response) {
        Method method = request.prologue().method();
        String path = request.path().path();
        String shownPath = shownPath(request);
        boolean isGet = method.equals(Method.GET) || method.equals(Method.HEAD);
        AdminRoute<?, ?> route = AdminApi.find(isGet ? "GET" : method.text(), path);
        // without a route: a file of the console, or status 404
        AdminRole otherwise = isGet ? AdminRole.VIEWER : AdminRole.ADMIN;
        AdminRole needed = route == null ? otherwise : route.role();
        List<Trait> traits = route == null ? List.of() : route.traits();
        boolean isReading = needed == AdminRole.VIEWER;
        // without a credential, other hosts must not cause traffic on the links
        boolean isForwarded = request.query().contains(ForwardingService.PARAMETER);
        if (isReading && ((traits.contains(Trait.OPEN) && !isForwarded) || isLocal(request))) {
            chain.proceed();
            return;
        }
        String shown = AdminToken.in(request.headers().value(HeaderNames.AUTHORIZATION).orElse(""));
        boolean hasCredential = !shown.isEmpty() || request.remotePeer().tlsPrincipal().isPresent();
        // the node's own token works without group 0, so that operators can diagnose its loss
        boolean isUnconfirmed = hasCredential && !token.isSecret(shown) && !users.confirm();
        AdminUsers.User user = isUnconfirmed ? null : user(request, shown);
        boolean isAllowed =
                (user != null && user.role().includes(needed))
                        || (isLocal(request) && traits.contains(Trait.OPEN_LOCALLY));
        if (!isAllowed && isUnconfirmed) {
            send(
                    response,
                    Status.SERVICE_UNAVAILABLE_503,
                    "This node cannot confirm its users, because group 0 does not reply. Ask"
                            + " another node, or use this node's own token (file admin.token).");
        } else if (!isAllowed) {
            refuse(request, response, user, needed);
        } else if (isReading) {
            chain.proceed();
            return;
        } else if (isFromOtherPage(request)) {
            send(response, Status.FORBIDDEN_403, "A page of another site has sent this request.");
        } else {
            chain.proceed();
        }
        String what = hostAddress(request.remotePeer().address()) + ": " + method + " " + shownPath;
        if (user != null || isAllowed) {
            String body =
                    request.context().get(AuditLog.Body.class).map(AuditLog.Body::json).orElse("");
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
    private static String shownPath(RoutingRequest request) {
        String node = request.query().first(ForwardingService.PARAMETER).orElse("");
        return request.path().rawPath() + (node.matches("[nN]?\\d{1,18}") ? "?node=" + node : "");
    }

    /// The user whose credential the request has; null without one.
    private AdminUsers.@Nullable User user(RoutingRequest request, String shown) {
        if (token.isSecret(shown)) {
            return new AdminUsers.User("admin.token", AdminRole.ADMIN, "token");
        }
        AdminUsers.User withToken = shown.isEmpty() ? null : users.withToken(shown);
        return withToken == null
                ? request.remotePeer().tlsPrincipal().map(users::withCertificate).orElse(null)
                : withToken;
    }

    /// Browsers add passwords and certificates to requests of other sites' pages, too.
    private static boolean isFromOtherPage(RoutingRequest request) {
        String origin = request.headers().value(HeaderNames.ORIGIN).orElse("");
        String host = request.headers().value(HeaderNames.HOST).orElse("");
        return !origin.isEmpty() && !origin.endsWith("://" + host);
    }

    /// A browser on this machine also sends the requests of a site whose name resolves to this
    /// machine (DNS rebinding). Their `Host` header has that name.
    private boolean isLocal(RoutingRequest request) {
        String host =
                request.headers().value(HeaderNames.HOST).orElse("").replaceFirst(":\\d*$", "");
        PeerInfo remote = request.remotePeer();
        return (OWN_HOST.matcher(host).matches() || host.equalsIgnoreCase(listenHost))
                && isLocal.test(remote.address(), request.localPeer().address());
    }

    private static void refuse(
            RoutingRequest request,
            RoutingResponse response,
            AdminUsers.@Nullable User user,
            AdminRole needed) {
        if (user != null) {
            send(
                    response,
                    Status.FORBIDDEN_403,
                    "The user %s is %s; this request needs the role %s."
                            .formatted(user.name(), user.role().text(), needed.text()));
            return;
        }
        // the console asks for a token itself; Basic would open the browser's dialog
        boolean isScript = request.headers().contains(HeaderNames.create("X-Requested-With"));
        // one header for each scheme, because Chromium ignores a header with two
        response.header(
                HeaderNames.WWW_AUTHENTICATE,
                isScript
                        ? new String[] {"Bearer"}
                        : new String[] {"Basic realm=\"Quorate\"", "Bearer"});
        send(
                response,
                Status.UNAUTHORIZED_401,
                "This request needs the node's admin token (file admin.token), or that of a user"
                        + " with the role "
                        + needed.text()
                        + ". Commands take it from QUORATE_ADMIN_TOKEN.");
    }

    private static void send(RoutingResponse response, Status status, String sentence) {
        response.status(status)
                .header(HeaderNames.CONTENT_TYPE, "application/json")
                .send(ReportJson.write(new Problem(sentence)));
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
