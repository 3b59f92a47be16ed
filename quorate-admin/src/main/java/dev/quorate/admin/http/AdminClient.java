package dev.quorate.admin.http;

import dev.quorate.admin.backup.BackupProgress;
import dev.quorate.admin.http.SecurityDocument.Done;
import dev.quorate.admin.http.SecurityDocument.NewToken;
import dev.quorate.admin.http.SecurityDocument.Problem;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Client for the admin interfaces of nodes. Thread-safe.
public final class AdminClient implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int OK = 200;
    private static final int UNAUTHORIZED = 401;

    private final AdminHttp http;
    private final Duration timeout;

    /// Opens a client that waits for changes to be finished.
    public AdminClient() {
        this(TIMEOUT);
    }

    /// @param timeout time limit for each answer
    public AdminClient(Duration timeout) {
        this.timeout = timeout;
        http = new AdminHttp(Duration.ofSeconds(3), System.getenv());
    }

    /// A node's admin interface.
    ///
    /// @param url `http://host:port`
    /// @param token null if none is available: then only reading works
    public record AdminEndpoint(String url, @Nullable AdminToken token) {}

    /// The node refused the request; the message is its explanation.
    public static final class Refused extends IOException {
        private static final long serialVersionUID = 1;

        Refused(String sentence) {
            super(sentence);
        }
    }

    /// Reads a node's report.
    ///
    /// @throws IOException if the node does not answer with the document; the message gives the
    ///   reason
    public NodeReport status(AdminEndpoint endpoint) throws IOException {
        return read(endpoint, AdminRoutes.STATUS, NodeReport.class);
    }

    /// Requests the transfer of a group's leadership.
    ///
    /// @param endpoint the node that leads it
    /// @param target the new leader; null for the most suitable follower
    /// @throws IOException as [#status]
    public ActionResult transfer(AdminEndpoint endpoint, long group, @Nullable Long target)
            throws IOException {
        String query = target == null ? "" : "?to=" + target;
        HttpRequest request =
                request(endpoint, "/v1/groups/" + group + "/transfer" + query)
                        .header(AdminRoutes.ACTION_HEADER, "transfer")
                        .POST(HttpRequest.BodyPublishers.noBody())
                        .build();
        HttpResponse<String> response = http.send(endpoint.url(), request);
        if (response.statusCode() == UNAUTHORIZED) {
            throw refused(response);
        }
        return ReportJson.read(response.body(), ActionResult.class);
    }

    /// Reads a node's certificates and tokens.
    ///
    /// @throws IOException as [#status]
    public SecurityDocument security(AdminEndpoint endpoint) throws IOException {
        return read(endpoint, SecurityService.PATH, SecurityDocument.class);
    }

    /// Sends a change of certificates or tokens to a node.
    ///
    /// @param path below `/v1/security`
    /// @param fields fields of the request
    /// @throws IOException as [#status]
    public Done change(AdminEndpoint endpoint, String path, Map<String, Object> fields)
            throws IOException {
        return ask(post(endpoint, SecurityService.PATH + path, fields), endpoint, Done.class);
    }

    /// Creates a join token.
    ///
    /// @throws IOException as [#status]
    public NewToken createToken(AdminEndpoint endpoint, Duration lasts) throws IOException {
        HttpRequest request =
                post(
                        endpoint,
                        SecurityService.PATH + "/tokens",
                        Map.of("seconds", lasts.toSeconds()));
        return ask(request, endpoint, NewToken.class);
    }

    /// Reads a node's list of all nodes.
    ///
    /// @throws IOException as [#status]
    public NodesDocument nodes(AdminEndpoint endpoint) throws IOException {
        return read(endpoint, NodesService.PATH, NodesDocument.class);
    }

    /// Sends a change of the cluster's nodes.
    ///
    /// @param verb `leave`, `stay`, `label`, `drain`, `undrain` or `remove`
    /// @throws IOException as [#status]
    public Done changeNode(
            AdminEndpoint endpoint, long node, String verb, Map<String, Object> fields)
            throws IOException {
        String path = NodesService.PATH + "/" + node + "/" + verb;
        return ask(post(endpoint, path, fields), endpoint, Done.class);
    }

    /// Reads the groups of data.
    ///
    /// @throws IOException as [#status]
    public GroupsDocument groups(AdminEndpoint endpoint) throws IOException {
        return read(endpoint, GroupsService.PATH, GroupsDocument.class);
    }

    /// Reads the placement and the loads of the vShards.
    ///
    /// @throws IOException as [#status]
    public VShardsDocument vshards(AdminEndpoint endpoint) throws IOException {
        return read(endpoint, AdminRoutes.VSHARDS, VShardsDocument.class);
    }

    /// Reads a document about placement.
    ///
    /// @param path below `/v1/placement`
    /// @throws IOException as [#status]
    public <T> T placement(AdminEndpoint endpoint, String path, Class<T> type) throws IOException {
        return read(endpoint, PlacementService.PATH + path, type);
    }

    /// Sends a plan to carry out, or a change of the mode.
    ///
    /// @param path below `/v1/placement`
    /// @throws IOException as [#status]
    public Done changePlacement(AdminEndpoint endpoint, String path, Object body)
            throws IOException {
        return ask(post(endpoint, PlacementService.PATH + path, body), endpoint, Done.class);
    }

    /// Reads the progress of a node's last backup or restore.
    ///
    /// @throws IOException as [#status]
    public BackupProgress backups(AdminEndpoint endpoint) throws IOException {
        return read(endpoint, BackupsService.PATH, BackupProgress.class);
    }

    /// Starts a backup or a restore, or ends an archive of changes.
    ///
    /// @param verb `take`, `archive`, `stop` or `restore`
    /// @param fields `directory` on the node's machine and perhaps `at`
    /// @throws IOException as [#status]
    public Done changeBackups(AdminEndpoint endpoint, String verb, Map<String, String> fields)
            throws IOException {
        return ask(post(endpoint, BackupsService.PATH + "/" + verb, fields), endpoint, Done.class);
    }

    /// Reads the users of the admin interfaces.
    ///
    /// @throws IOException as [#status]
    public UsersService.UsersDocument users(AdminEndpoint endpoint) throws IOException {
        return read(endpoint, UsersService.PATH, UsersService.UsersDocument.class);
    }

    /// Adds a user.
    ///
    /// @param fields `name`, `role` and perhaps `certificate`
    /// @throws IOException as [#status]
    public UsersService.NewUser addUser(AdminEndpoint endpoint, Map<String, Object> fields)
            throws IOException {
        return ask(post(endpoint, UsersService.PATH, fields), endpoint, UsersService.NewUser.class);
    }

    /// Removes a user.
    ///
    /// @throws IOException as [#status]
    public Done removeUser(AdminEndpoint endpoint, String name) throws IOException {
        String path = UsersService.PATH + "/" + name + "/remove";
        return ask(post(endpoint, path, Map.of()), endpoint, Done.class);
    }

    /// Reads the slow commands of a node's Redis clients.
    ///
    /// @throws IOException as [#status]
    public SlowLogDocument slowLog(AdminEndpoint endpoint) throws IOException {
        return read(endpoint, AdminRoutes.SLOW_LOG, SlowLogDocument.class);
    }

    /// Reads what explains a problem of a node.
    ///
    /// @throws IOException as [#status]
    public DiagnosticsDocument diagnostics(AdminEndpoint endpoint) throws IOException {
        return read(endpoint, AdminRoutes.DIAGNOSTICS, DiagnosticsDocument.class);
    }

    /// Reads any document as text.
    ///
    /// @throws IOException as [#status]
    public String text(AdminEndpoint endpoint, String path) throws IOException {
        return answer(request(endpoint, path).GET().build(), endpoint);
    }

    /// Reads the results of the comparisons of replicas.
    ///
    /// @throws IOException as [#status]
    public ChecksDocument checks(AdminEndpoint endpoint) throws IOException {
        return read(endpoint, ChecksService.PATH, ChecksDocument.class);
    }

    /// Starts a comparison or a repair of replicas.
    ///
    /// @param verb `start` or `repair`
    /// @throws IOException as [#status]
    public ChecksDocument check(AdminEndpoint endpoint, String verb, Map<String, Object> fields)
            throws IOException {
        return ask(
                post(endpoint, ChecksService.PATH + "/" + verb, fields),
                endpoint,
                ChecksDocument.class);
    }

    /// Reads the state of a rolling upgrade.
    ///
    /// @throws IOException as [#status]
    public UpgradeService.UpgradeDocument upgrade(AdminEndpoint endpoint) throws IOException {
        return read(endpoint, UpgradeService.PATH, UpgradeService.UpgradeDocument.class);
    }

    /// Decides who finalizes upgrades.
    ///
    /// @param mode `auto` or `manual`
    /// @throws IOException as [#status]
    public Done upgradeMode(AdminEndpoint endpoint, String mode) throws IOException {
        String path = UpgradeService.PATH + "/mode";
        return ask(post(endpoint, path, Map.of("finalizes", mode)), endpoint, Done.class);
    }

    /// Finalizes an upgrade.
    ///
    /// @throws IOException as [#status]
    public Done finalizeUpgrade(AdminEndpoint endpoint) throws IOException {
        return ask(
                post(endpoint, UpgradeService.PATH + "/finalize", Map.of()), endpoint, Done.class);
    }

    /// Sends a change of the groups.
    ///
    /// @param verb `split`, `take` or `cancel`
    /// @throws IOException as [#status]
    public Done changeGroup(
            AdminEndpoint endpoint, long group, String verb, Map<String, Object> fields)
            throws IOException {
        String path = GroupsService.PATH + "/" + group + "/" + verb;
        return ask(post(endpoint, path, fields), endpoint, Done.class);
    }

    @Override
    public void close() {
        http.close();
    }

    private HttpRequest post(AdminEndpoint endpoint, String path, Object fields) {
        return request(endpoint, path)
                .POST(HttpRequest.BodyPublishers.ofString(ReportJson.write(fields)))
                .build();
    }

    private HttpRequest.Builder request(AdminEndpoint endpoint, String path) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(endpoint.url() + path)).timeout(timeout);
        AdminToken token = endpoint.token();
        return token == null ? request : request.header("Authorization", token.header());
    }

    private <T> T read(AdminEndpoint endpoint, String path, Class<T> type) throws IOException {
        return ask(request(endpoint, path).GET().build(), endpoint, type);
    }

    private <T> T ask(HttpRequest request, AdminEndpoint endpoint, Class<T> type)
            throws IOException {
        return ReportJson.read(answer(request, endpoint), type);
    }

    private String answer(HttpRequest request, AdminEndpoint endpoint) throws IOException {
        HttpResponse<String> response = http.send(endpoint.url(), request);
        if (response.statusCode() != OK) {
            throw refused(response);
        }
        return response.body();
    }

    private static Refused refused(HttpResponse<String> response) throws IOException {
        return new Refused(ReportJson.read(response.body(), Problem.class).error());
    }
}
