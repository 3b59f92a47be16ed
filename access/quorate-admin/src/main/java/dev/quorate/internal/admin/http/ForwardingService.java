package dev.quorate.internal.admin.http;

import dev.quorate.internal.admin.http.InMemoryHttp.HttpAnswer;
import dev.quorate.internal.admin.http.InMemoryHttp.HttpCall;
import dev.quorate.internal.node.config.IdText;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Quorate;
import dev.quorate.node.RejectedException;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Sends a request to the node that `?node=` names, or to the one that its route needs (ADR 44).
/// The routes of this node get all other requests.
public final class ForwardingService implements HttpService {
    /// The query parameter that names the node to answer.
    static final String PARAMETER = "node";

    /// The header with the id of the node that has answered in place of the asked one.
    static final String ANSWERED_BY = "X-Quorate-Node";

    private static final Pattern GROUP = Pattern.compile("/v1/groups/[gG]?(\\d{1,18})/.*");
    private static final Duration READ_DEADLINE = Duration.ofSeconds(8);
    private static final Duration CHANGE_DEADLINE = Duration.ofMinutes(2);

    private final Quorate node;
    private final AdminPeers peers;

    public ForwardingService(Quorate node, AdminPeers peers) {
        this.node = node;
        this.peers = peers;
    }

    @Override
    public void routing(HttpRules rules) {
        rules.filter(this::handle);
    }

    private void handle(ServerRequest request, ServerResponse response) {
        AdminRoute<?, ?> route = AdminApi.find(method(request), request.path());
        if (route == null) {
            return;
        }
        if (request.parameter(PARAMETER).isPresent()) {
            toNamedNode(request, response);
        } else {
            toNeededNode(route, request, response);
        }
    }

    private void toNamedNode(ServerRequest request, ServerResponse response) {
        NodeId target = nodeIn(request, PARAMETER);
        if (target == null) {
            response.problem(
                    HttpResponseStatus.BAD_REQUEST, "\"node\" must be a node's id, such as 2.");
        } else if (target.equals(node.view().self())) {
            response.header(ANSWERED_BY, Long.toString(target.value()));
        } else if (node.view().node(target) == null) {
            response.problem(
                    HttpResponseStatus.NOT_FOUND,
                    "There is no node %d; `quorate nodes` lists them.".formatted(target.value()));
        } else if (!peers.isRunning(target)) {
            response.problem(
                    HttpResponseStatus.SERVICE_UNAVAILABLE,
                    "Node %d is down, or has no link to this one.".formatted(target.value()));
        } else {
            forward(target, request, response);
        }
    }

    /// Sends no reply if this node's route is to answer.
    private void toNeededNode(
            AdminRoute<?, ?> route, ServerRequest request, ServerResponse response) {
        NodeId target = null;
        Object document = null;
        if (route.equals(AdminApi.GROUPS)) {
            GroupsDocument other = fromMetadataLeader(AdminApi.GROUPS);
            document = other == null ? null : GroupsDocument.of(node).withLoadOf(other);
        } else if (route.equals(AdminApi.VSHARDS)) {
            VShardsDocument other = fromMetadataLeader(AdminApi.VSHARDS);
            VShardsDocument own = VShardsDocument.of(node.view(), node.internal().load());
            document =
                    other == null
                            ? null
                            : new VShardsDocument(own.epoch(), own.groups(), other.loads());
        } else if (route.equals(AdminApi.PLAN)) {
            document = fromMetadataLeader(AdminApi.PLAN);
        } else if (route.equals(AdminApi.WHAT_IF)) {
            NodeId leaver = ifOther(nodeIn(request, "decommission"));
            document = leaver == null ? null : peers.read(leaver, route.query(request.rawQuery()));
        } else if (route.equals(AdminApi.GROUP_TRANSFER)) {
            Matcher group = GROUP.matcher(request.path());
            target = group.matches() ? leader(new GroupId(Long.parseLong(group.group(1)))) : null;
        } else if (route.equals(AdminApi.BACKUP_CANCEL)) {
            target = backupWriter();
        }
        target = ifOther(target);
        if (target != null) {
            forward(target, request, response);
        } else if (document != null) {
            ChangeHandler.send(response, HttpResponseStatus.OK, document);
        }
    }

    private <R> @Nullable R fromMetadataLeader(AdminRoute<?, R> route) {
        NodeId leader = ifOther(leader(GroupId.METADATA));
        return leader == null ? null : peers.read(leader, route);
    }

    /// A node that is writing a backup, preferably this one.
    private @Nullable NodeId backupWriter() {
        List<NodeId> writers =
                peers.read(peers.members(), AdminApi.BACKUPS).entrySet().stream()
                        .filter(job ->
                                job.getValue().isRunning()
                                        && job.getValue().kind().equals("backup"))
                        .map(Map.Entry::getKey)
                        .toList();
        return writers.isEmpty() || writers.contains(node.view().self())
                ? null
                : writers.getFirst();
    }

    private @Nullable NodeId leader(GroupId id) {
        ClusterView.Group group = node.view().group(id);
        return group == null ? null : group.leader();
    }

    /// The same node if it is another one that runs; otherwise null.
    private @Nullable NodeId ifOther(@Nullable NodeId id) {
        return id == null || id.equals(node.view().self()) || !peers.isRunning(id) ? null : id;
    }

    private void forward(NodeId target, ServerRequest request, ServerResponse response) {
        String body = request.body();
        HttpCall call =
                new HttpCall(
                        method(request),
                        request.rawPath() + "?" + request.rawQuery(),
                        request.headers().contains(AdminRoutes.ACTION_HEADER),
                        body);
        boolean isRead = call.method().equals("GET");
        HttpAnswer answer;
        try {
            answer = peers.call(target, call, isRead ? READ_DEADLINE : CHANGE_DEADLINE);
            response.header(ANSWERED_BY, Long.toString(target.value()));
        } catch (RejectedException e) {
            answer =
                    HttpAnswer.problem(
                            isRead
                                    ? HttpResponseStatus.SERVICE_UNAVAILABLE
                                    : HttpResponseStatus.GATEWAY_TIMEOUT,
                            "Node %d has not replied over its link%s: %s"
                                    .formatted(
                                            target.value(),
                                            isRead ? "" : ", so the result is unknown",
                                            e.getMessage()));
        }
        response.status(HttpResponseStatus.valueOf(answer.status()))
                .header("Content-Type", answer.contentType())
                .header("Cache-Control", "no-store")
                .send(answer.body());
    }

    private static String method(ServerRequest request) {
        String method = request.method();
        return method.equals("HEAD") ? "GET" : method;
    }

    private static @Nullable NodeId nodeIn(ServerRequest request, String parameter) {
        String id = request.parameter(parameter).orElse("");
        try {
            return id.isEmpty() ? null : new NodeId(IdText.NODE.parse(id));
        } catch (IllegalArgumentException _) {
            return null;
        }
    }
}
