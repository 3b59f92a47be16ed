package dev.quorate.admin.http;

import dev.quorate.admin.http.SecurityDocument.Done;
import dev.quorate.admin.http.SecurityDocument.Problem;
import dev.quorate.admin.metrics.DiskUsage;
import dev.quorate.metadata.ClusterSettings;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Quorate;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.placement.Rebalancer;
import dev.quorate.placement.WhatIf;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import io.helidon.http.Status;
import io.helidon.webserver.http.HttpRules;
import io.helidon.webserver.http.HttpService;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Placement by load, decisions with their causes, and forecasts, over HTTP.
///
/// ```text
/// GET  /v1/placement/plan
/// POST /v1/placement/plan (a plan as read)      POST /v1/placement/automatic {"automatic": true}
/// POST /v1/placement/constraints {"group": 3 or null for all, "conditions": "zone=a"}
/// GET  /v1/placement/decisions
/// GET  /v1/placement/what-if?decommission=NODE  GET /v1/placement/what-if?lose-zone=ZONE
/// ```
public final class PlacementService implements HttpService {
    /// Path prefix of the service.
    static final String PATH = "/v1/placement";

    private final Quorate node;
    private final Path directory;

    /// @param directory the node's
    public PlacementService(Quorate node, Path directory) {
        this.node = node;
        this.directory = directory;
    }

    /// Whether the cluster moves vShards by itself.
    record Mode(boolean automatic) {}

    /// Conditions on the nodes with replicas.
    record Constraints(@Nullable Long group, @Nullable String conditions) {}

    @Override
    public void routing(HttpRules rules) {
        rules.get("/plan", (_, response) -> send(response, PlanDocument.of(node)))
                .get("/decisions", (_, response) -> send(response, DecisionsDocument.of(node)))
                .get("/what-if", this::forecast)
                .post("/plan", new ChangeHandler((_, body) -> apply(body)))
                .post("/constraints", new ChangeHandler((_, body) -> constrain(body)))
                .post("/automatic", new ChangeHandler((_, body) -> change(body)));
    }

    private static void send(ServerResponse response, Object document) {
        ChangeHandler.send(response, Status.OK_200, document);
    }

    private Done apply(String body) throws IOException {
        int vshards = 0;
        for (PlanDocument.Shift shift : ReportJson.read(body, PlanDocument.class).shifts()) {
            node.vshards().carryOut(shift.planned());
            vshards += shift.vshards().size();
        }
        return new Done(
                vshards == 0
                        ? "Nothing moves: the load is small, or even enough."
                        : "%d vShards are moving.".formatted(vshards));
    }

    private Done change(String body) throws IOException {
        boolean automatic = ReportJson.read(body, Mode.class).automatic();
        node.settings().set(ClusterSettings.REBALANCE, automatic ? Rebalancer.AUTO : "manual");
        return new Done(
                automatic
                        ? "The cluster moves vShards by load from now on."
                        : "VShards move only on request from now on.");
    }

    private Done constrain(String body) throws IOException {
        Constraints wanted = ReportJson.read(body, Constraints.class);
        GroupId group = wanted.group() == null ? null : new GroupId(wanted.group());
        String conditions = wanted.conditions() == null ? "" : wanted.conditions();
        node.vshards().constrain(group, conditions);
        String whose = group == null ? "all groups" : "group " + wanted.group();
        if (conditions.isEmpty()) {
            return new Done("There are no constraints for %s any more.".formatted(whose));
        }
        List<String> sentences = new ArrayList<>(node.vshards().constraints().remarks(conditions));
        sentences.addFirst("The replicas of %s go to nodes with %s.".formatted(whose, conditions));
        return new Done(String.join(" ", sentences));
    }

    private void forecast(ServerRequest request, ServerResponse response) {
        String leaver = request.query().first("decommission").orElse("");
        String zone = request.query().first("lose-zone").orElse("");
        List<NodeId> down =
                node.view().nodes().stream()
                        .filter(one -> one.reach() == ClusterView.Reach.DEAD)
                        .map(ClusterView.Node::id)
                        .filter(one -> !leaver.equals(Long.toString(one.value())))
                        .toList();
        try {
            WhatIf.Outcome outcome =
                    leaver.isEmpty()
                            ? node.vshards().withoutZone(zone, down)
                            : node.vshards().withoutNode(new NodeId(Long.parseLong(leaver)), down);
            boolean isHere = outcome.gone().contains(node.view().self());
            send(
                    response,
                    WhatIfDocument.of(
                            outcome,
                            isHere ? DiskUsage.of(directory).replicaBytes() : null,
                            QuorateConfig.load(directory).links().bulkBytesPerSecond()));
        } catch (IllegalArgumentException e) {
            ChangeHandler.send(
                    response, Status.BAD_REQUEST_400, new Problem(String.valueOf(e.getMessage())));
        }
    }
}
