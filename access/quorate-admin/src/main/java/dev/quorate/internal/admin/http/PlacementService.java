package dev.quorate.internal.admin.http;

import dev.quorate.internal.admin.http.AdminRequests.GroupConditions;
import dev.quorate.internal.admin.http.AdminRequests.PlanShifts;
import dev.quorate.internal.admin.http.SecurityDocument.Done;
import dev.quorate.internal.admin.http.SecurityDocument.Problem;
import dev.quorate.internal.admin.metrics.DiskUsage;
import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.node.config.IdText;
import dev.quorate.internal.placement.Rebalancer;
import dev.quorate.internal.placement.WhatIf;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Quorate;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Placement by load, decisions with their causes, and forecasts, over HTTP.
public final class PlacementService implements HttpService {
    private final Quorate node;
    private final Path directory;

    /// @param directory the node's
    public PlacementService(Quorate node, Path directory) {
        this.node = node;
        this.directory = directory;
    }

    @Override
    public void routing(HttpRules rules) {
        AdminApi.PLAN.serve(rules, () -> PlanDocument.of(node));
        AdminApi.DECISIONS.serve(rules, () -> DecisionsDocument.of(node));
        AdminApi.WHAT_IF.handle(rules, this::forecast);
        AdminApi.PLAN_APPLY.serve(rules, (_, body) -> apply(body));
        AdminApi.CONSTRAIN.serve(rules, (_, body) -> constrain(body));
        AdminApi.PREFER_LEADERS.serve(rules, (_, body) -> preferLeaders(body.text()));
        AdminApi.REPLICAS.serve(rules, (_, body) -> replicate(body.replicas()));
        AdminApi.LAYOUT.serve(rules, (_, body) -> changeLayout(body.compact()));
        AdminApi.REBALANCE_MODE.serve(rules, (_, body) -> change(body.automatic()));
    }

    private Done changeLayout(boolean isCompact) {
        if (isCompact) {
            node.vshards().compact(node.internal().load());
        } else {
            node.vshards().spread();
        }
        return new Done(
                "The layout is %s, and %d vShards are moving. `quorate groups` shows the progress."
                        .formatted(
                                isCompact ? "compact" : "spread", node.vshards().moves().size()));
    }

    private Done apply(PlanShifts plan) {
        int vshards = 0;
        for (PlanDocument.Shift shift : plan.shifts()) {
            node.vshards().carryOut(shift.planned());
            vshards += shift.vshards().size();
        }
        return new Done(
                vshards == 0
                        ? "Nothing moves: the load is small, or even enough."
                        : "%d vShards are moving.".formatted(vshards));
    }

    private Done change(boolean automatic) {
        node.settings().set(ClusterSettings.REBALANCE, automatic ? Rebalancer.AUTO : "manual");
        return new Done(
                automatic
                        ? "The cluster moves vShards by load from now on."
                        : "VShards move only on request from now on.");
    }

    private Done constrain(GroupConditions wanted) throws IOException {
        GroupId group = wanted.group() == null ? null : new GroupId(wanted.group());
        String conditions = wanted.text();
        node.vshards().constrain(group, conditions);
        String whose = group == null ? "all groups" : "group " + wanted.group();
        if (conditions.isEmpty()) {
            return new Done("There are no constraints for %s any more.".formatted(whose));
        }
        List<String> sentences = new ArrayList<>(node.vshards().constraints().remarks(conditions));
        sentences.addFirst("The replicas of %s go to nodes with %s.".formatted(whose, conditions));
        return new Done(String.join(" ", sentences));
    }

    private Done preferLeaders(String conditions) {
        node.vshards().preferLeaders(conditions);
        return new Done(
                conditions.isBlank()
                        ? "Leaders are spread over all nodes."
                        : "Groups are led by nodes with %s, where they have a replica on one."
                                .formatted(conditions));
    }

    private Done replicate(int factor) {
        node.vshards().setReplicationFactor(factor);
        return new Done(
                "The replication factor is %d. `quorate groups` shows the replicas."
                        .formatted(factor));
    }

    private void forecast(ServerRequest request, ServerResponse response) {
        String leaver = request.parameter("decommission").orElse("");
        String zone = request.parameter("lose-zone").orElse("");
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
                            : node.vshards()
                                    .withoutNode(new NodeId(IdText.NODE.parse(leaver)), down);
            boolean isHere = outcome.gone().contains(node.view().self());
            ChangeHandler.send(
                    response,
                    HttpResponseStatus.OK,
                    WhatIfDocument.of(
                            outcome,
                            isHere ? DiskUsage.of(directory).replicaBytes() : null,
                            QuorateConfig.load(directory).links().bulkBytesPerSecond()));
        } catch (IllegalArgumentException e) {
            ChangeHandler.send(
                    response,
                    HttpResponseStatus.BAD_REQUEST,
                    new Problem(String.valueOf(e.getMessage())));
        }
    }
}
