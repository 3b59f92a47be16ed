package dev.quorate.admin.http;

import dev.quorate.admin.http.SecurityDocument.Done;
import dev.quorate.admin.http.SecurityDocument.NewToken;
import dev.quorate.admin.http.SecurityDocument.Problem;
import dev.quorate.metadata.MetadataEntry.DenyNode;
import dev.quorate.node.identity.ClusterSecurity;
import dev.quorate.transport.JoinToken;
import dev.quorate.types.NodeId;
import io.helidon.http.Status;
import io.helidon.webserver.http.Handler;
import io.helidon.webserver.http.HttpRules;
import io.helidon.webserver.http.HttpService;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// Certificates and join tokens over HTTP. [AdminAccess] decides who may use it.
///
/// ```text
/// GET  /v1/security
/// POST /v1/security/renew
/// POST /v1/security/ca/stage {"directory"?}   POST …/ca/finalize   POST …/ca/abandon
/// POST /v1/security/revoke {"node", "reason", "force"?}
/// POST /v1/security/tokens {"seconds"}        POST …/tokens/revoke {"id"}
/// ```
public final class SecurityService implements HttpService {
    /// Path prefix of the service.
    static final String PATH = "/v1/security";

    private final long nodeId;
    private final @Nullable ClusterSecurity security;

    /// @param security null on a node without links, which has no certificates
    public SecurityService(long nodeId, @Nullable ClusterSecurity security) {
        this.nodeId = nodeId;
        this.security = security;
    }

    private interface Action {
        Object on(ClusterSecurity security, SecurityBody body) throws IOException;
    }

    /// Body of a request; all fields are optional.
    record SecurityBody(
            @Nullable String directory,
            @Nullable Long node,
            @Nullable String reason,
            @Nullable Long seconds,
            @Nullable String id,
            @Nullable Boolean force) {
        static final SecurityBody NOTHING = new SecurityBody(null, null, null, null, null, null);
    }

    @Override
    public void routing(HttpRules rules) {
        rules.get("/", this::read)
                .post("/renew", changing((on, _) -> new Done("Renewed: " + on.renew())))
                .post("/ca/stage", changing(SecurityService::stage))
                .post("/ca/finalize", changing(SecurityService::finish))
                .post("/ca/abandon", changing(SecurityService::abandon))
                .post("/revoke", changing(SecurityService::revoke))
                .post("/tokens", changing(SecurityService::createToken))
                .post("/tokens/revoke", changing(SecurityService::revokeToken));
    }

    private void read(ServerRequest request, ServerResponse response) {
        ClusterSecurity present = security;
        if (present == null) {
            unavailable(response);
        } else {
            SecurityDocument document =
                    SecurityDocument.of(nodeId, present.report(), present.tokens());
            ChangeHandler.send(response, Status.OK_200, document);
        }
    }

    private Handler changing(Action action) {
        return (request, response) -> {
            ClusterSecurity present = security;
            if (present == null) {
                unavailable(response);
            } else {
                new ChangeHandler((_, body) -> action.on(present, parsed(body)))
                        .handle(request, response);
            }
        };
    }

    private static SecurityBody parsed(String body) throws IOException {
        return body.isBlank() ? SecurityBody.NOTHING : ReportJson.read(body, SecurityBody.class);
    }

    private static Object stage(ClusterSecurity security, SecurityBody body) throws IOException {
        try {
            String directory = body.directory();
            Path brought = directory == null ? null : Path.of(directory);
            byte[] hash = security.stageAuthority(brought).toByteArray();
            return new Done("Staged authority " + HexFormat.of().formatHex(hash) + ".");
        } catch (InvalidPathException e) {
            throw new IOException("Invalid path: " + e.getMessage(), e);
        }
    }

    private static Object finish(ClusterSecurity security, SecurityBody body) {
        security.finalizeAuthority();
        return new Done("The staged authority has replaced the old one.");
    }

    private static Object abandon(ClusterSecurity security, SecurityBody body) {
        security.abandonAuthority();
        return new Done("The change was cancelled; nodes return to the old authority.");
    }

    private static Object revoke(ClusterSecurity security, SecurityBody body) throws IOException {
        Long node = body.node();
        if (node == null || node < 1) {
            throw new IOException(
                    "The field \"node\" is missing, for example: {\"node\": 3, \"reason\":"
                            + " \"stolen\"}.");
        }
        String reason = body.reason() == null ? "" : body.reason();
        boolean forced = Boolean.TRUE.equals(body.force());
        security.revoke(
                new NodeId(node), reason, forced ? DenyNode.Care.FORCED : DenyNode.Care.SAFE);
        return new Done("The key of node " + node + " was revoked.");
    }

    private static Object createToken(ClusterSecurity security, SecurityBody body) {
        long seconds = body.seconds() == null ? 3600 : body.seconds();
        JoinToken made = security.createToken(Duration.ofSeconds(seconds));
        return new NewToken(
                HexFormat.of().formatHex(made.hash().toByteArray()),
                made.expiry().toString(),
                made.text());
    }

    private static Object revokeToken(ClusterSecurity security, SecurityBody body) {
        String id = body.id() == null ? "" : body.id();
        security.revokeToken(id);
        return new Done("The join token " + id + " was revoked.");
    }

    private static void unavailable(ServerResponse response) {
        ChangeHandler.send(
                response,
                Status.NOT_FOUND_404,
                new Problem("This node has no links and therefore no certificates."));
    }
}
