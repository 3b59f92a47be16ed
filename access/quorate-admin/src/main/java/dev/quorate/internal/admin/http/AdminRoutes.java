package dev.quorate.internal.admin.http;

import dev.quorate.api.ClusterRole;
import dev.quorate.internal.node.config.IdText;
import io.netty.handler.codec.http.HttpResponseStatus;
import org.jspecify.annotations.Nullable;

/// Serves all routes of [AdminApi]: those of the services, the console for browsers, the state of
/// the node, and transfers of leadership.
///
/// A transfer must carry the header [#ACTION_HEADER]. A web page cannot send it to another origin,
/// so no page in a browser can trigger a transfer.
///
/// @param views the node's state
/// @param actions executes operators' requests; may block
/// @param security certificates and join tokens
/// @param nodes the nodes of the cluster
/// @param groups the groups of data, usually a [GroupsService]
/// @param placement plans and decisions, usually a [PlacementService]
/// @param backups usually a [BackupsService]
/// @param users usually a [UsersService]
/// @param upgrade usually an [UpgradeService]
/// @param checks usually a [ChecksService]
/// @param queries usually a [QueriesService]
public record AdminRoutes(
        Views views,
        OperatorActions actions,
        HttpService security,
        HttpService nodes,
        HttpService groups,
        HttpService placement,
        HttpService backups,
        HttpService users,
        HttpService upgrade,
        HttpService checks,
        HttpService queries)
        implements HttpService {
    /// Header that a transfer must carry, with any value.
    public static final String ACTION_HEADER = "X-Quorate-Wish";

    private static final String METRICS_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    /// Source of the node's state; called for each request, from any thread; must not block for
    /// long.
    public interface Views {
        /// The state for people and commands.
        NodeReport report();

        /// The state for programs.
        ClusterInfo clusterInfo();

        /// Whether the cluster serves clients.
        default ClusterRole role() {
            return ClusterRole.ACTIVE;
        }

        /// The problems of the whole cluster.
        ProblemsDocument problems();

        /// Whether the node can stop now. Asks the other nodes.
        default SafeToStop safeToStop() {
            return new SafeToStop(
                    false,
                    report().nodeId(),
                    "this node does not know the state of the others",
                    false);
        }

        /// The placement of the vShards.
        VShardsDocument vshards();

        /// The locks of the whole cluster.
        TransactionsDocument transactions();

        /// The slow commands of Redis clients.
        SlowLogDocument slowLog();

        /// What explains a problem of the node.
        DiagnosticsDocument diagnostics();

        /// The metrics, in the text format of Prometheus.
        String metrics();
    }

    /// Operators' requests that this server passes to the node.
    public interface OperatorActions {
        /// Transfers the leadership of a group that this node leads.
        ///
        /// @param target the new leader; null for the most suitable follower
        ActionResult transfer(long group, @Nullable Long target);
    }

    @Override
    public void routing(HttpRules rules) {
        rules.register(
                security,
                nodes,
                groups,
                placement,
                backups,
                users,
                upgrade,
                checks,
                queries,
                new ConsoleFiles());
        AdminApi.STATUS.serve(rules, views::report);
        AdminApi.CLUSTER_INFO.serve(rules, views::clusterInfo);
        AdminApi.PROBLEMS.serve(rules, views::problems);
        AdminApi.VSHARDS.serve(rules, views::vshards);
        AdminApi.TRANSACTIONS.serve(rules, views::transactions);
        AdminApi.SLOW_LOG.serve(rules, views::slowLog);
        AdminApi.DIAGNOSTICS.serve(rules, views::diagnostics);
        AdminApi.GROUP_TRANSFER.handle(
                rules, (request, response) -> transfer(actions, request, response));
        AdminApi.METRICS.handle(rules, (_, response) -> metrics(views, response));
        AdminApi.HEALTH.handle(rules, (_, response) -> ready(views, response));
        AdminApi.READY.handle(rules, (_, response) -> ready(views, response));
        AdminApi.ACTIVE.handle(rules, (_, response) -> active(views, response));
        AdminApi.LIVE.handle(rules, (_, response) -> live(views, response));
        AdminApi.SAFE_TO_STOP.handle(rules, (_, response) -> safeToStop(views, response));
    }

    private static void transfer(
            OperatorActions actions, ServerRequest request, ServerResponse response) {
        if (!request.headers().contains(ACTION_HEADER)) {
            answer(
                    response,
                    ActionResult.refused("INVALID", "the header " + ACTION_HEADER + " is missing"));
            return;
        }
        long group;
        Long target;
        try {
            group = IdText.GROUP.parse(request.variable("group"));
            target = request.parameter("to").map(IdText.NODE::parse).orElse(null);
        } catch (IllegalArgumentException bad) {
            answer(
                    response,
                    ActionResult.refused("INVALID", "invalid number: " + bad.getMessage()));
            return;
        }
        answer(
                response,
                group < 0 || (target != null && target <= 0)
                        ? ActionResult.refused("INVALID", "there is no such group or node")
                        : actions.transfer(group, target));
    }

    private static void answer(ServerResponse response, ActionResult reply) {
        HttpResponseStatus status =
                switch (reply.outcome()) {
                    case DONE -> HttpResponseStatus.OK;
                    case REFUSED ->
                            reply.code().equals("INVALID")
                                    ? HttpResponseStatus.BAD_REQUEST
                                    : HttpResponseStatus.CONFLICT;
                    case UNKNOWN -> HttpResponseStatus.ACCEPTED;
                };
        send(response, status, ReportJson.write(reply));
    }

    /// Answers a liveness check: 503 only if the process must be restarted.
    private static void live(Views views, ServerResponse response) {
        ClusterInfo info = views.clusterInfo();
        HttpResponseStatus status =
                info.alive() ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE;
        String cause = info.alive() ? "" : info.detail();
        send(response, status, ReportJson.write(new Live(info.alive(), info.lifecycle(), cause)));
    }

    /// Answers a readiness check: 200 if the node should receive requests.
    private static void ready(Views views, ServerResponse response) {
        NodeReport report = views.report();
        HttpResponseStatus status =
                report.ready() ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE;
        send(
                response,
                status,
                ReportJson.write(new Ready(report.ready(), report.lifecycle(), reason(report))));
    }

    /// Answers the check of a proxy: 200 if the node is ready and its cluster serves clients.
    private static void active(Views views, ServerResponse response) {
        NodeReport report = views.report();
        ClusterRole role = views.role();
        boolean isActive = report.ready() && role == ClusterRole.ACTIVE;
        send(
                response,
                isActive ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE,
                ReportJson.write(
                        new Active(
                                isActive,
                                StandbyService.StandbyDocument.label(role),
                                reason(report))));
    }

    private static void safeToStop(Views views, ServerResponse response) {
        SafeToStop verdict = views.safeToStop();
        HttpResponseStatus status =
                verdict.safe() ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE;
        send(response, status, ReportJson.write(verdict));
    }

    private static void metrics(Views views, ServerResponse response) {
        response.header("Content-Type", METRICS_TYPE).send(views.metrics());
    }

    private static String reason(NodeReport report) {
        String cause = report.cause();
        return cause == null ? "" : cause;
    }

    private static void send(ServerResponse response, HttpResponseStatus status, String json) {
        response.status(status).header("Content-Type", "application/json").send(json);
    }

    /// The document at `/health/live`.
    public record Live(boolean live, String lifecycle, String cause) {}

    /// The document at `/health/ready`.
    public record Ready(boolean ready, String lifecycle, String cause) {}

    /// The document at `/health/active`.
    ///
    /// @param cause why the node is not ready; otherwise empty
    public record Active(boolean active, String role, String cause) {}

    /// The document at `/health/safe-to-stop`.
    ///
    /// @param cause why it is not safe; otherwise empty
    /// @param waitingMayHelp whether it is unsafe only until other replicas return or catch up
    public record SafeToStop(boolean safe, long node, String cause, boolean waitingMayHelp) {}
}
