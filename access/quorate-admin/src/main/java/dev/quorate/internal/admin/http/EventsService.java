package dev.quorate.internal.admin.http;

import dev.quorate.internal.admin.events.ClusterEvent;
import dev.quorate.internal.admin.events.EventRecorder;
import dev.quorate.types.NodeId;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/// Serves the events of this node, and those of the cluster.
///
/// @param self the id of this node
/// @param own the latest events of this node, up to a number
public record EventsService(long self, IntFunction<List<ClusterEvent>> own, AdminPeers peers)
        implements HttpService {
    private static final int LIMIT_DEFAULT = 200;

    /// The document at `/v1/events`.
    ///
    /// @param events oldest first
    /// @param unanswered nodes whose events are missing
    public record EventsDocument(List<ClusterEvent> events, List<Long> unanswered) {}

    @Override
    public void routing(HttpRules rules) {
        AdminApi.EVENTS.handle(rules, limited(this::ofCluster));
        AdminApi.OWN_EVENTS.handle(
                rules, limited(limit -> new EventsDocument(own.apply(limit), List.of())));
    }

    private static HttpRules.RouteHandler limited(IntFunction<EventsDocument> document) {
        return (request, response) -> {
            String text = request.parameter("limit").orElse(Integer.toString(LIMIT_DEFAULT));
            int limit = text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : 0;
            if (limit < 1 || limit > EventRecorder.KEPT) {
                response.problem(
                        HttpResponseStatus.BAD_REQUEST,
                        "\"limit\" must be a number from 1 to " + EventRecorder.KEPT + ".");
            } else {
                ChangeHandler.send(response, HttpResponseStatus.OK, document.apply(limit));
            }
        };
    }

    private EventsDocument ofCluster(int limit) {
        List<NodeId> others = peers.members().stream().filter(id -> id.value() != self).toList();
        Map<NodeId, EventsDocument> answers =
                peers.read(others, AdminApi.OWN_EVENTS.query("limit=" + limit));
        List<ClusterEvent> all =
                ClusterEvent.merged(
                        Stream.concat(
                                own.apply(limit).stream(),
                                answers.values().stream().flatMap(one -> one.events().stream())));
        return new EventsDocument(
                all.subList(Math.max(0, all.size() - limit), all.size()),
                others.stream().filter(id -> !answers.containsKey(id)).map(NodeId::value).toList());
    }
}
