package dev.quorate.internal.admin.http;

import dev.quorate.internal.admin.http.AdminRequests.RepairSelection;
import dev.quorate.node.Quorate;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The comparison of replicas over HTTP.
public final class ChecksService implements HttpService {
    private final Quorate node;

    /// Serves the checks of the node's cluster.
    public ChecksService(Quorate node) {
        this.node = node;
    }

    @Override
    public void routing(HttpRules rules) {
        AdminApi.CHECKS.serve(rules, this::document);
        AdminApi.CHECK_START.serve(rules, (_, body) -> start(ids(body.groups())));
        AdminApi.CHECK_REPAIR.serve(rules, (_, body) -> repair(body));
    }

    private ChecksDocument start(List<GroupId> groups) {
        if (groups.isEmpty()) {
            node.checks().requestAll();
        } else {
            node.checks().request(groups);
        }
        return document();
    }

    private ChecksDocument repair(RepairSelection selection) throws IOException {
        Long from = selection.from();
        if (from == null || ids(selection.groups()).isEmpty()) {
            throw new IOException(
                    "A repair needs \"groups\", and in \"from\" the node whose replicas are"
                            + " right.");
        }
        node.checks().repair(ids(selection.groups()), new NodeId(from));
        return document();
    }

    private ChecksDocument document() {
        return ChecksDocument.of(node.checks().overview(), node.view());
    }

    private static List<GroupId> ids(@Nullable List<Long> groups) throws IOException {
        if (groups == null) {
            return List.of();
        }
        if (groups.stream().anyMatch(Objects::isNull)) {
            throw new IOException("\"groups\" must be a list of numbers.");
        }
        return groups.stream().map(GroupId::new).toList();
    }
}
