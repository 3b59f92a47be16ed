package dev.quorate.internal.admin.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.admin.http.AdminClient.AdminEndpoint;
import dev.quorate.node.config.QuorateConfig.AdminTls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AdminServerTest {
    private static final String TRANSFER = "/v1/groups/1/transfer";
    private static final InetSocketAddress ANY_PORT =
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    @TempDir private Path directory;

    @Test
    void portInUseIsReported() throws IOException {
        AdminToken token = AdminToken.openOrCreate(directory);
        try (ServerSocket busy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            InetSocketAddress taken =
                    new InetSocketAddress(busy.getInetAddress(), busy.getLocalPort());
            assertThatThrownBy(() -> start(taken, null, token, new AdminUsers(new Settings())))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining(":" + busy.getLocalPort() + " cannot be bound");
        }
    }

    @Test
    void otherHostsNeedTheTokenExceptForHealthAndMetrics() throws Exception {
        AdminToken token = AdminToken.openOrCreate(directory);
        AdminUsers users = new AdminUsers(new Settings());
        try (AdminServer server = start(ANY_PORT, null, token, users)) {
            for (String open : List.of("/health/live", "/metrics")) {
                assertThat(get(server, open, "").statusCode()).as(open).isEqualTo(200);
            }
            for (String guarded :
                    List.of("/", "/v1/vshards", "/v1/cluster-info", "/metrics?node=2")) {
                HttpResponse<String> refused = get(server, guarded, "Bearer wrong");
                assertThat(refused.statusCode()).as(guarded).isEqualTo(401);
                assertThat(refused.body()).contains("QUORATE_ADMIN_TOKEN");
                assertThat(refused.headers().allValues("WWW-Authenticate"))
                        .containsExactly("Basic realm=\"Quorate\"", "Bearer");
                assertThat(get(server, guarded, token.header()).statusCode()).isEqualTo(200);
            }
            try (AdminClient client = new AdminClient(Duration.ofSeconds(30))) {
                assertThatThrownBy(() ->
                                client.call(new AdminEndpoint(server.url(), null), AdminApi.STATUS))
                        .hasMessageContaining("needs the node's admin token");
            }
        }
    }

    @Test
    void onlyTheTokenOfTheNodeWorksWhileUsersAreUnconfirmed() throws Exception {
        AdminToken token = AdminToken.openOrCreate(directory);
        Settings settings = new Settings();
        AdminUsers users = new AdminUsers(settings);
        String ann = "Bearer " + users.add("ann", AdminRole.ADMIN);
        try (AdminServer server = start(ANY_PORT, null, token, users)) {
            assertThat(get(server, "/v1/vshards", ann).statusCode()).isEqualTo(200);
            settings.isCurrent = false;
            assertThat(get(server, "/v1/vshards", ann).statusCode()).isEqualTo(503);
            assertThat(get(server, "/v1/vshards", token.header()).statusCode()).isEqualTo(200);
        }
    }

    @Test
    void localReadsUnderTheNameOfAnotherSiteNeedACredential() throws Exception {
        AdminUsers users = new AdminUsers(new Settings());
        try (AdminServer server =
                start(ANY_PORT, null, users, new AdminAccess(AdminToken.of("t"), users))) {
            for (String host :
                    List.of(
                            "localhost",
                            "127.0.0.1:80",
                            "[::1]:80",
                            "localhost.example",
                            "127.0.0.1.example")) {
                try (Socket socket =
                        new Socket(ANY_PORT.getAddress(), URI.create(server.url()).getPort())) {
                    socket.getOutputStream()
                            .write(
                                    ("GET /v1/vshards HTTP/1.1\r\nHost: " + host + "\r\n\r\n")
                                            .getBytes(StandardCharsets.UTF_8));
                    assertThat(socket.getInputStream().readNBytes(12))
                            .asString(StandardCharsets.UTF_8)
                            .as(host)
                            .endsWith(host.endsWith("example") ? "401" : "200");
                }
            }
        }
    }

    @Test
    void theAuditLogHasTheObjectOfAChangeAndALimitedNumberOfRefusals() throws Exception {
        BlockingQueue<String> lines = new LinkedBlockingQueue<>();
        AtomicLong nanos = new AtomicLong();
        AuditLog audit = new AuditLog(lines::add, nanos::get);
        AdminUsers users = new AdminUsers(new Settings());
        String body = "{\"name\": \"ann\",\n\"role\": \"viewer\"}";
        try (AdminServer server =
                start(
                        ANY_PORT,
                        null,
                        users,
                        new AdminAccess(AdminToken.of("t"), users, (_, _) -> false, "", audit))) {
            post(server, "/v1/users", "Bearer t", body);
            assertThat(lines.poll(1, TimeUnit.MINUTES))
                    .endsWith("POST /v1/users: 200 " + body.replace('\n', ' '));
            post(server, "/v1/users", "Bearer wrong", body);
            assertThat(lines.poll(1, TimeUnit.MINUTES))
                    .startsWith("unknown user")
                    .endsWith("POST /v1/users: 401");
        }
        for (int i = 1; i < 100; i++) {
            audit.unknown("request", 401);
        }
        nanos.set(AuditLog.PERIOD_NANOS);
        audit.unknown("request", 401);
        assertThat(lines)
                .hasSize(AuditLog.UNKNOWN_PER_PERIOD)
                .last()
                .asString()
                .contains("80 before");
    }

    @Test
    void aTokenMayHaveAByteOrderMarkAndIsNeverPrinted() throws Exception {
        Files.writeString(directory.resolve("admin.token"), "\uFEFFs3cret\r\n");
        assertThat(AdminToken.read(directory).header()).isEqualTo("Bearer s3cret");
        assertThat(AdminToken.of("\uFEFFs3cret\r").header()).isEqualTo("Bearer s3cret");
        assertThatThrownBy(AdminToken.of("s3cret\nmore")::header).hasMessageNotContaining("s3cret");
    }

    private static Socket send(AdminServer server, String request) throws IOException {
        Socket socket = new Socket(ANY_PORT.getAddress(), URI.create(server.url()).getPort());
        socket.setSoTimeout(50_000);
        socket.getOutputStream().write(request.getBytes(UTF_8));
        return socket;
    }

    private static int statusOf(Socket socket) throws IOException {
        return Integer.parseInt(
                new String(socket.getInputStream().readNBytes(12), UTF_8).substring(9));
    }

    @Test
    void aUserWhoIsRemovedWhileSendingABodyIsRefused() throws Exception {
        AdminUsers users = new AdminUsers(new Settings());
        String body = "{\"name\":\"eve\",\"role\":\"admin\"}";
        String head =
                "POST /v1/users HTTP/1.1\r\nHost: h\r\nExpect: 100-continue\r\nAuthorization: Bearer %s\r\nContent-Length: %d\r\n\r\n"
                        .formatted(users.add("ann", AdminRole.ADMIN), body.length());
        try (AdminServer server = start(ANY_PORT, null, AdminToken.of("t"), users);
                Socket slow = send(server, head)) {
            assertThat(statusOf(slow)).isEqualTo(100);
            slow.getInputStream().skipNBytes(" Continue\r\n\r\n".length());
            users.remove("ann");
            slow.getOutputStream().write(body.getBytes(UTF_8));

            assertThat(statusOf(slow)).isEqualTo(401);
            assertThat(users.all()).isEmpty();
        }
    }

    @Test
    void malformedOrLargeRequestsAndFailuresGetTheirStatus() throws Exception {
        String rest = " HTTP/1.1\r\nHost: h\r\nAuthorization: Bearer t\r\n";
        String large = "x".repeat(AdminServer.REQUEST_BYTES_MAX + 1);
        Map<String, Integer> expected =
                Map.of(
                        "POST /v1/users" + rest + "Content-Length: 16385\r\n\r\n", 413,
                        "POST /v1/users"
                                        + rest
                                        + "Transfer-Encoding: chunked\r\n\r\n4001\r\n"
                                        + large,
                                413,
                        "GET /metrics" + rest + "X: " + large + "\r\n\r\n", 400,
                        "GET /%zz" + rest + "\r\n", 400,
                        "POST /v1/nodes/2%252Fremove%3F/drain" + rest + "\r\n", 400,
                        "GET /none" + rest + "\r\n", 404,
                        "GET //v1/vshards" + rest + "\r\n", 200,
                        "GET /v1/status" + rest + "\r\n", 500);
        try (AdminServer server =
                start(ANY_PORT, null, AdminToken.of("t"), new AdminUsers(new Settings()))) {
            for (var one : expected.entrySet()) {
                try (Socket socket = send(server, one.getKey())) {
                    assertThat(statusOf(socket))
                            .as("%.100s", one.getKey())
                            .isEqualTo(one.getValue());
                }
            }
        }
    }

    @Test
    void pipelinedRequestsAreAnsweredInOrderAfterAHalfClose() throws Exception {
        String rest = " HTTP/1.1\r\nHost: h\r\n\r\n";
        try (AdminServer server =
                        start(ANY_PORT, null, AdminToken.of("t"), new AdminUsers(new Settings()));
                Socket socket =
                        send(
                                server,
                                "HEAD /health/live"
                                        + rest
                                        + "GET /v1/users"
                                        + rest
                                        + "GET /metrics"
                                        + rest)) {
            socket.shutdownOutput();
            assertThat(socket.getInputStream().readAllBytes())
                    .asString(UTF_8)
                    .containsSubsequence(
                            "200 OK", "\r\n\r\nHTTP/1.1 401", "200 OK", "quorate_ready 1");
        }
    }

    @Test
    void aClientBeyondTheLimitOfConnectionsWaitsForAFreeOne() throws Exception {
        String request = "GET /metrics HTTP/1.1\r\nHost: h\r\n\r\n";
        List<Socket> sockets = new ArrayList<>();
        try (AdminServer server =
                start(ANY_PORT, null, AdminToken.of("t"), new AdminUsers(new Settings()))) {
            while (sockets.size() < AdminServer.CONNECTIONS_MAX) {
                sockets.add(send(server, request));
                assertThat(statusOf(sockets.getLast())).isEqualTo(200);
            }
            sockets.add(send(server, request));
            sockets.getLast().setSoTimeout(200);
            assertThatThrownBy(() -> statusOf(sockets.getLast()))
                    .isInstanceOf(SocketTimeoutException.class);

            sockets.getFirst().close();
            sockets.getLast().setSoTimeout(50_000);
            assertThat(statusOf(sockets.getLast())).isEqualTo(200);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    /// A server that takes all requests for those of other hosts.
    private static AdminServer start(
            InetSocketAddress bind,
            AdminServer.@Nullable TlsListener secure,
            AdminToken token,
            AdminUsers users) {
        return start(bind, secure, users, new AdminAccess(token, users, (_, _) -> false));
    }

    private static AdminServer start(
            InetSocketAddress bind,
            AdminServer.@Nullable TlsListener secure,
            AdminUsers users,
            AdminAccess access) {
        AdminRoutes routes =
                new AdminRoutes(
                        new FixedViews(),
                        (_, _) -> ActionResult.done("transferred"),
                        new SecurityService(1, null),
                        new NodesService(1, null),
                        _ -> {},
                        _ -> {},
                        _ -> {},
                        new UsersService(users),
                        _ -> {},
                        _ -> {},
                        _ -> {});
        return AdminServer.start(bind, secure, routes, access);
    }

    @Test
    void aCertificateBelongsToOneUser() {
        AdminUsers users = new AdminUsers(new Settings());
        users.addWithCertificate("bob", AdminRole.VIEWER, "CN=Bob");

        assertThatThrownBy(() -> users.addWithCertificate("a-bob", AdminRole.ADMIN, "cn=bob"))
                .hasMessageContaining("user bob already has");
    }

    @Test
    void settingsOfApplicationsAreNoUsers() {
        Settings settings = new Settings();
        settings.replace("application.greeting", "", "admin sha256:0");

        assertThat(new AdminUsers(settings).all()).isEmpty();
    }

    @Test
    void otherHostsConnectWithTls() throws Exception {
        PemAuthority authority = new PemAuthority(directory);
        authority.issue("node");
        authority.issue("alice");
        authority.issue("bob");
        AdminToken token = AdminToken.openOrCreate(directory);
        AdminUsers users = new AdminUsers(new Settings());
        users.addWithCertificate("alice", AdminRole.VIEWER, "cn=Alice, O=example");
        AdminTls files = new AdminTls("", "node.pem", "node.key", "ca.pem");
        AdminServer.TlsListener secure = AdminTlsFiles.listener(ANY_PORT, directory, files);
        try (AdminServer server = start(ANY_PORT, secure, token, users)) {
            String url = "https://127.0.0.1:" + server.securePort();
            String ca = directory.resolve("ca.pem").toString();
            assertThat(status(url, "", Map.of("QUORATE_CLIENT_CA", ca))).isEqualTo(401);
            assertThat(status(url, token.header(), Map.of("QUORATE_CLIENT_CA", ca))).isEqualTo(200);
            assertThat(status(url, "", withCertificate("alice"))).isEqualTo(200);
            assertThat(status(url, "", withCertificate("bob"))).isEqualTo(401);
            assertThatThrownBy(() -> status(url, "", Map.of()))
                    .hasMessageContaining("set QUORATE_CLIENT_CA");
        }
        AdminTls wrong = new AdminTls("", "node.pem", "ca.pem", "");
        assertThatThrownBy(() -> AdminTlsFiles.listener(ANY_PORT, directory, wrong))
                .hasMessageContaining("are not a certificate and its key");
        AdminTls missing = new AdminTls("", "none.pem", "node.key", "");
        assertThatThrownBy(() -> AdminTlsFiles.listener(ANY_PORT, directory, missing))
                .hasMessageContaining("none.pem does not exist");
    }

    @Test
    void withTlsAloneALocalCommandTrustsOnlyTheCertificateOfTheNode() throws Exception {
        PemAuthority authority = new PemAuthority(directory);
        authority.issue("node");
        authority.issue("alice");
        AdminToken token = AdminToken.openOrCreate(directory);
        AdminUsers users = new AdminUsers(new Settings());
        AdminTls files = new AdminTls("", "node.pem", "node.key", "");
        AdminServer.TlsListener secure = AdminTlsFiles.listener(ANY_PORT, directory, files);
        try (AdminServer server = start(null, secure, users, new AdminAccess(token, users));
                AdminClient client = new AdminClient()) {
            assertThat(server.url()).startsWith("https://");
            Path own = directory.resolve("node.pem");
            var trusting = new AdminClient.AdminEndpoint(server.url(), token, own);
            var anonymous = new AdminClient.AdminEndpoint(server.url(), null, own);
            var other =
                    new AdminClient.AdminEndpoint(
                            server.url(), token, directory.resolve("alice.pem"));

            assertThat(client.text(trusting, AdminApi.OPEN_API)).contains("/v1/status");
            assertThatThrownBy(() -> client.text(anonymous, AdminApi.OPEN_API))
                    .hasMessageContaining("needs the node's admin token");
            assertThatThrownBy(() -> client.text(other, AdminApi.OPEN_API))
                    .hasMessageContaining("does not present");
        }
    }

    private Map<String, String> withCertificate(String name) {
        return Map.of(
                "QUORATE_CLIENT_CA", directory.resolve("ca.pem").toString(),
                "QUORATE_CLIENT_CERTIFICATE", directory.resolve(name + ".pem").toString(),
                "QUORATE_CLIENT_KEY", directory.resolve(name + ".key").toString());
    }

    private static int status(String url, String authorization, Map<String, String> environment)
            throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + "/v1/vshards"));
        if (!authorization.isEmpty()) {
            request.header("Authorization", authorization);
        }
        try (AdminHttp http = new AdminHttp(Duration.ofSeconds(30), environment)) {
            return http.send(new AdminClient.AdminEndpoint(url, null), request.build())
                    .statusCode();
        }
    }

    @Test
    void usersDoWhatTheirRoleAllows() throws Exception {
        AdminToken token = AdminToken.openOrCreate(directory);
        AdminUsers users = new AdminUsers(new Settings());
        try (AdminServer server = start(ANY_PORT, null, token, users)) {
            String add = "{\"name\": \"%s\", \"role\": \"%s\"}";
            assertThat(post(server, "/v1/users", token.header(), add.formatted("eve", "chief")))
                    .startsWith("400");
            String viewer = added(server, token, add.formatted("ann", "Viewer"));
            String operator = added(server, token, add.formatted("bob", "operator"));
            String admin = added(server, token, add.formatted("cem", "admin"));
            assertThat(post(server, "/v1/users", token.header(), add.formatted("ann", "admin")))
                    .contains("There is already a user ann");

            assertThat(get(server, "/v1/users", viewer).body())
                    .contains("\"ann\"", "\"viewer\"", "\"token\"")
                    .doesNotContain("sha256");
            assertThat(post(server, TRANSFER, viewer, ""))
                    .startsWith("403")
                    .contains("The user ann is viewer; this request needs the role operator.");
            for (String path :
                    List.of(
                            "/v1/slowlog",
                            "/v1/slowlog/",
                            "/v1//slowlog",
                            "/v1/%73lowlog",
                            "/v1/diagnostics",
                            "/v1/diagnostics/")) {
                assertThat(get(server, path, viewer).statusCode()).as(path).isNotEqualTo(200);
                assertThat(get(server, path, "").statusCode()).as(path).isNotEqualTo(200);
            }
            assertThat(get(server, "/v1/users/", viewer).statusCode()).isEqualTo(200);
            assertThat(get(server, "/openapi.json", viewer).body()).contains("/v1/users");
            assertThat(get(server, "/v1/slowlog", viewer).statusCode()).isEqualTo(403);
            assertThat(get(server, "/v1/slowlog", operator).statusCode()).isEqualTo(200);
            assertThat(post(server, TRANSFER, operator, "")).startsWith("200");
            assertThat(post(server, "/v1/users/ann/remove", operator, "")).startsWith("403");
            assertThat(post(server, "/v1/users/ann/remove", admin, "")).startsWith("200");
            assertThat(get(server, "/v1/vshards", viewer).statusCode()).isEqualTo(401);

            String password =
                    Base64.getEncoder()
                            .encodeToString(
                                    ("bob:" + operator.substring("Bearer ".length()))
                                            .getBytes(UTF_8));
            assertThat(get(server, "/v1/vshards", "Basic " + password).statusCode()).isEqualTo(200);
            assertThat(post(server, TRANSFER, "Basic " + password, "", "https://other.example"))
                    .startsWith("403");
            assertThat(post(server, TRANSFER, "Basic " + password, "", server.url()))
                    .startsWith("200");
        }
    }

    private static String added(AdminServer server, AdminToken token, String body)
            throws Exception {
        String answer = post(server, "/v1/users", token.header(), body);
        assertThat(answer).startsWith("200");
        Matcher made = Pattern.compile("\"token\" : \"([0-9a-f]{64})\"").matcher(answer);
        assertThat(made.find()).isTrue();
        return "Bearer " + made.group(1);
    }

    @Test
    void connectionsWithinTheMachineAreLocal() {
        SocketAddress loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        SocketAddress own = new InetSocketAddress("10.0.0.1", 1);
        SocketAddress other = new InetSocketAddress("10.0.0.2", 1);

        assertThat(AdminAccess.isLocal(loopback, loopback)).isTrue();
        assertThat(AdminAccess.isLocal(own, own)).isTrue();
        assertThat(AdminAccess.isLocal(other, own)).isFalse();
    }

    /// Status and body of the answer.
    private static String post(
            AdminServer server, String path, String authorization, String body, String... origin)
            throws IOException, InterruptedException {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(server.url() + path))
                        .header("Authorization", authorization)
                        .header(AdminRoutes.ACTION_HEADER, "test")
                        .POST(HttpRequest.BodyPublishers.ofString(body));
        for (String page : origin) {
            request.header("Origin", page);
        }
        try (HttpClient client = HttpClient.newHttpClient()) {
            HttpResponse<String> response =
                    client.send(request.build(), HttpResponse.BodyHandlers.ofString());
            return response.statusCode() + " " + response.body();
        }
    }

    private static HttpResponse<String> get(AdminServer server, String path, String authorization)
            throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(server.url() + path));
        if (!authorization.isEmpty()) {
            request.header("Authorization", authorization);
        }
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        }
    }

    /// Settings of a cluster, for its users.
    private static final class Settings implements AdminUsers.Store {
        private final SortedMap<String, String> values = new TreeMap<>();
        private volatile boolean isCurrent = true;

        @Override
        public boolean confirm() {
            return isCurrent;
        }

        @Override
        public SortedMap<String, String> all() {
            return values;
        }

        @Override
        public boolean replace(String name, String before, String after) {
            values.putIfAbsent(name, "");
            return values.replace(name, before, after);
        }
    }

    private static final class FixedViews implements AdminRoutes.Views {
        @Override
        public ProblemsDocument problems() {
            return new ProblemsDocument(List.of(), 1, 1, List.of(), "");
        }

        @Override
        public NodeReport report() {
            throw new IllegalStateException("not used in this test");
        }

        @Override
        public ClusterInfo clusterInfo() {
            return new ClusterInfo(
                    "c", 1, 1, 1, "ready", "", true, true, List.of(), List.of(), List.of(),
                    List.of(), null);
        }

        @Override
        public VShardsDocument vshards() {
            return new VShardsDocument(1, List.of(), null);
        }

        @Override
        public TransactionsDocument transactions() {
            return TransactionsDocument.of(List.of(), List.of(), List.of());
        }

        @Override
        public SlowLogDocument slowLog() {
            return new SlowLogDocument(1, List.of(), List.of());
        }

        @Override
        public DiagnosticsDocument diagnostics() {
            return new DiagnosticsDocument(1, null, "", List.of(), List.of(), 0, "");
        }

        @Override
        public String metrics() {
            return "quorate_ready 1\n";
        }
    }

    @Test
    void aCertificateThatIsCommentedOutIsNotTrusted() throws Exception {
        new PemAuthority(directory).issue("old");
        String old = Files.readString(directory.resolve("old.pem"));
        Path ca = directory.resolve("ca.pem");
        for (String disabled : List.of(old.replaceAll("(?m)^", "# "), "/*\n" + old + "\n*/")) {
            Path both =
                    Files.writeString(
                            directory.resolve("both.pem"), disabled + "\n" + Files.readString(ca));

            assertThat(AdminTlsFiles.certificates(both)).isEqualTo(AdminTlsFiles.certificates(ca));
        }
    }

    @Test
    void aCommentIsNoToken() throws Exception {
        Files.writeString(directory.resolve("admin.token"), "# Generated file\n");

        assertThatThrownBy(() -> AdminToken.read(directory)).hasMessageContaining("comment");
    }

    record Counted(Long count) {}

    @Test
    void aNumberOfARequestIsNotChangedToFit() {
        for (String count : List.of("1.5", "\"\"", "1e99999999")) {
            assertThatThrownBy(() ->
                            ReportJson.readRequest("{\"count\":" + count + "}", Counted.class))
                    .isInstanceOf(IOException.class);
        }
    }
}
