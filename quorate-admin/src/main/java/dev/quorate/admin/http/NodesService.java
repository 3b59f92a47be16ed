package dev.quorate.admin.http;

import dev.quorate.admin.http.SecurityDocument.Done;
import dev.quorate.node.Membership;
import dev.quorate.node.Membership.Care;
import dev.quorate.types.NodeId;
import io.helidon.http.Status;
import io.helidon.webserver.http.Handler;
import io.helidon.webserver.http.HttpRules;
import io.helidon.webserver.http.HttpService;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The nodes of the cluster over HTTP. [AdminAccess] decides who may use them.
///
/// ```text
/// GET  /v1/nodes
/// POST /v1/nodes/NODE/leave    POST …/stay    POST …/remove {"reason"?, "force"?}
/// POST /v1/nodes/NODE/label {"labels"}
/// POST /v1/nodes/NODE/drain    POST …/undrain
/// ```
public final class NodesService implements HttpService {
    /// Path prefix of the service.
    static final String PATH = "/v1/nodes";

    private static final int REASON_LENGTH_MAX = 200;

    private static final int LABELS_MAX = 16;
    private static final Pattern LABEL = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");
    private static final Pattern VALUE = Pattern.compile("|" + LABEL);

    private final long nodeId;
    private final Membership membership;

    public NodesService(long nodeId, Membership membership) {
        this.nodeId = nodeId;
        this.membership = membership;
    }

    private interface Action {
        Done on(NodeId node, RequestBody body);
    }

    /// Body of a request; all fields are optional.
    record RequestBody(
            @Nullable String reason,
            @Nullable Boolean force,
            @Nullable Map<String, String> labels) {
        static final RequestBody NOTHING = new RequestBody(null, null, null);
    }

    @Override
    public void routing(HttpRules rules) {
        rules.get("/", this::read)
                .post("/{node}/leave", changing(this::leave))
                .post("/{node}/stay", changing(this::stay))
                .post("/{node}/remove", changing(this::remove))
                .post("/{node}/label", changing(this::label))
                .post("/{node}/drain", changing(this::drain))
                .post("/{node}/undrain", changing(this::endDrain));
    }

    private void read(ServerRequest request, ServerResponse response) {
        ChangeHandler.send(response, Status.OK_200, NodesDocument.of(nodeId, membership));
    }

    private Done leave(NodeId node, RequestBody body) {
        membership.leave(node);
        return new Done(
                "Node "
                        + node.value()
                        + " is leaving: it stops when its replicas have moved to other nodes.");
    }

    private Done stay(NodeId node, RequestBody body) {
        membership.stay(node);
        return new Done("Node " + node.value() + " stays in the cluster.");
    }

    private Done remove(NodeId node, RequestBody body) {
        String reason = body.reason() == null ? "removed by an operator" : body.reason();
        if (reason.length() > REASON_LENGTH_MAX) {
            throw new IllegalArgumentException("The reason is too long.");
        }
        boolean forced = Boolean.TRUE.equals(body.force());
        membership.remove(node, reason, forced ? Care.FORCED : Care.SAFE);
        return new Done("Node " + node.value() + " was removed; its replicas will be replaced.");
    }

    private Done label(NodeId node, RequestBody body) {
        Map<String, String> changes = body.labels() == null ? Map.of() : body.labels();
        if (changes.isEmpty()
                || changes.size() > LABELS_MAX
                || !changes.keySet().stream().allMatch(LABEL.asMatchPredicate())
                || !changes.values().stream().allMatch(VALUE.asMatchPredicate())) {
            throw new IllegalArgumentException(
                    "Labels must be like zone=a: letters, digits, and the characters . _ - in"
                            + " between.");
        }
        return new Done(
                "Node " + node.value() + " has the labels " + membership.label(node, changes));
    }

    private Done drain(NodeId node, RequestBody body) {
        membership.drain(node);
        return new Done(
                "Node %d hands over its leaderships and gets none, until `quorate drain %d --end`."
                        .formatted(node.value(), node.value()));
    }

    private Done endDrain(NodeId node, RequestBody body) {
        membership.endDrain(node);
        return new Done("Node " + node.value() + " may lead groups again.");
    }

    private Handler changing(Action action) {
        return new ChangeHandler((request, text) -> {
            long node = Long.parseLong(request.path().pathParameters().get("node"));
            RequestBody body =
                    text.isBlank() ? RequestBody.NOTHING : ReportJson.read(text, RequestBody.class);
            return action.on(new NodeId(node), body);
        });
    }
}
