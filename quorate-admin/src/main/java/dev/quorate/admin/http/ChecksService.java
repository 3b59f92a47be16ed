package dev.quorate.admin.http;

import dev.quorate.node.Quorate;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import io.helidon.http.Status;
import io.helidon.webserver.http.HttpRules;
import io.helidon.webserver.http.HttpService;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The comparison of replicas over HTTP: `GET /v1/checks`, `POST /v1/checks/start {"groups": [1]}`
/// and `POST /v1/checks/repair {"groups": [1], "from": 2}`. All reply with a [ChecksDocument].
public final class ChecksService implements HttpService {
    /// Path prefix of the service.
    static final String PATH = "/v1/checks";

    private final Quorate node;

    /// Serves the checks of the node's cluster.
    public ChecksService(Quorate node) {
        this.node = node;
    }

    /// Body of a request.
    record Selection(@Nullable List<@Nullable Long> groups, @Nullable Long from) {
        static Selection in(String body) throws IOException {
            return ReportJson.read(body.isBlank() ? "{}" : body, Selection.class);
        }

        List<GroupId> ids() throws IOException {
            List<GroupId> ids = new ArrayList<>();
            if (groups != null) {
                for (Long group : groups) {
                    if (group == null) {
                        throw new IOException("\"groups\" must be a list of numbers.");
                    }
                    ids.add(new GroupId(group));
                }
            }
            return ids;
        }
    }

    @Override
    public void routing(HttpRules rules) {
        rules.get("/", (_, response) -> ChangeHandler.send(response, Status.OK_200, document()))
                .post("/start", new ChangeHandler((_, body) -> start(Selection.in(body).ids())))
                .post("/repair", new ChangeHandler((_, body) -> repair(Selection.in(body))));
    }

    private ChecksDocument start(List<GroupId> groups) {
        if (groups.isEmpty()) {
            node.checks().requestAll();
        } else {
            node.checks().request(groups);
        }
        return document();
    }

    private ChecksDocument repair(Selection selection) throws IOException {
        Long from = selection.from();
        if (from == null || selection.ids().isEmpty()) {
            throw new IOException(
                    "A repair needs \"groups\", and in \"from\" the node whose replicas are"
                            + " right.");
        }
        node.checks().repair(selection.ids(), new NodeId(from));
        return document();
    }

    private ChecksDocument document() {
        return ChecksDocument.of(node.checks().overview(), node.view());
    }
}
