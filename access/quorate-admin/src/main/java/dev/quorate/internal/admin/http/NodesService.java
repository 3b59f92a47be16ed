package dev.quorate.internal.admin.http;

import dev.quorate.internal.admin.http.AdminRequests.NodeLabels;
import dev.quorate.internal.admin.http.AdminRequests.NodeRemoval;
import dev.quorate.internal.admin.http.SecurityDocument.Done;
import dev.quorate.internal.node.config.IdText;
import dev.quorate.node.Membership;
import dev.quorate.node.Membership.Care;
import dev.quorate.types.NodeId;
import java.util.Map;
import java.util.regex.Pattern;

/// The nodes of the cluster over HTTP. [AdminAccess] decides who may use them.
public final class NodesService implements HttpService {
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

    @Override
    public void routing(HttpRules rules) {
        AdminApi.NODES.serve(rules, () -> NodesDocument.of(nodeId, membership));
        AdminApi.NODE_LEAVE.serve(rules, (request, _) -> leave(node(request)));
        AdminApi.NODE_STAY.serve(rules, (request, _) -> stay(node(request)));
        AdminApi.NODE_DRAIN.serve(rules, (request, _) -> drain(node(request)));
        AdminApi.NODE_UNDRAIN.serve(rules, (request, _) -> endDrain(node(request)));
        AdminApi.NODE_REMOVE.serve(rules, (request, body) -> remove(node(request), body));
        AdminApi.NODE_LABEL.serve(rules, (request, body) -> label(node(request), body));
    }

    private Done leave(NodeId node) {
        membership.leave(node);
        return new Done(
                "Node "
                        + node.value()
                        + " is leaving: it stops when its replicas have moved to other nodes.");
    }

    private Done stay(NodeId node) {
        membership.stay(node);
        return new Done("Node " + node.value() + " stays in the cluster.");
    }

    private Done remove(NodeId node, NodeRemoval body) {
        String reason = body.reason() == null ? "removed by an operator" : body.reason();
        if (reason.length() > REASON_LENGTH_MAX) {
            throw new IllegalArgumentException("The reason is too long.");
        }
        boolean forced = Boolean.TRUE.equals(body.force());
        membership.remove(node, reason, forced ? Care.FORCED : Care.SAFE);
        return new Done("Node " + node.value() + " was removed; its replicas will be replaced.");
    }

    private Done label(NodeId node, NodeLabels body) {
        Map<String, String> changes = body.labels() == null ? Map.of() : body.labels();
        if (changes.isEmpty()
                || changes.size() > LABELS_MAX
                || !changes.keySet().stream().allMatch(LABEL.asMatchPredicate())
                || !changes.values().stream()
                        .allMatch(value -> value != null && VALUE.matcher(value).matches())) {
            throw new IllegalArgumentException(
                    "Labels must be like zone=a: letters, digits, and the characters . _ - in"
                            + " between.");
        }
        return new Done(
                "Node " + node.value() + " has the labels " + membership.label(node, changes));
    }

    private Done drain(NodeId node) {
        membership.drain(node);
        return new Done(
                "Node %d hands over its leaderships and gets none, until `quorate drain %d --end`."
                        .formatted(node.value(), node.value()));
    }

    private Done endDrain(NodeId node) {
        membership.endDrain(node);
        return new Done("Node " + node.value() + " may lead groups again.");
    }

    private static NodeId node(ServerRequest request) {
        return new NodeId(IdText.NODE.parse(request.variable("node")));
    }
}
