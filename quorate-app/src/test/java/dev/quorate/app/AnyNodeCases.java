package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.ReadyFile;
import dev.quorate.internal.admin.http.ActionResult;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminClient;
import dev.quorate.internal.admin.http.AdminClient.AdminEndpoint;
import dev.quorate.internal.admin.http.AdminRequests.BackupTarget;
import dev.quorate.internal.admin.http.AdminToken;
import dev.quorate.internal.admin.http.GroupsDocument;
import dev.quorate.internal.admin.http.NodeReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;
import java.util.stream.Stream;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import tools.jackson.databind.json.JsonMapper;

/// Commands and routes that get the address of one node only, which does not lead group 0.
final class AnyNodeCases {
    private final AdminClient client;
    private final ReadyFile.Node asked;
    private final AdminEndpoint entry;
    private final long other;
    private final Function<String[], String> commands;

    /// @param commands runs a command that succeeds, and returns its output
    AnyNodeCases(ReadyFile ready, AdminClient client, Function<String[], String> commands)
            throws IOException {
        this.client = client;
        this.commands = commands;
        other = Clusters.report(ready.nodes().getFirst()).groups().getFirst().leader();
        asked = ready.nodes().stream().filter(node -> node.id() != other).findFirst().orElseThrow();
        entry = new AdminEndpoint(asked.admin(), AdminToken.read(Path.of(asked.dir())));
    }

    void verify(Path scratch) throws IOException {
        verifyNamedNode();
        verifyCommands(scratch);
        verifyPlainPipeline();
        verifyLoad();
        verifyTransfer();
        verifyCancel(scratch);
    }

    private String run(String... arguments) {
        return commands.apply(
                Stream.concat(Stream.of(arguments), Stream.of("--dir=" + asked.dir()))
                        .toArray(String[]::new));
    }

    private void verifyNamedNode() throws IOException {
        assertThat(client.call(entry.to(other), AdminApi.STATUS).nodeId()).isEqualTo(other);
        assertThat(client.call(entry.to(asked.id()), AdminApi.STATUS).nodeId())
                .isEqualTo(asked.id());
        // this route runs a query itself
        assertThat(client.call(entry.to(other), AdminApi.QUERIES).unanswered()).isEmpty();
        assertThatThrownBy(() -> client.call(entry.to(9), AdminApi.STATUS))
                .hasMessageContaining("There is no node 9");
        assertThatThrownBy(() -> client.call(entry, AdminApi.STATUS.query("node=two")))
                .hasMessageContaining("must be a node's id");
        assertThatThrownBy(() ->
                        client.call(
                                new AdminEndpoint(asked.admin(), null).to(other),
                                AdminApi.SLOW_LOG))
                .hasMessageContaining("role operator");
    }

    private void verifyCommands(Path scratch) throws IOException {
        JsonMapper json = new JsonMapper();
        assertThat(json.readTree(run("slowlog", "-o", "json"))).hasSize(3);
        assertThat(json.readTree(run("cert", "show", "-o", "json"))).hasSize(3);
        assertThat(json.readTree(run("upgrade", "status", "-o", "json"))).hasSize(3);
        assertThat(run("debug", "bundle", "--file=" + scratch.resolve("one.zip")))
                .contains("n1", "n2", "n3")
                .doesNotContain("missing");

        String serial = client.call(entry.to(other), AdminApi.SECURITY).certificate().serial();
        run("cert", "renew", "--node=" + other);
        assertThat(client.call(entry.to(other), AdminApi.SECURITY).certificate().serial())
                .isNotEqualTo(serial);
        Path audit = Path.of(asked.dir(), "audit.log");
        await().atMost(Clusters.READY)
                .untilAsserted(() ->
                        assertThat(audit)
                                .content()
                                .contains("POST /v1/security/renew?node=" + other + ": 200"));
    }

    private void verifyLoad() {
        await("the load is known")
                .atMost(Clusters.READY)
                .until(() ->
                        client.call(entry, AdminApi.PLAN).known()
                                && client.call(entry, AdminApi.GROUPS).hasLoad()
                                && client.call(entry, AdminApi.VSHARDS).loads() != null);
    }

    /// Such a pipeline runs as one transaction.
    private void verifyPlainPipeline() {
        try (Jedis jedis =
                new Jedis(
                        HostAndPort.from(asked.plain()),
                        DefaultJedisClientConfig.builder().timeoutMillis(60_000).build())) {
            await("each group has the writes, reads and bytes of a pipeline")
                    .atMost(Clusters.READY)
                    .until(() -> {
                        try (Pipeline requests = jedis.pipelined()) {
                            for (int i = 0; i < 50; i++) {
                                requests.set("plain-" + i, "v");
                                requests.get("plain-" + i);
                            }
                        }
                        return client.call(entry, AdminApi.GROUPS).groups().stream()
                                        .map(GroupsDocument.Group::load)
                                        .allMatch(load ->
                                                load != null
                                                        && load.writes() > 0
                                                        && load.reads() > 0
                                                        && load.bytes() > 0)
                                && client.call(entry, AdminApi.HISTORY).cluster().stream()
                                        .anyMatch(step -> step.writes() * 5 >= 50);
                    });
        }
    }

    private void verifyTransfer() {
        // the cluster may move the leadership at the same time
        await("a transfer by another node than the leader")
                .atMost(Clusters.READY)
                .until(() -> {
                    for (NodeReport.Group group : Clusters.report(asked).groups()) {
                        if (group.id() != 0
                                && group.leader() != null
                                && group.leader() != asked.id()) {
                            return client.transfer(entry, group.id(), asked.id()).outcome()
                                    == ActionResult.Result.DONE;
                        }
                    }
                    return false;
                });
    }

    private void verifyCancel(Path scratch) throws IOException {
        BackupTarget target = new BackupTarget(scratch.resolve("backups").toString());
        Path file = Files.createFile(scratch.resolve("file"));
        BackupTarget onAFile = new BackupTarget(file.toString(), null, "1h", null);
        assertThatThrownBy(() -> client.call(entry, AdminApi.BACKUP_TAKE, onAFile))
                .hasMessageContaining(file + " exists and is not a directory");
        // a backup may end before the request arrives
        await("another node's backup is cancelled")
                .atMost(Clusters.READY)
                .ignoreException(AdminClient.Refused.class)
                .until(() -> {
                    client.call(entry.to(other), AdminApi.BACKUP_TAKE, target);
                    return client.call(entry, AdminApi.BACKUP_CANCEL).done().contains("cancelled");
                });
    }
}
