package dev.quorate.internal.admin.http;

import dev.quorate.internal.admin.http.AdminRequests.CaSource;
import dev.quorate.internal.admin.http.AdminRequests.KeyRevocation;
import dev.quorate.internal.admin.http.AdminRequests.NoFields;
import dev.quorate.internal.admin.http.AdminRequests.TokenRevocation;
import dev.quorate.internal.admin.http.AdminRequests.TokenValidity;
import dev.quorate.internal.admin.http.SecurityDocument.Done;
import dev.quorate.internal.admin.http.SecurityDocument.NewToken;
import dev.quorate.internal.admin.http.SecurityDocument.Problem;
import dev.quorate.internal.node.identity.ClusterSecurity;
import dev.quorate.metadata.MetadataEntry.DenyNode;
import dev.quorate.transport.JoinToken;
import dev.quorate.types.NodeId;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// Certificates and join tokens over HTTP. [AdminAccess] decides who may use it.
public final class SecurityService implements HttpService {
    private final long nodeId;
    private final @Nullable ClusterSecurity security;

    /// @param security null on a node without links, which has no certificates
    public SecurityService(long nodeId, @Nullable ClusterSecurity security) {
        this.nodeId = nodeId;
        this.security = security;
    }

    private interface Action<Q, R> {
        R on(ClusterSecurity security, Q body) throws IOException;
    }

    @Override
    public void routing(HttpRules rules) {
        AdminApi.SECURITY.handle(rules, this::read);
        serve(rules, AdminApi.CERTIFICATE_RENEW, (on, _) -> new Done("Renewed: " + on.renew()));
        serve(rules, AdminApi.KEY_ROTATE, (on, _) -> rotateKey(on));
        serve(rules, AdminApi.CA_STAGE, SecurityService::stage);
        serve(rules, AdminApi.CA_FINALIZE, SecurityService::finish);
        serve(rules, AdminApi.CA_ABANDON, SecurityService::abandon);
        serve(rules, AdminApi.KEY_REVOKE, SecurityService::revoke);
        serve(rules, AdminApi.TOKEN_CREATE, SecurityService::createToken);
        serve(rules, AdminApi.TOKEN_REVOKE, SecurityService::revokeToken);
    }

    private static Done rotateKey(ClusterSecurity security) {
        NodeId node = security.rotateKey().name().node();
        return new Done(
                "Node %d has the new key %s; the old one is no longer accepted."
                        .formatted(node.value(), security.report().certificate().spkiSha256()));
    }

    private void read(ServerRequest request, ServerResponse response) {
        ClusterSecurity present = security;
        if (present == null) {
            unavailable(response);
        } else {
            SecurityDocument document =
                    SecurityDocument.of(nodeId, present.report(), present.tokens());
            ChangeHandler.send(response, HttpResponseStatus.OK, document);
        }
    }

    private <Q, R> void serve(HttpRules rules, AdminRoute<Q, R> route, Action<Q, R> action) {
        ClusterSecurity present = security;
        if (present == null) {
            route.handle(rules, (_, response) -> unavailable(response));
        } else {
            route.serve(rules, (_, body) -> action.on(present, body));
        }
    }

    private static Done stage(ClusterSecurity security, CaSource body) throws IOException {
        try {
            String directory = body.directory();
            Path brought = directory == null ? null : Path.of(directory);
            byte[] hash = security.stageAuthority(brought).toByteArray();
            return new Done("Staged authority " + HexFormat.of().formatHex(hash) + ".");
        } catch (InvalidPathException e) {
            throw new IOException("Invalid path: " + e.getMessage(), e);
        }
    }

    private static Done finish(ClusterSecurity security, NoFields body) {
        security.finalizeAuthority();
        return new Done("The staged authority has replaced the old one.");
    }

    private static Done abandon(ClusterSecurity security, NoFields body) {
        security.abandonAuthority();
        return new Done("The change was cancelled; nodes return to the old authority.");
    }

    private static Done revoke(ClusterSecurity security, KeyRevocation body) throws IOException {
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

    private static NewToken createToken(ClusterSecurity security, TokenValidity body) {
        long seconds = body.seconds() == null ? 3600 : body.seconds();
        JoinToken made = security.createToken(Duration.ofSeconds(seconds));
        return new NewToken(
                HexFormat.of().formatHex(made.hash().toByteArray()),
                made.expiry().toString(),
                made.text());
    }

    private static Done revokeToken(ClusterSecurity security, TokenRevocation body) {
        String id = body.id() == null ? "" : body.id();
        security.revokeToken(id);
        return new Done("The join token " + id + " was revoked.");
    }

    private static void unavailable(ServerResponse response) {
        ChangeHandler.send(
                response,
                HttpResponseStatus.NOT_FOUND,
                new Problem("This node has no links and therefore no certificates."));
    }
}
