package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.NodeAdmin;
import dev.quorate.api.ReadLevel;
import dev.quorate.app.cli.GroupsCommand;
import dev.quorate.app.cli.RebalanceCommand;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminClient;
import dev.quorate.internal.admin.http.AdminClient.AdminEndpoint;
import dev.quorate.internal.admin.http.AdminRequests.MergeTarget;
import dev.quorate.internal.admin.http.AdminRequests.NodeLabels;
import dev.quorate.internal.admin.http.AdminRequests.PlanShifts;
import dev.quorate.internal.admin.http.AdminRequests.RebalanceMode;
import dev.quorate.internal.admin.http.AdminRequests.UpgradeMode;
import dev.quorate.internal.admin.http.AdminToken;
import dev.quorate.internal.admin.http.GroupsDocument;
import dev.quorate.internal.admin.http.PlanDocument;
import dev.quorate.internal.admin.http.UpgradeService;
import dev.quorate.kv.KvStateMachines;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.QueryCodec;
import dev.quorate.node.Quorate;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/// The admin interface beside a node that runs inside another program.
class AdminInterfaceTest {
    @TempDir private Path directory;
    private final AdminClient client = new AdminClient();
    private KvStateMachines machines;
    private Quorate node;
    private NodeAdmin admin;
    private AdminEndpoint endpoint;

    @BeforeEach
    void start() throws Exception {
        machines = KvStateMachines.memory(directory.resolve("data"));
        node = Quorate.startSingle(directory, machines);
        InetSocketAddress anyPort = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        admin = NodeAdmin.start(node, directory, anyPort);
        endpoint = new AdminEndpoint(admin.url(), AdminToken.openOrCreate(directory));
        // commands find the port here
        Files.writeString(
                directory.resolve(QuorateConfig.FILE),
                "[admin]\nlisten = \"%s\"\n".formatted(admin.url().substring("http://".length())));
    }

    @AfterEach
    void stop() {
        client.close();
        admin.close();
        node.close();
        machines.close();
    }

    @Test
    void embeddedNodeHasHealthChecksStatusAndMetrics() throws Exception {
        await().until(() -> get(admin, "/health/ready").statusCode() == 200);
        assertThat(get(admin, "/v1/status").body()).contains("\"ready\"");

        assertThat(get(admin, "/v1/vshards").body().split(",")).hasSize(1 + 1024);
        HttpResponse<String> console = get(admin, "/");
        assertThat(console.body()).contains("console.js");
        assertThat(console.headers().firstValue("Content-Security-Policy"))
                .get()
                .asString()
                .startsWith("default-src 'none'; script-src 'self'");

        HttpResponse<String> metrics = get(admin, "/metrics");
        assertThat(metrics.headers().firstValue("Content-Type"))
                .get()
                .asString()
                .startsWith("text/plain; version=0.0.4");
        assertThat(metrics.body().lines().filter(line -> !line.startsWith("#")))
                .allMatch(line -> line.matches("[a-z_]+(\\{([a-z]+=\".*\",?)+})? -?[0-9.E-]+"))
                .contains("quorate_ready 1", "quorate_groups_leaderless 0");
    }

    @Test
    void locksAreListedByName() throws Exception {
        try (var lock = node.coordination().lock("a&b c");
                var _ = node.coordination().announce("worker", "h:80")) {
            assertThat(run("locks")).contains("Claims: 2", "announced", "h:80");
            assertThat(run("locks", "a&b c"))
                    .contains("Claims: 1")
                    .containsPattern("a&b c +holds +" + lock.token() + " +n1 ");
            assertThat(run("locks", "--json")).contains("\"remaining_millis\"", "\"timed_locks\"");
        }
        assertThat(metric(admin, "quorate_client_sessions")).isZero();
    }

