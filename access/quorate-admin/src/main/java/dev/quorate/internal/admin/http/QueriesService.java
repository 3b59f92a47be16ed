package dev.quorate.internal.admin.http;

import dev.quorate.internal.types.RedactableText;
import dev.quorate.node.QueryStatus;
import dev.quorate.node.Quorate;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The running queries of the cluster over HTTP.
public final class QueriesService implements HttpService {
    private final Quorate node;

    /// The queries in progress on all nodes, the oldest first.
    ///
    /// @param unanswered nodes whose queries are not known
    public record QueriesDocument(List<ListedQuery> queries, List<Long> unanswered) {}

    /// A query in progress.
    ///
    /// @param name of its function or job
    /// @param trace the caller's trace context; empty for none
    public record ListedQuery(
            String id, long coordinator, String name, long millis, int vshards, String trace) {}

    /// Serves the queries of the node's cluster.
    public QueriesService(Quorate node) {
        this.node = node;
    }

    @Override
    public void routing(HttpRules rules) {
        AdminApi.QUERIES.serve(rules, this::list);
        AdminApi.QUERY_CANCEL.serve(rules, (_, body) -> cancel(body.id()));
    }

    private QueriesDocument list() {
        QueryStatus.Listing all = node.queries().running();
        return new QueriesDocument(
                all.queries().stream()
                        .map(one ->
                                new ListedQuery(
                                        HexFormat.of().toHexDigits(one.id()),
                                        one.coordinator().value(),
                                        one.name(),
                                        one.age().toMillis(),
                                        one.vshards(),
                                        RedactableText.mark(one.traceContext())))
                        .toList(),
                all.unanswered().stream().map(NodeId::value).toList());
    }

    private QueriesDocument cancel(@Nullable String id) throws IOException {
        if (id == null || !id.matches("\\p{XDigit}{1,16}")) {
            throw new IOException(
                    "\"id\" must be the hexadecimal id of a query; `quorate queries` lists them.");
        }
        if (!node.queries().cancel(HexFormat.fromHexDigitsToLong(id))) {
            throw new IOException(
                    "No node that has replied runs query " + id + "; it may have ended.");
        }
        return list();
    }
}