    @Test
    void anUpgradeIsFinalizedOnRequest() throws Exception {
        await().atMost(Duration.ofMinutes(1))
                .until(() ->
                        client.call(endpoint, AdminApi.UPGRADE).version()
                                == client.call(endpoint, AdminApi.UPGRADE).reachable());
        int version = client.call(endpoint, AdminApi.UPGRADE).version();
        assertThat(client.call(endpoint, AdminApi.UPGRADE).nodes())
                .singleElement()
                .returns(version, UpgradeService.Support::newest);
        assertThat(client.call(endpoint, AdminApi.UPGRADE_FINALIZE).done())
                .contains("nothing to finalize");
        client.call(endpoint, AdminApi.UPGRADE_MODE, new UpgradeMode("Manual"));
        assertThat(client.call(endpoint, AdminApi.UPGRADE).finalizes()).isEqualTo("manual");
        assertThatThrownBy(() ->
                        client.call(endpoint, AdminApi.UPGRADE_MODE, new UpgradeMode("never")))
                .hasMessageContaining("is auto or manual, not \"never\"");
    }

    @Test
    void labelsOfANodeAreChangedOnRequest() throws Exception {
        client.call(
                endpoint,
                AdminApi.NODE_LABEL.at(1),
                new NodeLabels(Map.of("zone", "a", "rack", "r1")));
        assertThat(run("nodes")).contains("rack=r1,zone=a");
        assertThat(run("groups", "constrain", "2", "zone=a"))
                .contains("The replicas of group 2 go to nodes with zone=a.");
        assertThat(run("groups")).contains("Constraints of groups [2]: zone=a\n");
        assertThat(run("groups", "constrain", "all", "rack=r2"))
                .contains("g1 needs 1 nodes, and only 0 satisfy \"rack=r2\": []");
        assertThat(run("groups", "constrain", "2")).contains("or --none");
        assertThat(run("what-if", "lose-zone", "a")).contains("n1");

        client.call(endpoint, AdminApi.NODE_LABEL.at(1), new NodeLabels(Map.of("rack", "")));
        assertThat(run("nodes")).contains("zone=a").doesNotContain("rack");
        client.call(endpoint, AdminApi.NODE_LABEL.at(1), new NodeLabels(Map.of("zone", "b")));
        assertThat(run("groups"))
                .contains(
                        "group 2 has replicas on nodes [1], which do not satisfy its constraints");
        assertThat(run("groups", "constrain", "2", "--none"))
                .contains("no constraints for group 2");
        for (Map<String, String> wrong : List.of(Map.of("", "a"), Map.of("zone", "a b"))) {
            assertThatThrownBy(() ->
                            client.call(endpoint, AdminApi.NODE_LABEL.at(1), new NodeLabels(wrong)))
                    .hasMessageContaining("Labels must be like zone=a");
        }
    }

    @Test
    void aNodeIsNotDrainedIfNoOtherCanLead() {
        assertThat(run("drain", "1"))
                .contains("n1 was not drained: no other node with a replica can lead g0;");
        assertThat(run("drain", "1", "--end")).contains("Node 1 may lead groups again.");
        assertThat(run("drain", "7")).contains("There is no node 7");
    }

    @Test
    void groupsAreSplitAndMergedOnRequest() throws Exception {
        int groups = client.call(endpoint, AdminApi.GROUPS).groups().size();
        assertThat(run("what-if", "decommission", "1")).contains("blocked groups", "g1");

        assertThat(run("groups", "split", "1", "--wait"))
                .endsWith("Group %d has half of the vShards of group 1.%n".formatted(groups + 1));
        assertThat(client.call(endpoint, AdminApi.GROUPS).moves()).isEmpty();
        int half = client.call(endpoint, AdminApi.GROUPS).groups().getFirst().vshards();
        assertThat(client.call(endpoint, AdminApi.GROUPS).groups().getLast().vshards())
                .isBetween(half - 1, half + 1);
        assertThat(run("why", "g1")).contains("vShards move to g" + (groups + 1) + ": an operator");
        assertThat(run("why", "n7")).contains("no such decision");
        assertThat(run("why", "7")).contains("\"7\" is not a group (g3)");

        PlanDocument.Shift split = new PlanDocument.Shift(List.of(0), 1, null, "a test", false);
        PlanDocument plan = new PlanDocument(true, null, false, List.of(split));
        assertThat(RebalanceCommand.table(plan)).contains("g1    new  1        a test");
        client.call(endpoint, AdminApi.PLAN_APPLY, new PlanShifts(plan.shifts()));
        GroupId created = new GroupId(groups + 2);
        await().atMost(Duration.ofMinutes(2))
                .until(() -> created.equals(node.vshards().groupOf(new VShardId(0))));
        assertThat(run("groups", "move", "0-1", "--to", "1", "--wait"))
                .endsWith("2 of 2 vShards are in group 1.\n");
        client.call(endpoint, AdminApi.GROUP_MERGE.at(created.value()), new MergeTarget(1L));

        assertThat(run("groups", "merge", "" + (groups + 1), "1", "--wait"))
                .contains("vShards have moved")
                .endsWith("group %d is removed.%n".formatted(groups + 1));

        await().atMost(Duration.ofMinutes(2))
                .until(() -> client.call(endpoint, AdminApi.GROUPS).groups().size() == groups);
        assertThat(client.call(endpoint, AdminApi.GROUPS).groups().getFirst().vshards())
                .isBetween(2 * half - 1, 2 * half + 1);
    }

    @Test
    @Tag("full")
    void theLoadOfGroupsIsShown() throws Exception {
        byte[] get = QueryCodec.encode(new KvQuery.Get(Bytes.utf8("key"))).toByteArray();

        await().atMost(Duration.ofMinutes(1))
                .until(() -> {
                    node.shards().read(get, get, ReadLevel.LINEARIZABLE).get();
                    GroupsDocument groups = client.call(endpoint, AdminApi.GROUPS);
                    return groups.hasLoad()
                            && groups.groups().stream().anyMatch(one -> one.load().reads() > 0)
                            && GroupsCommand.table(groups).contains(" ms");
                });
        int busy = KeySlot.vshardOf(get).value();
        assertThat(run("vshards", "--busiest", "1").lines().toList())
                .hasSize(2)
                .last()
                .asString()
                .matches(busy + " +\\d+ +1 +0 +[1-9].*");
        assertThat(run("vshards", "--group", "2", "-o", "json"))
                .contains("\"vshard\" : ", "\"group\" : 2,", "\"leader\" : 1")
                .doesNotContain("\"group\" : 1,");
        assertThat(run("rebalance", "plan")).contains("No vShard should move");
        assertThat(run("rebalance", "plan", "-o", "json")).contains("\"shifts\" : [ ]");
        client.call(endpoint, AdminApi.REBALANCE_MODE, new RebalanceMode(true));
        assertThat(node.settings().get("cluster.rebalance")).isEqualTo("auto");
    }

    @Test
    void writesAndForcedWritesAreMeasured() throws Exception {
        String writes = "quorate_request_duration_seconds_count{type=\"write\"}";
        String forces = "quorate_journal_force_duration_seconds_count";
        double writesBefore = metric(admin, writes);
        double forcesBefore = metric(admin, forces);

        node.settings().set("example", "value");

        assertThat(metric(admin, writes)).isGreaterThan(writesBefore);
        assertThat(metric(admin, forces)).isGreaterThan(forcesBefore);
        assertThat(metric(admin, "quorate_disk_used_bytes{directory=\"journal\"}"))
                .isGreaterThan(1 << 20);
    }

    /// Runs a command against the node, and returns its output and errors.
    private String run(String... arguments) {
        StringWriter printed = new StringWriter();
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(List.of("--dir", directory.toString()));
        CommandLine line = Main.commandLine(arguments);
        line.setOut(new PrintWriter(printed)).setErr(new PrintWriter(printed));
        line.execute(all.toArray(String[]::new));
        return printed.toString();
    }

    private static double metric(NodeAdmin admin, String name) throws Exception {
        return get(admin, "/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length() + 1)))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no metric " + name));
    }

    private static HttpResponse<String> get(NodeAdmin admin, String path)
            throws IOException, InterruptedException {
        try (HttpClient client = HttpClient.newHttpClient()) {
            return client.send(
                    HttpRequest.newBuilder(URI.create(admin.url() + path)).build(),
                    HttpResponse.BodyHandlers.ofString());
        }
    }
}
